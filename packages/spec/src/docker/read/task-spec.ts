import { getCodec } from "@swarmkit/proto";
import type {
  DeepPartial,
  GenericRuntimeSpec,
  NetworkAttachmentConfig,
  Placement,
  RestartPolicy,
  TaskSpec,
} from "@swarmkit/proto/types";
import { driver } from "./common.ts";
import { containerSpec } from "./container-spec.ts";
import { message, named } from "./message.ts";
import { resources } from "./resources.ts";
import { convert, countZero, group, type Place, refuse, type Shape, since } from "./shape.ts";
import {
  duration,
  flag,
  list,
  text,
  textMap,
  textOf,
  texts,
  uint64,
  withIntegers,
  wordOf,
} from "./values.ts";

const pluginFields = group("swarm.RuntimeSpec", {
  name: text,
  remote: text,
  privileges: list(
    group("swarm.RuntimePrivilege", { name: text, description: text, value: texts }),
    "[]*swarm.RuntimePrivilege",
  ),
  disabled: flag,
  env: texts,
});

/** Encodes the spec of a Docker plugin service, which SwarmKit carries as opaque bytes. */
const pluginSpec: Shape<DeepPartial<GenericRuntimeSpec>> = convert(pluginFields, (given) => {
  const codec = getCodec("PluginSpec");
  const value = codec.encode(codec.create(given));
  return { kind: "plugin", payload: { typeUrl: "types.docker.com/RuntimePlugin", value } };
});

const restartFields = message<DeepPartial<RestartPolicy>>("swarm.RestartPolicy", {
  condition: wordOf(
    { none: "NONE", "on-failure": "ON_FAILURE", any: "ANY" },
    {
      goType: "swarm.RestartPolicyCondition",
      refusal: (word) => `invalid RestartCondition: ${JSON.stringify(word)}`,
    },
  ),
  delay: countZero(duration),
  maxAttempts: uint64,
  window: countZero(duration),
});

const restartPolicy = convert(restartFields, (given) => ({
  ...given,
  condition: given.condition ?? "ANY",
}));

const placementFields = message<DeepPartial<Placement>>("swarm.Placement", {
  constraints: texts,
  preferences: list(
    message("swarm.PlacementPreference", {
      spread: message("swarm.SpreadOver", { spreadDescriptor: text }),
    }),
  ),
  maxReplicas: since(40, uint64),
  platforms: list(message("swarm.Platform", { architecture: text, os: named("OS", text) })),
});

const placement = convert(placementFields, (given) => ({
  ...given,
  preferences: given.preferences?.filter(({ spread }) => spread !== undefined),
}));

export const networks: Shape<readonly DeepPartial<NetworkAttachmentConfig>[]> = list(
  message("swarm.NetworkAttachmentConfig", {
    target: text,
    aliases: texts,
    driverAttachmentOpts: named("DriverOpts", textMap),
  }),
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
