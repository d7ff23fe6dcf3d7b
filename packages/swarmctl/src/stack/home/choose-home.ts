// Finds the node and the directory that a stack's relative paths refer to.

import { posix } from "node:path";
import { getCodec } from "@swarmkit/proto";
import type { Node } from "@swarmkit/proto/types";
import { meetsConstraints } from "@swarmkit/spec";
import type { StackService } from "@swarmkit/spec/compose";
import { listLastWrites, type StackData } from "@swarmkit/spec/data-model";
import type { StackHome } from "@swarmkit/spec/directories";
import { hostPathOf } from "@swarmkit/spec/directories";
import { takesTasks } from "@swarmkit/spec/fitness";
import type { SwarmState } from "@swarmkit/spec/swarm-state";
import type { Present } from "../present.ts";
import { mountsOf, type RelativeMount, type Roots, resolveIn } from "./relative-mounts.ts";

export interface HomeFacts {
  readonly stack: string;
  readonly present: Present;
  /** Has `present`, and the records of the stack's data. */
  readonly state: SwarmState;
  readonly relative: readonly RelativeMount[];
  readonly data: readonly StackData[];
  readonly local: Roots;
  /** The node on which swarmctl runs. */
  readonly self: Node | undefined;
  readonly isLenient: boolean;
}

/** A service with a relative mount keeps its own data, so no other service takes that over. */
export function findLastWrites(
  { data, relative, state }: HomeFacts,
  service: string,
  name: string,
): readonly StackData[] {
  return listLastWrites(state, data, {
    name,
    service,
    kept: relative.map(({ owner }) => owner.name),
  });
}

export function findLastNode(
  facts: HomeFacts,
  { owner }: RelativeMount,
  path: string,
): Node | undefined {
  const [last] = findLastWrites(facts, owner.name, path);
  return facts.present.nodes.find(({ id }) => id === last?.nodeId);
}

/** A home is kept once a service uses it or it has had data. Until then, each deployment chooses it again. */
export function isSettled(home: StackHome, data: readonly StackData[]): boolean {
  const paths = [...home.paths, ...home.relativePaths];
  return home.services.length > 0 || data.some(({ name }) => paths.includes(name));
}

/** Returns the directory against which another client has resolved the paths, or else the local one. */
export function inferRoot({ local, relative, data }: HomeFacts, root: keyof Roots): string {
  const mounts = relative.filter((it) => it.root === root);
  const mountedAt = ({ target }: RelativeMount): readonly StackData[] =>
    data.filter((it) => it.target === target && it.kind === "path");
  const candidates = mounts.flatMap((mount) => {
    const steps = mount.tail.split("/").filter(Boolean);
    const up = steps.filter((it) => it !== "..").map(() => "..");
    // A path such as ../data does not reveal the last names of the directory.
    const names = local[root].split(/[/\\]/);
    const down = names.slice(names.length - (steps.length - up.length));
    return mountedAt(mount).map(({ name }) => posix.resolve(name, ...up, ...down));
  });
  const countMatches = (candidate: string): number =>
    mounts.filter((it) =>
      mountedAt(it).some(({ name }) => name === resolveIn({ ...local, [root]: candidate }, it)),
    ).length;
  const [best] = candidates
    .filter(countMatches)
    .sort((left, right) => countMatches(right) - countMatches(left));
  return best ?? local[root];
}

export function isEligible({ spec }: StackService, node: Node): boolean {
  return meetsConstraints(getCodec("TaskSpec").create(spec.task ?? {}), node);
}

export function chooseNode(
  { present, relative, self, data }: HomeFacts,
  roots: Roots,
): Node | undefined {
  const paths = relative.map((mount) => resolveIn(roots, mount));
  // A reader would never see the files of a writer that cannot run in the home.
  const sharedWrites = relative.filter(
    ({ isReadOnly, owner }, at) =>
      !isReadOnly &&
      relative.some((it, other) => it.owner.name !== owner.name && paths[other] === paths[at]),
  );
  const hasDataElsewhere = (owner: StackService, { id }: Node): boolean => {
    const sources = mountsOf(owner).map((mount) => hostPathOf(mount) || mount.source);
    return data.some(
      (it) =>
        it.service === owner.name && sources.includes(it.name) && !["", id].includes(it.nodeId),
    );
  };
  const rank = (node: Node): readonly number[] => {
    const here = data.filter(({ nodeId }) => nodeId === node.id);
    return [
      here.some(({ isWritable, name }) => isWritable && paths.includes(name)),
      here.some(({ name }) => paths.includes(name)),
      sharedWrites.every(({ owner }) => isEligible(owner, node) && !hasDataElsewhere(owner, node)),
      takesTasks(node),
      // After a leader change, no node takes tasks for a moment.
      node.spec.availability === "ACTIVE" && node.status.state !== "DOWN",
      relative.some(({ owner }) => isEligible(owner, node)),
      node === self,
      here.length,
      relative.filter(({ owner }) => isEligible(owner, node)).length,
      node.role === "MANAGER",
    ].map(Number);
  };
  const [best] = present.nodes
    .map((node) => ({ node, rank: rank(node) }))
    .sort(
      (left, right) => right.rank.map((it, at) => it - (left.rank[at] ?? 0)).find(Boolean) ?? 0,
    );
  return best?.node;
}
