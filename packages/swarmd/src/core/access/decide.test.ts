import { getCodec } from "@swarmkit/proto";
import { expect, test } from "vitest";
import { readOnlyPrincipal } from "../model/principal.ts";
import { decide } from "./decide.ts";
import { withoutSecrets } from "./redaction.ts";
import { findRouteAction } from "./route-actions.ts";

test.each([
  ["DELETE", "/services/{id}", "DELETE /services/{id}: this socket is read-only"],
  ["GET", "/swarm/unlockkey", "the unlock key is not available on the read-only socket"],
  [
    "GET",
    "/distribution/{name...}/json",
    "registry lookups are not allowed on the read-only socket",
  ],
  [
    "GET",
    "/a/route/without/a/rule",
    "/as/sent: not allowed on the read-only socket, because the response may contain secrets",
  ],
])("a viewer is refused %s %s", (method, path, message) => {
  const decision = decide(readOnlyPrincipal, findRouteAction(method, path, "/as/sent"));
  expect(decision).toEqual({ ok: false, code: "permission-denied", message });
});

test("a viewer's watch shows no secrets in new or old objects", () => {
  const object = { service: { spec: { task: { container: { image: "shop", env: ["A=hush"] } } } } };
  const message = getCodec("WatchMessage").create({ events: [{ object, oldObject: object }] });
  const text = JSON.stringify(withoutSecrets.response("WatchMessage", message, {}));
  expect(text.match(/shop|hush/g)).toEqual(["shop", "shop"]);
});

test("a viewer's watch cannot confirm the digest in a secret's name", () => {
  const filters = [{ name: "shop_pw-7ea5e80d745e" }];
  const entries = ["secret", "config", "task"].map((kind) => ({ kind, filters }));
  const request = withoutSecrets.request(
    "WatchRequest",
    getCodec("WatchRequest").create({ entries }),
  );
  expect(request.entries.map((entry) => entry.filters.length)).toEqual([0, 0, 1]);
});
