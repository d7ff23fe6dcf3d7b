import type { Service, ServiceSpec } from "@swarmkit/proto/types";
import { modeOf } from "@swarmkit/spec";
import { isIpAddress } from "@swarmkit/spec/addresses";
import { formatFinding, readFindings } from "@swarmkit/spec/admission";
import { toDockerService } from "@swarmkit/spec/docker";
import { isPod } from "@swarmkit/spec/pods";
import { isUpdateHeld } from "@swarmkit/spec/releases";
import { matches, readFilters } from "../../../core/docker-api/filters.ts";
import { filterKeys, toServiceFilters } from "../../../core/docker-api/list-filters.ts";
import { isDockerCli, keepOmittedPolicies } from "../../../core/docker-api/omitted-policies.ts";
import { unwrap } from "../../base/refusal-error.ts";
import { type Answer, answerEmpty, answerJson, answerList } from "../http/answer.ts";
import { ApiProblem, take } from "../http/api-problem.ts";
import { isAsked, readObjectVersion } from "../http/read-request.ts";
import type { ApiCall, Route } from "../http/route.ts";
import { type DockerApiNode, openSwarm } from "./context.ts";
import { openObject } from "./find-object.ts";
import { chooseServiceName } from "./service-name.ts";
import { completeService } from "./service-references.ts";
import { findStackCommand, noteRemoval } from "./stack-commands.ts";
import type { SwarmClient } from "./swarm-client.ts";
import { fillDefaults, markUnstated, readService, withoutMarker } from "./unstated-settings.ts";

/** From this API version on, the service list can include task counts. */
const statusSince = 41;

export function serviceRoutes(node: DockerApiNode): readonly Route[] {
  return [
    {
      method: "GET",
      path: "/services",
      answer: async (call) => {
        const asked = take(readFilters(call.query.get("filters"), filterKeys.services));
        const swarm = openSwarm(node, call);
        const list = await swarm.call("ListServices", { filters: toServiceFilters(asked) });
        const services = list.services.filter(({ spec }) => matches(asked, "mode", wordOf(spec)));
        const isCounted = call.version >= statusSince && isAsked(call, "status");
        const statuses = isCounted ? await countTasks(swarm, services) : new Map();
        return answerList(services, (service) =>
          toDockerService(service, statuses.get(service.id), call.version),
        );
      },
    },
    {
      method: "POST",
      path: "/services/create",
      answer: (call) => createService(node, call),
    },
    {
      method: "GET",
      path: "/services/{id}",
      answer: async (call) => {
        const { found, swarm } = await openObject(node, call, "service");
        const isWhole = isAsked(call, "insertDefaults");
        const shown = isWhole ? { ...found, spec: await fillDefaults(swarm, found.spec) } : found;
        return answerJson(toDockerService(shown, undefined, call.version));
      },
    },
    {
      method: "POST",
      path: "/services/{id}/update",
      answer: (call) => updateService(node, call),
    },
    {
      method: "DELETE",
      path: "/services/{id}",
      answer: async (call) => {
        const { found, swarm } = await openObject(node, call, "service");
        const restorable = swarm.toRestorable(found);
        await swarm.call("RemoveService", { serviceId: found.id });
        noteRemoval(call, restorable);
        return answerEmpty();
      },
    },
  ];
}

/** Returns the mode in Docker's spelling, such as `replicated-job`. */
function wordOf(spec: ServiceSpec): string {
  return (modeOf(spec) ?? "").replace(/(?=Job$)/, "-").toLowerCase();
}

async function countTasks(
  swarm: SwarmClient,
  services: readonly Service[],
): Promise<ReadonlyMap<string, NonNullable<Parameters<typeof toDockerService>[1]>>> {
  const ids = services.map(({ id }) => id);
  const { statuses } = await swarm.call("ListServiceStatuses", { services: ids });
  return new Map(statuses.map((status) => [status.serviceId, status]));
}

async function createService(node: DockerApiNode, call: ApiCall): Promise<Answer> {
  const swarm = openSwarm(node, call);
  const posted = await readService(call);
  const read = await markUnstated(swarm, posted.spec, posted.unstated);
  const named = {
    ...read,
    annotations: { ...read.annotations, name: read.annotations.name || chooseServiceName() },
  };
  const { spec, warnings } = await completeService(named, { call, swarm });
  const response = await swarm.call("CreateService", { spec });
  findStackCommand(call)?.writes.push({ after: spec });
  const all = warnings.concat(readFindings(response).map(formatFinding));
  findStackCommand(call)?.unprinted.push(...all);
  const entries = { ID: response.service?.id ?? "", Warnings: all.length === 0 ? null : all };
  return answerJson({ entries }, 201);
}

async function updateService(node: DockerApiNode, call: ApiCall): Promise<Answer> {
  const serviceVersion = readObjectVersion(call, "service");
  const { found, swarm } = await openObject(node, call, "service");
  const { spec: read, unstated } = await readService(call, withoutInvalidServers(found.spec));
  const rollback = readRollback(call);
  const userAgent = call.request.headers["user-agent"];
  if (rollback === "NONE" && !isDockerCli(userAgent)) checkPodKept(read, found.spec);
  const kept = unwrap(keepOmittedPolicies(read, withoutMarker(found.spec), userAgent));
  const marked = await markUnstated(swarm, kept.spec, unstated);
  const { spec, warnings } = await completeService(marked, { call, swarm, stored: found });
  const response = await swarm.call("UpdateService", {
    serviceId: found.id,
    serviceVersion,
    spec,
    rollback,
  });
  findStackCommand(call)?.writes.push({ before: found.spec, after: spec });
  const all = warnings.concat(
    readFindings(response).map(formatFinding),
    rollback === "NONE" ? [...kept.warnings, ...(await warnOfHeldCount(swarm, found, spec))] : [],
    findStackCommand(call)?.unprinted.splice(0) ?? [],
  );
  return answerJson({ entries: { Warnings: all.length === 0 ? null : all } });
}

/** The members' settings are spread over the task spec, so they cannot be kept once a client has replaced it. */
function checkPodKept(posted: ServiceSpec, { annotations, task }: ServiceSpec): void {
  if (!isPod(task) || isPod(posted.task)) return;
  const what = `this update would remove the sidecars and lifecycle hooks of service ${annotations.name}`;
  throw new ApiProblem(
    400,
    `${what}: send its whole current spec, or change its Compose file and deploy that`,
  );
}

/** Scaling to the held version's count sends the same request as a repeated deployment, which must not apply it. */
async function warnOfHeldCount(
  swarm: SwarmClient,
  before: Service,
  { annotations, replicated }: ServiceSpec,
): Promise<readonly string[]> {
  const wanted = replicated?.replicas;
  if (wanted === undefined || !isUpdateHeld(before)) return [];
  const current = (await countTasks(swarm, [before])).get(before.id)?.desiredTasks ?? wanted;
  const remedy = `run 'swarmctl service scale ${annotations.name}=${wanted}' to change that now`;
  return current === wanted
    ? []
    : [`The service keeps ${current} replicas while its update is held; ${remedy}`];
}

function readRollback({ query }: ApiCall): "NONE" | "PREVIOUS" {
  const word = query.get("rollback") ?? "";
  if (word === "previous") return "PREVIOUS";
  if (word === "" || word === "none") return "NONE";
  throw new ApiProblem(500, `unrecognized rollback option ${word}`);
}

/** Clients are not shown an invalid DNS server, so they could never remove it. */
function withoutInvalidServers(spec: ServiceSpec): ServiceSpec {
  const { container } = spec.task;
  if (!container?.dnsConfig || container.dnsConfig.nameservers.every(isIpAddress)) return spec;
  const dnsConfig = {
    ...container.dnsConfig,
    nameservers: container.dnsConfig.nameservers.filter(isIpAddress),
  };
  return { ...spec, task: { ...spec.task, container: { ...container, dnsConfig } } };
}
