// Parses `firewall-cmd --list-all-zones` and `--info-service`: a name on its own line, followed by `key: values` lines.
import type { FindLines } from "../fact-lines.ts";
import { hasVersion, type LocalInterface, type Rule, type RuleSet } from "./rules.ts";

/** A zone or a service. */
interface Section {
  readonly name: string;
  readonly values: Map<string, readonly string[]>;
  readonly richRules: string[];
}

type Traffic = Pick<Rule, "ports" | "protocol">;

/** The host reports only user-defined services, so these built-in firewalld services are defined here. */
const dockerSwarm = ["docker-swarm", "ports: 2377/tcp 7946/tcp 7946/udp 4789/udp"];
const vrrp = ["vrrp", "protocols: vrrp"];

/**
 * Returns undefined if firewalld is not running. A zone that matches the source takes precedence over the interface's
 * zone.
 */
export function readFirewalld(all: FindLines, local: LocalInterface): RuleSet | undefined {
  const zones = readSections(all("firewalld"));
  const services = readSections([...all("firewalld-service"), ...dockerSwarm, ...vrrp]);
  const [defaultName] = all("firewalld-default");
  const defaultZone = zones.find(({ name }) => name === defaultName) ?? zones[0];
  const zone =
    zones.find((other) => valuesOf(other, "interfaces").includes(local.name ?? "")) ?? defaultZone;
  if (zone === undefined) return undefined;
  const bySource = zones.flatMap((other) =>
    valuesOf(other, "sources").flatMap((source) =>
      [...toRules(other, services, local), ...toTargetRule(other)].map((rule) => ({
        ...rule,
        source: rule.source ?? source,
      })),
    ),
  );
  return {
    local,
    rules: [...bySource, ...toRules(zone, services, local)],
    allowsByDefault: valuesOf(zone, "target").includes("ACCEPT"),
    zone: zone === defaultZone ? undefined : zone.name,
  };
}

function readSections(lines: readonly string[]): readonly Section[] {
  const sections: Section[] = [];
  for (const line of lines) {
    const [, name] = /^([\w+/.-]+)(?: \(.*\))?$/.exec(line) ?? [];
    const [, key, values = ""] = /^([a-z -]+): *(.*)$/.exec(line) ?? [];
    if (name !== undefined) sections.push({ name, values: new Map(), richRules: [] });
    else if (line.startsWith("rule ")) sections.at(-1)?.richRules.push(line);
    else if (key !== undefined) sections.at(-1)?.values.set(key, values.split(" ").filter(Boolean));
  }
  return sections;
}

function valuesOf({ values }: Section, key: string): readonly string[] {
  return values.get(key) ?? [];
}

function toTargetRule(zone: Section): readonly Rule[] {
  const [target = "default"] = valuesOf(zone, "target");
  return target === "default" ? [] : [{ allows: target === "ACCEPT" }];
}

/** Sorts by priority. At equal priority, deny rules come first. */
function toRules(zone: Section, services: readonly Section[], local: LocalInterface): Rule[] {
  const plain = toTraffic(zone, services).map((traffic) => ({
    ...traffic,
    allows: true,
    priority: 0,
  }));
  return [...zone.richRules.flatMap((line) => readRichRule(line, services, local)), ...plain].sort(
    (left, right) => left.priority - right.priority || Number(left.allows) - Number(right.allows),
  );
}

/** Returns the traffic that a zone or service allows. Each service is followed once, so include cycles terminate. */
function toTraffic(section: Section, services: readonly Section[]): readonly Traffic[] {
  const names = [...valuesOf(section, "services"), ...valuesOf(section, "includes")];
  return [
    ...valuesOf(section, "ports").map((word) => {
      const [range = "", protocol] = word.split("/");
      return { ports: [range], protocol };
    }),
    ...valuesOf(section, "protocols").map((protocol) => ({ protocol })),
    ...names.flatMap((name) => trafficOfService(name, services)),
  ];
}

function trafficOfService(name: string, services: readonly Section[]): readonly Traffic[] {
  const service = services.find((other) => other.name === name);
  const others = services.filter((other) => other !== service);
  return service === undefined ? [] : toTraffic(service, others);
}

function readRichRule(
  line: string,
  services: readonly Section[],
  local: LocalInterface,
): readonly (Rule & { readonly priority: number })[] {
  const quoted = (words: string): string | undefined =>
    new RegExp(` ${words}="([^"]*)"`).exec(line)?.[1];
  const bare = line.replace(/"[^"]*"/g, "");
  const action = / (accept|reject|drop)\b/.exec(bare)?.[1];
  const family = quoted("family");
  if (action === undefined || / (source-port|icmp-type) /.test(bare)) return [];
  if (family !== undefined && !hasVersion(local, family === "ipv6" ? 6 : 4)) return [];
  // A negated address, a MAC address or an ipset cannot be resolved here.
  const addressOf = (end: string): string | undefined =>
    bare.includes(` ${end} `) ? (quoted(`${end} address`) ?? "unknown") : undefined;
  const service = quoted("service name");
  const ports = quoted("port port")?.split(",");
  const own = { ports, protocol: quoted("protocol") ?? quoted("protocol value") };
  return (service === undefined ? [own] : trafficOfService(service, services)).map((traffic) => ({
    ...traffic,
    allows: action === "accept",
    source: addressOf("source"),
    destination: addressOf("destination"),
    priority: Number(quoted("priority") ?? 0),
  }));
}
