// The requests of a deployment, and how they are made under managers that have no transactions.
import type { DeepPartial, PlannedChange, Service } from "@swarmkit/proto/types";
import { findHoldReason } from "@swarmkit/spec/releases";
import type { ControlClient } from "../../client/control-client.ts";
import { ignoring, RpcError } from "../../client/rpc-error.ts";
import { changeNewest } from "../../operations/change-newest.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import { awaitGone, withRuns } from "./await-gone.ts";

export interface Step {
  /** The object that changes. */
  readonly name: string;
  readonly request: DeepPartial<PlannedChange>;
  /** The step is refused if this service's spec has changed. */
  readonly expected?: Service | undefined;
  /** Whether the deployment has nothing more to do to the object. */
  readonly isFinal?: boolean;
  readonly onApplied?: (service: Service | undefined) => void;
}

/** Waits for a removed service's tasks, which may hold volumes and ports. Restores it if its replacement is refused. */
export async function applyOneByOne(
  context: CommandContext,
  steps: readonly Step[],
  beforeEach: () => Promise<void>,
): Promise<void> {
  const { client } = context;
  const written = new Map<string, Service | undefined>();
  const removed = new Map<string, Service | undefined>();
  for (const { expected, name, onApplied, request } of steps) {
    // Stopping now would leave the stack without the service.
    if (!removed.has(name)) await beforeEach();
    const seen = expected && (written.get(name) ?? expected);
    const serviceId = request.removeService?.serviceId;
    if (serviceId !== undefined) {
      removed.set(name, await getUnchanged(client, serviceId, seen));
      const ids = await withRuns(client, [serviceId]);
      await client.call("RemoveService", { serviceId });
      onApplied?.(undefined);
      await awaitGone({ ...context, timeoutMs: undefined }, ids);
      continue;
    }
    try {
      await writeObject(context, request);
      written.set(name, await writeService(client, request, seen));
    } catch (error) {
      const spec = removed.get(name)?.spec;
      if (spec !== undefined && error instanceof RpcError && error.status !== "ALREADY_EXISTS")
        await client.call("CreateService", { spec });
      throw error;
    }
    onApplied?.(written.get(name));
  }
}

export async function writeObject(
  { client }: CommandContext,
  request: Step["request"],
): Promise<void> {
  if (request.removeNetwork) await client.call("RemoveNetwork", request.removeNetwork);
  if (request.createNetwork) await client.call("CreateNetwork", request.createNetwork);
  if (request.createSecret) await client.call("CreateSecret", request.createSecret);
  if (request.updateSecret) await client.call("UpdateSecret", request.updateSecret);
  if (request.createConfig) await client.call("CreateConfig", request.createConfig);
  if (request.updateConfig) await client.call("UpdateConfig", request.updateConfig);
  if (request.createVolume) await client.call("CreateVolume", request.createVolume);
  if (request.updateVolume) await client.call("UpdateVolume", request.updateVolume);
}

async function writeService(
  client: ControlClient,
  { createService, restoreService, resumeUpdate, stageService, updateService }: Step["request"],
  expected: Service | undefined,
): Promise<Service | undefined> {
  if (resumeUpdate) return await resume(client, resumeUpdate.serviceId ?? "");
  const given = createService ?? updateService ?? stageService ?? restoreService;
  if (given === undefined) return undefined;
  const write = async (old?: Service): Promise<Service | undefined> => {
    const request = old ? { ...given, serviceVersion: old.meta.version } : given;
    if (restoreService) return (await client.call("RestoreService", request)).service;
    // Under a manager that cannot stage it, the service goes on after its own hook.
    const staged =
      stageService && (await client.call("StageService", request).catch(ignoring("UNIMPLEMENTED")));
    return (staged ?? (await client.call(old ? "UpdateService" : "CreateService", request)))
      .service;
  };
  const serviceId = (updateService ?? stageService ?? restoreService)?.serviceId;
  if (!serviceId) return await write();
  // Managers write status updates constantly. Only a changed spec is a real conflict.
  const look = (): Promise<Service> => getUnchanged(client, serviceId, expected);
  return await changeNewest(expected ?? (await look()), { look, write });
}

async function resume(client: ControlClient, serviceId: string): Promise<Service | undefined> {
  const service = await getUnchanged(client, serviceId, undefined);
  if (findHoldReason(service) !== "staged") return service;
  // A concurrent deployment of the same files may be first.
  const resumed = await client
    .call("ResumeUpdate", { serviceId })
    .catch(ignoring("FAILED_PRECONDITION"));
  return resumed?.service ?? service;
}

async function getUnchanged(
  client: ControlClient,
  serviceId: string,
  expected: Service | undefined,
): Promise<Service> {
  const { service } = await client.call("GetService", { serviceId });
  if (
    service !== undefined &&
    service.specVersion?.index === (expected ?? service).specVersion?.index
  )
    return service;
  throw new RpcError("ABORTED", `service ${serviceId} was changed by another client`);
}
