// Exit code 0 means that the tasks are running on nodes that are up.
import { expect, test } from "vitest";
import { withHostFaults } from "../../../packages/spec/src/fitness/index.ts";
import { Swarm } from "./user-swarm.ts";

const sticky = "labels: {swarmkit.ts.sticky-volumes: 'true'}";
const pinned = "placement: {constraints: [node.hostname==node-1]}";

function files(deploy: string, web = 1, db = 1) {
  const compose = `services:
  db: {image: 'db:${db}', volumes: ['data:/data'], deploy: {${deploy}}}
  web: {image: 'web:${web}'}
volumes: {data: {}}`;
  return { "compose.yaml": compose };
}

/** Cuts off the database's node until it is down, and returns its agent. */
function loseDatabase(swarm: Swarm) {
  const agent = swarm.swarm.agents.get(swarm.tasksOf("shop_db")[0]?.nodeId ?? "");
  if (agent === undefined) throw new Error("the database has no node");
  agent.isCutOff = true;
  swarm.advance(40_000);
  expect(swarm.view.get("node", agent.nodeId)?.status.state).toBe("DOWN");
  return agent;
}

test.each([
  ["sticky volumes", sticky],
  ["a constraint", pinned],
])("every command that waits names the down node of a task with %s", async (_, deploy) => {
  const swarm = new Swarm();
  for (const web of [1, 2]) await swarm.ctl("stack deploy", files(deploy, web));
  const { nodeId } = loseDatabase(swarm);
  for (const [line, db] of [
    ["stack deploy", 1],
    ["stack rollback shop", 1],
    ["stack rollback shop --to 1", 1],
    ["service scale shop_db=1", 1],
    ["service update shop_db --label-add a=b", 1],
    ["stack deploy", 2],
    ["service rollback shop_db", 2],
  ] as const) {
    const { exitCode, stderr, elapsedMs } = await swarm.run({ line, files: files(deploy, 2, db) });
    expect(exitCode, `${line}\n${stderr}`).toBe(7);
    expect(stderr, line).toMatch(
      new RegExp(`shop_db: 0/1 tasks.*Error: .*${nodeId}.* is down`, "s"),
    );
    expect(elapsedMs, line).toBeLessThan(60_000);
  }
  expect(swarm.images("shop_web")).toBe("web:2");
});

test("a global service whose only node is down does not count as running", async () => {
  const swarm = new Swarm();
  const global = `mode: global, ${pinned}`;
  await swarm.ctl("stack deploy", files(global));
  loseDatabase(swarm);
  for (const db of [1, 2])
    expect(await swarm.ctl("stack deploy", files(global, 1, db), 7)).toContain(
      "it can run only on node-1, which is down",
    );
  for (const db of [3, 4]) {
    await swarm.ctl("stack deploy -d", files(global, 1, db));
    swarm.advance(10_000);
  }
  expect(await swarm.ctl("stack rollback --dry-run shop")).toContain("to revision 1\n");
});

test("a deployment succeeds if the node returns soon", async () => {
  const swarm = new Swarm();
  await swarm.ctl("stack deploy", files(sticky));
  const agent = loseDatabase(swarm);
  swarm.onStep = () => {
    agent.isCutOff = false;
  };
  expect(await swarm.ctl("stack deploy", files(sticky))).toMatch(/which is down.*shop_db: 1\/1/s);
});

test("a deployment waits for a task that is replaced after a delay", async () => {
  const delayed = files("labels: {swarmkit.ts.replace-after: 2m}");
  const swarm = new Swarm();
  await swarm.ctl("stack deploy", delayed);
  const { nodeId } = loseDatabase(swarm);
  await swarm.ctl("stack deploy", delayed);
  expect(swarm.tasksOf("shop_db")[0]?.nodeId).not.toBe(nodeId);
});

test.each([
  ["mode: global", "node-1, which has a hung Docker Engine"],
  [pinned, "node-1, which has its data: it is unfit"],
])("a deployment with '%s' names the unfit node that it waits for", async (deploy, text) => {
  const swarm = new Swarm();
  await swarm.ctl("stack deploy", files(deploy));
  swarm.swarm.write((tx) => {
    const node = tx.get("node", "node-1");
    const engine = withHostFaults(node.description.engine, [{ kind: "engine-hung", detail: "" }]);
    return tx.update("node", { ...node, description: { ...node.description, engine } });
  });
  expect(await swarm.ctl("stack deploy", files(deploy, 1, 2), 7)).toContain(text);
});
