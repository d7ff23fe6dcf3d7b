// Converts the keys that give a container access to its host, which a swarm stores as policies.
import type { Labels } from "../../labels.ts";
import {
  cgroupnsPolicy,
  devicesPolicy,
  ipcPolicy,
  networkModePolicy,
  pidPolicy,
  privilegedPolicy,
  usernsPolicy,
  utsPolicy,
} from "../../policies/container-policies.ts";
import { type Device, isCdiName, parseDevice } from "../../policies/devices-type.ts";
import { toPolicyLabel } from "../../policies/policy.ts";
import type { DeviceRequest } from "../model/devices.ts";
import type { ComposeService } from "../model/service.ts";
import { countDevices, listDeviceRequests } from "./resources.ts";
import * as restrictions from "./restrictions.ts";
import type { ServiceReport } from "./service-report.ts";

/** Each key, with the values that describe what a container gets anyway. */
const namespaces = [
  ["cgroup", cgroupnsPolicy, ["private"]],
  ["cgroupns_mode", cgroupnsPolicy, ["private"]],
  ["ipc", ipcPolicy, ["private", "shareable"]],
  ["pid", pidPolicy, []],
  ["userns_mode", usernsPolicy, []],
  ["uts", utsPolicy, []],
] as const;

export function convertHostAccess(service: ComposeService, report: ServiceReport): Labels {
  const labels = {
    ...toPolicyLabel(privilegedPolicy, service.privileged === true),
    ...toPolicyLabel(networkModePolicy, service.network_mode === "none" ? "none" : "default"),
    ...toPolicyLabel(devicesPolicy, findDevices(service, report)),
  };
  for (const [key, policy, defaults] of namespaces) {
    const text = service[key] ?? "";
    if (text === "" || defaults.some((word) => word === text)) continue;
    const mode = policy.type.parse(text);
    if (mode.ok) Object.assign(labels, toPolicyLabel(policy, mode.value));
    else report.cannot(key, restrictions.sharedNamespace.reason(text));
  }
  return labels;
}

function findDevices(service: ComposeService, report: ServiceReport): readonly Device[] {
  const mapped = (service.devices ?? []).map(
    ({ source, target = source, permissions = "rwm" }) => ({
      key: "devices",
      text: isCdiName(source) ? source : `${source}:${target}:${permissions}`,
    }),
  );
  const requested = listDeviceRequests(service)
    .filter(({ request }) => countDevices(request) === undefined)
    .flatMap(({ key, request }) => toCdiNames(request).map((text) => ({ key, text })));
  return [...mapped, ...requested].flatMap(({ key, text }) => {
    const device = parseDevice(text);
    if (device.ok) return [device.value];
    report.cannot(key, [device.why, device.remedy]);
    return [];
  });
}

/** The vendors' CDI specs name each GPU by index and by UUID, and all of them `all`. */
function toCdiNames({ device_ids = ["all"], driver = "nvidia" }: DeviceRequest): readonly string[] {
  return device_ids.map((id) =>
    driver === "cdi" || isCdiName(id) ? id : `${driver}.com/gpu=${id}`,
  );
}
