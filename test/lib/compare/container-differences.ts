// Compares the inspect output of two containers, setting by setting.
import type { ContainerInfo } from "../docker/docker-world.ts";

/** A setting with two different values. Undefined means empty or missing. */
export interface Difference {
  /** For example, `HostConfig.Mounts[/data].Source`. */
  readonly setting: string;
  readonly left: unknown;
  readonly right: unknown;
}

/** Settings that differ even between two containers on the same engine. */
const own: ReadonlySet<string> = new Set([
  ...["Created", "State", "GraphDriver", "Image", "ImageManifestDescriptor", "LogPath", "ExecIDs"],
  ...["HostnamePath", "HostsPath", "ResolvConfPath"],
  ...["SandboxID", "SandboxKey", "EndpointID", "NetworkID", "IPAddress", "MacAddress"],
]);

/**
 * Returns the settings that differ between two tasks of one service on different nodes. Ignores container, node and
 * task IDs, and treats empty and missing values as equal.
 */
export function findDifferences(left: ContainerInfo, right: ContainerInfo): readonly Difference[] {
  return compareSettings("", withoutIds(left), withoutIds(right), own);
}

/** Replaces container-, node- and engine-specific values with placeholders. */
function withoutIds(info: ContainerInfo): unknown {
  const { Id, Config, HostsPath } = info;
  const words = {
    "<container>": Id,
    "<host name>": Id.slice(0, 12),
    "<task>": Config.Labels["com.docker.swarm.task.id"],
    "<service>": Config.Labels["com.docker.swarm.service.id"],
    "<node>": Config.Labels["com.docker.swarm.node.id"],
    "<engine>": HostsPath.slice(0, HostsPath.indexOf("/containers/")),
  };
  let text = JSON.stringify(info);
  for (const [word, id] of Object.entries(words)) if (id) text = text.replaceAll(id, word);
  return JSON.parse(text);
}

/** Compares two values recursively. `setting` is their path. Fields named in `leftOut` are ignored. */
export function compareSettings(
  setting: string,
  left: unknown,
  right: unknown,
  leftOut: ReadonlySet<string> = new Set(),
): readonly Difference[] {
  const [one, other] = [toParts(left, right), toParts(right, left)];
  if (one === undefined || other === undefined) {
    const [value, otherValue] = [left, right].map((each) => (isEmpty(each) ? undefined : each));
    const isSame = JSON.stringify(value) === JSON.stringify(otherValue);
    return isSame ? [] : [{ setting, left: value, right: otherValue }];
  }
  const names = new Set([...Object.keys(one), ...Object.keys(other)]);
  return [...names].sort().flatMap((name) => {
    if (leftOut.has(name)) return [];
    const separator = setting === "" || name.startsWith("[") ? "" : ".";
    return compareSettings(`${setting}${separator}${name}`, one[name], other[name], leftOut);
  });
}

/**
 * Splits an object into fields, or a list of objects into items. Mounts are keyed by target, so their order is ignored.
 * A missing list counts as empty.
 */
function toParts(value: unknown, other: unknown): Readonly<Record<string, unknown>> | undefined {
  if (isEmpty(value) && Array.isArray(other)) return {};
  if (!Array.isArray(value)) return isObject(value) ? value : undefined;
  if (!value.every(isObject)) return undefined;
  return Object.fromEntries(
    value.map((item, index) => [`[${item["Target"] ?? item["Destination"] ?? index}]`, item]),
  );
}

function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

/** Also treats "default" as empty, because the Engine API uses it for unset values. */
function isEmpty(value: unknown): boolean {
  const text = JSON.stringify(value);
  return [undefined, "null", '""', "0", "false", "[]", "{}", '"default"'].includes(text);
}
