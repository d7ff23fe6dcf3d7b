/** The release version, which must match package.json. */
export const version = "0.6.0";

/** The text that `swarmctl version` prints. */
export const versionText: string = `swarmctl swarmkit ${version}`;
