// Validates names and grants. A fault says what is wrong and what to do.
import { parsePortRange } from "../parse/port-range.ts";
import { parseHostName, parseRoute, routeKey } from "../policies/routes-type.ts";
import { type Grant, roles } from "./grant.ts";

/** Histories and the audit log use these names for callers that are not users. */
const reservedNames = [
  "root",
  "read-only",
  "anonymous",
  "guest",
  "unknown",
  "system",
  "swarm",
  "swarmd",
  "node",
  "manager",
];
const listLengthMax = 100;

/** Checks the name of a user or a login rule. A name has no "#", which every name from a login has. */
export function findNameFault(name: string): string | undefined {
  if (!/^[a-z0-9][a-z0-9._-]{0,62}$/i.test(name))
    return `invalid name ${quote(name)}: use up to 63 letters, digits, ".", "_" and "-", starting with a letter or digit`;
  const isReserved = reservedNames.includes(name.toLowerCase());
  return isReserved ? `the name ${name} is reserved; choose another name` : undefined;
}

export function findGrantFault(grant: Grant): string | undefined {
  const { exec, ports, role, routes, stacks, workersOnly } = grant;
  if (!roles.some((known) => known === role))
    return `invalid role ${quote(role)}: use ${roles.join(", ")}`;
  if (role !== "deployer") {
    const hasMore = exec || workersOnly || stacks.length + routes.length + ports.length > 0;
    return hasMore
      ? `the role ${role} applies to the whole swarm; only a deployer has stacks, exec, routes, ports and workers-only`
      : undefined;
  }
  if (stacks.length === 0)
    return "a deployer needs at least one stack; name the stacks that it may deploy";
  return (
    findListFault("stack", stacks, isStackName, "use a stack's exact name") ??
    findListFault(
      "route",
      routes,
      isRoutePattern,
      "use HOST, HOST/PATH or *.DOMAIN, in lowercase and without a port",
    ) ??
    findListFault("port", ports, isPortRange, "use PORT or FIRST-LAST, from 1 to 65535")
  );
}

/** Shows a client's text in a message. */
export function quote(text: string): string {
  return JSON.stringify(text.slice(0, 100));
}

function findListFault(
  noun: string,
  list: readonly string[],
  isValid: (item: string) => boolean,
  remedy: string,
): string | undefined {
  if (list.length > listLengthMax)
    return `the grant has ${list.length} ${noun}s, but at most ${listLengthMax} are allowed`;
  const invalid = list.find((item) => !isValid(item));
  return invalid === undefined ? undefined : `invalid ${noun} ${quote(invalid)}: ${remedy}`;
}

function isStackName(text: string): boolean {
  return text.length <= 63 && /^[a-z0-9][\w-]*$/i.test(text);
}

function isRoutePattern(text: string): boolean {
  if (text !== text.toLowerCase()) return false;
  if (text.startsWith("*.")) {
    const domain = parseHostName(text.slice(2));
    return domain.ok && domain.value === text.slice(2);
  }
  const route = parseRoute(`${text}:1`);
  return route.ok && routeKey(route.value) === text;
}

function isPortRange(text: string): boolean {
  return parsePortRange(text) !== undefined && !/(^|-)0/.test(text);
}
