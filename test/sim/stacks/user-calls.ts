// Serves a user's request through the manager's own authorization, on a simulated swarm's store.

import type { MessageName } from "../../../packages/proto/gen/types.ts";
import { getCodec, rpcs } from "../../../packages/proto/src/index.ts";
import { RpcError } from "../../../packages/swarmctl/src/client/rpc-error.ts";
import { succeed } from "../../../packages/swarmd/src/core/lib/outcome.ts";
import type { UserPrincipal } from "../../../packages/swarmd/src/core/model/principal.ts";
import { RefusalError } from "../../../packages/swarmd/src/shell/base/refusal-error.ts";
import type { Apis } from "../../../packages/swarmd/src/shell/manager/api/apis.ts";
import type { Call } from "../../../packages/swarmd/src/shell/manager/api/call.ts";
import {
  ControlApi,
  type ControlApiOptions,
} from "../../../packages/swarmd/src/shell/manager/api/control-api.ts";
import {
  rpcTable,
  type TableRpc,
} from "../../../packages/swarmd/src/shell/manager/api/rpc-table.ts";
import { bindRpc } from "../../../packages/swarmd/src/shell/manager/api/serve-rpc.ts";
import type { SwarmWorld } from "../../../packages/swarmd/src/testing/swarm-world.ts";

/** The parts of a manager that a world adds to the Control API. */
export type MoreApis = Partial<Pick<Apis, "repository">> & {
  readonly nodes?: Pick<ControlApiOptions, "inspectPaths" | "requestReports"> &
    Partial<Pick<ControlApiOptions, "awaitProtection">>;
};

export function isServedForUsers(name: TableRpc, { repository }: MoreApis): boolean {
  const { kind, resource } = rpcTable[name];
  if (resource === "backup" && repository !== undefined) return true;
  return kind !== "shell" || name === "CheckChanges";
}

export async function callAs(
  swarm: SwarmWorld,
  principal: UserPrincipal,
  name: TableRpc,
  request: object,
  { nodes, ...moreApis }: MoreApis = {},
): Promise<unknown> {
  const view = () => swarm.view;
  const store: Pick<ControlApiOptions["store"], "readFresh" | "scratch" | "view" | "write"> = {
    view,
    readFresh: async () => succeed(swarm.view),
    scratch: async () => succeed(swarm.scratch()),
    // A real write resolves once it is committed.
    write: async (change, author) => {
      const outcome = swarm.write(change, author);
      swarm.settle();
      return outcome;
    },
  };
  // No simulated request needs the other parts of a manager.
  const control = new ControlApi({
    store,
    inspectPaths: async () => [],
    inspectPorts: async () => [],
    probeRoutes: async () => [],
    requestReports: async () => [],
    awaitProtection: async () => undefined,
    roots: { prepare: async () => undefined },
    ...nodes,
    images: { findSignatures: async () => undefined },
    context: () => swarm.controlContext(),
  } as unknown as ControlApiOptions);
  const codec = getCodec<MessageName>(rpcs[name].request);
  const input = codec.decode(codec.encode(codec.create(request)));
  const apis = { control, view, audit: { isEnabled: false }, ...moreApis } as Apis;
  const { signal } = new AbortController();
  try {
    const call = { caller: { principal, nodeId: "" }, signal } as Call;
    return await bindRpc(name)(apis, input, call, () => undefined);
  } catch (error) {
    if (!(error instanceof RefusalError)) throw error;
    const status = error.code.toUpperCase().replaceAll("-", "_") as RpcError["status"];
    throw new RpcError(status, error.message, false, error.finding);
  } finally {
    swarm.settle();
  }
}
