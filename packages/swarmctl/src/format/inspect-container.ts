import type {
  ConfigReference,
  ContainerSpec,
  Driver,
  Mount,
  SecretReference,
} from "@swarmkit/proto/types";
import type { MemberRole } from "@swarmkit/spec/pods";
import { type Detail, detail, heading, under } from "./details.ts";
import { sortedEntries } from "./key-values.ts";

export function describeRole({ kind }: MemberRole): string {
  if (kind === "MAIN") return "Main container";
  if (kind === "SIDECAR") return "Sidecar";
  return kind === "PRE_START" ? "Init container" : "Hook";
}

/** The heading of a sidecar or step, and its place in the pod. */
export function roleDetails(role: MemberRole, depth: number): readonly Detail[] {
  return [
    ...detail(depth, describeRole(role), role.name),
    ...detail(depth + 1, "Runs", role.runsOnce ? "once for each version" : ""),
    ...detail(depth + 1, "After Healthy", formatList(role.afterHealthy)),
    ...detail(depth + 1, "Volumes From", formatList(role.volumesFrom)),
  ];
}

/** Lists a container's image, command and environment. */
export function commandDetails(container: ContainerSpec, depth: number): readonly Detail[] {
  const { image, command, args, env } = container;
  return [
    ...detail(depth, "Image", image),
    ...detail(depth, "Command", formatCommand(command)),
    ...detail(depth, "Args", formatList(args)),
    ...detail(depth, "Env", formatList(env)),
  ];
}

/** Lists a container's secrets and configs. */
export function fileDetails({ secrets, configs }: ContainerSpec, depth: number): readonly Detail[] {
  return [...secretDetails(secrets, depth), ...configDetails(configs, depth)];
}

export function secretDetails(
  secrets: readonly SecretReference[],
  depth: number,
): readonly Detail[] {
  const lines = secrets.map((secret) => heading(depth + 1, describeSecret(secret)));
  return under(depth, "Secrets", lines);
}

export function configDetails(
  configs: readonly ConfigReference[],
  depth: number,
): readonly Detail[] {
  const lines = configs.map((config) => heading(depth + 1, describeConfig(config)));
  return under(depth, "Configs", lines);
}

export function mountDetails(mounts: readonly Mount[], depth: number): readonly Detail[] {
  if (mounts.length === 0) return [];
  return [
    heading(depth, "Mounts"),
    ...mounts.flatMap((mount) => [
      ...detail(depth + 1, "Target", mount.target),
      ...detail(depth + 2, "Source", mount.source),
      ...detail(depth + 2, "Readonly", mount.readonly ? "true" : "false"),
      ...detail(depth + 2, "Type", mount.type.toLowerCase()),
    ]),
  ];
}

export function logDriverDetails(
  label: string,
  driver: Driver | undefined,
  depth: number,
): readonly Detail[] {
  if (driver === undefined) return [];
  return [
    ...detail(depth, label, driver.name),
    ...sortedEntries(driver.options).map(([key, value]) =>
      value === "" ? heading(depth + 1, key) : { depth: depth + 1, label: key, value },
    ),
  ];
}

/** Formats a command as one quoted string. */
export function formatCommand(words: readonly string[]): string {
  return words.length === 0 ? "" : JSON.stringify(words.join(" "));
}

export function formatList(items: readonly string[]): string {
  return items.length === 0 ? "" : `[${items.join(", ")}]`;
}

function describeSecret({ secretName, secretId, file }: SecretReference): string {
  return `[${file === undefined ? "" : "FILE"}] ${secretName}@${secretId}:${file?.name ?? ""}`;
}

function describeConfig({ configName, configId, file, runtime }: ConfigReference): string {
  const kind = file !== undefined ? "FILE" : runtime !== undefined ? "RUNTIME" : "";
  return `[${kind}] ${configName}@${configId}:${file?.name ?? ""}`;
}
