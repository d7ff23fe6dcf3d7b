import { chmodSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import type { SwarmdFlags } from "../base/swarmd-flags.ts";
import { parseFlags, type SwarmdCommand } from "./flags.ts";

let dir: string;
let file: string;

beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), "settings-"));
  file = join(dir, "swarmd.conf");
});

afterEach(() => rmSync(dir, { recursive: true, force: true }));

type Run = Extract<SwarmdCommand, { kind: "run" }>;

function run(content: string | Uint8Array, ...argv: readonly string[]): Run {
  writeFileSync(file, content, { mode: 0o600 });
  const command = parseFlags([...argv, "--config-file", file]);
  if (command.kind !== "run") throw new Error("the flags only print");
  return command;
}

function flagsOf(content: string | Uint8Array, ...argv: readonly string[]): SwarmdFlags {
  return run(content, ...argv).flags;
}

const text = `# Grüße
hostname = web
listen-remote-api = 10.0.0.2:4242
join-addr = 10.0.0.1:4242
join-token = SWMTKN-1-x
engine-addr = unix:///engine.sock
manager = true
autolock = false
listen-docker-api = unix:///a.sock
listen-docker-api = unix:///b.sock
`;

test("flags in a file are parsed like command-line flags", () => {
  const argv = text.split("\n").flatMap((line) => {
    const [, name, value] = /^([a-z-]+) = (.*)$/.exec(line) ?? [];
    if (name === undefined || value === "false") return [];
    return value === "true" ? [`--${name}`] : [`--${name}`, value ?? ""];
  });
  const command = parseFlags(argv);
  expect(flagsOf(text)).toEqual(command.kind === "run" && command.flags);
});

test("files are read in common editor encodings", () => {
  const expected = flagsOf(text);
  const little = Buffer.from(`\ufeff${text}`, "utf16le");
  for (const bytes of [`\ufeff${text}`, little, Buffer.from(little).swap16()])
    expect(flagsOf(bytes)).toEqual(expected);
  const none = "is not valid UTF-8 text: save it as UTF-8";
  expect(() => flagsOf(Buffer.from(text, "latin1"))).toThrow(none);
  expect(() => flagsOf(Buffer.from(text, "utf16le"))).toThrow(none);
});

test("the command line wins, and replaces all values of a flag", () => {
  const flags = flagsOf(text, "--hostname", "db", "--listen-docker-api", "unix:///c.sock");
  expect(flags.hostname).toBe("db");
  expect(flags.listenDockerApi).toMatchObject([{ path: "/c.sock" }]);
  expect(flagsOf("election-tick = nonsense", "--election-tick", "20").electionTicks).toBe(20);
});

test.each([
  [
    "\nlisten-remote-api = 4242",
    ':2: --listen-remote-api "4242" is invalid; use host:port, such as',
  ],
  ["\n\nexecutor = qemu", ":3: option '--executor <kind>' argument 'qemu' is invalid"],
  ["external-ca = protocol=cfssl,url=https://a\nexternal-ca = x", ":2: invalid field 'x' must be"],
  ["hostname = a\njoin-token = x", ":2: --join-token requires --join-addr"],
  [
    "election-tick = 5\nheartbeat-tick = 7",
    ": --election-tick 5 must be greater than --heartbeat-tick",
  ],
  ["config-file = /a", ':1: unknown flag "config-file"'],
  ["hostnam = a", ':1: unknown flag "hostnam": did you mean hostname?'],
])("%j is rejected with its location", (content, refusal) => {
  expect(() => run(content)).toThrow(`${file}${refusal}`);
});

test("a command-line error is not attributed to the file", () => {
  expect(() => run("hostname = a", "--election-tick", "1")).toThrow(/^--election-tick 1 must/);
});

test("a missing, unreadable or oversized file is rejected with the reason", () => {
  const missing = join(dir, "none");
  expect(() => parseFlags(["--config-file", missing])).toThrow(`${missing} does not exist: create`);
  expect(() => parseFlags(["--config-file", dir])).toThrow(`${dir} cannot be read: EISDIR`);
  expect(() => run("#".repeat(1_000_001))).toThrow("is larger than 1000000 bytes");
});

test.each([
  ["--config-file", 1_000_000],
  ["--unlock-key-file", 2 ** 24],
  ["--signature-keys", 2 ** 24],
])("%s stops reading an endless device", (flag, bytes) => {
  expect(() => parseFlags([flag, "/dev/zero"])).toThrow(`is larger than ${bytes} bytes`);
});

test("a world-readable secret causes a warning that omits the secret", () => {
  expect(run(text).warning).toBeUndefined();
  chmodSync(file, 0o644);
  const warning = `the join-token in ${file} is readable by every user on this host: run chmod 600 ${file}`;
  expect(parseFlags(["--config-file", file])).toMatchObject({ warning });
  writeFileSync(file, "hostname = a");
  expect(run("hostname = a").warning).toBeUndefined();
});
