import { expect, test } from "vitest";
import { surveyHost } from "../../testing/fake-hosts.ts";
import type { DesiredHost } from "./desired-host.ts";
import { planSettings } from "./plan-settings.ts";
import { formatJoinSettings } from "./settings-file.ts";
import type { SurveyedHost } from "./survey.ts";

/** A node with the addresses 10.0.0.1, at which ssh reaches it, and 10.1.0.1. */
function memberWith(file: string, more: Partial<DesiredHost> = {}): SurveyedHost {
  const host = surveyHost(1, more, {
    "up-settings": Buffer.from(file).toString("base64"),
    addresses: "10.0.0.1 10.1.0.1",
  });
  const certificate = { nodeId: "n", role: "worker", startsMs: 0, endsMs: 1 } as const;
  return { ...host, facts: { ...host.facts, certificate } };
}

test("a new host gets its address and its settings", () => {
  const settings = new Map([["listen-docker-api", ["unix:///a", "unix:///b"]]]);
  expect(planSettings(surveyHost(1, { address: "fd00::1", settings })).lines.slice(1)).toEqual([
    "listen-remote-api = [fd00::1]:4242",
    "listen-docker-api = unix:///a",
    "listen-docker-api = unix:///b",
  ]);
});

test("only the named settings change, each in its place", () => {
  const file =
    "# Mine\r\n  hostname=a\r\nlog-level=info\r\n\r\nexternal-ca = 1\r\nexternal-ca=2\r\nmanager = true";
  const settings = new Map([
    ["hostname", ["a"]],
    ["log-level", ["debug"]],
    ["external-ca", ["2"]],
    ["manager", []],
  ]);
  expect(planSettings(memberWith(file, { settings }))).toEqual({
    lines: ["# Mine", "  hostname=a", "log-level = debug", "", "external-ca=2"],
    removed: ["log-level=info", "external-ca = 1", "manager = true"],
    added: ["log-level = debug"],
  });
});

test.each([
  "",
  "listen-remote-api = 0.0.0.0:4242",
  "listen-remote-api = [::]:4242",
  "listen-remote-api = 10.0.0.1:5000",
  "listen-remote-api = 10.1.0.1:4242",
  "join-addr = 10.0.0.2:4242\njoin-token = T",
])("a member's file %j stays as it is", (file) => {
  const host = memberWith(file);
  expect(planSettings(host)).toMatchObject({ removed: [], added: [] });
  expect(host.hasJoinSettings).toBe(false);
});

test.each([
  ["the host has lost it", "10.9.9.9", {}, "10.0.0.1"],
  ["the inventory names another", "10.0.0.1", { address: "10.1.0.1" }, "10.1.0.1"],
])("the address changes when %s", (_, before, more, after) => {
  const { lines } = planSettings(memberWith(`listen-remote-api = ${before}:4242`, more));
  expect(lines).toEqual([`listen-remote-api = ${after}:4242`]);
});

test("the join settings of an interrupted run are dropped", () => {
  const join = formatJoinSettings({ addresses: ["10.0.0.2:4242"], token: "T" });
  expect(memberWith(`hostname = a\n${join}`)).toMatchObject({
    settings: ["hostname = a"],
    hasJoinSettings: true,
  });
});
