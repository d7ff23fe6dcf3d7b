// Converts a Compose service to a service spec. Derived values and their order match the Docker CLI's output, so that
// either client can update a stack that the other deployed.
import type { DeepPartial, ServiceSpec } from "@swarmkit/proto/types";
import { dependenciesLabel, formatDependencies } from "../../dependencies.ts";
import { imageLabel } from "../../stack/labels.ts";
import type { ComposeService } from "../model/service.ts";
import { placeOf } from "../shape/origin.ts";
import type { Place } from "../source/place.ts";
import { convertContainer } from "./container.ts";
import { checkEngineValues } from "./engine-values.ts";
import { convertMode, convertRestart, convertRollout } from "./lifecycle.ts";
import { convertMounts } from "./mounts.ts";
import { toServiceName, withStackLabel } from "./names.ts";
import { convertAttachments, isOfNode } from "./networks.ts";
import { convertPorts } from "./ports.ts";
import { findSeccompPath } from "./privileges.ts";
import { convertResources } from "./resources.ts";
import { ServiceReport } from "./service-report.ts";
import type { ServiceInput, StackDependency, StackService } from "./types.ts";
import { reportUnsupported } from "./unsupported.ts";

/** Maximum length of a service name, which must fit in one DNS label. */
const nameLengthMax = 63;

export function convertService(input: ServiceInput): StackService | undefined {
  const { key, service, project, problems } = input;
  const place = placeOf(project.services, key);
  const report = new ServiceReport(problems, key, service, place);
  reportUnsupported(service, report);
  if (!checkImage(service, report)) return undefined;
  checkLabels(service, report);
  checkEngineValues(service, report);
  const name = toServiceName(project.name, key);
  if (name.length > nameLengthMax) {
    const why = `the service name ${name} is longer than ${nameLengthMax} characters`;
    report.refuse("image", [why, "choose a shorter name for the stack or the service"], place);
  }
  const dependencies = findDependencies(project.name, service);
  const { mounts, binds } = convertMounts(service, project, report);
  return {
    key,
    name,
    dependencies,
    place,
    spec: toSpec(input, { name, dependencies, mounts, report }),
    seccompPath: findSeccompPath(service, input.folder),
    isAwaited: input.isJob,
    isAlwaysPulled: service.pull_policy === "always",
    bindSources: binds,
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
  readonly dependencies: ReadonlyMap<string, StackDependency>;
  readonly mounts: ReturnType<typeof convertMounts>["mounts"];
  readonly report: ServiceReport;
}

function toSpec(input: ServiceInput, converted: Converted): DeepPartial<ServiceSpec> {
  const { service, project, isJob } = input;
  const { name, dependencies, mounts, report } = converted;
  const { deploy = {}, image = "", logging } = service;
  const mode = convertMode(service, isJob, report);
  const isEnding = mode.replicatedJob !== undefined || mode.globalJob !== undefined;
  const needed = [...dependencies].filter(([, { isRequired }]) => isRequired);
  const conditions = new Map(needed.map(([other, { condition }]) => [other, condition]));
  const isOnNode = isOfNode(service, project);
  return {
    annotations: {
      name,
      labels: {
        ...withStackLabel(project.name, deploy.labels),
        [imageLabel]: image,
        ...(conditions.size === 0 ? {} : { [dependenciesLabel]: formatDependencies(conditions) }),
      },
    },
    task: {
      container: convertContainer(input, mounts, report),
      resources: convertResources(service, report),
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
      ports: convertPorts(service, isOnNode, report),
    },
  };
}

function checkImage(
  { image = "", build, pull_policy = "" }: ComposeService,
  report: ServiceReport,
): boolean {
  if (image === "" && build !== undefined) {
    const remedy = "add image: NAME, and push the image to a registry: docker compose build --push";
    report.refuse("build", ["a swarm does not build images, and the service has no image", remedy]);
    return false;
  }
  if (build !== undefined) {
    const why = "a swarm does not build images; nodes pull the specified image";
    report.warn("build", "is ignored", [
      why,
      "push the image to a registry: docker compose build --push",
    ]);
  }
  if (!["", "always", "missing"].includes(pull_policy)) {
    const why = `"${pull_policy}" is not supported: nodes pull any image that they do not have`;
    report.cannot("pull_policy", [why, "remove it, or use always"]);
  }
  return image !== "";
}

/** In a swarm, reverse proxies that discover services by label read service labels, not container labels. */
function checkLabels({ labels = new Map(), deploy }: ComposeService, report: ServiceReport): void {
  const isProxys = (label: string): boolean => /^(?:traefik|caddy)(?:\.|$|_)/.test(label);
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
    const why = `nodes do not report their CPU variant, so ${variant} is ignored`;
    report.warn("platform", "is only partly applied", [
      why,
      "remove the variant, or use a constraint on a node label",
    ]);
  }
  return {
    constraints,
    preferences: preferences.map(({ spread = "" }) => ({ spread: { spreadDescriptor: spread } })),
    maxReplicas: max_replicas_per_node,
    ...(os === "" ? {} : { platforms: [{ os, architecture }] }),
  };
}
