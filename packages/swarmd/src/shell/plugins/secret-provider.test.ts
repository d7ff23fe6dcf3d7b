import { join } from "node:path";
import { getCodec } from "@swarmkit/proto";
import type { Task } from "@swarmkit/proto/types";
import { secretBytesLimit } from "@swarmkit/spec";
import { afterEach, beforeEach, expect, test } from "vitest";
import { aTask } from "../../testing/builders.ts";
import { systemClock } from "../base/clock.ts";
import { makeTempDir } from "../manager/raft/testing/temp-dir.ts";
import { PluginFinder } from "./plugin-finder.ts";
import { SecretProvider } from "./secret-provider.ts";
import { MockPlugin } from "./testing/mock-plugin.ts";

let directory: ReturnType<typeof makeTempDir>;
let plugin: MockPlugin;
let provider: SecretProvider;
/** What the plugin says to a request for a secret. */
let answer: object | string;

beforeEach(async () => {
  directory = makeTempDir();
  plugin = await MockPlugin.listen(join(directory.path, "vault.sock"), (path) =>
    path === "/Plugin.Activate" ? { Implements: ["secretprovider"] } : answer,
  );
  provider = new SecretProvider(
    new PluginFinder({
      clock: systemClock,
      directory: directory.path,
      managed: async () => [],
    }),
  );
});
afterEach(() => {
  provider.close();
  plugin.close();
  directory.remove();
});

const secret = getCodec("Secret").create({
  id: "secret1",
  spec: { annotations: { name: "key", labels: { path: "kv/key" } }, driver: { name: "vault" } },
});

const task = aTask({
  id: "task1",
  serviceId: "service1",
  nodeId: "node1",
  slot: 2,
  serviceAnnotations: { name: "web", labels: { tier: "front" } },
  spec: { container: { image: "nginx", hostname: "web-2" } },
  endpoint: {
    spec: {
      mode: "DNSRR",
      ports: [
        {
          name: "dns",
          protocol: "UDP",
          targetPort: 53,
          publishedPort: 5353,
          publishMode: "HOST",
        },
      ],
    },
  },
});

async function get(wanted: Task = task): Promise<unknown> {
  const value = await provider.get({ secret, task: wanted }).catch((error: Error) => error);
  return value instanceof Error ? value.message : { ...value, data: String(value.data) };
}

test("a plugin gets the secret's consumer in Docker's request format", async () => {
  answer = { Value: Buffer.from("hunter2").toString("base64") };
  expect(await get()).toEqual({ data: "hunter2", doNotReuse: false });
  expect(plugin.calls.at(-1)).toEqual({
    path: "/SecretProvider.GetSecret",
    accept: "application/vnd.docker.plugins.v1.2+json",
    request: {
      SecretName: "key",
      SecretLabels: { path: "kv/key" },
      ServiceHostname: "web-2",
      ServiceID: "service1",
      ServiceName: "web",
      ServiceLabels: { tier: "front" },
      TaskID: "task1",
      TaskName: "web.2.task1",
      TaskImage: "nginx",
      NodeID: "node1",
      ServiceEndpointSpec: {
        Mode: 1,
        Ports: [{ Name: "dns", Protocol: 1, TargetPort: 53, PublishedPort: 5353, PublishMode: 1 }],
      },
    },
  });
});

test("a plugin can restrict a value to one task", async () => {
  answer = { Value: "MQ==", DoNotReuse: true };
  expect(await get()).toEqual({ data: "1", doNotReuse: true });
});

test.each([
  [{ Err: "no such key" }, "no such key"],
  [{}, "the plugin returned 0 bytes: a secret must be non-empty and smaller than 512000 bytes"],
  [
    { Value: Buffer.alloc(secretBytesLimit).toString("base64") },
    "the plugin returned 512000 bytes: a secret must be non-empty and smaller than 512000 bytes",
  ],
  ["hunter2", "the plugin's response is not valid JSON"],
])("a response that is not a valid secret is rejected: %o", async (said, reason) => {
  answer = said;
  expect(await get()).toBe(reason);
});

test("a plugin's HTTP error is reported with its reason", async () => {
  answer = { Value: "MQ==" };
  await get();
  plugin.status = 500;
  answer = { Err: "vault: permission denied" };
  expect(await get()).toBe("the server returned HTTP status 500: vault: permission denied");
  answer = { Value: Buffer.from("hunter2").toString("base64") };
  expect(await get()).toBe("the server returned HTTP status 500");
});

test("a task still gets its secret while the plugin restarts", async () => {
  answer = { Value: "MQ==" };
  await get();
  plugin.close();
  const waiting = get();
  plugin = await MockPlugin.listen(join(directory.path, "vault.sock"), (path) =>
    path === "/Plugin.Activate" ? { Implements: ["secretprovider"] } : answer,
  );
  expect(await waiting).toEqual({ data: "1", doNotReuse: false });
});

test("a driver that is missing on this manager is named in the error", async () => {
  const found = await provider.check({ name: "nowhere", options: {} });
  expect(found?.message).toBe('plugin "nowhere" not found: install it on every manager');
  expect(await provider.check({ name: "vault", options: {} })).toBeUndefined();
});
