// What differs between two containers as their engines describe them, setting by setting.
import type { ContainerInfo } from "../docker/docker-world.ts";

/** A setting with two values; undefined is one that is empty or not there. */
export interface Difference {
  /** As `HostConfig.Mounts[/data].Source`. */
  readonly setting: string;
  readonly left: unknown;
  readonly right: unknown;
}

/** Of two containers of one engine, too, each has its own. */
const own: ReadonlySet<string> = new Set([
  ...["Created", "State", "GraphDriver", "Image", "LogPath", "ExecIDs"],
  ...["HostnamePath", "HostsPath", "ResolvConfPath"],
  ...["SandboxID", "SandboxKey", "EndpointID", "NetworkID", "IPAddress", "MacAddress"],
]);

/**
 * Settings of two containers that differ. The containers are tasks of one service on two nodes, so their own, their
 * nodes' and their tasks' ids do not count; neither does whether an empty value was given or left out.
 */
export function findDifferences(left: ContainerInfo, right: ContainerInfo): readonly Difference[] {
  return compareSettings("", withoutIds(left), withoutIds(right), own);
}

/** The description with the same word in place of what only one container, node or engine can have. */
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

/** What differs between two values, whose own name is `setting`; settings called as in `leftOut` do not count. */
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

/** An object's fields, or a list's objects; mounts are known by their places, in any order. No list is an empty one. */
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

/** Also the word by which the engine's API says that nothing was chosen. */
function isEmpty(value: unknown): boolean {
  const text = JSON.stringify(value);
  return [undefined, "null", '""', "0", "false", "[]", "{}", '"default"'].includes(text);
}
