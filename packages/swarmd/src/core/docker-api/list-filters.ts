// Translates Docker API filters to Control API filters. Filters without an equivalent are applied to the results
// afterward.
import type {
  ListNodesRequestFilters,
  ListSecretsRequestFilters,
  ListServicesRequestFilters,
  ListTasksRequestFilters,
  NodeRole,
} from "@swarmkit/proto/types";
import { taskStates } from "@swarmkit/spec";
import { type Outcome, refuse, succeed } from "../lib/outcome.ts";
import { type Filters, readLabels } from "./filters.ts";

export const filterKeys = {
  services: ["name", "id", "label", "mode", "runtime"],
  nodes: ["name", "id", "label", "node.label", "role", "membership"],
  tasks: ["name", "id", "label", "service", "node", "desired-state", "_up-to-date", "runtime"],
  data: ["name", "names", "id", "label"],
} as const;

/** Names and IDs are matched by prefix. */
function toCommon(
  filters: Filters,
): Pick<ListServicesRequestFilters, "namePrefixes" | "idPrefixes" | "labels"> {
  return {
    namePrefixes: filters.get("name") ?? [],
    idPrefixes: filters.get("id") ?? [],
    labels: readLabels(filters),
  };
}

export function toServiceFilters(filters: Filters): Partial<ListServicesRequestFilters> {
  return { ...toCommon(filters), runtimes: filters.get("runtime") ?? ["container"] };
}

export function toDataFilters(filters: Filters): Partial<ListSecretsRequestFilters> {
  return { ...toCommon(filters), names: filters.get("names") ?? [] };
}

const roles: ReadonlyMap<string, NodeRole> = new Map([
  ["worker", "WORKER"],
  ["manager", "MANAGER"],
]);
const memberships = new Map([
  ["accepted", "ACCEPTED"],
  ["pending", "PENDING"],
] as const);

export function toNodeFilters(filters: Filters): Outcome<Partial<ListNodesRequestFilters>> {
  const role = readWords(filters, "role", roles);
  if (!role.ok) return role;
  const membership = readWords(filters, "membership", memberships);
  if (!membership.ok) return membership;
  return succeed({
    ...toCommon(filters),
    nodeLabels: readLabels(filters, "node.label"),
    roles: role.value,
    memberships: membership.value,
  });
}

const statesByWord = new Map(taskStates.map((state) => [state.toLowerCase(), state]));

/** The `service` and `node` filters must already be resolved to IDs. */
export function toTaskFilters(filters: Filters): Outcome<Partial<ListTasksRequestFilters>> {
  const states = readWords(filters, "desired-state", statesByWord);
  if (!states.ok) return states;
  return succeed({
    ...toCommon(filters),
    serviceIds: filters.get("service") ?? [],
    nodeIds: filters.get("node") ?? [],
    desiredStates: states.value,
    upToDate: filters.has("_up-to-date"),
    runtimes: filters.get("runtime") ?? ["container"],
  });
}

/** Docker reports an unknown value as a server error, and clients expect the same here. */
function readWords<Value>(
  filters: Filters,
  key: string,
  values: ReadonlyMap<string, Value>,
): Outcome<readonly Value[]> {
  const found: Value[] = [];
  for (const word of filters.get(key) ?? []) {
    const value = values.get(word);
    if (value === undefined) return refuse("unknown", `Invalid ${key} filter: '${word}'`);
    found.push(value);
  }
  return succeed(found);
}
