import { getCodec } from "@swarmkit/proto";
import type { DeepPartial, Mount, ServiceSpec } from "@swarmkit/proto/types";
import { expect, test } from "vitest";
import { backupRetentionPolicy } from "./backup-policies.ts";
import { checkServicePolicies } from "./index.ts";

const volume = { type: "VOLUME", source: "data", target: "/a" } as const;
const { type: retention } = backupRetentionPolicy;

function aSpec(
  policies: Readonly<Record<string, string>>,
  mount: DeepPartial<Mount> = volume,
  mode: DeepPartial<ServiceSpec> = { replicated: {} },
): ServiceSpec {
  const labels = Object.entries(policies).map(([name, text]) => [`swarmkit.ts.${name}`, text]);
  const annotations = { name: "db", labels: Object.fromEntries(labels) };
  const task = { container: { mounts: [mount] } };
  return getCodec("ServiceSpec").create({ annotations, task, ...mode });
}

test.each([
  ["7", { last: 7 }],
  [" Daily = 7 , 3", { last: 3, daily: 7 }],
  ["yearly=10000", { yearly: 10_000 }],
])("backup-keep accepts %j", (text, value) => {
  expect(retention.parse(text)).toEqual({ ok: true, value });
});

test("backup-keep accepts nothing that keeps no backup, and reads back what it formats", () => {
  const names = ["", "last=", "daily=", "days=", "constructor=", "=", "daily ", "daily=="];
  const items = names.flatMap((name) =>
    ["", "0", "3", "-1", "1.5", "1e3", "3 4", "10001"].map((count) => name + count),
  );
  const accepted = [...items, ...items.flatMap((left) => items.map((it) => `${left},${it}`))]
    .map((text) => ({ text, parsed: retention.parse(text) }))
    .flatMap(({ text, parsed }) => (parsed.ok ? { text, parsed } : []));
  expect(accepted.map(({ text }) => text).sort()).toEqual(
    "3 3,daily=3 daily=3 daily=3,3 daily=3,last=3 last=3 last=3,daily=3".split(" "),
  );
  for (const { parsed } of accepted)
    expect(retention.parse(retention.format(parsed.value))).toEqual(parsed);
});

test.each<[Record<string, string>, DeepPartial<Mount>, string | undefined]>([
  [{ backup: "@daily", "backup-method": "pause" }, volume, undefined],
  [{ "backup-method": "live" }, { ...volume, source: "data-{{.Task.Slot}}" }, undefined],
  [{ backup: "@daily", "backup-command": "dump" }, { ...volume, readonly: true }, undefined],
  [{ "backup-command": "dump", "backup-method": "none" }, volume, undefined],
  [{ "backup-command": "", "backup-method": "live" }, volume, undefined],
  [{ "backup-command": "dump", "backup-method": "live" }, volume, "exclude each other"],
  [{ backup: "@daily" }, volume, "needs either"],
  [{ backup: "@daily", "backup-method": "none" }, volume, "needs either"],
  [{ backup: "@daily", "backup-command": " " }, volume, "backup-command"],
  [{ backup: "0 0 30 2 *", "backup-method": "live" }, volume, "never occurs"],
  [{ "backup-method": "live" }, { ...volume, readonly: true }, "needs a named local volume"],
  [{ "backup-method": "live" }, { ...volume, source: "" }, "needs a named local volume"],
  [{ "backup-method": "live", "protect-data": "true" }, { ...volume, readonly: true }, undefined],
  [
    { "restore-command": "load" },
    { ...volume, type: "BIND", source: "/run/a.sock" },
    "needs a named local volume",
  ],
  [
    { "backup-command": "dump", "restore-command": "load" },
    { ...volume, type: "TMPFS", source: "" },
    "needs a named local volume",
  ],
  [
    { "backup-command": "dump", "restore-command": "load", "verify-command": "check" },
    { ...volume, type: "TMPFS", source: "" },
    undefined,
  ],
])("%j with the mount %j has the problem: %s", (policies, mount, problem) => {
  const message = checkServicePolicies(aSpec(policies, mount), undefined)?.message;
  expect(message).toEqual(problem && expect.stringContaining(problem));
});

test("only a replicated service has backups", () => {
  const spec = aSpec({ "backup-method": "live" }, volume, { global: {} });
  expect(checkServicePolicies(spec, undefined)?.message).toContain("only to replicated");
});

test("a problem that the service already has blocks no update, but a new one does", () => {
  const broken = aSpec({ backup: "@daily" });
  expect(checkServicePolicies(aSpec({ backup: "@hourly" }), broken)).toBeUndefined();
  const before = aSpec({ "backup-method": "live" });
  const unmounted = aSpec({ "backup-method": "live" }, { ...volume, readonly: true });
  expect(checkServicePolicies(unmounted, before)?.message).toContain("needs a named local volume");
});
