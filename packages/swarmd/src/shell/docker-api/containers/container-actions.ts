// Requests about one container. Most go straight to its engine, but a run's life cycle goes through its service.
import type { Node, Service } from "@swarmkit/proto/types";
import { hostOf } from "../../../core/model/engine-support.ts";
import { type Answer, answerPlainJson } from "../http/answer.ts";
import { ApiProblem } from "../http/api-problem.ts";
import { isAsked } from "../http/read-request.ts";
import type { ApiCall, Route } from "../http/route.ts";
import { checkName } from "./container-names.ts";
import type { Engines } from "./engines.ts";
import {
  type EngineContainer,
  findContainer,
  locateContainer,
  placeOfRun,
} from "./find-container.ts";
import { type ContainerPlace, forwardTo, inspectContainer, pathOf } from "./inspected-container.ts";
import { attachToRun, waitForRun } from "./runs/attach.ts";
import { inspectRestingRun, lacksContainer } from "./runs/resting-runs.ts";
import {
  deleteRun,
  killRun,
  renameRun,
  restartRun,
  startRun,
  stopRun,
} from "./runs/run-lifecycle.ts";
import { nameOf, newestTask } from "./runs/run-services.ts";
import {
  removeContainer,
  renameContainer,
  startContainer,
} from "./standalone/standalone-lifecycle.ts";
import { checkCopies } from "./standalone/volume-copies.ts";
import { findNetworksOf, withSwarmNetworks } from "./swarm-networks.ts";

interface Action {
  readonly method: Route["method"];
  /** The last path segment. Empty for the container itself. */
  readonly name: string;
  /** By default, the request is proxied to the engine. */
  readonly onEngine?: (engines: Engines, container: EngineContainer) => Promise<Answer>;
  /** By default, the request applies to the run's current container. */
  readonly onRun?: (engines: Engines, run: Service) => Promise<Answer>;
}

const actions: readonly Action[] = [
  { method: "GET", name: "json", onEngine: inspect, onRun: inspectRun },
  { method: "GET", name: "logs", onEngine: readLogs },
  { method: "GET", name: "top" },
  { method: "GET", name: "stats" },
  { method: "GET", name: "changes", onEngine: listChanges },
  { method: "GET", name: "export" },
  { method: "GET", name: "archive", onEngine: copyFiles },
  { method: "HEAD", name: "archive" },
  { method: "PUT", name: "archive", onEngine: copyFiles },
  {
    method: "POST",
    name: "start",
    onEngine: (engines, it) => startContainer(engines, it, "start"),
    onRun: startRun,
  },
  {
    method: "POST",
    name: "restart",
    onEngine: (engines, it) => startContainer(engines, it, "restart"),
    onRun: restartRun,
  },
  { method: "POST", name: "stop", onRun: stopRun },
  { method: "POST", name: "kill", onRun: killRun },
  { method: "POST", name: "wait", onRun: waitForRun },
  { method: "POST", name: "attach", onRun: attachToRun },
  { method: "POST", name: "exec", onEngine: createExec },
  { method: "POST", name: "pause" },
  { method: "POST", name: "unpause" },
  { method: "POST", name: "resize" },
  { method: "POST", name: "update" },
  {
    method: "POST",
    name: "rename",
    onEngine: async (engines, it) => renameContainer(engines, it, await readNewName(engines)),
    onRun: async (engines, run) => renameRun(engines, run, await readNewName(engines)),
  },
  { method: "DELETE", name: "", onEngine: removeContainer, onRun: deleteRun },
];

export function actionRoutes(open: (call: ApiCall) => Engines): readonly Route[] {
  return actions.map((action) => ({
    method: action.method,
    path: action.name === "" ? "/containers/{id...}" : `/containers/{id...}/${action.name}`,
    ...(action.name === "attach" && { isUpgradable: true as const }),
    answer: (call) => perform(open(call), action),
  }));
}

async function perform(
  engines: Engines,
  { method, name, onEngine, onRun }: Action,
): Promise<Answer> {
  const word = engines.call.parameters["id"] ?? "";
  if (method === "DELETE" && isAsked(engines.call, "link")) return await removeLink(engines, word);
  const located = await locateContainer(engines, word);
  if ("run" in located && onRun !== undefined) return await onRun(engines, located.run);
  const place = "run" in located ? await placeOfRun(engines, located.run) : located;
  return await (onEngine ? onEngine(engines, place) : forwardTo(engines, place, name));
}

/** The files of a running container are what it sees, even if its volume has moved. */
async function copyFiles(engines: Engines, place: ContainerPlace): Promise<Answer> {
  const info = await inspectContainer(engines, place);
  if (!info.State.Running)
    await checkCopies(engines, place.node, info, engines.call.query.get("path") ?? "/");
  return await forwardTo(engines, place, "archive");
}

/** A link is named `CONTAINER/ALIAS`. */
async function removeLink(engines: Engines, link: string): Promise<Answer> {
  const [parent = "", alias = ""] = link.replace(/^\//, "").split("/");
  const { node } = await findContainer(engines, parent);
  return await forwardTo(engines, { node, name: parent }, encodeURIComponent(alias));
}

async function readNewName(engines: Engines): Promise<string> {
  const name = (engines.call.query.get("name") ?? "").replace(/^\/?([^/]+\/)?/, "");
  if (name === "") throw new ApiProblem(400, "Neither old nor new names may be empty");
  await checkName(engines, name);
  return name;
}

async function inspect(engines: Engines, place: ContainerPlace, name?: string): Promise<Answer> {
  const info = await inspectContainer(engines, place, String(engines.call.query));
  const shown = withSwarmNetworks(info, await findNetworksOf(engines.swarm, [info]));
  return answerPlainJson({ ...shown, Name: name ?? shown.Name, Node: describeNode(place.node) });
}

/** Classic Swarm added this to `inspect`, and Docker's clients know the field. */
function describeNode(node: Node): object {
  const { addr } = node.status;
  return { ID: node.id, IP: addr, Addr: addr, Name: hostOf(node) };
}

async function inspectRun(engines: Engines, run: Service): Promise<Answer> {
  const task = await newestTask(engines.swarm, run.id);
  if (task === undefined || lacksContainer(task)) return answerPlainJson(inspectRestingRun(run));
  return await inspect(engines, await placeOfRun(engines, run), `/${nameOf(run)}`);
}

async function readLogs(engines: Engines, place: ContainerPlace): Promise<Answer> {
  const query = new URLSearchParams(engines.call.redaction.logQuery(engines.call.query));
  return await forwardTo(engines.with({ query }), place, "logs");
}

async function listChanges(engines: Engines, place: ContainerPlace): Promise<Answer> {
  const { call } = engines;
  if (call.redaction.isEmpty) return await forwardTo(engines, place, "changes");
  return answerPlainJson(
    await engines.ask(place.node, pathOf(place, "changes"), call.redaction.parse),
  );
}

/** Records the node of the exec instance, because the client's next requests carry only its ID. */
async function createExec(engines: Engines, place: ContainerPlace): Promise<Answer> {
  const answer = await forwardTo(engines, place, "exec");
  if (answer.status !== 201 || typeof answer.body !== "object") return answer;
  const chunks: Uint8Array[] = [];
  for await (const chunk of answer.body) chunks.push(Buffer.from(chunk));
  const body = Buffer.concat(chunks).toString("utf8");
  engines.memory.remember((JSON.parse(body) as { readonly Id: string }).Id, place.node.id);
  return { ...answer, body };
}
