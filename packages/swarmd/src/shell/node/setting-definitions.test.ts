// `swarmctl up` validates settings without a swarmd. These tests keep its definitions equal to what swarmd accepts.
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import {
  findSettingsConflict,
  findValueFault,
  swarmdSettings,
} from "@swarmkit/spec/swarmd-settings";
import { afterAll, expect, test } from "vitest";
import { SwarmdError } from "../base/errors.ts";
import { parseFlags } from "./flags.ts";

const directory = mkdtempSync(join(tmpdir(), "settings-"));
afterAll(() => rmSync(directory, { recursive: true }));

type Lines = readonly (readonly [name: string, value: string])[];

/** swarmd's refusal of a file with these lines. */
function findRefusal(lines: Lines): string | undefined {
  const path = join(directory, "swarmd.conf");
  writeFileSync(path, lines.map(([name, value]) => `${name} = ${value}\n`).join(""));
  try {
    // A node in this machine's own state directory would change which host names are accepted.
    const stateDir = lines.some(([name]) => name === "state-dir") ? [] : ["--state-dir", directory];
    parseFlags(["--config-file", path, ...stateDir]);
    return undefined;
  } catch (error) {
    if (!(error instanceof SwarmdError)) throw error;
    return error.message;
  }
}

/** A missing file, group or interface is a matter of the host. */
function isAcceptedOnSomeHost(lines: Lines): boolean {
  return /^$|cannot be read|has no group|is not an interface that is up/.test(
    findRefusal(lines) ?? "",
  );
}

function isValid(lines: Lines): boolean {
  const settings = new Map<string, readonly string[]>();
  for (const [name, value] of lines) settings.set(name, [...(settings.get(name) ?? []), value]);
  const hasFault = lines.some(([name, value]) => findValueFault(name, value) !== undefined);
  return !hasFault && findSettingsConflict(settings) === undefined;
}

const key = `SWMKEY-1-${"A".repeat(43)}`;
const values = [
  "debug info warn error fatal panic DEBUG auto docker process fake worker manager yes TRUE all pid,IPC",
  "0 1 9 10 11 1e3 1.5 -1 10000 10001 eth0 wg0:1 'a' a#b",
  "10.0.0.1 127.0.0.1 010.0.0.1 fd00::1 fe80::1 :: 10.0.0.1:4242 0.0.0.0:4242 010.0.0.1:1",
  "10.200.0.0/16 10.0.0.0/30 127.0.0.0/8 10.0.0.0/8,172.16.0.0/12 24 30",
  ":9000 a:0 a:65536 [fd00::1]:4242 [::]:4242 [x]:1 fd00::1:4242",
  `/run/a.sock unix:// unix:///run/a.sock unix://a /${"a".repeat(106)} /${"é".repeat(54)}`,
  `tcp://a:2376 tcp://a:0 tcp://a ${key} ${key}A gpu=1 gpu=1,gpu=2 gpu=a,gpu=b gpu=-1`,
  "protocol=cfssl,url=https://a protocol=cfssl,url=http://a protocol=x,url=https://a url=https://a,b",
]
  .flatMap((line) => line.split(" "))
  .concat("", "a # comment", "a\u200b");

/** `up` writes these itself, and takes no value for them. */
const joinNames = ["join-addr", "join-token", "ca-hash"];
const checked = swarmdSettings.filter(({ name }) => !joinNames.includes(name));

test("the definitions name every flag that a settings file may have", () => {
  const help = parseFlags(["--help"]);
  const flags = (help.kind === "print" ? help.text : "").matchAll(/^ {2}(?:-\w, )?--([\w-]+)/gm);
  const names = [...flags].map(([, name]) => name);
  expect(
    [...swarmdSettings.map(({ name }) => name), "config-file", "help", "version"].sort(),
  ).toEqual(names.sort());
});

test.each(checked)("$name accepts the same values as swarmd", ({ name, kind }) => {
  const byUs = values.filter((value) => isValid([[name, value]]));
  expect(byUs).toEqual(values.filter((value) => isAcceptedOnSomeHost([[name, value]])));
  const line = [name, byUs[0] ?? ""] as const;
  expect(isAcceptedOnSomeHost([line, line])).toBe(kind === "values");
  expect(isValid([line, line])).toBe(kind === "values");
});

test("pairs of settings conflict as they do in swarmd", () => {
  const lines: Lines = [
    ["heartbeat-tick", "5"],
    ["election-tick", "5"],
    ["unlock-key", key],
    ["unlock-key-file", "/missing"],
    ["restore", "/backup"],
    ["force-new-cluster", "true"],
    ["listen-docker-api", "tcp://a:2376"],
    ["docker-api-tls-ca", "/missing"],
  ];
  const pairs = lines.flatMap((one, index) => lines.slice(0, index).map((other) => [one, other]));
  expect(pairs.filter(isValid)).toEqual(pairs.filter(isAcceptedOnSomeHost));
});
