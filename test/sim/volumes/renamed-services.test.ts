// However a service comes back, and under whichever name, it starts on older data or on none only with consent.

import { expect, test } from "vitest";
import { AnonymousWorld } from "./anonymous-world.ts";

const box = (...volumes: string[]) => ({ image: "box", volumes });
const app = (...volumes: string[]) => ({ image: "app", volumes });
const device = (path: string) => ({ driver_opts: { type: "none", o: "bind", device: path } });
const deploy = (services: object, rest = "--prune shop", more = {}) => ({
  line: `stack deploy --yes --resolve-image never ${rest}`,
  files: {
    "compose.yaml": JSON.stringify({ services, volumes: { one: {}, two: {}, ...more } }),
  },
});
const joined = (service: object) => ({ ...service, network_mode: "service:vpn" });
const remove = (stack = "shop") => ({ line: `stack rm -y ${stack}` });
const ctl = (line: string) => ({ line });

/** Accepts the risks of all steps but the last, whose result it returns. The replicas write after each step. */
async function play(steps: readonly { line: string }[], isWritten = true) {
  const world = new AnonymousWorld();
  await world.ctl("cluster update --defaults safe");
  for (const { node } of world.hosts) for (const it of ["/srv/x", "/srv/y"]) node.write(it, {});
  for (const [index, step] of steps.slice(0, -1).entries()) {
    const { exitCode, stderr } = await world.run({ ...step, answer: true });
    expect(exitCode, stderr).toBe(0);
    await world.wait(3000);
    for (const { node, source } of isWritten ? [...world.list(), ...world.list("/b")] : [])
      if (source !== "") node.write(source, { [`row${index}`]: "1" });
    await world.wait(3000);
  }
  return await world.run(steps.at(-1));
}

const [first, second] = [{ db: box("one:/a") }, { store: box("two:/a") }];

test.each([
  ["renamed back", "shop_db", [deploy(first), deploy(second), deploy(first)]],
  ["removed after a rename", "shop_db", [deploy(first), deploy(second), remove(), deploy(first)]],
  [
    "removed after a rename without --prune",
    "shop_db",
    [deploy(first), deploy(second, "shop"), remove(), deploy(first)],
  ],
  [
    "removed after a rename, with an anonymous volume",
    "shop_db",
    [deploy({ db: box("/a") }), deploy({ store: box("/a") }), remove(), deploy({ db: box("/a") })],
  ],
  [
    "given a third name and its first volume",
    "shop_pg",
    [deploy(first), deploy(second), remove(), deploy({ pg: box("one:/a") })],
  ],
  [
    "back while a like service leaves",
    "shop_db",
    [deploy({ ...first, tool: box() }), deploy({ tool: box() }), deploy({ db: box("two:/a") })],
  ],
  [
    "renamed with a volume that another service reads",
    "shop_store",
    [
      deploy({ ...first, saver: app("one:/c:ro") }),
      ctl("service rm shop_db"),
      deploy({ ...second, saver: app("one:/c:ro") }),
    ],
  ],
  [
    "in a renamed stack that keeps another service's directory",
    "mall_db",
    [
      deploy({ ...first, web: app("/srv/x:/b") }),
      remove(),
      deploy({ ...first, web: app("/srv/x:/b") }, "mall"),
    ],
  ],
  [
    "in a renamed stack that keeps a volume's device",
    "mall_db",
    [
      deploy({ db: box("one:/a", "two:/b") }, "shop", { two: device("/srv/x") }),
      remove(),
      deploy({ db: box("one:/a", "two:/b") }, "mall", { two: device("/srv/x") }),
    ],
  ],
  [
    "rolled back to its name",
    "shop_db",
    [deploy(first), deploy(second), ctl("stack rollback shop")],
  ],
  ["renamed with its image and volume", "shop_pg", [deploy(first), deploy({ pg: app("two:/a") })]],
  [
    "made a sidecar",
    "shop_vpn",
    [deploy({ db: box("/a"), vpn: app() }), deploy({ db: joined(box("/a")), vpn: app() })],
  ],
  [
    "made the sidecar of a new service",
    "shop_vpn",
    [
      deploy({ db: { image: "store-a" } }),
      deploy({ db: joined({ image: "store-a" }), vpn: app() }),
    ],
  ],
  [
    "made a sidecar with another volume",
    "shop_vpn",
    [deploy({ ...first, vpn: app() }), deploy({ db: joined(box("two:/a")), vpn: app() })],
  ],
  [
    "made a sidecar after its removal",
    "shop_vpn",
    [
      deploy({ db: box("/a"), vpn: app() }),
      remove(),
      deploy({ db: joined(box("/a")), vpn: app() }),
    ],
  ],
  [
    "merged into another one",
    "shop_web",
    [deploy({ ...first, web: app() }), deploy({ web: app("two:/a") })],
  ],
  [
    "made the sidecar of a removed service with data",
    "shop_vpn",
    [
      deploy({ db: box("/a"), vpn: app("two:/b") }),
      remove(),
      deploy({ db: joined(box("/a")), vpn: app("two:/b") }),
    ],
  ],
  [
    "given another device",
    "shop_db",
    [
      deploy(first, "shop", { one: device("/srv/x") }),
      deploy({ db: box("two:/a") }, "shop", { two: device("/srv/y") }),
    ],
  ],
])("a service that is %s needs consent", async (_, service, steps) => {
  const { exitCode, stderr } = await play(steps);
  expect(stderr.match(/--accept-risk \S+/g), stderr).toEqual([`--accept-risk drop:${service}:/a`]);
  expect(exitCode).toBe(1);
});

test.each([
  ["its last name", [deploy(first), deploy(second), remove(), deploy(second)]],
  ["its first name", [deploy(first), deploy({ store: box("one:/a") }), remove(), deploy(first)]],
  [
    "its volume, as a sidecar",
    [deploy({ ...first, vpn: app() }), deploy({ db: joined(first.db), vpn: app() })],
  ],
  [
    "a new name and its nested directories",
    ["db", "pg"].map((name) => deploy({ [name]: box("/srv/x:/a", "/srv/x/sub:/b") })),
  ],
  ["another stack, with nothing in common", [deploy(first), remove(), deploy(first, "mall")]],
])("a service needs no consent to return with %s", async (_, steps) => {
  const { exitCode, stderr } = await play(steps);
  expect(exitCode, stderr).toBe(0);
});

test("the advice asks for the earlier name only after a rename", async () => {
  const advise = async (services: object) =>
    (await play([deploy({ db: box("/a") }), deploy(services)])).stderr;
  expect(await advise({ db: box("/srv/x:/a") })).toContain("deploy the service with a new named");
  expect(await advise({ pg: box("/a") })).toContain("with its earlier name and with");
});

const canary = "--volume one-{{.Task.Slot}}:/a --replicas 2 --update-canary 1";

test.each([
  ["is replaced", [deploy(first), deploy({ db: box("two:/a") })]],
  ["is replaced in a rename", [deploy(first), deploy(second)]],
  [
    "stays in use during the update",
    [ctl(`service create --name db ${canary} box`), ctl("service update -d db --mount-rm /a")],
  ],
])("a running program's empty volume is data if it %s", async (_, steps) => {
  expect((await play(steps, false)).stderr).toMatch(/no files yet.*--accept-risk drop:\w+:\/a/s);
});

const scratch = "--mount-role /a=scratch";

test.each([
  ["", scratch, 1],
  [scratch, "", 1],
  ["", "--protect-data=false", 1],
  [scratch, scratch, 0],
])("a writer with '%s' gets a second one with '%s': exit code %i", async (own, other, code) => {
  const { exitCode, stderr } = await play([
    ctl(`service create --name db --volume one:/a ${own} box`),
    ctl(`service create --name web --volume one:/a ${other} app`),
  ]);
  expect([exitCode, stderr.includes("share:web:/a")], stderr).toEqual([code, code === 1]);
});

const labels = { "swarmkit.ts.mounts": "/a=shared" };
const sharing = (more: object) => deploy({ db: { ...first.db, deploy: { labels, ...more } } });

test.each([{ mode: "global" }, { replicas: 2, placement: { max_replicas_per_node: 1 } }])(
  "replicas that share a volume need consent to part: %j",
  async (more) => {
    const { stderr } = await play([sharing({ replicas: 2 }), sharing(more)]);
    expect(stderr).toContain("--accept-risk split:shop_db:/a");
  },
);

test.each([[[]], [[remove()]]])(
  "two images swap their names only with consent (%#)",
  async (between) => {
    const [one, other] = [{ image: "store-a" }, { image: "both" }];
    const steps = [deploy({ x: one, y: other }), ...between, deploy({ x: other, y: one })];
    expect((await play(steps)).stderr).toMatch(/--accept-risk drop:shop_x:.* drop:shop_y:\/a/);
  },
);

test("a project whose directory is renamed loses its volumes only with consent", async () => {
  const world = new AnonymousWorld();
  const deployFrom = (name: string, more = {}) =>
    world.run({
      ...deploy({ db: box("one:/a", "./files:/b") }, "", more),
      checkout: { dir: `/srv/${name}`, hostname: "h1", addresses: ["10.9.0.1"] },
    });
  await world.ctl("cluster update --defaults safe");
  await deployFrom("shop");
  const files = [world.write("row"), world.write("row", "/b")];
  await world.wait(3000);
  await world.ctl("stack rm -y shop");
  world.hosts[0].node.rename("/srv/shop", "/srv/mall");
  const { stderr } = await deployFrom("mall");
  expect(stderr.match(/--accept-risk \S+/g), stderr).toEqual(["--accept-risk drop:mall_db:/a"]);
  const advised = await deployFrom("mall", { one: { name: "shop_one" } });
  expect([world.read(), world.read("/b")], advised.stderr).toEqual(files);
});

test("the advice fits a new subpath or device, and a service that no longer exists", async () => {
  const part = { type: "volume", source: "one", target: "/a", volume: { subpath: "part" } };
  const narrowed = await play([deploy(first), deploy({ db: { image: "box", volumes: [part] } })]);
  expect(narrowed.stderr).toContain("stop the service, and move them");
  const bound = (path: string) => deploy(first, "shop", { one: device(path) });
  const rebound = await play([bound("/srv/x"), remove(), bound("/srv/y")]);
  expect(rebound.stderr).toMatch(/keeps its device.*--accept-risk drop:shop_db:\/a/s);
  const on = (host: string) =>
    deploy({
      db: { ...first.db, deploy: { placement: { constraints: [`node.hostname==${host}`] } } },
    });
  expect((await play([on("h1"), remove(), on("h2")])).stderr).toContain("create the service as");
});

test.each([
  ["runs the same program", [deploy({ db: box("/srv/x/sub:/a"), web: box("/srv/x:/b") })]],
  ["is being removed", [deploy({ db: box("/srv/x/sub:/a") }), deploy({ web: app("/srv/x:/b") })]],
])("a writer needs consent if the one inside its directory %s", async (_, steps) => {
  expect((await play(steps)).stderr).toContain("--accept-risk share:shop_web:/b");
});
