// Translates classic Swarm's constraint and affinity expressions into placement constraints.

import type { Node } from "@swarmkit/proto/types";
import type { CreateBody } from "../../../core/docker-api/create-body.ts";
import { readWishes, type Wish } from "../../../core/docker-api/run-wishes.ts";
import { hostOf } from "../../../core/model/engine-support.ts";
import { ApiProblem, take } from "../http/api-problem.ts";
import type { Engines } from "./engines.ts";
import { findContainer } from "./find-container.ts";
import type { RunPlace } from "./runs/run-spec.ts";

export async function readPlacement(
  engines: Engines,
  { Env: env, Labels: labels }: CreateBody,
): Promise<{ readonly place: RunPlace; readonly warnings: readonly string[] }> {
  const read = take(readWishes(env ?? [], labels ?? {}));
  const constraints: string[] = [];
  const warnings: string[] = [];
  for (const wish of read.wishes) {
    const found = await toConstraints(engines, wish);
    if (found !== undefined) constraints.push(...found);
    else if (wish.isSoft)
      warnings.push(`no node satisfies the soft condition ${wish.key} ${wish.value}`);
    else {
      const what = `${wish.kind}:${wish.key}${wish.isEqual ? "==" : "!="}${wish.value}`;
      throw new ApiProblem(
        500,
        `Unable to find a node that satisfies the following conditions [${what}]`,
      );
    }
  }
  return { place: { constraints, env: read.env, labels: read.labels }, warnings };
}

/** Returns undefined if no node satisfies the expression. */
async function toConstraints(engines: Engines, wish: Wish): Promise<readonly string[] | undefined> {
  const nodes = await engines.nodes();
  const sign = wish.isEqual ? "==" : "!=";
  if (wish.kind === "affinity") {
    const near = await findNear(engines, wish);
    if (!wish.isEqual) return near.map((id) => `node.id!=${id}`);
    return near.slice(0, 1).map((id) => `node.id==${id}`);
  }
  const fits = compile(wish.value);
  const meant = nodes.filter((node) => fits(propertyOf(node, wish.key)));
  if (wish.isEqual && meant.length === 0) return undefined;
  if (!wish.value.includes("*")) return [`${nameProperty(nodes, wish.key)}${sign}${wish.value}`];
  // Constraints do not support patterns, so exclude the other nodes by ID.
  const others = wish.isEqual ? nodes.filter((node) => !meant.includes(node)) : meant;
  return others.map(({ id }) => `node.id!=${id}`);
}

/** Uses the engine label, as classic Swarm did, if any node has one with this key; otherwise the node label. */
function nameProperty(nodes: readonly Node[], key: string): string {
  if (key === "node") return "node.hostname";
  const isOfEngines = nodes.some(
    ({ description }) => description?.engine?.labels[key] !== undefined,
  );
  return `${isOfEngines ? "engine" : "node"}.labels.${key}`;
}

function propertyOf(node: Node, key: string): string | undefined {
  if (key === "node") return hostOf(node);
  return node.description?.engine?.labels[key] ?? node.spec.annotations.labels[key];
}

/** `*` matches any text. Regular expressions are rejected because their running time is unbounded. */
function compile(value: string): (text: string | undefined) => boolean {
  if (/^\/.*\/$/s.test(value)) {
    throw new ApiProblem(
      400,
      `${value}: regular expressions are not supported; use * as a wildcard`,
    );
  }
  const parts = value.split("*").map((part) => part.replaceAll(/[\\^$.+?()[\]{}|]/g, "\\$&"));
  const pattern = new RegExp(`^${parts.join(".*")}$`, "s");
  return (text) => text !== undefined && pattern.test(text);
}

/** Returns the IDs of the nodes that have the named container or image, or a container with the label. */
async function findNear(engines: Engines, { key, value }: Wish): Promise<readonly string[]> {
  if (key === "container") return [(await findContainer(engines, value)).node.id];
  const isImage = key === "image";
  const path = isImage ? "/images/json" : "/containers/json?all=1";
  const { answers } = await engines.askAll<readonly Listed[]>(path);
  const fits = compile(value);
  const has = (item: Listed): boolean =>
    isImage
      ? [item.Id, ...(item.RepoTags ?? []).flatMap(withShortForm)].some(fits)
      : fits(item.Labels?.[key]);
  return answers.filter(({ value: items }) => items.some(has)).map(({ node }) => node.id);
}

interface Listed {
  readonly Id: string;
  readonly RepoTags?: readonly string[] | null;
  readonly Labels?: Readonly<Record<string, string>> | null;
}

/** Returns the reference with and without the default tag. */
function withShortForm(tag: string): readonly string[] {
  return [tag, tag.replace(/:latest$/, "")];
}
