// The flags that set or change what a user or a login rule may do.
import { findGrantFault, type Grant, roles } from "@swarmkit/spec/access";
import { usageError } from "../../base/errors.ts";
import { parseNames } from "../../base/parse/text.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import type { FlagRecords, FlagValues, ListFlag } from "../../operations/command/define-command.ts";
import { choiceFlag } from "./choice-flag.ts";
import { list, toggle } from "./flag-records.ts";

type Names = readonly string[];

interface CommonFlags {
  readonly role: string;
  readonly exec: boolean;
  readonly workersOnly: boolean;
}

export type GrantFlags = CommonFlags & Readonly<Record<"stack" | "route" | "port", Names>>;
export type GrantUpdateFlags = CommonFlags &
  Readonly<Record<`${"stack" | "route" | "port"}${"Add" | "Rm"}`, Names>>;

const role = choiceFlag("role", Object.fromEntries(roles.map((name) => [name, name])));
const names = (placeholder: string, summary: string): ListFlag<Names> =>
  list(placeholder, summary, parseNames);

export const grantFlags: FlagRecords<GrantFlags> = {
  role: { ...role, isRequired: true },
  stack: names("stack", "stack that a deployer may deploy"),
  exec: toggle("let a deployer use exec, cp and port-forward in its stacks"),
  route: names("route", "route that a deployer may claim: HOST, HOST/PATH or *.DOMAIN"),
  port: names("port", "port that a deployer may publish: PORT or FIRST-LAST"),
  workersOnly: toggle("keep a deployer's tasks off the managers"),
};

export const grantUpdateFlags: FlagRecords<GrantUpdateFlags> = {
  role,
  stackAdd: names("stack", "allow a stack"),
  stackRm: names("stack", "remove a stack from the allowed ones"),
  exec: toggle("allow exec, cp and port-forward in the stacks (--exec=false removes it)"),
  routeAdd: names("route", "allow a route: HOST, HOST/PATH or *.DOMAIN"),
  routeRm: names("route", "remove a route from the allowed ones"),
  portAdd: names("port", "allow a published port: PORT or FIRST-LAST"),
  portRm: names("port", "remove a port or range from the allowed ones"),
  workersOnly: toggle("keep tasks off the managers (--workers-only=false removes it)"),
};

const noRights = { stacks: [], exec: false, routes: [], ports: [], workersOnly: false };

export function readGrantFlags({ port, route, stack, ...flags }: FlagValues<GrantFlags>): Grant {
  return change(
    { ...noRights, role: "" },
    { ...flags, stackAdd: stack, routeAdd: route, portAdd: port },
  );
}

export function changeGrant(
  { report }: CommandContext,
  old: Grant | undefined,
  flags: FlagValues<GrantUpdateFlags>,
): Grant {
  const isLeaving = old?.role === "deployer" && (flags.role ?? old.role) !== old.role;
  const grant = change(isLeaving || old === undefined ? { ...noRights, role: "" } : old, flags);
  if (isLeaving)
    report({
      kind: "note",
      text: `the role ${grant.role} applies to the whole swarm, so the stacks and their options are removed`,
    });
  return grant;
}

/** Removing an item that is not there is an error, because a typo would leave a right in place. */
export function changeList(
  noun: string,
  old: Names,
  added: Names = [],
  removed: Names = [],
): Names {
  const missing = removed.find((item) => !old.includes(item));
  if (missing !== undefined)
    throw usageError(
      `cannot remove the ${noun} ${missing}`,
      "it is not in the list",
      `use one of: ${old.join(", ") || "(none)"}`,
    );
  return [...new Set([...old.filter((item) => !removed.includes(item)), ...added])];
}

export function checkAnyFlag(what: string, flags: object): void {
  if (Object.values(flags).every((flag) => flag === undefined))
    throw usageError(
      `cannot update ${what}`,
      "no change was specified",
      "see --help for the flags",
    );
}

/** A fault has the form "why; remedy". */
export function throwFault(what: string, fault: string | undefined): void {
  if (fault === undefined) return;
  const [, why = fault, remedy = "see --help"] = /^(.*?)(?:; |: (?=use ))(.*)$/s.exec(fault) ?? [];
  throw usageError(what, why, remedy);
}

function change(old: Grant, flags: FlagValues<GrantUpdateFlags>): Grant {
  const lower = (routes: Names = []): Names => routes.map((route) => route.toLowerCase());
  const grant = {
    role: flags.role ?? old.role,
    stacks: changeList("stack", old.stacks, flags.stackAdd, flags.stackRm),
    exec: flags.exec ?? old.exec,
    routes: changeList("route", old.routes, lower(flags.routeAdd), lower(flags.routeRm)),
    ports: changeList("port", old.ports, flags.portAdd, flags.portRm),
    workersOnly: flags.workersOnly ?? old.workersOnly,
  };
  throwFault("invalid rights", findGrantFault(grant));
  return grant;
}
