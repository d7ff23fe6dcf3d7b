// Watching on real managers, one of which follows.
import { getCodec, services } from "@swarmkit/proto";
import type { DeepPartial, WatchMessage, WatchRequest } from "@swarmkit/proto/types";
import { afterAll, afterEach, beforeAll, beforeEach, expect, test } from "vitest";
import { succeed } from "../../../core/lib/outcome.ts";
import { waitingChangesMax } from "../../../core/watch/watch-queue.ts";
import { aTask } from "../../../testing/builders.ts";
import { silentLogger } from "../../base/log.ts";
import { RpcClient } from "../../grpc/client/client.ts";
import { startManager } from "../../grpc/testing/test-managers.ts";
import { WatchApi } from "../api/watch-api.ts";
import { addApis } from "../testing/add-apis.ts";
import { RealManagers } from "../testing/real-managers.ts";

const { Control, Watch } = services;
const limits = { timeoutMs: 10_000 };
const data = Buffer.from("the secret itself");

let swarm: RealManagers;
let leader: RpcClient;
let follower: RpcClient;
let over: AbortController;

beforeAll(async () => {
  swarm = await RealManagers.bootstrap();
  leader = new RpcClient(swarm.first.socket, { kind: "local" });
  follower = new RpcClient((await swarm.join()).socket, { kind: "local" });
});
afterAll(async () => {
  leader.close();
  follower.close();
  await swarm.stop();
});
beforeEach(() => {
  over = new AbortController();
});
afterEach(() => over.abort());

type Messages = AsyncIterator<WatchMessage>;

function open(client: RpcClient, request: DeepPartial<WatchRequest>): Messages {
  const whole = getCodec("WatchRequest").create(request);
  return client.stream(Watch.Watch, whole, over.signal)[Symbol.asyncIterator]();
}

/** The next message; fails at the end. */
async function next(messages: Messages): Promise<WatchMessage> {
  const result = await messages.next();
  if (result.done) expect.fail("the watch has ended");
  return result.value;
}

/** Begins to watch; what happens after it resolves will be told. */
async function watch(client: RpcClient, request: DeepPartial<WatchRequest>): Promise<Messages> {
  const messages = open(client, request);
  expect(await next(messages)).toMatchObject({ events: [] });
  return messages;
}

async function createSecret(name: string): Promise<void> {
  const spec = getCodec("SecretSpec").create({ annotations: { name }, data });
  await leader.call(Control.CreateSecret, { spec }, limits);
}

const secrets = { entries: [{ kind: "secret", action: 7 }] };

test("a follower streams changes, and never includes secret data", async () => {
  const messages = await watch(follower, secrets);
  await createSecret("one");
  const { events, version } = await next(messages);
  expect(version?.index).toBeGreaterThan(0);
  expect(events.map(({ action }) => action)).toEqual(["WATCH_ACTION_CREATE"]);
  const spec = events[0]?.object?.secret?.spec;
  expect(spec?.annotations.name).toBe("one");
  expect(spec?.data).toHaveLength(0);
});

test("resources are watched by the kind that their extension names", async () => {
  const messages = await watch(follower, { entries: [{ kind: "car", action: 7 }] });
  const create = getCodec("CreateResourceRequest").create;
  for (const name of ["ship", "car"]) {
    const extension = getCodec("CreateExtensionRequest").create({ annotations: { name } });
    await leader.call(Control.CreateExtension, extension, limits);
    const resource = create({ annotations: { name: `a ${name}` }, kind: name });
    await leader.call(Control.CreateResource, resource, limits);
  }
  const { events } = await next(messages);
  expect(events.map(({ object }) => object?.resource?.annotations.name)).toEqual(["a car"]);
});

test("a watch resumes where another one ended, on any manager", async () => {
  const first = await watch(leader, secrets);
  const witness = await watch(follower, secrets);
  for (const name of ["two", "three"]) await createSecret(name);
  const { version: resumeFrom } = await next(first);
  const three = await next(first);
  expect([(await next(witness)).version, await next(witness)]).toEqual([resumeFrom, three]);
  const second = await watch(follower, { ...secrets, resumeFrom });
  expect(await next(second)).toEqual(three);
  await createSecret("four");
  expect(await next(second)).toEqual(await next(first));
});

test("a watch that ended before any change resumes without a gap", async () => {
  const messages = open(follower, secrets);
  const { events, version: resumeFrom } = await next(messages);
  expect(events).toEqual([]);
  await createSecret("unseen");
  const resumed = open(follower, { ...secrets, resumeFrom });
  expect(await next(resumed)).toEqual({ events: [], version: resumeFrom });
  expect(await next(resumed)).toEqual(await next(messages));
});

test("the keys of the cluster are not shown", async () => {
  const entries = [{ kind: "cluster", action: 7 }];
  const { events } = await next(await watch(leader, { entries, resumeFrom: { index: 0 } }));
  const rootCa = events[0]?.object?.cluster?.rootCa;
  expect(rootCa?.caCert.length).toBeGreaterThan(0);
  expect(rootCa?.caKey).toHaveLength(0);
});

test("a future version is rejected", async () => {
  const messages = open(follower, { ...secrets, resumeFrom: { index: 1e9 } });
  await expect(next(messages)).rejects.toThrow("has not heard of version");
});

test("a slow watcher is disconnected, and the others continue", async () => {
  const watches = new WatchApi({
    newestIndex: () => 0,
    readPast: () => succeed({ changes: [], next: undefined }),
  });
  const manager = await startManager({
    nodeId: "manager1",
    add: (server, { gate }) => addApis(server, { watches }, { gate, log: silentLogger }),
  });
  const client = new RpcClient(manager.localAddress, { kind: "local" });
  const tasks = { entries: [{ kind: "task", action: 7 }] };
  const slow = await watch(client, tasks);
  const quick = await watch(client, { entries: [{ kind: "task", action: 4 }] });
  const object = aTask({ annotations: { labels: { long: "x".repeat(1000) } } });
  for (let index = 1; index <= waitingChangesMax + 1; index += 1) {
    watches.handle({ index, events: [{ table: "task", kind: "create", object }] });
  }
  watches.handle({ index: 1e6, events: [{ table: "task", kind: "remove", object }] });
  expect((await next(quick)).version).toEqual({ index: 1e6 });
  const readAll = async (): Promise<void> => {
    while (!(await slow.next()).done);
  };
  await expect(readAll()).rejects.toThrow("the client is reading too slowly");
  client.close();
  manager.kill();
});
