// What Prometheus reads of a real manager.

import { getCodec, services } from "@swarmkit/proto";
import {
  currentKey,
  newBackupStatus,
  newRepository,
  repositoryRecords,
  statusRecords,
} from "@swarmkit/spec/backups";
import { Registry } from "prom-client";
import { afterAll, beforeAll, expect, test } from "vitest";
import { putRecord, removeRecord } from "../../../core/records/records.ts";
import { aService } from "../../../testing/builders.ts";
import { ControlCaller } from "../../../testing/control-caller.ts";
import { RpcClient } from "../../grpc/client/client.ts";
import { RealManagers } from "../../manager/testing/real-managers.ts";
import { Metrics } from "./metrics.ts";
import { ServiceMetrics } from "./service-metrics.ts";

const { Control } = services;
const limits = { timeoutMs: 10_000 };

const metrics = new Metrics();
let swarm: RealManagers;
let client: RpcClient;

beforeAll(async () => {
  swarm = await RealManagers.bootstrap({ meter: metrics });
  client = new RpcClient(swarm.first.socket, { kind: "local" });
});
afterAll(async () => {
  client?.close();
  await swarm.stop();
});

/** The lines of metrics whose names begin so. */
async function read(prefix: string): Promise<readonly string[]> {
  const { text } = await metrics.read();
  return text.split("\n").filter((line) => line.startsWith(prefix));
}

test("a manager exports its store's objects under SwarmKit's metric names", async () => {
  const create = getCodec("CreateConfigRequest").create;
  for (const name of ["one", "two"]) {
    const spec = { annotations: { name }, data: Uint8Array.of(1) };
    await client.call(Control.CreateConfig, create({ spec }), limits);
  }
  expect(await read("swarm_manager_leader")).toEqual(["swarm_manager_leader 1"]);
  expect(await read("swarm_manager_configs_total")).toEqual(["swarm_manager_configs_total 2"]);
  expect(await read("swarm_manager_nodes")).toEqual([
    'swarm_manager_nodes{state="unknown"} 1',
    'swarm_manager_nodes{state="down"} 0',
    'swarm_manager_nodes{state="ready"} 0',
    'swarm_manager_nodes{state="disconnected"} 0',
  ]);
  expect(await read('swarm_manager_tasks_total{state="running"}')).toEqual([
    'swarm_manager_tasks_total{state="running"} 0',
  ]);
});

test("writes and reads are timed", async () => {
  const before = await read("swarm_store_write_tx_latency_seconds_count");
  const spec = { annotations: { name: "timed" }, data: Uint8Array.of(1) };
  await client.call(Control.CreateConfig, getCodec("CreateConfigRequest").create({ spec }), limits);
  const after = await read("swarm_store_write_tx_latency_seconds_count");
  expect(toNumber(after) - toNumber(before)).toBe(1);
  await client.call(Control.ListConfigs, {}, limits);
  expect(toNumber(await read("swarm_store_read_tx_latency_seconds_count"))).toBeGreaterThan(0);
  expect(toNumber(await read("swarm_raft_transaction_latency_seconds_count"))).toBeGreaterThan(0);
});

test("calls are counted by status code", async () => {
  await expect(client.call(Control.GetTask, { taskId: "x" }, limits)).rejects.toThrow("not found");
  const labels =
    'grpc_type="unary",grpc_service="docker.swarmkit.v1.Control",grpc_method="GetTask"';
  expect(await read(`grpc_server_handled_total{${labels}`)).toEqual([
    `grpc_server_handled_total{${labels},grpc_code="NotFound"} 1`,
  ]);
  expect(await read(`grpc_server_started_total{${labels}`)).toEqual([
    `grpc_server_started_total{${labels}} 1`,
  ]);
});

test("every bounded resource exports its usage", async () => {
  const used = await read("swarm_manager_load{");
  const max = await read("swarm_manager_load_max{");
  const names = used.map((line) => /name="([^"]+)"/.exec(line)?.[1]);
  expect(names).toEqual([
    "proposals",
    "calls-without-leader",
    "watched-changes",
    "raft-messages",
    "connections",
    "connections-of-strangers",
    "control-connections",
    "agent-sessions",
    "task-statuses",
    "log-subscriptions",
    "engine-exchanges",
    "forwarded-connections",
    "usage-history-requests",
    "certificate-waiters",
  ]);
  expect(max).toContain('swarm_manager_load_max{name="agent-sessions"} 20000');
  expect(used).toContain('swarm_manager_load{name="control-connections"} 1');
});

test("the leader exports its members, and a series for each existing service except jobs", async () => {
  expect(await read("swarm_manager_members")).toEqual([
    'swarm_manager_members{state="reachable"} 1',
    'swarm_manager_members{state="unreachable"} 0',
  ]);
  const create = (name: string, mode: object) => {
    const spec = { annotations: { name }, task: { container: { image: "web" } }, ...mode };
    return client.call(
      Control.CreateService,
      getCodec("CreateServiceRequest").create({ spec }),
      limits,
    );
  };
  await create("job", { globalJob: {} });
  const { service } = await create("web", { replicated: { replicas: 2 } });
  expect(await read("swarm_service_")).toEqual([
    'swarm_service_desired_tasks{service="web"} 2',
    'swarm_service_running_tasks{service="web"} 0',
    'swarm_service_update_failed{service="web"} 0',
    'swarm_service_task_exits_total{service="web"} 0',
  ]);
  await client.call(Control.RemoveService, { serviceId: service?.id ?? "" }, limits);
  expect(await read("swarm_service_")).toEqual([]);
});

test("backups have series only for services that exist", async () => {
  const api = new ControlCaller();
  for (const name of ["good", "bad", "new", "unused"])
    api.add("service", aService({ id: name, spec: { annotations: { name } } }));
  const status = { ...newBackupStatus, schedule: "@hourly", savedAt: 4e12 };
  api.change((tx) => {
    putRecord(tx, repositoryRecords, currentKey, newRepository);
    putRecord(tx, statusRecords, "good", { ...status, serviceId: "good" });
    putRecord(tx, statusRecords, "bad", { ...status, serviceId: "bad", savedAt: 0, error: "x" });
    putRecord(tx, statusRecords, "new", { ...status, serviceId: "new", savedAt: 5000 });
    putRecord(tx, statusRecords, "removed", status);
  });
  const registry = new Registry();
  const serviceMetrics = new ServiceMetrics(registry);
  serviceMetrics.refresh(api.store.view());
  expect((await registry.metrics()).match(/^swarm_service_backup.*/gm)?.sort()).toEqual([
    'swarm_service_backup_failing{service="bad"} 1',
    'swarm_service_backup_failing{service="good"} 0',
    'swarm_service_backup_failing{service="new"} 0',
    'swarm_service_backup_timestamp_seconds{service="bad"} 0',
    'swarm_service_backup_timestamp_seconds{service="good"} 4000000000',
    'swarm_service_backup_timestamp_seconds{service="new"} 0',
  ]);

  api.change((tx) => removeRecord(tx, repositoryRecords, currentKey));
  serviceMetrics.refresh(api.store.view());
  expect(await registry.metrics()).toContain('swarm_service_backup_failing{service="good"} 1');
});

test("a node without a manager shows zeros", async () => {
  const worker = new Metrics();
  worker.showNode(() => ({ swarmId: "s1", nodeId: "n1", isManager: false }));
  const { text } = await worker.read();
  const lines = text.split("\n");
  expect(lines).toContain('swarm_node_info{swarm_id="s1",node_id="n1"} 1');
  expect(lines).toContain("swarm_node_manager 0");
  expect(lines).toContain("swarm_manager_services_total 0");
  expect(text).not.toContain("swarm_manager_load{");
  const loads = [{ name: "docker-api-connections", used: 2, max: 2048 }];
  worker.showNode(() => ({ swarmId: "s1", nodeId: "n1", isManager: false, loads }));
  expect((await worker.read()).text).toContain(
    'swarm_manager_load{name="docker-api-connections"} 2',
  );
});

function toNumber([line = ""]: readonly string[]): number {
  return Number(line.split(" ")[1]);
}

test("the leader lists and counts a problem as soon as its cause is committed", async () => {
  const code = "service-not-running";
  const count = async () => {
    const { problems } = await client.call(services.Problems.ListProblems, {}, limits);
    const [line] = await read(`swarm_problems{code="${code}",severity="warning"}`);
    return [problems.filter(({ findings }) => findings[0]?.code === code).length, line?.at(-1)];
  };
  expect(await count()).toEqual([0, "0"]);
  const task = { container: { image: "app" }, placement: { constraints: ["node.hostname==none"] } };
  const spec = { annotations: { name: "nowhere" }, task, global: {} };
  await client.call(
    Control.CreateService,
    getCodec("CreateServiceRequest").create({ spec }),
    limits,
  );
  expect(await count()).toEqual([1, "1"]);
});
