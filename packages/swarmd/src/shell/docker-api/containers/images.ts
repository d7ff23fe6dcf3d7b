// Image routes. Changes apply to all nodes, because a task can be scheduled on any of them.

import type { Node } from "@swarmkit/proto/types";
import { formatImageName, parseImageName } from "@swarmkit/spec";
import {
  hasEngine,
  hostOf,
  isEngineDown,
  reportsEngineFault,
} from "../../../core/model/engine-support.ts";
import { type Answer, answerEmpty, answerPlainJson } from "../http/answer.ts";
import { ApiProblem } from "../http/api-problem.ts";
import type { ApiCall, Route } from "../http/route.ts";
import { type Engines, NodeProblem, whyNot } from "./engines.ts";
import {
  copyOn,
  dropOutdatedName,
  type ImageCopy,
  imagePath,
  nameImage,
  noSuchImage,
  resolveImage,
} from "./image-names.ts";
import { removeImage } from "./remove-images.ts";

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
      answer: (call) => open(call).answerAll(listImages),
    },
    { method: "POST", path: "/images/create", answer: (call) => pull(open(call)) },
    { method: "GET", path: "/images/{id...}/json", answer: (call) => inspect(open(call)) },
    {
      method: "GET",
      path: "/images/{id...}/history",
      answer: (call) => readHistory(open(call)),
    },
    { method: "POST", path: "/images/{id...}/tag", answer: (call) => tag(open(call)) },
    {
      method: "DELETE",
      path: "/images/{id...}",
      answer: async (call) => answerPlainJson(await removeImage(open(call))),
    },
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

async function inspect(engines: Engines): Promise<Answer> {
  const [{ value }] = await findImage(engines);
  return answerPlainJson(value);
}

async function readHistory(engines: Engines): Promise<Answer> {
  const [{ node, value }] = await findImage(engines);
  return answerPlainJson(await engines.ask(node, imagePath(value.Id, "/history")));
}

/** Tags the image on every node that has it, under any name, and takes the new name from the others. */
async function tag(engines: Engines): Promise<Answer> {
  const { query } = engines.call;
  const name = readTagName(query.get("repo") ?? "", query.get("tag") ?? "");
  if (name === undefined)
    throw new ApiProblem(400, "invalid reference format: the new name must be REPOSITORY[:TAG]");
  const named = await findImage(engines);
  const { current } = await resolveImage(engines, named[0].value.Id);
  const unnamed = current.filter(({ node }) => copyOn(named, node) === undefined);
  const before = await resolveImage(engines, name);
  if (before.problems.length > 0) throw before.problems[0];
  const copies = [...named, ...unnamed];
  await nameImage(engines, copies, name);
  await dropOutdatedName(engines.detached(), copies, before);
  return answerEmpty(201);
}

/** Returns the name in Docker's short form, or undefined if it is invalid or has a digest. */
function readTagName(repository: string, tag: string): string | undefined {
  const parsed = parseImageName(
    tag === "" ? repository : `${repository.replace(/:[^:/]*$/, "")}:${tag}`,
  );
  return parsed === undefined || parsed.digest !== undefined ? undefined : formatImageName(parsed);
}

/** Returns the copies of the image that the request names. Throws if no node has it. */
async function findImage(engines: Engines): Promise<readonly [ImageCopy, ...ImageCopy[]]> {
  const image = await resolveImage(engines, engines.call.parameters["id"] ?? "");
  const [found, ...others] = image.current;
  if (found === undefined) throw noSuchImage(image);
  return [found, ...others];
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
  const pulledOn: Node[] = [];
  const problems: NodeProblem[] = [];
  const pulls = nodes.map(async (node) => {
    try {
      const lines = await engines.commandLines<PullLine>(node, "POST", path);
      const error = lines.find((line) => line.error !== undefined)?.error;
      if (error !== undefined) throw new ApiProblem(500, error);
      pulledOn.push(node);
      return toLine({ id: hostOf(node), status: lines.at(-1)?.status ?? "Pull complete" });
    } catch (error) {
      return new NodeProblem(node, error);
    }
  });
  for (const node of nodes) yield toLine({ id: hostOf(node), status: "Pulling" });
  const skipped = (await engines.nodes()).filter((node) => !hasEngine(node));
  for (const node of skipped)
    yield toLine({ id: hostOf(node), status: `Skipped: ${whyNot(node)}` });
  for await (const result of pulls) {
    if (result instanceof NodeProblem) problems.push(result);
    else yield result;
  }
  const isDown = skipped.some((node) => node.status.state !== "READY" || isEngineDown(node));
  if (isDown || problems.length > 0) await outrankOthers(engines, pulledOn);
  // Clients disconnect at the first error.
  for (const { isSilence, message, node } of problems) {
    yield isSilence && reportsEngineFault(node) && pulledOn.length > 0
      ? toLine({ id: hostOf(node), status: `Skipped: ${message}` })
      : toLine({ errorDetail: { message }, error: message });
  }
}

/** Tags a pulled image again, so that the name means it even if a node that missed the pull has a younger image. */
async function outrankOthers(engines: Engines, nodes: readonly Node[]): Promise<void> {
  const { query } = engines.call;
  const [fromImage, tag] = [query.get("fromImage") ?? "", query.get("tag") ?? ""];
  const name = readTagName(fromImage, tag);
  const isAllTags = tag === "" && !/:[^/]*$/.test(fromImage);
  if (name === undefined || isAllTags || nodes.length === 0) return;
  const { current, outdated } = await resolveImage(engines, name);
  const copies = nodes.flatMap((node) => copyOn([...current, ...outdated], node) ?? []);
  await nameImage(engines, copies, name);
}

function toLine(value: object): string {
  return `${JSON.stringify(value)}\n`;
}
