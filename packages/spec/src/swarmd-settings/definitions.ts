// swarmd's settings, and the validation that does not depend on a host. `shell/node/setting-definitions.test.ts` in
// swarmd checks that they match what swarmd accepts. Messages never include a value, which may be a secret.
import { findLeadingZero, parseAddress } from "../ip-address.ts";
import { addressPoolPolicy, subnetSizePolicy } from "../policies/address-pool-policies.ts";
import { parsePermissions, permissions } from "../policies/node-features.ts";
import { countBytes } from "../template/count-bytes.ts";
import { dnsZoneSyntax, parseDnsZone } from "./dns-zone.ts";
import { parseGenericResources } from "./generic-resources.ts";
import { type KnownSetting, refuseValue } from "./parse-settings.ts";

interface Rule {
  /** Completes the sentence "NAME must be ...". */
  readonly expected: string;
  readonly accepts: (value: string) => boolean;
}

interface Definition extends KnownSetting {
  readonly rule?: Rule;
}

function oneOf(...choices: readonly string[]): Rule {
  return { expected: `one of: ${choices.join(", ")}`, accepts: (value) => choices.includes(value) };
}

function splitHostPort(
  value: string,
): { readonly host: string; readonly port: number } | undefined {
  const [, ipv6, name, port] = /^(?:\[([\da-f:.]+)\]|([^:[\]]*)):(\d{1,5})$/i.exec(value) ?? [];
  const host = ipv6 ?? name;
  if (host === undefined || Number(port) > 65_535) return undefined;
  return findLeadingZero(host) === undefined ? { host, port: Number(port) } : undefined;
}

function isSocketPath(path: string): boolean {
  const bytes = countBytes(path);
  return bytes > 0 && bytes <= 107;
}

/** Matches a character that is not allowed in a node name. */
export const unsafeNameCharacter: RegExp = /[\p{Cc}\p{Cf}\s!"#$&'()*;<>?[\\\]^`{|}~]/u;

const nodeName: Rule = {
  expected: "a name that contains only letters, digits, '.', '-' and '_'",
  accepts: (value) => !unsafeNameCharacter.test(value),
};

const listenAddress: Rule = {
  expected: "host:port, such as 0.0.0.0:4242",
  accepts: (value) => splitHostPort(value) !== undefined,
};

const advertisedAddress: Rule = {
  expected: "a host:port that other nodes can connect to",
  accepts(value) {
    const { host = "", port = 0 } = splitHostPort(value) ?? {};
    const address = parseAddress(host);
    return host !== "" && port !== 0 && address !== 0n && address !== 0xffffn << 32n;
  },
};

const dataPathAddress: Rule = {
  expected: "an IP address that other nodes can reach, or an interface name",
  accepts: (value) =>
    parseAddress(value) === undefined
      ? /^(?![\d.:]+$)[\w.@-]{1,15}(:\w+)?$/.test(value)
      : !/^(0\.|127\.|169\.254\.|2(2[4-9]|[3-5]\d)\.|[0:]+1?$|(fe[89ab].|ff..):)/i.test(value),
};

const dockerApiAddress: Rule = {
  expected: "unix:///PATH with a path of at most 107 bytes, or tcp://HOST:PORT",
  accepts(value) {
    const path = /^(?:unix:\/\/)?(\/.+)$/.exec(value)?.[1];
    if (path !== undefined) return isSocketPath(path);
    const port = Number(/^tcp:\/\/(?:\[[^[\]/]*\]|[^:[\]/]*):(\d{1,5})\/?$/.exec(value)?.[1]);
    return port > 0 && port <= 65_535;
  },
};

const controlSocket: Rule = {
  expected: "a path of at most 107 bytes",
  accepts: (value) => isSocketPath(value.replace(/^unix:\/\//, "")),
};

const engineAddress: Rule = {
  expected: "unix:///PATH",
  accepts: (value) => value.startsWith("unix:///"),
};

const dnsZone: Rule = {
  expected: dnsZoneSyntax,
  accepts: (value) => parseDnsZone(value) !== undefined,
};

const ticks: Rule = {
  expected: "an integer from 1 to 10000",
  accepts: (value) => Number.isInteger(Number(value)) && Number(value) > 0 && Number(value) <= 1e4,
};

const unlockKey: Rule = {
  expected: "a complete key that starts with SWMKEY-1-",
  accepts: (value) => /^SWMKEY-1-[A-Za-z0-9+/]{43}$/.test(value),
};

const externalCa: Rule = {
  expected: "protocol=cfssl,url=https://...",
  accepts(value) {
    const pairs = value.split(",").map((field) => /^([^=]*)=(.*)$/.exec(field));
    const find = (key: string): string =>
      pairs.findLast((pair) => pair?.[1]?.trim().toLowerCase() === key)?.[2]?.trim() ?? "";
    const isCfssl = find("protocol").toLowerCase() === "cfssl";
    return !pairs.includes(null) && isCfssl && find("url").startsWith("https://");
  },
};

const genericResources: Rule = {
  expected: "a list such as fpga=2,gpu=UUID1,gpu=UUID2",
  accepts: (value) => parseGenericResources(value).ok,
};

const allowed: Rule = {
  expected: `a list of: ${permissions.join(", ")}, or all`,
  accepts: (value) => parsePermissions(value) !== undefined,
};

const addressPool: Rule = {
  expected: "an IPv4 range of /29 or larger that is not reserved, such as 10.200.0.0/16",
  accepts: (value) => addressPoolPolicy.type.parse(value).ok,
};

const subnetSize: Rule = {
  expected: "a prefix length from 8 to 29",
  accepts: (value) => subnetSizePolicy.type.parse(value).ok,
};

const definitions: readonly Definition[] = [
  {
    name: "log-level",
    kind: "value",
    rule: oneOf("debug", "info", "warn", "error", "fatal", "panic"),
  },
  { name: "state-dir", kind: "value" },
  { name: "join-addr", kind: "value" },
  { name: "join-token", kind: "value" },
  { name: "ca-hash", kind: "value" },
  { name: "engine-addr", kind: "value", rule: engineAddress },
  { name: "executor", kind: "value", rule: oneOf("auto", "docker", "process", "fake") },
  { name: "hostname", kind: "value", rule: nodeName },
  { name: "listen-remote-api", kind: "value", rule: listenAddress },
  { name: "advertise-remote-api", kind: "value", rule: advertisedAddress },
  { name: "data-path-addr", kind: "value", rule: dataPathAddress },
  { name: "listen-control-api", kind: "value", rule: controlSocket },
  { name: "control-socket-group", kind: "value" },
  { name: "listen-users", kind: "value", rule: listenAddress },
  { name: "listen-dns", kind: "value", rule: listenAddress },
  { name: "dns-zone", kind: "value", rule: dnsZone },
  { name: "listen-metrics", kind: "value", rule: listenAddress },
  { name: "listen-health", kind: "value", rule: listenAddress },
  { name: "floating-ip-takeover", kind: "value" },
  { name: "listen-debug", kind: "value", rule: listenAddress },
  { name: "force-new-cluster", kind: "switch" },
  { name: "restore", kind: "value" },
  { name: "autolock", kind: "switch" },
  { name: "auto-accept", kind: "value", rule: oneOf("worker") },
  { name: "unlock-key", kind: "value", rule: unlockKey },
  { name: "unlock-key-file", kind: "value" },
  { name: "external-ca", kind: "values", rule: externalCa },
  { name: "default-addr-pool", kind: "values", rule: addressPool },
  { name: "default-addr-pool-mask-length", kind: "value", rule: subnetSize },
  { name: "manager", kind: "switch" },
  { name: "heartbeat-tick", kind: "value", rule: ticks },
  { name: "election-tick", kind: "value", rule: ticks },
  { name: "generic-node-resources", kind: "value", rule: genericResources },
  { name: "allow", kind: "values", rule: allowed },
  { name: "signature-keys", kind: "values" },
  { name: "csi-dir", kind: "value" },
  { name: "provider-dir", kind: "value" },
  { name: "listen-docker-api", kind: "values", rule: dockerApiAddress },
  { name: "listen-docker-api-readonly", kind: "values", rule: dockerApiAddress },
  { name: "docker-api-authorization", kind: "values" },
  { name: "docker-api-group", kind: "value" },
  { name: "docker-api-tls-cert", kind: "value" },
  { name: "docker-api-tls-key", kind: "value" },
  { name: "docker-api-tls-ca", kind: "value" },
];

export const swarmdSettings: readonly KnownSetting[] = definitions;

/**
 * Returns why swarmd would reject the line `name = value` on any host. For an unknown name, only the syntax is checked.
 */
export function findValueFault(name: string, value: string): string | undefined {
  const { kind, rule } = definitions.find((definition) => definition.name === name) ?? {};
  const fault = refuseValue(name, kind === "switch" ? value.toLowerCase() : value, kind ?? "value");
  if (fault !== undefined || kind === undefined || kind === "switch") return fault;
  if (rule?.accepts(value) === false) return `${name} must be ${rule.expected}`;
  return value === "true" ? `${name} is not a boolean setting: give it a value` : undefined;
}

/** Returns why swarmd would reject this combination of settings. */
export function findSettingsConflict(
  settings: ReadonlyMap<string, readonly string[]>,
): string | undefined {
  const all = (name: string): readonly string[] => settings.get(name) ?? [];
  const repeated = definitions.find(({ name, kind }) => kind !== "values" && all(name).length > 1);
  if (repeated !== undefined) return `${repeated.name} can have only one value`;
  const [heartbeat = "1"] = all("heartbeat-tick");
  const [election = "10"] = all("election-tick");
  if (Number(election) <= Number(heartbeat))
    return "election-tick must be greater than heartbeat-tick";
  if (settings.has("unlock-key") && settings.has("unlock-key-file")) {
    return "unlock-key and unlock-key-file are mutually exclusive";
  }
  if (settings.has("restore") && all("force-new-cluster")[0]?.toLowerCase() === "true") {
    return "restore and force-new-cluster are mutually exclusive";
  }
  const addresses = [...all("listen-docker-api"), ...all("listen-docker-api-readonly")];
  const files = ["docker-api-tls-cert", "docker-api-tls-key", "docker-api-tls-ca"];
  const missing = files.filter((name) => !settings.has(name));
  if (missing.length === 0 || !addresses.some((text) => text.startsWith("tcp:"))) return undefined;
  return `the Docker API over TCP requires ${missing.join(", ")}`;
}
