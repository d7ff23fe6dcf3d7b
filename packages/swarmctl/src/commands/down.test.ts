import { getCodec } from "@swarmkit/proto";
import { gatewayName } from "@swarmkit/spec/gateway";
import { serviceMarkers } from "@swarmkit/spec/labels";
import { wireTexts } from "@swarmkit/spec/text";
import { expect, test } from "vitest";
import { composeRisksStep, startSwarmdStep } from "../hosts/down/down-steps.ts";
import { factMark } from "../hosts/facts/facts-script.ts";
import { aNode, aTask } from "../testing/builders.ts";
import { fakeCluster } from "../testing/fake-cluster.ts";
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

test.each([
  ["w1", "789,790/udp on sk-wg  ALLOW IN  Anywhere  # swarmkit", true],
  ["w1", "22/tcp  ALLOW IN  Anywhere", false],
  ["m1 w1", "789,790/udp on sk-wg  ALLOW IN  Anywhere  # swarmkit", false],
])(
  "down %s with the ufw rule %j mentions the other nodes' rules: %s",
  async (names, ufw, tells) => {
    const swarm = new FakeSwarmHosts(1, 1);
    swarm.member("w1").facts = { ufw };
    const options = { hosts: swarm.access, environment: { SWARM_HOST: "ssh://m1" } };
    const { exitCode, stderr } = await runSwarmctl(`down ${names} --yes`, options);
    expect([exitCode, stderr.includes("may still allow 10.0.0.2;")]).toEqual([0, tells]);
  },
);

test("data that would be lost with a host is reported before anything changes", async () => {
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

function withComposeRisks(risks: readonly object[], exitCode = 0) {
  const swarm = new FakeSwarmHosts(1, 2);
  const run: typeof swarm.access.run = async (target, step) =>
    step === composeRisksStep
      ? { exitCode, output: `${JSON.stringify(risks)}\n`, errors: "" }
      : await swarm.access.run(target, step);
  return {
    swarm,
    options: { hosts: { ...swarm.access, run }, environment: { SWARM_HOST: "ssh://m1" } },
  };
}

const oldCopy = { reason: "w1 has an old copy", remedy: "move it", nodeId: "w1" };

test("the end of the swarm needs consent to the protected data that Compose would lack", async () => {
  const { options, swarm } = withComposeRisks([{ ...oldCopy, risk: "drop:shop:data" }]);
  const refused = await runSwarmctl("down m1 w1 w2 --yes", options);
  expect(refused.stderr).toMatch(/old copy.*move it.*--accept-risk drop:shop:data/s);
  expect([refused.exitCode, listChanges(swarm)]).toEqual([1, []]);
  const accepted = await runSwarmctl("down m1 w1 w2 --yes --accept-risk drop:shop:data", options);
  expect(accepted.exitCode).toBe(0);
});

test.each([
  ["m1 w1 w2", undefined, true],
  ["w1", "drop:shop:data", true],
  ["w2", "drop:shop:data", false],
])("down %s goes ahead despite an old copy (risk: %s)", async (hosts, risk, warns) => {
  const { options } = withComposeRisks([{ ...oldCopy, risk }]);
  const { exitCode, stderr } = await runSwarmctl(`down ${hosts} --yes`, options);
  expect([exitCode, stderr.includes("Warning: w1 has an old copy")]).toEqual([0, warns]);
});

test("a check of the data that fails is reported", async () => {
  const { exitCode, stderr } = await runSwarmctl(
    "down m1 w1 w2 -y",
    withComposeRisks([], 6).options,
  );
  expect([exitCode, stderr]).toEqual([0, expect.stringContaining("cannot check which data")]);
});

test("a host that leaves by itself says which projects Compose can start again", async () => {
  const handlers = { leaveSwarm: () => ({ releasedStacks: ["shop"] }) };
  const { stderr } = await runSwarmctl("cluster leave", { handlers });
  expect(stderr).toContain("Compose from starting shop");
});

test("a manager that is needed for quorum is not drained", async () => {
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

test.each([
  ["the context's", "down w1 --host ssh://m1"],
  ["the inventory's", "down w1 --inventory -"],
  ["a leaving", "down m1 w1"],
  ["the local", "down w1 --socket /run/other.sock"],
])("nothing changes while %s manager does not respond, except with --force", async (_, line) => {
  const swarm = new FakeSwarmHosts(1, 1);
  swarm.member("m1").pid = 0;
  const files = new Map([["-", Buffer.from("hosts: {m1: {}, w1: {}}")]]);
  const options = { hosts: swarm.access, files };
  const refused = await runSwarmctl(`${line} --yes`, options);
  expect(refused.stderr).toMatch(/nothing was changed.*--host ssh:\/\/ANOTHER-MANAGER.*--force/s);
  expect([refused.exitCode, listChanges(swarm)]).toEqual([1, []]);
  const forced = await runSwarmctl(`${line} --yes --force`, options);
  expect(forced.stderr).toContain("without a drain, and local volumes were not checked");
  expect(forced.stdout).toMatch(/^w1 +removed +0.1.0$/m);
  expect(swarm.scripts.at(-1)?.[1]).toContain("swarm leave --force");
});

test("--force still drains when a manager responds", async () => {
  const swarm = new FakeSwarmHosts(1, 1);
  await runSwarmctl("down w1 --host ssh://m1 --yes --force", { hosts: swarm.access });
  expect(listChanges(swarm)[0]).toBe("m1: node update --availability drain");
});

test("without any manager, the skipped steps are reported", async () => {
  const hosts = new FakeSwarmHosts(1, 1).access;
  const { exitCode, stderr } = await runSwarmctl("down w1 --yes", { hosts });
  expect([exitCode, stderr]).toEqual([0, expect.stringContaining("no manager was found for w1")]);
});

test("a manager on a local socket drains and removes the node", async () => {
  const nodes = [aNode("w1", { id: "w1" }), aNode("m1", { id: "m1" })];
  const options = { hosts: new FakeSwarmHosts(1, 1).access, handlers: fakeCluster({ nodes }) };
  const { calls, exitCode } = await runSwarmctl("down w1 --socket /run/s.sock --yes", options);
  expect(calls.filter(({ method }) => !/^(List|Get)/.test(method))).toMatchObject([
    { method: "UpdateNode", request: { nodeId: "w1", spec: { availability: "DRAIN" } } },
    { method: "RemoveNode", request: { nodeId: "w1" } },
  ]);
  expect(exitCode).toBe(0);
});

test.each([
  [{ exitCode: 6, output: "", errors: "no leader" }, "nothing was changed: m1: cannot list tasks"],
  [
    { exitCode: 0, output: JSON.stringify(aRunningTask()), errors: "" },
    "w1: tasks are still running 60 s after the drain began",
  ],
])("a drain that cannot be verified is reported (%#)", async (answer, text) => {
  const { access } = new FakeSwarmHosts(1, 1);
  const run = async (target, step) =>
    step.script.includes("node ps") ? answer : await access.run(target, step);
  const hosts = { ...access, run };
  expect((await runSwarmctl("down w1 -H ssh://m1 --yes", { hosts })).stderr).toContain(text);
});

test("a context that names a worker is refused, unless a manager leaves too", async () => {
  const swarm = new FakeSwarmHosts(1, 1);
  const options = { hosts: swarm.access, environment: { SWARM_HOST: "ssh://w1" } };
  const { exitCode, stderr } = await runSwarmctl("down w1 --yes", options);
  expect([exitCode, listChanges(swarm)]).toEqual([1, []]);
  expect(stderr).toContain(
    "w1: cannot list nodes: cannot reach a manager: this node is a worker\n",
  );
  expect(await runSwarmctl("down m1 w1 --yes", options)).toMatchObject({ exitCode: 0 });
});

test.each(["READY", "DOWN"] as const)("a host that has left but is listed as %s", async (state) => {
  const swarm = new FakeSwarmHosts(1, 1);
  Object.assign(swarm.member("w1"), { state, facts: { identity: "no", certificate: undefined } });
  const { stderr } = await runSwarmctl("down w1 -H ssh://m1 --yes", { hosts: swarm.access });
  expect(stderr).toMatch(/The swarm still lists .*: swarmctl node remove --force w1\n/);
  expect(stderr).toContain("Only its hostname identifies node w1");
  const whole = await runSwarmctl("down m1 w1 --yes", { hosts: swarm.access });
  expect([whole.exitCode, whole.stderr.includes("node remove")]).toEqual([0, false]);
});

test("a stopped manager is told to start, and what --force deletes", async () => {
  const swarm = new FakeSwarmHosts(1, 0);
  swarm.member("m1").pid = 0;
  const refused = await runSwarmctl("down m1 --yes", { hosts: swarm.access });
  expect(refused.stderr).toMatch(
    /systemctl start swarmd.*--force, which deletes the Raft state on m1/s,
  );
  const { stderr } = await runSwarmctl("down m1 --yes --force", { hosts: swarm.access });
  expect(stderr).toContain("Warning: this deletes the Raft state on m1");
  expect(stderr).toMatch(/If another manager exists.*--role worker m1 && swarmctl node remove/);
});

test("a stopped swarmd is started before the drain", async () => {
  const swarm = new FakeSwarmHosts(1, 2);
  swarm.member("w1").pid = 0;
  await runSwarmctl("down w1 w2 -H ssh://m1 --yes", { hosts: swarm.access });
  const order = swarm.scripts.filter(
    ([, script]) => script === startSwarmdStep.script || script.includes("availability drain"),
  );
  expect(order.map(([host]) => host)).toEqual(["w1", "m1"]);
});

test.each([
  ["container db.1.x", "run this on that host: docker stop db.1.x"],
  ["containers-unknown yes", "cannot check whether task containers are still running"],
])("a host forgets its executor, and reports %s", async (fact, text) => {
  const { access } = new FakeSwarmHosts(1, 1);
  const run: typeof access.run = async (target, step) =>
    step.script.includes('rm -f "$directory/worker/executor"')
      ? { exitCode: 0, output: `${factMark}${fact}\n`, errors: "" }
      : await access.run(target, step);
  const { stderr } = await runSwarmctl("down w1 -H ssh://m1 --yes", { hosts: { ...access, run } });
  expect(stderr).toContain(text);
});

test("the drain does not wait for the gateway's proxy", async () => {
  const swarm = new FakeSwarmHosts(1, 1);
  const task = aRunningTask();
  const labels = { [serviceMarkers.gateway]: "" };
  swarm.tasks = [
    { ...task, serviceAnnotations: { ...task.serviceAnnotations, name: gatewayName, labels } },
  ];
  const { stderr } = await runSwarmctl("down w1 -H ssh://m1 --yes", { hosts: swarm.access });
  expect(stderr).toBe("w1: removed\n");
});

test("a host stays while its Redis cannot save its keys", async () => {
  const swarm = new FakeSwarmHosts(1, 1);
  const task = aRunningTask();
  const status = { ...task.status, err: wireTexts.keysUnsaved.format("BGSAVE has failed") };
  const output = JSON.stringify({ ...task, desiredState: "SHUTDOWN", status });
  const run: typeof swarm.access.run = async (target, step) =>
    step.script.includes("node ps")
      ? { exitCode: 0, output, errors: "" }
      : await swarm.access.run(target, step);
  const hosts = { ...swarm.access, run };
  const { exitCode, stderr } = await runSwarmctl("down w1 -H ssh://m1 --yes", { hosts });
  expect([exitCode, listChanges(swarm)]).toEqual([1, ["m1: node update --availability drain"]]);
  expect(stderr).toContain(`'swarmctl task rm ${task.id}'`);
});

function aRunningTask() {
  return getCodec("Task").create(aTask("web", 1, { nodeId: "w1", status: { state: "RUNNING" } }));
}
