// Builders for test objects, with a fixed current time.
import type {
  DeepPartial,
  EngineDescription,
  Node,
  Service,
  Task,
  Timestamp,
} from "@swarmkit/proto/types";
import { reportedLabels } from "@swarmkit/spec/labels";
import { leaderFeatures } from "@swarmkit/spec/policies";

/** The current time in tests: 2026-03-01T12:00:00Z. */
export const testNowMs: number = Date.UTC(2026, 2, 1, 12);

/** Returns the timestamp that is `seconds` before `testNowMs`. */
export function secondsAgo(seconds: number): Timestamp {
  return { seconds: testNowMs / 1000 - seconds, nanos: 0 };
}

export function aNode(hostname: string, parts: DeepPartial<Node> = {}): DeepPartial<Node> {
  return {
    id: `node${hostname}id`,
    meta: { version: { index: 7 } },
    spec: { membership: "ACCEPTED", availability: "ACTIVE" },
    description: { hostname },
    status: { state: "READY", addr: "10.0.0.1" },
    ...parts,
  };
}

/** The engine of a node that supports the policies and can copy volumes. */
export function statefulEngine(engineVersion = ""): DeepPartial<EngineDescription> {
  return {
    engineVersion,
    labels: { [reportedLabels.features]: leaderFeatures.join(",") },
  };
}

export function aService(name: string, parts: DeepPartial<Service> = {}): DeepPartial<Service> {
  return {
    id: `service${name}id`,
    meta: { version: { index: 11 } },
    spec: {
      annotations: { name },
      task: { container: { image: "busybox:1.36" } },
      replicated: { replicas: 2 },
    },
    ...parts,
  };
}

/** A running task of `aService(service)` on `aNode("a")`. */
export function aTask(
  service: string,
  slot: number,
  parts: DeepPartial<Task> = {},
): DeepPartial<Task> {
  return {
    id: `task${service}${slot}`,
    meta: { version: { index: 13 }, createdAt: secondsAgo(300) },
    annotations: { name: `${service}.${slot}.task${service}${slot}` },
    serviceAnnotations: { name: service },
    serviceId: `service${service}id`,
    slot,
    nodeId: "nodeaid",
    spec: { container: { image: "busybox:1.36" } },
    status: { state: "RUNNING", timestamp: secondsAgo(180), message: "started" },
    desiredState: "RUNNING",
    ...parts,
  };
}
