import type {
  DeepPartial,
  NetworkAttachmentConfig,
  Placement,
  RestartPolicy,
  TaskSpec,
} from "@swarmkit/proto/types";
import { driver } from "./common.ts";
import { containerSpec } from "./container-spec.ts";
import { pluginSpec } from "./plugin-spec.ts";
import { resources } from "./resources.ts";
import { convert, countZero, group, type Place, refuse, type Shape, since } from "./shape.ts";
import {
  duration,
  list,
  text,
  textMap,
  textOf,
  texts,
  uint64,
  withIntegers,
  wordOf,
} from "./values.ts";

const restartFields = group("swarm.RestartPolicy", {
  Condition: wordOf(
    { none: "NONE", "on-failure": "ON_FAILURE", any: "ANY" },
    {
      goType: "swarm.RestartPolicyCondition",
      refusal: (word) => `invalid RestartCondition: ${JSON.stringify(word)}`,
    },
  ),
  Delay: countZero(duration),
  MaxAttempts: uint64,
  Window: countZero(duration),
});

const restartPolicy: Shape<DeepPartial<RestartPolicy>> = convert(restartFields, (given) => ({
  condition: given.Condition ?? "ANY",
  delay: given.Delay,
  window: given.Window,
  ...withIntegers({ maxAttempts: given.MaxAttempts }),
}));

const placementFields = group("swarm.Placement", {
  Constraints: texts,
  Preferences: list(
    group("swarm.PlacementPreference", {
      Spread: group("swarm.SpreadOver", { SpreadDescriptor: text }),
    }),
  ),
  MaxReplicas: since(40, uint64),
  Platforms: list(group("swarm.Platform", { Architecture: text, OS: text })),
});

const placement: Shape<DeepPartial<Placement>> = convert(placementFields, (given) => ({
  constraints: given.Constraints,
  preferences: given.Preferences?.flatMap(({ Spread }) =>
    Spread === undefined ? [] : [{ spread: { spreadDescriptor: Spread.SpreadDescriptor } }],
  ),
  platforms: given.Platforms?.map(({ Architecture, OS }) => ({
    architecture: Architecture,
    os: OS,
  })),
  ...withIntegers({ maxReplicas: given.MaxReplicas }),
}));

export const networks: Shape<readonly DeepPartial<NetworkAttachmentConfig>[]> = list(
  convert(
    group("swarm.NetworkAttachmentConfig", { Target: text, Aliases: texts, DriverOpts: textMap }),
    ({ Target, Aliases, DriverOpts }) => ({
      target: Target,
      aliases: Aliases,
      driverAttachmentOpts: DriverOpts,
    }),
  ),
);

const taskFields = group("swarm.TaskSpec", {
  ContainerSpec: containerSpec,
  PluginSpec: pluginSpec,
  Resources: resources,
  RestartPolicy: restartPolicy,
  Placement: placement,
  Networks: networks,
  LogDriver: driver,
  ForceUpdate: uint64,
  Runtime: textOf("swarm.RuntimeType"),
});

export const taskSpec: Shape<DeepPartial<TaskSpec>> = convert(taskFields, (given, place) => ({
  ...toRuntime(given, given.Resources?.pidsLimit, place),
  resources: given.Resources?.requirements,
  restart: given.RestartPolicy,
  placement: given.Placement,
  networks: given.Networks,
  logDriver: given.LogDriver,
  ...withIntegers({ forceUpdate: given.ForceUpdate }),
}));

type Runtimes = Pick<DeepPartial<TaskSpec>, "container" | "generic">;

interface GivenRuntime {
  readonly Runtime?: string | undefined;
  readonly ContainerSpec?: Runtimes["container"];
  readonly PluginSpec?: Runtimes["generic"];
}

/** A request may specify only the container or plugin runtime, although a stored service may use another. */
function toRuntime(
  { Runtime: runtime = "container", ContainerSpec: container, PluginSpec: generic }: GivenRuntime,
  pidsLimit: bigint | undefined,
  place: Place,
): Runtimes {
  if (runtime !== "container" && runtime !== "plugin") {
    refuse(place, "unsupported runtime", runtime);
    return {};
  }
  const isThere = runtime === "container" ? container !== undefined : generic !== undefined;
  if (!isThere) refuse(place, "mismatched Runtime and *Spec fields", runtime);
  if (runtime === "plugin") return { generic };
  if (container === undefined) return {};
  const limit = withIntegers({ pidsLimit });
  const $exact = limit.$exact && { ...container.$exact, ...limit.$exact };
  return { container: { ...container, ...limit, ...($exact && { $exact }) } };
}
