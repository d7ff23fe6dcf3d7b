import type { DeepPartial, PortConfig } from "@swarmkit/proto/types";
import type { ComposePort } from "../model/ports.ts";
import type { ComposeService } from "../model/service.ts";
import { placeOf } from "../shape/origin.ts";
import type { ServiceReport } from "./service-report.ts";

const protocols = { tcp: "TCP", udp: "UDP", sctp: "SCTP" } as const;

/** `isOnNode` means that the containers use a node-local network, where ports are not published. */
export function convertPorts(
  { ports = [] }: ComposeService,
  isOnNode: boolean,
  report: ServiceReport,
): readonly DeepPartial<PortConfig>[] {
  if (isOnNode) {
    if (ports.length === 0) return [];
    const why = "the containers use the node's network, so their ports are already open there";
    report.warn("ports", "is ignored", [why, "remove it"]);
    return [];
  }
  const usable = ports.filter((port, index) => {
    const place = placeOf(port, "host_ip") ?? placeOf(ports, index);
    const reason = findUnsupportedReason(port);
    if (reason !== undefined) report.cannot("ports", reason, place);
    return reason === undefined;
  });
  return usable.map(convertPort).sort(comparePorts);
}

/** A swarm publishes on every address of every node, so a port bound to one address is rejected, not widened. */
function findUnsupportedReason({
  host_ip,
  published,
  mode,
}: ComposePort): readonly [string, string] | undefined {
  if (host_ip !== undefined && !["0.0.0.0", "::"].includes(host_ip)) {
    const why = `the port would be published on every address of the nodes, not only on ${host_ip}`;
    const inside =
      "remove the port, since services do not need published ports to reach each other";
    return [
      why,
      `${inside}; for external clients, use mode: host and restrict access with a firewall`,
    ];
  }
  if (published?.includes("-") === true && mode !== undefined) {
    return [
      "a swarm cannot pick a port from a range",
      "specify one port, or omit it to get a free port",
    ];
  }
  return undefined;
}

function convertPort({ name, protocol = "tcp", target, published = "0", mode }: ComposePort) {
  return {
    ...(name === undefined ? {} : { name }),
    protocol: protocols[protocol],
    targetPort: target,
    publishedPort: Number(published),
    publishMode: mode === "host" ? ("HOST" as const) : ("INGRESS" as const),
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
