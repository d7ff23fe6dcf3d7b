// Service listing for the Lists API (see packages/proto/proto/extension/v1/lists.proto).
import type { Service } from "@swarmkit/proto/types";
import { compareText } from "@swarmkit/spec";
import type { ReadView } from "../store/types.ts";
import { pageMax } from "./task-lists.ts";

/** Yields pages of services, sorted by name. */
export function* listServicesInOrder(
  view: ReadView,
): Generator<readonly Service[], void, undefined> {
  const services = view
    .find("service", { by: "all" })
    .toSorted((left, right) => compareText(nameOf(left), nameOf(right)));
  for (let from = 0; from < services.length; from += pageMax) {
    yield services.slice(from, from + pageMax);
  }
}

function nameOf({ spec }: Service): string {
  return spec.annotations.name;
}
