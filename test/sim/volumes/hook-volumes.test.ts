// A pre-deploy hook meets a new image's VOLUME before its service does.
import { expect, test } from "vitest";
import { AnonymousWorld } from "./anonymous-world.ts";

const hooked = { image: "store-a", "x-pre_deploy": { command: ["migrate"] } };
const global = { deploy: { mode: "global", placement: { constraints: ["node.hostname==h2"] } } };

/** Deploys the versions, and ends the last one's hook once it has written a file. */
async function runHook(versions: readonly object[], state: "COMPLETE" | "FAILED", others = {}) {
  const world = new AnonymousWorld();
  for (const { agent } of world.hosts) agent.isJobRunning = () => true;
  await world.ctl("cluster update --defaults safe");
  for (const db of versions) {
    const files = { "compose.yaml": JSON.stringify({ services: { db, ...others } }) };
    await world.run({ line: "stack deploy -d --resolve-image never shop", files });
    await world.wait(5000);
  }
  const { host, node, source, task } = world.list().find((it) => it.task.jobIteration);
  node.write(source, { schema: "1" });
  await world.wait(3000);
  world.hosts.find(({ name }) => name === host).agent.exit(task.id, state);
  await world.wait(10_000);
  return world;
}

test.each([
  ["a new service", [hooked]],
  ["a new image", [{ image: "box" }, hooked]],
  ["a new global service", [{ ...hooked, ...global }]],
  [
    "a global service's new image",
    [
      { image: "box", ...global },
      { ...hooked, ...global },
    ],
  ],
])("the replica gets what the hook of %s writes there", async (_, versions) => {
  const world = await runHook(versions, "COMPLETE");
  expect(world.list().map(({ task }) => task.serviceAnnotations.name)).toEqual(["shop_db"]);
  expect(world.read()).toEqual([{ schema: "1" }]);
});

test.each([
  "stack rollback shop",
  "service rollback shop_db",
  "stack deploy --resolve-image never shop",
])("after a failed hook, '%s' needs consent, and leaves its files as an old copy", async (line) => {
  const world = await runHook([{ image: "box" }, hooked], "FAILED");
  const files = { "compose.yaml": JSON.stringify({ services: { db: { image: "box" } } }) };
  const { exitCode, stderr } = await world.run({ line, files });
  expect(stderr).toContain("--accept-risk drop:shop_db:/a");
  expect(exitCode).toBe(1);
  await world.run({ line: `--accept-risk drop:shop_db:/a ${line}`, files });
  await world.wait(3000);
  expect(await world.ctl("volume ls --old")).toMatch(/shop_db-anon.*unmounted/);
});

test("after a failed hook and a removal, only the hook's image returns without consent", async () => {
  const world = await runHook([{ image: "store-a:1" }, hooked], "FAILED");
  await world.ctl("stack rm -y shop");
  const attempt = (image: string) => {
    const files = { "compose.yaml": JSON.stringify({ services: { db: { image } } }) };
    return world.run({ line: "stack deploy --dry-run --resolve-image never shop", files });
  };
  expect((await attempt("store-a:1")).stderr).toContain("--accept-risk drop:shop_db:/a");
  expect((await attempt("store-a")).stderr).not.toContain("--accept-risk");
});

test("a hook writes where the first replica can run, if each node takes only one", async () => {
  const deploy = { replicas: 3, placement: { max_replicas_per_node: 1 } };
  const pad = { image: "box", deploy: { placement: { constraints: ["node.hostname==h1"] } } };
  const versions = [{ image: "box" }, hooked].map((it) => ({ ...it, deploy }));
  const world = await runHook(versions, "COMPLETE", { pad });
  await world.wait(60_000);
  const replicas = world.list().filter(({ task }) => task.spec.container.image === "store-a");
  expect(replicas.map(({ node, source }) => node.read(source))).toEqual([{ schema: "1" }, {}, {}]);
});

test("after a first hook has failed, the same file may still add two programs on one volume", async () => {
  const world = new AnonymousWorld();
  for (const { agent } of world.hosts) agent.isJobRunning = () => true;
  await world.ctl("cluster update --defaults safe");
  const db = { ...hooked, image: "box", volumes: ["data:/a"] };
  const web = { image: "other", volumes: ["data:/a"] };
  expect((await world.attempt({ db, web })).exitCode).toBe(7);
  const twin = await world.attempt({ db, web: { ...web, image: "box" } });
  expect(twin.stderr).toContain("--accept-risk share:shop_web:/a");
  const alone = await world.attempt({ web });
  expect(alone.stderr).toContain("--accept-risk share:shop_web:/a");
  for (const services of [
    { db, web },
    { db: { ...db, image: "box:2" }, web },
  ])
    expect((await world.attempt(services)).stderr).toContain("pre-deploy hook failed");
});
