// The leader lists a problem for each object, because each has its own notification. The page shows a cause and its
// effects on services as one incident.
import { wireTexts } from "@swarmkit/spec/text";
import { type ProjectAction, type ProjectSummary, toBase } from "../areas/project.ts";
import type { ViewMirror } from "../mirror.ts";
import type { Problem } from "../summaries.ts";

export interface Incident {
  readonly cause: Problem;
  readonly effects: readonly Problem[];
}

/** Shared, so that the card of a single problem is not rendered again with the others. */
const none: readonly Problem[] = [];

/** Returns for each problem the ID of the one that explains it, which may be its own. */
export function findCauses(problems: readonly Problem[], mirror: ViewMirror): readonly string[] {
  const lost = new Map<string, string>();
  const interrupted = new Map<string, string>();
  for (const { code, id, kind, name, objectId, severity } of problems) {
    if (code === "deployment-interrupted") interrupted.set(name, id);
    if (kind !== "node" || severity !== "error" || code === "manager-down") continue;
    if (mirror.nodes.rows.get(objectId)?.state !== "ready") lost.set(objectId, id);
  }
  const findCause = ({ code, kind, objectId, taskId }: Problem): string | undefined => {
    if (code === "manager-down") return lost.get(objectId);
    if (code === "update-paused")
      return interrupted.get(mirror.services.rows.get(objectId)?.stack ?? "");
    const isOfTask = kind === "service" && (code === "task-failing" || code === "service-down");
    return isOfTask && lost.size > 0 ? lost.get(findLastNode(taskId, mirror)) : undefined;
  };
  return problems.map((problem) => findCause(problem) ?? problem.id);
}

/** A task that waits for a node has none, so the answer is where its slot ran last. */
function findLastNode(taskId: string, mirror: ViewMirror): string {
  const task = mirror.tasks.rows.get(taskId);
  // The tasks of a global service have no slot.
  if (task === undefined || task.slot === 0) return task?.nodeId ?? "";
  const [last] = [...mirror.tasksOfService(task.serviceId).values()]
    .filter(({ nodeId, slot }) => slot === task.slot && nodeId !== "")
    .sort((a, b) => Number(b.isActive) - Number(a.isActive) || b.changedAt - a.changedAt);
  return last?.nodeId ?? "";
}

/** A screen that shows an effect also shows its cause, and one that shows a cause has all of its effects. */
export function toIncidents(
  problems: readonly Problem[],
  causeIds: readonly string[],
  isShown: (problem: Problem) => boolean,
): readonly Incident[] {
  const groups = Map.groupBy(problems, (_, index) => causeIds[index]);
  return [...groups].flatMap(([causeId, members]) => {
    const cause = members.find(({ id }) => id === causeId);
    if (cause === undefined || !members.some(isShown)) return [];
    const others = members.filter((it) => it !== cause);
    if (others.length === 0) return { cause, effects: none };
    const isOwn = ({ kind }: Problem): boolean => kind === cause.kind;
    const reasons = [cause, ...others.filter(isOwn)].flatMap((it) => it.reasons);
    const told = new Set(reasons.map(({ why }) => why));
    const effects = others
      .filter((it) => !isOwn(it) && (isShown(cause) || isShown(it)))
      .map((it) => ({
        ...it,
        reasons: it.reasons
          .filter(({ why }) => !told.has(why))
          // Only finishing or undoing the whole deployment ends such a pause.
          .map((reason) => (cause.kind === "stack" ? { why: reason.why, remedy: "" } : reason)),
      }));
    return { cause: { ...cause, reasons }, effects };
  });
}

export function hasFailedHook({ code, reasons }: Problem): boolean {
  return code === "update-failed" && reasons[0]?.action?.kind === "job-logs";
}

export function asksToRepeat(remedy: string): boolean {
  return wireTexts.repeatDeployment.parse(remedy) !== undefined;
}

/** The page has no flags, and the deployment may have been made in it. */
export function rewordRepeat(remedy: string, isStored: boolean): string {
  const what = isStored ? "its stored files" : "the same files and variables";
  const [, otherWay] = wireTexts.repeatDeployment.parse(remedy) ?? [];
  return otherWay ? `deploy ${what} again to finish it, or ${otherWay}` : remedy;
}

/** Returns undefined unless the stored project is that of the interrupted deployment. */
export function toFinish(stack: string, project: ProjectSummary): ProjectAction | undefined {
  const { files, latest } = project;
  if (latest?.outcome !== "interrupted" || files?.revision !== latest.revision || files.isOutdated)
    return undefined;
  const edits = { base: toBase(project), isPasted: false, files: [], variables: [] };
  return { kind: "deploy", stack, edits, message: "", prunes: false };
}
