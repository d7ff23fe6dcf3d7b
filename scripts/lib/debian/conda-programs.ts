// Programs that Debian does not have in a recent version. Each is downloaded from conda-forge once, and then cached.
import { existsSync, realpathSync, renameSync, rmSync } from "node:fs";
import { join } from "node:path";
import { runOrThrow, say } from "../base/run.ts";
import { skip } from "../base/skip.ts";
import { findKept, isOnPath } from "./debian-packages.ts";

/** The package of each program, which must be a single executable that needs no library from conda-forge. */
const packages = {
  actionlint: "actionlint=1.7",
  cosign: "cosign=3",
  docker: "docker-cli=29",
  "docker-compose": "docker-compose=5",
  minio: "minio-server=2025",
  nomad: "nomad=1.11",
  "oauth2-proxy": "oauth2-proxy=7",
  restic: "restic=0.18",
  traefik: "traefik=3.7",
} as const;

export type CondaProgram = keyof typeof packages;

const installTimeoutMs = 300_000;

/** Whether the programs are cached or can be downloaded. Reports `what` as skipped if not. */
export function hasCondaProgramsFor(what: string, programs: readonly CondaProgram[]): boolean {
  if (programs.every((program) => existsSync(pathOf(program))) || isOnPath("micromamba"))
    return true;
  return skip(what, `needs micromamba, to download ${programs.join(" and ")} from conda-forge`);
}

/** Returns the program's path. */
export async function ensureCondaProgram(program: CondaProgram): Promise<string> {
  const path = pathOf(program);
  if (existsSync(path)) return path;
  say(`Installing ${packages[program]} from conda-forge, once ...`);
  const prefix = `${path}-${process.pid}`;
  try {
    await installCondaPackages(prefix, [packages[program]]);
    renameSync(realpathSync(join(prefix, "bin", program)), path);
  } finally {
    rmSync(prefix, { recursive: true, force: true });
  }
  return path;
}

/** Creates an environment in the directory `prefix`. `words` are packages and flags for micromamba. */
export async function installCondaPackages(
  prefix: string,
  words: readonly string[],
): Promise<void> {
  const channel = ["--override-channels", "--channel", "conda-forge"];
  const create = ["create", "--yes", "--quiet", "--prefix", prefix, ...channel, ...words];
  await runOrThrow("micromamba", create, { timeoutMs: installTimeoutMs });
}

function pathOf(program: CondaProgram): string {
  return findKept(program, [packages[program]]);
}
