// Checks that no request fails under continuous load while tasks start and stop.
import { afterEach, beforeAll, beforeEach, describe, expect, test } from "vitest";
import { ContainerHosts } from "../../scripts/lib/hosts/container-hosts.ts";
import { hasGoEngine } from "../../scripts/lib/hosts/go-engine.ts";
import { hasNetworkLabFor } from "../../scripts/lib/hosts/network-lab.ts";
import { SteadyCaller } from "../lib/apps/steady-caller.ts";

const isPossible = hasGoEngine("steady-calls.test.ts") && hasNetworkLabFor("steady calls");
const names = ["one", "two", "three"] as const;
const image = "swarmkit-test:latest";

describe.runIf(isPossible)("no request fails", () => {
  let hosts: ContainerHosts;
  let callers: readonly SteadyCaller[];
  const ctl = (...words: readonly string[]) => hosts.local.mustCtl(...words);

  beforeAll(async () => {
    hosts = await ContainerHosts.start("s", names);
    await ctl("network", "create", "back");
    const flags = ["--network", "back", "--replicas", "2", "--publish", "8080:80"];
    const create = ["service", "create", "--no-resolve-image", "--update-monitor", "1s", "--name"];
    const onFirst = ["--constraint", "node.hostname==one"];
    await Promise.all([
      ctl(...create, "web", ...flags, image),
      ctl(...create, "caller", "--network", "back", ...onFirst, image),
    ]);
    return () => hosts.destroy();
  });

  beforeEach(async () => {
    const published = names.map((name) => `http://${hosts.engine(name).address}:8080/`);
    const found = await hosts.exec("caller", "nslookup", "web");
    const [, address] = /^Address: (10\.[\d.]+)$/m.exec(found) ?? [];
    callers = [
      new SteadyCaller(hosts.engine("one").launcher, published),
      new SteadyCaller(await hosts.launcherOf("caller"), [`http://${address}/`]),
    ];
  });

  afterEach(async () => {
    const counts = await Promise.all(callers.map((caller) => caller.stop()));
    expect(counts.flatMap(({ failures }) => failures)).toEqual([]);
    expect(Math.min(...counts.map(({ done }) => done))).toBeGreaterThan(20);
  });

  test("in an update that stops tasks first, and in its rollback", async () => {
    await ctl("service", "update", "web", "--force");
    await ctl("service", "rollback", "web");
  });

  test("while a node is drained and a service scales up and down", async () => {
    await ctl("node", "update", "two", "--availability", "drain");
    await ctl("service", "scale", "web=5");
    await ctl("node", "update", "two", "--availability", "active");
    await ctl("service", "scale", "web=2");
    // The last of them are stopped after the command has ended.
    await hosts.until("tasks to stop", () => hosts.countContainers("web"), /^2$/);
  });

  test("while swarmd is killed and restarted", async () => {
    for (const node of hosts.local.nodes) await node.stop("SIGKILL");
    for (const node of hosts.local.nodes) node.start();
    await hosts.local.waitUntilServing();
    await ctl("service", "update", "web", "--force");
  });
});
