import { expect, test } from "vitest";
import { DeployWorld } from "./deploy-world.ts";

const ids = ["a", "b", "c"];

test.each(ids)("each other node rejects an image that only node %s has once", async (owner) => {
  const world = new DeployWorld(
    1,
    ids.map((id) => ({ id })),
  );
  const run = async (line: string) => {
    await world.run({ line: `service ${line}` });
    world.advance(400_000);
  };
  const nodesOf = (name: string) =>
    world.view
      .find("task", { by: "all" })
      .filter((it) => it.serviceAnnotations.name === name && it.status.state === "RUNNING")
      .map(({ nodeId }) => nodeId)
      .sort();
  await run(`create -d --name busy --replicas 4 --constraint node.id==${owner} box`);
  const others = ids.filter((id) => id !== owner);
  const rejections: string[] = [];
  for (const id of others)
    world.swarm.agents.get(id).enter = (_, state) => {
      if (state !== "READY") return undefined;
      rejections.push(id);
      return "No such image: own:1 (it is not on this node)";
    };
  await run("create -d --name web own:1");
  await run("update -d --force web");
  await run("update -d --force --update-order start-first web");
  await run("create -d --name worker own:1");
  expect([...nodesOf("web"), ...nodesOf("worker")]).toEqual([owner, owner]);
  expect(rejections.sort()).toEqual(others);

  for (const id of others) world.swarm.agents.get(id).enter = () => undefined;
  await run("scale -d web=2");
  await run("scale -d web=3");
  expect(nodesOf("web")).toEqual(ids);
});
