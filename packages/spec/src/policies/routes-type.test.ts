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
  ["*.a.test:80", "wildcard"],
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
