// Callers that speak another protocol than gRPC, with a manager that leads and with one that does not.
import { getCodec } from "@swarmkit/proto";
import type { SubscribeLogsMessage } from "@swarmkit/proto/types";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import type { Peer } from "../../../core/ca/authorize.ts";
import { refuse, succeed } from "../../../core/lib/outcome.ts";
import { silentLogger } from "../../base/log.ts";
import { RefusalError } from "../../base/refusal-error.ts";
import type { Origin } from "../../grpc/forward/leader-client.ts";
import {
  removedNodeId,
  startManager,
  type TestManager,
  testOrganization,
} from "../../grpc/testing/test-managers.ts";
import { addControlService } from "../services/control-service.ts";
import { addLogServices } from "../services/log-service.ts";
import { ManagerApi, type ManagerApiParts } from "./manager-api.ts";

/** What managers answer, with their own name in it. */
class Parts {
  readonly #name: string;
  /** Calls that this manager has answered. */
  count = 0;
  output: () => AsyncGenerator<SubscribeLogsMessage, void, undefined> = async function* () {};

  constructor(name: string) {
    this.#name = name;
  }

  readonly control = {
    call: async (_: "GetNode", { nodeId }: { readonly nodeId: string }) => {
      this.count += 1;
      if (nodeId === "nobody") return refuse("not-found", "node nobody not found");
      return succeed({ node: getCodec("Node").create({ id: this.#name }) });
    },
  } as unknown as ManagerApiParts["control"];

  readonly logs = { subscribe: () => this.output() };
}

/** Parts that every manager asks for itself. */
const notAsked = {} as Pick<
  ManagerApiParts,
  "attachments" | "certificates" | "engines" | "images" | "view"
>;
const user: Peer = { kind: "local", address: "@" };
const request = getCodec("SubscribeLogsRequest").create();

let managers: readonly [TestManager, TestManager];
let parts: readonly [Parts, Parts];
let api: ManagerApi;
let caller: AbortController;

beforeEach(async () => {
  parts = [new Parts("first"), new Parts("second")];
  const start = (nodeId: string, { control, logs }: Parts): Promise<TestManager> =>
    startManager({
      nodeId,
      add: (server, options) => {
        const all = { ...options, log: silentLogger };
        addControlService(server, control as never, all);
        addLogServices(server, logs as never, all);
      },
    });
  managers = [await start("manager1", parts[0]), await start("manager2", parts[1])];
  const [first, second] = managers;
  second.route.setLeader("self");
  caller = new AbortController();
  api = new ManagerApi({
    control: parts[0].control,
    logs: parts[0].logs,
    watches: { watch: async function* () {} },
    events: { list: () => Promise.reject(new Error("not requested")) },
    ...notAsked,
    leader: first.route,
    authorization: {
      organization: testOrganization,
      nodeId: "manager1",
      isBlacklisted: (id) => id === removedNodeId,
    },
  });
});

afterEach(() => {
  caller.abort();
  for (const manager of managers) manager.kill();
});

function from(peer: Peer = user): Origin {
  return { peer, signal: caller.signal, deadlineMs: Infinity };
}

describe.each(["self", "other"] as const)("with the leader being %s", (where) => {
  const index = where === "self" ? 0 : 1;

  beforeEach(() => {
    managers[0].route.setLeader(where === "self" ? "self" : managers[1].member);
  });

  test("a call is answered by the leader", async () => {
    const answer = await api.call("GetNode", { nodeId: "any" }, from());
    expect(answer).toMatchObject({ ok: true, value: { node: { id: ["first", "second"][index] } } });
    expect(parts.map(({ count }) => count)).toEqual(where === "self" ? [1, 0] : [0, 1]);
  });

  test("a refusal is an outcome", async () => {
    const answer = await api.call("GetNode", { nodeId: "nobody" }, from());
    expect(answer).toEqual(refuse("not-found", "node nobody not found"));
  });

  test("output comes whole, and then the warning that some is missing", async () => {
    const count = 50;
    parts[index].output = async function* () {
      for (let number = 0; number < count; number += 1) {
        yield { messages: [getCodec("LogMessage").create({ data: Buffer.of(number) })] };
      }
      throw new RefusalError("unknown", "warning: incomplete log stream");
    };
    const numbers: unknown[] = [];
    const readAll = async (): Promise<void> => {
      for await (const { messages } of api.logs(request, from()))
        numbers.push(messages[0]?.data[0]);
    };
    await expect(readAll()).rejects.toMatchObject({
      name: "RefusalError",
      code: "unknown",
      message: "warning: incomplete log stream",
    });
    expect(numbers).toEqual(Array.from({ length: count }, (_, number) => number));
  });

  test("a reader that leaves ends the stream where the output comes from", async () => {
    const ended = Promise.withResolvers<void>();
    parts[index].output = async function* () {
      try {
        for (;;) {
          yield { messages: [getCodec("LogMessage").create({ data: Buffer.alloc(10_000) })] };
          await new Promise(setImmediate);
        }
      } finally {
        ended.resolve();
      }
    };
    for await (const _ of api.logs(request, from())) break;
    await ended.promise;
  });

  test("a worker may not call, and is told so", async () => {
    const certificate = {
      nodeId: "worker1",
      organization: testOrganization,
      roles: ["swarm-worker"],
    };
    const worker: Peer = { kind: "node", address: "192.0.2.1:1", certificate };
    const answer = await api.call("GetNode", { nodeId: "any" }, from(worker));
    expect(answer).toMatchObject({ ok: false, code: "permission-denied" });
    const anonymous: Peer = { kind: "anonymous", address: "192.0.2.1:2" };
    const logs = api.logs(request, from(anonymous))[Symbol.asyncIterator]();
    await expect(logs.next()).rejects.toMatchObject({ code: "permission-denied" });
    const watch = getCodec("WatchRequest").create();
    const changes = api.watch(watch, from(worker))[Symbol.asyncIterator]();
    await expect(changes.next()).rejects.toMatchObject({ code: "permission-denied" });
    expect(parts.map(({ count }) => count)).toEqual([0, 0]);
  });
});

test("a call waits until there is a leader", async () => {
  const answer = api.call("GetNode", { nodeId: "any" }, from());
  managers[0].route.setLeader(managers[1].member);
  expect(await answer).toMatchObject({ ok: true, value: { node: { id: "second" } } });
});
