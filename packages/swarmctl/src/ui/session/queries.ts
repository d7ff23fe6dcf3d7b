// Answers the session's queries with the operations that the commands use.

import { findRecord } from "@swarmkit/proto/records";
import { autoscaleRecords, describeLastScaling } from "@swarmkit/spec/autoscale";
import { routeKey } from "@swarmkit/spec/gateway";
import { describeProblems, nameTask } from "@swarmkit/spec/problems";
import { CliError } from "../../base/errors.ts";
import type { CommandContext } from "../../cli/command/context.ts";
import { isUnknownCall } from "../../client/rpc-error.ts";
import { describeTrouble } from "../../client/trouble.ts";
import { stateOf } from "../../format/gateway.ts";
import { describeLastUse, type LocalVolume, toLocalVolumes } from "../../format/local-volumes.ts";
import { formatRelative, toMs } from "../../format/time.ts";
import { describeState } from "../../format/volumes.ts";
import { findService, findTask } from "../../operations/find-object.ts";
import { describeRevision, loadServiceHistory } from "../../operations/history/service-history.ts";
import { loadJobs } from "../../operations/job/load-jobs.ts";
import { loadLocalVolumes } from "../../operations/node/local-volumes.ts";
import { loadExplanation, loadFacts } from "../../operations/task/explain.ts";
import { loadVolumeIndex } from "../../operations/volume/volume-index.ts";
import type { QueryName, QueryRequest, QueryResult, VolumeSummary } from "../model/queries.ts";
import type { UserSummary } from "../model/rights.ts";
import { describeObject } from "./describe.ts";
import { withNotes } from "./scope.ts";

const eventsMax = 200;

type Handlers = {
  readonly [Name in QueryName]: (
    context: CommandContext,
    request: QueryRequest<Name>,
    user: UserSummary | undefined,
  ) => Promise<QueryResult<Name>>;
};

export const queries: Handlers = {
  usage: ({ client }, request) =>
    client.call("GetUsage", request).catch(explainMissing("resource usage")),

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

  async events({ client, nowMs }, { nodeId: node = "", serviceId: service = "" }) {
    const { events, gaps } = await client
      .call("ListEvents", { newest: eventsMax, node, service, includeRuns: true })
      .catch(explainMissing("event history"));
    const rows = events.map(({ action, author, kind, message, name, objectId, timeMs }) => ({
      at: timeMs,
      kind,
      action,
      objectId,
      name,
      message,
      author,
    }));
    const gapMs = Math.max(0, ...gaps.map(({ timeMs }) => timeMs));
    const hasGap = gapMs > (rows.length < eventsMax ? 0 : (rows[0]?.at ?? 0));
    return {
      rows: rows.reverse(),
      notes: hasGap ? [`events up to ${formatRelative(gapMs, nowMs)} may be missing`] : [],
    };
  },

  async explain(context, { taskId }) {
    const task = await findTask(context, taskId);
    const facts = await loadFacts(context, task.serviceId);
    const { reasons, summary } = await loadExplanation(context, task, facts);
    const node = facts.nodes.find(({ id }) => id === task.nodeId);
    return { taskId: task.id, title: `Task ${nameTask(task, node)} ${summary}`, reasons };
  },

  describe: async (context, reference) => ({ text: await describeObject(context, reference) }),

  async autoscaling({ client, nowMs }, { serviceId }) {
    const record = (await findRecord(client, autoscaleRecords, serviceId))?.record;
    if (record === undefined || record.scaledAt === 0) return { text: record?.message ?? "" };
    return {
      text: `${record.message}; ${describeLastScaling(record)} (${formatRelative(record.scaledAt, nowMs)})`,
    };
  },

  async jobs(context) {
    const { services } = await context.client.call("ListServices", {});
    const { all, skips } = await loadJobs(context, services);
    return { rows: all, notes: [...skips.values()] };
  },

  routes: (context, _, user) => listRoutes(context, user?.role === "deployer"),
  volumes: (context, _, user) => listVolumes(context, user?.role === "deployer"),
};

async function listRoutes(
  { client, nowMs }: CommandContext,
  isDeployer: boolean,
): Promise<QueryResult<"routes">> {
  const gateway = await client.call("GetGateway", {}).catch(explainMissing("routes"));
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
    notes: [...(await explainUnserved(client, gateway.serviceId, isDeployer)), ...notes],
  };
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
    });
  }
  return { rows, notes };
}

/** A deployer may not ask the engines, which know the sizes and the users, but sees its part of the managers' index. */
async function listIndexedVolumes({ client }: CommandContext): Promise<readonly LocalVolume[]> {
  const { index } = await loadVolumeIndex(client);
  return index.all
    .filter(({ presence }) => presence === "reported" || presence === "assumed")
    .flatMap(({ hostname: node, name, nodeId }) =>
      toLocalVolumes({ node, nodeId }, [{ Name: name, Labels: null }], [], index),
    );
}

function explainMissing(feature: string): (error: unknown) => never {
  return (error) => {
    if (!isUnknownCall(error)) throw error;
    throw new CliError("failed", {
      what: `cannot show ${feature}`,
      why: "the manager runs Go SwarmKit or an older swarmd",
      remedy: "upgrade the managers",
    });
  };
}
