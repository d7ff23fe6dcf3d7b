// Translates classic Swarm's constraint and affinity expressions into placement constraints.

import type { Node } from "@swarmkit/proto/types";
import { compilePattern, listImageNames } from "@swarmkit/spec/placement";
import type { Constraints } from "../../../core/docker-api/choose-node.ts";
import type { CreateBody } from "../../../core/docker-api/create-body.ts";
import { type Expression, readExpressions } from "../../../core/docker-api/run-expressions.ts";
import { hostOf } from "../../../core/model/engine-support.ts";
import { ApiProblem, take } from "../http/api-problem.ts";
import type { Engines } from "./engines.ts";
import { findContainer } from "./find-container.ts";
import type { RunPlace } from "./runs/run-spec.ts";

export async function readPlacement(
  engines: Engines,
  { Env: env, Labels: labels }: CreateBody,
): Promise<{ readonly place: RunPlace & Constraints; readonly warnings: readonly string[] }> {
  const read = take(readExpressions(env ?? [], labels ?? {}));
  const constraints: string[] = [];
  const hardConstraints: string[] = [];
  const warnings: string[] = [];
  for (const expression of read.expressions) {
    const found = await toConstraints(engines, expression);
    if (!expression.isSoft) hardConstraints.push(...(found ?? []));
    if (found !== undefined) constraints.push(...found);
    else if (expression.isSoft)
      warnings.push(`no node satisfies the soft condition ${expression.key} ${expression.value}`);
    else {
      const what = `${expression.kind}:${expression.key}${expression.isEqual ? "==" : "!="}${expression.value}`;
      throw new ApiProblem(
        500,
        `Unable to find a node that satisfies the following conditions [${what}]`,
      );
    }
  }
  return { place: { constraints, hardConstraints, env: read.env, labels: read.labels }, warnings };
}

/** Returns undefined if no node satisfies the expression. */
async function toConstraints(
  engines: Engines,
  expression: Expression,
): Promise<readonly string[] | undefined> {
  const nodes = await engines.nodes();
  const sign = expression.isEqual ? "==" : "!=";
  if (expression.kind === "affinity") {
    const near = await findNear(engines, expression);
    if (expression.isEqual && new Set(near).size === 1) return [`node.id==${near[0]}`];
    const excluded = nodes.filter(({ id }) => near.includes(id) !== expression.isEqual);
    return excluded.length === nodes.length
      ? undefined
      : excluded.map(({ id }) => `node.id!=${id}`);
  }
  const fits = compile(expression.value);
  const meant = nodes.filter((node) => fits(propertyOf(node, expression.key)));
  if (expression.isEqual && meant.length === 0) return undefined;
  if (!isPattern(expression.value))
    return [`${nameProperty(nodes, expression.key)}${sign}${expression.value}`];
  // Constraints do not support patterns, so exclude the other nodes by ID.
  const others = expression.isEqual ? nodes.filter((node) => !meant.includes(node)) : meant;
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

function compile(value: string): (text: string | undefined) => boolean {
  const pattern = compilePattern(value);
  if (!pattern.ok) throw new ApiProblem(400, `${pattern.why}; ${pattern.remedy}`);
  return (text) => text !== undefined && pattern.value(text);
}

function isPattern(value: string): boolean {
  return value.includes("*") || value.startsWith("/");
}

/** Returns the IDs of the nodes that have a matching container, image or task of a service, or a container with the label. */
async function findNear(engines: Engines, { key, value }: Expression): Promise<readonly string[]> {
  if (key === "container" && !isPattern(value))
    return [(await findContainer(engines, value)).node.id];
  // A service's stopped containers are only its history.
  const containers = key === "service" ? "/containers/json" : "/containers/json?all=1";
  const { answers } = await engines.askAll<readonly Listed[]>(
    key === "image" ? "/images/json" : containers,
  );
  const fits = compile(value);
  const has = (item: Listed): boolean => namesOf(item, key).some(fits);
  return answers.filter(({ value: items }) => items.some(has)).map(({ node }) => node.id);
}

interface Listed {
  readonly Id: string;
  readonly Names?: readonly string[] | null;
  readonly RepoTags?: readonly string[] | null;
  readonly Labels?: Readonly<Record<string, string>> | null;
}

function namesOf(
  { Id, Labels, Names, RepoTags }: Listed,
  key: string,
): readonly (string | undefined)[] {
  if (key === "image") return [Id, ...(RepoTags ?? []).flatMap(listImageNames)];
  if (key === "container") return (Names ?? []).map((name) => name.slice(1));
  return [Labels?.[key === "service" ? "com.docker.swarm.service.name" : key]];
}
