// A cluster of three services. A write is a znode, which every server must return.
import { expect } from "vitest";
import { buildZookeeperImage } from "../../scripts/lib/images/example-images.ts";
import { describeScenario } from "../lib/apps/example-scenario.ts";

const services = ["zoo1", "zoo2", "zoo3"];
const hostnames = services.map((name) => `${name}-1`);
const askMode = (host: string): string => `echo srvr | nc -w 3 ${host} 2181 | grep ^Mode`;

describeScenario({
  name: "zookeeper",
  buildImages: async () => [await buildZookeeperImage()],
  services,
  cluster: { hostnames, port: 2181, serves: askMode("$0") },

  async checkHealth(lab) {
    const modes = (await lab.runClient(hostnames.map(askMode).join("\n"))).match(/(?<=: )\w+/g);
    expect(modes?.toSorted()).toEqual(["follower", "follower", "leader"]);
  },

  async write(lab, value) {
    const create = `zkCli.sh -waitforconnection -server ${hostnames.join()} create /${value} 2>&1`;
    expect(await lab.runClient(create)).toContain(`Created /${value}`);
  },

  async read(lab) {
    const [first = [], ...others] = await Promise.all(
      services.map(async (name) =>
        (await lab.runClient(`zkCli.sh -server ${name} ls /`)).match(/value\d+/g),
      ),
    );
    expect(others).toEqual([first, first]);
    return first;
  },
});
