import { formatKit } from "@swarmkit/spec/backups";
import { describe, expect, test } from "vitest";
import type { HostScript, SshAnswer } from "../client/ssh/run-script.ts";
import { recoverSwarm } from "../hosts/execute/recover-swarm.ts";
import { findRestoreObstacles } from "../hosts/up/restore.ts";
import { restoreLine } from "../hosts/up/settings-file.ts";
import type { HostAccess } from "../operations/command/host-access.ts";
import { type FakeMember, FakeSwarmHosts } from "../testing/fake-swarm-hosts.ts";
import { runSwarmctl } from "../testing/run-swarmctl.ts";

const password = "kit-password";
const variables = { RESTIC_REPOSITORY: "/backups", RESTIC_PASSWORD: password, SWARM_ID: "swarm" };
const kit = formatKit(variables);
const current = { "up-flag": "restore\nlisten-remote-api", "up-supports-kits": "yes" };
const fresh = { ...current, certificate: "", identity: "no", unit: "ActiveState=inactive" };
const restored = { ...current, "up-restore": '{"state":"done"}' };
const lacksRestic = { "up-lacks-restic": "yes" };
const noSource = { exitCode: 1, output: "", errors: "E: Unable to locate package restic" };

type Facts = FakeMember["facts"];

interface Options {
  readonly flags?: string;
  readonly file?: Uint8Array;
  /** The answer on the terminal, if there is one. */
  readonly consents?: boolean;
  readonly answer?: (step: HostScript) => SshAnswer | undefined;
}

/** Runs `up` on the managers m1, m2 and so on, which report these facts. */
async function up(facts: readonly Facts[], options: Options = {}) {
  const { flags = "--restore kit", file = Buffer.from(kit), answer } = options;
  const swarm = new FakeSwarmHosts(facts.length, 0);
  for (const [index, member] of swarm.members.entries()) member.facts = facts[index] ?? {};
  const hosts: HostAccess = {
    ...swarm.access,
    run: async (target, step) => answer?.(step) ?? (await swarm.access.run(target, step)),
  };
  const names = swarm.members.map(({ name }) => name).join(" ");
  const result = await runSwarmctl(`up ${names} ${flags}`, {
    hosts,
    files: new Map([["kit", file]]),
    ...(options.consents !== undefined && { answer: options.consents }),
  });
  const hostsThatRan = (text: string) =>
    swarm.scripts.filter(([, script]) => script.includes(text)).map(([host]) => host);
  return { ...result, swarm, hostsThatRan };
}

test("up passes a drill and its time to the first manager, and needs a kit for them", async () => {
  const time = "2026-01-02T14:04:00.000Z";
  const { hostsThatRan, swarm } = await up([fresh], {
    flags: "--restore kit --drill --at 2026-01-02T15:04+01:00",
  });
  const sent = formatKit({ ...variables, SWARM_DRILL: "true", SWARM_RESTORE_AT: time });
  expect(swarm.members[0].settings).toContain(Buffer.from(sent).toString("base64"));
  expect(hostsThatRan(`backup recover --at ${time} --drill`)).toEqual(["m1"]);
  expect((await up([fresh], { flags: "--drill" })).stderr).toContain("add --restore");
});

test("up asks for the host whether to replace surviving data, and passes the choice on", async () => {
  const answer = ({ script }: HostScript) =>
    script.includes("--dry-run")
      ? { exitCode: 0, output: "replace:db:/data\tdata has files\tadd --keep-data\n", errors: "" }
      : undefined;
  const accepting = "backup recover --accept-risk replace:db:/data";
  expect((await up([fresh], { answer, consents: true })).hostsThatRan(accepting)).toEqual(["m1"]);
  const declined = await up([fresh], { answer, consents: false });
  expect([declined.exitCode, declined.hostsThatRan("backup recover")]).toEqual([1, []]);
  expect(declined.stderr).toContain("data has files; add --keep-data");
  const script = await up([fresh], { flags: "--restore kit --keep-data --accept-risk a" });
  expect(script.hostsThatRan("backup recover --keep-data --accept-risk a")).toEqual(["m1"]);
});

test("up prints the recovery's error after its report", async () => {
  const printed: string[] = [];
  const print = (text: string) => void printed.push(text);
  const run: HostAccess["run"] = async (_, { onErrors }) => {
    onErrors?.("waiting\nError: see the");
    onErrors?.(" report\n");
    return { exitCode: 1, output: "Not restored: db\n", errors: "" };
  };
  const { signal } = new AbortController();
  const context = { hosts: { run }, signal, tell: print, write: print };
  const plan = { hosts: [{ role: "manager", host: { wanted: { name: "m1" } } }] };
  await expect(recoverSwarm(context, plan)).rejects.toThrow("not everything is restored");
  expect(printed.join("")).toBe("waiting\nNot restored: db\nError: see the report\n");
});

test.each([
  [{}, "swarmctl down m1"],
  [{ localAddress: "" }, "swarmctl down --local"],
])("the host %j is told to leave its swarm with '%s'", (target, command) => {
  const host = { facts: { certificate: { swarmId: "swarm" } }, wanted: { name: "m1", target } };
  const [obstacle] = findRestoreObstacles([host], [], { swarmId: "swarm" });
  expect(obstacle?.remedy).toMatch(RegExp(`${command}$`));
});

describe("up --restore", () => {
  test.each([
    [Buffer.from(kit.replace(/^export SWARM_ID.*/m, "")), "it has no SWARM_ID"],
    [Buffer.from([0x80, 0]), "it is not UTF-8 text"],
  ])("refuses an invalid kit before it contacts a host", async (file, why) => {
    const { exitCode, stderr, swarm } = await up([fresh], { file });
    expect([exitCode, stderr, swarm.scripts]).toEqual([1, expect.stringContaining(why), []]);
  });

  test("sends a UTF-16 kit to the first manager only, on standard input", async () => {
    const file = Buffer.from(`\ufeff${kit.replaceAll("\n", "\r\n")}`, "utf16le");
    const { exitCode, hostsThatRan, swarm } = await up([fresh, fresh, fresh], { file });
    const encoded = Buffer.from(kit).toString("base64");
    const [first, ...others] = swarm.members.map(({ settings }) => settings);
    expect(first).toBe(`${encoded}\nlisten-remote-api = 10.0.0.1:4242\n${restoreLine}\n`);
    for (const input of others)
      expect(input).toMatch(/^listen.*\n#.*\njoin-addr.*\njoin-token.*\n$/);
    expect([...hostsThatRan(password), ...hostsThatRan(encoded)]).toEqual([]);
    expect([exitCode, hostsThatRan("backup recover")]).toEqual([0, ["m1"]]);
  });

  test("keeps the restored swarm's address pools, and says so", async () => {
    const facts = { ...fresh, "up-flag": `${current["up-flag"]}\ndefault-addr-pool` };
    const flags = "--restore kit --default-addr-pool 172.20.0.0/16";
    const { exitCode, stderr, swarm } = await up([facts], { flags });
    expect([exitCode, stderr]).toEqual([0, expect.stringContaining("pool has no effect")]);
    expect(swarm.members[0].settings).not.toContain("default-addr-pool");
  });

  test("shows its plan in a dry run, and changes nothing", async () => {
    const facts = [1, 2, 3, 4].map(() => ({ ...fresh, ...lacksRestic }));
    const { hostsThatRan, stdout } = await up(facts, { flags: "--restore kit --dry-run" });
    expect(stdout).toContain("Swarm swarm would be restored from its latest backup.");
    expect(stdout).toMatch(/^m1 .* manager +install restic, restore the swarm /m);
    expect(stdout).toMatch(/^m4 .* worker +join /m);
    expect([...hostsThatRan("exec 9>>"), ...hostsThatRan("backup recover")]).toEqual([]);
  });

  test.each<readonly [string, readonly Facts[], string, string]>([
    ["another swarm", [current, fresh], "other", "m1: it is in another swarm, swarm"],
    ["a swarm from another kit", [restored], "other", "m1: it is in another swarm, swarm"],
    ["the original swarm", [fresh, current], "swarm", "m2: it is still a node of the swarm"],
    ["an old release", [{ ...fresh, "up-supports-kits": undefined }], "swarm", "too old"],
  ])("refuses a host of %s", async (_, facts, id, text) => {
    const file = Buffer.from(formatKit({ ...variables, SWARM_ID: id }));
    const { exitCode, stderr, swarm } = await up(facts, { file });
    expect(stderr).toContain(text);
    expect([exitCode, swarm.restarts]).toEqual([1, []]);
  });

  test("resumes with the hosts that have not joined yet", async () => {
    const flags = "--restore kit --role manager";
    const result = await up([restored, current, fresh], { flags });
    const { exitCode, hostsThatRan, stderr, swarm } = result;
    expect(exitCode, stderr).toBe(0);
    expect([swarm.restarts, hostsThatRan("backup recover")]).toEqual([["m3"], ["m1"]]);
  });

  test("starts over on a manager whose restore was interrupted", async () => {
    const { swarm } = await up([{ ...current, "up-restore": '{"state":"under-way"}' }]);
    expect(swarm.member("m1").settings).toContain(restoreLine);
  });

  test("removes the setting that an interrupted run has left", async () => {
    const settings = Buffer.from(`${restoreLine}\n`).toString("base64");
    const { hostsThatRan } = await up([{ ...restored, "up-settings": settings }]);
    expect(hostsThatRan(restoreLine)).toEqual(["m1"]);
  });

  test("shows the progress and the report, and fails if something was not restored", async () => {
    const answer = ({ onErrors }: HostScript) => {
      onErrors?.("db: loading\n");
      return onErrors && { exitCode: 1, output: "Not restored: db\n", errors: "" };
    };
    const { exitCode, stderr, stdout } = await up([restored], { answer });
    expect(stderr).toMatch(/db: loading\n.*not everything is restored/);
    expect([exitCode, stdout]).toEqual([1, expect.stringContaining("Not restored: db\n")]);
  });
});

test.each([
  ["", 0, "m1: warning: restic was not installed: E: Unable", ["m1"]],
  ["--restore kit", 1, "m1: cannot install restic: E: Unable", []],
])(
  "up %s on a host with no source for restic exits with %d",
  async (flags, code, text, started) => {
    const answer = ({ script }: HostScript) => (script.includes("$install") ? noSource : undefined);
    const { exitCode, stderr, swarm } = await up([{ ...fresh, ...lacksRestic }], { flags, answer });
    expect(stderr).toContain(text);
    expect([exitCode, swarm.restarts]).toEqual([code, started]);
  },
);
