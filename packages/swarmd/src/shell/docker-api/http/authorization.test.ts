import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, onTestFinished, test } from "vitest";
import { succeed } from "../../../core/lib/outcome.ts";
import { makeTempDir } from "../../manager/raft/testing/temp-dir.ts";
import { toSocketAddress } from "../../plugins/plugin-address.ts";
import { MockPlugin } from "../../plugins/testing/mock-plugin.ts";
import { ask, DockerApiWorld } from "../testing/docker-api-world.ts";
import { TwoStacks } from "../testing/two-stacks.ts";
import { AuthorizationPlugins } from "./authorization.ts";
import { toBody } from "./proxy.ts";

const dir = makeTempDir();
const socketPath = join(dir.path, "judge.sock");
const secret = { Name: "password", Labels: {}, Data: Buffer.from("hush").toString("base64") };

let plugin: MockPlugin;
let world: DockerApiWorld;
/** What the plugin says, by what it is asked. */
let verdicts: Record<string, object | string>;

beforeEach(async () => {
  verdicts = {};
  plugin = await MockPlugin.listen(socketPath, (path) => verdicts[path] ?? { Allow: true });
  const find = async (name: string) => succeed({ name, address: toSocketAddress(socketPath) });
  world = new DockerApiWorld({
    authorization: new AuthorizationPlugins(["judge"], { find }),
    engine: async () => ({ status: 200, headers: {}, body: toBody("{}") }),
  });
  await world.open();
});

afterEach(() => {
  world.close();
  plugin.close();
});

test("a plugin sees requests and responses, but no credentials", async () => {
  const headers = { "x-registry-auth": "hush", "x-own": "seen" };
  const { status } = await world.ask({
    method: "POST",
    path: "/v1.41/secrets/create",
    body: secret,
    headers,
  });
  expect(status).toBe(201);
  const [asked, told] = plugin.calls as { path: string; request: Record<string, string> }[];
  expect(asked).toMatchObject({
    path: "/AuthZPlugin.AuthZReq",
    request: {
      User: "",
      UserAuthNMethod: "",
      RequestMethod: "POST",
      RequestUri: "/v1.41/secrets/create",
      RequestHeaders: { "x-own": "seen" },
    },
  });
  expect(JSON.stringify(plugin.calls)).not.toContain('"hush"');
  expect(JSON.parse(atob(asked?.request["RequestBody"] ?? ""))).toEqual(secret);
  expect(told).toMatchObject({
    path: "/AuthZPlugin.AuthZRes",
    request: { ResponseStatusCode: 201 },
  });
  expect(JSON.parse(atob(told?.request["ResponseBody"] ?? ""))).toEqual({ ID: expect.any(String) });
});

test("a plugin does not see the body of a login request", async () => {
  await world.ask({ method: "POST", path: "/v1.41/auth", body: { password: "hush" } });
  expect(plugin.calls).toMatchObject([
    { request: { RequestUri: "/v1.41/auth" } },
    { request: { ResponseStatusCode: 200 } },
  ]);
  expect(JSON.stringify(plugin.calls)).not.toContain("Body");
});

describe("a request is denied when a plugin", () => {
  const create = { method: "POST", path: "/secrets/create", body: secret };
  const count = async () => ((await world.read("/secrets")) as unknown[]).length;

  test.each([
    [
      "says no",
      { Allow: false, Msg: "not on Sundays" },
      403,
      "authorization denied by plugin judge: not on Sundays",
    ],
    ["fails", { Err: "no rules" }, 500, "plugin judge failed with error: no rules"],
    ["says nothing of use", "?", 500, "plugin judge failed with error"],
  ])("%s", async (_, verdict, status, message) => {
    verdicts["/AuthZPlugin.AuthZReq"] = verdict;
    const answer = await world.ask(create);
    expect(answer.status).toBe(status);
    expect(JSON.parse(answer.text).message).toContain(message);
    verdicts = {};
    expect(await count()).toBe(0);
  });

  test("rejects the response", async () => {
    verdicts["/AuthZPlugin.AuthZRes"] = { Allow: false, Msg: "too much" };
    expect(await world.ask({ path: "/nodes" })).toMatchObject({ status: 403 });
  });
});

test("a plugin gets the name of a user and can deny the request, but never sees an invalid key", async () => {
  const find = async (name: string) => succeed({ name, address: toSocketAddress(socketPath) });
  const swarm = new TwoStacks({ authorization: new AuthorizationPlugins(["judge"], { find }) });
  onTestFinished(() => swarm.close());
  verdicts["/AuthZPlugin.AuthZReq"] = { Allow: false, Msg: "not today" };
  await ask(await swarm.listenAs("revoked"), { path: "/services" });
  const { text } = await ask(await swarm.listenAs("admin"), { path: "/services" });
  expect(text).toContain("denied by plugin judge: not today");
  expect(plugin.calls).toMatchObject([{ request: { User: "admin", UserAuthNMethod: "TLS" } }]);
});
