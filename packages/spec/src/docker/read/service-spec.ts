import type { DeepPartial, EndpointSpec, ServiceSpec, UpdateConfig } from "@swarmkit/proto/types";
import { toWrittenSpec } from "../../local-data/kept-mounts.ts";
import { toServiceSpec } from "../service-spec.ts";
import { annotationFields, port, toAnnotations } from "./common.ts";
import { isSame } from "./is-same.ts";
import { message } from "./message.ts";
import { type SpecReader, specReader } from "./read-spec.ts";
import {
  convert,
  countZero,
  group,
  type Place,
  refuse,
  type Shape,
  since,
  until,
} from "./shape.ts";
import { networks, taskSpec } from "./task-spec.ts";
import { duration, list, ratio, uint64, withIntegers, wordOf } from "./values.ts";

const updateConfig: Shape<DeepPartial<UpdateConfig>> = message("swarm.UpdateConfig", {
  parallelism: uint64,
  delay: duration,
  failureAction: wordOf(
    { pause: "PAUSE", continue: "CONTINUE", rollback: "ROLLBACK" },
    {
      goType: "swarm.FailureAction",
      refusal: (word) => `unrecognized update failure action ${word}`,
    },
  ),
  monitor: duration,
  maxFailureRatio: ratio,
  order: wordOf(
    { "stop-first": "STOP_FIRST", "start-first": "START_FIRST" },
    { goType: "swarm.UpdateOrder", refusal: (word) => `unrecognized update order ${word}` },
  ),
});

const endpointSpec = message<DeepPartial<EndpointSpec>>("swarm.EndpointSpec", {
  mode: wordOf(
    { vip: "VIP", dnsrr: "DNSRR" },
    {
      goType: "swarm.ResolutionMode",
      refusal: (word) => `invalid resolution mode: ${JSON.stringify(word)}`,
    },
  ),
  ports: list(port),
});

type Modes = Pick<
  DeepPartial<ServiceSpec>,
  "replicated" | "global" | "replicatedJob" | "globalJob"
>;

const modeFields = group("swarm.ServiceMode", {
  Replicated: group("swarm.ReplicatedService", { Replicas: countZero(uint64) }),
  Global: group("swarm.GlobalService", {}),
  ReplicatedJob: since(
    41,
    group("swarm.ReplicatedJob", {
      MaxConcurrent: countZero(uint64),
      TotalCompletions: countZero(uint64),
    }),
  ),
  GlobalJob: since(41, group("swarm.GlobalJob", {})),
});

const oneReplica: Modes = { replicated: { replicas: 1 } };

const mode: Shape<Modes> = convert(modeFields, (given, place) => {
  const { Replicated, Global, ReplicatedJob, GlobalJob } = given;
  if (Object.values(given).filter((one) => one !== undefined).length > 1) {
    refuse(place, "must specify only one service mode");
  }
  if (Global !== undefined) return { global: {} };
  if (GlobalJob !== undefined) return { globalJob: {} };
  if (ReplicatedJob !== undefined) {
    const { MaxConcurrent: maxConcurrent = 1n, TotalCompletions } = ReplicatedJob;
    const totalCompletions = TotalCompletions ?? maxConcurrent;
    return { replicatedJob: withIntegers({ maxConcurrent, totalCompletions }) };
  }
  if (Replicated?.Replicas === undefined) return oneReplica;
  return { replicated: withIntegers({ replicas: Replicated.Replicas }) };
});

const serviceFields = group("swarm.ServiceSpec", {
  ...annotationFields,
  TaskTemplate: taskSpec,
  Mode: mode,
  UpdateConfig: updateConfig,
  RollbackConfig: updateConfig,
  // The legacy location of the networks, before they moved to the task template.
  Networks: until(44, networks),
  EndpointSpec: endpointSpec,
});

const serviceSpec: Shape<DeepPartial<ServiceSpec>> = convert(serviceFields, (given, place) => {
  const task = given.TaskTemplate ?? taskSpec.read({}, place);
  return {
    annotations: toAnnotations(given),
    task: { ...task, networks: task?.networks ?? given.Networks },
    ...toMode(given.Mode ?? oneReplica, task?.generic !== undefined, place),
    update: given.UpdateConfig,
    rollback: given.RollbackConfig,
    endpoint: given.EndpointSpec,
  };
});

/** Plugin services are always global, whether or not the request says so. */
function toMode(given: Modes, isPlugin: boolean, place: Place): Modes {
  if (!isPlugin) return given;
  if (given !== oneReplica && given.replicated !== undefined) {
    refuse(place, "plugins must not use replicated mode");
  }
  return { global: {} };
}

/**
 * Reads the body of `services/create` and `services/ID/update`. Networks may still be names, and a new service may be
 * unnamed.
 */
export const readServiceSpec: SpecReader<ServiceSpec> = specReader({
  shape: serviceSpec,
  write: toServiceSpec,
  // Legacy services store networks outside the task template. Move them on change, so that no stale entry remains.
  adjust: (whole, posted, shown) => {
    // The leader adds its mounts again.
    const stored = toWrittenSpec(whole);
    const isUnchanged = isSame(posted.task?.networks, shown.task?.networks);
    if (isUnchanged || stored.networks.length === 0) return stored;
    const { networks: old, task } = stored;
    const moved = task.networks.length === 0 ? old : task.networks;
    return { ...stored, networks: [], task: { ...task, networks: moved } };
  },
});
