import { expect, test } from "vitest";
import { chooseDns } from "./dns-flags.ts";

const current = {
  provider: "nsupdate",
  domains: ["example.com"],
  resolvers: ["192.0.2.1"],
  server: "192.0.2.2",
  timeoutMs: 60_000,
};
const files = { utf16: Buffer.from("\ufeffDNS_A=b\r\n", "utf16le"), empty: Buffer.from("\n") };
const context = { readInput: async (path) => files[path] };

test.each([
  [{}, undefined],
  [{ dns: "none" }, { credentials: "" }],
  [{ dnsDomain: [] }, { dns: { ...current, domains: [] }, credentials: "" }],
  [
    { dns: "hook", dnsCredentials: "utf16" },
    { dns: { ...current, provider: "hook", server: "" }, credentials: "DNS_A=b\r\n" },
  ],
])("%j keeps the other settings", async (flags, request) => {
  expect(await chooseDns(context, flags, current)).toEqual(request);
});

test.each([
  [{ dnsCredentials: "utf16" }, "the DNS provider is missing"],
  [{ dns: "none", dnsDomain: ["example.com"] }, "the DNS provider is missing"],
  [{ dns: "hook", dnsCredentials: "empty" }, "cannot use empty"],
])("refuses %j", async (flags, message) => {
  await expect(chooseDns(context, flags, undefined)).rejects.toThrow(message);
});
