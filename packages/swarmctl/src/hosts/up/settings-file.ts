// swarmd's settings file on a host, with `name = value` lines. `up` edits its own lines and preserves all others.

import { accept, type Parsed, refuse, suggest } from "@swarmkit/spec/parse";
import { findValueFault, swarmdSettings } from "@swarmkit/spec/swarmd-settings";
import type { Settings } from "./desired-host.ts";
import { kitFile } from "./host-files.ts";

const headline = "# swarmd settings. 'swarmctl up' preserves any lines that you add.";
const formerHeadline =
  "# Written by 'swarmctl up', which will write it again: change its inventory.";
/** Precedes the lines that stay in the file only until the host has joined. */
export const joinComment = "# 'swarmctl up' removes the join settings when this host has joined.";
/** Takes the place of the join settings on the first manager of a recovery, and is removed with them. */
export const restoreLine: string = `restore = ${kitFile}`;

export const joinNames: readonly string[] = ["join-addr", "join-token", "ca-hash"];
/** These apply only when a swarm is initialized, so they are written and removed like the join settings. */
export const poolPrefix = "default-addr-pool";
export const settingNames: readonly string[] = swarmdSettings.map(({ name }) => name);

/** Formats `host:port`, with an IPv6 address in brackets. */
export function toJoinAddress(address: string, port = "4242"): string {
  return address.includes(":") ? `[${address}]:${port}` : `${address}:${port}`;
}

export function splitLines(text: string): readonly string[] {
  return text === "" ? [] : text.replace(/(?:\r\n|\r|\n)$/, "").split(/\r\n|\r|\n/);
}

/** Returns undefined for comments and empty lines. */
function readLine(line: string): { readonly name: string; readonly value: string } | undefined {
  if (/^\s*(?:#|$)/.test(line)) return undefined;
  const [name = "", ...value] = line.split("=");
  return { name: name.trim(), value: value.join("=").trim() };
}

export function readSettings(lines: readonly string[] = []): Settings {
  const settings = new Map<string, readonly string[]>();
  for (const { name, value } of lines.flatMap((line) => readLine(line) ?? [])) {
    settings.set(name, [...(settings.get(name) ?? []), value]);
  }
  return settings;
}

/** The host part of `listen-remote-api`. */
export function readListenHost(lines: readonly string[] | undefined): string | undefined {
  const listen = readSettings(lines).get("listen-remote-api")?.at(-1);
  return listen?.replace(/:\d+$/, "").replace(/^\[(.*)\]$/, "$1");
}

/** Removes join settings left by an interrupted run. Join settings that a user wrote are kept. */
export function withoutJoinLines(lines: readonly string[]): readonly string[] {
  const isFormer = lines.includes(formerHeadline) && readSettings(lines).has("join-token");
  if (!isFormer && !lines.includes(joinComment)) return lines.filter((it) => it !== restoreLine);
  return lines.filter(
    (line) => ![joinComment, "join-", poolPrefix].some((it) => line.startsWith(it)),
  );
}

export interface SettingsEdit {
  /** The whole file after the edit. */
  readonly lines: readonly string[];
  readonly removed: readonly string[];
  readonly added: readonly string[];
}

/** Sets each name in `wanted` to exactly its values. A name without values is removed. */
export function editSettings(
  before: readonly string[] | undefined,
  wanted: Settings,
): SettingsEdit {
  let lines = (before ?? [headline]).map((line) => (line === formerHeadline ? headline : line));
  const removed: string[] = [];
  const added: string[] = [];
  for (const [name, values] of wanted) {
    const missing = [...values];
    const first = lines.findIndex((line) => readLine(line)?.name === name);
    lines = lines.filter((line) => {
      const setting = readLine(line);
      if (setting?.name !== name) return true;
      const index = missing.indexOf(setting.value);
      if (index === -1) removed.push(line.trim());
      else missing.splice(index, 1);
      return index !== -1;
    });
    const more = missing.map((value) => `${name} = ${value}`);
    lines.splice(first === -1 ? lines.length : first, 0, ...more);
    added.push(...more);
  }
  return { lines, removed, added };
}

export function formatSettings(lines: readonly string[]): string {
  return lines.map((line) => `${line}\n`).join("");
}

/** Hides secrets in a line so that it can be displayed. */
export function maskSecrets(line: string): string {
  return line
    .replace(/^((?:join-token|unlock-key)\s*=).*/, "$1 (hidden)")
    .replace(/SWM(?:TKN|KEY)-\S*/g, "(hidden)")
    .replace(/:\/\/[^/@\s]+@/g, "://(hidden)@");
}

export interface JoinSettings {
  /** The `host:port` addresses of managers, at least one of which must respond. */
  readonly addresses: readonly string[];
  readonly token: string;
}

export function formatJoinSettings({ addresses, token }: JoinSettings): string {
  return formatSettings([
    joinComment,
    `join-addr = ${addresses.join(",")}`,
    `join-token = ${token}`,
  ]);
}

/** Takes the place of the join settings on the host that initializes a swarm. */
export function formatPoolSettings(pools: Settings): string {
  return pools.size === 0 ? "" : formatSettings(editSettings([joinComment], pools).lines);
}

/** Parses NAME=VALUE items. A boolean setting can be given by its name alone. */
export function parseSettings(items: readonly string[]): Parsed<Settings> {
  const remedy =
    "use a swarmd flag name and value, such as executor=process; 'swarmd --help' lists the flags";
  const settings = new Map<string, readonly string[]>();
  for (const item of items) {
    const equals = item.indexOf("=");
    const name = (equals === -1 ? item : item.slice(0, equals)).trim().replace(/^--/, "");
    const value = equals === -1 ? "true" : item.slice(equals + 1).trim();
    const fault = findSettingFault(name, value);
    if (fault !== undefined) return refuse(fault, remedy);
    settings.set(name, [...(settings.get(name) ?? []), value]);
  }
  return accept(settings);
}

/** Returns why the setting is invalid for any version of swarmd. */
export function findSettingFault(name: string, value: string): string | undefined {
  if (joinNames.includes(name) || name === "config-file")
    return `'swarmctl up' sets ${name} itself`;
  const fault = findNameFault(name);
  if (fault !== undefined) return fault;
  if (/[\r\n]/.test(value)) return `the value of ${name} has more than one line`;
  return findValueFault(name, value);
}

/**
 * An unknown name that resembles no known one may belong to a newer swarmd, so it is checked later against the host's
 * swarmd.
 */
function findNameFault(name: string): string | undefined {
  if (settingNames.includes(name)) return undefined;
  const isPossible = /^[a-z][a-z0-9-]{1,40}$/.test(name) && suggestSetting(name) === undefined;
  return isPossible ? undefined : describeUnknownSetting(name);
}

/** Longer names are not shown, because they may be a pasted token or key. */
const shownCharactersMax = 30;

function suggestSetting(name: string): string | undefined {
  return name.length > shownCharactersMax ? undefined : suggest(name.toLowerCase(), settingNames);
}

export function describeUnknownSetting(name: string): string {
  if (name.length > shownCharactersMax) return "swarmd has no such setting";
  const meant = suggestSetting(name);
  return `swarmd has no setting "${name}"${meant === undefined ? "" : ` (did you mean ${meant}?)`}`;
}
