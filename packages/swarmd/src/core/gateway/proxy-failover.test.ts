import { expect, test } from "vitest";
import { toProxyConfig } from "./proxy-config.ts";
import { withFailover } from "./proxy-failover.ts";

function toConfig(taskCount: number) {
  return toProxyConfig({
    routes: ["", "/a", "/ab"].map((path) => ({
      host: "a.test",
      path,
      port: 80,
      serviceId: "s",
      options: [],
      users: [],
    })),
    trustedProxies: [],
    backendsOf: () =>
      Array.from({ length: taskCount }, (_, index) => ({ address: `10.0.0.${index}`, port: 80 })),
    certificates: [],
    fallback: { chainPem: "", keyPem: "" },
    httpsPort: 443,
    responders: ["10.0.0.8", "10.0.0.9"],
    revision: "1",
  });
}

test("a GET router takes requests only from its own route, and keeps the route's middlewares", () => {
  const config = toConfig(2);
  const guarded = Object.values(config.http.routers).filter(({ tls }) => tls);
  for (const router of guarded) router.middlewares = ["guard", ...router.middlewares];
  const { routers } = withFailover(config, "traefik:v3.7").http;
  const added = Object.keys(routers).filter((name) => !(name in config.http.routers));
  expect(added).toHaveLength(3);
  for (const name of added) {
    const own = name.replace(/-get$/, "");
    expect(routers[name].middlewares).toContain("guard");
    for (const [other, { priority }] of Object.entries(config.http.routers)) {
      const wins = priority <= config.http.routers[own].priority;
      expect(routers[name].priority > routers[other].priority).toBe(wins);
    }
  }
});

test.each([
  ["traefik:v3.7", 2, true],
  ["traefik:v3.10.1@sha256:30", 2, true],
  ["registry.test:3/traefik:latest", 2, true],
  ["traefik:v3.7", 1, false],
  ["traefik:v3.6", 2, false],
  ["traefik:3.1.2@sha256:30", 2, false],
])("%s with %d tasks has failover: %s", (image, taskCount, expected) => {
  expect(JSON.stringify(withFailover(toConfig(taskCount), image)).includes("failover")).toBe(
    expected,
  );
});
