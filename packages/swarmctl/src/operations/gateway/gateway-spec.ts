// The specs of the gateway's service and network.
import { getCodec } from "@swarmkit/proto";
import type { NetworkSpec, ServiceSpec } from "@swarmkit/proto/types";
import {
  defaultReadTimeoutMs,
  type GatewayPorts,
  gatewayDirectory,
  gatewayName,
  gatewayTargetPorts,
  gatewayUserId,
  gatewayLabels as labels,
  withSiteSettings,
} from "@swarmkit/spec/gateway";

/** The release that the tests run. */
export const defaultImage = "traefik:v3.7";

const proxyArguments: readonly string[] = [
  "--global.checkNewVersion=false",
  "--global.sendAnonymousUsage=false",
  `--entryPoints.http.address=:${gatewayTargetPorts.http}`,
  `--entryPoints.https.address=:${gatewayTargetPorts.https}`,
  `--providers.file.directory=${gatewayDirectory}`,
  // A stopping task waits for the reload, which is delayed by up to two seconds by default.
  "--providers.providersThrottleDuration=100ms",
  // A request for a task on a lost node is retried after this time.
  "--serversTransport.forwardingTimeouts.dialTimeout=3s",
];

export function newGatewayNetwork(): NetworkSpec {
  return getCodec("NetworkSpec").create({
    annotations: { name: gatewayName, labels },
    driverConfig: { name: "overlay" },
  });
}

export function newGatewaySpec(networkId: string): ServiceSpec {
  const container = {
    image: defaultImage,
    labels,
    // By default, Traefik ends an upload or a gRPC stream after 60 seconds.
    args: withSiteSettings(proxyArguments, { readTimeoutMs: defaultReadTimeoutMs }),
    user: `${gatewayUserId}:${gatewayUserId}`,
    readOnly: true,
    capabilityDrop: ["ALL"],
    // Traefik gives open requests ten seconds.
    stopGracePeriod: { seconds: 15, nanos: 0 },
  };
  return getCodec("ServiceSpec").create({
    annotations: { name: gatewayName, labels },
    task: { container, networks: [{ target: networkId }] },
    global: {},
    update: { parallelism: 1, failureAction: "ROLLBACK" },
  });
}

/** Host mode preserves the client's address. */
export function withPorts(spec: ServiceSpec, ports: GatewayPorts): ServiceSpec {
  const published = (["http", "https"] as const).map((name) => ({
    name,
    protocol: "TCP" as const,
    targetPort: gatewayTargetPorts[name],
    publishedPort: ports[name],
    publishMode: "HOST" as const,
  }));
  return { ...spec, endpoint: { mode: "VIP", ports: published } };
}
