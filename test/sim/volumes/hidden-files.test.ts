// A config over a data file needs consent from any role, after a removal too, and when the data's node cannot be asked.
import { expect, test } from "vitest";
import type { UserPrincipal } from "../../../packages/swarmd/src/core/model/principal.ts";
import { deployer } from "../stacks/kill-model.ts";
import { AnonymousWorld } from "./anonymous-world.ts";

interface Options {
  readonly name?: string;
  readonly flags?: string;
}

const named = { image: "box", volumes: ["data:/a"] };
const onHost = { image: "box", volumes: ["/srv/db:/a"] };
const global = { ...named, deploy: { mode: "global" } };

async function start(db: object, user?: UserPrincipal, firstTarget = "/app.conf") {
  const world = new AnonymousWorld();
  await world.ctl("cluster update --defaults safe");
  world.role = user?.role ?? "admin";
  /** Returns "hides" for a refusal with that risk, and "" for a success. */
  const run = async (line: string, files = {}): Promise<string> => {
    const { exitCode, stderr } = await world.run({ line, files, ...(user && { user }) });
    await world.wait(4000);
    if (exitCode === 0) return "";
    return exitCode === 1 && /hides (the|any) file/.test(stderr) ? "hides" : stderr;
  };
  const deploy = (target: string, { flags = "--detach", name = "db" }: Options = {}, spec = db) =>
    run(`stack deploy --resolve-image never ${flags} shop`, {
      file: "text",
      "compose.yaml": JSON.stringify({
        services: { [name]: { ...spec, configs: [{ source: "file", target }] } },
        volumes: { data: {}, own: { name: "own-{{.Node.Hostname}}" } },
        configs: { file: { file: "./file" } },
      }),
    });
  expect(await deploy(firstTarget)).toBe("");
  await world.wait(4000);
  world.write("rows");
  await world.wait(15_000);
  const add = (target: string, flags = "--detach") => {
    const name = world.view.find("config", { by: "all" })[0]?.spec.annotations.name;
    return run(`service update shop_db ${flags} --config-add source=${name},target=${target}`);
  };
  const powerOff = async (host = world.list()[0]?.host) => {
    await world.do(`power-off ${host}`);
    await world.wait(60_000);
  };
  return { add, deploy, powerOff, run, world };
}

test.each([
  ["an admin", undefined],
  ["a deployer", deployer as UserPrincipal],
])("%s needs consent at each entry point", async (_, user) => {
  const { add, deploy, run, world } = await start(named, user);
  expect(await add("/a/rows")).toBe("hides");
  expect(await deploy("/a/rows")).toBe("hides");
  expect(await add("/a/other")).toBe("");
  expect(await add("/a/rows", "--accept-risk drop:shop_db:/a")).toBe("");
  expect(await deploy("/app.conf")).toBe("");
  expect(await run("service rollback shop_db")).toBe("hides");
  await world.ctl("service scale shop_db=0");
  expect(await add("/a/rows")).toBe("hides");
  expect(await run("stack rm shop")).toBe("");
  expect(await deploy("/a/rows")).toBe("hides");
});

test.each([named, onHost, global, { image: "store-a" }, { image: "box", volumes: ["/a"] }])(
  "%j needs consent after its removal only for a new target with a file",
  async (db) => {
    const { deploy, world } = await start(db, undefined, "/a/app.conf");
    // An engine fills a new volume from the image, even beneath a config.
    world.write("app.conf");
    await world.ctl("stack rm shop");
    expect(await deploy("/a/rows")).toBe("hides");
    expect(await deploy("/a/app.conf")).toBe("");
    await world.wait(15_000);
    await world.ctl("stack rm shop");
    expect(await deploy("/a/other")).toBe("");
  },
);

test.each([[[]], [["stack rm shop"]]])(
  "a renamed service needs consent after %j",
  async (lines) => {
    const { deploy, world } = await start(named, undefined, "/a/app.conf");
    world.write("app.conf");
    await world.ctl(...lines);
    const renamed = { name: "store", flags: "--prune" };
    expect(await deploy("/a/rows", renamed)).toBe("hides");
    expect(await deploy("/a/app.conf", renamed)).toBe("");
  },
);

test("the record of an earlier release causes no refusal", async () => {
  const { deploy, world } = await start(named);
  await world.ctl("stack rm shop");
  world.swarm.write((tx) => {
    for (const it of tx.find("resource", { by: "all" })) {
      const { labels } = it.annotations;
      if (!labels["removed"]) continue;
      const service = JSON.parse(labels["removed"]);
      Object.assign(service.spec.task.container, { configs: undefined, env: ["PGDATA="] });
      const annotations = {
        ...it.annotations,
        labels: { ...labels, removed: JSON.stringify(service) },
      };
      tx.update("resource", { ...it, annotations });
    }
    return { ok: true, value: undefined };
  });
  expect(await deploy("/a/rows")).toBe("");
});

test.each([named, onHost])("%j may hide an empty file", async (db) => {
  const { add, world } = await start(db);
  for (const { node, source } of world.list()) node.write(source, { "app.conf": "" });
  expect(await add("/a/app.conf")).toBe("");
});

test.each([named, onHost, global])("%j needs consent while its node is down", async (db) => {
  const { add, deploy, powerOff, world } = await start(db);
  await powerOff();
  expect(await deploy("/b/other")).toBe("");
  expect(await add("/a/other")).toBe("hides");
  await world.ctl("stack rm --detach shop");
  expect(await deploy("/a/other")).toBe("hides");
});

test.each([named, onHost])("%j needs no consent while another node is down", async (db) => {
  const { add, powerOff, world } = await start(db);
  const old = world.list()[0]?.host;
  const next = world.hosts.find(({ name }) => name !== old)?.name;
  for (const { name, node } of world.hosts)
    if (name === next && db === onHost) node.write("/srv/db", world.read()[0]);
  await world.ctl(
    `service move shop_db.1 ${next}${db === onHost ? " --no-copy --accept-risk drop:shop_db:/a" : ""}`,
  );
  await powerOff(old);
  expect(await add("/a/other")).toBe("");
});

test("a volume that is named after its node counts", async () => {
  const { add } = await start({ ...global, volumes: ["own:/a"] });
  expect([await add("/a/rows"), await add("/a/other")]).toEqual(["hides", ""]);
});

test("a named volume that takes over the files counts", async () => {
  const { deploy } = await start({ image: "box", volumes: ["/a"] });
  expect([await deploy("/a/rows", {}, named), await deploy("/a/b", {}, named)]).toEqual([
    "hides",
    "",
  ]);
});
