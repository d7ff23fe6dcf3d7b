import type { EngineSetup } from "./engine-info.ts";

/** The requirements for a host file to be readable in the engine's containers. */
export interface FileRules {
  /** The offset from container user IDs to host user IDs. */
  readonly uidShift: number;
  readonly gidShift: number;
  /** Whether SELinux restricts containers to files that are labeled for them. */
  readonly needsLabels: boolean;
}

/**
 * With `userns-remap`, containers get their own range of user IDs. The engine's data directory is named `UID.GID` after
 * the start of that range. Otherwise containers use the host's IDs.
 */
export function readFileRules({ DockerRootDir, SecurityOptions }: EngineSetup): FileRules {
  const has = (name: string): boolean =>
    SecurityOptions?.some((option) => option.split(",")[0] === `name=${name}`) ?? false;
  const range = has("userns") ? /\/([0-9]+)\.([0-9]+)\/?$/.exec(DockerRootDir) : null;
  const [, uid = "0", gid = "0"] = range ?? [];
  return { uidShift: Number(uid), gidShift: Number(gid), needsLabels: has("selinux") };
}
