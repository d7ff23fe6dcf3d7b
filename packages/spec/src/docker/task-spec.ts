import type {
  NetworkAttachmentConfig,
  Placement,
  Resources,
  RestartPolicy,
  TaskSpec,
} from "@swarmkit/proto/types";
import type { TemplateFields, TemplateValue } from "../template/template-values.ts";
import { toDriver, toGenericResource } from "./common.ts";
import { toContainerSpec } from "./container-spec.ts";
import { readPluginSpec } from "./plugin-spec.ts";
import { counted, group, ifSet, integer, optionalDuration, word } from "./values.ts";

/** The runtime name for a service's task template. Tasks themselves report a runtime only for attachments. */
export function runtimeOf({ generic, attachment }: TaskSpec): string {
  if (attachment !== undefined) return "attachment";
  return generic === undefined ? "container" : generic.kind;
}

export function toTaskSpec(spec: TaskSpec, runtime: string): TemplateFields {
  const plugin = spec.generic?.kind === "plugin" ? spec.generic.payload : undefined;
  return group(
    {
      ContainerSpec: ifSet(spec.container, toContainerSpec),
      PluginSpec: ifSet(plugin, ({ value }) => readPluginSpec(value)),
      NetworkAttachmentSpec: ifSet(spec.attachment, ({ containerId }) =>
        group({ ContainerID: containerId }, { always: "all" }),
      ),
      Resources: toRequirements(spec),
      RestartPolicy: ifSet(spec.restart, toRestartPolicy),
      Placement: ifSet(spec.placement, toPlacement),
      Networks: spec.networks.map(toAttachmentConfig),
      LogDriver: toDriver(spec.logDriver),
      ForceUpdate: integer(spec, "forceUpdate"),
      Runtime: runtime,
    },
    { always: ["ForceUpdate"] },
  );
}

export function toAttachmentConfig(network: NetworkAttachmentConfig): TemplateFields {
  return group({
    Target: network.target,
    Aliases: network.aliases,
    DriverOpts: { entries: network.driverAttachmentOpts },
  });
}

/** SwarmKit stores the PID limit in the container spec, but Docker's API groups it with the resource limits. */
function toRequirements({ container, resources }: TaskSpec): TemplateValue {
  const pids = container === undefined ? 0 : integer(container, "pidsLimit");
  const hasPids = Number(pids) !== 0;
  if (resources === undefined && !hasPids) return null;
  const { limits, reservations, swapBytes, memorySwappiness } = resources ?? {};
  return group({
    Limits: limits === undefined && !hasPids ? null : group({ ...toAmounts(limits), Pids: pids }),
    Reservations: ifSet(reservations, (reserved) =>
      group({
        ...toAmounts(reserved),
        GenericResources: reserved.generic.map(toGenericResource),
      }),
    ),
    SwapBytes: ifSet(swapBytes, (value) => counted(integer(value, "value"))),
    MemorySwappiness: ifSet(memorySwappiness, (value) => counted(integer(value, "value"))),
  });
}

export function toAmounts(
  resources: Resources | undefined,
): Readonly<Record<"NanoCPUs" | "MemoryBytes", number | bigint>> {
  if (resources === undefined) return { NanoCPUs: 0, MemoryBytes: 0 };
  return {
    NanoCPUs: integer(resources, "nanoCpus"),
    MemoryBytes: integer(resources, "memoryBytes"),
  };
}

function toRestartPolicy(policy: RestartPolicy): TemplateFields {
  return group({
    Condition: word(policy.condition),
    Delay: optionalDuration(policy.delay),
    MaxAttempts: counted(integer(policy, "maxAttempts")),
    Window: optionalDuration(policy.window),
  });
}

function toPlacement(placement: Placement): TemplateFields {
  return group({
    Constraints: placement.constraints,
    Preferences: placement.preferences.flatMap(({ spread }) => {
      if (spread === undefined) return [];
      const { spreadDescriptor } = spread;
      return [group({ Spread: group({ SpreadDescriptor: spreadDescriptor }, { always: "all" }) })];
    }),
    MaxReplicas: integer(placement, "maxReplicas"),
    Platforms: placement.platforms.map(({ architecture, os }) =>
      group({ Architecture: architecture, OS: os }),
    ),
  });
}
