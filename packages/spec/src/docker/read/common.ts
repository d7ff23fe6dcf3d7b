// Reads the fields that Docker API objects have in common.
import type {
  Annotations,
  DeepPartial,
  Driver,
  GenericResource,
  PortConfig,
  Topology,
} from "@swarmkit/proto/types";
import { convert, type Field, group, type Shape } from "./shape.ts";
import { int64, type TextMap, text, textMap, uint32, withIntegers, wordOf } from "./values.ts";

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

function driverOf(goType: string): Shape<DeepPartial<Driver>> {
  return convert(group(goType, { Name: text, Options: textMap }), ({ Name, Options }) => ({
    name: Name,
    options: Options,
  }));
}

export const driver: Shape<DeepPartial<Driver>> = driverOf("swarm.Driver");
export const mountDriver: Shape<DeepPartial<Driver>> = driverOf("mount.Driver");

const portFields = group("swarm.PortConfig", {
  Name: text,
  Protocol: wordOf(
    { tcp: "TCP", udp: "UDP", sctp: "SCTP" },
    { goType: "swarm.PortConfigProtocol", anyCase: true },
  ),
  TargetPort: uint32,
  PublishedPort: uint32,
  PublishMode: wordOf(
    { ingress: "INGRESS", host: "HOST" },
    { goType: "swarm.PortConfigPublishMode", anyCase: true },
  ),
});

/** Unknown values fall back to the defaults: protocol TCP and publish mode ingress. */
export const port: Shape<DeepPartial<PortConfig>> = convert(portFields, (given) => ({
  name: given.Name,
  protocol: given.Protocol,
  targetPort: given.TargetPort,
  publishedPort: given.PublishedPort,
  publishMode: given.PublishMode,
}));

const genericResourceFields = group("swarm.GenericResource", {
  NamedResourceSpec: group("swarm.NamedGenericResource", { Kind: text, Value: text }),
  DiscreteResourceSpec: group("swarm.DiscreteGenericResource", { Kind: text, Value: int64 }),
});

export const genericResource: Shape<DeepPartial<GenericResource>> = convert(
  genericResourceFields,
  ({ NamedResourceSpec: named, DiscreteResourceSpec: discrete }) => {
    if (discrete !== undefined) {
      const { Kind: kind, Value: value } = discrete;
      return { discreteResourceSpec: { kind, ...withIntegers({ value }) } };
    }
    return { namedResourceSpec: named && { kind: named.Kind, value: named.Value } };
  },
);

export const topology: Shape<DeepPartial<Topology>> = convert(
  group("volume.Topology", { Segments: textMap }),
  ({ Segments }) => ({ segments: Segments }),
);

export const availabilities = { active: "ACTIVE", pause: "PAUSE", drain: "DRAIN" } as const;
