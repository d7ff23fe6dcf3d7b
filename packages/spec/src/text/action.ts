// The first command of a remedy, as data. The CLI prints it, and a UI can offer it as a button. A kind is part of the
// protocol and of JSON output, so it never changes its meaning. Kinds that the UIs can perform have their names there.
import type { RemedyAction } from "@swarmkit/proto/types";
import { formatShellLine } from "../parse/shell-line.ts";

const swarmCommands = {
  "backup-status": "backup status",
  "back-up-swarm": "backup run",
  "check-backups": "backup check",
  "check-network": "network doctor",
  "gateway-status": "gateway status",
  "list-nodes": "node ls",
  "list-services": "service ls",
  recover: "backup recover",
  "repair-backups": "backup repair",
  "use-safe-defaults": "cluster update --defaults safe",
} as const;

const objectCommands = {
  activate: "node activate NAME",
  "add-key": "user add-key NAME",
  "back-up": "backup run NAME",
  "check-image": "image outdated NAME",
  "disk-usage": "node df NAME",
  explain: "task why NAME",
  "inspect-node": "node inspect NAME",
  "job-logs": "job logs NAME",
  "list-tasks": "service ps NAME",
  logs: "service logs NAME",
  "make-sticky": "service update NAME --sticky-volumes",
  promote: "service promote NAME",
  "protect-data": "service update NAME --protect-data",
  prune: "node prune NAME",
  "remove-stack": "stack rm NAME",
  restart: "service update NAME --force",
  restore: "backup restore NAME",
  resume: "service resume NAME",
  rollback: "service rollback NAME",
  "task-logs": "task logs NAME",
  "test-receiver": "notify test NAME",
  "update-image": "image update NAME",
} as const;

const nodeCommands = {
  "choose-copy": "volume choose NAME",
  move: "service move NAME NODE",
  "revert-copy": "volume revert NAME",
} as const;

const commands = {
  ...swarmCommands,
  ...objectCommands,
  ...nodeCommands,
  "rollback-stack": "stack rollback NAME",
} as const;

/** `name` is the command's argument: a name, or the ID of a task or node. */
export type Action =
  | { readonly kind: keyof typeof swarmCommands }
  | { readonly kind: keyof typeof objectCommands; readonly name: string }
  | { readonly kind: keyof typeof nodeCommands; readonly name: string; readonly node: string }
  /** Without a revision, it undoes the latest deployment. */
  | { readonly kind: "rollback-stack"; readonly name: string; readonly revision?: number };

export interface Remedy {
  readonly remedy: string;
  /** Set by `advise`, if the first advice is one complete command. */
  readonly action?: Action;
}

/** A remedy, or a finding that has one. */
export interface GivenRemedy {
  readonly remedy?: string;
  readonly action?: Action | RemedyAction | undefined;
}

export const actionKinds = Object.keys(commands) as readonly Action["kind"][];

/** A text can be shortened, but a shortened name could mean another object. */
const nameLengthMax = 400;

/** Returns the action with a text that names its command. `phrase` receives the command in quotes. */
export function advise(
  action: Action,
  phrase: (command: string) => string = (command) => `run ${command}`,
): Required<Remedy> {
  return { remedy: phrase(quote(action)), action };
}

/** Returns the command line for a POSIX shell. */
export function formatAction(action: Action): string {
  const { name, node, revision } = toMessage(action);
  const template = commands[action.kind].split(" ");
  // A node chooses its own hostname, which must not be read as a flag.
  const hasNode = template.includes("NODE");
  const given = hasNode ? [name, node] : [name];
  const isLast = given.some((it) => it.startsWith("-"));
  return formatShellLine([
    "swarmctl",
    ...template.flatMap((word) =>
      word === "NODE" ? [] : word !== "NAME" ? word : isLast ? [] : given,
    ),
    ...(node === "" || hasNode ? [] : ["--node", node]),
    ...(revision === 0 ? [] : ["--to", String(revision)]),
    ...(isLast ? ["--", ...given] : []),
  ]);
}

/**
 * Reads an action from the protocol or from a record, for spreading. Ignores one with an unknown kind or argument, which
 * a later release may have added, because the rest of it would be another command than the remedy's.
 */
export function readAction(value: unknown): Pick<Remedy, "action"> {
  const given = Object.entries(value ?? {}).filter(([, it]) => (it ?? "") !== "" && it !== 0);
  const { kind, ...fields } = Object.fromEntries(given);
  if (typeof kind !== "string" || !Object.hasOwn(commands, kind)) return {};
  const names = kind in swarmCommands ? [] : kind in nodeCommands ? ["name", "node"] : ["name"];
  const { revision } = fields;
  const hasRevision = kind === "rollback-stack" && Number.isSafeInteger(revision) && revision > 0;
  const isValid =
    names.every((key) => typeof fields[key] === "string" && fields[key].length <= nameLengthMax) &&
    Object.keys(fields).length === names.length + Number(hasRevision);
  return isValid ? { action: { kind, ...fields } as Action } : {};
}

/** Returns the action, for spreading, unless a caller has replaced the text that names its command. */
export function keepAction(given: GivenRemedy): Pick<Remedy, "action"> {
  const { action } = readAction(given.action);
  return action && given.remedy?.includes(quote(action)) ? { action } : {};
}

/** The same for a finding. */
export function toActionField(remedy: GivenRemedy): { readonly action?: RemedyAction } {
  const { action } = keepAction(remedy);
  return action ? { action: toMessage(action) } : {};
}

function quote(action: Action): string {
  return `'${formatAction(action)}'`;
}

function toMessage(action: Action): RemedyAction {
  return { name: "", node: "", revision: 0, ...action };
}
