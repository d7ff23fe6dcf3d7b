// Gives a container the access to its host that the task asks for and the node's owner allows.
import type { ContainerSpec, Task } from "@swarmkit/proto/types";
import {
  cgroupnsPolicy,
  devicesPolicy,
  findRequiredFeatures,
  ipcPolicy,
  isCdiName,
  isPermission,
  networkModePolicy,
  type Permission,
  type Policy,
  pidPolicy,
  privilegedPolicy,
  readTaskPolicy,
  usernsPolicy,
  utsPolicy,
} from "@swarmkit/spec/policies";
import type { HostConfig } from "dockerode";

const namespaces: Readonly<Record<string, Policy<string>>> = {
  CgroupnsMode: cgroupnsPolicy,
  IpcMode: ipcPolicy,
  NetworkMode: networkModePolicy,
  PidMode: pidPolicy,
  UsernsMode: usernsPolicy,
  UTSMode: utsPolicy,
};

/** The node checks this itself, because the task's constraints are only as trustworthy as the manager. */
export function findForbidden(
  container: ContainerSpec,
  allowed: readonly Permission[],
): string | undefined {
  const missing = findRequiredFeatures(container).filter(
    (feature) => isPermission(feature) && !allowed.includes(feature),
  );
  if (missing.length === 0) return undefined;
  return `this node does not allow the task's access to the host: start its swarmd with --allow ${missing.join(",")}`;
}

/** The task must have passed `findForbidden`. */
export function toHostAccess(
  { assignedGenericResources, spec }: Task,
  allowed: readonly Permission[],
): HostConfig {
  const { container } = spec;
  if (container === undefined) return {};
  const devices = readTaskPolicy(devicesPolicy, container);
  const paths = devices.flatMap((device) =>
    device.kind === "path"
      ? [
          {
            PathOnHost: device.source,
            PathInContainer: device.target,
            CgroupPermissions: device.access,
          },
        ]
      : [],
  );
  const DeviceIDs = [
    ...devices.flatMap((device) => (device.kind === "cdi" ? [device.name] : [])),
    ...assignedGenericResources
      .map(({ namedResourceSpec }) => namedResourceSpec?.value ?? "")
      .filter((name) => allowed.includes("cdi") && isCdiName(name)),
  ];
  const modes = Object.entries(namespaces)
    .map(([field, policy]) => [field, readTaskPolicy(policy, container)])
    .filter(([, mode]) => mode !== "default");
  return {
    ...Object.fromEntries(modes),
    ...(readTaskPolicy(privilegedPolicy, container) && { Privileged: true }),
    ...(paths.length > 0 && { Devices: paths }),
    ...(DeviceIDs.length > 0 && { DeviceRequests: [{ Driver: "cdi", DeviceIDs }] }),
  };
}

/** The engine looks for devices only when it starts a container. Returns advice if the error is about one. */
export function adviseOnDevices(reason: string): string | undefined {
  if (reason.includes('could not select device driver "cdi"')) {
    return "CDI devices require Docker Engine 28.2 or later, or 25 or later with the cdi feature enabled";
  }
  const isMissing = /unresolvable CDI devices|error gathering device information/.test(reason);
  return isMissing ? "add a constraint that selects the nodes with this device" : undefined;
}
