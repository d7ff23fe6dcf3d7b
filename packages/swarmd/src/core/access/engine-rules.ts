// The rules for users' requests to a node's engine. The leader and the node see these requests as a manager's, so the
// manager that accepts them makes the only check.
import type { Task } from "@swarmkit/proto/types";
import { taskName } from "@swarmkit/spec";
import { listContainers, toContainerName } from "@swarmkit/spec/pods";
import type { Field, Fields } from "../docker-api/create-fields.ts";
import { readFields } from "../docker-api/read-fields.ts";
import type { EngineAction } from "../engine-exchange/engine-request.ts";
import { type Outcome, type Refusal, succeed } from "../lib/outcome.ts";
import type { ReadView } from "../store/types.ts";
import { hideInEngineResponse } from "./hide-commands.ts";
import { findTaskStack, ownsTask } from "./ownership.ts";
import { describeRight } from "./route-actions.ts";
import { adviseGrant, deny, grantIn, type RpcRules, type Scope } from "./scope.ts";
import { checkTaskAccess, describeForeign } from "./service-rules.ts";

export interface EngineQuestion
  extends Pick<EngineAction, "forwardedPort" | "isChange" | "name" | "path" | "target"> {
  readonly nodeId: string;
  /** True if a Docker API route makes the request, and redacts what it passes on. */
  readonly isFromRoute: boolean;
  /** The container in which the user's key has created the exec instance `target` on this node, if it has. */
  readonly execContainer: string | undefined;
}

/** What must be done to an allowed request. */
export interface EnginePermit {
  /** Returns the JSON body to send instead of the client's. */
  readonly rebuild?: (body: string) => Outcome<string>;
  /** Returns the JSON response to send instead of the engine's. */
  readonly show?: (response: string) => string;
}

const containerReads = ["json", "logs", "stats", "changes", "pull"].map(
  (it) => `GET containers/${it}`,
);
const containerSessions = [
  ...["attach", "exec", "forward", "resize"].map((it) => `POST containers/${it}`),
  ...["GET", "HEAD", "PUT"].map((method) => `${method} containers/archive`),
];
const execSessions = ["POST exec/start", "POST exec/resize", "GET exec/json"];
/** The queries that swarmctl sends with a list. A filter could confirm a guess about what the response omits. */
const plainQuery = /^[^?]*(\?(all=1|type=volume))?$/;

/** The RPC only opens the stream. `decideEngineRequest` decides the request that it carries. */
export const engineRules: RpcRules = { CallEngine: { viewer: {}, deployer: {} } };

const asItIs = succeed<EnginePermit>({});

export function decideEngineRequest(question: EngineQuestion, scope: Scope): Outcome<EnginePermit> {
  const { role } = scope.user;
  if (role === "admin") return asItIs;
  if (role === "viewer") return decideForViewer(question, scope);
  return role === "deployer" ? decideForDeployer(question, scope) : denyRequest(question, scope);
}

function decideForViewer(question: EngineQuestion, scope: Scope): Outcome<EnginePermit> {
  const { isChange, isFromRoute, name, path, target } = question;
  const redacted = succeed({ show: hideInEngineResponse });
  const isList =
    target === "" && ["GET containers/json", "GET volumes", "GET system/df"].includes(name);
  if (isFromRoute && !isChange && name.startsWith("GET "))
    return isList || name === "GET exec/json" ? redacted : asItIs;
  if (name === "GET version" || name === "GET containers/stats") return asItIs;
  if (isList && plainQuery.test(path)) return redacted;
  return denyRequest(question, scope);
}

function decideForDeployer(question: EngineQuestion, scope: Scope): Outcome<EnginePermit> {
  const { execContainer, isFromRoute, name, nodeId, path, target } = question;
  const { user, view } = scope;
  if (name === "GET version") return asItIs;
  if (name === "GET containers/json" && target === "" && (isFromRoute || plainQuery.test(path)))
    return succeed({ show: (response) => keepOwnContainers(response, nodeId, scope) });
  const right = findDeployerRight(question);
  if (right === false || (right === "with exec" && !user.exec)) return denyRequest(question, scope);
  // These refusals are the same whether or not the target exists.
  const container = execSessions.includes(name) ? execContainer : target;
  if (container === undefined)
    return deny(user, [`exec ${target} was not created with this key on this manager`]);
  const task = findContainerTask(view, nodeId, container);
  if (task === undefined || !ownsTask(scope, task))
    return deny(user, [describeForeign("container", container)]);
  if (right === "with exec" && !grantIn(user, findTaskStack(view, task)).exec)
    return denyRequest(question, scope);
  const problems = right === "with exec" ? checkTaskAccess(task, scope) : [];
  if (problems.length > 0) return deny(user, problems);
  // This holds even for a network that an administrator has given to the stack.
  if (question.forwardedPort !== undefined && isOnHostNetwork(task))
    return deny(user, [`task ${task.id}: a port on the host's network needs the admin role`]);
  if (name !== "POST containers/exec") return asItIs;
  return succeed({ rebuild: (body) => rebuildExec(body, scope) });
}

function isOnHostNetwork({ networks }: Task): boolean {
  return networks.some(({ network }) =>
    [network?.spec.annotations.name, network?.spec.driverConfig?.name].includes("host"),
  );
}

/** Whether a deployer may make the request for a container of its own. */
function findDeployerRight({ name, target }: EngineQuestion): boolean | "with exec" {
  if (containerSessions.includes(name) || execSessions.includes(name)) return "with exec";
  return target !== "" && containerReads.includes(name);
}

function denyRequest(question: EngineQuestion, scope: Scope): Refusal {
  const { user } = scope;
  const deployer = findDeployerRight(question);
  const right = describeRight(user, { viewer: false, deployer });
  const advice = user.role === "deployer" && deployer ? [adviseGrant(scope, "--exec")] : [];
  const what =
    question.forwardedPort !== undefined
      ? "port forwarding"
      : `the engine request ${question.name}`;
  return deny(user, [`${what} needs ${right}`, ...advice]);
}

/** Accepts only a container's full ID or name. An engine might resolve a prefix to a different container. */
export function findContainerTask(view: ReadView, nodeId: string, word: string): Task | undefined {
  if (nodeId === "" || word === "") return undefined;
  return view
    .find("task", { by: "node", nodeId })
    .find((task) => task.status.container?.containerId === word || listNames(task).includes(word));
}

function listNames(task: Task): readonly string[] {
  return listContainers(task.spec).map((member) => toContainerName(taskName(task), member));
}

/** Containers are matched by name, because an image can give a standalone container the labels of a task. */
function keepOwnContainers(response: string, nodeId: string, scope: Scope): string {
  const tasks = scope.view.find("task", { by: "node", nodeId });
  const names = new Set(tasks.flatMap((it) => (ownsTask(scope, it) ? listNames(it) : [])));
  const listed = JSON.parse(response) as readonly { readonly Names?: readonly string[] | null }[];
  return JSON.stringify(
    listed.filter(({ Names }) => Names?.some((name) => names.has(name.slice(1)))),
  );
}

const text: Field = { kind: "text" };
const flag: Field = { kind: "flag" };

const execFields: Fields = {
  AttachStdin: flag,
  AttachStdout: flag,
  AttachStderr: flag,
  Cmd: { kind: "texts" },
  ConsoleSize: { kind: "list" },
  // Some clients repeat the container from the path. The engine ignores it.
  Container: text,
  Detach: flag,
  DetachKeys: text,
  Env: { kind: "texts" },
  Privileged: flag,
  Tty: flag,
  User: text,
  WorkingDir: text,
};

/** The engine gets only fields that were checked here, because Go matches names by rules of its own. */
function rebuildExec(json: string, { user }: Scope): Outcome<string> {
  const read = readFields<object>(json, execFields);
  if (!read.ok) return read;
  const { body, used, warnings } = read.value;
  if (used.includes("Privileged"))
    return deny(user, ["Privileged: a privileged exec needs the admin role"]);
  if (warnings.length === 0) return succeed(JSON.stringify(body));
  const known = Object.keys(execFields).join(", ");
  return deny(user, [`an exec with fields other than ${known} needs the admin role`]);
}
