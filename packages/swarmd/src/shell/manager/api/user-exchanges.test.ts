// Users' engine requests through CallEngine, where no Docker API route stands between the client and the engine.
import { afterEach, beforeEach, expect, test } from "vitest";
import { authenticate } from "../../../core/access/authenticate.ts";
import { createPrng } from "../../../core/lib/prng.ts";
import { readBody } from "../../base/net/read-body.ts";
import { RefusalError } from "../../base/refusal-error.ts";
import { toBody } from "../../docker-api/http/proxy.ts";
import { containerIds, foreign, hidden, TwoStacks } from "../../docker-api/testing/two-stacks.ts";
import { callNode } from "./engine-api.ts";

const { bank, mounted, shop } = containerIds;

let world: TwoStacks;

beforeEach(() => {
  world = new TwoStacks();
});
afterEach(() => world.close());

/** Returns the response, or the message of a refusal with the prefix "refused". */
async function call(keyId: string, line: string, body = "{}", nodeId = "worker1"): Promise<string> {
  const [method = "", path = ""] = line.split(" ");
  const principal = authenticate(world.control.store.view(), keyId, Date.now());
  const caller = { principal, nodeId: "", role: undefined, address: "192.0.2.7:1" };
  const context = { caller, signal: new AbortController().signal, drained: async () => undefined };
  try {
    const reply = await callNode(
      nodeId,
      { method, path, headers: {}, body: toBody(body) },
      async function* (requests) {
        yield* world.engines.serve(requests, context);
      },
    );
    return (await readBody(reply.body, Infinity)).toString();
  } catch (error) {
    if (!(error instanceof RefusalError)) throw error;
    return `refused: ${error.message}`;
  }
}

const words = "containers exec images volumes networks system info version events".split(" ");
const actions =
  "json logs top stats archive export changes pull wait resize attach exec start stop kill restart pause unpause rename update create load prune tag connect disconnect get history df";

/** Every method with every path of up to three of these segments, which includes all that nodes allow. */
function everyRequest(target: string): readonly string[] {
  const paths = words.flatMap((word) => [
    `/${word}`,
    `/${word}/${target}`,
    ...actions.split(" ").flatMap((it) => [`/${word}/${it}`, `/${word}/${target}/${it}`]),
  ]);
  return ["GET", "HEAD", "POST", "PUT", "DELETE"]
    .flatMap((method) => paths.map((path) => `${method} ${path}`))
    .concat("POST /swarmd/volumes/shop_data/export");
}

const reads = ["changes", "json", "logs", "pull", "stats"].map((it) => `GET /containers/ID/${it}`);
const sessions = [
  ...["GET", "HEAD", "PUT"].map((method) => `${method} /containers/ID/archive`),
  ...["attach", "exec", "resize"].map((it) => `POST /containers/ID/${it}`),
];
const lists = ["GET /version", "GET /containers/json"];

test.each([
  ["viewer", shop, [...lists, "GET /containers/ID/stats", "GET /system/df", "GET /volumes"]],
  ["deployer", shop, [...lists, ...reads]],
  ["exec", shop, [...lists, ...reads, ...sessions]],
  ["exec", "shop_service.1.shopservicetask", [...lists, ...reads, ...sessions]],
  ["exec", mounted, [...lists, ...reads]],
  ["exec", bank, lists],
  ["exec", "bank_service.1.bankservicetask", lists],
  ["exec", shop.slice(0, 12), lists],
  ["exec", `${shop}%2F..%2F${bank}`, lists],
  ["exec", `${shop}%252F..%252F${bank}`, lists],
  ["exec", `${bank}%3F${shop}`, lists],
  ...["future", "expired", "revoked", "unknown"].map((key) => [key, shop, []] as const),
] as const)("%s can make only the expected requests for %s", async (key, target, expected) => {
  const allowed: string[] = [];
  for (const line of everyRequest(target)) {
    const response = await call(key, line);
    if (response.startsWith("refused")) continue;
    allowed.push(line.replace(target, "ID"));
    expect(response).not.toMatch(key === "viewer" ? hidden : foreign);
  }
  expect(allowed.sort()).toEqual([...expected].sort());
});

test("no request is proxied under a leader that cannot enforce roles", async () => {
  world.usersRefusal = "the leader is too old";
  expect(await call("admin", "GET /version")).toBe("refused: the leader is too old");
});

test("a container's ID counts only on the node of its task", async () => {
  expect(await call("exec", `GET /containers/${shop}/json`, "", "node1")).toMatch(/^refused/);
});

test.each(["viewer", "deployer"])("a %s cannot test a guess with a filter", async (key) => {
  expect(await call(key, "GET /containers/json?all=1")).toContain(shop);
  expect(await call(key, 'GET /containers/json?filters={"volume":["/a"]}')).toMatch(/^refused/);
});

test("an exec instance belongs to the key that created it, for as long as it may enter the task", async () => {
  const { Id } = JSON.parse(await call("exec", `POST /containers/${shop}/exec`));
  const ofAdmin = JSON.parse(await call("admin", `POST /containers/${shop}/exec`)).Id;
  const uses = (id: string) => [
    `POST /exec/${id}/start`,
    `POST /exec/${id}/resize`,
    `GET /exec/${id}/json`,
  ];
  for (const line of uses(Id)) {
    expect(await call("exec", line)).toBe("{}");
    expect(await call("colleague", line)).toMatch(/was not created with this key/);
    expect(await call("exec", line, "{}", "node1")).toMatch(/^refused/);
  }
  for (const line of uses(ofAdmin)) expect(await call("exec", line)).toMatch(/^refused/);
  world.control.change((tx) => tx.remove("task", "shopservicetask"));
  for (const line of uses(Id)) expect(await call("exec", line)).toMatch(/^refused/);
});

test("no spelling of Privileged reaches the engine, and the other fields do", async () => {
  const prng = createPrng(1);
  const pick = (items: readonly string[]): string => items[Math.floor(prng() * items.length)] ?? "";
  const names = [
    "Privileged",
    "privileged",
    "PRIVILEGED",
    "Privi\\u006ceged",
    "Prıvıleged",
    "__proto__",
  ];
  const values = ["true", "false", "null", "1", '"true"', '{"Privileged":true}'];
  for (let round = 0; round < 1000; round += 1) {
    const pairs = Array.from({ length: round % 4 }, () => `,"${pick(names)}":${pick(values)}`);
    const tail = pick(["", "", "", '{"Privileged":true}', "x"]);
    await call("exec", `POST /containers/${shop}/exec`, `{"cmd":["id"]${pairs.join("")}}${tail}`);
  }
  expect(new Set(world.received.map(({ body }) => body))).toEqual(
    new Set(['{"Cmd":["id"]}', '{"Cmd":["id"],"Privileged":false}']),
  );
  expect(await call("exec", `POST /containers/${shop}/exec`, '{"Privileged":true}')).toMatch(
    /Privileged: .* needs the admin role/,
  );
  const long = JSON.stringify({ Cmd: ["a".repeat(2 ** 20)] });
  expect(await call("exec", `POST /containers/${shop}/exec`, long)).toMatch(/exceeds/);
});

test("sessions, changes and refusals are audited without their content", async () => {
  const { Id } = JSON.parse(
    await call("exec", `POST /containers/${shop}/exec`, `{"Cmd":["${hidden}"]}`),
  );
  await call("exec", `POST /exec/${Id}/start`);
  await call("exec", `GET /containers/${shop}/archive?path=/${hidden}`);
  await call("exec", `GET /containers/${shop}/logs`);
  await call("exec", `POST /containers/${bank}/exec`);
  await call("admin", "DELETE /volumes/data");
  const task = {
    user: "exec",
    kind: "task",
    name: "shop_service.1.shopservicetask",
    stack: "shop",
  };
  expect(world.audited).toMatchObject([
    { type: "exec", request: "POST containers/exec", ...task },
    { type: "exec", request: "GET containers/archive", ...task },
    { type: "refusal", user: "exec", stack: "bank" },
    { type: "change", user: "admin", request: "DELETE volumes", name: "worker1/data" },
  ]);
  expect(JSON.stringify(world.audited)).not.toContain(hidden);
});
