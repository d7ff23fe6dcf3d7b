// An incident is one card, with a button for each way out that the page can take.
import { expect, test } from "vitest";
import { findProblems, toSwarmFacts } from "../../../packages/spec/src/problems/index.ts";
import { toProblemList } from "../../../packages/spec/src/problems/problem.ts";
import { observeSession } from "../../../packages/swarmctl/src/testing/observed-session.ts";
import {
  findCauses,
  rewordRepeat,
  toFinish,
  toIncidents,
} from "../../../packages/swarmctl/src/view-model/advice/incidents.ts";
import { reword } from "../../../packages/swarmctl/src/view-model/advice/reword.ts";
import { toBase } from "../../../packages/swarmctl/src/view-model/areas/project.ts";
import { crashingCommand, type DeployWorld } from "./deploy-world.ts";
import { openPage } from "./open-page.ts";
import { ProjectWorld } from "./project-world.ts";

const line = "stack deploy --resolve-image never shop";
const toFiles = (services: object, more = {}) => ({
  files: { "compose.yaml": JSON.stringify({ services, ...more }) },
});
const rollback = { kind: "rollback-stack", stack: "shop" };

/** Returns the cards after the list of problems has been polled again, as it is every second. */
async function readCards(world: DeployWorld) {
  const { view: state } = world;
  const nodes = state.find("node", { by: "all" });
  const found = toProblemList(findProblems(toSwarmFacts({ state, nodes, nowMs: world.swarm.now })));
  const lists = [[], found];
  const client = world.connect();
  const call = async (name, request) =>
    name === "ListProblems"
      ? { problems: lists.shift() ?? found }
      : await client.call(name, request);
  const session = await observeSession({ ...client, call });
  const { mirror } = session;
  await session.until(({ problems }) => problems.rows.size > 0);
  await session.close();
  const problems = [...mirror.problems.rows.values()];
  const cards = toIncidents(problems, findCauses(problems, mirror), () => true);
  const reader = { access: { isReadOnly: false }, mirror };
  const buttons = cards[0].cause.reasons
    .flatMap(({ action, remedy, wayBack }) => reword(remedy, action, reader, wayBack))
    .flatMap((part) => part.action ?? []);
  return { buttons, cards };
}

test.concurrent("a lost node is one card, with the services that wait for it", async () => {
  const world = await ProjectWorld.start();
  const toService = (name: string) => ({ image: "db:1", volumes: [`${name}:/data`] });
  const services = { a: toService("a"), b: toService("b") };
  await world.ctl(line, toFiles(services, { volumes: { a: {}, b: {} } }));
  const agent = world.swarm.agents.get("node-1");
  if (agent === undefined) throw new Error("the database has no node");
  agent.isCutOff = true;
  world.advance(40_000);
  const { cards } = await readCards(world);
  expect(cards).toMatchObject([
    { cause: { code: "node-down" }, effects: [{ name: "shop_a" }, { name: "shop_b" }] },
  ]);
  expect(cards[0].effects[0].reasons[0].why).toContain("its data");
});

test.concurrent("held canaries are promoted or rolled back from the result and the card", async () => {
  const world = await ProjectWorld.start();
  const deploy = { replicas: 2, labels: { "swarmkit.ts.update-canary": "1" } };
  const toStack = (image: string) => toFiles({ a: { image, deploy }, b: { image, deploy } });
  await world.ctl(line, toStack("web:1"));
  const { context, plan, queries } = openPage(world);
  const project = await queries.project(context, { stack: "shop" }, undefined);
  const files = [{ path: "compose.yaml", text: toStack("web:2").files["compose.yaml"] }];
  const edits = { base: toBase(project), isPasted: false, files, variables: [] };
  const action = { kind: "deploy", stack: "shop", edits, message: "", prunes: false } as const;
  const { back, next } = await (await plan(action)).apply(() => undefined);
  expect(back).toEqual(rollback);
  expect((await readCards(world)).buttons).toMatchObject([{ kind: "promote" }, rollback]);
  await (await plan(next.action)).apply();
  const services = world.view.find("service", { by: "all" });
  expect(services.map((it) => it.updateStatus.state)).toEqual(["COMPLETED", "COMPLETED"]);
});

test.concurrent("a failed hook has the way back", async () => {
  const world = await ProjectWorld.start();
  await world.ctl(line, toFiles({ web: { image: "web:1" } }));
  const web = { image: "web:2", "x-pre_deploy": { command: [crashingCommand] } };
  await world.run({ line, ...toFiles({ web }) });
  const { buttons } = await readCards(world);
  expect(buttons).toEqual([rollback]);
  expect(await (await openPage(world).plan(buttons[0])).apply()).toMatchObject({ tone: "ok" });
});

test.concurrent("an interrupted deployment is one card, and its stored files finish it", async () => {
  const world = await ProjectWorld.start();
  await world.ctl(line, toFiles({ web: { image: "web:1" }, worker: { image: "web:1" } }));
  const web = { image: "web:2", "x-pre_deploy": { command: ["migrate"] } };
  const isKilled = () => world.container()?.image.startsWith("web:2");
  await world.run({ line, ...toFiles({ web, worker: { image: "web:2" } }), isKilled });
  world.advance(60_000);
  const { buttons, cards } = await readCards(world);
  expect(cards).toMatchObject([{ cause: { kind: "stack" }, effects: [{ name: "shop_web" }] }]);
  expect(buttons).toMatchObject([rollback]);
  expect(rewordRepeat(cards[0].cause.reasons[0].remedy, true)).toBe(
    "deploy its stored files again to finish it, or run 'swarmctl stack rollback shop --to 1' to go back",
  );
  const { context, plan, queries } = openPage(world);
  const project = await queries.project(context, { stack: "shop" }, undefined);
  expect(
    toFinish("shop", { ...project, files: { ...project.files, revision: 1 } }),
  ).toBeUndefined();
  expect(await (await plan(toFinish("shop", project))).apply()).toMatchObject({ tone: "ok" });
  expect(world.container("worker")?.image).toMatch(/^web:2/);
});
