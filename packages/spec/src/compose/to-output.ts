// Formats a project for `config` the same way as Docker Compose, so that each tool can read the other's output.
import type { ComposeProject } from "./model/file.ts";
import { type Plain, writeYaml } from "./write-yaml.ts";

/** Keys that are printed even with a zero value, because omitting them would change the meaning. */
const keptKeys: ReadonlySet<string> = new Set([
  "attach",
  "init",
  "scale",
  "replicas",
  "parallelism",
  "max_attempts",
  "retries",
  "mem_swappiness",
  "enable_ipv4",
  "enable_ipv6",
  "required",
  "command",
  "entrypoint",
  "single",
  "soft",
  "hard",
]);

/** Converts the project to plain objects and arrays. */
export function toPlainProject(project: ComposeProject): Plain {
  const { name, services, networks, volumes, secrets, configs, models, ...extensions } = project;
  const sections = { name, services, networks, volumes, secrets, configs, models, ...extensions };
  return recordToPlain(sections);
}

/** Mappings that are omitted when empty. */
const silentWhenEmpty: ReadonlySet<string> = new Set(["placement", "resources"]);

export interface OutputOptions {
  /** Set if the strings still contain variables. Otherwise every $ is literal and must be escaped. */
  readonly keepsVariables?: boolean;
}

export function formatProject(
  project: ComposeProject,
  { keepsVariables = false }: OutputOptions = {},
): string {
  const data = toPlainProject(project) as { readonly [key: string]: Plain };
  // Escape $, because the output is interpolated again when it is loaded.
  return writeYaml(data, keepsVariables ? undefined : (text) => text.replaceAll("$", "$$$$"));
}

function toPlain(value: unknown): Plain {
  if (value instanceof Map) {
    const sorted = [...(value as ReadonlyMap<string, unknown>)].sort(([left], [right]) =>
      left < right ? -1 : 1,
    );
    return Object.fromEntries(sorted.map(([key, item]) => [key, toPlain(item)]));
  }
  if (Array.isArray(value)) return value.map(toPlain);
  return typeof value === "object" && value !== null ? recordToPlain(value) : (value as Plain);
}

function recordToPlain(record: object): Plain {
  const entries = Object.entries(record)
    .filter(([key, value]) => isTold(key, value))
    .map(([key, value]) => [key, toPlain(value)] as const)
    .filter(([key, value]) => !silentWhenEmpty.has(key) || Object.keys(value ?? {}).length > 0);
  return Object.fromEntries(entries);
}

function isTold(key: string, value: unknown): boolean {
  if (value === undefined || value === null) return key.startsWith("x-") && value === null;
  if (keptKeys.has(key) || key.startsWith("x-")) return true;
  // The default is true, so only false needs to be printed.
  if (key === "create_host_path") return value === false;
  if (value instanceof Map) return value.size > 0;
  if (Array.isArray(value)) return value.length > 0;
  return value !== false && value !== "" && value !== 0;
}
