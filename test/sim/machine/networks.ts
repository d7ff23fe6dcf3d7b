// The networks that the operator creates and removes, regardless of whether services use them.
import { getCodec } from "../../../packages/proto/src/index.ts";
import type { ControlContext } from "../../../packages/swarmd/src/core/control/context.ts";
import {
  createNetwork,
  removeNetwork,
} from "../../../packages/swarmd/src/core/control/networks.ts";
import { type Outcome, succeed } from "../../../packages/swarmd/src/core/lib/outcome.ts";
import type { ReadView, WriteTransaction } from "../../../packages/swarmd/src/core/store/types.ts";

/** Subnets by network name. `wide` gets the next free subnet, and `narrow` has only six addresses. */
const subnets = { wide: "", narrow: "10.200.0.0/29" } as const;

export const networkNames: readonly string[] = Object.keys(subnets);

export function createSwarmNetwork(
  tx: WriteTransaction,
  name: string,
  context: ControlContext,
): Outcome<unknown> {
  if (findNetworkId(tx, name) !== undefined) return succeed(undefined);
  const subnet = subnets[name as keyof typeof subnets];
  const spec = { annotations: { name }, ipam: { configs: subnet === "" ? [] : [{ subnet }] } };
  return createNetwork(getCodec("CreateNetworkRequest").create({ spec }), tx, context);
}

/** Fails while the network is in use. */
export function removeSwarmNetwork(tx: WriteTransaction, name: string): Outcome<unknown> {
  const networkId = findNetworkId(tx, name);
  return networkId === undefined ? succeed(undefined) : removeNetwork({ networkId, name: "" }, tx);
}

export function findNetworkId(view: ReadView, name: string): string | undefined {
  return view.find("network", { by: "name", name })[0]?.id;
}
