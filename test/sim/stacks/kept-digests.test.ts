// With safe defaults, the contents of a service's image change only on request.
import { expect, test } from "vitest";
import { parseImageName } from "../../../packages/spec/src/index.ts";
import { RpcError } from "../../../packages/swarmctl/src/client/rpc-error.ts";
import type { Handlers } from "../../../packages/swarmctl/src/testing/fake-client.ts";
import { createPrng } from "../../../packages/swarmd/src/core/lib/prng.ts";
import { DeployWorld } from "./deploy-world.ts";

const toDigest = (version: number) => `sha256:${String(version).padEnd(64, "a")}`;

class RegistryWorld extends DeployWorld {
  readonly tags = { latest: 1, lts: 2 };
  registry: "up" | "down" | "collecting" | "pushed" = "up";

  protected override extendHandlers(handlers: Handlers): Handlers {
    const resolve = ({ image }) => {
      const { digest, tag } = parseImageName(image);
      const newest = toDigest(this.tags[tag]);
      if (this.registry === "pushed") return { image: `swarm.localhost/db:${tag}@${newest}` };
      if (this.registry === "down") throw new RpcError("UNAVAILABLE", "it is down");
      if (this.registry === "collecting" && digest && digest !== newest)
        throw new RpcError("NOT_FOUND", "it has no such image");
      return { image: `db:${tag}@${digest ?? newest}` };
    };
    return { ...handlers, ResolveImage: resolve };
  }

  async ctl(line: string, services: object = { db: { image: "db" } }) {
    const files = { "compose.yaml": JSON.stringify({ services }) };
    const result = await this.run({ line, files });
    expect(result.exitCode, `${line}: ${result.stderr}`).toBe(0);
    return result;
  }

  imageOf(key = "db") {
    const [service] = this.view.find("service", { by: "name", name: `shop_${key}` });
    return service?.spec.task.container?.image;
  }
}

const deploy = "stack deploy -d shop";

async function start(defaults = "safe", flags = "", services?: object) {
  const world = new RegistryWorld();
  await world.ctl(`cluster update --defaults ${defaults}`);
  await world.ctl(deploy + flags, services);
  world.tags.latest = 9;
  return world;
}

test.each([1, 2, 3, 4])("only a request changes the contents (seed %i)", async (seed) => {
  const random = createPrng(seed);
  const pick = <T>(items: readonly T[]): T => items[Math.floor(random() * items.length)];
  const world = await start();
  let [written, tag, version, lastVersion] = ["db", "latest", 1, 9];
  for (let step = 0; step < 25; step += 1) {
    const action = pick(["move", "move", "deploy", "spell", "edit", "ask", "update", "set"]);
    const before = world.imageOf();
    world.registry = "up";
    if (action === "move") world.tags[tag] = ++lastVersion;
    else if (action === "set") await world.ctl(`service update -d shop_db --env-add A=${step}`);
    else if (action === "update")
      await world.ctl(`service update -d shop_db --force --image ${written}`);
    else {
      if (action === "edit") [tag, written] = tag === "lts" ? ["latest", "db"] : ["lts", "db:lts"];
      else if (action !== "ask") world.registry = pick(["up", "down", "collecting"]);
      if (action === "spell") written = pick([`db:${tag}`, `docker.io/library/db:${tag}`]);
      const line = action === "ask" ? `${deploy} --resolve-image always` : deploy;
      const { stdout } = await world.ctl(line, { db: { image: written } });
      const hasMoved = action === "ask" && before !== world.imageOf();
      expect(stdout.includes("same tag, different contents"), stdout).toBe(hasMoved);
    }
    if (["edit", "ask", "update"].includes(action)) version = world.tags[tag];
    expect(world.imageOf(), `${step}: ${action}`).toBe(`db:${tag}@${toDigest(version)}`);
  }
});

const labeled = (value: string) => ({ deploy: { labels: { "swarmkit.ts.keep-digest": value } } });

test.each([
  ["docker", {}, 9],
  ["docker", labeled("true"), 1],
  ["safe", labeled("false"), 9],
  ["safe", { pull_policy: "always" }, 9],
  ["safe", { pull_policy: "missing" }, 1],
])("with %s defaults, %j runs version %i", async (defaults, keys, version) => {
  const services = { db: { image: "db", ...keys } };
  const world = await start(defaults, "", services);
  await world.ctl(deploy, services);
  expect(world.imageOf()).toBe(`db:latest@${toDigest(version)}`);
});

test.each([
  [
    "up",
    "",
    /^Note: services.db keeps db:latest@1a+, although the tag has moved; .*image update shop_db'$/m,
  ],
  ["collecting", "", /^Warning: .*the registry has deleted it/m],
  ["up", " --no-resolve-image", /^Note: services.db keeps the db that each node has/m],
] as const)("a plan names the image that it keeps (%s%s)", async (registry, flags, text) => {
  const world = await start("safe", flags);
  world.registry = registry;
  for (const line of ["stack diff shop", deploy]) {
    const { stderr, stdout } = await world.ctl(line);
    expect(stdout).toContain("is up to date");
    expect(stderr).toMatch(text);
  }
});

test.each(["never", "changed"])("--resolve-image %s ignores how a tag is spelled", async (when) => {
  const world = await start();
  await world.ctl(`${deploy} --resolve-image ${when}`, { db: { image: "db:latest" } });
  expect(world.imageOf()).toBe(`db:latest@${toDigest(1)}`);
});

test("a plan warns when it pins a service that has no digest", async () => {
  const world = await start("docker", " --no-resolve-image");
  expect((await world.ctl(deploy)).stdout).toMatch(
    /image db → db:latest@9a+ \(same tag, contents may differ\)/,
  );
});

test("a rollback lasts, but a tag that is not the file's does not", async () => {
  const world = await start();
  await world.ctl("service update -d shop_db --image db");
  await world.ctl("service rollback -d shop_db");
  await world.ctl(deploy);
  expect(world.imageOf()).toBe(`db:latest@${toDigest(1)}`);
  await world.ctl("service update -d shop_db --image db:lts");
  await world.ctl(deploy);
  expect(world.imageOf()).toMatch(/^db:latest@/);
});

test("a new service gets the version that the stack has", async () => {
  const world = await start();
  await world.ctl(deploy, { db: { image: "db" }, worker: { image: "db:latest" } });
  expect(world.imageOf("worker")).toBe(world.imageOf());
});

test("a push to the swarm is a request", async () => {
  const world = await start();
  world.registry = "pushed";
  const files = { "compose.yaml": "services: {db: {image: db}}" };
  const { stderr, stdout } = await world.run({ line: "stack diff shop", files });
  expect(stdout + stderr).toContain("9aaaaaaaaaaa");
});
