// Converts resource limits and reservations.
import type { DeepPartial, GenericResource, ResourceRequirements } from "@swarmkit/proto/types";
import type { DeviceRequest } from "../model/devices.ts";
import type { ComposeService } from "../model/service.ts";

const periodDefault = 100_000;
/** NVIDIA's driver capabilities, which imply a GPU. */
const gpuCapabilities = ["gpu", "compute", "utility", "video", "graphics", "display", "compat32"];

export function convertResources(service: ComposeService): DeepPartial<ResourceRequirements> {
  const { deploy, mem_limit, mem_reservation, memswap_limit, mem_swappiness } = service;
  const { limits, reservations } = deploy?.resources ?? {};
  const nanoCpus = toNanoCpus(limits?.cpus ?? service.cpus) || quotaOf(service);
  const memoryBytes = toBytes(limits?.memory ?? mem_limit);
  const kept = {
    nanoCpus: toNanoCpus(reservations?.cpus),
    memoryBytes: toBytes(reservations?.memory ?? mem_reservation),
    generic: [...findGeneric(service), ...findCountedDevices(service)],
  };
  const hasLimits =
    limits !== undefined || nanoCpus + memoryBytes > 0 || service.pids_limit !== undefined;
  const keeps = reservations !== undefined || kept.memoryBytes > 0 || kept.generic.length > 0;
  return {
    ...(hasLimits ? { limits: { nanoCpus, memoryBytes } } : {}),
    ...(keeps ? { reservations: kept } : {}),
    // As in Docker Engine, 0 means unset.
    ...(memswap_limit === undefined || memswap_limit === "0"
      ? {}
      : { swapBytes: { value: toSwap(memswap_limit, memoryBytes) } }),
    ...(mem_swappiness === undefined ? {} : { memorySwappiness: { value: mem_swappiness } }),
  };
}

/** The maximum number of processes; 0 means unlimited. */
export function findPidsLimit({ deploy, pids_limit }: ComposeService): number {
  return Math.max(deploy?.resources?.limits?.pids ?? pids_limit ?? 0, 0);
}

function toNanoCpus(cpus = 0): number {
  return Math.round(cpus * 1e9);
}

function quotaOf({ cpu_quota = 0, cpu_period = periodDefault }: ComposeService): number {
  return cpu_quota > 0 && cpu_period > 0 ? Math.round((cpu_quota / cpu_period) * 1e9) : 0;
}

function toBytes(text = "0"): number {
  return Math.max(Number(text), 0);
}

/** In Compose, `memswap_limit` is memory plus swap. */
function toSwap(total: string, memoryBytes: number): number {
  return total === "-1" ? -1 : Math.max(Number(total) - memoryBytes, 0);
}

function findGeneric({ deploy }: ComposeService): readonly DeepPartial<GenericResource>[] {
  const wanted = deploy?.resources?.reservations?.generic_resources ?? [];
  return wanted.map(({ discrete_resource_spec: spec }) => ({
    discreteResourceSpec: { kind: spec?.kind ?? "", value: spec?.value ?? 0 },
  }));
}

/** Nodes advertise devices as generic resources, and a task that requests a count gets them for itself. */
function findCountedDevices(service: ComposeService): readonly DeepPartial<GenericResource>[] {
  return listDeviceRequests(service).flatMap(({ request }) => {
    const value = countDevices(request);
    const { capabilities = [] } = request;
    const kind = capabilities.find((name) => !gpuCapabilities.includes(name)) ?? "gpu";
    return !value
      ? []
      : [{ discreteResourceSpec: { kind: capabilities.includes("gpu") ? "gpu" : kind, value } }];
  });
}

export function listDeviceRequests({
  deploy,
  gpus = [],
}: ComposeService): readonly { readonly key: string; readonly request: DeviceRequest }[] {
  const devices = deploy?.resources?.reservations?.devices ?? [];
  return [
    ...gpus.map((request) => ({ key: "gpus", request })),
    ...devices.map((request) => ({ key: "deploy.resources.reservations.devices", request })),
  ];
}

/** Returns undefined if the request names its devices or asks for all of them. */
export function countDevices({ count = -1, device_ids }: DeviceRequest): number | undefined {
  return device_ids === undefined && count >= 0 ? count : undefined;
}
