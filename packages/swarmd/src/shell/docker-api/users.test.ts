// Walks every route of the Docker API with every kind of key. The expectations are written out here, independently of
// the rules, so a new route fails until someone has decided who may use it.
import { once } from "node:events";
import { Agent, get, type IncomingMessage } from "node:http";
import { getCodec } from "@swarmkit/proto";
import { keyRecords } from "@swarmkit/spec/access";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { toTimestamp } from "../../core/lib/time.ts";
import { removeRecord } from "../../core/records/records.ts";
import { listRoutes } from "./docker-api.ts";
import { ask, type HttpAnswer, type Question, testDigest } from "./testing/docker-api-world.ts";
import { containerIds, foreign, hidden, TwoStacks } from "./testing/two-stacks.ts";

/** Who may use a route besides an administrator: V is a viewer, D any deployer, and X a deployer with the exec grant. */
const expectations = `
VD GET /_ping
VD HEAD /_ping
VD OPTIONS /{any...}
VD GET /version
VD GET /info
VD GET /events
V- GET /system/df
-D POST /auth
-D GET /distribution/{name...}/json
-- GET /swarm
-- GET /swarm/unlockkey
-- POST /swarm/update
-- POST /swarm/init
-- POST /swarm/join
-- POST /swarm/unlock
-- POST /swarm/leave
VD GET /nodes
VD GET /nodes/{id}
-- POST /nodes/{id}/update
-- DELETE /nodes/{id}
VD GET /services
VD GET /services/{id}
VD GET /services/{id}/logs
-D POST /services/create
-D POST /services/{id}/update
-D DELETE /services/{id}
VD GET /tasks
VD GET /tasks/{id}
VD GET /tasks/{id}/logs
VD GET /secrets
VD GET /secrets/{id}
-D POST /secrets/create
-D POST /secrets/{id}/update
-D DELETE /secrets/{id}
VD GET /configs
VD GET /configs/{id}
-D POST /configs/create
-D POST /configs/{id}/update
-D DELETE /configs/{id}
VD GET /networks
VD GET /networks/{id}
-D POST /networks/create
-D DELETE /networks/{id}
-- POST /networks/{id}/connect
-- POST /networks/{id}/disconnect
-- POST /networks/prune
VD GET /containers/json
-D GET /containers/{id...}/json
VD GET /containers/{id...}/logs
VD GET /containers/{id...}/stats
VD GET /containers/{id...}/changes
-- GET /containers/{id...}/top
-- GET /containers/{id...}/export
-X GET /containers/{id...}/archive
-X HEAD /containers/{id...}/archive
-X PUT /containers/{id...}/archive
-X POST /containers/{id...}/exec
-X POST /containers/{id...}/attach
-X POST /containers/{id...}/resize
V- GET /containers/{id...}/attach/ws
-- POST /containers/create
-- POST /containers/prune
-- POST /containers/{id...}/start
-- POST /containers/{id...}/restart
-- POST /containers/{id...}/stop
-- POST /containers/{id...}/kill
-- POST /containers/{id...}/wait
-- POST /containers/{id...}/pause
-- POST /containers/{id...}/unpause
-- POST /containers/{id...}/update
-- POST /containers/{id...}/rename
-- DELETE /containers/{id...}
-X POST /exec/{id}/start
-X POST /exec/{id}/resize
VX GET /exec/{id}/json
V- GET /images/json
V- GET /images/get
V- GET /images/search
V- GET /images/{id...}/get
-- GET /images/{id...}/json
-- GET /images/{id...}/history
-- POST /images/create
-- POST /images/load
-- POST /images/prune
-- POST /images/{id...}/tag
-- POST /images/{id...}/push
-- DELETE /images/{id...}
V- GET /volumes
V- GET /volumes/{id...}
-- POST /volumes/create
-- POST /volumes/prune
-- PUT /volumes/{id}
-- DELETE /volumes/{id...}
-- POST /build
-- POST /build/prune
-- POST /session
-- POST /grpc
-- POST /commit
V- GET /plugins
-- POST /plugins/{any...}
-- DELETE /plugins/{any...}
`
  .trim()
  .split("\n")
  .map((line) => ({ who: line.slice(0, 2), route: line.slice(3) }));

let world: TwoStacks;

beforeEach(async () => {
  world = new TwoStacks();
  await world.open();
});
afterEach(() => world.close());

async function connect(keyId: string): Promise<(question: Question) => Promise<HttpAnswer>> {
  const path = await world.listenAs(keyId);
  return (question) => ask(path, question);
}

/** The names and IDs by which a route could refer to an object of a stack. */
function namesIn(stack: "shop" | "bank", route: string): readonly string[] {
  const [, kind = ""] = / \/(\w+)s\//.exec(route) ?? [];
  const [id, name] = [containerIds[stack], `${stack}_service.1.${stack}servicetask`];
  if (kind === "container") return [id, id.slice(0, 12), name, `worker1/${name}`, `%2F${name}`];
  if (kind === "task") return [`${stack}servicetask`, `${stack}ser`, name];
  if (kind === "node") return ["worker1"];
  return [`${stack}_${kind}`, `${stack}${kind}id`, `${stack}${kind}`];
}

function toQuestion(route: string, word: string, stack = "shop"): Question {
  const [method = "", pattern = ""] = route.split(" ");
  const flags = "version=1&all=1&stdout=1&verbose=1&status=1&since=1&until=2";
  const path = `/v1.52${pattern.replace(/\{.*\}/, word)}?${flags}`;
  if (method === "GET" || method === "HEAD") return { method, path };
  const spec = { Name: `${stack}_new`, Labels: { "com.docker.stack.namespace": stack } };
  const task = route.includes("/services") && {
    TaskTemplate: { ContainerSpec: { Image: "shop:2" } },
  };
  const data = /secrets|configs/.test(route) && { Data: "YQ==" };
  return { method, path, body: route.endsWith("/exec") ? {} : { ...spec, ...task, ...data } };
}

function saveStore(): string {
  return JSON.stringify(world.control.store.save());
}

test("every route has an expectation", () => {
  const routes = listRoutes({} as never, {} as never);
  expect(routes.map(({ method, path }) => `${method} ${path}`).sort()).toEqual(
    expectations.map(({ route }) => route).sort(),
  );
});

describe.each(expectations)("$route", ({ route, who }) => {
  const [own = ""] = namesIn("shop", route);
  const isHead = route.startsWith("HEAD");

  test("is allowed to exactly the expected roles", async () => {
    const allowed = {
      future: false,
      viewer: who.includes("V"),
      deployer: who.includes("D"),
      exec: /[DX]/.test(who),
      admin: true,
    };
    for (const [key, isAllowed] of Object.entries(allowed)) {
      const [store, requestCount] = [saveStore(), world.received.length];
      const { status, text } = await (await connect(key))(toQuestion(route, own));
      expect({ key, isAllowed: status !== 403 }, text).toEqual({ key, isAllowed });
      if (key === "viewer") expect(text).not.toMatch(new RegExp(`${hidden}|${btoa(hidden)}`));
      if (key !== "admin") expect(text).not.toContain("SWMTKN");
      if (isAllowed) continue;
      expect([saveStore(), world.received.length]).toEqual([store, requestCount]);
      expect(world.audited.at(-1)).toMatchObject({ type: "refusal", user: key, request: route });
      if (!isHead) expect(text).toMatch(/needs the (exec grant|[a-z ]*admin role)/);
    }
  });

  test("tells an invalid key only why it is invalid", async () => {
    const reasons = {
      expired: "has expired",
      revoked: "has been revoked",
      unknown: "is unknown",
      "": "no key",
    };
    for (const [key, reason] of Object.entries(reasons)) {
      const { headers, status, text } = await (await connect(key))(toQuestion(route, own));
      expect({ status, server: headers["server"] }).toEqual({ status: 403, server: undefined });
      if (!isHead) expect(text).toMatch(new RegExp(`^{"message":"the [^"]*${reason}[^"]*"}\n$`));
    }
    expect(world.received).toEqual([]);
  });

  test("is refused under a leader that cannot enforce roles", async () => {
    world.usersRefusal = "the leader is too old";
    const { status, text } = await (await connect("admin"))(toQuestion(route, own));
    expect(status).toBe(400);
    if (!isHead) expect(text).toContain(world.usersRefusal);
  });

  test("neither shows nor changes another stack", async () => {
    const askAsDeployer = await connect("exec");
    const store = saveStore();
    for (const word of namesIn("bank", route)) {
      const { status, text } = await askAsDeployer(toQuestion(route, word, "bank"));
      if (/(services|tasks|secrets|configs|networks|containers)\/(\{|create)/.test(route))
        expect([403, 404], `${word}: ${text}`).toContain(status);
      // An error may repeat what the client has sent.
      const sent = [decodeURIComponent(word).replace(/^.*\//, ""), "bank_new", /\bbank\b(?![:-])/g];
      const news =
        status < 400 ? text : sent.reduce<string>((rest, it) => rest.replaceAll(it, ""), text);
      expect(news).not.toMatch(foreign);
    }
    expect(saveStore()).toBe(store);
    for (const word of namesIn("shop", route))
      expect((await askAsDeployer(toQuestion(route, word))).text).not.toMatch(foreign);
    expect(world.received.filter(({ line }) => foreign.test(line))).toEqual([]);
  });
});

test("a deployer finds its containers by every kind of name, and counts only those", async () => {
  const askAsDeployer = await connect("deployer");
  const read = async (path: string) => JSON.parse((await askAsDeployer({ path })).text);
  for (const word of namesIn("shop", "GET /containers/"))
    expect(await read(`/containers/${word}/json`)).toMatchObject({ Id: containerIds.shop });
  const { mounted, shop } = containerIds;
  expect(await read("/containers/json")).toMatchObject([{ Id: shop }, { Id: mounted }]);
  expect(await read("/info")).toMatchObject({ Containers: 2, Images: 0 });
  const filters = JSON.stringify({ before: [containerIds.bank] });
  expect((await askAsDeployer({ path: `/containers/json?filters=${filters}` })).status).toBe(404);
});

test("a deployer learns nothing from the engine of the manager", async () => {
  const labels = { "com.docker.swarm.predefined": "true" };
  const spec = { annotations: { name: "bridge", labels } };
  world.control.add("network", getCodec("Network").create({ id: "bridge1", spec }));
  const [askAsAdmin, askAsDeployer] = [await connect("admin"), await connect("deployer")];
  for (const path of ["/networks", "/networks/none", "/networks/bridge"]) {
    expect((await askAsAdmin({ path })).text).toContain("bank-host");
    expect((await askAsDeployer({ path })).text).not.toMatch(foreign);
  }
});

test("a deployer can look up an image, as Docker's clients do before a deployment", async () => {
  world.describeImage = async () => ({ digest: testDigest, mediaType: "", size: 1, platforms: [] });
  const { text } = await (await connect("deployer"))({ path: "/distribution/nginx:1/json" });
  expect(text).toContain(testDigest);
});

test("a key is checked for each request of a connection", async () => {
  const socketPath = await world.listenAs("admin");
  const agent = new Agent({ keepAlive: true, maxSockets: 1 });
  const ping = async () => {
    const request = get({ socketPath, path: "/_ping", agent });
    const [response] = (await once(request, "response")) as [IncomingMessage];
    await once(response.resume(), "end");
    return { status: response.statusCode, isReused: request.reusedSocket };
  };
  expect(await ping()).toEqual({ status: 200, isReused: false });
  world.control.change((tx) => removeRecord(tx, keyRecords, "admin"));
  expect(await ping()).toEqual({ status: 403, isReused: true });
  agent.destroy();
});

test("an invalid key cannot tell which paths exist", async () => {
  const path = "/no/such/path";
  expect((await (await connect("unknown"))({ path })).status).toBe(403);
  expect((await (await connect("viewer"))({ path })).status).toBe(404);
});

test("a demoted manager does not pass a user's request to its own engine", async () => {
  const askAsDeployer = await connect("deployer");
  world.isManager = false;
  expect((await askAsDeployer({ path: "/containers/json" })).status).toBe(503);
});

test("a deployer gets the live and past events of nodes and of its stacks", async () => {
  const socketPath = await world.listenAs("deployer");
  const [live] = (await once(get({ socketPath, path: "/events" }), "response")) as [
    IncomingMessage,
  ];
  const view = world.control.store.view();
  const meta = { createdAt: toTimestamp(Date.now()) };
  for (const action of ["WATCH_ACTION_CREATE", "WATCH_ACTION_REMOVE"] as const) {
    const objects = (["service", "secret", "config", "network"] as const).flatMap((table) =>
      ["bank", "shop"].map((stack) => ({
        [table]: { ...view.get(table, `${stack}${table}id`), meta },
      })),
    );
    world.tell(
      getCodec("WatchMessage").create({ events: objects.map((object) => ({ action, object })) }),
    );
  }
  const object = { node: view.get("node", "worker1") };
  world.tell(
    getCodec("WatchMessage").create({ events: [{ action: "WATCH_ACTION_CREATE", object }] }),
  );
  let lines = "";
  for await (const chunk of live) {
    lines += chunk;
    if (lines.includes("worker1")) break;
  }
  const past = await ask(socketPath, { path: `/events?since=1&until=${Date.now() / 1000 + 0.01}` });
  for (const text of [lines, past.text]) {
    expect(text).not.toMatch(foreign);
    expect(text.match(/"name":"shop_/g)).toHaveLength(8);
  }
  expect(world.received).toEqual([]);
});

test("a deployer's request for another stack's container is audited, and answered as for a missing one", async () => {
  const askAsDeployer = await connect("exec");
  for (const word of [containerIds.bank, "missing"]) {
    const { status, text } = await askAsDeployer(toQuestion("POST /containers/{id...}/exec", word));
    expect([status, JSON.parse(text).message]).toEqual([404, `No such container: ${word}`]);
  }
  expect(world.audited).toMatchObject([
    { type: "refusal", user: "exec", kind: "task", stack: "bank" },
  ]);
});
