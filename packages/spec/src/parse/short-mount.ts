// The short mount syntax, `SOURCE:TARGET[:OPTION,...]`. Its dialects differ in which colons separate fields. Each caller
// validates the fields by its own rules.

/**
 * `api`: `HostConfig.Binds` in the Docker API, where every colon is a separator.
 * `flag`: swarmctl's flags, which also allow templates and Windows paths with backslashes.
 * `compose`: Compose files, which also allow Windows paths with either kind of slash.
 */
export type MountDialect = "api" | "flag" | "compose";

export interface ShortMount {
  /** The first field. If it is the only one, it is the target of an anonymous volume. */
  readonly source: string;
  readonly target: string | undefined;
  /** Empty if there is no third field. An empty third field yields one empty option. */
  readonly options: readonly string[];
  /** Any further fields, which are invalid. */
  readonly extra: readonly string[];
}

export const propagationModes = [
  "private",
  "rprivate",
  "shared",
  "rshared",
  "slave",
  "rslave",
] as const;

export function isPropagationMode(option: string): boolean {
  return propagationModes.some((mode) => mode === option);
}

export function splitShortMount(text: string, dialect: MountDialect): ShortMount {
  const [source = "", target, options, ...extra] = splitters[dialect](text);
  return { source, target, options: options?.split(",") ?? [], extra };
}

const splitters: Readonly<Record<MountDialect, (text: string) => readonly string[]>> = {
  api: (text) => text.split(":"),
  flag: splitFlag,
  compose: splitCompose,
};

/** Splits at colons, except those inside templates and after a Windows drive letter. */
function splitFlag(text: string): readonly string[] {
  const mark = "\0";
  return text
    .replace(/\{\{.*?\}\}|(?<![^:])[A-Za-z]:(?=\\)|:/gs, (found) => (found === ":" ? mark : found))
    .split(mark);
}

/** Splits at colons, except the colon of a Windows drive letter, as in `C:\data:/data`. */
function splitCompose(text: string): readonly string[] {
  const [drive = ""] = /^[a-zA-Z]:[\\/][^:]*/.exec(text) ?? [];
  const rest = text.slice(drive.length);
  // `v:/data` mounts a volume named v. The letter is a drive only if a backslash or a second path follows.
  const isDrive = drive !== "" && (drive[2] === "\\" || /^:(?:\/|[a-zA-Z]:[\\/])/.test(rest));
  if (!isDrive) return text.split(":");
  const inner = /^:([a-zA-Z]:[\\/][^:]*)(?::(.*))?$/.exec(rest);
  if (inner !== null) return [drive, ...inner.slice(1).filter((part) => part !== undefined)];
  return rest === "" ? [drive] : [drive, ...rest.slice(1).split(":")];
}
