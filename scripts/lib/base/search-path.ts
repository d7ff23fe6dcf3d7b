// A root shell that is not a login shell may lack the directories that hold Debian's system programs.
const { PATH: inheritedPath = "" } = process.env;

export const searchPath: string = `${inheritedPath}:/usr/local/sbin:/usr/sbin:/sbin:/usr/bin:/bin`;

/** The environment for running programs from `searchPath`. */
export const environment: NodeJS.ProcessEnv = { ...process.env, PATH: searchPath };
