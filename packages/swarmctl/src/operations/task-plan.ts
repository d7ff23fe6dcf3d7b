import { getCodec } from "@swarmkit/proto";
import type {
  ChangeIntent,
  DeepPartial,
  Finding,
  Node,
  PlanChangesResponse,
  PlannedChange,
  Service,
  ServiceSpec,
  Task,
} from "@swarmkit/proto/types";
import { isWanted } from "@swarmkit/spec";
import {
  admissionRules,
  describeAnonymousLoss,
  namePlannedTasks,
  withIntent,
} from "@swarmkit/spec/admission";
import { describePath, toWarning } from "@swarmkit/spec/local-data-operations";
import { nameSome } from "@swarmkit/spec/parse";
import { listImages } from "@swarmkit/spec/pods";
import { moveVolumesPolicy, readPolicy } from "@swarmkit/spec/policies";
import { toPrintable } from "@swarmkit/spec/text";
import { CliError } from "../base/errors.ts";
import { isUnknownCall } from "../client/rpc-error.ts";
import { listPlanWarnings, plannedTaskName, summarizePlan } from "../format/tasks/task-plan.ts";
import { toLowerCase } from "../view-model/node-row.ts";
import type { Step } from "../view-model/steps.ts";
import { reviewHere, throwFirstError } from "./admission.ts";
import type { CommandContext } from "./command/context.ts";
import { findImageVolumes, type ImageVolume } from "./local-data/image-volumes.ts";
import { printFindings } from "./print-findings.ts";
import { needsConsent, showRisks } from "./risks.ts";
import { toRunning } from "./task/find-running.ts";

export interface CheckedPlan extends PlanChangesResponse {
  readonly losesData: boolean;
}

export interface PlanOptions extends Partial<ChangeIntent> {
  /** The plan lists the waiting tasks of these services, and of the changed ones. */
  readonly others?: readonly string[];
}

/** Prints the warnings. Throws RpcError if a change would be refused, and CliError if the leader cannot compute plans. */
export async function loadCheckedPlan(
  context: CommandContext,
  requests: readonly DeepPartial<PlannedChange>[],
  { others = [], ...intent }: PlanOptions = {},
): Promise<CheckedPlan> {
  const { client } = context;
  const changes = requests.map((request) => getCodec("PlannedChange").create(request));
  const changed = changes.flatMap(
    (change) =>
      change.rebalance?.serviceIds ??
      (change.updateService ?? change.restoreService)?.serviceId ??
      [],
  );
  const report = (findings: readonly Finding[]): boolean => {
    const others = findings.filter((it) => !needsConsent(it));
    throwFirstError(others);
    printFindings(context, others);
    showRisks(context, findings.filter(needsConsent));
    return findings.some(({ code, risk }) => risk || admissionRules[code]?.losesData);
  };
  const request = withIntent({ changes, serviceIds: [...changed, ...others] }, intent);
  const plan = await client.call("PlanChanges", request).catch(async (cause: unknown) => {
    if (!isUnknownCall(cause)) throw cause;
    report(await reviewHere(client, changes, intent));
    const what = "cannot show what would happen to the tasks";
    throw new CliError(
      "failed",
      { what, why: "the leader cannot compute plans", remedy: "upgrade the managers" },
      { cause },
    );
  });
  const findings = plan.isReviewed
    ? plan.findings
    : await reviewHere(client, changes, intent, { tasks: plan.tasks });
  return {
    ...plan,
    losesData: report([...findings, ...(await findImageLosses(context, plan, changes))]),
  };
}

/** Only the engines know the volumes that images declare. A removal and a drain with moves report theirs themselves. */
async function findImageLosses(
  context: CommandContext,
  plan: PlanChangesResponse,
  changes: readonly PlannedChange[],
): Promise<readonly Finding[]> {
  const stopped = Map.groupBy(
    plan.tasks.filter(({ fromNode }) => fromNode !== ""),
    (step) => step.serviceName,
  );
  if (
    stopped.size === 0 ||
    changes.some(
      ({ updateNode }) => updateNode?.spec && readPolicy(moveVolumesPolicy, updateNode.spec),
    )
  )
    return [];
  const [{ nodes }, { services }] = await Promise.all([
    context.client.call("ListNodes", {}),
    context.client.call("ListServices", { filters: { names: [...stopped.keys()] } }),
  ]);
  const staying = services.filter(
    ({ id }) => !changes.some(({ removeService }) => removeService?.serviceId === id),
  );
  const findings = (await loadImageVolumes(context, staying, nodes)).map(
    ({ path, sidecar, task }) => {
      const { name } = task.serviceAnnotations;
      const { reason, remedy } = describeAnonymousLoss(
        namePlannedTasks(stopped.get(name) ?? []),
        describePath(sidecar, path),
      );
      return [reason, toWarning("dropped-volume", name, reason, remedy)] as const;
    },
  );
  return [...new Map(findings).values()];
}

/** Examines one container for each image of a service, with one request to each node. */
async function loadImageVolumes(
  context: CommandContext,
  services: readonly Service[],
  nodes: readonly Node[],
): Promise<readonly ImageVolume[]> {
  if (services.length === 0) return [];
  const serviceIds = services.map(({ id }) => id);
  const { tasks } = await context.client.call("ListTasks", { filters: { serviceIds } });
  const engineIds = new Set(
    nodes
      .filter(
        ({ description, status }) =>
          status.state !== "DOWN" && description?.engine?.engineVersion !== "process",
      )
      .map(({ id }) => id),
  );
  const samples = new Map<string, Task>();
  for (const task of tasks) {
    if (isWanted(task) && toRunning(task) && engineIds.has(task.nodeId))
      samples.set(`${task.serviceId} ${listImages(task.spec)}`, task);
  }
  const found = [...Map.groupBy(samples.values(), ({ nodeId }) => nodeId).values()].map((onNode) =>
    findImageVolumes(context, onNode).catch((error: unknown) => {
      if (context.signal.aborted) throw error;
      const names = toPrintable(nameSome(onNode.map((task) => task.serviceAnnotations.name)));
      if (!isUnknownCall(error))
        context.report({
          kind: "note",
          text: `cannot check ${names} for anonymous volumes, whose data is lost with a task`,
        });
      return [];
    }),
  );
  return (await Promise.all(found)).flat();
}

/** `hold` says why the update would pause, if the plan says that it does. */
export function describeTaskPlan(plan: PlanChangesResponse, hold?: string): readonly Step[] {
  const tasks = plan.tasks.map((task) => ({
    action: toLowerCase(task.action),
    task: plannedTaskName(task),
    from: task.fromNode,
    to: task.toNode,
  }));
  return [
    ...listPlanWarnings(plan, hold).map((text): Step => ({ kind: "warning", text })),
    { kind: "summary", text: summarizePlan(plan), tasks },
  ];
}

export function toUpdate(
  { id: serviceId }: Service,
  spec: ServiceSpec,
): DeepPartial<PlannedChange> {
  return { updateService: { serviceId, spec } };
}
