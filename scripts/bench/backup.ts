// Measures a backup of a 1 GB volume through the leader, compared with restic on the volume's own node. Both write to
// the same MinIO, and each gets new data, so that nothing is deduplicated.
import { randomBytes } from "node:crypto";
import { copyFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { say } from "../lib/base/run.ts";
import { BackupLab, hasBackupLabFor } from "../lib/hosts/backup-lab.ts";
import { orderOfSides } from "./baseline.ts";
import type { Place } from "./managers.ts";
import { findSwarmdPids, watchGrowth } from "./memory-growth.ts";
import type { Figure } from "./report.ts";
import { ratios, summarize } from "./statistics.ts";

const fileCount = 100;
const fileBytes = 10_000_000;

export async function measureBackup({ signal }: Place, rounds: number): Promise<readonly Figure[]> {
  if (!hasBackupLabFor("backup")) return [];
  const lab = await BackupLab.start("bbk", ["leader", "node", "spare"], `${rounds * 2 + 2}g`);
  try {
    const { hosts } = lab;
    const create = "service create --name db --volume data:/data --constraint node.hostname==node";
    await lab.useRestic("conda-forge");
    await hosts.local.mustCtl(
      ...create.split(" "),
      "--backup-method",
      "live",
      "swarmkit-test:latest",
    );
    const directory = join(hosts.engine("node").path, "data/volumes/data/_data");
    const pids = await findSwarmdPids(hosts);
    const [times, growths]: [[number[], number[]], number[]] = [[[], []], []];
    const backUp = async (): Promise<void> => {
      const stopWatching = watchGrowth(pids);
      await hosts.local.mustCtl("backup", "run", "db").finally(() => growths.push(stopWatching()));
    };
    const runRestic = async (): Promise<void> => {
      const { status, stderr } = await lab.withKit(
        `restic backup -q ${directory}`,
        hosts.engine("node").launcher,
      );
      if (status !== 0) throw new Error(stderr);
    };
    for (let round = 1; round <= rounds; round += 1) {
      for (const side of orderOfSides(round)) {
        signal.throwIfAborted();
        // Hexadecimal digits compress to about half, like the table of `volume-move`.
        for (let file = 0; file < fileCount; file += 1)
          writeFileSync(join(directory, `${file}`), randomBytes(fileBytes / 2).toString("hex"), {
            flush: true,
          });
        const start = performance.now();
        await (side === 0 ? runRestic() : backUp());
        times[side].push(performance.now() - start);
      }
      say(
        `backup: restic ${times[0].at(-1)?.toFixed(0)} ms, swarm ${times[1].at(-1)?.toFixed(0)} ms`,
      );
    }
    for (let file = fileCount; file < 4 * fileCount; file += 1)
      copyFileSync(join(directory, `${file % fileCount}`), join(directory, `${file}`));
    await backUp();
    if (hosts.local.nodes.some((node) => node.hasLogged("this manager is no longer the leader")))
      throw new Error("the leader changed");
    const rows: readonly (readonly [string, string, readonly number[]])[] = [
      ["backup run, 1 GB", "ms", times[1]],
      ["restic on the node", "ms", times[0]],
      ["backup run / restic", "×", ratios(times[1], times[0])],
      ["largest memory growth of a swarmd, 1 GB", "MiB", growths.slice(0, -1)],
      ["the same, 4 GB", "MiB", growths.slice(-1)],
    ];
    return rows.map(([name, unit, values]) => ({ name, unit, summary: summarize(values) }));
  } finally {
    await lab.destroy();
  }
}
