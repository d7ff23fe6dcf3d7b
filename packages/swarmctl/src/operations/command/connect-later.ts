import { findPlace } from "../../client/contexts/find-place.ts";
import type { ControlClient } from "../../client/control-client.ts";
import { defaultTimeoutMs, type GlobalFlags } from "./global-flags.ts";
import type { World } from "./world.ts";

/** A client that connects on the first call, and reconnects if the connection to the manager is lost. */
export function connectLater(
  world: World,
  globals: Partial<GlobalFlags>,
  { mayAsk = true }: { readonly mayAsk?: boolean } = {},
): ControlClient {
  const timeoutMs = globals.timeout ?? defaultTimeoutMs;
  let client: Promise<ControlClient> | undefined;
  const forget = (): void => {
    client = undefined;
  };
  const begin = async (): Promise<ControlClient> => {
    const place = findPlace(globals, world);
    const { signal, writeError: tell } = world;
    return await world.connect({ place, timeoutMs, signal, mayAsk, tell, onLost: forget });
  };
  const connect = (): Promise<ControlClient> => {
    client ??= begin().catch((error: unknown) => {
      forget();
      throw error;
    });
    return client;
  };
  return {
    call: async (name, request) => await (await connect()).call(name, request),
    async *listTasks(request) {
      yield* (await connect()).listTasks(request);
    },
    async *listServices(request) {
      yield* (await connect()).listServices(request);
    },
    async *saveSnapshot() {
      yield* (await connect()).saveSnapshot();
    },
    async *searchLogs(request, cancel) {
      yield* (await connect()).searchLogs(request, cancel);
    },
    async *subscribeLogs(request, cancel) {
      yield* (await connect()).subscribeLogs(request, cancel);
    },
    async *watch(request, cancel) {
      yield* (await connect()).watch(request, cancel);
    },
    callEngine: async (call, cancel) => await (await connect()).callEngine(call, cancel),
    pushBlob: async (head, data) => await (await connect()).pushBlob(head, data),
    commitImage: async (request) => await (await connect()).commitImage(request),
    leaveSwarm: async (request, timeoutMs) =>
      await (await connect()).leaveSwarm(request, timeoutMs),
    findStatus: async () => await (await connect()).findStatus(),
    findNodeId: async (which) => await (await connect()).findNodeId(which),
    close: () => {
      // A connection error was already reported by the call that triggered it.
      client?.then((connected) => connected.close()).catch(() => undefined);
    },
  };
}
