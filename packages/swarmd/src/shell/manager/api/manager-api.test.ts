// Callers that speak another protocol than gRPC, with a manager that leads and with one that does not.
import { getCodec, rpcs } from "@swarmkit/proto";
import type { SubscribeLogsMessage } from "@swarmkit/proto/types";
import { afterEach, beforeEach, describe, expect, onTestFinished, test } from "vitest";
import type { Caller, Peer } from "../../../core/ca/authorize.ts";
import { refuse, succeed } from "../../../core/lib/outcome.ts";
import type { Principal } from "../../../core/model/principal.ts";
import { readOnlyPrincipal } from "../../../core/model/principal.ts";
import { aService } from "../../../testing/builders.ts";
import { silentLogger } from "../../base/log.ts";
import { RefusalError } from "../../base/refusal-error.ts";
import { LeaderClient, type Origin } from "../../grpc/forward/leader-client.ts";
import { addService } from "../../grpc/server/service.ts";
import {
  removedNodeId,
  startManager,
  type TestManager,
  testOrganization,
} from "../../grpc/testing/test-managers.ts";
import { addRpcs } from "../services/add-services.ts";
import { idleAudit } from "../testing/idle-audit.ts";
import type { Apis } from "./apis.ts";
import { ManagerApi } from "./manager-api.ts";

/** What managers answer, with their own name in it. */
class Parts {
  readonly #name: string;
  /** Calls that this manager has answered. */
  count = 0;
  output: () => AsyncGenerator<SubscribeLogsMessage, void, undefined> = async function* () {};

  constructor(name: string) {
    this.#name = name;
  }

  /** The principal of each call that this manager has answered. */
  readonly principals: Principal[] = [];

  readonly apis = {
    control: {
      read: async (_: unknown, { nodeId }: { readonly nodeId?: string }, { principal }: Caller) => {
        this.count += 1;
        this.principals.push(principal);
        if (nodeId === "nobody") return refuse("not-found", "node nobody not found");
        if (nodeId === undefined) return succeed({ services: [aService({ spec })] });
        return succeed({ node: getCodec("Node").create({ id: this.#name }) });
      },
    },
    logs: { subscribe: () => this.output() },
    audit: idleAudit,
  } as unknown as Apis;
}

const spec = { task: { container: { image: "shop", env: ["PASSWORD=hush"] } } };
const viewer = { ...readOnlyPrincipal, address: "docker-api" };
const user: Peer = { kind: "local", address: "@" };
const request = getCodec("SubscribeLogsRequest").create();

let managers: readonly [TestManager, TestManager];
let parts: readonly [Parts, Parts];
let api: ManagerApi;
let caller: AbortController;

beforeEach(async () => {
  parts = [new Parts("first"), new Parts("second")];
  const start = (nodeId: string, { apis }: Parts): Promise<TestManager> =>
    startManager({
      nodeId,
      add: (server, options) => addRpcs(server, apis, { ...options, log: silentLogger }),
    });
  managers = [await start("manager1", parts[0]), await start("manager2", parts[1])];
  const [first, second] = managers;
  second.route.setLeader("self");
  caller = new AbortController();
  api = new ManagerApi({
    apis: parts[0].apis,
    view: () => expect.fail("not requested"),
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

function from(peer: Origin["peer"] = user): Origin {
  return { peer, signal: caller.signal, deadlineMs: Infinity };
}

describe.each(["self", "other"] as const)("with the leader being %s", (where) => {
  const index = where === "self" ? 0 : 1;

  beforeEach(() => {
    managers[0].route.setLeader(where === "self" ? "self" : managers[1].member);
  });

  test("a call is answered by the leader", async () => {
    const answer = await api.call("GetNode", { nodeId: "any" }, from());
    expect(answer).toMatchObject({ node: { id: ["first", "second"][index] } });
    expect(parts.map(({ count }) => count)).toEqual(where === "self" ? [1, 0] : [0, 1]);
  });

  test("a refusal keeps its code and message", async () => {
    const answer = api.call("GetNode", { nodeId: "nobody" }, from());
    await expect(answer).rejects.toMatchObject({
      code: "not-found",
      message: "node nobody not found",
    });
  });

  test("the handler receives the principal", async () => {
    for (const peer of [user, viewer]) await api.call("GetNode", { nodeId: "any" }, from(peer));
    expect(parts[index].principals).toEqual([{ kind: "local" }, readOnlyPrincipal]);
  });

  test("only a viewer's response is redacted", async () => {
    const envOf = async (peer: Origin["peer"]) =>
      (await api.call("ListServices", {}, from(peer))).services[0]?.spec.task.container?.env;
    expect([await envOf(user), await envOf(viewer)]).toEqual([["PASSWORD=hush"], []]);
  });

  test("logs arrive in full, followed by the warning about missing logs", async () => {
    const count = 50;
    parts[index].output = async function* () {
      for (let number = 0; number < count; number += 1) {
        yield { messages: [getCodec("LogMessage").create({ data: Buffer.of(number) })] };
      }
      throw new RefusalError("unknown", "warning: incomplete log stream");
    };
    const numbers: unknown[] = [];
    const readAll = async (): Promise<void> => {
      for await (const { messages } of api.stream("SubscribeLogs", request, from()))
        numbers.push(messages[0]?.data[0]);
    };
    await expect(readAll()).rejects.toMatchObject({
      name: "RefusalError",
      code: "unknown",
      message: "warning: incomplete log stream",
    });
    expect(numbers).toEqual(Array.from({ length: count }, (_, number) => number));
  });

  test("a reader's disconnect closes the stream at the source", async () => {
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
    for await (const _ of api.stream("SubscribeLogs", request, from())) break;
    await ended.promise;
  });

  test("a worker's call is denied with an error", async () => {
    const certificate = {
      nodeId: "worker1",
      organization: testOrganization,
      roles: ["swarm-worker"],
    };
    const worker: Peer = { kind: "node", address: "192.0.2.1:1", certificate };
    const answer = api.call("GetNode", { nodeId: "any" }, from(worker));
    await expect(answer).rejects.toMatchObject({ code: "permission-denied" });
    const anonymous: Peer = { kind: "anonymous", address: "192.0.2.1:2" };
    const logs = api.stream("SubscribeLogs", request, from(anonymous))[Symbol.asyncIterator]();
    await expect(logs.next()).rejects.toMatchObject({ code: "permission-denied" });
    const watch = getCodec("WatchRequest").create();
    const changes = api.stream("Watch", watch, from(worker))[Symbol.asyncIterator]();
    await expect(changes.next()).rejects.toMatchObject({ code: "permission-denied" });
    expect(parts.map(({ count }) => count)).toEqual([0, 0]);
  });
});

test("a call waits until there is a leader", async () => {
  const answer = api.call("GetNode", { nodeId: "any" }, from());
  managers[0].route.setLeader(managers[1].member);
  expect(await answer).toMatchObject({ node: { id: "second" } });
});

test("a viewer gains nothing under an older leader, which knows no users", async () => {
  const removed: string[] = [];
  const handlers = {
    ListServices: () => ({ services: [aService({ spec })] }),
    RemoveService: ({ serviceId }: { readonly serviceId: string }) => {
      removed.push(serviceId);
      return {};
    },
  };
  const older = await startManager({
    nodeId: "manager3",
    add: (server, { gate }) => addService(server, "Control", handlers, { gate, log: silentLogger }),
  });
  onTestFinished(() => older.kill());
  managers[0].route.setLeader(older.member);
  const { services } = await api.call("ListServices", {}, from(viewer));
  expect(services[0]?.spec.task.container).toMatchObject({ image: "shop", env: [] });
  const removal = api.call("RemoveService", { serviceId: "viewer's" }, from(viewer));
  await expect(removal).rejects.toMatchObject({ code: "permission-denied" });
  await api.call("RemoveService", { serviceId: "root's" }, from());
  expect(removed).toEqual(["root's"]);
});

test("the leader checks a forwarded read-only client again", async () => {
  managers[0].route.setLeader(managers[1].member);
  const context = {
    organization: testOrganization,
    nodeId: "manager1",
    isBlacklisted: () => false,
  };
  const call = {
    method: rpcs.RemoveService,
    request: { serviceId: "any" },
    origin: from(viewer),
  };
  const answer = new LeaderClient(managers[0].route, context).call(call, () => undefined);
  await expect(answer).rejects.toThrow("RemoveService: this socket is read-only");
  expect(parts[1].count).toBe(0);
});
