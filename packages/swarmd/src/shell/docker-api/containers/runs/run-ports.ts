// Converts `docker run -p` to host-mode ports, which are published on the container's node only.
import type { PortBindings } from "../../../../core/docker-api/create-body.ts";
import { type Outcome, refuse, succeed } from "../../../../core/lib/outcome.ts";

const everywhere: ReadonlySet<string> = new Set(["", "0.0.0.0", "::"]);

export function readPorts(bindings: PortBindings | undefined): Outcome<readonly object[]> {
  const ports: object[] = [];
  for (const [target, places] of Object.entries(bindings ?? {})) {
    const [number = "", protocol = "tcp"] = target.split("/");
    for (const { HostIp: address = "", HostPort: published = "" } of places ?? []) {
      if (!everywhere.has(address)) {
        const why =
          "the container can be scheduled on any node, and publishing on all addresses would expose the port more widely than requested";
        return refuse(
          "invalid-argument",
          `cannot publish port ${published} on ${address} only: ${why}`,
        );
      }
      if (published.includes("-")) {
        return refuse(
          "invalid-argument",
          `port ${published}: port ranges are not supported; specify one port, or none for a random port`,
        );
      }
      ports.push({
        Protocol: protocol,
        TargetPort: Number(number),
        PublishedPort: Number(published),
        PublishMode: "host",
      });
    }
  }
  return succeed(dropRepeated(ports));
}

/** The same port for both families of addresses. */
function dropRepeated(ports: readonly object[]): readonly object[] {
  return [...new Map(ports.map((port) => [JSON.stringify(port), port])).values()];
}
