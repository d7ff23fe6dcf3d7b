// The scenario of test/apps, for the application that starts fastest. Redis Cluster remembers its members' IP addresses.
import { expect } from "vitest";
import { buildRedisClusterImage } from "../../scripts/lib/images/example-images.ts";
import { describeScenario } from "../lib/apps/example-scenario.ts";

const hostnames = [1, 2, 3, 4, 5, 6].map((slot) => `redis-${slot}`);
/** One key in each of the three shards. */
const keys = ["b", "c", "a"];
/** Runs one command for each key, by default through the service's virtual IP. */
const forKeys = (command: string, host = "redis"): string =>
  `for key in ${keys.join(" ")}; do redis-cli -e -c -h ${host} ${command} || exit; done`;

describeScenario({
  name: "redis-cluster",
  buildImages: async () => [await buildRedisClusterImage()],
  services: ["redis"],
  cluster: {
    hostnames,
    port: 6379,
    serves: forKeys("llen $key", "$0"),
  },

  async rebalance(lab) {
    await lab.mustCtl("job run redis-cluster_arrange");
  },

  async checkHealth(lab) {
    const report = await lab.runClient(
      `for member in ${hostnames.join(" ")}; do redis-cli -h $member cluster info; redis-cli -h $member info replication; done`,
    );
    const count = (line: string) => report.split(`${line}\r`).length - 1;
    const lines = ["cluster_state:ok", "cluster_slots_ok:16384", "cluster_known_nodes:6"];
    expect(lines.map(count)).toEqual([6, 6, 6]);
    expect(["connected_slaves:1", "master_link_status:up"].map(count)).toEqual([3, 3]);
  },

  async write(lab, value) {
    expect(await lab.runClient(forKeys(`rpush $key ${value}`))).toMatch(/^(\d+\n){3}$/);
  },

  async read(lab) {
    const [first = "", ...others] = (await lab.runClient(forKeys("--json lrange $key 0 -1")))
      .trim()
      .split("\n");
    expect(others).toEqual([first, first]);
    return JSON.parse(first);
  },
});
