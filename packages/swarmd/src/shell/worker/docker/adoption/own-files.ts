// Finds the files that a Compose container has outside its mounts, and keeps them as old copies when a stack replaces it.
import { listParents } from "@swarmkit/spec/directories";
import {
  composeLabels,
  type OwnFiles,
  type ProjectResult,
} from "@swarmkit/spec/local-data-operations";
import type { ContainerInfo } from "dockerode";
import { groupChanges, isNoise, looksLikeData } from "../../../../core/container/own-files.ts";
import type { KeepFiles } from "../../executor/volume-engine.ts";
import type { Engine } from "../engine.ts";

/** Each takes a request to the engine. A directory with more files counts as data without them. */
const measuredFilesMax = 30;
const measuredDirectoriesMax = 20;
/** Each takes an export of the container. The other directories share one old copy. */
const separateCopiesMax = 4;

interface Directory extends OwnFiles {
  readonly paths: readonly string[];
}

export interface Keeping {
  readonly engine: Engine;
  readonly keepFiles: KeepFiles;
  readonly signal: AbortSignal;
}

/** The largest directories with data come first. */
export async function findOwnFiles(
  engine: Engine,
  { Id: containerId, Mounts }: ContainerInfo,
): Promise<readonly Directory[]> {
  const mounted = Mounts.map(({ Destination }) => Destination);
  const groups = groupChanges(await engine.listChanges(containerId), mounted);
  const found: Directory[] = [];
  for (const [index, [path, paths]] of [...groups].entries()) {
    const telling = paths.filter((it) => !isNoise(it));
    const measured = index < measuredDirectoriesMax ? telling.slice(0, measuredFilesMax) : [];
    let bytesMin = 0;
    for (const file of measured) bytesMin += await engine.measureFile(containerId, file);
    if (bytesMin === 0 && measured.length === telling.length) continue;
    found.push({ containerId, path, paths, bytesMin, isData: looksLikeData(path, bytesMin) });
  }
  return found.sort(
    (left, right) => Number(right.isData) - Number(left.isData) || right.bytesMin - left.bytesMin,
  );
}

/** The container has stopped. A repetition fills the same volumes again. */
export async function keepOwnFiles(
  { engine, keepFiles, signal }: Keeping,
  project: string,
  container: ContainerInfo,
): Promise<NonNullable<ProjectResult["kept"]>> {
  const service = `${project}_${container.Labels[composeLabels.service]}`;
  const all = await findOwnFiles(engine, container);
  const separate = all.filter((it) => it.isData && it.path !== "/").slice(0, separateCopiesMax);
  const others = all.filter((it) => !separate.includes(it));
  const rest = {
    path: (others.length === 1 && others[0]?.path) || "/",
    paths: others.flatMap((it) => it.paths),
  };
  const kept = [];
  for (const [index, { path, paths }] of [...separate, rest].entries()) {
    if (paths.length === 0) continue;
    const name = `${service}-files.replaced-${container.Id.slice(0, 7)}${index}`;
    const copyOf = `${service}:${path}`;
    // The parents bring their owners and modes.
    const wanted = new Set(paths.flatMap((it) => [...listParents(it), it]));
    const entries = [...wanted].map((it) => it.slice(1));
    const openArchive = () => engine.exportContainer(container.Id, signal);
    const origin = { copyOf, reason: "adoption" };
    await keepFiles(engine, { name, origin, entries, openArchive }, signal);
    kept.push({ name, copyOf });
  }
  return kept;
}
