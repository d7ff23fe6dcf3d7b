// The rows of planned stops on hosts with systemd. docs/benchmarks-faults.md describes each.
import type { DebianHost } from "../../../debian-hosts/debian-host.ts";
import { hasDebianHostsFor } from "../../../debian-hosts/debian-hosts.ts";
import { say } from "../../../lib/base/run.ts";
import { hasProgramsFor } from "../../../lib/debian/test-programs.ts";
import { overloadMachine } from "../false-alarms.ts";
import { toLine } from "../table.ts";
import { SystemdSwarm } from "./swarm.ts";

export interface SystemdRow {
  readonly name: string;
  /** The stops last as long as they take. */
  readonly holdSeconds: 0;
  /** Whether the host goes away, with its tasks and its own address. */
  readonly endsHost: boolean;
  stop(host: DebianHost): Promise<void>;
}

export const systemdRows: readonly SystemdRow[] = [
  { name: "systemd-reboot", holdSeconds: 0, endsHost: true, stop: (host) => host.restart() },
  {
    name: "systemd-upgrade",
    holdSeconds: 0,
    endsHost: false,
    stop: async (host) => {
      // A new release has no compile cache.
      const script = "rm -rf /var/cache/swarmd; swarmd prepare-upgrade; systemctl restart swarmd";
      await host.run("sh", "-ec", script).finally(overloadMachine());
    },
  },
  {
    name: "systemd-restart",
    holdSeconds: 0,
    endsHost: false,
    stop: async (host) => {
      await host.run("systemctl", "restart", "swarmd").finally(overloadMachine());
    },
  },
];

const titles = ["Row", "Host", "Failed requests", "Slowest request, s", "Healthy tasks replaced"];

/** Runs the rows one after the other on one swarm, and prints their table. */
export async function measureSystemd(
  rows: readonly SystemdRow[],
  signal: AbortSignal,
): Promise<void> {
  const what = "the rows with systemd";
  if (!hasProgramsFor(what, ["dockerd", "keepalived"]) || !(await hasDebianHostsFor(what))) return;
  await using cleanup = new AsyncDisposableStack();
  const swarm = await SystemdSwarm.start(cleanup, signal);
  let before = await swarm.untilWhole();
  process.stdout.write(toLine(titles) + toLine(titles.map(() => "---")));
  for (const { name, endsHost, stop } of rows) {
    for (const host of swarm.hosts) {
      const startMs = Date.now();
      await stop(host);
      const after = await swarm.untilWhole();
      const attempts = swarm.attempts.filter(
        ({ address, sentMs }) => sentMs >= startMs && !(endsHost && address === host.address),
      );
      const failed = attempts.filter(({ error }) => error !== "");
      const replaced = before.filter((id) => !after.includes(id)).length - (endsHost ? 1 : 0);
      const slowestMs = Math.max(...attempts.map(({ tookMs }) => tookMs));
      before = after;
      if (attempts.length === 0 || failed.length > 0 || replaced !== 0) process.exitCode = 1;
      for (const { address, error, sentMs } of failed)
        say(`faults: ${name}: ${address} at ${toSeconds(sentMs - startMs)} s: ${error}`);
      const share = `${failed.length} of ${attempts.length}`;
      process.stdout.write(toLine([name, host.name, share, toSeconds(slowestMs), replaced]));
    }
  }
  process.stdout.write("\n");
}

function toSeconds(ms: number): string {
  return (ms / 1000).toFixed(1);
}
