// Converts a Compose service to a service spec. Derived values and their order match the Docker CLI's output, so that
// either client can update a stack that the other deployed.

import type { DeepPartial, ServiceSpec } from "@swarmkit/proto/types";
import { nameLengthMax } from "../../checks/names.ts";
import { fromDuration } from "../../duration.ts";
import { findDiscardedLabels } from "../../policies/check-policies.ts";
import { pullPolicy } from "../../policies/container-policies.ts";
import { toCronTemplate } from "../../policies/cron-policies.ts";
import type { Labeled } from "../../policies/policy.ts";
import { toPolicyLabel } from "../../policies/policy.ts";
import { imageLabel } from "../../stack/labels.ts";
import type { ComposeService } from "../model/service.ts";
import { placeOf } from "../shape/origin.ts";
import type { Place } from "../source/place.ts";
import { convertBuild, imageOf, isBuilt } from "./build.ts";
import { convertContainer } from "./container.ts";
import { checkEngineValues } from "./engine-values.ts";
import { convertHostAccess } from "./host-access.ts";
import {
  convertMode,
  convertPreDeploy,
  convertRestart,
  convertRollout,
  listUnstatedKeys,
  toWireDuration,
} from "./lifecycle.ts";
import { convertMounts } from "./mounts.ts";
import { toServiceName, withStackLabel } from "./names.ts";
import { convertAttachments, nodeNetworkOf } from "./networks.ts";
import { convertPorts } from "./ports.ts";
import { findSeccompPath } from "./privileges.ts";
import { convertResources } from "./resources.ts";
import * as restrictions from "./restrictions.ts";
import { ServiceReport } from "./service-report.ts";
import type { ServiceInput, StackDependency, StackService } from "./types.ts";
import { reportUnsupported } from "./unsupported.ts";

export function convertService(input: ServiceInput): StackService | undefined {
  const { key, service, project, problems } = input;
  const place = placeOf(project.services, key);
  const report = new ServiceReport(problems, key, service, place);
  reportUnsupported(service, report);
  if (!checkImage(input, report)) return undefined;
  checkLabels(service, report);
  checkEngineValues(service, report);
  const name = toServiceName(project.name, key);
  if (name.length > nameLengthMax) {
    const why = `the service name ${name} is longer than ${nameLengthMax} characters`;
    const remedy = "choose a shorter name for the stack or the service";
    problems.refuse(place, { what: `services.${key} cannot be used`, why, remedy });
  }
  const dependencies = findDependencies(project.name, service);
  const { mounts, binds } = convertMounts(input, report);
  const spec = toCronTemplate(toSpec(input, { name, mounts, report }));
  const written = Object.fromEntries(service.labels ?? []);
  for (const { label, isRefused } of findDiscardedLabels(written, spec.annotations?.labels ?? {})) {
    const reason = [`${label} has no effect on a container`, "move it to deploy.labels"] as const;
    if (isRefused) report.refuse("labels", reason);
    else report.warn("labels", "is only partly applied", reason);
  }
  return {
    key,
    name,
    dependencies,
    place,
    spec,
    seccompPath: findSeccompPath(service, input.folder),
    isAwaited: input.isJob,
    impliesHostPorts:
      nodeNetworkOf(service, project) === "bridge" &&
      service.ports?.every(({ mode }) => mode !== "host"),
    unstated: listUnstatedKeys(service),
    isAlwaysPulled: service.pull_policy === "always",
    refreshAfterMs: findRefreshPeriod(service),
    build: convertBuild(input, report),
    bindSources: binds,
    uploadsBinds: service["x-upload-binds"] ?? project["x-upload-binds"],
    keyPlaces: new Map([...placesOf(service, ""), ...placesOf(service.deploy ?? {}, "deploy.")]),
  };
}

function placesOf(owner: object, prefix: string): readonly (readonly [string, Place])[] {
  return Object.keys(owner).flatMap((key) => {
    const place = placeOf(owner, key);
    return place === undefined ? [] : [[`${prefix}${key}`, place] as const];
  });
}

interface Converted {
  readonly name: string;
  readonly mounts: ReturnType<typeof convertMounts>["mounts"];
  readonly report: ServiceReport;
}

function toSpec(input: ServiceInput, converted: Converted): DeepPartial<ServiceSpec> & Labeled {
  const { service, project, isJob } = input;
  const { name, mounts, report } = converted;
  const { deploy = {}, logging } = service;
  const mode = convertMode(service, isJob, report);
  const isEnding = mode.replicatedJob !== undefined || mode.globalJob !== undefined;
  const { ports, labels: portLabels } = convertPorts(
    service,
    nodeNetworkOf(service, project),
    report,
  );
  return {
    annotations: {
      name,
      labels: {
        ...withStackLabel(project.name, deploy.labels),
        ...convertHostAccess(service, report),
        ...portLabels,
        ...convertPreDeploy(service, report),
        ...toPolicyLabel(pullPolicy, service.pull_policy === "never" ? "never" : "missing"),
        [imageLabel]: imageOf(project, input.key),
      },
    },
    task: {
      container: convertContainer(input, mounts, report),
      resources: convertResources(service),
      restart: convertRestart(service, report),
      placement: convertPlacement(service, report),
      ...(logging === undefined
        ? {}
        : {
            logDriver: {
              name: logging.driver ?? "",
              options: Object.fromEntries(logging.options ?? []),
            },
          }),
      networks: convertAttachments(input, report),
    },
    ...mode,
    ...(isEnding ? {} : { update: convertRollout(deploy.update_config) }),
    rollback: convertRollout(deploy.rollback_config),
    endpoint: {
      mode: deploy.endpoint_mode === "dnsrr" ? "DNSRR" : "VIP",
      ports,
    },
  };
}

function checkImage(
  { buildsAll, key, project, service }: ServiceInput,
  report: ServiceReport,
): boolean {
  // A pull policy says that the image is meant to come from elsewhere.
  if (service.build !== undefined && !isBuilt(service, buildsAll) && !service.pull_policy) {
    report.warn("build", "is ignored", restrictions.buildWithImage.reason);
  }
  return imageOf(project, key) !== "";
}

const unitsMs: Readonly<Record<string, number>> = { s: 1e3, m: 6e4, h: 36e5, d: 864e5, w: 6048e5 };

function findRefreshPeriod({
  pull_policy = "",
  pull_refresh_after = "0s",
}: ComposeService): number {
  if (pull_policy === "refresh") return fromDuration(toWireDuration(pull_refresh_after));
  const named: Readonly<Record<string, string>> = { daily: "1d", weekly: "1w" };
  const period = named[pull_policy] ?? /^every_(.+)/.exec(pull_policy)?.[1];
  if (period === undefined) return Number.POSITIVE_INFINITY;
  const parts = [...period.matchAll(/(\d+)([smhdw])/g)];
  return parts.reduce(
    (total, [, count, unit = ""]) => total + Number(count) * (unitsMs[unit] ?? 0),
    0,
  );
}

/** In a swarm, Caddy reads service labels, not container labels. Traefik's labels have an admission rule. */
function checkLabels({ labels = new Map(), deploy }: ComposeService, report: ServiceReport): void {
  const isProxys = (label: string): boolean => /^caddy(?:\.|$|_)/.test(label);
  const own = [...labels.keys()].find(isProxys);
  if (own === undefined || [...(deploy?.labels?.keys() ?? [])].some(isProxys)) return;
  const why =
    "these labels are set on containers, but reverse proxies in a swarm read service labels";
  report.warn("labels", `has ${own}`, [why, "move the labels under deploy"], placeOf(labels, own));
}

const conditions = {
  service_started: "started",
  service_healthy: "healthy",
  service_completed_successfully: "completed",
} as const;

function findDependencies(
  stack: string,
  { depends_on }: ComposeService,
): ReadonlyMap<string, StackDependency> {
  return new Map(
    [...(depends_on ?? [])].map(([key, { condition, required, restart = false }]) => [
      toServiceName(stack, key),
      { condition: conditions[condition], isRequired: required, restarts: restart },
    ]),
  );
}

function convertPlacement(
  { deploy, platform }: ComposeService,
  report: ServiceReport,
): NonNullable<DeepPartial<ServiceSpec["task"]>["placement"]> {
  const { constraints = [], preferences = [], max_replicas_per_node = 0 } = deploy?.placement ?? {};
  const [os = "", architecture = "", variant] = (platform ?? "").split("/");
  if (variant !== undefined) {
    report.warn("platform", "is only partly applied", restrictions.cpuVariant.reason(variant));
  }
  return {
    constraints,
    preferences: preferences.map(({ spread = "" }) => ({ spread: { spreadDescriptor: spread } })),
    maxReplicas: max_replicas_per_node,
    ...(os === "" ? {} : { platforms: [{ os, architecture }] }),
  };
}
