// Measures `service create` for an ordinary service on an overlay network, until its tasks run. With --baseline, this
// shows whether a feature slows down the services that do not use it.
import { ContainerHosts, productionHeartbeat } from "../lib/hosts/container-hosts.ts";
import { hasGoEngine } from "../lib/hosts/go-engine.ts";
import { hasNetworkLabFor } from "../lib/hosts/network-lab.ts";
import { benchImage } from "./containers.ts";
import type { Place } from "./managers.ts";
import type { Figure } from "./report.ts";
import { summarize } from "./statistics.ts";

const what = "service-start";
const replicas = 10;
const startsPerRound = 3;

export async function measureServiceStart(
  { signal, swarmd }: Place,
  rounds: number,
): Promise<readonly Figure[]> {
  if (!hasGoEngine(what) || !hasNetworkLabFor(what)) return [];
  const hosts = await ContainerHosts.start("bss", ["one"], { ...productionHeartbeat, swarmd });
  const ctl = (line: string): Promise<string> => hosts.local.mustCtl(...line.split(" "));
  const create = `service create --no-resolve-image --update-monitor 1ms --network app`;
  try {
    await ctl("network create app");
    // Keeps the network's setup and cold caches out of the measurement.
    await ctl(`${create} --name first ${benchImage}`);
    const elapsed: number[] = [];
    while (elapsed.length < rounds * startsPerRound) {
      signal.throwIfAborted();
      const startedAt = performance.now();
      await ctl(`${create} --name web --replicas ${replicas} ${benchImage}`);
      elapsed.push(performance.now() - startedAt);
      await ctl("service rm web");
      const list = (): Promise<string> => hosts.engine("one").docker("ps", "-aqf", "name=^web");
      await hosts.until("the containers' removal", list, /^$/);
    }
    return [{ name: `start of ${replicas} replicas`, unit: "ms", summary: summarize(elapsed) }];
  } finally {
    await hosts.destroy();
  }
}
