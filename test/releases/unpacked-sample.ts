// The samples of one release, unpacked. See docs/inside/stored-data.md.
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { readKit } from "../../packages/swarmd/src/shell/manager/backups/fetch-swarm.ts";
import { Restic } from "../../packages/swarmd/src/shell/manager/backups/restic.ts";
import { makeTempDir } from "../../packages/swarmd/src/shell/manager/raft/testing/temp-dir.ts";
import { readBackup } from "../../packages/swarmd/src/shell/manager/snapshots/backup-reader.ts";
import { runOrThrow } from "../../scripts/lib/base/run.ts";
import { type Report, samplesDirectory } from "./sample.ts";

/** Throws unless the sample has a format and the current code reads it. */
export type FormatCheck = (sample: UnpackedSample) => unknown;
export type UnpackedSample = Awaited<ReturnType<typeof unpackSample>>;

/** The release of each commit that has a host's sample. 6aab1e94 is a build shortly before its release. */
export const hostSamples = {
  "1fc9b518": "0.4.0",
  "6aab1e94": "0.5.0",
  "871faf7f": "0.5.0",
} as const;

export async function unpackSample(commit: string) {
  const { path, remove } = makeTempDir();
  for (const name of [commit, `${commit}-host`])
    await runOrThrow("tar", ["-xzf", join(samplesDirectory, `${name}.tar.gz`), "-C", path]);
  const host = join(path, "host");
  for (const archive of globSync(join(samplesDirectory, `${commit}-repository.tar.gz`)))
    await runOrThrow("tar", ["-xzf", archive, "-C", host]);
  const openKit = async () => ({
    ...(await readKit(join(host, "recovery-kit.txt"))),
    RESTIC_REPOSITORY: join(host, "repository"),
  });
  /** Returns the host's files that match, of which there must be at least one. */
  const find = (pattern: string): string[] => {
    const found = globSync(join(host, pattern)).sort();
    if (found.length === 0) throw new Error(`the sample of ${commit} has no file ${pattern}`);
    return found;
  };
  const { store } = await readBackup(join(host, "backup"), undefined);
  return {
    commit,
    path,
    host,
    remove,
    find,
    report: readJson(join(samplesDirectory, `${commit}.json`)) as Report,
    /** The objects of the host's swarm. */
    store,
    findTask: (service: string) =>
      store.tasks.find(
        (it) => it.serviceAnnotations.name === service && it.desiredState === "RUNNING",
      ),
    /** As the host's engine described them. */
    containers: readLines(join(host, "containers.jsonl")).map((line) => JSON.parse(line)),
    openKit,
    openRepository: async () => {
      const kit = await openKit();
      return new Restic({
        kit,
        cacheDirectory: join(path, "cache"),
        signal: new AbortController().signal,
      });
    },
  };
}

export function readJson(path: string) {
  return JSON.parse(readFileSync(path, "utf8"));
}

export function readLines(path: string): string[] {
  return readFileSync(path, "utf8").match(/.+/g) ?? [];
}
