import * as fc from "fast-check";
import { expect, test } from "vitest";
import { readSiteSettings, withSiteSettings } from "./proxy-settings.ts";

test("any series of changes keeps the other settings and the user's own arguments", async () => {
  const changes = fc.record(
    {
      trustedProxies: fc.subarray(["10.0.0.0/8", "192.0.2.1", "2001:db8::/32"], { minLength: 1 }),
      accessLog: fc.boolean(),
      readTimeoutMs: fc.constantFrom(1500, 600_000, Number.POSITIVE_INFINITY),
      proxyProtocol: fc.boolean(),
    },
    { requiredKeys: [] },
  );
  const property = fc.property(fc.array(changes), (series) => {
    let args = ["--log.level=INFO", "--entrypoints.https.forwardedheaders.trustedips=10.1.0.0/16"];
    let expected = {
      trustedProxies: ["10.1.0.0/16"],
      proxyProtocol: false,
      accessLog: false,
      readTimeoutMs: 60_000,
    };
    for (const change of series) {
      args = withSiteSettings(args, change);
      expected = { ...expected, ...change };
      expect(withSiteSettings(args, change)).toEqual(args);
    }
    expect(readSiteSettings(args)).toEqual(expected);
    expect(args).toContain("--log.level=INFO");
  });
  await fc.assert(property, { seed: 1 });
});
