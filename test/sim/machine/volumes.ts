// The cluster volumes that the operator creates and removes, regardless of whether services use them.
import type { DeepPartial, VolumeSpec } from "../../../packages/proto/gen/types.ts";
import { getCodec } from "../../../packages/proto/src/index.ts";
import type { ControlContext } from "../../../packages/swarmd/src/core/control/context.ts";
import { createVolume, removeVolume } from "../../../packages/swarmd/src/core/control/volumes.ts";
import { type Outcome, succeed } from "../../../packages/swarmd/src/core/lib/outcome.ts";
import type { ReadView, WriteTransaction } from "../../../packages/swarmd/src/core/store/types.ts";
import { storageDriver } from "./storage.ts";

/** `disk` is exclusive to one task, and `share` is available to all nodes. */
const accessModes: Readonly<Record<string, DeepPartial<VolumeSpec>["accessMode"]>> = {
  disk: { scope: "SINGLE_NODE", sharing: "NONE", mount: {} },
  share: { scope: "MULTI_NODE", sharing: "ALL", mount: {} },
};

export const volumeNames: readonly string[] = Object.keys(accessModes);

export function createSwarmVolume(
  tx: WriteTransaction,
  name: string,
  context: ControlContext,
): Outcome<unknown> {
  if (findVolume(tx, name) !== undefined) return succeed(undefined);
  const spec = {
    annotations: { name },
    driver: { name: storageDriver },
    accessMode: accessModes[name],
  };
  return createVolume(getCodec("CreateVolumeRequest").create({ spec }), tx, context);
}

/** Fails while the volume is published on a node. */
export function removeSwarmVolume(tx: WriteTransaction, name: string): Outcome<unknown> {
  const volume = findVolume(tx, name);
  if (volume === undefined) return succeed(undefined);
  return removeVolume({ volumeId: volume.id, force: false }, tx);
}

/** Describes a pending volume operation, or returns undefined if there is none. */
export function findVolumeTrouble(view: ReadView): string | undefined {
  for (const { spec, volumeInfo, pendingDelete, publishStatus } of view.find("volume", {
    by: "all",
  })) {
    const { name } = spec.annotations;
    if (volumeInfo === undefined) return `volume ${name} is not made`;
    if (pendingDelete) return `volume ${name} is not deleted`;
    const moving = publishStatus.find(({ state }) => state !== "PUBLISHED");
    if (moving !== undefined) return `volume ${name} is ${moving.state} on ${moving.nodeId}`;
  }
  return undefined;
}

function findVolume(view: ReadView, name: string) {
  return view.find("volume", { by: "name", name })[0];
}
