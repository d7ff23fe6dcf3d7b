// The leader's copy service, one request at a time, so that faults can fall between any two.
import { moveRecords } from "../../../packages/spec/src/local-data/index.ts";
import {
  type CopyJob,
  findCopyJob,
  finishCopy,
  planCopy,
  reportCopy,
} from "../../../packages/swarmd/src/core/local-data/copy-jobs.ts";
import { findRecord } from "../../../packages/swarmd/src/core/records/records.ts";
import type { Contents } from "./data-oracle.ts";
import { HostMarkers } from "./host-markers.ts";
import type { HostWorld, VolumeHost } from "./volume-host.ts";

export interface CopyWorld extends HostWorld {
  hostOf(nodeId: string): VolumeHost | undefined;
}

/** The request that is in flight when the move is aborted still reaches its node, but no later one does. */
export function* performCopy(world: CopyWorld, job: CopyJob): Generator<void> {
  const { swarm } = world;
  const findMove = () => findRecord(swarm.view, moveRecords, job.key);
  const move = findMove();
  const plan = move && planCopy(swarm.view, move);
  if (move === undefined || plan === undefined) return;
  const [source, target] = [plan.source, plan.target].map(({ nodeId }) => world.hostOf(nodeId));
  const finish = (error?: string) =>
    swarm.batch((store) => store.update((tx) => finishCopy(tx, job, error)));
  if (source === undefined || target === undefined) return finish("a node has left");
  const { volumes } = plan.source;
  const originals =
    source.markers || target.markers ? HostMarkers.findOriginals(swarm, plan.source) : [];
  const handsOver = source.markers !== undefined && target.markers !== undefined;
  const staged = new Map<string, Contents>();
  const replaced = HostMarkers.findOriginals(swarm, plan.target);
  const keptAs: string[] = [];
  const keptOnlyAs: string[] = [];
  const read = (name: string) => {
    const contents = source.volumes.get(name);
    if (contents === undefined) return `volume ${name} does not exist`;
    if (job.phase === "syncing" && source.findUsers(name, "write").length > 0) return "in use";
    if (job.phase === "syncing") source.markers?.freeze(name, job.taskId);
    staged.set(name, [...contents]);
    return undefined;
  };
  const activate = (name: string, index: number) => {
    if (target.findUsers(name, "any").length > 0) return "in use";
    const kept = target.replace(name, staged.get(name) ?? [], {
      original: originals[index],
      id: job.taskId,
    });
    if (kept !== undefined) keptAs.push(kept);
    if (kept !== undefined && replaced[index]?.state !== "outdated") keptOnlyAs.push(kept);
    return undefined;
  };
  const handOver = (name: string, index: number) => {
    if (!handsOver) return undefined;
    const isUsed = source.findUsers(name, "write").length > 0;
    if (isUsed || !source.markers?.handOver(name, originals[index], job.taskId, target.name))
      return "used";
    world.oracle.moved(source.volumes.get(name) ?? []);
    return undefined;
  };
  for (const request of job.phase === "copying" ? [read] : [read, activate, handOver]) {
    yield;
    const errors =
      source.isConnected && target.isConnected ? volumes.map(request) : ["unreachable"];
    const error = errors.find((one) => one !== undefined);
    if (findCopyJob(job.key, findMove() ?? { ...move, phase: "failed" })?.taskId !== job.taskId)
      return;
    if (error !== undefined) return finish(error);
  }
  yield;
  const copied = { copied: volumes, keptAs, keptOnlyAs };
  swarm.batch((store) => store.update((tx) => reportCopy(tx, job, copied)));
  finish();
}
