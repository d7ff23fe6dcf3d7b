import * as fc from "fast-check";
import { expect, test } from "vitest";
import { parseRoute } from "../policies/routes-type.ts";
import { translateTraefikLabels } from "./traefik-labels.ts";
import { parseTraefikRule } from "./traefik-rule.ts";

const seed = 118;

function translate(lines, port = 80, shared = []) {
  const toLabels = (entries) =>
    Object.fromEntries(entries.map((it) => `traefik.http.${it}`.split(/=(.*)/s, 2)));
  return translateTraefikLabels({ labels: toLabels(lines), port, shared: toLabels(shared) });
}

const host = "routers.r.rule=Host(`a.test`)";
const guarded = [host, "routers.r.middlewares=m"];

test.each([
  [[host], ["a.test:80"]],
  [[host, "services.s.loadBalancer.server.port=81"], ["a.test:81"]],
  [[host, "services.s.loadbalancer.server.scheme=https"], ["a.test:<PORT>"]],
  [[host, "routers.r.service=api@internal"], ["a.test:<PORT>"]],
  [[host, "routers.r.entrypoints=websecure,vpn"], ["a.test:80 <entry point vpn>"]],
  [[host, "routers.r.tls.certresolver=le", "routers.r.tls.domains[0].main=a.test"], ["a.test:80"]],
  [[host, "routers.r.priority=100"], ["a.test:80 <priority>"]],
  [[host, "routers.r.tls.options=mtls@file"], ["a.test:80 <tls.options>"]],
  [
    [host, "services.s.loadbalancer.sticky.cookie=true"],
    ["a.test:80 <loadbalancer.sticky.cookie>"],
  ],
  [["routers.r.rule=PathPrefix(`/api/`)"], ["<HOST>/api:80"]],
  [["routers.r.rule=Host(`a.test`) && ClientIP(`10.0.0.1`)"], ["<HOST/PATH>:80"]],
  [["routers.r.rule=Host(`a.test:80 redirect=b.test`)"], ["<HOST/PATH>:80"]],
  [[...guarded, "routers.s.rule=Host(`a.test`)", "routers.s.tls=true"], ["a.test:80"]],
  [guarded, ["a.test:80 <middleware m>"]],
  [[...guarded, "middlewares.m.ratelimit.average=1"], ["a.test:80 <middleware m>"]],
  [[...guarded, "middlewares.m.redirectscheme.scheme=https"], ["a.test:80"]],
  [[...guarded, "middlewares.m.basicauth.users=ann:hash"], ["a.test:80 auth=<SECRET>"]],
  [
    [...guarded, "middlewares.m.ipwhitelist.sourcerange=10.0.0.0/8, 192.0.2.1"],
    ["a.test:80 allow=10.0.0.0/8 allow=192.0.2.1"],
  ],
  [
    [
      ...guarded,
      "middlewares.m.chain.middlewares=a,b@swarm,m",
      "middlewares.a.ipallowlist.sourcerange=10.0.0.0/8",
      "middlewares.b.ipallowlist.sourcerange=10.1.0.0/16",
    ],
    ["a.test:80 allow=10.0.0.0/8 allow=10.1.0.0/16 <common ranges>"],
  ],
  [
    [
      ...guarded,
      "middlewares.m.forwardauth.address=http://user:password@sso:9091/api/check?key=secret",
      "middlewares.m.forwardauth.authResponseHeaders=X-Id",
    ],
    ["a.test:80 forward-auth=<AUTHENTICATOR HOST>/api/check auth-header=X-Id"],
  ],
  [[...guarded, "middlewares.m.stripprefix.prefixes=/api"], ["a.test:80 <middleware m>"]],
])("%j", (lines, routes) => {
  expect(translate(lines)).toEqual(routes);
});

test("the middlewares of other services become valid options", () => {
  const routes = translate(
    ["routers.r.rule=Host(`a.test`,`b.test`) && PathPrefix(`/api`)", "routers.r.middlewares=s,h,b"],
    80,
    [
      "middlewares.s.stripprefix.prefixes=/api",
      "middlewares.h.headers.customResponseHeaders.Cache-Control=no-store, private",
      "middlewares.b.buffering.maxRequestBodyBytes=2000000",
    ],
  );
  const options = 'strip-path header=cache-control:"no-store, private" body-limit=2000000';
  expect(routes).toEqual([`a.test/api:80 ${options}`, `b.test/api:80 ${options}`]);
  expect(routes.map(parseRoute)).toMatchObject([{ ok: true }, { ok: true }]);
});

test("the size of the labels times the number of routes is limited", () => {
  const names = `routers.r.middlewares=${Array.from({ length: 5000 }, (_, index) => index)}`;
  const hosts = Array.from({ length: 40 }, (_, index) => `\`h${index}.test\``);
  expect(translate([host, names])).toHaveLength(1);
  expect(translate([`routers.r.rule=Host(${hosts})`])).toHaveLength(40);
  expect(translate([`routers.r.rule=Host(${hosts})`, names])).toEqual([]);
});

test("a route with a placeholder is refused", () => {
  for (const rest of ["<middleware m>", "auth=<SECRET>", "forward-auth=<ROUTE>", "<common ranges>"])
    expect(parseRoute(`a.test:80 ${rest}`).ok, rest).toBe(false);
});

test("a rule's alternatives match the same requests as the rule in JavaScript", async () => {
  const [hosts, paths] = [
    ["a", "b", "c"],
    ["/x", "/y", "/z"],
  ];
  const { rule } = fc.letrec((tie) => ({
    rule: fc.oneof(
      { maxDepth: 3 },
      fc.constantFrom(
        ...hosts.map((it) => `Host(\`${it}\`)`),
        ...paths.map((it) => `PathPrefix("${it}")`),
      ),
      fc.tuple(tie("rule"), fc.constantFrom(" && ", "||"), tie("rule")).map((it) => it.join("")),
      tie("rule").map((it) => `( ${it})`),
    ),
  }));
  let parsed = 0;
  const property = fc.property(rule, (text) => {
    const matches = parseTraefikRule(text);
    if (matches === undefined) return;
    parsed += 1;
    const evaluate = new Function("Host", "PathPrefix", `return ${text}`);
    for (const [host, path] of hosts.flatMap((host) => paths.map((path) => [host, path]))) {
      const isMatch = matches.some(
        (it) => (it.host ?? host) === host && (it.path ?? path) === path,
      );
      expect(isMatch).toBe(
        evaluate(
          (it) => it === host,
          (it) => it === path,
        ),
      );
    }
  });
  await fc.assert(property, { seed, numRuns: 500 });
  expect(parsed).toBeGreaterThan(250);
});

test("any rule gives a valid route or a placeholder", async () => {
  const pieces = [
    "Host",
    "PathPrefix",
    "(",
    ")",
    "`a`",
    "`/b`",
    "`",
    '"',
    "&&",
    "||",
    ",",
    "!",
    " ",
  ];
  const text = fc.array(fc.oneof(fc.constantFrom(...pieces), fc.string()), { maxLength: 12 });
  const property = fc.property(text, (words) => {
    for (const route of translate([`routers.r.rule=${words.join("")}`]))
      expect(parseRoute(route).ok).toBe(!route.startsWith("<HOST"));
  });
  await fc.assert(property, { seed, numRuns: 500 });
});
