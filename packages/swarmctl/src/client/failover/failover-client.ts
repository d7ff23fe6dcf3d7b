// A client for a swarm rather than for one manager. A call is repeated on another manager only if it is a read or was
// certainly not executed. A stream is never repeated here, because only its reader knows where to resume.
import { CliError } from "../../base/errors.ts";
import { type ControlClient, isReadCall } from "../control-client.ts";
import { wasNotSent } from "../grpc-client.ts";
import { RpcError } from "../rpc-error.ts";
import type { KnownSwarm } from "../ssh/manager-place.ts";
import type { ManagerLink } from "./manager-link.ts";
import { type FailoverOptions, ManagerPicker } from "./manager-picker.ts";

export function createFailoverClient(known: KnownSwarm, options: FailoverOptions): ControlClient {
  const picker = new ManagerPicker(known, options);
  /** Returns the link on which the call can be repeated, or throws the error to report. */
  const recover = async (error: unknown, isRead: boolean): Promise<ManagerLink> => {
    const isUnexecuted = wasNotSent(error) || (error instanceof RpcError && error.isUnexecuted);
    const isLost = error instanceof CliError && error.kind === "unavailable";
    if (isUnexecuted ? !picker.hasAlternatives : !isLost) throw error;
    const health = await picker.pick(options.mayAsk).catch(() => undefined);
    if (!isRead && !isUnexecuted) throw error;
    // A manager closes the connections of a revoked key, and says why on the next one.
    if (health?.isGood !== true) throw health?.refusal ?? error;
    return health.link;
  };
  const request = async <T>(isRead: boolean, use: (client: ControlClient) => Promise<T>) => {
    const attempt = (link: ManagerLink): Promise<T> => {
      const result = link.client.then(use);
      if (!isRead) link.writes.add(result);
      return result.finally(() => link.writes.delete(result));
    };
    const link = await picker.link();
    return await attempt(link).catch(async (error) => await attempt(await recover(error, isRead)));
  };
  const once = async <T>(use: (client: ControlClient) => Promise<T>): Promise<T> => {
    const { client } = await picker.link();
    return await client.then(use).catch(rethrow);
  };
  const rethrow = async (error: unknown): Promise<never> => {
    await recover(error, true);
    if (known.key === undefined || !(error instanceof CliError)) throw error;
    // A manager responds, and it accepts the key.
    const why = "the manager closed it, as it does when it stops or when your rights change";
    const remedy = "check whether any change took effect, then try again";
    throw new CliError(
      error.kind,
      { what: "lost the connection to swarmd", why, remedy },
      { cause: error },
    );
  };
  async function* explain<T>(messages: AsyncIterable<T>): AsyncGenerator<T> {
    try {
      yield* messages;
    } catch (error) {
      await rethrow(error);
    }
  }
  async function* stream<T>(use: (client: ControlClient) => AsyncIterable<T>): AsyncGenerator<T> {
    yield* explain(use(await (await picker.link()).client));
  }
  return {
    call: (name, parts) => request(isReadCall(name), (client) => client.call(name, parts)),
    listTasks: (parts) => stream((client) => client.listTasks(parts)),
    listServices: (parts) => stream((client) => client.listServices(parts)),
    saveSnapshot: () => stream((client) => client.saveSnapshot()),
    searchLogs: (parts, cancel) => stream((client) => client.searchLogs(parts, cancel)),
    subscribeLogs: (parts, cancel) => stream((client) => client.subscribeLogs(parts, cancel)),
    watch: (parts, cancel) => stream((client) => client.watch(parts, cancel)),
    callEngine: async (call, cancel) => {
      const reply = await once((client) => client.callEngine(call, cancel));
      return { ...reply, body: explain(reply.body) };
    },
    pushBlob: (head, data) => once((client) => client.pushBlob(head, data)),
    commitImage: (parts) => request(false, (client) => client.commitImage(parts)),
    // These concern one host, and another manager must never stand in for it.
    leaveSwarm: (parts, limitMs) => picker.onNamedHost((host) => host.leaveSwarm(parts, limitMs)),
    findStatus: () => picker.onNamedHost((host) => host.findStatus()),
    findNodeId: (which) =>
      which === "named"
        ? picker.onNamedHost(findRespondingNodeId)
        : request(true, (client) => client.findNodeId()),
    close: () => picker.close(),
  };
}

/** Throws if the host is not a manager that responds, because the caller would otherwise guess which node is meant. */
async function findRespondingNodeId(host: ControlClient): Promise<string | undefined> {
  const nodeId = await host.findNodeId();
  if (nodeId === undefined) await host.call("ListClusters", {});
  return nodeId;
}
