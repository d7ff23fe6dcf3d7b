// The differences between GNU tar and bsdtar, which is the tar of macOS, Windows and the BSDs.

export interface TarCommand {
  readonly program: string;
  readonly options: readonly string[];
  readonly env: NodeJS.ProcessEnv;
}

export function chooseTar(): TarCommand {
  if (process.platform === "win32") {
    // PATH may lead to the GNU tar of Git Bash, which does not understand Windows paths.
    const program = `${process.env["SystemRoot"] ?? "C:\\Windows"}\\System32\\tar.exe`;
    return { program, options: [], env: process.env };
  }
  if (process.platform !== "darwin") {
    // The user's default options could make tar follow links or accept absolute names, and a legacy locale would
    // make it convert names.
    const env = { ...process.env, TAR_OPTIONS: "", LC_ALL: "C.UTF-8" };
    return { program: "tar", options: ["--xattrs"], env };
  }
  return {
    // Homebrew users often put GNU tar first in PATH.
    program: "bsdtar",
    // The engine fails on attributes such as com.apple.provenance (moby/moby#47517).
    options: ["--no-xattrs", "--no-acls", "--no-fflags"],
    // Without a locale, bsdtar fails on non-ASCII names. COPYFILE_DISABLE turns off AppleDouble (`._NAME`) files.
    env: { LANG: "en_US.UTF-8", ...process.env, COPYFILE_DISABLE: "1" },
  };
}

/**
 * Returns the options that replace a pattern in entry names. The delimiter is a slash, which no file name contains,
 * because bsdtar cannot escape it. The S flag leaves the targets of symbolic links unchanged. Without -P, bsdtar
 * would strip what looks like a Windows root, such as `c:`.
 */
export function toRenameOptions(pattern: string, name: string): readonly string[] {
  return process.platform === "linux"
    ? ["--no-unquote", "--transform", `s/${pattern}/${name.replace(/[\\&]/g, "\\$&")}/S`]
    : ["-P", "-s", `/${pattern}/${name.replace(/[\\~]/g, "\\$&")}/S`];
}
