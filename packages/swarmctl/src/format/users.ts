import type { LoginRule, User, UserGrant, UserKey } from "@swarmkit/proto/types";
import { detail, formatDetails } from "./details.ts";
import { shortenId, type Table } from "./table.ts";
import { formatAgo, formatRelative, toMs } from "./time.ts";

export function toUserTable(users: readonly User[], nowMs: number): Table {
  return {
    columns: ["Name", "Role", "Stacks", "Options", "Rule", "Keys", "Expires"],
    rows: users.map(({ grant, keys, name, rule }) => {
      const latest = keys.toSorted((a, b) => expiryMsOf(b) - expiryMsOf(a))[0];
      const validCount = keys.filter(({ isExpired }) => !isExpired).length;
      return [
        name,
        ...toGrantCells(grant),
        rule,
        String(validCount),
        latest ? formatExpiry(latest, nowMs) : "",
      ];
    }),
    spares: ["Options"],
  };
}

export function toKeyTable(
  keys: readonly (UserKey & { readonly user: string })[],
  nowMs: number,
): Table {
  return {
    columns: ["ID", "User", "Origin", "Created", "Expires", "Created By"],
    rows: keys.map((key) => [
      shortenId(key.id),
      key.user,
      key.origin,
      formatAgo(key.createdAt, nowMs),
      formatExpiry(key, nowMs),
      key.createdBy ?? "",
    ]),
  };
}

export function toRuleTable(rules: readonly LoginRule[]): Table {
  return {
    columns: ["Name", "Kind", "Issuer", "Claims", "Role", "Stacks", "Options", "Created By"],
    rows: rules.map(({ claims, createdBy = "", grant, issuer, kind, name }) => {
      const pairs = Object.entries(claims).map((pair) => pair.join("="));
      return [name, kind, issuer, pairs.sort().join(" "), ...toGrantCells(grant), createdBy];
    }),
    spares: ["Created By", "Issuer", "Options"],
  };
}

export function formatUser({ grant, keys: [key], name, rule }: User, nowMs: number): string {
  const [role, stacks, options] = toGrantCells(grant);
  const lines = {
    Name: name,
    Role: role,
    Stacks: stacks,
    Options: options,
    "Login Rule": rule,
    Key: key ? shortenId(key.id) : "",
    Expires: key ? formatExpiry(key, nowMs) : "",
  };
  return formatDetails(Object.entries(lines).flatMap(([label, text]) => detail(0, label, text)));
}

export function formatExpiry({ expiresAt, isExpired }: UserKey, nowMs: number): string {
  if (expiresAt === undefined) return "never";
  // Spans are rounded down, which would show a new key of 12 hours as one of 11.
  return isExpired ? "expired" : formatRelative(toMs(expiresAt) + 30_000, nowMs);
}

function expiryMsOf({ expiresAt }: UserKey): number {
  return toMs(expiresAt) || Number.MAX_SAFE_INTEGER;
}

function toGrantCells(grant: UserGrant | undefined): readonly [string, string, string] {
  if (grant === undefined) return ["", "", ""];
  const options = [
    ...(grant.exec ? ["exec"] : []),
    ...(grant.workersOnly ? ["workers-only"] : []),
    ...grant.routes.map((route) => `route=${route}`),
    ...grant.ports.map((port) => `port=${port}`),
  ];
  return [grant.role, grant.stacks.join(), options.join(" ")];
}
