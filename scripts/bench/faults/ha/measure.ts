// Runs the rows of examples/ha one after the other on one swarm, and prints their table.
import { setTimeout as pause } from "node:timers/promises";
import { say } from "../../../lib/base/run.ts";
import { hasCondaProgramsFor } from "../../../lib/debian/conda-programs.ts";
import { ensureNewestEngine } from "../../../lib/debian/debian-engine.ts";
import { hasProgramsFor } from "../../../lib/debian/test-programs.ts";
import { haExample } from "../../../lib/images/ha-images.ts";
import { toLine } from "../table.ts";
import { Client, findLongestOutageMs } from "./client.ts";
import type { Round } from "./client-program.ts";
import type { SiteRow, SiteScene } from "./rows.ts";
import { Site, startHosts } from "./site.ts";

const titles = [
  "Row",
  "Host and its roles",
  "Longest outage of plain requests, s",
  "Of writes, s",
  "Failed requests",
  "Lost writes",
  "Rejoins after, s",
  "Fenced tasks",
];

export async function measureSite(
  rows: readonly SiteRow[],
  swarmd: string,
  signal: AbortSignal,
): Promise<void> {
  if (!hasProgramsFor(haExample, ["keepalived", "openssl", "restic"])) return;
  if (!hasCondaProgramsFor(haExample, ["traefik"])) return;
  await using cleanup = new AsyncDisposableStack();
  say(`faults: deploying ${haExample}`);
  const engine = await ensureNewestEngine();
  const site = new Site(await startHosts({ engine, swarmd }, cleanup), swarmd, signal);
  await site.deploy();
  process.stdout.write(`${haExample} on Docker Engine ${engine.version}.\n\n`);
  process.stdout.write(toLine(titles) + toLine(titles.map(() => "---")));
  for (const row of rows) await runRow(site, row);
  process.stdout.write("\n");
}

export async function runRow(site: Site, { name, holdSeconds = 0, run }: SiteRow): Promise<void> {
  await using cleanup = new AsyncDisposableStack();
  const client = new Client(site);
  await client.start(cleanup);
  const measure: SiteScene["measure"] = async (act) => {
    const [roles] = await Promise.all([site.untilWhole(), client.untilServed()]);
    const first = client.rounds.length;
    const startMs = Date.now();
    const { subject, liftedMs, rejoinMs, fencedTasks, expected } = await act(roles);
    await client.untilServed();
    const rounds = client.rounds.slice(first);
    const acknowledged = expected ?? client.listAcknowledged();
    const stored = await site.until("the stored notes", () => site.listNotes());
    const lost = acknowledged.filter((note) => !stored.has(note));
    if (lost.length > 0 || fencedTasks) process.exitCode = 1;
    const failed = rounds.flatMap(({ plain, write }) => [plain, write]).filter((it) => it.error);
    if (liftedMs !== undefined)
      say(`faults: ${name}: lifted at ${toSeconds(liftedMs - startMs)} s`);
    for (const text of describeFailures(rounds, startMs)) say(`faults: ${name}: ${text}`);
    process.stdout.write(
      toLine([
        name,
        subject,
        toSeconds(findLongestOutageMs(rounds, "plain")),
        toSeconds(findLongestOutageMs(rounds, "write")),
        `${failed.length} of ${2 * rounds.length}`,
        `${lost.length} of ${acknowledged.length}`,
        rejoinMs === undefined ? "" : toSeconds(rejoinMs),
        fencedTasks ?? "",
      ]),
    );
  };
  const hold = (): Promise<void> => pause(holdSeconds * 1000, undefined, { signal: site.signal });
  await run({ site, client, hold, measure });
}

/** Says how and when requests have failed, which shows whether the fault or the rejoin has caused an outage. */
function describeFailures(rounds: readonly Round[], startMs: number): readonly string[] {
  return (["plain", "write"] as const).flatMap((kind) =>
    [...Map.groupBy(rounds, (round) => round[kind].error)].flatMap(([error, failed]) => {
      const times = failed.map(({ sentMs }) => toSeconds(sentMs - startMs));
      return error === ""
        ? []
        : `${kind}: ${failed.length} × ${error}, from ${times[0]} to ${times.at(-1)} s`;
    }),
  );
}

function toSeconds(ms: number): string {
  return (ms / 1000).toFixed(1);
}
