// Measures `live` backups of a volume on a manager that is not the leader, compared with restic on that node. Both sides
// save the same files, each to its own repository in one MinIO: all of them once, and then after each change of 1%.
import { createCipheriv, randomBytes, randomInt } from "node:crypto";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setImmediate as yieldToEvents } from "node:timers/promises";
import { type RunResult, run, runOrThrow, say } from "../lib/base/run.ts";
import { BackupLab, hasBackupLabFor } from "../lib/hosts/backup-lab.ts";
import { toNodeCommand } from "../lib/swarm/local-swarm.ts";
import { orderOfSides } from "./baseline.ts";
import type { Place } from "./managers.ts";
import { findSwarmdPids, watchGrowth } from "./memory-growth.ts";
import type { Figure } from "./report.ts";
import { ratios, summarize } from "./statistics.ts";

const fileBytes = 50_000;
const filesPerDirectory = 200;
/** One file in this many changes. */
const changeStride = 100;
const timeoutMs = 3_600_000;

export async function measureBackup(
  { files, signal }: Place & { readonly files: number },
  rounds: number,
): Promise<readonly Figure[]> {
  if (!hasBackupLabFor("backup")) return [];
  const lab = await BackupLab.start("bbk", ["leader", "node", "spare"], undefined);
  try {
    const { hosts } = lab;
    const directory = join(hosts.engine("node").path, "data/volumes/data/_data");
    const sides = await prepareSides(lab, directory);
    const stopWatching = watchGrowth(await findSwarmdPids(hosts));
    const [theirs, ours]: [number[], number[]] = [[], []];
    for (let round = 0; round <= rounds; round += 1) {
      await writeFiles(directory, files, round === 0 ? 1 : changeStride);
      for (const side of orderOfSides(round)) {
        signal.throwIfAborted();
        // Neither side may find fewer inodes in the cache, or pay for the other's writes.
        const script = 'find "$0" -size 0 && sync -f "$0"';
        await runOrThrow("sh", ["-c", script, directory], { timeoutMs });
        const start = performance.now();
        const { status, stderr } = await sides[side]();
        if (status !== 0 || stderr.includes("Warning")) throw new Error(stderr);
        (side === 0 ? theirs : ours).push(performance.now() - start);
      }
      say(`backup: restic ${theirs.at(-1)?.toFixed(0)} ms, swarm ${ours.at(-1)?.toFixed(0)} ms`);
    }
    if (hosts.local.nodes.some((node) => node.hasLogged("this manager is no longer the leader")))
      throw new Error("the leader changed");
    return [
      ...compare(`first backup of ${files} files`, ours.slice(0, 1), theirs.slice(0, 1)),
      ...compare("1% changed", ours.slice(1), theirs.slice(1)),
      {
        name: "largest memory growth of a swarmd",
        unit: "MiB",
        summary: summarize([stopWatching()]),
      },
    ];
  } finally {
    await lab.destroy();
  }
}

type Side = () => Promise<RunResult>;

/** Returns restic's side first. */
async function prepareSides(lab: BackupLab, directory: string): Promise<readonly [Side, Side]> {
  const { hosts, minio } = lab;
  const create = "service create --name db --volume data:/data --constraint node.hostname==node";
  // A verification would run beside the next measurement.
  const policies = ["--backup-method=live", "--backup-verify=never"];
  await lab.useRestic("conda-forge");
  await hosts.local.mustCtl(...create.split(" "), ...policies, "swarmkit-test:latest");
  await hosts.local.mustCtl("backup", "run");
  // `restic init` would calibrate another key, which takes more or less time to open.
  const keyId = (await lab.withKit("restic list keys --no-lock")).stdout.trim();
  await minio.request("PUT", "plain");
  for (const path of ["config", `keys/${keyId}`])
    await minio.put(`plain/${path}`, await minio.request("GET", `swarm/${path}`));
  const restic = `restic -r ${minio.locate("plain")} backup -q --no-scan ${directory}`;
  const { words, environment } = toNodeCommand(lab.node("leader"), ["backup", "run", "db"]);
  return [
    () => lab.withKit(restic, hosts.engine("node").launcher, timeoutMs),
    () => run(process.execPath, words, { environment, timeoutMs }),
  ];
}

/** Writes one file in `stride`. Each compresses to half. */
async function writeFiles(directory: string, count: number, stride: number): Promise<void> {
  const noise = createCipheriv("aes-128-ctr", randomBytes(16), randomBytes(16));
  const zeros = Buffer.alloc(fileBytes / 2);
  for (let file = randomInt(stride); file < count; file += stride) {
    const parent = join(directory, String(Math.floor(file / filesPerDirectory)));
    if (file % filesPerDirectory === 0) {
      mkdirSync(parent, { recursive: true });
      await yieldToEvents();
    }
    writeFileSync(join(parent, String(file)), Buffer.concat([noise.update(zeros), zeros]));
  }
}

function compare(what: string, ours: readonly number[], theirs: readonly number[]): Figure[] {
  return [
    { name: `${what}: backup run`, unit: "ms", summary: summarize(ours) },
    { name: `${what}: restic on the node`, unit: "ms", summary: summarize(theirs) },
    { name: `${what}: backup run / restic`, unit: "×", summary: summarize(ratios(ours, theirs)) },
  ];
}
