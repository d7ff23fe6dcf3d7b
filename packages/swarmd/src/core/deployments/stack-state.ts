// The handler of GetStackState. It runs the handlers of other RPCs on one view, each under its own access rules, so it
// needs no rules that could differ from theirs.

import type {
  GetStackStateRequest,
  GetStackStateResponse,
  ListTasksRequestFilters,
} from "@swarmkit/proto/types";
import { stackOf } from "@swarmkit/spec/stack";
import type { ResourceType } from "../access/action.ts";
import type { Gzip } from "../access/scope.ts";
import { withAccessRules } from "../access/with-access-rules.ts";
import { listClusters } from "../control/clusters.ts";
import type { RequestContext } from "../control/context.ts";
import { listNetworks } from "../control/networks.ts";
import { listNodes } from "../control/nodes.ts";
import { listResources } from "../control/resources.ts";
import { listConfigs, listSecrets } from "../control/secrets-and-configs.ts";
import { listServices } from "../control/services.ts";
import { listTasks } from "../control/tasks.ts";
import { listVolumes } from "../control/volumes.ts";
import { type Outcome, type Refusal, refuse, succeed } from "../lib/outcome.ts";
import type { ReadView } from "../store/types.ts";
import { getProject } from "./project-files.ts";

/** A filter may scan every record. */
const recordFiltersMax = 16;

type PartRpc =
  | "GetProject"
  | `List${"Clusters" | "Configs" | "Networks" | "Nodes" | "Resources" | "Secrets" | "Services" | "Tasks" | "Volumes"}`;

const anyTask: ListTasksRequestFilters = {
  names: [],
  namePrefixes: [],
  idPrefixes: [],
  labels: {},
  serviceIds: [],
  nodeIds: [],
  desiredStates: [],
  runtimes: [],
  upToDate: false,
};

export function getStackState(
  { recordFilters, stack }: GetStackStateRequest,
  view: ReadView,
  context: RequestContext,
  gzip: Gzip,
): Outcome<GetStackStateResponse> {
  if (recordFilters.length > recordFiltersMax)
    return refuse("invalid-argument", `a request has at most ${recordFiltersMax} record filters`);
  const refusals: Refusal[] = [];
  const read = <Request extends object, Response extends object>(
    name: PartRpc,
    resource: ResourceType,
    handle: (request: Request, view: ReadView, context: RequestContext) => Outcome<Response>,
    request: NoInfer<Request>,
  ): Response | undefined => {
    const method = { request: `${name}Request`, response: `${name}Response` } as const;
    const action = { verb: "read", resource, name, response: method.response } as const;
    const outcome = withAccessRules(action, method, handle, gzip)(request, view, context);
    if (!outcome.ok) refusals.push(outcome);
    return outcome.ok ? outcome.value : undefined;
  };
  const services = read("ListServices", "service", listServices, {})?.services ?? [];
  const serviceIds = services.filter((it) => stackOf(it) === stack).map(({ id }) => id);
  const ofStack = { filters: { ...anyTask, serviceIds } };
  const resources = recordFilters.flatMap(
    (filters) => read("ListResources", "record", listResources, { filters })?.resources ?? [],
  );
  const lists = {
    clusters: read("ListClusters", "cluster", listClusters, {})?.clusters ?? [],
    nodes: read("ListNodes", "node", listNodes, {})?.nodes ?? [],
    services,
    // An empty filter would match every task.
    tasks: (serviceIds.length > 0 && read("ListTasks", "task", listTasks, ofStack)?.tasks) || [],
    networks: read("ListNetworks", "network", listNetworks, {})?.networks ?? [],
    secrets: read("ListSecrets", "secret", listSecrets, {})?.secrets ?? [],
    configs: read("ListConfigs", "config", listConfigs, {})?.configs ?? [],
    volumes: read("ListVolumes", "volume", listVolumes, {})?.volumes ?? [],
    resources: [...new Map(resources.map((it) => [it.id, it])).values()],
  };
  // A list that is missing would pass for an empty one.
  const [refusal] = refusals;
  if (refusal !== undefined) return refusal;
  return succeed({ ...lists, project: read("GetProject", "project", getProject, { stack }) });
}
