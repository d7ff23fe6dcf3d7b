// Decides what the choice of a node's directory changes.

import type { Node } from "@swarmkit/proto/types";
import { meetsConstraints } from "../constraint.ts";
import { isWanted } from "../liveness.ts";
import { listRecords, type SwarmState } from "../swarm-state.ts";
import {
  type DirectoryRecord,
  directoryRecords,
  isOnShare,
  unknownDirectory,
} from "./directories.ts";
import { findNodeOf, toPathPrefix } from "./directory-locator.ts";
import { listOpenPaths, type PathSurvey, toSurveyKey } from "./path-surveys.ts";

interface PathChoice {
  /** The slots that have had another directory at the path accept the present one. */
  readonly directories: ReadonlyMap<string, DirectoryRecord>;
  /** The tasks that have no directory yet go to the node. */
  readonly surveys: ReadonlyMap<string, PathSurvey>;
}

export function choosePath(state: SwarmState, path: string, node: Node): PathChoice {
  const directories = [...listRecords(state, directoryRecords, toPathPrefix(path))]
    .filter(
      ([, it]) => it.path === path && (isOnShare(it) || findNodeOf(state, it)?.id === node.id),
    )
    .map(([key, it]) => [key, { ...it, ...unknownDirectory }] as const);
  const surveys = state
    .find("task", { by: "task-state", state: "PENDING" })
    .filter((task) => isWanted(task) && meetsConstraints(task.spec, node))
    .flatMap((task) => listOpenPaths(state, task))
    .filter(({ survey }) => survey.path === path)
    .map(({ survey }) => [toSurveyKey(survey), { ...survey, chosenId: node.id }] as const);
  return { directories: new Map(directories), surveys: new Map(surveys) };
}
