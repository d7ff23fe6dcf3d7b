import { parseRoute } from "@swarmkit/spec/gateway";
import fc from "fast-check";
import { expect, test } from "vitest";
import { type ProxyState, toProxyConfig } from "./proxy-config.ts";

function toRules(routes: ProxyState["routes"]): readonly string[] {
  const config = toProxyConfig({
    routes,
    backendsOf: () => [{ address: "10.0.0.2" }],
    certificates: [],
    fallback: { chainPem: "", keyPem: "" },
    httpsPort: 443,
    responders: [],
    revision: "1",
  }) as { http: { routers: Record<string, { rule: string; tls?: object }> } };
  return Object.values(config.http.routers).flatMap(({ rule, tls }) => (tls ? [rule] : []));
}

test("no text becomes rule or template syntax", () => {
  const word = fc.string({
    unit: fc.constantFrom(...'aaaabbb1./-`(){}|&"\\\n $*:@'),
    maxLength: 5,
  });
  let acceptedCount = 0;
  const property = fc.property(word, word, (host, path) => {
    const [rule] = toRules([{ host, path: `/${path}`, port: 80, serviceId: "s" }]);
    expect(rule !== undefined).toBe(parseRoute(`${host}/${path}:80`).ok);
    if (rule === undefined) return;
    acceptedCount += 1;
    expect(rule).toMatch(
      /^\(Host\(`[\w.-]+`\)\)( && \(Path\(`[\w./@-]+`\) \|\| PathPrefix\(`[\w./@-]+`\)\))?$/,
    );
  });
  fc.assert(property, { seed: 1, numRuns: 3000 });
  expect(acceptedCount).toBeGreaterThan(50);
});

test("paths that differ only in punctuation or case keep their own routers", () => {
  const paths = ["/a.b", "/a_b", "/a-b", "/A.b", "/a_46_b"];
  const routes = paths.map((path) => ({ host: "a.test", path, port: 80, serviceId: "s" }));
  expect(toRules(routes)).toHaveLength(2 * paths.length);
});
