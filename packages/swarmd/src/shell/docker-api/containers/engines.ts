// Access to the Docker engines of the swarm's nodes for the duration of one request.

import type { Node, Task } from "@swarmkit/proto/types";
import { compareText, taskName } from "@swarmkit/spec";
import { swarmdVersionOf } from "@swarmkit/spec/swarmd-version";
import { findTaskStack } from "../../../core/access/ownership.ts";
import {
  readVersionRange,
  type VersionRange,
  withVersion,
} from "../../../core/docker-api/versions.ts";
import type { Millis } from "../../../core/lib/time.ts";
import {
  hasEngine,
  hostOf,
  isEngineDown,
  reportsEngineFault,
} from "../../../core/model/engine-support.ts";
import { RefusalError } from "../../base/refusal-error.ts";
import type { EngineCall, EngineReply } from "../../manager/api/engine-api.ts";
import { type Answer, answerPlainJson, withWarnings } from "../http/answer.ts";
import { ApiProblem, toProblem } from "../http/api-problem.ts";
import { readText, toAnswer, toBody, toEngineCall } from "../http/proxy.ts";
import type { ApiCall } from "../http/route.ts";
import { type DockerApiNode, openSwarm } from "../swarm/context.ts";
import { unlessMissing } from "../swarm/find-object.ts";
import type { SwarmClient } from "../swarm/swarm-client.ts";
import type { EngineMemory } from "./engine-memory.ts";

/** Per-node timeout of a fan-out request. A slower engine counts as silent. */
const answerMsMax: Millis = 10_000;
/** Maximum number of nodes that are queried concurrently. */
const nodesAtOnceMax = 32;
/** Timeout for a change that continues after its client has disconnected. */
const detachedMsMax: Millis = 110_000;

export interface NodeAnswer<T> {
  readonly node: Node;
  readonly value: T;
}

interface Answers<T> {
  /** Sorted by hostname. */
  readonly answers: readonly NodeAnswer<T>[];
  /** The errors of the engines that could not tell, which excludes 404. */
  readonly problems: readonly NodeProblem[];
}

/** Names the node to which a request could not be proxied. */
class NodeRefusal extends RefusalError {
  constructor(node: Node, cause: RefusalError) {
    super(cause.code, `node ${hostOf(node)}: ${cause.message}`, { cause });
  }
}

/** One node's failure in a request to all engines. */
export class NodeProblem extends ApiProblem {
  readonly node: Node;
  /** False if the engine or the access rules have refused the request. */
  readonly isSilence: boolean;

  constructor(node: Node, error: unknown) {
    const { message, status } = toProblem(error instanceof NodeRefusal ? error.cause : error);
    const isSilence = !(error instanceof ApiProblem) && status !== 403;
    const remedy = reportsEngineFault(node)
      ? `; restart Docker there, or run 'docker node update --availability drain ${node.id}', which restarts tasks that are not sticky on other nodes without their local data`
      : "; try again";
    super(isSilence ? 503 : status, `node ${hostOf(node)}: ${message}${isSilence ? remedy : ""}`);
    this.node = node;
    this.isSilence = isSilence;
  }
}

export class Engines {
  readonly call: ApiCall;
  readonly swarm: SwarmClient;
  readonly memory: EngineMemory;
  readonly #local: DockerApiNode;
  #nodes: Promise<readonly Node[]> | undefined;
  #nodesById = new Map<string, Promise<Node | undefined>>();
  /** By node ID, why an engine did not contribute to a request to all engines. */
  #failures = new Map<string, string>();

  constructor(call: ApiCall, local: DockerApiNode, memory: EngineMemory) {
    this.call = call;
    this.swarm = openSwarm(local, call);
    this.memory = memory;
    this.#local = local;
  }

  /** The node that serves the request. */
  get localNodeId(): string {
    return this.#local.status().nodeId;
  }

  /** Records an attempt to reach a task that is hidden from the client, which is only told that the task does not exist. */
  auditHidden(matches: (task: Task) => boolean): void {
    const audit = this.#local.manager()?.audit;
    if (audit === undefined) return;
    const view = audit.view();
    const [task] = view.find("task", { by: "all" }).filter(matches);
    if (task === undefined) return;
    const { address = "", principal, request } = this.call;
    const object = { kind: "task", name: taskName(task), stack: findTaskStack(view, task) };
    audit.record(
      { principal, address },
      { type: "refusal", request: `${request.method} containers`, ...object },
    );
  }

  /** Returns access for a modified request. */
  with(changes: Partial<Pick<ApiCall, "query" | "signal" | "version">>): Engines {
    const engines = new Engines({ ...this.call, ...changes }, this.#local, this.memory);
    engines.#nodes = this.#nodes;
    engines.#nodesById = this.#nodesById;
    engines.#failures = this.#failures;
    return engines;
  }

  /** Returns access that outlasts the client's connection, for changes of several steps. */
  detached(): Engines {
    return this.with({ signal: AbortSignal.timeout(detachedMsMax) });
  }

  /** Lists all nodes of the swarm by hostname, once per request. */
  nodes(): Promise<readonly Node[]> {
    this.#nodes ??= this.swarm
      .call("ListNodes")
      .then(({ nodes }) =>
        nodes.toSorted((left, right) => compareText(hostOf(left), hostOf(right))),
      );
    return this.#nodes;
  }

  /** Returns undefined if the node has left the swarm. */
  findNode(nodeId: string): Promise<Node | undefined> {
    const node =
      this.#nodesById.get(nodeId) ??
      unlessMissing(this.swarm.call("GetNode", { nodeId })).then((found) => found?.node);
    this.#nodesById.set(nodeId, node);
    return node;
  }

  async node(id: string): Promise<Node> {
    const found = await this.findNode(id);
    if (found !== undefined) return found;
    throw new ApiProblem(404, `node ${id} is no longer in the swarm`);
  }

  /**
   * Like `tryAll`, but there are no answers only if every engine said 404. Clients that reconcile state would take an
   * engine's silence for a deletion.
   */
  async askAll<T>(path: string, parse: (text: string) => T = JSON.parse): Promise<Answers<T>> {
    const result = await this.tryAll(path, parse);
    const [problem] = result.problems;
    if (result.answers.length === 0 && problem !== undefined) throw problem;
    return result;
  }

  /** Sends a GET to every reachable engine. */
  async tryAll<T>(path: string, parse: (text: string) => T = JSON.parse): Promise<Answers<T>> {
    const nodes = (await this.nodes()).filter(hasEngine);
    const answers: NodeAnswer<T>[] = [];
    const problems: NodeProblem[] = [];
    const next = nodes[Symbol.iterator]();
    const work = async (): Promise<void> => {
      for (const node of next) {
        try {
          answers.push({ node, value: await this.ask(node, path, parse) });
        } catch (error) {
          if (toProblem(error).status !== 404) problems.push(new NodeProblem(node, error));
        }
      }
    };
    await Promise.all(Array.from({ length: nodesAtOnceMax }, work));
    answers.sort((left, right) => compareText(hostOf(left.node), hostOf(right.node)));
    for (const { node, message } of problems) this.#failures.set(node.id, message);
    return { answers, problems };
  }

  /** Explains each engine whose objects the answers so far lack, because it has failed or is down. */
  async listWarnings(): Promise<readonly string[]> {
    return (await this.nodes()).flatMap((node) => {
      const why = isEngineDown(node) ? whyNot(node) : this.#failures.get(node.id);
      return why === undefined ? [] : [`Lists may be incomplete: ${why}`];
    });
  }

  /** Responds with what `collect` gathers from all engines, and names those that it lacks. */
  async answerAll(collect: (engines: Engines) => Promise<unknown>): Promise<Answer> {
    return withWarnings(answerPlainJson(await collect(this)), await this.listWarnings());
  }

  /** Sends a GET and parses the response. Throws an `ApiProblem` with the engine's status code. */
  async ask<T>(node: Node, path: string, parse: (text: string) => T = JSON.parse): Promise<T> {
    const signal = AbortSignal.any([this.call.signal, AbortSignal.timeout(answerMsMax)]);
    return parse(await this.#read(node, { method: "GET", path, headers: {} }, signal));
  }

  /** Resolves when the engine removes the container. Throws if it does not exist, or on timeout. */
  async awaitRemoval(node: Node, containerId: string): Promise<void> {
    const signal = AbortSignal.any([this.call.signal, AbortSignal.timeout(answerMsMax)]);
    const path = `/containers/${containerId}/wait?condition=removed`;
    await this.#read(node, { method: "POST", path, headers: { "content-length": "0" } }, signal);
  }

  /** Sends a mutating request with an optional JSON body, without a timeout. */
  async command<T>(node: Node, method: string, path: string, body = ""): Promise<T> {
    const text = await this.#command(node, { method, path, body });
    return (text === "" ? undefined : JSON.parse(text)) as T;
  }

  /** Runs `act` for all engines in parallel, waits for all, and then throws the first error, if any. */
  async atAll<T>(act: (node: Node) => Promise<T>): Promise<readonly NodeAnswer<T>[]> {
    const nodes = (await this.nodes()).filter(hasEngine);
    if (nodes.length === 0) throw new ApiProblem(503, "no node has a Docker engine");
    const outcomes = await Promise.allSettled(
      nodes.map(async (node) => ({ node, value: await act(node) })),
    );
    const failed = outcomes.findIndex(({ status }) => status === "rejected");
    if (failed === -1) return outcomes.flatMap((it) => (it.status === "fulfilled" ? it.value : []));
    throw new NodeProblem(
      nodes[failed] as Node,
      (outcomes[failed] as PromiseRejectedResult).reason,
    );
  }

  /** Like `command`, for newline-delimited JSON responses. */
  async commandLines<T>(node: Node, method: string, path: string): Promise<readonly T[]> {
    return parseLines(await this.#command(node, { method, path, body: "" }));
  }

  async #command(
    node: Node,
    { body, method, path }: Readonly<Record<"body" | "method" | "path", string>>,
  ): Promise<string> {
    const headers = {
      "content-length": String(Buffer.byteLength(body)),
      ...(body === "" ? {} : { "content-type": "application/json" }),
      "x-registry-auth": this.call.request.headers["x-registry-auth"],
    };
    const call = { method, path, headers, ...(body === "" ? {} : { body: toBody(body) }) };
    return await this.#read(node, call, this.call.signal);
  }

  async #read(node: Node, call: EngineCall, signal: AbortSignal): Promise<string> {
    const reply = await this.#exchange(node, call, signal);
    const text = await readText(reply);
    if (reply.status < 400) return text;
    throw new ApiProblem(reply.status, readMessage(text));
  }

  /** Proxies the current request to a node's engine. `path` has no version prefix. */
  async forward(node: Node, path: string): Promise<Answer> {
    return await this.#answer(node, toEngineCall(this.call, path));
  }

  /** Sends a GET for `path` and streams the engine's response. */
  async open(node: Node, path: string): Promise<Answer> {
    return await this.#answer(node, { method: "GET", path, headers: {} });
  }

  async #answer(node: Node, call: EngineCall): Promise<Answer> {
    return toAnswer(await this.#exchange(node, call, this.call.signal));
  }

  async #exchange(node: Node, call: EngineCall, signal: AbortSignal): Promise<EngineReply> {
    if (!hasEngine(node)) {
      const isUnsupported = node.status.state === "READY" && !isEngineDown(node);
      throw new ApiProblem(isUnsupported ? 501 : 503, whyNot(node));
    }
    try {
      const path = withVersion(
        call.path,
        this.call.version,
        await this.#findVersions(node, signal),
      );
      const reply = await this.swarm.exchange(node.id, { ...call, path }, signal);
      // An engine's minimum version is a setting, so it can change within a release.
      if (reply.status === 400) this.memory.versions.delete(node.id);
      return reply;
    } catch (error) {
      const isSilence = error instanceof RefusalError && error.code === "unavailable";
      throw isSilence && !error.message.includes(node.id) ? new NodeRefusal(node, error) : error;
    }
  }

  /** Returns the highest API version that the node's engine supports; it rejects newer ones. */
  async versionOf(node: Node): Promise<number> {
    return (await this.#findVersions(node, this.call.signal)).newest;
  }

  async #findVersions({ description, id }: Node, signal: AbortSignal): Promise<VersionRange> {
    const release = description?.engine?.engineVersion ?? "";
    const known = this.memory.versions.get(id);
    if (known?.release === release) return known;
    const call = { method: "GET", path: "/version", headers: {} };
    const reply = await this.swarm.exchange(id, call, signal);
    const versions = { release, ...readVersionRange(await readText(reply)) };
    if (reply.status === 200) this.memory.versions.set(id, versions);
    return versions;
  }
}

/** Parses newline-delimited JSON. */
export function parseLines<T>(text: string): readonly T[] {
  const lines = text.split("\n").filter((line) => line.trim() !== "");
  return lines.map((line) => JSON.parse(line) as T);
}

/** Explains why requests cannot be proxied to the node's engine. */
export function whyNot(node: Node): string {
  const name = `node ${hostOf(node)}`;
  if (node.status.state !== "READY") return `${name} is ${node.status.state.toLowerCase()}`;
  if (isEngineDown(node)) return `${name} is drained, and its Docker Engine is not responding`;
  return swarmdVersionOf(node) === ""
    ? `${name} runs Docker's own agent, which does not proxy engine requests; connect to its engine directly`
    : `${name} runs its tasks without a Docker engine`;
}

function readMessage(text: string): string {
  try {
    return (JSON.parse(text) as { readonly message: string }).message;
  } catch {
    return text.trim();
  }
}
