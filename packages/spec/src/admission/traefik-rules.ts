// The rule about Traefik's labels that no Traefik reads.

import type { ServiceSpec } from "@swarmkit/proto/types";
import { isGateway } from "../gateway/gateway-service.ts";
import { routesOf } from "../gateway/routes.ts";
import { translateTraefikLabels } from "../gateway/traefik-labels.ts";
import { repositoryOf } from "../image-name.ts";
import { routesPolicy } from "../policies/service-policies.ts";
import { stackOf } from "../stack/labels.ts";
import { cacheByIdentity } from "../swarm-state.ts";
import type { Objections, Proposal, ProposedService } from "./proposal.ts";

const middlewareLabel = /^traefik\.http\.middlewares\./i;

const findMiddlewareLabels = cacheByIdentity((specs: readonly ServiceSpec[]) =>
  Object.fromEntries(
    specs.flatMap((spec) =>
      Object.entries(labelsOf(spec)).filter(([key]) => middlewareLabel.test(key)),
    ),
  ),
);

export function findIgnoredLabels(
  { after, name }: ProposedService,
  proposal: Proposal,
): Objections {
  const labels = labelsOf(after);
  if (!proposal.isDeployment || !isExposed(labels) || routesOf(after).length > 0) return undefined;
  if (proposal.findUnconfined(listProxyKeys, "traefik").length > 0) {
    if (isExposed(after.annotations.labels)) return undefined;
    return {
      reason: `service ${name} has Traefik's labels only on its containers, where Traefik's Swarm provider does not read them`,
      remedy: "unless your Traefik uses its Docker provider, move the labels under deploy",
    };
  }
  const shared = findMiddlewareLabels(
    proposal.findSpecs(listMiddlewareStacks, stackOf({ spec: after }) ?? ""),
  );
  const [port, ...otherPorts] = new Set(after.endpoint?.ports.map((it) => it.targetPort));
  const service = { labels, shared, port: otherPorts.length === 0 ? port : undefined };
  return {
    reason: `service ${name} has Traefik's labels, but the swarm runs no Traefik that reads them`,
    remedy: toRemedy(translateTraefikLabels(service)),
  };
}

function toRemedy(routes: readonly string[]): string {
  if (routes.length === 0)
    return `to serve HTTP through the gateway, add ${routesPolicy.label} to its deploy.labels; for other protocols, publish a port`;
  const text = routes.join(", ");
  // The line is pasted into YAML, in which Compose also expands variables.
  const value = `'${text.replaceAll("'", "''").replaceAll("$", "$$$$")}'`;
  const blanks = /<[^>]+>/.test(text)
    ? "replace or remove each <...>, which could not be translated, and "
    : "";
  // Traefik's PathPrefix also matches part of a segment.
  const paths = routes.some((route) => /^[^/:]+\/.* (allow|auth|forward-auth)=/.test(route))
    ? "check that each restriction covers enough (/admin does not match /admin.php), "
    : "";
  return `to use the gateway instead, ${paths}${blanks}add this to its deploy.labels (in a list, write - 'KEY=VALUE'): ${routesPolicy.label}: ${value}`;
}

function labelsOf({ annotations, task }: ServiceSpec): Readonly<Record<string, string>> {
  return { ...task.container?.labels, ...annotations.labels };
}

function isExposed(labels: Readonly<Record<string, string>>): boolean {
  const isDisabled = labels["traefik.enable"]?.toLowerCase() === "false";
  return !isDisabled && Object.keys(labels).some((key) => /^traefik\./i.test(key));
}

/** Someone's own build of Traefik is recognized by its name or its arguments. */
function listProxyKeys({ annotations, task: { container } }: ServiceSpec): readonly string[] {
  const { args = [], command = [], image = "" } = container ?? {};
  const isTraefik =
    /(^|[/_-])traefik$/.test(repositoryOf(image)) ||
    /(^|_)traefik$/.test(annotations.name) ||
    [...command, ...args].some((word) => /^--providers\.(docker|swarm)/i.test(word));
  return isTraefik && !isGateway(annotations) ? ["traefik"] : [];
}

function listMiddlewareStacks(spec: ServiceSpec): readonly string[] {
  const defines = Object.keys(labelsOf(spec)).some((key) => middlewareLabel.test(key));
  return defines ? [stackOf({ spec }) ?? ""] : [];
}
