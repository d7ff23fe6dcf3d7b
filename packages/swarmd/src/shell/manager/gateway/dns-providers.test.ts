import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, onTestFinished, test, vi } from "vitest";
import { systemClock } from "../../base/clock.ts";
import { DnsProviders } from "./dns-providers.ts";

const directory = mkdtempSync(join(tmpdir(), "dns-providers-"));
afterAll(() => rmSync(directory, { recursive: true }));
const providers = new DnsProviders({ clock: systemClock, directory, hostname: () => "m1" });
const record = { name: "_acme-challenge.example.com", zone: "example.com", value: "-value" };
const dns = { provider: "hook", credentials: { DNS_TOKEN: "s3cret/t0ken+value" } };
const { signal } = new AbortController();

function write(script) {
  writeFileSync(join(directory, "hook"), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
}

test("an executable gets lego's arguments and its variables, one call at a time", async () => {
  write('mkdir lock || exit 1; echo "$* $DNS_TOKEN$VITEST" >>seen; rmdir lock');
  await Promise.all(["present", "cleanup"].map((it) => providers.call(it, dns, record, signal)));
  const line = "_acme-challenge.example.com. -value s3cret/t0ken+value\n";
  expect(readFileSync(join(directory, "seen"), "utf8")).toBe(`present ${line}cleanup ${line}`);
});

test.each([
  ['echo "bad $DNS_TOKEN!"', "bad ***!"],
  ['echo "GET /?key=s3cret%2Ft0ken%2Bvalue"', "GET /?key=***"],
  ['printf "%s%8180s" "$DNS_TOKEN" x', "it exited with code 1"],
])("masks the credentials in the output of %s", async (script, why) => {
  write(`${script} >&2; exit 1`);
  await expect(providers.call("present", dns, record, signal)).rejects.toMatchObject({
    failure: { type: "dnsProvider", detail: `hook on m1, for the zone example.com: ${why}` },
  });
});

test.each([
  ["nsupdate", "install the Debian package bind9-dnsutils"],
  ["lexicon:ovh", "install the Debian package lexicon"],
  ["missing", `${directory}/missing or its interpreter does not exist`],
])("explains that %s is missing", async (provider, why) => {
  vi.stubEnv("PATH", directory);
  onTestFinished(vi.unstubAllEnvs);
  expect(await providers.check({ ...dns, provider })).toContain(why);
  const call = providers.call("present", { ...dns, provider, server: "127.0.0.1" }, record, signal);
  await expect(call).rejects.toMatchObject({ failure: { type: "dnsProgram" } });
});

test("a new leader warns only of a provider that it cannot run", async () => {
  write("exit 0");
  const reasons: string[] = [];
  const log = { warn: (_, { reason }) => reasons.push(reason) };
  for (const provider of ["", "hook", "missing"])
    await providers.warnIfUnusable({ ...dns, provider }, log);
  expect(reasons).toEqual([expect.stringContaining("cannot run missing on m1")]);
});
