import { getCodec } from "@swarmkit/proto";
import type { CarriedEndpoint, EncryptionKey, TaskState } from "@swarmkit/proto/types";
import { expect, test } from "vitest";
import { reportRoundMs } from "../../../core/network/dead-tasks.ts";
import { aTask } from "../../../testing/builders.ts";
import {
  aCarriedNetwork,
  aMapOf,
  aNodePlace,
  aTaskPlace,
} from "../../../testing/endpoint-world.ts";
import { ManualClock } from "../../../testing/manual-clock.ts";
import { isResponse } from "../../dns/dns-message.ts";
import { DeadTaskReports } from "./dead-task-reports.ts";

function toKeys(...numbers: readonly number[]): EncryptionKey[] {
  return numbers.map((number) => ({
    subsystem: "networking:gossip",
    algorithm: "AES_128_GCM",
    key: new Uint8Array(16).fill(number),
    lamportTime: String(number),
  }));
}

const tasks = ["n1", "n2"].map((nodeId, n) => aTaskPlace({ taskId: `t${n + 1}`, nodeId }));

/** The nodes n1 and n2, which have lost their leader. */
function connect(others: readonly CarriedEndpoint[] = []) {
  const clock = new ManualClock();
  const wire = { isOpen: true, sent: [] as { address: string; message: Buffer }[] };
  const places = [aNodePlace("n1", "10.0.1.1/24"), aNodePlace("n2", "10.0.1.2/24")];
  const toNode = (nodeId: string) => {
    const endpoints = [...places, ...tasks, ...others];
    const map = aMapOf({ networks: [aCarriedNetwork()], endpoints });
    let routed = "";
    const rerouted = (): void => {
      routed = String(map.backendsOf("x1", "s1").map(({ taskId }) => taskId));
    };
    const send = (_: string, address: string, bytes: Uint8Array): void => {
      const message = Buffer.from(bytes);
      wire.sent.push({ address, message });
      if (wire.isOpen) byAddress.get(address)?.reports.hear(message);
    };
    const reports = new DeadTaskReports({ clock, map, send, rerouted });
    reports.configure(nodeId);
    reports.follow(toKeys(1, 2, 3));
    reports.follow(undefined);
    rerouted();
    return {
      reports,
      routed: () => routed,
      set: (id: string, state: TaskState) => reports.taskChanged(aTask({ id, status: { state } })),
      tell(endpoint: CarriedEndpoint): void {
        map.take({ ...noChange, endpoints: [endpoint] });
        rerouted();
      },
    };
  };
  const [one, two] = [toNode("n1"), toNode("n2")];
  const byAddress = new Map([one, two].map((node, n) => [`10.0.1.${n + 1}`, node]));
  return { clock, wire, one, two };
}

const noChange = getCodec("EndpointsMessage").create({});

test("both nodes avoid a dead task, and use it again when it is back, despite lost reports", () => {
  const { clock, one, two, wire } = connect();
  one.set("t1", "FAILED");
  expect(one.routed()).toBe("t2");
  clock.advance(reportRoundMs);
  expect(two.routed()).toBe("t2");
  wire.isOpen = false;
  one.set("t1", "RUNNING");
  clock.advance(60_000);
  expect([one.routed(), two.routed()]).toEqual(["t1,t2", "t2"]);
  wire.isOpen = true;
  clock.advance(reportRoundMs);
  expect(two.routed()).toBe("t1,t2");
});

test("a service's last backends stay in use", () => {
  const { clock, one, two } = connect();
  one.set("t1", "FAILED");
  two.set("t2", "FAILED");
  clock.advance(reportRoundMs);
  expect([one.routed(), two.routed()]).toEqual(["t1,t2", "t1,t2"]);
});

test("a report outlasts its sender until there is a leader", () => {
  const { clock, one, two } = connect();
  one.set("t1", "FAILED");
  clock.advance(reportRoundMs);
  one.reports.stop();
  clock.advance(60_000);
  expect(two.routed()).toBe("t2");
  two.reports.follow(toKeys(1, 2, 3));
  clock.advance(reportRoundMs);
  expect([two.routed(), clock.nextTimer()]).toEqual(["t1,t2", undefined]);
});

test("nothing is sent if a leader withdraws the task", () => {
  const { clock, one, wire } = connect();
  one.set("t1", "FAILED");
  one.tell(aTaskPlace({ taskId: "t1", nodeId: "n1", state: "DRAINING" }));
  clock.advance(reportRoundMs);
  expect([wire.sent, clock.nextTimer()]).toEqual([[], undefined]);
});

test("a report counts only unaltered and with one of the swarm's keys", () => {
  const { clock, one, two, wire } = connect();
  wire.isOpen = false;
  one.set("t1", "FAILED");
  clock.advance(reportRoundMs);
  const message = wire.sent[0]?.message ?? Buffer.alloc(0);
  two.reports.hear(Buffer.concat([message, Buffer.from(" ")]));
  for (const length of [0, 16, 47, 48]) two.reports.hear(message.subarray(0, length));
  two.reports.follow(toKeys(4, 5, 6));
  two.reports.hear(message);
  expect(two.routed()).toBe("t1,t2");
  // One node has seen a rotation that the other has missed.
  two.reports.follow(toKeys(2, 3, 4));
  two.reports.hear(message);
  expect(two.routed()).toBe("t2");
});

test("reports are bounded, reach every swarmd node in turn, and look like DNS responses", () => {
  const ids = Array.from({ length: 500 }, (_, n) => String(n).padStart(25, "x"));
  const peers = Array.from({ length: 50 }, (_, n) => aNodePlace(`p${n}`, `10.0.2.${n}/16`));
  const docker = { ...aNodePlace("docker", "10.0.3.1/16"), byGossip: true };
  const crowd = ids.map((taskId) => aTaskPlace({ taskId, nodeId: "n1" }));
  const { clock, one, two, wire } = connect([...crowd, ...peers, docker]);
  for (const id of ids) one.set(id, "SHUTDOWN");
  clock.advance(5 * reportRoundMs);
  expect(two.routed()).toBe("t1,t2");
  expect(wire.sent).toHaveLength(1000);
  expect(new Set(wire.sent.map(({ address }) => address)).size).toBe(51);
  expect(wire.sent.every(({ message }) => message.length < 1100 && isResponse(message))).toBe(true);
});
