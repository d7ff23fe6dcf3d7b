// Answers the session's queries with the operations that the commands use.

import { findRecord } from "@swarmkit/proto/records";
import { autoscaleRecords, describeLastScaling } from "@swarmkit/spec/autoscale";
import { nameTask } from "@swarmkit/spec/problems";
import { variableName } from "../../base/parse/environment.ts";
import { formatRelative } from "../../format/time.ts";
import { findService, findTask } from "../../operations/find-object.ts";
import { loadExcerpt } from "../../operations/last-log-lines.ts";
import { loadExplanation, loadFacts } from "../../operations/task/explain.ts";
import type { ProjectQueries } from "../../view-model/areas/project.ts";
import type { QueryName } from "../../view-model/queries.ts";
import { adminHandlers } from "./admin-queries.ts";
import { describeObject } from "./describe.ts";
import { explainMissing, type Handlers } from "./handlers.ts";
import { inventoryHandlers } from "./inventory-queries.ts";
import { createProjectHandlers, type Workspace } from "./project-queries.ts";

export function createQueries(workspace: Workspace): Handlers {
  return { ...queries, ...createProjectHandlers(workspace) };
}

const queries: Handlers<Exclude<QueryName, keyof ProjectQueries>> = {
  ...adminHandlers,
  ...inventoryHandlers,
  usage: ({ client }, request) =>
    client.call("GetUsage", request).catch(explainMissing("resource usage")),

  async explain(context, { taskId }) {
    const task = await findTask(context, taskId);
    const facts = await loadFacts(context, task.serviceId);
    const { explanation, quoted } = await loadExplanation(context, task, facts);
    const { reasons, summary } = explanation;
    const node = facts.nodes.find(({ id }) => id === task.nodeId);
    return {
      taskId: task.id,
      title: `Task ${nameTask(task, node)} ${summary}`,
      reasons,
      quotedId: quoted?.id,
    };
  },

  describe: async (context, reference) => ({ text: await describeObject(context, reference) }),

  async autoscaling({ client, nowMs }, { serviceId }) {
    const record = (await findRecord(client, autoscaleRecords, serviceId))?.record;
    if (record === undefined || record.scaledAt === 0) return { text: record?.message ?? "" };
    return {
      text: `${record.message}; ${describeLastScaling(record)} (${formatRelative(record.scaledAt, nowMs)})`,
    };
  },

  async variables(context, { serviceId }) {
    const { container } = (await findService(context, serviceId)).spec.task;
    return { names: [...new Set(container?.env.map(variableName))].sort() };
  },

  excerpt: async (context, { taskId }, user) => ({
    lines: user?.role === "viewer" ? [] : await loadExcerpt(context, taskId),
  }),
};
