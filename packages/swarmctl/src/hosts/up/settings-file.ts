// The settings file that swarmd reads on a host: lines `name = value`. `up` edits it, and keeps every other line.
import { findValueFault, swarmdSettings } from "@swarmkit/spec/swarmd-settings";
import { accept, type Parsed, refuse, suggest } from "@swarmkit/spec/words";
import type { Settings } from "./wanted-host.ts";

const headline = "# Settings of swarmd. 'swarmctl up' keeps the lines that you add.";
const formerHeadline =
  "# Written by 'swarmctl up', which will write it again: change its inventory.";
/** Precedes the lines that are in the file only until the host has joined. */
export const joinComment = "# 'swarmctl up' removes the join settings when this host has joined.";

export const joinNames: readonly string[] = ["join-addr", "join-token", "ca-hash"];
export const settingNames: readonly string[] = swarmdSettings.map(({ name }) => name);

/** `host:port`, with an IPv6 address in brackets. */
export function toJoinAddress(address: string, port = "4242"): string {
  return address.includes(":") ? `[${address}]:${port}` : `${address}:${port}`;
}

export function splitLines(text: string): readonly string[] {
  return text === "" ? [] : text.replace(/(?:\r\n|\r|\n)$/, "").split(/\r\n|\r|\n/);
}

/** Undefined for comments and empty lines. */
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

/** Without the join settings that an interrupted run has left. Those that a user has written stay. */
export function withoutJoinLines(lines: readonly string[]): readonly string[] {
  const isFormer = lines.includes(formerHeadline) && readSettings(lines).has("join-token");
  if (!isFormer && !lines.includes(joinComment)) return lines;
  return lines.filter((line) => line !== joinComment && !line.startsWith("join-"));
}

export interface SettingsEdit {
  /** The whole file afterwards. */
  readonly lines: readonly string[];
  readonly removed: readonly string[];
  readonly added: readonly string[];
}

/** Gives each name of `wanted` exactly its values; a name without values is removed. */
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

/** A line as it may be shown. */
export function maskSecrets(line: string): string {
  return line
    .replace(/^((?:join-token|unlock-key)\s*=).*/, "$1 (hidden)")
    .replace(/SWM(?:TKN|KEY)-\S*/g, "(hidden)")
    .replace(/:\/\/[^/@\s]+@/g, "://(hidden)@");
}

export interface JoinSettings {
  /** `host:port` of managers, one of which has to answer. */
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

/** Items NAME=VALUE, or a switch's name alone. */
export function parseSettings(items: readonly string[]): Parsed<Settings> {
  const remedy = "use a long flag of swarmd, as in executor=process; 'swarmd --help' lists them";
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

/** Why no swarmd would take the line. */
export function findSettingFault(name: string, value: string): string | undefined {
  if (joinNames.includes(name) || name === "config-file")
    return `'swarmctl up' sets ${name} itself`;
  const fault = findNameFault(name);
  if (fault !== undefined) return fault;
  if (/[\r\n]/.test(value)) return `the value of ${name} has more than one line`;
  return findValueFault(name, value);
}

/** An unknown name that resembles no known one may belong to a newer swarmd: the host's own swarmd decides on it later. */
function findNameFault(name: string): string | undefined {
  if (settingNames.includes(name)) return undefined;
  const isPossible = /^[a-z][a-z0-9-]{1,40}$/.test(name) && suggestSetting(name) === undefined;
  return isPossible ? undefined : describeUnknownSetting(name);
}

/** Longer names are not repeated: they may be a token or a key that was pasted alone. */
const shownCharactersMax = 30;

function suggestSetting(name: string): string | undefined {
  return name.length > shownCharactersMax ? undefined : suggest(name.toLowerCase(), settingNames);
}

export function describeUnknownSetting(name: string): string {
  if (name.length > shownCharactersMax) return "swarmd has no such setting";
  const meant = suggestSetting(name);
  return `swarmd has no setting "${name}"${meant === undefined ? "" : ` (did you mean ${meant}?)`}`;
}
