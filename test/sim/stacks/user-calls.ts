// Serves a user's request through the manager's own authorization, on a simulated swarm's store.
import { getCodec, rpcs } from "../../../packages/proto/src/index.ts";
import { RpcError } from "../../../packages/swarmctl/src/client/rpc-error.ts";
import { succeed } from "../../../packages/swarmd/src/core/lib/outcome.ts";
import { RefusalError } from "../../../packages/swarmd/src/shell/base/refusal-error.ts";
import { ControlApi } from "../../../packages/swarmd/src/shell/manager/api/control-api.ts";
import { rpcTable } from "../../../packages/swarmd/src/shell/manager/api/rpc-table.ts";
import { bindRpc } from "../../../packages/swarmd/src/shell/manager/api/serve-rpc.ts";

export function isServedForUsers(name, { repository }) {
  const { kind, resource } = rpcTable[name];
  if (resource === "backup" && repository !== undefined) return true;
  return kind !== "shell" || name === "CheckChanges";
}

export async function callAs(swarm, principal, name, request, moreApis = {}) {
  const view = () => swarm.view;
  const control = new ControlApi({
    store: {
      view,
      readFresh: async () => succeed(swarm.view),
      scratch: async () => succeed(swarm.scratch()),
      write: async (change, author) => swarm.write(change, author),
    },
    images: { findSignatures: async () => undefined },
    context: () => swarm.controlContext(),
  });
  const codec = getCodec(rpcs[name].request);
  const input = codec.decode(codec.encode(codec.create(request)));
  const apis = { control, view, audit: { isEnabled: false }, ...moreApis };
  const { signal } = new AbortController();
  try {
    return await bindRpc(name)(apis, input, { caller: { principal, nodeId: "" }, signal });
  } catch (error) {
    if (!(error instanceof RefusalError)) throw error;
    const status = error.code.toUpperCase().replaceAll("-", "_");
    throw new RpcError(status, error.message, false, error.finding);
  } finally {
    swarm.settle();
  }
}
