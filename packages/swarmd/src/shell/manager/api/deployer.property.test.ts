// Two deployers make random requests with each other's names and IDs. The oracle remembers who created each object.
import { stackLabel } from "@swarmkit/spec/stack";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { AccessWorld, aUser } from "../../../testing/access-world.ts";

const stacks = ["teal", "pink"];
const tables = ["service", "network", "secret", "config"];
const stack = fc.constantFrom(...stacks);
const step = fc.record({
  caller: stack,
  verb: fc.constantFrom(
    "Create",
    "Create",
    "Create",
    "Update",
    "Remove",
    "Get",
    "List",
    "Rollback",
    "Restore",
    "Stage",
  ),
  table: fc.constantFrom("service", ...tables),
  // Mostly the caller's own stack, so that many requests succeed.
  isForeign: fc.record(
    Object.fromEntries(
      ["label", "name", "volume", "target", ...tables].map((key) => [
        key,
        fc.nat(5).map((n) => n === 3),
      ]),
    ),
  ),
  pick: fc.nat(3),
});

function toRequest({ caller, isForeign, pick, table, verb }, objects) {
  const whose = (key) => (isForeign[key] ? stacks.find((other) => other !== caller) : caller);
  const choose = (kind, key = kind) => {
    const candidates = objects.filter((it) => it.table === kind && it.creator === whose(key));
    return candidates[pick % candidates.length]?.object;
  };
  const target = verb === "Create" ? undefined : choose(table, "target");
  const name = target?.spec.annotations.name ?? `${whose("name")}_${pick}`;
  const annotations = {
    name,
    labels: { [stackLabel]: whose("label"), note: `written by ${caller}` },
  };
  const files = (kind) =>
    [choose(kind) ?? []].flat().map(({ id, spec }) => ({
      [`${kind}Id`]: id,
      [`${kind}Name`]: spec.annotations.name,
      file: { name: kind, uid: "0", gid: "0" },
    }));
  const mounts = [{ type: "VOLUME", source: `${whose("volume")}_data`, target: "/data" }];
  const container = {
    image: `nginx:${pick}`,
    mounts,
    secrets: files("secret"),
    configs: files("config"),
  };
  const networks = [choose("network") ?? []].flat().map(({ id }) => ({ target: id }));
  const data = verb === "Create" && table !== "network" ? { data: Buffer.from("data") } : {};
  const spec =
    table === "service"
      ? { annotations, replicated: { replicas: 1 }, task: { container, networks } }
      : { annotations, ...data };
  const type = table.replace(/^./, (letter) => letter.toUpperCase());
  const identity = { [`${table}Id`]: target?.id ?? "", [`${table}Version`]: target?.meta.version };
  if (verb === "List") return [`List${type}s`, {}];
  if (["Create", "Get", "Remove"].includes(verb) || (verb === "Update" && table !== "network"))
    return [verb + type, { ...identity, spec }];
  if (table !== "service") return [`Get${type}`, identity];
  return verb === "Rollback"
    ? ["UpdateService", { ...identity, spec, rollback: "PREVIOUS" }]
    : [`${verb}Service`, { ...identity, spec }];
}

test("a deployer never reads, changes or uses what another has created", async () => {
  const outcomes = new Set();
  await fc.assert(
    fc.property(fc.array(step, { minLength: 30, maxLength: 60 }), async (steps) => {
      const world = new AccessWorld();
      const creators = new Map();
      const list = (caller) =>
        tables.flatMap((table) =>
          world.store
            .view()
            .find(table, { by: "all" })
            .map((object) => {
              if (!creators.has(object.id)) creators.set(object.id, caller);
              return { table, object, creator: creators.get(object.id) };
            }),
        );
      for (const current of steps) {
        const { caller } = current;
        const before = list();
        const [rpc, request] = toRequest(current, before);
        const response = await world
          .as(aUser({ stacks: [caller] }), rpc, request)
          .catch((error) => ({ code: error.code ?? expect.fail(error.stack) }));
        outcomes.add(`${rpc} ${response.code ?? "ok"}`);
        const after = list(caller);
        const others = (objects) => objects.filter(({ creator }) => creator !== caller);
        expect(others(after)).toEqual(others(before));
        const own = JSON.stringify([response, after.filter(({ creator }) => creator === caller)]);
        expect(own).not.toContain(stacks.find((other) => other !== caller));
        for (const { object } of others(after)) expect(own).not.toContain(`"${object.id}"`);
      }
    }),
    { numRuns: 60, seed: 1 },
  );
  for (const rpc of [
    "CreateService",
    "UpdateService",
    "RestoreService",
    "UpdateSecret",
    "RemoveNetwork",
    "GetConfig",
  ])
    expect([...outcomes]).toEqual(
      expect.arrayContaining([`${rpc} ok`, `${rpc} permission-denied`]),
    );
});
