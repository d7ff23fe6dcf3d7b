import type { ContainerSpec, Mount, Task } from "@swarmkit/proto/types";
import {
  expandTemplate,
  failed,
  isTemplate,
  type Parsed,
  parsed,
  parseEach,
  type TemplateScope,
} from "@swarmkit/spec/template";
import { type TemplateNode, taskScope } from "../model/task-scope.ts";

/** Backticks, unlike double quotes, need no escaping in a quoted YAML string. */
const literalAdvice = "for a literal {{, write {{`{{`}}";

/** Whether the container spec contains any templates. */
export function hasTemplates({ hostname, env, mounts }: ContainerSpec): boolean {
  return (
    [hostname, ...env].some(isTemplate) ||
    mounts.some(({ source, target, volumeOptions }) =>
      [
        source,
        target,
        ...Object.values(volumeOptions?.labels ?? {}),
        ...Object.values(volumeOptions?.driverConfig?.options ?? {}),
      ].some(isTemplate),
    )
  );
}

/** Returns the container spec with the templates in its hostname, environment and mounts expanded. */
export function expandContainer(
  task: Task,
  container: ContainerSpec,
  node: TemplateNode,
): Parsed<ContainerSpec> {
  if (!hasTemplates(container)) return parsed(container);
  const scope = taskScope(task, node);
  const hostname = expandAt("the hostname", container.hostname, scope);
  if (!hostname.ok) return hostname;
  const env = parseEach(container.env, (variable) => expandVariable(variable, scope));
  if (!env.ok) return env;
  const mounts = parseEach(container.mounts, (mount) => expandMount(mount, scope));
  if (!mounts.ok) return mounts;
  return parsed({
    ...container,
    hostname: hostname.value,
    env: env.value,
    mounts: mounts.value,
  });
}

/** Expands only the value. Variable names, including those without a value, are left unchanged. */
function expandVariable(variable: string, scope: TemplateScope): Parsed<string> {
  const separator = variable.indexOf("=");
  if (separator < 0) return parsed(variable);
  const name = variable.slice(0, separator);
  const where = `environment variable ${name}`;
  const value = expandAt(where, variable.slice(separator + 1), scope);
  return value.ok ? parsed(`${name}=${value.value}`) : failed(`${value.message}; ${literalAdvice}`);
}

function expandMount(mount: Mount, scope: TemplateScope): Parsed<Mount> {
  const where = `the mount at ${mount.target}`;
  const { volumeOptions } = mount;
  const source = expandAt(where, mount.source, scope);
  if (!source.ok) return source;
  const target = expandAt(where, mount.target, scope);
  if (!target.ok) return target;
  const expanded = { ...mount, source: source.value, target: target.value };
  if (volumeOptions === undefined) return parsed(expanded);
  const labels = expandValues(where, volumeOptions.labels, scope);
  if (!labels.ok) return labels;
  const { driverConfig } = volumeOptions;
  const options = expandValues(where, driverConfig?.options ?? {}, scope);
  if (!options.ok) return options;
  return parsed({
    ...expanded,
    volumeOptions: {
      ...volumeOptions,
      labels: labels.value,
      driverConfig: driverConfig && { ...driverConfig, options: options.value },
    },
  });
}

function expandValues(
  where: string,
  map: Readonly<Record<string, string>>,
  scope: TemplateScope,
): Parsed<Readonly<Record<string, string>>> {
  const entries = parseEach(Object.entries(map), ([key, text]) => {
    const value = expandAt(where, text, scope);
    return value.ok ? parsed([key, value.value] as const) : value;
  });
  return entries.ok ? parsed(Object.fromEntries(entries.value)) : entries;
}

function expandAt(where: string, text: string, scope: TemplateScope): Parsed<string> {
  const expanded = expandTemplate(text, scope);
  return expanded.ok ? expanded : failed(`template in ${where}: ${expanded.message}`);
}
