import type { PortConfig, PortStatus, Task } from "@swarmkit/proto/types";
import { isSamePort, loopbackPortsPolicy, readTaskPolicy } from "@swarmkit/spec/policies";
import type { ContainerInspectInfo, PortBinding } from "dockerode";
import { hostPorts } from "../../executor/host-ports.ts";

/** The engine's name of a container's port, e.g. `80/tcp`. */
export function portKey({ targetPort, protocol }: PortConfig): string {
  return `${targetPort}/${protocol.toLowerCase()}`;
}

/** Builds the engine's port bindings. If no published port is set, the engine chooses one. */
export function toPortBindings(task: Task): Record<string, PortBinding[]> {
  const { container } = task.spec;
  const loopback = container === undefined ? [] : readTaskPolicy(loopbackPortsPolicy, container);
  const bindings: Record<string, PortBinding[]> = {};
  for (const port of hostPorts(task)) {
    const HostPort = port.publishedPort === 0 ? "" : String(port.publishedPort);
    const local = loopback
      .filter((entry) => isSamePort(entry, port))
      .map(({ address }) => ({ HostIp: address, HostPort }));
    bindings[portKey(port)] = [
      ...(bindings[portKey(port)] ?? []),
      ...(local.length > 0 ? local : [{ HostPort }]),
    ];
  }
  return bindings;
}

export function listExposedPorts({ Config }: ContainerInspectInfo): readonly number[] {
  return Object.keys(Config.ExposedPorts ?? {}).flatMap((key) => {
    const [, port] = /^(\d+)(\/tcp)?$/.exec(key) ?? [];
    return port === undefined ? [] : [Number(port)];
  });
}

/** The ports on which the container can be reached, as the engine reports them. */
export function toPortStatus(info: ContainerInspectInfo): PortStatus | undefined {
  const ports = new Map<string, PortConfig>();
  for (const [key, bindings] of Object.entries(info.NetworkSettings.Ports ?? {})) {
    const [target = "", protocol = ""] = key.split("/");
    // The engine lists one binding per address family; they usually have the same port.
    for (const { HostPort } of bindings ?? []) {
      ports.set(`${key} ${HostPort}`, {
        name: "",
        protocol: toProtocol(protocol),
        targetPort: Number(target),
        publishedPort: Number(HostPort),
        publishMode: "HOST",
      });
    }
  }
  return ports.size === 0 ? undefined : { ports: [...ports.values()] };
}

function toProtocol(name: string): PortConfig["protocol"] {
  if (name === "udp") return "UDP";
  return name === "sctp" ? "SCTP" : "TCP";
}
