import type {
  ConfigReference,
  ContainerSpec,
  ContainerSpecDNSConfig,
  ContainerSpecUlimit,
  DeepPartial,
  HealthConfig,
  SecretReference,
} from "@swarmkit/proto/types";
import { type Labels, otherMarkers } from "../../labels.ts";
import type { FileReference } from "../model/file-references.ts";
import type { ComposeService } from "../model/service.ts";
import type { ComposeData } from "../model/storage.ts";
import { placeOf } from "../shape/origin.ts";
import { imageOf } from "./build.ts";
import { toWireDuration } from "./lifecycle.ts";
import type { ConvertedMounts } from "./mounts.ts";
import { toSwarmName, trimName, withStackLabel } from "./names.ts";
import { convertCapabilities, convertPrivileges } from "./privileges.ts";
import { findPidsLimit } from "./resources.ts";
import * as restrictions from "./restrictions.ts";
import type { ServiceReport } from "./service-report.ts";
import type { ServiceInput } from "./types.ts";

export function convertContainer(
  input: ServiceInput,
  mounts: ConvertedMounts["mounts"],
  report: ServiceReport,
): DeepPartial<ContainerSpec> {
  const { key, service, project } = input;
  const { stop_grace_period: grace, init, oom_score_adj = 0 } = service;
  const isolated = convertCapabilities(service, report);
  return {
    image: imageOf(project, key),
    labels: { ...withStackLabel(project.name, service.labels), ...toNameLabel(input, mounts) },
    ...convertCommand(service, report),
    env: convertEnvironment(service),
    dir: service.working_dir ?? "",
    user: service.user ?? "",
    groups: service.group_add ?? [],
    hostname: service.hostname ?? "",
    hosts: convertHosts(service),
    dnsConfig: convertDns(service),
    mounts,
    secrets: convertFiles(service.secrets, project.secrets, "/run/secrets/").map(
      ({ name, file }): DeepPartial<SecretReference> => ({ secretName: name, file }),
    ),
    configs: convertFiles(service.configs, project.configs, "/").map(
      ({ name, file }): DeepPartial<ConfigReference> => ({ configName: name, file }),
    ),
    healthcheck: convertHealth(service, report),
    ...(grace === undefined ? {} : { stopGracePeriod: toWireDuration(grace) }),
    stopSignal: service.stop_signal ?? "",
    tty: service.tty ?? false,
    openStdin: service.stdin_open ?? false,
    readOnly: service.read_only ?? false,
    ...(init === undefined ? {} : { init: { value: init } }),
    privileges: convertPrivileges(service, report),
    ...isolated,
    sysctls: Object.fromEntries(service.sysctls ?? []),
    ulimits: convertUlimits(service),
    pidsLimit: findPidsLimit(service),
    oomScoreAdj: oom_score_adj,
  };
}

/**
 * Tells the node which name to reserve, so that Compose cannot start a second writer. A new label replaces a service's tasks,
 * so the label is omitted if the stack has taken the name of one of the service's networks, which stops Compose too.
 */
function toNameLabel(
  { key, service, project }: ServiceInput,
  mounts: ConvertedMounts["mounts"],
): Labels {
  const name = service.container_name || `${project.name}-${key}-1`;
  const writes = mounts.some(({ readonly, source }) => source && !readonly);
  const ownsNetwork = [...(service.networks?.keys() ?? [])].some((it) => {
    const { external = false, name: written = it } = project.networks.get(it) ?? {};
    return external === false && toSwarmName(written) === written;
  });
  if (!writes || ownsNetwork || name === `${project.name}-${toSwarmName(key)}-1`) return {};
  return { [otherMarkers.composeName]: name };
}

/** A container spec can clear the image's entrypoint, but cannot clear only the image's command. */
function convertCommand(
  { command, entrypoint }: ComposeService,
  report: ServiceReport,
): Pick<DeepPartial<ContainerSpec>, "command" | "args"> {
  const clears = entrypoint?.length === 0;
  if (command?.length === 0 && (entrypoint ?? null) === null) {
    report.cannot("command", restrictions.emptyCommand.reason);
  }
  return { command: clears ? [""] : (entrypoint ?? []), args: command ?? [] };
}

export function convertEnvironment({
  environment,
}: Pick<ComposeService, "environment">): readonly string[] {
  return [...(environment ?? [])]
    .map(([name, value]) => (value === null ? name : `${name}=${escapeLiteral(value)}`))
    .sort();
}

/** An action that names the swarm's fields, or that escapes braces. */
const swarmAction = /(?<![\w)])\.(Service|Node|Task)\b|^[-\s]*["`]$/;

/** Compose expands no templates, so any other text in braces is meant for the application. */
function escapeLiteral(value: string): string {
  const actions = value.split("{{").slice(1);
  const isTemplate = actions.some((it) => swarmAction.test(it.split("}}")[0] ?? ""));
  return isTemplate ? value : value.replaceAll("{{", "{{`{{`}}");
}

/** Converts to the /etc/hosts format, which puts the address first. */
function convertHosts({ extra_hosts = [] }: ComposeService): readonly string[] {
  return extra_hosts.map((entry) => {
    const [name = "", ...address] = entry.split("=");
    return `${address.join("=")} ${name}`;
  });
}

function convertDns({
  dns = [],
  dns_search = [],
  dns_opt = [],
}: ComposeService): DeepPartial<ContainerSpecDNSConfig> | undefined {
  const [nameservers, search] = [dns, dns_search].map((items) =>
    items.filter((item) => item !== ""),
  );
  const all = [nameservers, search, dns_opt];
  if (all.every((items = []) => items.length === 0)) return undefined;
  return { nameservers: nameservers ?? [], search: search ?? [], options: dns_opt };
}

interface ConvertedFile {
  readonly name: string;
  readonly file: {
    readonly name: string;
    readonly uid: string;
    readonly gid: string;
    readonly mode: number;
  };
}

/** `folder` is the default directory for relative targets. It is stripped because the container runtime adds it. */
function convertFiles(
  references: readonly FileReference[] = [],
  data: ReadonlyMap<string, ComposeData>,
  folder: string,
): readonly ConvertedFile[] {
  return references
    .map(({ source, target = source, uid = "0", gid = "0", mode = "0444" }) => ({
      name: trimName(data.get(source)?.name ?? source),
      file: {
        name:
          target.startsWith(folder) && !target.slice(folder.length).includes("/")
            ? target.slice(folder.length)
            : target,
        uid,
        gid,
        mode: Number.parseInt(mode, 8),
      },
    }))
    .sort((left, right) => (left.name < right.name ? -1 : Number(left.name > right.name)));
}

function convertHealth(
  { healthcheck }: ComposeService,
  report: ServiceReport,
): DeepPartial<HealthConfig> | undefined {
  if (healthcheck === undefined) return undefined;
  const { test = [], disable = false, retries = 0, ...times } = healthcheck;
  if (disable) {
    if (test.length === 0) return { test: ["NONE"] };
    const why = "it sets both test and disable";
    report.refuse("healthcheck", [why, "remove test or disable"], placeOf(healthcheck, "disable"));
  }
  return {
    test,
    retries,
    interval: toWireDuration(times.interval ?? "0s"),
    timeout: toWireDuration(times.timeout ?? "0s"),
    startPeriod: toWireDuration(times.start_period ?? "0s"),
    startInterval: toWireDuration(times.start_interval ?? "0s"),
  };
}

function convertUlimits({ ulimits }: ComposeService): readonly DeepPartial<ContainerSpecUlimit>[] {
  return [...(ulimits ?? [])]
    .map(([name, limit]) =>
      typeof limit === "number" ? { name, soft: limit, hard: limit } : { name, ...limit },
    )
    .sort((left, right) => (left.name < right.name ? -1 : 1));
}
