// A store in which the gateway is enabled and runs on one node.

import type { DeepPartial, ServiceSpec } from "@swarmkit/proto/types";
import { gatewayLabels, gatewayName, routesPolicy } from "@swarmkit/spec/gateway";
import type { ParsedCertificate } from "../core/gateway/certificate-store.ts";
import { configureAcme } from "../core/gateway/requests.ts";
import { aService, aTask, testEpoch } from "./builders.ts";
import { ControlCaller } from "./control-caller.ts";

export const dayMs = 86_400_000;
export const directoryUrl = "https://ca.test/dir";

/** The gateway's network is `id-1`, and its task runs on `edge`. */
export function createGatewayWorld(): ControlCaller {
  const api = new ControlCaller();
  const annotations = { name: gatewayName, labels: gatewayLabels };
  api.resultOf("CreateNetwork", { spec: { annotations, driverConfig: { name: "overlay" } } });
  api.add("service", aService({ id: "gateway", spec: { annotations, global: {} } }));
  const task = { serviceId: "gateway", serviceAnnotations: annotations, nodeId: "edge" };
  api.add("task", aTask({ ...task, desiredState: "RUNNING", status: { state: "RUNNING" } }));
  const settings = { directoryUrl, email: "ops@example.com", rootsPem: "" };
  api.change((tx) => configureAcme(tx, settings, { keyPem: "account key", thumbprint: "print" }));
  return api;
}

export function aRoutedSpec(name: string, routes: string): DeepPartial<ServiceSpec> {
  return {
    annotations: { name, labels: routes === "" ? {} : { [routesPolicy.label]: routes } },
    task: { container: { image: "app" } },
    replicated: { replicas: 1 },
  };
}

/** Valid for 90 days from `testEpoch`. */
export function aCertificate(hosts: string): ParsedCertificate {
  const validity = { notBefore: testEpoch, notAfter: testEpoch + 90 * dayMs };
  return {
    chainPem: "chain",
    keyPem: "key",
    fingerprint: hosts,
    chainDigest: hosts,
    hosts,
    issuer: "CA",
    ...validity,
  };
}
