import * as fc from "fast-check";
import { expect, test } from "vitest";
import { explainFailure } from "./explain-failure.ts";

const host = "shop.example.com";

test.each([
  ["rateLimited", "Your account is temporarily prevented from ordering", /open the CA's link/],
  ["rateLimited", 'too many certificates (50) already issued for "example.com"', /wildcard/],
  ["rateLimited", "too many certificates (5) already issued for this exact set", /attempt \(/],
  ["rateLimited", 'too many failed authorizations for "unpause.example.com"', /attempt \(/],
  ["dns", "DNS problem: SERVFAIL looking up CAA for example.com", /must answer CAA queries/],
  ["caa", "DNS problem: query timed out looking up CAA for com", /must answer CAA queries/],
  ["caa", "CAA record for example.com prevents issuance", /forbids this CA/],
  ["dns", `DNS problem: SERVFAIL looking up A for ${host}`, /check the domain's delegation/],
  ["dns", `DNS problem: looking up A for ${host}: DNSSEC: Bogus`, /check the domain's delegation/],
  ["dns", "DNS problem: NXDOMAIN looking up A for dnssec.example.com", /add an A or AAAA/],
  ["connection", "could not resolve URL", /add an A or AAAA/],
  ["unauthorized", "Invalid response from http://a.test/x: 502", /check that swarmd runs/],
  ["unauthorized", "Non-200 status code from HTTP: http://a.test/x returned 502", /swarmd runs/],
  ["unauthorized", "Invalid response from account.example.com: 403", /points elsewhere, or a CDN/],
  ["unauthorized", 'Account is not valid, has status "deactivated"', /the swarm's account/],
  ["unreachable", "self-signed certificate in certificate chain", /--acme-roots/],
  ["unreachable", "socket hang up, through the proxy a:1", /NO_PROXY/],
])("the advice for %s fits the message: %s", (type, detail, advice) => {
  expect(explainFailure(host, { type, detail })).toMatch(advice);
});

test("a message of 4,000 characters is kept, and its link stays separate", () => {
  const link = "https://ca.test/unpause?jwt=".padEnd(3994, "x");
  const explain = (detail: string) => explainFailure(host, { type: "rateLimited", detail });
  expect(explain(`Visit ${link}`).split(" ")).toContain(link);
  expect(explain(`Visit ${link}y`).split(" ")).toContain(`${link}...`);
});

test("any failure becomes one printable line of bounded length", async () => {
  const unit = fc.constantFrom("a", "\n", "\u001b", "\u009b", "\u202e", "😀", "b".repeat(999));
  const text = fc.string({ unit, maxLength: 40, size: "max" });
  await fc.assert(
    fc.property(text, text, (type, detail) => {
      expect(explainFailure(host, { type, detail })).toMatch(/^[ -~😀\ufffd]{1,4200}$/u);
    }),
  );
});
