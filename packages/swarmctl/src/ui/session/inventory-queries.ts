// Lists what the stacks consist of.

import { listRecords } from "@swarmkit/proto/records";
import type { Config, Network, Secret, Service } from "@swarmkit/proto/types";
import { isUpdatePaused } from "@swarmkit/spec";
import { listCopies } from "@swarmkit/spec/data-model";
import { gatewayPortsOf, routeKey } from "@swarmkit/spec/gateway";
import { describeProblems } from "@swarmkit/spec/problems";
import { claimRecords } from "@swarmkit/spec/records";
import { ownerIdOf } from "@swarmkit/spec/releases";
import { stackLabel, stackOf } from "@swarmkit/spec/stack";
import { ignoring, isUnknownCall } from "../../client/rpc-error.ts";
import { describeTrouble } from "../../client/trouble.ts";
import {
  describeLastUse,
  type LocalVolume,
  toLocalVolumes,
} from "../../format/local-data/local-volumes.ts";
import { stateOf } from "../../format/networks/gateway.ts";
import { toMs } from "../../format/time.ts";
import { describeState } from "../../format/volumes.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import { findService } from "../../operations/find-object.ts";
import { listReferences } from "../../operations/history/obstacles.ts";
import { describeRevision, loadServiceHistory } from "../../operations/history/service-history.ts";
import { loadJobs } from "../../operations/job/load-jobs.ts";
import { loadLocalVolumes } from "../../operations/local-data/local-volumes.ts";
import { loadVolumeIndex } from "../../operations/local-data/volume-index.ts";
import { listRevisions } from "../../stack/history/list-revisions.ts";
import type {
  InventoryQueries,
  ResourceSummary,
  VolumeSummary,
} from "../../view-model/areas/inventory.ts";
import type { QueryResult } from "../../view-model/queries.ts";
import { isAdmin } from "../../view-model/rights.ts";
import { listBackupStatuses, listBackups } from "./backup-queries.ts";
import { listData } from "./data-queries.ts";
import { explainMissing, type Handlers } from "./handlers.ts";
import { withNotes } from "./scope.ts";
import { describeStacks } from "./stack-queries.ts";

export const inventoryHandlers: Handlers<keyof InventoryQueries> = {
  stacks: (context, { names }) => describeStacks(context, names),
  data: (context, { serviceIds }, user) => listData(context, serviceIds, isAdmin({ user })),

  async history(context, { serviceId }) {
    const history = await loadServiceHistory(context.client, await findService(context, serviceId));
    const rows = history.map((revision, index) => {
      const { author, cause, createdAt, number, outcome } = revision;
      const changes = describeRevision(revision, history[index - 1]);
      const isCurrent = revision === history.at(-1);
      return { number, createdAt, cause, outcome, changes, isCurrent, author };
    });
    return { rows: rows.reverse(), notes: [] };
  },

  async deployments(context, { stack }) {
    const { notes, revisions } = await listRevisions(context, stack);
    const rows = revisions.map((revision) => {
      const { author, cause, createdAt, isUnreleased, message, missing, number, outcome } =
        revision;
      const changes = [message, ...revision.changes.split("; ")].filter(Boolean).join("\n");
      const isCurrent = revision === revisions.at(-1) && notes.length === 0;
      const lacks = missing.length > 0 ? `missing ${missing.join(", ")}` : "";
      const obstacle = isUnreleased ? "it was never released" : lacks;
      return { number, createdAt, cause, outcome, changes, isCurrent, author, obstacle };
    });
    return { rows: rows.reverse(), notes };
  },

  async jobs(context) {
    const { services } = await context.client.call("ListServices", {});
    const { all, skips } = await loadJobs(context, services);
    return { rows: all, notes: [...skips.values()] };
  },

  routes: (context, _, user) => listRoutes(context, user?.role === "deployer"),
  volumes: (context, _, user) => listVolumes(context, user?.role === "deployer"),

  secrets: async ({ client }) => {
    const { secrets } = await client.call("ListSecrets", {});
    return { rows: secrets.map(await loadSummarizer(client)), notes: [] };
  },

  configs: async ({ client }) => {
    const { configs } = await client.call("ListConfigs", {});
    return { rows: configs.map(await loadSummarizer(client)), notes: [] };
  },

  async networks({ client }) {
    const summarize = await loadSummarizer(client);
    const rows = (await client.call("ListNetworks", {})).networks.map((network) => ({
      ...summarize(network),
      driver: network.driverState?.name ?? "",
      subnets: (network.ipam?.configs ?? []).map(({ subnet }) => subnet),
    }));
    return { rows, notes: [] };
  },

  backups: listBackups,
  backupStatus: listBackupStatuses,
};

async function loadSummarizer(
  client: CommandContext["client"],
): Promise<(resource: Secret | Config | Network) => ResourceSummary> {
  const { services } = await client.call("ListServices", {});
  const uses = services
    .filter(({ spec }) => ownerIdOf(spec) === undefined)
    .flatMap((service) => {
      const { endpoint, previousSpec, spec } = service;
      // Until an update completes, some tasks still run the previous spec.
      const isUpdating = isUpdatePaused(service) || service.updateStatus?.state === "UPDATING";
      const specs = isUpdating && previousSpec ? [spec, previousSpec] : [spec];
      const ids = new Set([
        ...specs.flatMap((one) => listReferences(one).map(([id]) => id)),
        // The ingress network is not in the spec.
        ...(endpoint?.virtualIps ?? []).map(({ networkId }) => networkId),
      ]);
      return [...ids].map((id) => ({ id, serviceId: service.id }));
    });
  const users = Map.groupBy(uses, ({ id }) => id);
  return ({ id, meta, spec }) => ({
    id,
    name: spec.annotations.name,
    stack: stackOf({ spec }) ?? "",
    createdAt: toMs(meta.createdAt),
    serviceIds: (users.get(id) ?? []).map(({ serviceId }) => serviceId),
  });
}

async function listRoutes(
  { client, nowMs }: CommandContext,
  isDeployer: boolean,
): Promise<QueryResult<"routes">> {
  const gateway = await client.call("GetGateway", {}).catch(explainMissing("routes"));
  const { https } = gatewayPortsOf((await findProxy(client, gateway.serviceId))?.spec.endpoint);
  const certificates = new Map(gateway.certificates.map((one) => [one.id, one]));
  const notes = [...describeProblems(gateway.certificates, nowMs)];
  const rows = gateway.routes.map((route) => {
    const { backends, healthyBackends, ownerName, port, serviceId, serviceName } = route;
    const name = routeKey(route);
    const certificate = certificates.get(route.certificateId);
    if (ownerName !== "")
      notes.push(`${name} does not reach ${serviceName}, because ${ownerName} owns the route`);
    return {
      id: `${serviceId}/${name}`,
      name,
      url: `https://${route.host}${https === 443 ? "" : `:${https}`}${route.path}`,
      serviceId,
      serviceName,
      port,
      healthyBackends,
      backends,
      certificate: certificate === undefined ? "none" : stateOf(certificate),
      expiresAt: toMs(certificate?.notAfter),
    };
  });
  return {
    rows,
    isEnabled: gateway.serviceId !== "",
    notes: [...(await explainUnserved(client, gateway.serviceId, isDeployer)), ...notes],
  };
}

/** A deployer does not see the gateway's service. */
async function findProxy(
  client: CommandContext["client"],
  id: string,
): Promise<Service | undefined> {
  if (id === "") return undefined;
  return (await client.call("ListServices", { filters: { idPrefixes: [id] } })).services[0];
}

async function explainUnserved(
  client: CommandContext["client"],
  gatewayId: string,
  isDeployer: boolean,
): Promise<readonly string[]> {
  if (gatewayId === "")
    return ["the gateway is disabled: run 'swarmctl gateway enable' to serve routes"];
  // A deployer does not see the gateway's tasks.
  if (isDeployer) return [];
  const { tasks } = await client.call("ListTasks", {
    filters: { serviceIds: [gatewayId], desiredStates: ["RUNNING"] },
  });
  if (tasks.some(({ status }) => status.state === "RUNNING")) return [];
  return ["the gateway is not running on any node, so no route is served"];
}

/** Either kind of volume is still listed if the other cannot be. */
async function listVolumes(
  context: CommandContext,
  isDeployer: boolean,
): Promise<QueryResult<"volumes">> {
  const notes: string[] = [];
  const omit =
    (scope: VolumeSummary["scope"]) =>
    (error: unknown): readonly never[] => {
      const why = isUnknownCall(error)
        ? "the manager does not support them"
        : describeTrouble(error);
      notes.push(`the list omits ${scope} volumes: ${why}`);
      return [];
    };
  const [cluster, local] = await Promise.all([
    context.client.call("ListVolumes", {}).then(({ volumes }) => volumes, omit("cluster")),
    (isDeployer ? listIndexedVolumes : loadLocalVolumes)(withNotes(context, notes)).catch(
      omit("local"),
    ),
  ]);
  // A volume that Compose has created lacks the stack's label.
  const claims = await listRecords(context.client, claimRecords, {
    fields: { kind: "volume" },
  }).catch(ignoring("UNIMPLEMENTED"));
  const owners = new Map(claims?.map(({ record }) => [record.name, record.stack]));
  const rows: VolumeSummary[] = cluster.map((volume) => ({
    id: volume.id,
    name: volume.spec.annotations.name,
    scope: "cluster",
    driver: volume.spec.driver?.name ?? "",
    nodeIds: volume.publishStatus.map(({ nodeId }) => nodeId),
    status: describeState(volume),
    bytes: volume.volumeInfo?.capacityBytes || undefined,
    users: [],
    copy: "",
    lastUse: "",
    stack: stackOf(volume) ?? "",
  }));
  for (const volume of local) {
    const { bytes, name, nodeId, state, users } = volume;
    const status = isDeployer ? "" : users.length > 0 ? "in use" : "free";
    rows.push({
      id: `${nodeId}/${name}`,
      name,
      scope: "local",
      driver: "local",
      nodeIds: [nodeId],
      status,
      bytes,
      users,
      copy: state,
      lastUse: describeLastUse(volume, context.nowMs),
      stack: owners.get(name) ?? volume.labels[stackLabel] ?? "",
    });
  }
  return { rows, notes };
}

/** A deployer may not ask the engines, which know the sizes and the users, but sees its part of the managers' index. */
async function listIndexedVolumes({ client }: CommandContext): Promise<readonly LocalVolume[]> {
  const index = await loadVolumeIndex(client);
  return listCopies(index)
    .filter(({ presence }) => presence === "reported" || presence === "assumed")
    .flatMap(({ hostname: node, name, nodeId }) =>
      toLocalVolumes({ node, nodeId }, [{ Name: name, Labels: null }], [], index),
    );
}
