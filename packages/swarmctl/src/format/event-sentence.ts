// Turns a recorded event into a sentence, such as "alice rolled back shop_web".
import type { SwarmEvent } from "@swarmkit/proto/types";
import type { EventKind } from "@swarmkit/spec/events";
import { wireTexts } from "@swarmkit/spec/text";
import { formatBytes } from "./quantity.ts";

export interface EventSentence {
  /** The texts before and after the object's name, which a page shows as a link. */
  readonly before: string;
  readonly after: string;
  readonly detail: string;
  /** Whether the event is only a part of the swarm's own bookkeeping. */
  readonly isRoutine: boolean;
}

/** `%` stands for the object's name. */
type Wording = readonly [template: string, detail?: string, isRoutine?: boolean];
type Words = Readonly<Record<string, string>>;

const pasts: Words = { create: "created", update: "updated", remove: "removed" };

const updateStates: Words = {
  updating: "The update of % started",
  paused: "The update of % was paused",
  completed: "The update of % finished",
  rollback_started: "The swarm began to roll back %",
  rollback_paused: "The rollback of % was paused",
  rollback_completed: "The rollback of % finished",
};

const taskStates: Words = {
  RUNNING: "is running",
  COMPLETE: "completed",
  FAILED: "failed",
  REJECTED: "was rejected",
  ORPHANED: "was lost",
  SHUTDOWN: "stopped",
  PENDING: "is waiting for a node",
};

const availabilities: Words = { active: "activated", drain: "drained", pause: "paused" };

const wordings: Readonly<Record<EventKind, (event: SwarmEvent) => Wording>> = {
  service: describeService,
  task: describeTask,
  node: describeNode,
  secret: describeObject,
  config: describeObject,
  network: describeObject,
  volume: describeObject,
  cluster: ({ action, author, message }) =>
    action === "create"
      ? ["Swarm % was initialized"]
      : [
          `${author || "The leader"} changed the settings of swarm %`,
          listChanged(message),
          !author,
        ],
  certificate: (event) =>
    event.action === "remove"
      ? describeObject(event)
      : [`Certificate %: ${event.message || "added"}`],
  backup: describeBackup,
  autoscale: ({ message }) => [`Autoscaling of %: ${message}`],
  warning: ({ message }) => ["The swarm warned about %", message],
};

export function toEventSentence(event: SwarmEvent): EventSentence {
  const describe = Object.hasOwn(wordings, event.kind)
    ? wordings[event.kind as EventKind]
    : describeObject;
  const [template, detail = "", isRoutine = false] = describe(event);
  const [before = "", ...after] = template.split("%");
  return { before, after: after.join("%"), detail, isRoutine };
}

function describeObject({ action, author, kind, message }: SwarmEvent): Wording {
  const past = pasts[action] ?? "changed";
  const template = author ? `${author} ${past} ${kind} %` : `${capitalize(kind)} % was ${past}`;
  return [template, listChanged(message), action === "update" && author === ""];
}

function describeService(event: SwarmEvent): Wording {
  const { action, author, changes, message, ownerId } = event;
  // The task of a run says how it went.
  if (ownerId !== "") return [`The run % was ${pasts[action] ?? "changed"}`, "", true];
  if (action !== "update") return describeObject(event);
  const state = changes["updatestate.new"] ?? "";
  const image = changes["image.new"]?.replace(/@sha256:.*/, "");
  const detail = [image && `Image ${image}`, listChanged(message)].filter(Boolean).join(" · ");
  if (author && state === "rollback_started") return [`${author} rolled back %`, detail];
  const [from, to] = [changes["replicas.old"], changes["replicas.new"]];
  if (from && to && detail === "Changed: replicas")
    return [
      `${author || "The swarm"} scaled % from ${from} to ${to} ${to === "1" ? "replica" : "replicas"}`,
    ];
  if (author) return [`${author} ${state.endsWith("paused") ? "paused" : "updated"} %`, detail];
  const template = updateStates[state];
  if (template === undefined) return ["Service % was updated", detail, image === undefined];
  const isTrouble = state.endsWith("paused") || state === "rollback_started";
  const cause = isTrouble ? capitalize(message.replace(/^\d+ replicas?, /, "")) : "";
  return [template, cause, state === "updating"];
}

function describeTask({ action, message, nodeName }: SwarmEvent): Wording {
  if (action !== "update") return [`Task % was ${pasts[action] ?? "changed"}`, "", true];
  const [state = "", verb = "is starting"] =
    Object.entries(taskStates).find(([name]) => message.startsWith(name)) ?? [];
  const on = nodeName && ` on ${nodeName}`;
  const [desired = ""] = wireTexts.desiredState.parse(message) ?? [];
  // What remains is the error, or a warning about the task's data.
  const detail = message
    .replace(on, "")
    .replace(wireTexts.desiredState.format(desired), "")
    .replace(/^[A-Z]+:? ?(?:task: )?/, "");
  const isStopping = desired !== "" && desired !== "RUNNING" && state === "RUNNING";
  const isExpected = state === "" || state === "PENDING" || state === "SHUTDOWN" || isStopping;
  return [
    `Task % ${isStopping ? "is stopping" : verb}${on}`,
    capitalize(detail),
    isExpected && !detail,
  ];
}

function describeBackup({ message }: SwarmEvent): Wording {
  const text = message.replace(/\b([\da-f]{8})[\da-f]{56}\b/, "$1");
  const [, bytes, warning = ""] = wireTexts.backupSaved.parse(text) ?? [];
  if (bytes) return ["A backup of % was saved", formatBytes(Number(bytes)) + warning];
  const [id, change] = wireTexts.restoreChanged.parse(text) ?? [];
  if (change === undefined) return [`Backups of %: ${text}`];
  return [`The restore of % ${change === "done" ? "finished" : change}`, `Backup ${id}`];
}

function describeNode(event: SwarmEvent): Wording {
  const { action, author, changes, message } = event;
  if (action === "create") return ["Node % joined the swarm"];
  if (action === "remove") return describeObject(event);
  const [fault] = wireTexts.nodeUnfit.parse(message) ?? [];
  const [pressure] = wireTexts.nodePressure.parse(message) ?? [];
  const detail = [fault && `Unfit: ${fault}`, pressure && `Pressure: ${pressure}`]
    .filter(Boolean)
    .join(" · ");
  const availability = availabilities[changes["availability.new"] ?? ""];
  if (availability) return [`${author || "The swarm"} ${availability} node %`, detail];
  if (changes["role.new"]) return [`Node % became a ${changes["role.new"]}`, detail];
  if (changes["state.new"]) return [`Node % is ${changes["state.new"]}`, detail];
  if (changes["leader.new"] === "true") return ["Node % became the leader"];
  if (changes["reachability.new"]) return [`Manager % is ${changes["reachability.new"]}`];
  if (author) return describeObject(event);
  if (detail) return ["Node % reported a problem", detail];
  return ["Node % reported its state", listChanged(message), true];
}

function listChanged(message: string): string {
  const [fields] = wireTexts.changedFields.parse(message) ?? [];
  return fields ? `Changed: ${fields}` : "";
}

function capitalize(text: string): string {
  return text.charAt(0).toUpperCase() + text.slice(1);
}
