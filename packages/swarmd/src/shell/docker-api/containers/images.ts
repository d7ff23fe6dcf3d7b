// Image routes. Changes apply to all nodes, because a task can be scheduled on any of them.

import type { Node } from "@swarmkit/proto/types";
import { hasEngine, hostOf } from "../../../core/model/engine-support.ts";
import { type Answer, answerEmpty, answerPlainJson } from "../http/answer.ts";
import { ApiProblem, toProblem } from "../http/api-problem.ts";
import type { ApiCall, Route } from "../http/route.ts";
import type { Engines, NodeAnswer } from "./engines.ts";
import { closeToReaders } from "./for-readers.ts";

export interface ListedImage {
  readonly Id: string;
  readonly RepoTags?: readonly string[] | null;
  readonly RepoDigests?: readonly string[] | null;
  readonly Size: number;
  readonly Containers: number;
}

export function imageRoutes(open: (call: ApiCall) => Engines): readonly Route[] {
  return [
    {
      method: "GET",
      path: "/images/json",
      answer: async (call) => answerPlainJson(await listImages(open(call))),
    },
    { method: "POST", path: "/images/create", answer: (call) => pull(open(call)) },
    { method: "GET", path: "/images/{id...}/json", answer: (call) => inspect(open(call), "json") },
    {
      method: "GET",
      path: "/images/{id...}/history",
      answer: (call) => inspect(open(call), "history"),
    },
    { method: "POST", path: "/images/{id...}/tag", answer: (call) => tag(open(call)) },
    { method: "DELETE", path: "/images/{id...}", answer: (call) => remove(open(call)) },
  ];
}

/** Lists an image once, even if several nodes have it. */
async function listImages(engines: Engines): Promise<readonly ListedImage[]> {
  const path = `/images/json?${engines.call.query}`;
  const { answers } = await engines.askAll<readonly ListedImage[]>(path);
  return mergeImages(answers.flatMap(({ value }) => value));
}

export function mergeImages(images: readonly ListedImage[]): readonly ListedImage[] {
  return [...Map.groupBy(images, ({ Id }) => Id).values()].map((same) => {
    const [first] = same as [ListedImage];
    const collect = (key: "RepoTags" | "RepoDigests"): readonly string[] => [
      ...new Set(same.flatMap((image) => image[key] ?? [])),
    ];
    const containers = same.map(({ Containers }) => Containers).filter((count) => count > 0);
    return {
      ...first,
      RepoTags: collect("RepoTags"),
      RepoDigests: collect("RepoDigests"),
      Containers: containers.length === 0 ? first.Containers : sum(containers),
    };
  });
}

export function sum(numbers: readonly number[]): number {
  return numbers.reduce((total, number) => total + number, 0);
}

async function inspect(engines: Engines, what: string): Promise<Answer> {
  closeToReaders(engines.call);
  const [found] = await findImage(engines, what);
  return answerPlainJson(found.value);
}

/** Tags the image on every node that has it. */
async function tag(engines: Engines): Promise<Answer> {
  const { parameters, query } = engines.call;
  const path = `/images/${toPath(parameters["id"] ?? "")}/tag?${query}`;
  for (const { node } of await findImage(engines, "json")) {
    await engines.command(node, "POST", path);
  }
  return answerEmpty(201);
}

/** Returns the responses of the nodes that have the image. Throws if no node has it. */
async function findImage(
  engines: Engines,
  what: string,
): Promise<readonly [NodeAnswer<unknown>, ...NodeAnswer<unknown>[]]> {
  const name = engines.call.parameters["id"] ?? "";
  const { answers } = await engines.askAll<unknown>(`/images/${toPath(name)}/${what}`);
  const [found, ...others] = answers;
  if (found === undefined) throw new ApiProblem(404, `No such image: ${name}`);
  return [found, ...others];
}

export async function findImageHolders(
  engines: Engines,
  image: string,
): Promise<readonly NodeAnswer<Pick<ListedImage, "RepoDigests">>[]> {
  return (await engines.askAll<ListedImage>(`/images/${toPath(image)}/json`)).answers;
}

/** Pulls an image on one node, with the credentials and the platform of the current request. Returns false on failure. */
export async function pullImage(engines: Engines, node: Node, image: string): Promise<boolean> {
  // Without a tag, the engine would pull all tags.
  const fromImage = /[:@][^/]*$/.test(image) ? image : `${image}:latest`;
  const query = new URLSearchParams({
    fromImage,
    platform: engines.call.query.get("platform") ?? "",
  });
  try {
    const lines = await engines.commandLines<PullLine>(node, "POST", `/images/create?${query}`);
    return lines.every(({ error }) => error === undefined);
  } catch {
    return false;
  }
}

/** Escapes an image name but keeps its slashes, which the route accepts. */
function toPath(name: string): string {
  return name.split("/").map(encodeURIComponent).join("/");
}

async function remove(engines: Engines): Promise<Answer> {
  const name = engines.call.parameters["id"] ?? "";
  const path = `/images/${toPath(name)}?${engines.call.query}`;
  const removed: unknown[] = [];
  const problems: ApiProblem[] = [];
  for (const node of await askable(engines)) {
    try {
      removed.push(...(await engines.command<readonly unknown[]>(node, "DELETE", path)));
    } catch (error) {
      problems.push(toProblem(error));
    }
  }
  const problem = problems.find(({ status }) => status !== 404);
  if (problem !== undefined) throw problem;
  if (removed.length === 0) throw new ApiProblem(404, `No such image: ${name}`);
  const different = new Map(removed.map((item) => [JSON.stringify(item), item]));
  return answerPlainJson([...different.values()]);
}

export async function askable(engines: Engines): Promise<readonly Node[]> {
  return (await engines.nodes()).filter(hasEngine);
}

/** Pulls on all nodes in parallel. The response has already started, so errors are reported as lines in the stream. */
async function pull(engines: Engines): Promise<Answer> {
  if (engines.call.query.has("fromSrc")) {
    throw new ApiProblem(
      501,
      "a swarm cannot import images; import on an engine and push to a registry",
    );
  }
  const nodes = await askable(engines);
  if (nodes.length === 0)
    throw new ApiProblem(503, "cannot pull the image: no node has a Docker engine");
  return { status: 200, contentType: "application/json", body: pullEverywhere(engines, nodes) };
}

interface PullLine {
  readonly status?: string;
  readonly error?: string;
}

async function* pullEverywhere(
  engines: Engines,
  nodes: readonly Node[],
): AsyncGenerator<string, void, undefined> {
  const path = `/images/create?${engines.call.query}`;
  const pulls = nodes.map(async (node) => {
    const id = hostOf(node);
    try {
      const lines = await engines.commandLines<PullLine>(node, "POST", path);
      const error = lines.find((line) => line.error !== undefined)?.error;
      if (error !== undefined) return toFailure(id, error);
      return { id, status: lines.at(-1)?.status ?? "Pull complete" };
    } catch (error) {
      return toFailure(id, toProblem(error).message);
    }
  });
  for (const node of nodes) yield toLine({ id: hostOf(node), status: "Pulling" });
  for (const pulled of pulls) yield toLine(await pulled);
}

function toFailure(host: string, text: string): object {
  const message = `node ${host}: ${text}`;
  return { errorDetail: { message }, error: message };
}

function toLine(value: object): string {
  return `${JSON.stringify(value)}\n`;
}
