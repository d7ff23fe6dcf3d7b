// Reads the fields that Docker API objects have in common.
import type {
  Annotations,
  DeepPartial,
  Driver,
  GenericResource,
  PortConfig,
  Topology,
} from "@swarmkit/proto/types";
import { message } from "./message.ts";
import { convert, type Field, type Shape } from "./shape.ts";
import { int64, type TextMap, text, textMap, uint32, wordOf } from "./values.ts";

/** The fields of every named spec. */
export const annotationFields: { readonly Name: Field<string>; readonly Labels: Field<TextMap> } = {
  Name: { ...text, embeddedIn: "Annotations" },
  Labels: { ...textMap, embeddedIn: "Annotations" },
};

export function toAnnotations(given: {
  readonly Name?: string | undefined;
  readonly Labels?: TextMap | undefined;
}): DeepPartial<Annotations> {
  return { name: given.Name, labels: given.Labels };
}

const driverFields = { name: text, options: textMap };
export const driver: Shape<DeepPartial<Driver>> = message("swarm.Driver", driverFields);
export const mountDriver: Shape<DeepPartial<Driver>> = message("mount.Driver", driverFields);

/** Unknown values fall back to the defaults: protocol TCP and publish mode ingress. */
export const port: Shape<DeepPartial<PortConfig>> = message("swarm.PortConfig", {
  name: text,
  protocol: wordOf(
    { tcp: "TCP", udp: "UDP", sctp: "SCTP" },
    { goType: "swarm.PortConfigProtocol", anyCase: true },
  ),
  targetPort: uint32,
  publishedPort: uint32,
  publishMode: wordOf(
    { ingress: "INGRESS", host: "HOST" },
    { goType: "swarm.PortConfigPublishMode", anyCase: true },
  ),
});

const genericResourceFields = message<DeepPartial<GenericResource>>("swarm.GenericResource", {
  namedResourceSpec: message("swarm.NamedGenericResource", { kind: text, value: text }),
  discreteResourceSpec: message("swarm.DiscreteGenericResource", { kind: text, value: int64 }),
});

export const genericResource: Shape<DeepPartial<GenericResource>> = convert(
  genericResourceFields,
  ({ namedResourceSpec, discreteResourceSpec }) =>
    discreteResourceSpec === undefined ? { namedResourceSpec } : { discreteResourceSpec },
);

export const topology: Shape<DeepPartial<Topology>> = message("volume.Topology", {
  segments: textMap,
});

export const availabilities = { active: "ACTIVE", pause: "PAUSE", drain: "DRAIN" } as const;
