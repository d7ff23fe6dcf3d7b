import { parseRoute } from "@swarmkit/spec/gateway";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { type ProxyState, toProxyConfig } from "./proxy-config.ts";

function toHttp(routes: ProxyState["routes"], backendsOf: ProxyState["backendsOf"]) {
  return toProxyConfig({
    routes: routes.map((route) => ({ options: [], users: [], ...route })),
    trustedProxies: [],
    backendsOf,
    certificates: [],
    fallback: { chainPem: "", keyPem: "" },
    httpsPort: 443,
    responders: [],
    revision: "1",
  }).http;
}

function toRules(routes: ProxyState["routes"]): readonly string[] {
  const { routers } = toHttp(routes, () => [{ address: "10.0.0.2", port: 80 }]);
  return Object.values(routers).flatMap(({ rule, tls }) => (tls ? [rule] : []));
}

test("no text becomes rule or template syntax", async () => {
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
  await fc.assert(property, { seed: 1, numRuns: 3000 });
  expect(acceptedCount).toBeGreaterThan(50);
});

test("paths that differ only in punctuation or case keep their own routers", () => {
  const paths = ["/a.b", "/a_b", "/a-b", "/A.b", "/a_46_b"];
  const routes = paths.map((path) => ({ host: "a.test", path, port: 80, serviceId: "s" }));
  expect(toRules(routes)).toHaveLength(2 * paths.length);
});

test("hosts with one container port keep their own tasks", () => {
  const backends = {
    "old.test": [{ address: "10.0.0.2", port: 3000 }],
    "new.test": [{ address: "10.0.0.3", port: 80 }],
  };
  const routes = Object.keys(backends).map((host) => ({
    host,
    path: "",
    port: 80,
    serviceId: "s",
  }));
  const { routers, services } = toHttp(routes, ({ host }) => backends[host]);
  const targets = Object.values(routers)
    .filter(({ tls }) => tls)
    .map(({ rule, service }) => `${rule} ${services[service].loadBalancer.servers[0].url}`);
  expect(new Set(targets)).toEqual(
    new Set(
      ["http", "h2c"].flatMap((scheme) => [
        expect.stringMatching(`old.test.* ${scheme}://10.0.0.2:3000`),
        expect.stringMatching(`new.test.* ${scheme}://10.0.0.3:80`),
      ]),
    ),
  );
});

test("a route whose users are missing or invalid has no backends", () => {
  const route = { host: "a.test", path: "", port: 80, serviceId: "s", options: ["auth=users"] };
  const http = toHttp([{ ...route, users: ["{{env}}:x"] }], () => [
    { address: "10.0.0.2", port: 80 },
  ]);
  expect(JSON.stringify(http)).toContain("a.test");
  expect(JSON.stringify(http)).not.toMatch(/10\.0\.0\.2|env/);
});

test("a route that is invalid here still keeps its host from a wildcard", () => {
  const route = { path: "", port: 80, serviceId: "s" };
  const invalid = ["x.a.test", "`.a.test"].map((host) => ({
    ...route,
    host,
    options: ["newer=1"],
  }));
  const { routers } = toHttp([{ ...route, host: "*.a.test" }, ...invalid], () => []);
  expect(routers.shield.rule).toBe("(Host(`x.a.test`))");
});
