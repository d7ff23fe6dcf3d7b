import { getCodec } from "@swarmkit/proto";
import { expect, test } from "vitest";
import { aTask } from "../testing/builders.ts";
import { FakeSwarmHosts } from "../testing/fake-swarm-hosts.ts";
import { runSwarmctl } from "../testing/run-swarmctl.ts";

function listChanges({ scripts }: FakeSwarmHosts): readonly string[] {
  const change = /swarmctl (node update --\S+ \S+|node remove|swarm leave)/;
  return scripts.flatMap(([host, script]) => {
    const [, words] = change.exec(script) ?? [];
    return words === undefined ? [] : [`${host}: ${words}`];
  });
}

test("the manager of the context drains a worker and removes its node", async () => {
  const swarm = new FakeSwarmHosts(1, 1);
  const options = { hosts: swarm.access, environment: { SWARM_HOST: "ssh://m1" } };
  expect(await runSwarmctl("down w1 --yes", options)).toMatchObject({ exitCode: 0 });
  expect(listChanges(swarm)).toEqual([
    "m1: node update --availability drain",
    "w1: swarm leave",
    "m1: node remove",
  ]);
});

test("data that would leave with a host is reported before anything changes", async () => {
  const swarm = new FakeSwarmHosts(1, 1);
  const spec = {
    container: { mounts: [{ type: "VOLUME", source: "data", target: "/data" }] },
  } as const;
  const task = getCodec("Task").create(aTask("db", 1, { nodeId: "w1", spec }));
  const run: typeof swarm.access.run = async (target, step) =>
    step.script.includes("node ps")
      ? { exitCode: 0, output: JSON.stringify(task), errors: "" }
      : await swarm.access.run(target, step);
  const options = { hosts: { ...swarm.access, run }, environment: { SWARM_HOST: "ssh://m1" } };
  const { stderr } = await runSwarmctl("down w1", { ...options, answer: false });
  expect(stderr).toContain("Warning: db.1 has data in volume data on w1");
  expect(listChanges(swarm)).toEqual([]);
});

test("a manager that the quorum needs is not even drained", async () => {
  const swarm = new FakeSwarmHosts(3, 0);
  swarm.member("m3").state = "DOWN";
  const { exitCode, stderr } = await runSwarmctl("down m1 --yes", { hosts: swarm.access });
  expect([exitCode, stderr]).toEqual([1, expect.stringContaining("manager m3 is unreachable")]);
  expect(listChanges(swarm)).toEqual([]);
});

test("the last managers stay while there are other nodes", async () => {
  const swarm = new FakeSwarmHosts(2, 2);
  const { exitCode, stderr } = await runSwarmctl("down m1 m2 --yes", { hosts: swarm.access });
  expect([exitCode, stderr]).toEqual([1, expect.stringContaining("would be left for w1, w2")]);
  expect(listChanges(swarm)).toEqual([]);
});
