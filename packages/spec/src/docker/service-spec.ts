import type { EndpointSpec, ServiceSpec } from "@swarmkit/proto/types";
import { type StatedConfig, toStatedConfigs } from "../releases/update-rules.ts";
import type { TemplateFields } from "../template/template-values.ts";
import { toAnnotations, toPort } from "./common.ts";
import { runtimeOf, toAttachmentConfig, toTaskSpec } from "./task-spec.ts";
import { counted, duration, group, ifSet, integer, word } from "./values.ts";

/** The first API version that returns a service's networks only in the task template. */
const taskNetworksOnlySince = 25;

export function toServiceSpec(
  spec: ServiceSpec,
  apiVersion: number = taskNetworksOnlySince,
): TemplateFields {
  // Legacy services store networks outside the task template.
  const networks = spec.task.networks.length === 0 ? spec.networks : spec.task.networks;
  const { update, rollback } = toStatedConfigs(spec);
  return group(
    {
      Annotations: toAnnotations(spec.annotations),
      TaskTemplate: toTaskSpec({ ...spec.task, networks }, runtimeOf(spec.task)),
      Mode: toMode(spec),
      UpdateConfig: ifSet(update, toUpdateConfig),
      RollbackConfig: ifSet(rollback, toUpdateConfig),
      Networks: apiVersion < taskNetworksOnlySince ? networks.map(toAttachmentConfig) : [],
      EndpointSpec: ifSet(spec.endpoint, toEndpointSpec),
    },
    { embeds: ["Annotations"] },
  );
}

function toMode({ replicated, global, replicatedJob, globalJob }: ServiceSpec): TemplateFields {
  return group({
    Replicated: ifSet(replicated, (mode) =>
      group({ Replicas: counted(integer(mode, "replicas")) }),
    ),
    Global: ifSet(global, () => group({})),
    ReplicatedJob: ifSet(replicatedJob, (mode) =>
      group({
        MaxConcurrent: counted(integer(mode, "maxConcurrent")),
        TotalCompletions: counted(integer(mode, "totalCompletions")),
      }),
    ),
    GlobalJob: ifSet(globalJob, () => group({})),
  });
}

function toUpdateConfig(config: StatedConfig): TemplateFields {
  return group(
    {
      Parallelism: integer(config, "parallelism"),
      Delay: duration(config.delay),
      FailureAction: word(config.failureAction ?? ""),
      Monitor: duration(config.monitor ?? { seconds: 0, nanos: 0 }),
      MaxFailureRatio: shorten(config.maxFailureRatio),
      Order: word(config.order ?? ""),
    },
    { always: ["Parallelism", "MaxFailureRatio", "Order"] },
  );
}

/** Returns the shortest decimal that represents a 32-bit float: 0.1 rather than 0.10000000149011612. */
function shorten(value: number): number {
  for (let digits = 1; digits < 9; digits += 1) {
    const short = Number(value.toPrecision(digits));
    if (Math.fround(short) === value) return short;
  }
  return value;
}

export function toEndpointSpec({ mode, ports }: EndpointSpec): TemplateFields {
  return group({ Mode: word(mode), Ports: ports.map(toPort) });
}
