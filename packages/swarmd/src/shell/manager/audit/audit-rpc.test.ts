// Tests what real managers record about their clients: the audit log, and the authors of events and revisions.
import { existsSync, globSync, readFileSync } from "node:fs";
import {
  getCodec,
  type MessageName,
  type RpcRequest,
  type RpcResponse,
  rpcs,
} from "@swarmkit/proto";
import { createRecord, listRecords, updateRecord } from "@swarmkit/proto/records";
import type { AuditEntry, DeepPartial, WatchMessage } from "@swarmkit/proto/types";
import { withIntent } from "@swarmkit/spec/admission";
import {
  describeCurrent,
  readAuthor,
  revisionRecords,
  stackRecords,
} from "@swarmkit/spec/releases";
import { afterEach, beforeEach, expect, test } from "vitest";
import { aStackService, inStack } from "../../../testing/access-world.ts";
import { rpcTable, type TableRpc } from "../api/rpc-table.ts";
import { type RealManager, RealManagers } from "../testing/real-managers.ts";

const planted = "hunter2";
const keyOf = (name: string): string => Buffer.from(name).toString("hex").padEnd(64, "0");

let swarm: RealManagers;

beforeEach(async () => {
  swarm = await RealManagers.bootstrap();
});

afterEach(() => swarm.stop());

function as(user: string, { manager }: RealManager = swarm.first) {
  const peer =
    user === "root"
      ? ({ kind: "local", address: "" } as const)
      : ({ kind: "key", address: "192.0.2.7:4000", keyId: keyOf(user) } as const);
  const origin = { peer, signal: new AbortController().signal, deadlineMs: Infinity };
  const create = (name: TableRpc, init: object) =>
    getCodec<MessageName>(rpcs[name].request).create(init) as never;
  const { api } = manager;
  if (api === undefined) throw new Error("the manager has not started");
  return {
    call: <Name extends TableRpc>(name: Name, init: DeepPartial<RpcRequest<Name>>) =>
      api.call(name as "GetNode", create(name, init as object), origin) as Promise<
        RpcResponse<Name>
      >,
    stream: (name: TableRpc, init: object) =>
      api.stream(name as "Watch", create(name, init), origin),
  };
}

async function addUser(name: string, role = "admin", stacks: readonly string[] = []) {
  await as("root").call("AddUser", { name, keyId: keyOf(name), grant: { role, stacks } });
}

async function list(
  filter: DeepPartial<RpcRequest<"ListAudit">> = {},
): Promise<readonly AuditEntry[]> {
  return (await as("root").call("ListAudit", filter)).entries;
}

/** Calls each RPC with an empty request. Most of them fail, which is recorded too. */
async function callAll(user: string, names: readonly TableRpc[]): Promise<void> {
  for (const name of names) {
    const client = as(user);
    const calling = rpcs[name].serverStreaming
      ? Array.fromAsync(client.stream(name, {}))
      : client.call(name, {});
    await calling.catch(() => undefined);
  }
}

const allRpcs = Object.keys(rpcTable) as readonly TableRpc[];

test("every RPC that changes or reveals something is recorded, unless it is listed here", async () => {
  const unlisted: Partial<Record<TableRpc, string>> = {
    AnnounceChanges: "a hint, which the changes follow",
    ApplyChanges: "its changes are listed",
    CheckChanges: "a dry run",
    CheckVariables: "a dry run",
    PlanChanges: "a dry run",
    PlanRecreation: "a dry run",
    CheckRecovery: "a dry run",
    MaskOutput: "routine",
    ResolveImage: "routine",
    RenewOneOff: "routine",
    RenewCopyLease: "routine",
    PushBlob: "CommitImage follows",
    CallEngine: "EngineApi records sessions",
    Login: "not a login without a token",
    WhoAmI: "a read",
    ListManagers: "a read",
    ListRootCertificates: "a read",
  };
  await addUser("ann");
  const names = allRpcs.filter((name) => {
    const { kind, verb } = rpcTable[name];
    return verb !== "participate" && (verb !== "read" || kind === "write");
  });
  // Logout would end the walk.
  await callAll("ann", [
    ...names.filter((name) => name !== "Logout" && !rpcs[name].clientStreaming),
    "Logout",
  ]);
  const recorded = (await list({ users: ["ann"] })).map(({ request }) => request);
  expect(recorded.sort()).toEqual(names.filter((name) => !(name in unlisted)).sort());
});

test("every refusal of an unknown key is recorded", async () => {
  await addUser("ann");
  const names = allRpcs.filter((name) => rpcTable[name].verb !== "login");
  await callAll("nobody", names);
  const entries = await list({ types: ["refusal"] });
  expect(entries.map(({ request }) => request).sort()).toEqual(names.toSorted());
  for (const entry of entries)
    expect(entry).toMatchObject({
      user: "",
      keyId: keyOf("nobody"),
      address: "192.0.2.7",
      result: "unknown-key",
    });
});

test("each change of a transaction is authorized and recorded like its own request", async () => {
  await addUser("ci", "deployer", ["shop"]);
  const { call } = as("ci");
  const create = (stack: string) => ({ createService: { spec: aStackService(stack, "web") } });
  const begin = (stack: string) => ({ event: "BEGIN", stack, digest: "1", cause: "deploy" });
  for (const request of [
    { changes: [create("shop"), create("bank")], deployment: begin("shop") },
    { changes: [{ updateNode: { nodeId: "any" } }] },
    { deployment: begin("bank") },
  ])
    await expect(call("ApplyChanges", request)).rejects.toThrow(/permission denied/);
  expect((await call("ListServices", {})).services).toEqual([]);
  await call("ApplyChanges", { deployment: begin("shop") });
  await call("ApplyChanges", { changes: [create("shop")] });
  const entries = await list({ users: ["ci"] });
  expect(entries.filter(({ result }) => result === "ok")).toMatchObject([
    { request: "CreateService", name: "shop_web", stack: "shop" },
  ]);
  expect(entries).toContainEqual(
    expect.objectContaining({ request: "UpdateNode", result: "permission-denied" }),
  );
});

test.each(["root", "ann", "ci"])(
  "the rules that refuse %s, or are overridden, are recorded",
  async (user) => {
    await addUser("ann");
    await addUser("ci", "deployer", ["shop"]);
    const { call } = as(user);
    const scaled = (replicas: number) =>
      aStackService("shop", "web", {
        replicated: { replicas },
        annotations: { labels: { "swarmkit.ts.autoscale": "min=1,max=3,cpu=50" } },
        task: { resources: { reservations: { nanoCpus: 1e8 } } },
      });
    const {
      clusters: [cluster],
    } = await as("root").call("ListClusters", {});
    const labels = { "swarmkit.ts.allow-mixed-managers": "true" };
    await as("root").call("UpdateCluster", {
      clusterId: cluster?.id ?? "",
      clusterVersion: cluster?.meta.version,
      spec: { ...cluster?.spec, annotations: { name: "default", labels } },
    });
    const serviceId = (await call("CreateService", { spec: scaled(1) })).service?.id ?? "";
    const change = { serviceId, spec: scaled(3) };
    const code = "manual-scaling";
    for (const acceptedCodes of [[], [code]]) {
      for (const name of ["CheckChanges", "PlanChanges"] as const)
        await call(name, withIntent({ changes: [{ updateService: change }] }, { acceptedCodes }));
      const serviceVersion = (await call("GetService", { serviceId })).service?.meta.version;
      const request = withIntent({ ...change, serviceVersion }, { acceptedCodes });
      await call("UpdateService", request).catch(() => undefined);
    }
    const entries = (await list({ users: [user] })).filter(({ stack }) => stack === "shop");
    expect(
      entries.map(({ fields, request, result }) => [request, result, fields[0]]).sort(),
    ).toEqual([
      ["CheckChanges", "failed-precondition", `refused:${code}`],
      ["CreateService", "ok", undefined],
      ["PlanChanges", "failed-precondition", `refused:${code}`],
      ["UpdateService", "invalid-argument", `refused:${code}`],
      ["UpdateService", "ok", `accepted:${code}`],
    ]);
  },
);

test("entries name objects and changed fields, and hold no values", async () => {
  const { paths } = swarm.first.stateDir;
  const [root, ci] = [as("root"), as("ci")];
  await root.call("CreateConfig", {
    spec: { annotations: { name: "early" }, data: Buffer.from("x") },
  });
  await list();
  expect(existsSync(paths.audit)).toBe(false);

  await addUser("ci", "deployer", ["shop"]);
  await ci.call("CreateSecret", {
    spec: {
      annotations: inStack("shop", "key", { [planted]: planted }),
      data: Buffer.from(planted),
    },
  });
  const { service } = await ci.call("CreateService", {
    spec: aStackService("shop", "web", { replicated: { replicas: 0 } }),
  });
  const serviceId = service?.id ?? "";
  const update = async (container: object, client = ci) => {
    const { service: stored } = await root.call("GetService", { serviceId });
    const spec = aStackService("shop", "web", {
      replicated: { replicas: 0 },
      annotations: { labels: { [planted]: planted } },
      task: { container },
    });
    await client.call("UpdateService", { serviceId, serviceVersion: stored?.meta.version, spec });
  };
  await update({ image: `web:${planted}`, env: [`A=${planted}`], command: [planted] });
  await expect(
    update({ mounts: [{ type: "BIND", source: `/${planted}`, target: "/a" }] }),
  ).rejects.toThrow("mounts");
  await expect(update({ image: `${planted} !` }, root)).rejects.toThrow(planted);
  await createRecord(ci, stackRecords, "shop/1", stackRecords.read(getCodec("Resource").create()));
  await expect(as("guest").call("Login", { idToken: planted })).rejects.toThrow();
  await as("guest").call("Login", {});
  const { token } = await root.call("CreateLoginLink", { name: "ci" });
  await as("browser").call("Login", { linkToken: token });
  const {
    clusters: [cluster],
  } = await root.call("ListClusters", {});
  const rotated = await root.call("UpdateCluster", {
    clusterId: cluster?.id ?? "",
    clusterVersion: cluster?.meta.version,
    spec: cluster?.spec,
    rotation: { workerJoinToken: true },
  });
  await Array.fromAsync(root.stream("SaveSnapshot", {}));
  await ci.call("RemoveService", { serviceId });
  await root.call("RevokeUser", { name: "ci" });
  await expect(ci.call("ListNodes", {})).rejects.toThrow("revoked");

  const lines = (await list()).map(({ fields, kind, name, request, result, stack, type, user }) =>
    [user, type, request, kind, name, stack, result, fields.join()].filter(Boolean).join(" "),
  );
  expect(lines.sort()).toEqual(
    [
      "root change AddUser user ci ok",
      "ci change CreateSecret secret shop_key shop ok",
      "ci change CreateService service shop_web shop ok",
      "ci change UpdateService service shop_web shop ok labels,command,env,image",
      "ci refusal UpdateService service shop_web shop permission-denied",
      "root change UpdateService service shop_web shop invalid-argument",
      "login Login id-token permission-denied",
      "root change CreateLoginLink user ci ok",
      "ci login Login link ok",
      "root change UpdateCluster cluster default ok join tokens",
      "root reveal SaveSnapshot cluster ok",
      "ci change RemoveService service shop_web shop ok",
      "root change RevokeUser user ci ok",
      "ci refusal ListNodes node revoked-key",
    ].sort(),
  );
  const files = globSync(`${paths.audit}/*/*`).map((path) => readFileSync(path, "utf8"));
  expect(files).toHaveLength(2);
  for (const value of [planted, btoa(planted), token, rotated.cluster?.rootCa.joinTokens.worker])
    expect(files.join()).not.toContain(value);
});

test("any manager merges all logs for an administrator, and names a manager that is down", async () => {
  await addUser("ann");
  await addUser("eve", "viewer");
  const [second, third] = [await swarm.join(), await swarm.join()];
  await expect(as("eve", second).call("ListAudit", {})).rejects.toMatchObject({
    code: "permission-denied",
  });
  await as("ann", third).call("CreateConfig", {
    spec: { annotations: { name: "a" }, data: Buffer.from("x") },
  });
  const read = () => as("ann", third).call("ListAudit", { users: ["ann", "eve"] });
  expect(await read()).toMatchObject({
    entries: [
      { user: "eve", request: "ListAudit", manager: second.nodeId },
      { user: "ann", request: "CreateConfig", address: "192.0.2.7", manager: swarm.first.nodeId },
    ],
    sources: [{ problem: "" }, { problem: "" }, { problem: "" }],
  });
  await second.manager.stop();
  const { entries, sources } = await read();
  expect(entries).toMatchObject([{ user: "ann" }]);
  expect(sources.filter(({ problem }) => problem !== "")).toMatchObject([
    { manager: second.nodeId },
  ]);
});

test("events, watches and revisions name their authors, which a client cannot forge", async () => {
  await addUser("ann");
  await addUser("ci", "deployer", ["shop"]);
  const [root, ann, ci] = [as("root"), as("ann"), as("ci")];
  const entries = [{ kind: "service", action: 7 }];
  const watch = ci.stream("Watch", { entries });
  const { version } = (await watch.next()).value as WatchMessage;
  const specOf = (image: string) =>
    aStackService("shop", "web", { replicated: { replicas: 0 }, task: { container: { image } } });
  const serviceId = (await ci.call("CreateService", { spec: specOf("web:1") })).service?.id ?? "";
  const read = async () => {
    const { service } = await ci.call("GetService", { serviceId });
    const records = (await listRecords(ci, revisionRecords)).map(({ record }) => record);
    if (service === undefined) throw new Error("the service is missing");
    const revisions = [...records, describeCurrent(service, records.at(-1))].filter(
      ({ number }) => number > 0,
    );
    return { service, authors: revisions.map(({ author }) => author) };
  };
  expect((await read()).authors).toEqual(["ci"]);
  for (const [index, client] of [ann, root].entries()) {
    const serviceVersion = (await read()).service.meta.version;
    await client.call("UpdateService", {
      serviceId,
      serviceVersion,
      spec: specOf(`web:${index + 2}`),
    });
  }
  expect((await read()).authors).toEqual(["ci", "ann", "root"]);
  await ann.call("RemoveService", { serviceId });
  expect(await listRecords(root, revisionRecords)).toEqual([]);

  const authors = ["ci", "ann", "root", "ann"];
  const { events } = await root.call("ListEvents", { kinds: ["service"] });
  expect(events.map(({ author }) => author).filter(Boolean)).toEqual(authors);
  for (const messages of [watch, ci.stream("Watch", { entries, resumeFrom: version })]) {
    const seen: string[] = [];
    for await (const message of messages) {
      seen.push(...message.events.map(readAuthor).filter(Boolean));
      if (seen.length === authors.length) break;
    }
    expect(seen).toEqual(authors);
  }

  const forged = { ...stackRecords.read(getCodec("Resource").create()), author: "root" };
  const resource = await createRecord(ci, stackRecords, "shop/1", forged);
  if (resource !== undefined)
    await updateRecord(ann, stackRecords, resource, { author: "eve", message: "changed" });
  expect(await listRecords(root, stackRecords)).toMatchObject([
    { record: { author: "ci", message: "changed" } },
  ]);
});

test("a deployment that is refused in its dry run is listed with its stack", async () => {
  await addUser("ci", "deployer", ["shop"]);
  const changes = [{ createdId: "new", createService: { spec: aStackService("blog", "web") } }];
  await expect(as("ci").call("CheckChanges", { changes })).rejects.toThrow("permission denied");
  expect(await list({ users: ["CI"] })).toMatchObject([{ type: "refusal", stack: "blog" }]);
});
