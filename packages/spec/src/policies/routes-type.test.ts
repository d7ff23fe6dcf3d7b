import * as fc from "fast-check";
import { expect, test } from "vitest";
import { parseRoute, routesType } from "./routes-type.ts";

test.each([
  ["shop.example.com:8080", { host: "shop.example.com", path: "", port: 8080 }],
  ["Shop.Example.COM./Api/v1/:80", { host: "shop.example.com", path: "/Api/v1", port: 80 }],
  ["xn--bcher-kva.example/:1", { host: "xn--bcher-kva.example", path: "", port: 1 }],
])("parses %s", (text, value) => {
  expect(parseRoute(text)).toEqual({ ok: true, value });
});

test.each([
  ["https://a.test:80", "scheme"],
  ["a.test", "container port"],
  ["a.test:65536", "out of range"],
  ["*.test:80", "top-level domain"],
  ["*:80", "first label"],
  ["a*.a.test:80", "first label"],
  ["*.*.a.test:80", "first label"],
  ["a.*.a.test:80", "first label"],
  ["*.0.0.1:80", "IP address"],
  ["bücher.example:80", "not ASCII"],
  ["10.0.0.1:80", "IP address"],
  ["a..test:80", "host name"],
  ["a.test`)||Host(`b:80", "host name"],
  ["a.test/{{env}}:80", "path"],
  ["a.test/a/../b:80", "path"],
  ["a.test//a:80", "path"],
])("rejects %s", (text, why) => {
  expect(parseRoute(text)).toMatchObject({ ok: false, why: expect.stringContaining(why) });
});

test("rejects two ports for one host and path", () => {
  expect(routesType.parse("a.test:80,A.test/:81")).toMatchObject({ why: "a.test has two ports" });
});

test.each([
  [
    "a.test:80 auth=staff  allow=10.0.0.1/32 allow=::FFFF:10.2.0.0/112",
    "a.test:80 allow=10.0.0.1 allow=10.2.0.0/16 auth=staff",
  ],
  ["a.test/x:80\n allow=2001:DB8:0::/48 allow=::/0", "a.test/x:80 allow=2001:db8::/48 allow=::/0"],
  ["WWW.a.test redirect=A.test.", "www.a.test redirect=a.test"],
  ["*.A.test./x:80 body-limit=1.5MiB strip-path", "*.a.test/x:80 strip-path body-limit=1536k"],
  [
    "a.test:80 auth-header=x-team forward-auth=A.test/oauth2/auth/ auth-header=X-TEAM",
    "a.test:80 forward-auth=a.test/oauth2/auth auth-header=X-Team",
  ],
  [
    'b.test:80 header=server: header="cache-control: no-store, private",a.test:80',
    'a.test:80,b.test:80 header=Cache-Control:"no-store, private" header=Server:',
  ],
  ['a.test:80 header=A:"https://b.test/{{x}}"', "a.test:80 header=A:https://b.test/{{x}}"],
])("formats %j canonically", (text, canonical) => {
  expect(routesType.format(routesType.parse(text).value)).toBe(canonical);
});

test.each([
  ["a.test:80 allow=10.0.0.0/8,10.1.0.0/16", "repeat allow="],
  ["a.test:80 allow=192.168.1.7/24", "use 192.168.1.0/24"],
  ["a.test:80 allow=010.0.0.1", "leading zero"],
  ["a.test:80 allow=", "not an option"],
  ["a.test:80 b.test:80", "commas between routes"],
  ["a.test:80 auth=a auth=b", "one secret"],
  ["a.test:80,a.test:80 auth=a", "two sets of options"],
  ["a.test:80 redirect=b.test", "no port"],
  ["a.test redirect=b.test auth=a", "no other option"],
  ["a.test redirect=a.test", "itself"],
  ["a.test redirect=*.b.test", "wildcard"],
  ["a.test:80 forward-auth=http://b.test", "a scheme"],
  ["a.test:80 forward-auth=b.test:4180", "a port"],
  ["a.test:80 forward-auth=10.0.0.1/x", "IP address"],
  ["a.test:80 forward-auth=b.test/../x", "path is not valid"],
  ["a.test:80 forward-auth=b.test forward-auth=c.test", "repeated"],
  ["a.test:80 auth-header=X-Team", "needs forward-auth"],
  ["a.test:80 forward-auth=b.test auth-header=Host", "cannot be set"],
  ["a.test:80 strip-path", "needs a path"],
  ["a.test/x:80 strip-path=true", "not an option"],
  ["a.test:80 header=A", "NAME:"],
  ["a.test:80 header=A: b", 'NAME:"VALUE"'],
  ['a.test:80 header=A:"b,b.test:80', "not closed"],
  ['a.test:80 header=A:"b\r\nC: d"', "printable ASCII"],
  ["a.test:80 header=A:b header=a:c", "two values"],
  ["a.test:80 header=Content-Length:1", "cannot be set"],
  ["a.test:80 body-limit=0", "zero"],
  ["a.test:80 body-limit=big", "not a valid size"],
])("rejects the options of %s", (text, words) => {
  const { why, remedy } = routesType.parse(text);
  expect(`${why}; ${remedy}`).toContain(words);
});

test("any accepted text keeps its meaning when it is formatted, and has no syntax of the proxy", async () => {
  const pieces = [
    " allow=",
    " auth=",
    " redirect=",
    " forward-auth=",
    " auth-header=",
    " body-limit=",
    " strip-path",
    "b.test",
    "::1",
    "10.0.0.0",
    "/8",
    ":80",
    ..."`{,$ ",
  ];
  const text = fc.string({ unit: fc.constantFrom(...pieces), maxLength: 5 });
  const property = fc.property(text, (rest) => {
    const routes = routesType.parse(`a.test${rest}`);
    if (!routes.ok) return;
    expect(routesType.format(routes.value)).not.toMatch(/[`{$]/);
    expect(routesType.parse(routesType.format(routes.value))).toEqual(routes);
  });
  await fc.assert(property, { seed: 1, numRuns: 5000 });
});

test("any printable header value survives in a list of routes", async () => {
  const unit = fc.constantFrom(...`"\\, :;'{}=a`, "header=", "://");
  const property = fc.property(fc.string({ unit }), (text) => {
    const headers = [{ name: "A", value: text.trim() }];
    const routes = ["a.test", "b.test"].map((host) => ({ host, path: "", port: 80, headers }));
    expect(routesType.parse(routesType.format(routes))).toEqual({ ok: true, value: routes });
    const typed = routesType.parse(`a.test:80 header=A:${text}`);
    if (typed.ok) expect(routesType.parse(routesType.format(typed.value))).toEqual(typed);
  });
  await fc.assert(property, { seed: 1, numRuns: 2000 });
});
