// Masks a task's secrets and environment values in the texts about it, and keeps the words that programs parse.

import type { Task, TaskSpec } from "@swarmkit/proto/types";
import { compareTaskStates, taskName } from "@swarmkit/spec";
import { listImages } from "@swarmkit/spec/pods";
import { taskReferences } from "../task-references.ts";
import { type Masker, type MaskRules, maskLiterals, maskText } from "./mask-text.ts";

const unhealthy = "unhealthy (?:container|process)";

/** The agent's own words at the start of an error. The Docker API and swarmctl match them. */
const ownPrefix = new RegExp(
  `^(?:(?:sidecar|step) [\\w.-]+: )?(?:(?:${unhealthy}|exited \\(\\d+\\)(?: with output)?|starting container failed|No such image|task: non-zero exit \\(\\d+\\)|task: exited \\(\\d+\\) before it became healthy)(?:: |$))?`,
);

/** The user must mount this directory, which is often the value of a variable. */
const databasePrefix = /^keeps [\w ,]+ database in \/.*?, which is in no mount/;

/** The phrases by which swarmctl chooses a remedy (`explain-failure.ts`) and driver options are found. */
const phrases = new RegExp(
  [
    "no space left on device|disk quota exceeded|out of memory|did not start within|did not accept connections",
    "failed to mount local volume(?:: mount)?|(?:error parsing )?mount device url|failed to unescape device URL",
    "(?<=^|: )network(?= \\S+ (?:cannot be made here|is encrypted))|cannot be made here|is encrypted",
    "its subnet overlaps a Docker network on this node",
    "--with-registry-auth|no basic auth credentials|no manager has blob",
    "no such image|manifest (?:unknown|for)|pull access denied|repository does not exist",
    "toomanyrequests|too many requests|pull rate limit|failed to resolve",
    "unauthorized|denied:|: denied|403 forbidden|token has expired",
    "port is already allocated|address already in use|ports are not available",
    "(?:volume|bind source path) is empty, but has had files",
    "bind source path (?:does not exist|is empty|is not the directory)|invalid mount config",
    "executable file not found|command not found|no such file or directory|permission denied",
    `${unhealthy}| with output|non-zero exit \\(\\d+\\)`,
    "assigned node no longer meets constraints|the current copy of volume",
  ].join("|"),
  "gi",
);

/** Matches the output of a health check, step or sidecar, and captures the words before it. */
const healthOutput = new RegExp(`(${unhealthy}| with output): .*`, "s");

/** What is known about a task's sensitive data. */
export interface TaskValues {
  /** The task, with its templates expanded as far as possible. */
  readonly task: Task;
  /** Undefined if the data of a secret is not available. */
  readonly secrets: readonly Uint8Array[] | undefined;
}

/** Masks an error on the task's node. */
export function maskTaskError(message: string, { task, secrets }: TaskValues): string {
  // Only the task's own processes read the secrets.
  const note = "$1: the output is omitted, because the node cannot read the secrets to mask them";
  const text = secrets === undefined ? message.replace(healthOutput, note) : message;
  return maskError(text, rulesOf(task, secrets ?? []), maskText);
}

/** Masks lines of a task's log. */
export function maskTaskOutput(text: string, task: Task, secrets: readonly Uint8Array[]): string {
  return maskText(text, rulesOf(task, secrets));
}

/** Masks a task's error on a manager, for Docker's agents and earlier releases, which report errors unmasked. */
export function maskReportedError(task: Task, secrets: readonly Uint8Array[] = []): string {
  const { err, state } = task.status;
  // The leader writes the errors of unassigned tasks, and clients parse them.
  if (err === "" || compareTaskStates(state, "ASSIGNED") < 0) return err;
  return maskError(err, rulesOf(task, secrets), maskLiterals);
}

/** Masks the environment values in the task error that an update's status quotes, after a colon or in parentheses. */
export function maskQuotedError(message: string, { container }: TaskSpec): string {
  const rules = { secrets: [], variables: container?.env ?? [], phrases };
  return message.replace(/[:(].*/s, (quoted) => maskLiterals(quoted, rules));
}

export function withoutHealthOutput(message: string): string {
  return message.replace(healthOutput, "$1");
}

function maskError(message: string, rules: MaskRules, mask: Masker): string {
  const prefix = (databasePrefix.exec(message) ?? ownPrefix.exec(message))?.[0] ?? "";
  return prefix + mask(message.slice(prefix.length), rules);
}

function rulesOf(task: Task, secrets: readonly Uint8Array[]): MaskRules {
  return { secrets, variables: task.spec.container?.env ?? [], phrases, names: namesOf(task) };
}

/** Every client can read these names. Masking one would only reveal that a variable has the same value. */
function namesOf(task: Task): readonly string[] {
  const { mounts = [] } = task.spec.container ?? {};
  const { secrets, configs } = taskReferences(task);
  return [
    ...listImages(task.spec),
    taskName(task),
    task.serviceAnnotations.name,
    ...mounts.flatMap(({ source, target }) => [source, target]),
    ...task.networks.map(({ network }) => network?.spec.annotations.name ?? ""),
    ...secrets.map(({ secretName }) => secretName),
    ...configs.map(({ configName }) => configName),
  ];
}
