// What a stack owns, through the real client, authorization and leader.
import { describe, expect, test } from "vitest";
import { userRecords } from "../../../packages/spec/src/access/index.ts";
import {
  blankMarker,
  claimRecords,
  copyRecords,
  deploymentRecords,
} from "../../../packages/spec/src/records/index.ts";
import { ClaimKeeper } from "../../../packages/swarmd/src/core/access/claim-keeper.ts";
import { checkServiceAccess } from "../../../packages/swarmd/src/core/access/service-rules.ts";
import { succeed } from "../../../packages/swarmd/src/core/lib/outcome.ts";
import { createPrng } from "../../../packages/swarmd/src/core/lib/prng.ts";
import { putInternalSecret } from "../../../packages/swarmd/src/core/records/internal-secrets.ts";
import {
  changeRecord,
  listRecords,
  putRecord,
} from "../../../packages/swarmd/src/core/records/records.ts";
import {
  AccessWorld,
  aStackService,
  aUser,
  inStack,
} from "../../../packages/swarmd/src/testing/access-world.ts";
import { aService } from "../../../packages/swarmd/src/testing/builders.ts";
import { listSeeds } from "../../../packages/swarmd/src/testing/seeds.ts";
import { bank, label, shop, World } from "./ownership-world.ts";
import { callAs } from "./user-calls.ts";

function aSpec(stack, name, { port, route, volume }) {
  return aStackService(stack, name, {
    annotations: { labels: route ? { "swarmkit.ts.routes": `${route}:80` } : {} },
    endpoint: { ports: port ? [{ targetPort: 80, publishedPort: port }] : [] },
    task: {
      container: { mounts: volume ? [{ type: "VOLUME", source: volume, target: "/d" }] : [] },
    },
  });
}

function mayUse(view, stack, wanted, grant = {}) {
  const user = aUser({ stacks: [stack], ...grant });
  return checkServiceAccess(aSpec(stack, "probe", wanted), { user, view }).length === 0;
}

describe("ports", () => {
  const web = { web: { ports: ["8090:80"] } };
  const remove = (world) => world.ctl("stack rm --yes shop");
  const drop = (world) => world.deploy("shop", { web: {} }, shop);
  const revoke = (world) =>
    world.change((tx) => changeRecord(tx, userRecords, "ci", { ports: "" }));

  test.each([
    ["stack rm", true, [remove]],
    ["its deployer has dropped it", true, [drop]],
    ["a revocation while it is in use", true, [revoke, remove]],
    ["a revocation while it is unused", false, [drop, revoke]],
    ["an admin has dropped it", false, [(it) => it.deploy("shop", { web: {} })]],
    ["a release", false, [remove, (it) => it.ctl("stack release shop port/8090")]],
    [
      "another stack has had it",
      false,
      [remove, (it) => it.deploy("bank", web), (it) => it.ctl("stack rm --yes bank")],
    ],
  ])("after %s, a stack has its port: %s", async (_, isKept, steps) => {
    const world = new World();
    world.change((tx) => putRecord(tx, userRecords, "ci", { stacks: "shop", ports: "8000-8999" }));
    await world.deploy("shop", web, { ...shop, ports: ["8000-8999"] });
    for (const step of steps) await step(world);
    world.swarm.changeLeader();
    expect(mayUse(world.view, "shop", { port: 8090 })).toBe(isKept);
    expect((await world.ctl("stack resources", shop)).includes("port/8090")).toBe(isKept);
  });

  test.each([
    ["--prune", false, (it) => it.deploy("shop", web)],
    ["service rm", false, (it) => it.ctl("service rm shop_debug")],
    ["its deployer's --prune", true, (it) => it.deploy("shop", web, shop)],
    ["stack rm", true, remove],
    [
      "docker stack rm",
      true,
      async (it) => {
        for (const { id } of it.view.find("service", { by: "all" }))
          await it.connect().call("RemoveService", { serviceId: id });
      },
    ],
    [
      "a rename and its rollback",
      true,
      async (it) => {
        await it.deploy("shop", { ...web, ssh: { ports: ["2222:22"] } });
        await it.ctl("stack rollback shop", shop);
      },
    ],
  ])("after %s, a stack has the port of an admin's service: %s", async (_, isKept, step) => {
    const world = new World();
    await world.deploy("shop", { ...web, debug: { ports: ["2222:22"] } });
    await step(world);
    expect([2222, 8090].map((port) => mayUse(world.view, "shop", { port }))).toEqual([
      isKept,
      true,
    ]);
  });

  test("a deployer's port outlasts an admin's removal of its service", async () => {
    const world = new World();
    await world.deploy("shop", { ...web, db: {} }, { ...shop, ports: ["8090"] });
    await world.ctl("service rm shop_web");
    expect(mayUse(world.view, "shop", { port: 8090 })).toBe(true);
  });

  test("unused claims are limited, and the oldest go first", async () => {
    const world = new World();
    for (const first of [1000, 2000, 3000]) {
      const ports = Array.from({ length: 400 }, (_, index) => ({
        targetPort: 80,
        publishedPort: first + index,
      }));
      const spec = aStackService("shop", "web", { endpoint: { ports } });
      const { service } = await world.connect().call("CreateService", { spec });
      await world.connect().call("RemoveService", { serviceId: service.id });
    }
    expect(listRecords(world.view, claimRecords).size).toBe(1000);
    expect(listRecords(world.view, claimRecords, "port/1").size).toBe(199);
  });
});

test("a wildcard does not cover the host of a removed stack", async () => {
  const world = new AccessWorld();
  world.add("service", aService({ id: "web", spec: aSpec("shop", "web", { route: "a.x.test" }) }));
  elect(world);
  await world.asRoot("RemoveService", { serviceId: "web" });
  const may = (stack, routes) =>
    mayUse(world.store.view(), stack, { route: "a.x.test" }, { routes });
  expect([may("shop", []), may("bank", ["*.x.test"]), may("bank", ["a.x.test"])]).toEqual([
    true,
    false,
    true,
  ]);
});

test("a dry run judges a step after the earlier ones, and lists every refusal", async () => {
  const user = aUser({ stacks: ["shop", "shop_eu"] });
  const specs = [
    aSpec("shop_eu", "db", {}),
    aSpec("shop", "eu_web", {}),
    aSpec("shop", "ssh", { port: 22 }),
  ];
  const changes = specs.map((spec, index) => ({
    createdId: `id${index}`,
    createService: { spec },
  }));
  await expect(callAs(new World().swarm, user, "CheckChanges", { changes })).rejects.toThrow(
    /a name of stack shop_eu.*port 22/,
  );
});

describe("volumes", () => {
  const mount = (name, volume) =>
    `service create --name ${name} --mount type=volume,src=${volume},dst=/d nginx`;

  test.each(["rw", "ro"])("an admin's temporary mount locks nobody out (%s)", async (mode) => {
    const world = new World();
    const deploy = (name) =>
      world.deploy("shop", { [name]: { volumes: [`pg_data:/d:${mode}`] } }, shop, {
        volumes: { pg_data: {} },
      });
    await deploy("pg_main");
    await world.ctl(mount("repair", "shop_pg_data"));
    expect(mayUse(world.view, "shop", { volume: "shop_pg_data" })).toBe(true);
    await world.ctl("service rm repair");
    await world.ctl("stack rm --yes shop", shop);
    world.swarm.changeLeader();
    await deploy("postgres");
  });

  test("a prefix gives no right to data, even with its writer's name", async () => {
    const world = new World();
    await world.ctl(mount("shop_drill", "shop_drill_data"));
    await world.ctl("service rm shop_drill");
    await world.deploy("shop", { drill: {} }, shop);
    world.swarm.changeLeader();
    expect(mayUse(world.view, "shop", { volume: "shop_drill_data" })).toBe(false);
  });

  test("a restored copy is lent to the original's stack, whatever its name", async () => {
    const world = new World();
    await world.deploy("bank", { db: { volumes: ["data:/d"] } }, bank, { volumes: { data: {} } });
    world.change((tx) => putInternalSecret(tx, "backup/kit", "{}"));
    const [{ id: serviceId }] = world.view.find("service", { by: "all" });
    await world.connect().call("RestoreBackup", { serviceId, copyName: "shop_drill" });
    world.swarm.changeLeader();
    const list = async (user) =>
      (await callAs(world.swarm, user, "ListServices", {})).services.length;
    expect([await list(bank), await list(shop)]).toEqual([2, 0]);
    await expect(world.ctl("service rm shop_drill", bank)).rejects.toThrow("has lent service");
  });
});

describe.each(["secret", "config"])("a %s", (kind) => {
  const createAsDocker = (world, name) =>
    world.connect().call(kind === "secret" ? "CreateSecret" : "CreateConfig", {
      spec: { annotations: inStack("shop", name), data: Buffer.from("x") },
    });

  const useAsDocker = (world, files) => {
    const references = Object.entries(files).map(([name, { [kind]: object }]) => ({
      [`${kind}Id`]: object.id,
      [`${kind}Name`]: object.spec.annotations.name,
      file: { name, uid: "0", gid: "0" },
    }));
    const spec = aStackService("shop", "old", {
      task: { container: { [`${kind}s`]: references } },
    });
    return world.connect().call("CreateService", { spec });
  };

  test("from the Docker CLI is not taken for part of a deployment at the same time", async () => {
    const world = new World();
    await createAsDocker(world, "unused");
    await useAsDocker(world, { shop_external: await createAsDocker(world, "external") });
    world.change((tx) => putRecord(tx, deploymentRecords, "shop", { state: "running" }));
    await createAsDocker(world, "during");
    await world.ctl("stack rm --yes shop");
    expect(world.names(kind)).toEqual(["shop_during", "shop_external", "shop_unused"]);
  });

  test("that is external survives an upgrade and stack rm, with its later versions", async () => {
    const world = new World();
    await createAsDocker(world, "key");
    const declared = { shop_key: { external: true }, own: { file: "data" } };
    await world.deploy("shop", { web: { [`${kind}s`]: Object.keys(declared) } }, shop, {
      [`${kind}s`]: declared,
    });
    await world.ctl(`${kind} update shop_key /shop/data`, undefined, { data: "y" });
    world.swarm.write((tx) => {
      for (const { id } of tx.find("resource", { by: "name-prefix", prefix: claimRecords.kind }))
        tx.remove("resource", id);
      return succeed();
    });
    world.swarm.changeLeader(1);
    world.advance(6000);
    await world.ctl("stack rm --yes shop", shop);
    expect(world.names(kind)).toEqual(["shop_key", expect.stringMatching(/^shop_key-/)]);
    const [{ id }] = world.view.find(kind, { by: "name", name: "shop_key" });
    const asDocker = callAs(
      world.swarm,
      shop,
      kind === "secret" ? "RemoveSecret" : "RemoveConfig",
      { [`${kind}Id`]: id },
    );
    await expect(asDocker).rejects.toThrow("created by hand");
    await world.ctl(`${kind} rm shop_key`, shop);
  });

  test("that is lent by name is removed only after its release", async () => {
    const world = new World();
    await createAsDocker(world, "key");
    await world.ctl(`stack lend shop ${kind}/shop_key`);
    await world.ctl(`${kind} update shop_key /shop/data`, undefined, { data: "y" });
    const removal = `${kind} rm ${world.names(kind)[1]}`;
    const { message } = await world.ctl(removal).catch((error) => error);
    await world.ctl(/'swarmctl (stack release .*?)'/.exec(message)[1]);
    await world.ctl(removal);
    expect(world.names(kind)).toEqual(["shop_key"]);
  });

  test.each([undefined, shop])(
    "is removed only if a deployment has created it (%#)",
    async (user) => {
      const world = new World();
      await world.ctl(`${kind} create ${label} shop_lent /shop/data`);
      await world.ctl(`${kind} create ${label} shop_mine /shop/data`, shop);
      await useAsDocker(world, { shop_key: await createAsDocker(world, "shop_key") });
      await createAsDocker(world, "next");
      const declared = { shop_lent: { external: true }, own: { file: "data" } };
      await world.deploy("shop", { web: { [`${kind}s`]: Object.keys(declared) } }, user, {
        [`${kind}s`]: declared,
      });
      expect(world.names(kind)).toEqual(["shop_lent", "shop_mine", "shop_next", "shop_own"]);
      await world.ctl("stack rm --yes shop", user);
      await world.ctl(`${kind} rm shop_mine`, shop);
      await expect(world.ctl(`${kind} rm shop_lent`, shop)).rejects.toThrow("has lent");
      expect(world.names(kind)).toEqual(["shop_lent", "shop_next"]);
    },
  );
});

describe.each(["secret", "config"])("a rotated %s", (kind) => {
  const use = (world, stack, name, user) =>
    world.deploy(stack, { web: { [`${kind}s`]: [name] } }, user, {
      [`${kind}s`]: { [name]: { external: true } },
    });
  const rotate = (world, name, data, user) =>
    world.ctl(`${kind} update --detach ${name} /shop/data`, user, { data });
  const usedName = (world) =>
    world.view.find("service", { by: "name", name: "shop_web" })[0].spec.task.container[
      `${kind}s`
    ][0][`${kind}Name`];

  test.each(["shop_key", `${label} shop_key`])(
    "is lent with all of its versions (%s)",
    async (args) => {
      const world = new World();
      await world.ctl(`${kind} create ${args} /shop/data`);
      await rotate(world, "shop_key", "before");
      await world.ctl(`stack lend shop ${kind}/shop_key`);
      await use(world, "shop", "shop_key", shop);
      for (const data of "abcd") await rotate(world, "shop_key", data);
      const newest = usedName(world);
      await world.ctl("stack rm --yes shop", shop);
      await use(world, "shop", "shop_key", shop);
      expect(usedName(world)).toBe(newest);
      expect(world.names(kind)).toHaveLength(4);
      await world.ctl(`stack release shop ${kind}/shop_key`);
      world.swarm.changeLeader();
      expect(await world.ctl("stack resources shop")).not.toContain("lent");
    },
  );

  test("stays lent by name when a deployer rotates it", async () => {
    const world = new World();
    await world.ctl(`${kind} create ${label} shop_key /shop/data`);
    await world.ctl(`stack lend shop ${kind}/shop_key`);
    for (const data of "abcd") await rotate(world, "shop_key", data, shop);
    expect(await world.ctl("stack resources shop")).not.toContain("manual");
    for (const name of world.names(kind))
      await expect(world.ctl(`${kind} rm ${name}`, shop)).rejects.toThrow("has lent");
  });

  test("that was deployed and rotated is protected by a later loan", async () => {
    const world = new World();
    await world.deploy("shop", { web: { [`${kind}s`]: ["key"] } }, shop, {
      [`${kind}s`]: { key: { file: "data" } },
    });
    await rotate(world, "shop_key", "live");
    await world.ctl(`stack lend shop ${kind}/shop_key`);
    await world.ctl("stack rm --yes shop");
    expect(world.names(kind)).toHaveLength(2);
  });

  test.each([
    ["uses", (world) => use(world, "bank", "shop_key")],
    ["borrows", (world) => world.ctl(`stack lend bank ${kind}/shop_key`)],
  ])("that is lent can be updated by a deployer until another stack %s it", async (_, share) => {
    const world = new World();
    await world.ctl(`${kind} create ${label} shop_key /shop/data`);
    await rotate(world, "shop_key", "admin");
    for (const data of "abcd") await rotate(world, "shop_key", data, shop);
    expect(world.names(kind)).toHaveLength(5);
    await share(world);
    for (const data of "cz")
      await expect(rotate(world, "shop_key", data, shop)).rejects.toThrow("another stack uses");
  });
});

test("stacks share a network, but not their DNS names", async () => {
  const world = new World();
  await world.deploy("bank", { db: {} }, bank);
  const join = (name, aliases = [], hostname = undefined) =>
    world.deploy("shop", { [name]: { hostname, networks: { bank_default: { aliases } } } }, shop, {
      networks: { bank_default: { external: true } },
    });
  await expect(join("web")).rejects.toThrow("does not exist");
  await world.ctl("stack lend shop network/bank_default");
  await join("web", ["front"], "web-{{.Task.Slot}}");
  for (const name of ["db", "DB", "bank_db", "bank_next", "db.bank_default", "example.com"]) {
    await expect(join("web", [name])).rejects.toThrow("the DNS name");
    await expect(join("web", [], name)).rejects.toThrow("the DNS name");
  }
  await expect(world.deploy("bank", { db: {}, front: {} }, bank)).rejects.toThrow("the DNS name");
  for (const user of [shop, bank]) {
    await world.ctl(`stack rm --yes ${user.stacks[0]}`, user);
    await expect(world.ctl("network rm bank_default", user)).rejects.toThrow("has lent");
  }
  await expect(join("db")).rejects.toThrow("the DNS name");
  await world.ctl("stack release shop network/bank_default");
  await expect(join("web")).rejects.toThrow("does not exist");
});

test("the advice for a name that is taken on a shared network works", async () => {
  const world = new World();
  await world.deploy("data", { db: {} });
  const join = (user, name, aliases = []) =>
    world.deploy(
      user.stacks[0],
      { [name]: { networks: { data_default: {}, default: { aliases } } } },
      user,
      { networks: { data_default: { external: true } } },
    );
  for (const stack of ["bank", "shop"]) await world.ctl(`stack lend ${stack} network/data_default`);
  await join(bank, "web");
  await expect(join(shop, "web")).rejects.toThrow("rename the service");
  await join(shop, "shop-web", ["web"]);
  await world.ctl("stack rm --yes bank", bank);
  await join(bank, "web");
});

test("a viewer's filters match only what the viewer sees", async () => {
  const world = new World();
  await world.deploy("shop", { web: { environment: { A: "b" }, secrets: ["key"] } }, shop, {
    secrets: { key: { file: "data" } },
  });
  await world.ctl("secret update shop_key /shop/data", shop, { data: "y" });
  const [, version] = world.names("secret");
  const pending = [version, "shop_default"];
  world.change((tx) => changeRecord(tx, deploymentRecords, "shop", { pending }));
  const list = async (filters) =>
    (await callAs(world.swarm, aUser({ role: "viewer" }), "ListResources", { filters })).resources;
  const seen = await list({});
  expect(JSON.stringify(seen)).not.toContain(version.slice(-12));
  for (const { annotations } of [...world.view.find("resource", { by: "all" }), ...seen]) {
    const { labels, name } = annotations;
    const named = seen.filter((it) => it.annotations.name === name);
    for (const [key, value] of Object.entries(labels).filter(([, it]) => it !== ""))
      expect(await list({ names: [name], labels: { [key]: value } })).toEqual(
        named.filter((it) => it.annotations.labels[key] === value),
      );
  }
});

test("anti-affinity reaches neither an existing stack nor a later one", async () => {
  const world = new World();
  const avoid = (pattern) =>
    world.deploy(
      "shop",
      { anti: { deploy: { labels: { "swarmkit.ts.affinity": `service!=${pattern}` } } } },
      shop,
    );
  await avoid("shop_*db");
  await world.deploy("shop_eu", { db: {} });
  for (const pattern of ["shop_*web", "shop_eu_db", "shop_EU_next", "shop_e*"])
    await expect(avoid(pattern)).rejects.toThrow("anti-affinity");
  await avoid("shop_web*");
});

function elect(world) {
  world.change((tx) =>
    new ClaimKeeper().start({
      get: tx.get.bind(tx),
      find: tx.find.bind(tx),
      update: (change) => change(tx),
    }),
  );
}

// The oracle is the rule of 0.4.0: a stack has what its services have, and the data that they have written.
test.each(listSeeds("0+6"))("adoption changes no right (seed %i)", async (seed) => {
  const prng = createPrng(seed);
  const pick = (values) => values[Math.floor(prng() * values.length)];
  const stacks = ["shop", "shop_eu", "bank"];
  const ports = [80, 81, 82, 83];
  const routes = ["a.test", "a.test/api", "b.test"];
  const world = new AccessWorld();
  const live = new Map();
  const written = new Map();
  const expectOldRights = () => {
    for (const stack of stacks) {
      const own = [...live.values()].filter((it) => it.stack === stack);
      const may = (wanted) => mayUse(world.store.view(), stack, wanted);
      for (const port of ports) expect(may({ port })).toBe(own.some((it) => it.port === port));
      for (const route of routes) expect(may({ route })).toBe(own.some((it) => it.route === route));
      for (const [volume, writer] of written)
        expect(may({ volume }), volume).toBe(writer === stack);
    }
  };
  for (let term = 0; term < 4; term += 1) {
    // An older leader writes no claims.
    for (let step = 0; step < 5; step += 1) {
      const stack = pick(stacks);
      const name = pick(["web", "db"]);
      const id = `${stack}_${name}`;
      if (live.delete(id)) world.change((tx) => tx.remove("service", id));
      if (prng() < 0.3) continue;
      const uses = {
        stack,
        port: pick(ports),
        route: pick(routes),
        volume: `${stack}_${pick(["data", "logs"])}`,
      };
      live.set(id, uses);
      written.set(uses.volume, stack);
      world.add("service", aService({ id, spec: aSpec(stack, name, uses) }));
      const copy = { ...blankMarker, name: uses.volume, writer: `${id}.1`, serviceId: id };
      world.change((tx) => putRecord(tx, copyRecords, `${uses.volume}/node`, copy));
    }
    elect(world);
    expectOldRights();
  }
  for (const serviceId of live.keys()) await world.asRoot("RemoveService", { serviceId });
  elect(world);
  expectOldRights();
});
