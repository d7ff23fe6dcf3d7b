// Finds the old copies that one operation has left together. Only all of them put a service's data back to one time.

import type { Revert } from "@swarmkit/proto/types";
import { type DisplacedCopy, listDisplaced, listMountings } from "@swarmkit/spec/data-model";
import type { SwarmState } from "@swarmkit/spec/swarm-state";
import type { CommandContext } from "../../operations/command/context.ts";
import {
  isSetAside,
  type LabeledCopy,
  withLabels,
} from "../../operations/local-data/old-copies.ts";
import { readLocalData } from "../../operations/local-data/requests.ts";

/** `labeled` has all old copies, as they were known for this choice. */
export async function findCompanions(
  context: CommandContext,
  reverts: readonly Revert[],
): Promise<Record<"companions" | "labeled", readonly LabeledCopy[]>> {
  const all = await readLocalData(context.client, listDisplaced);
  const isChosen = ({ name, nodeId }: DisplacedCopy): boolean =>
    reverts.some((it) => it.name === name && it.nodeId === nodeId);
  const chosen = all.filter(isChosen);
  const labeled = chosen.some(isSetAside) ? await withLabels(context, all) : all;
  const operations = new Map(labeled.map((it) => [`${it.nodeId} ${it.name}`, it.operationId]));
  const operationOf = (it: DisplacedCopy): string | undefined =>
    operations.get(`${it.nodeId} ${it.name}`);
  const companions = await readLocalData(context.client, (state) =>
    all.filter(
      (it) =>
        !isChosen(it) &&
        chosen.some((one) =>
          operationOf(one) ? operationOf(one) === operationOf(it) : areLeftTogether(state, one, it),
        ),
    ),
  );
  return { companions, labeled };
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
