import { once } from "node:events";
import { existsSync, writeFileSync } from "node:fs";
import { createServer, request } from "node:http";
import { join } from "node:path";
import { json } from "node:stream/consumers";
import { afterEach, beforeEach, expect, onTestFinished, test } from "vitest";
import { makeTempDir } from "../../manager/raft/testing/temp-dir.ts";
import { EnginePlugin, type NetworkPorts } from "./engine-plugin.ts";

const fail = () => Promise.reject(new Error("ip: refused"));
const failing: NetworkPorts = { create: fail, join: fail, leave: fail, remove: fail };

let directory: ReturnType<typeof makeTempDir>;
let socketPath: string;

beforeEach(() => {
  directory = makeTempDir();
  socketPath = join(directory.path, "plugin.sock");
});
afterEach(() => directory.remove());

async function open(ports = failing) {
  const plugin = await EnginePlugin.open(socketPath, ports);
  onTestFinished(() => plugin?.close());
  return plugin;
}

async function post(method: string, body = "{}") {
  const sent = request({ socketPath, method: "POST", path: `/${method}`, agent: false });
  const [response] = await once(sent.end(body), "response");
  return [response.statusCode, await json(response)];
}

const activated = [200, { Implements: ["NetworkDriver"] }];

test.each([
  ["NetworkDriver.CreateEndpoint", "{}", "ip: refused"],
  ["NetworkDriver.Join", "{}", "ip: refused"],
  ["NetworkDriver.Leave", "{}", "ip: refused"],
  ["NetworkDriver.DeleteEndpoint", "{}", "ip: refused"],
  ["NetworkDriver.Join", "{", "JSON"],
  ["constructor", "{}", "unknown method"],
])("the engine gets an error for %s with %s: %s", async (method, body, reason) => {
  await open();
  expect(await post(method, body)).toEqual([500, { Err: expect.stringContaining(reason) }]);
});

test("the engine keeps no idle connection, whose timeout could race with a request", async () => {
  await open();
  const headers = { connection: "keep-alive" };
  const sent = request({ socketPath, method: "POST", path: "/Plugin.Activate", headers });
  const [response] = await once(sent.end(), "response");
  expect(response.resume().headers.connection).toBe("close");
});

test("a second swarmd leaves the socket to the first", async () => {
  await open();
  expect(await open()).toBeUndefined();
  expect(await post("Plugin.Activate")).toEqual(activated);
});

test.each(["a killed swarmd", "the standby service"])(
  "the socket of %s is replaced",
  async (owner) => {
    if (owner === "a killed swarmd") writeFileSync(socketPath, "");
    else {
      const standby = createServer((_, response) =>
        response.setHeader("server", "swarmd-standby").end(),
      );
      await once(standby.listen(socketPath), "listening");
      onTestFinished(() => void standby.close());
    }
    await open();
    expect(await post("Plugin.Activate")).toEqual(activated);
  },
);

test("closing the driver fails a pending request, which would block the engine", async () => {
  const joining = Promise.withResolvers<void>();
  const plugin = await open({ ...failing, join: () => new Promise(() => joining.resolve()) });
  const failed = expect(post("NetworkDriver.Join")).rejects.toMatchObject({ code: "ECONNRESET" });
  await joining.promise;
  await plugin?.close();
  await failed;
  expect(existsSync(socketPath)).toBe(false);
});
