// The `deploy` section, which controls how a service runs in a swarm.
import { type Pairs, pairs } from "../shape/dictionary.ts";
import { list, texts } from "../shape/list.ts";
import { record } from "../shape/record.ts";
import { bytes, choice, count, cpus, decimal, duration, text } from "../shape/scalars.ts";
import type { Shape } from "../shape/shape.ts";
import { type DeviceRequest, deviceRequests } from "./devices.ts";

export interface ComposeDeploy {
  readonly mode?: "replicated" | "global" | "replicated-job" | "global-job";
  readonly replicas?: number;
  readonly labels?: Pairs;
  readonly update_config?: ComposeRollout;
  readonly rollback_config?: ComposeRollout;
  readonly resources?: ComposeResources;
  readonly restart_policy?: ComposeRestartPolicy;
  readonly placement?: ComposePlacement;
  readonly endpoint_mode?: "vip" | "dnsrr";
}

export interface ComposeRollout {
  readonly parallelism?: number;
  readonly delay?: string;
  readonly failure_action?: "pause" | "continue" | "rollback";
  readonly monitor?: string;
  readonly max_failure_ratio?: number;
  readonly order?: "stop-first" | "start-first";
}

export interface ComposeResources {
  readonly limits?: ComposeLimits;
  readonly reservations?: ComposeReservations;
}

export interface ComposeLimits {
  readonly cpus?: number;
  readonly memory?: string;
  readonly pids?: number;
}

export interface ComposeReservations {
  readonly cpus?: number;
  readonly memory?: string;
  readonly devices?: readonly DeviceRequest[];
  readonly generic_resources?: readonly GenericResource[];
}

export interface GenericResource {
  readonly discrete_resource_spec?: { readonly kind?: string; readonly value?: number };
}

export interface ComposeRestartPolicy {
  readonly condition?: "any" | "on-failure" | "none" | "always" | "unless-stopped";
  readonly delay?: string;
  readonly max_attempts?: number;
  readonly window?: string;
}

export interface ComposePlacement {
  readonly constraints?: readonly string[];
  readonly preferences?: readonly { readonly spread?: string }[];
  readonly max_replicas_per_node?: number;
}

const rollout: Shape<ComposeRollout> = record<ComposeRollout>({
  parallelism: count,
  delay: duration,
  failure_action: choice("pause", "continue", "rollback"),
  monitor: duration,
  max_failure_ratio: decimal,
  order: choice("stop-first", "start-first"),
});

const genericResource: Shape<GenericResource> = record<GenericResource>({
  discrete_resource_spec: record<NonNullable<GenericResource["discrete_resource_spec"]>>({
    kind: text,
    value: count,
  }),
});

const resources: Shape<ComposeResources> = record<ComposeResources>({
  limits: record<ComposeLimits>({ cpus, memory: bytes, pids: count }),
  reservations: record<ComposeReservations>({
    cpus,
    memory: bytes,
    devices: deviceRequests,
    generic_resources: list(genericResource),
  }),
});

export const deploy: Shape<ComposeDeploy> = record<ComposeDeploy>({
  mode: choice("replicated", "global", "replicated-job", "global-job"),
  replicas: count,
  labels: pairs,
  update_config: rollout,
  rollback_config: rollout,
  resources,
  restart_policy: record<ComposeRestartPolicy>({
    condition: choice("any", "on-failure", "none", "always", "unless-stopped"),
    delay: duration,
    max_attempts: count,
    window: duration,
  }),
  placement: record<ComposePlacement>({
    constraints: texts,
    preferences: list(record<{ readonly spread?: string }>({ spread: text })),
    max_replicas_per_node: count,
  }),
  endpoint_mode: choice("vip", "dnsrr"),
});
