// Finds the old copies that one operation has left together. Only all of them put a service's data back to one time.

import type { Revert } from "@swarmkit/proto/types";
import { type DisplacedCopy, listDisplaced, listMountings } from "@swarmkit/spec/data-model";
import { readDisplacement } from "@swarmkit/spec/local-data-operations";
import type { SwarmState } from "@swarmkit/spec/swarm-state";
import type { EngineVolume } from "../../format/local-data/local-volumes.ts";
import { askEngine } from "../../operations/ask-engine.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import { readLocalData } from "../../operations/local-data/requests.ts";

export async function findCompanions(
  context: CommandContext,
  reverts: readonly Revert[],
): Promise<readonly DisplacedCopy[]> {
  const all = await readLocalData(context.client, listDisplaced);
  const isChosen = ({ name, nodeId }: DisplacedCopy): boolean =>
    reverts.some((it) => it.name === name && it.nodeId === nodeId);
  const chosen = all.filter(isChosen);
  const operations = chosen.some(isSetAside) ? await askForOperations(context, all) : undefined;
  const operationOf = (it: DisplacedCopy): string | undefined =>
    operations?.get(`${it.nodeId} ${it.name}`);
  return await readLocalData(context.client, (state) =>
    all.filter(
      (it) =>
        !isChosen(it) &&
        chosen.some((one) =>
          operationOf(one) ? operationOf(one) === operationOf(it) : areLeftTogether(state, one, it),
        ),
    ),
  );
}

export function isSetAside({ copyOf, name }: DisplacedCopy): boolean {
  return copyOf !== name;
}

/** Maps `NODE_ID NAME` to the operation in the volume's label. A node that does not answer must not prevent a revert. */
async function askForOperations(
  context: CommandContext,
  copies: readonly DisplacedCopy[],
): Promise<ReadonlyMap<string, string | undefined>> {
  const nodeIds = new Set(copies.filter(isSetAside).map(({ nodeId }) => nodeId));
  const entries = [...nodeIds].map(async (nodeId) => {
    const call = { nodeId, method: "GET", path: "/volumes" } as const;
    const reply = await askEngine(context, call).catch(() => ({}));
    return ((reply as { Volumes?: readonly EngineVolume[] | null }).Volumes ?? []).map(
      ({ Labels, Name }) =>
        [`${nodeId} ${Name}`, readDisplacement(Labels ?? {})?.operationId] as const,
    );
  });
  return new Map((await Promise.all(entries)).flat());
}

/** A replica that continues on another node leaves all of its data in place, without a label. */
function areLeftTogether(state: SwarmState, one: DisplacedCopy, other: DisplacedCopy): boolean {
  if (isSetAside(one) || isSetAside(other) || one.reason === "unmounted") return false;
  if (one.nodeId !== other.nodeId || one.reason !== other.reason) return false;
  return state.find("service", { by: "all" }).some((service) => {
    const mountings = listMountings(state, service).filter((it) => it.isWritable);
    return mountings
      .filter(({ name }) => name === one.name)
      .some(({ user }) => mountings.some((it) => it.name === other.name && it.user === user));
  });
}
