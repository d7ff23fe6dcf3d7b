// Says which data a stack has, and where. Unlike a replica's bindings, this includes the services that are gone.
import type { Service } from "@swarmkit/proto/types";
import { isWanted } from "../../liveness.ts";
import { splitMark } from "../../pods/members.ts";
import { stackOf } from "../../stack/labels.ts";
import { listRecords, type SwarmState } from "../../swarm-state.ts";
import { hostPathOf, isOnOwnDisk } from "../directories.ts";
import { localVolumesOf } from "../local-volumes.ts";
import { slotRecords } from "../records.ts";
import { type Data, toData } from "./data.ts";
import { findNodeOf, listDirectories } from "./directory-locator.ts";

/** A path or a volume that a service mounts or has written to. */
export interface StackData extends Data {
  readonly service: string;
  /** The path in the container. Empty if it is not known. */
  readonly target: string;
  readonly isWritable: boolean;
  /** Empty if no node of the swarm is known to have the data. */
  readonly nodeId: string;
  /** Set if the node has reported that the path is on its own disk. */
  readonly isOnOwnDisk?: boolean;
}

/** Running tasks come first. They are the only evidence of readers, and under a leader that keeps no records. */
export function listStackData(state: SwarmState, stack: string): readonly StackData[] {
  const services = state.find("service", { by: "all" }).filter((it) => stackOf(it) === stack);
  const directories = listDirectories(state)
    .filter((it) => it.stack === stack && it.isWritable)
    .map((it) => ({
      ...toData(it.path),
      service: it.service,
      target: it.target,
      isWritable: true,
      nodeId: findNodeOf(state, it)?.id ?? "",
      isOnOwnDisk: isOnOwnDisk(it),
    }));
  const volumes = [...listRecords(state, slotRecords, `${stack}_`)]
    .filter(([, { nodeId }]) => state.get("node", nodeId))
    .flatMap(([key, { nodeId, volumes }]) => {
      const service = key.replace(/\.\d+$/, "");
      return volumes.map((name) => ({
        ...toData(name),
        service,
        target: "",
        isWritable: true,
        nodeId,
      }));
    });
  return [...services.flatMap((it) => listMountedBy(state, it)), ...directories, ...volumes];
}

/** Lists each mount once for every running task, and once without a node. */
function listMountedBy(state: SwarmState, { id, spec }: Service): readonly StackData[] {
  const nodeIds = state
    .find("task", { by: "service", serviceId: id })
    .filter((task) => isWanted(task) && task.status.state === "RUNNING")
    .map(({ nodeId }) => nodeId);
  const volumes = localVolumesOf(spec.task);
  return (spec.task.container?.mounts ?? [])
    .filter((mount) => hostPathOf(mount) !== "" || volumes.includes(mount.source))
    .flatMap((mount) =>
      [...nodeIds, ""].map((nodeId) => ({
        ...toData(hostPathOf(mount) || mount.source),
        service: spec.annotations.name,
        target: splitMark(mount.target)[1],
        isWritable: !mount.readonly,
        nodeId,
      })),
    );
}

/**
 * Returns where a service has last written to the data. It takes over from the services that are not `kept` by the
 * deployment, as a renamed service does, unless it is deployed and has written there itself.
 */
export function listLastWrites(
  state: SwarmState,
  all: readonly StackData[],
  {
    name,
    service,
    kept,
  }: { readonly name: string; readonly service: string; readonly kept: readonly string[] },
): readonly StackData[] {
  const isDeployed = (it: StackData): boolean =>
    state.find("service", { by: "name", name: it.service }).length > 0;
  const writes = all.filter((it) => it.name === name && it.isWritable && it.nodeId !== "");
  const own = writes.filter((it) => it.service === service);
  if (own.some(isDeployed)) return own;
  const departed = writes.filter((it) => !kept.includes(it.service));
  return own.length === 0 ? departed : [...own, ...departed.filter(isDeployed)];
}
