import type { DisplacedCopy } from "@swarmkit/spec/data-model";
import { readDisplacement } from "@swarmkit/spec/local-data-operations";
import type { EngineVolume } from "../../format/local-data/local-volumes.ts";
import { askEngine } from "../ask-engine.ts";
import type { CommandContext } from "../command/context.ts";

export interface LabeledCopy extends DisplacedCopy {
  /** Set if its node was asked for its label, and has not answered. */
  readonly isSilent?: boolean;
}

export function isSetAside({ copyOf, name }: DisplacedCopy): boolean {
  return copyOf !== name;
}

/** Adds what only a volume's label says, such as the operation that has left it. A silent node must not prevent a revert. */
export async function withLabels(
  context: CommandContext,
  copies: readonly DisplacedCopy[],
): Promise<readonly LabeledCopy[]> {
  const nodeIds = new Set(copies.filter(isSetAside).map(({ nodeId }) => nodeId));
  const replies = [...nodeIds].map(async (nodeId) => {
    const call = { nodeId, method: "GET", path: "/volumes" } as const;
    const reply = await askEngine(context, call).catch(() => undefined);
    return [nodeId, reply as { Volumes?: readonly EngineVolume[] | null } | undefined] as const;
  });
  const byNode = new Map(await Promise.all(replies));
  return copies.map((copy) => {
    if (!isSetAside(copy)) return copy;
    const reply = byNode.get(copy.nodeId);
    const labels = reply?.Volumes?.find(({ Name }) => Name === copy.name)?.Labels;
    return { ...copy, ...readDisplacement(labels ?? {}), isSilent: reply === undefined };
  });
}
