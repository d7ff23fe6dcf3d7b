import type { DeepPartial, ResourceRequirements, Resources } from "@swarmkit/proto/types";
import { genericResource } from "./common.ts";
import { convert, countZero, group, refuse, type Shape, since } from "./shape.ts";
import { int64, list, withIntegers } from "./values.ts";

/** The PID limit is returned separately, because SwarmKit stores it in the container spec. */
export interface GivenResources {
  readonly requirements: DeepPartial<ResourceRequirements>;
  readonly pidsLimit: bigint | undefined;
}

const resourceFields = group("swarm.ResourceRequirements", {
  Limits: group("swarm.Limit", { NanoCPUs: int64, MemoryBytes: int64, Pids: since(41, int64) }),
  Reservations: group("swarm.Resources", {
    NanoCPUs: int64,
    MemoryBytes: int64,
    GenericResources: list(genericResource),
  }),
  SwapBytes: since(52, countZero(int64)),
  MemorySwappiness: since(52, countZero(int64)),
});

export const resources: Shape<GivenResources> = convert(resourceFields, (given, place) => {
  const { Limits: limits, Reservations: reservations, SwapBytes, MemorySwappiness } = given;
  if (SwapBytes !== undefined && limits?.MemoryBytes === undefined) {
    refuse(place, "memory swap provided, but no memory-limit was set", String(SwapBytes));
  }
  const requirements = {
    limits: limits && toAmounts(limits.NanoCPUs, limits.MemoryBytes),
    reservations: reservations && {
      ...toAmounts(reservations.NanoCPUs, reservations.MemoryBytes),
      generic: reservations.GenericResources,
    },
    swapBytes: toValue(SwapBytes),
    memorySwappiness: toValue(MemorySwappiness),
  };
  return { requirements, pidsLimit: limits?.Pids };
});

function toAmounts(
  nanoCpus: bigint | undefined,
  memoryBytes: bigint | undefined,
): DeepPartial<Resources> {
  return withIntegers({ nanoCpus, memoryBytes });
}

function toValue(value: bigint | undefined): { readonly value?: number } | undefined {
  return value === undefined ? undefined : withIntegers({ value });
}
