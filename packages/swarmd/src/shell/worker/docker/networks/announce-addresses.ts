// Tells the LAN where a task's macvlan and ipvlan addresses are. Engines before Docker 28 send nothing, so neighbors
// and switches would keep sending to the previous node until their caches expire.
import type { Task } from "@swarmkit/proto/types";
import { taskName } from "@swarmkit/spec";
import { hasLanDriver } from "@swarmkit/spec/addresses";
import type { Millis } from "../../../../core/lib/time.ts";
import { isFixed } from "../../../../core/model/networks/fixed-addresses.ts";
import type { Clock } from "../../../base/clock.ts";
import type { Logger } from "../../../base/log.ts";
import { messageOf } from "../../../base/message-of.ts";
import { pause } from "../../../base/pause.ts";
import { runInside } from "../../network/kernel-tools.ts";
import type { Engine } from "../engine.ts";

/** Broadcasts are not acknowledged, so the first announcement is repeated. */
const burstCount = 3;
const burstIntervalMs: Millis = 1000;
/** A node that returns from a partition answers for a fixed address until it has stopped its old task. */
const refreshIntervalMs: Millis = 15_000;

/**
 * Node.js has no raw sockets, so the kernel sends the gratuitous ARP and the neighbor advertisement. It does so when a
 * link-layer address is set, even to its current value. ipvlan allows that only for the broadcast address.
 */
const program = `
while read -r address; do
  found=$(ip -o address show to "$address")
  [ -n "$found" ] || continue
  set -- $found
  echo 1 > /proc/sys/net/ipv4/conf/$2/arp_notify
  [ ! -d /proc/sys/net/ipv6/conf/$2 ] || echo 1 > /proc/sys/net/ipv6/conf/$2/ndisc_notify
  ip link set dev $2 broadcast ff:ff:ff:ff:ff:ff
done
`;

interface AnnounceOptions {
  readonly clock: Clock;
  readonly engine: Pick<Engine, "findContainer">;
  readonly log: Logger;
}

/** Announces the task's addresses until `work` settles. A failed announcement does not fail the task. */
export function announcing<T>(task: Task, options: AnnounceOptions, work: Promise<T>): Promise<T> {
  const attachments = task.networks.filter(({ network }) => network && hasLanDriver(network.spec));
  const addresses = attachments.flatMap((it) => it.addresses[0]?.split("/")[0] ?? []);
  if (addresses.length === 0) return work;
  const count = attachments.some((it) => isFixed(task, it)) ? Number.POSITIVE_INFINITY : burstCount;
  const done = new AbortController();
  void announce({ container: taskName(task), addresses, count }, options, done.signal);
  return work.finally(() => done.abort());
}

interface Announcements {
  readonly container: string;
  readonly addresses: readonly string[];
  readonly count: number;
}

async function announce(
  { addresses, container, count }: Announcements,
  { clock, engine, log }: AnnounceOptions,
  signal: AbortSignal,
): Promise<void> {
  let hasWarned = false;
  for (let sent = 0; sent < count && !signal.aborted;) {
    // The controller reports an engine that does not respond.
    const info = await engine.findContainer(container, signal).catch(() => undefined);
    if (info?.State.Running) {
      sent += 1;
      await runInside(info.NetworkSettings.SandboxKey, program, addresses).catch(
        (error: unknown) => {
          if (hasWarned || signal.aborted) return;
          hasWarned = true;
          const fields = { container, error: messageOf(error) };
          log.warn(
            "cannot announce a task's address to the LAN; run swarmd as root, with iproute2 and util-linux",
            fields,
          );
        },
      );
    }
    await pause(clock, sent < burstCount ? burstIntervalMs : refreshIntervalMs, signal);
  }
}
