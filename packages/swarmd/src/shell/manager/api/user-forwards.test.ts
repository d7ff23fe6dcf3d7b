// Who may open a forwarded connection, and what the audit log keeps of it.
import { getCodec } from "@swarmkit/proto";
import { afterEach, beforeEach, expect, test } from "vitest";
import { readEngineRequest } from "../../../core/engine-exchange/engine-request.ts";
import { isForwardPath } from "../../../core/engine-exchange/forward-request.ts";
import { createPrng } from "../../../core/lib/prng.ts";
import { RefusalError } from "../../base/refusal-error.ts";
import { containerIds, TwoStacks } from "../../docker-api/testing/two-stacks.ts";
import { type EngineCaller, RecentForwards } from "./engine-api.ts";

let world: TwoStacks;

beforeEach(() => {
  world = new TwoStacks();
});
afterEach(() => world.close());

async function isAllowed(who: string, method: string, container: string): Promise<boolean> {
  const address = "192.0.2.7:1";
  const peer: EngineCaller["peer"] =
    who === "read-only" ? { kind: who, address } : { kind: "key", address, keyId: who };
  const caller = { peer, socket: "", signal: new AbortController().signal, deadlineMs: Infinity };
  const call = { method, path: `/forward/${container}/5432`, headers: {} };
  return await world.engines.exchange("worker1", call, caller).then(
    () => true,
    (error: unknown) => {
      if (error instanceof RefusalError && error.code === "permission-denied") return false;
      throw error;
    },
  );
}

const { bank, mounted, shop } = containerIds;
const containers = [shop, mounted, bank, shop.slice(0, 12)];

test.each([
  ["admin", containers],
  ["exec", [shop]],
  ...["deployer", "viewer", "read-only", "future", "expired", "revoked"].map(
    (who) => [who, []] as const,
  ),
] as const)("%s reaches only the expected containers", async (who, expected) => {
  for (const method of ["POST", "HEAD"]) {
    const allowed: string[] = [];
    for (const it of containers) if (await isAllowed(who, method, it)) allowed.push(it);
    expect(allowed).toEqual(expected);
  }
});

test.each([{ annotations: { name: "host" } }, { driverConfig: { name: "host" } }])(
  "a deployer never reaches the host's network, whatever the task's spec says: %j",
  async (spec) => {
    const networks = [getCodec("NetworkAttachment").create({ network: { spec } })];
    const task = world.control.store.view().get("task", "shopservicetask");
    world.control.change((tx) => task && tx.update("task", { ...task, networks }));
    expect(await isAllowed("exec", "POST", shop)).toBe(false);
    expect(await isAllowed("admin", "POST", shop)).toBe(true);
  },
);

test("a forward has one spelling, which always counts against the budget of forwards", () => {
  const prng = createPrng(1);
  const pick = (...items: string[]): string => items[Math.floor(prng() * items.length)] ?? "";
  const accepted = new Set<string>();
  for (let count = 0; count < 20_000; count += 1) {
    const path = [
      pick("", "", "/v1.41", "/"),
      pick("/forward/", "/forward/", "/%66orward/", "/Forward/"),
      pick("c1", "c1", "", "..", "c%31", "c1/c2"),
      pick("/1", "/65535", "/0", "/080", "/65536", "/1e3", ""),
      pick("", "", "/", "?a", "\n"),
    ].join("");
    const read = readEngineRequest("POST", path);
    if (read.ok) accepted.add(`${isForwardPath(path)} ${path} ${read.value.forwardedPort}`);
  }
  expect([...accepted].sort()).toEqual(["true /forward/c1/1 1", "true /forward/c1/65535 65535"]);
});

test("a client that keeps connecting is recorded every ten minutes, whatever others do", () => {
  const recent = new RecentForwards();
  const minutes = Array.from({ length: 25 }, (_, minute) => minute).filter(
    (minute) =>
      recent.isDue(`other ${minute}`, minute * 60_000) && recent.isDue("a", minute * 60_000),
  );
  expect(minutes).toEqual([0, 10, 20]);
  for (let count = 0; count < 1000; count += 1) recent.isDue(String(count), 25 * 60_000);
  expect(recent.isDue("a", 25 * 60_000)).toBe(true);
});
