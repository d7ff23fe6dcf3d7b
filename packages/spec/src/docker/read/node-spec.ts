import type { DeepPartial, NodeSpec } from "@swarmkit/proto/types";
import { toNodeSpec } from "../node.ts";
import { annotationFields, availabilities, toAnnotations } from "./common.ts";
import { type SpecReader, specReader } from "./read-spec.ts";
import { convert, group, refuse, type Shape } from "./shape.ts";
import { wordOf } from "./values.ts";

const nodeFields = group("swarm.NodeSpec", {
  ...annotationFields,
  Role: wordOf(
    { worker: "WORKER", manager: "MANAGER" },
    {
      goType: "swarm.NodeRole",
      anyCase: true,
      refusal: (word) => `invalid Role: ${JSON.stringify(word)}`,
    },
  ),
  Availability: wordOf(availabilities, {
    goType: "swarm.NodeAvailability",
    anyCase: true,
    refusal: (word) => `invalid Availability: ${JSON.stringify(word)}`,
  }),
});

/** Role and availability are required, even when only labels change. */
const nodeSpec: Shape<DeepPartial<NodeSpec>> = convert(nodeFields, (given, place) => {
  if (given.Role === undefined) refuse(place, 'invalid Role: ""');
  if (given.Availability === undefined) refuse(place, 'invalid Availability: ""');
  return {
    annotations: toAnnotations(given),
    desiredRole: given.Role,
    availability: given.Availability,
  };
});

/** Reads the body of `nodes/ID/update`. */
export const readNodeSpec: SpecReader<NodeSpec> = specReader({
  shape: nodeSpec,
  write: toNodeSpec,
});
