import type { DeepPartial, PortConfig } from "@swarmkit/proto/types";
import type { Labels } from "../../labels.ts";
import { loopbackPortsPolicy } from "../../policies/container-policies.ts";
import { isLoopbackAddress, isSamePort } from "../../policies/loopback-ports-type.ts";
import { toPolicyLabel } from "../../policies/policy.ts";
import type { ComposePort } from "../model/ports.ts";
import type { ComposeService } from "../model/service.ts";
import { placeOf } from "../shape/origin.ts";
import * as restrictions from "./restrictions.ts";
import type { ServiceReport } from "./service-report.ts";

const protocols = { tcp: "TCP", udp: "UDP", sctp: "SCTP" } as const;

interface ConvertedPorts {
  readonly ports: readonly DeepPartial<PortConfig>[];
  readonly labels: Labels;
}

/** `nodeNetwork` is the node-local network that the containers use, which the routing mesh does not reach. */
export function convertPorts(
  service: ComposeService,
  nodeNetwork: string | undefined,
  report: ServiceReport,
): ConvertedPorts {
  const usable = findUsable(service, nodeNetwork, report).map(
    (port): ComposePort => (nodeNetwork === undefined ? port : { ...port, mode: "host" }),
  );
  const loopback = usable
    .filter(isLoopback)
    .map((port) => ({ ...convertPort(port), address: port.host_ip ?? "" }));
  // The same port can be listed for IPv4 and for IPv6.
  const distinct = usable.filter(
    (port, index) =>
      !isLoopback(port) ||
      !usable
        .slice(0, index)
        .some((other) => isLoopback(other) && isSamePort(convertPort(other), convertPort(port))),
  );
  return {
    ports: distinct.map(convertPort).sort(comparePorts),
    labels: toPolicyLabel(loopbackPortsPolicy, loopback),
  };
}

function isLoopback({ host_ip = "" }: ComposePort): boolean {
  return isLoopbackAddress(host_ip);
}

function findUsable(
  { ports = [] }: ComposeService,
  nodeNetwork: string | undefined,
  report: ServiceReport,
): readonly ComposePort[] {
  if (nodeNetwork !== undefined && nodeNetwork !== "bridge") {
    if (ports.length === 0) return [];
    const reason =
      nodeNetwork === "none"
        ? restrictions.portsWithoutNetwork.reason
        : restrictions.portsOnHostNetwork.reason;
    report.warn("ports", "is ignored", reason);
    return [];
  }
  return ports.filter((port, index) => {
    const place = placeOf(port, "host_ip") ?? placeOf(ports, index);
    const reason = findUnsupportedReason(port);
    if (reason !== undefined) report.cannot("ports", reason, place);
    return reason === undefined;
  });
}

/** The only address that all nodes share is loopback, so a port bound to another one is rejected, not widened. */
function findUnsupportedReason({
  host_ip,
  published,
  mode,
}: ComposePort): readonly [string, string] | undefined {
  if (
    host_ip !== undefined &&
    !["0.0.0.0", "::"].includes(host_ip) &&
    !isLoopbackAddress(host_ip)
  ) {
    return restrictions.hostAddress.reason(host_ip);
  }
  if (published?.includes("-") === true && mode !== undefined) {
    return restrictions.portRange.reason;
  }
  return undefined;
}

function convertPort(port: ComposePort) {
  const { name, protocol = "tcp", target, published = "0", mode } = port;
  return {
    ...(name === undefined ? {} : { name }),
    protocol: protocols[protocol],
    targetPort: target,
    publishedPort: Number(published),
    publishMode: mode === "host" || isLoopback(port) ? ("HOST" as const) : ("INGRESS" as const),
  };
}

type Converted = ReturnType<typeof convertPort>;

/** Sorts ports so that reordering them in the file does not replace every task. */
function comparePorts(left: Converted, right: Converted): number {
  return (
    left.publishedPort - right.publishedPort ||
    left.targetPort - right.targetPort ||
    (left.protocol < right.protocol ? -1 : 1)
  );
}
