// What a new task must show before it gets the traffic of a task that is still serving. The leader writes this on the
// task, and its node keeps the task STARTING until then, as for a health check.

import type { ServiceSpec, Task, TaskSpec } from "@swarmkit/proto/types";
import { publishedPortKey } from "../checks/endpoint-spec.ts";
import { routesOf } from "../gateway/routes.ts";
import { readLabel, taskMarkers } from "../labels.ts";
import { routeKey } from "../policies/routes-type.ts";

/** The status message of a running task whose node has checked its proof. Earlier releases and Docker ignore the proof. */
export const provedMessage = "started and verified";

/** Bounds the label and the probes of a service that publishes a range. */
export const proofPortsMax = 8;

export interface Proof {
  /** How long the task must stay up. */
  readonly periodMs: number;
  /** TCP ports. The new task must accept connections on the first if the old task does on the second. */
  readonly ports: readonly (readonly [own: number, old: number])[];
  /** The old task's IP addresses. */
  readonly peers: readonly string[];
}

export function readProof({ annotations }: Task): Proof | undefined {
  const text = readLabel(annotations.labels, taskMarkers.proof);
  return text === undefined ? undefined : JSON.parse(text);
}

export function listAddresses({ networks }: Task): readonly string[] {
  return networks.flatMap(({ addresses }) => addresses.map((it) => it.replace(/\/.*/, "")));
}

/** Pairs the target ports that serve the same route or published port in both versions. */
export function pairPorts(spec: ServiceSpec, previous: ServiceSpec | undefined): Proof["ports"] {
  const old = new Map(previous && listTargets(previous));
  const pairs = listTargets(spec).map(([key, port]) => [port, old.get(key) ?? port] as const);
  return [...new Map(pairs.map((pair) => [pair.join(), pair])).values()].slice(0, proofPortsMax);
}

/** Only a node knows whether the image has a health check. */
export function statesHealthCheck({ container }: TaskSpec): boolean {
  return (container?.healthcheck?.test[0] ?? "NONE") !== "NONE";
}

function listTargets(spec: ServiceSpec): readonly (readonly [key: string, port: number])[] {
  const published = (spec.endpoint?.ports ?? [])
    .filter(({ protocol, publishMode }) => protocol === "TCP" && publishMode === "INGRESS")
    // Ports that the swarm assigns all have the number 0.
    .map(
      (it) =>
        [it.publishedPort ? publishedPortKey(it) : `${it.targetPort}`, it.targetPort] as const,
    );
  return [...routesOf(spec).map((it) => [routeKey(it), it.port] as const), ...published];
}
