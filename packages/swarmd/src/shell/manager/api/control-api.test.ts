import { getCodec, type RpcRequest, type UnaryRpc } from "@swarmkit/proto";
import { withIntent } from "@swarmkit/spec/admission";
import { blankMarker } from "@swarmkit/spec/records";
import { beforeEach, expect, test, vi } from "vitest";
import { type Outcome, refuse, succeed } from "../../../core/lib/outcome.ts";
import { putCopy } from "../../../core/local-data/volume-copies.ts";
import type { ReplicatedStore } from "../../../core/replica/replicated-store.ts";
import { aCluster, aNode, aService } from "../../../testing/builders.ts";
import { aControlContext, localCaller } from "../../../testing/control-caller.ts";
import { createLedStore } from "../../../testing/led-store.ts";
import type { ManualLog } from "../../../testing/manual-log.ts";
import { systemClock } from "../../base/clock.ts";
import { RefusalError } from "../../base/refusal-error.ts";
import { StoreClient } from "../store/store-client.ts";
import type { Apis } from "./apis.ts";
import { ControlApi } from "./control-api.ts";
import { ImageApi } from "./image-api.ts";
import { runRow } from "./rpc.ts";
import { rpcTable, type TableRpc } from "./rpc-table.ts";

let log: ManualLog;
let store: ReplicatedStore;
let api: ControlApi;
/** What had to be found out beforehand. */
let asked: string[];

beforeEach(() => {
  asked = [];
  ({ log, store } = createLedStore((transaction) => {
    transaction.create("cluster", aCluster({ id: "cluster1" }));
    transaction.create("node", aNode({ id: "worker1" }));
  }));
  const context = aControlContext();
  api = new ControlApi({
    images: new ImageApi(() => store.view()),
    store: new StoreClient(store, systemClock),
    context: () => context,
    requestReports: async (unused) => {
      asked.push(...unused.map(({ name }) => name));
      return unused.map(({ node }) => node.id);
    },
    awaitProtection: async () => undefined,
    inspectPorts: async () => [],
    probeRoutes: async () => [],
    inspectPaths: async (paths) => {
      asked.push(...paths.map(({ path }) => path));
      return [];
    },
    roots: {
      prepare: async () => {
        asked.push("root");
        return refuse("internal", "no root can be made here");
      },
    },
    secrets: {
      check: async ({ name }) => {
        asked.push(name);
        return refuse("invalid-argument", `there is no driver ${name} here`);
      },
    },
  });
});

/** Runs a row of the RPC table. */
async function call<Name extends TableRpc & UnaryRpc>(
  name: Name,
  request: RpcRequest<Name>,
): Promise<Outcome<unknown>> {
  const context = {
    caller: localCaller,
    signal: new AbortController().signal,
    drained: async () => undefined,
  };
  try {
    return succeed(
      await runRow(
        rpcTable[name as TableRpc],
        { control: api } as Apis,
        request,
        context,
        () => undefined,
      ),
    );
  } catch (error) {
    if (!(error instanceof RefusalError)) throw error;
    return refuse(error.code, error.message);
  }
}

/** The outcome of a call, while the log commits and a quorum confirms the lead. */
async function outcomeOf<T>(call: Promise<T>): Promise<T> {
  let isOver = false;
  const outcome = call.finally(() => {
    isOver = true;
  });
  while (!isOver) {
    log.commitAll(store);
    log.confirmRead(store);
    await new Promise(setImmediate);
  }
  return await outcome;
}

test("a read is answered only after a quorum confirms leadership", async () => {
  const answer = call("GetNode", { nodeId: "worker1" });
  expect(log.reads).toHaveLength(1);
  log.confirmRead(store);
  expect(await answer).toMatchObject({ ok: true, value: { node: { id: "worker1" } } });
});

test("a write returns the committed object", async () => {
  const spec = { annotations: { name: "motd" }, data: Buffer.from("hello") };
  const request = getCodec("CreateConfigRequest").create({ spec });
  const answer = await outcomeOf(call("CreateConfig", request));
  expect(answer).toMatchObject({ ok: true, value: { config: { spec } } });
  expect(asked).toEqual([]);
});

test("an API error is returned as a result", async () => {
  const answer = await outcomeOf(call("GetNode", { nodeId: "nobody" }));
  expect(answer).toEqual(refuse("not-found", "node nobody not found"));
});

test("a follower returns a not-leader error, and changes nothing", async () => {
  log.isLeader = false;
  const answer = await call("RemoveNode", { nodeId: "worker1", force: true });
  expect(answer).toMatchObject({ ok: false, code: "not-leader" });
  expect(store.view().get("node", "worker1")).toBeDefined();
});

test("a new secret's driver is looked up first, and only if it has one", async () => {
  const { create } = getCodec("CreateSecretRequest");
  const annotations = { name: "password" };
  const driven = create({ spec: { annotations, driver: { name: "vault" } } });
  const refused = await outcomeOf(call("CreateSecret", driven));
  expect(refused).toEqual(refuse("invalid-argument", "there is no driver vault here"));
  const plain = create({ spec: { annotations, data: Buffer.from("secret") } });
  expect((await outcomeOf(call("CreateSecret", plain))).ok).toBe(true);
  expect(asked).toEqual(["vault"]);
});

test("an unused volume is dropped only if its node confirms that it is still empty", async () => {
  const annotations = { name: "db", labels: { "swarmkit.ts.protect-data": "true" } };
  const toSpec = (mounts: object[]) => ({
    annotations,
    task: { container: { image: "db", mounts } },
    replicated: { replicas: 1 },
  });
  const spec = toSpec([{ type: "VOLUME", source: "data", target: "/data" }]);
  const marker = { ...blankMarker, dataId: "one", generation: 1, state: "current" } as const;
  const place = { name: "data", nodeId: "worker1", hostname: "worker1", basedOn: "" };
  const written = new StoreClient(store, systemClock).write((transaction) => {
    transaction.create("service", aService({ id: "db", spec }));
    putCopy(transaction, { ...marker, ...place, presence: "reported", isUnused: true });
    return succeed(undefined);
  });
  await outcomeOf(written);
  const request = getCodec("UpdateServiceRequest").create({
    serviceId: "db",
    serviceVersion: store.view().get("service", "db")?.meta.version,
    spec: toSpec([]),
  });
  const answer = await outcomeOf(call("UpdateService", request));
  expect(answer).toMatchObject({ ok: false, message: expect.stringContaining("drop:db:/data") });
  expect(asked).toEqual(["data"]);
});

test("the root certificate is prepared before an update of the cluster", async () => {
  const cluster = aCluster();
  const request = getCodec("UpdateClusterRequest").create({
    clusterId: "cluster1",
    clusterVersion: store.view().get("cluster", "cluster1")?.meta.version,
    spec: { ...cluster.spec, caConfig: { forceRotate: 1 } },
  });
  const answer = await outcomeOf(call("UpdateCluster", request));
  expect(answer).toEqual(refuse("internal", "no root can be made here"));
  expect(asked).toEqual(["root"]);
});

test("a dry run reports each validation error, and stores nothing", async () => {
  const secret = (spec: object) => ({ createdId: "id", createSecret: { spec } });
  const annotations = { name: "password" };
  const changes = [
    secret({ annotations, driver: { name: "vault" } }),
    secret({ annotations, data: Buffer.from("secret") }),
  ];
  const answer = await outcomeOf(
    api.checkChanges(getCodec("CheckChangesRequest").create({ changes })),
  );
  const refusals = [{ index: 0, message: "there is no driver vault here", field: "" }];
  expect(answer).toEqual({ ok: true, value: { refusals, findings: [], isReviewed: true } });
  expect(store.view().count("secret")).toBe(0);
});

test("a long dry run lets writes through, and one past the limit is refused", async () => {
  const request = (count: number) =>
    getCodec("CheckChangesRequest").create({ changes: Array(count).fill({}) });
  const order: string[] = [];
  const dryRun = api.checkChanges(request(1000)).then(() => order.push("dry run"));
  log.confirmRead(store);
  await outcomeOf(call("RemoveNode", { nodeId: "worker1", force: true }));
  order.push("write");
  await dryRun;
  expect(order).toEqual(["write", "dry run"]);
  expect(await api.checkChanges(request(20_001))).toMatchObject({ code: "invalid-argument" });
});

test("the nodes are asked about a new path, except for a reviewed step or a deployer", async () => {
  const annotations = { name: "db", labels: { "swarmkit.ts.protect-data": "true" } };
  const toSpec = (...more: object[]) => {
    const mounts = [{ type: "VOLUME", source: "data", target: "/data" }, ...more];
    return {
      annotations,
      task: { container: { image: "db", mounts } },
      replicated: { replicas: 1 },
    };
  };
  const written = new StoreClient(store, systemClock).write((transaction) =>
    succeed(transaction.create("service", aService({ id: "db", spec: toSpec() }))),
  );
  await outcomeOf(written);
  const spec = toSpec({ type: "BIND", source: "/srv/new", target: "/new" });
  const request = getCodec("UpdateServiceRequest").create({ serviceId: "db", spec });
  const prepare = (updateService: typeof request, caller = localCaller) =>
    outcomeOf(api.write(succeed, {}, caller, { kind: "change", change: { updateService } }));
  await prepare(withIntent(request, { isReviewed: true }));
  await prepare(request, {
    ...localCaller,
    principal: { kind: "user", role: "deployer", stacks: [""] },
  });
  expect(asked).toEqual([]);
  await prepare(request);
  expect(asked).toEqual(["/srv/new"]);
});

test("a new service is judged with the nodes' answers, since it may continue a removed one", async () => {
  const factsFor = vi.spyOn(api, "factsFor");
  const spec = { annotations: { name: "db" }, task: { container: { image: "db" } } };
  await outcomeOf(call("CreateService", getCodec("CreateServiceRequest").create({ spec })));
  expect(factsFor).toHaveBeenCalledOnce();
});
