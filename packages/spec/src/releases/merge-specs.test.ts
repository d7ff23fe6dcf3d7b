import { getCodec } from "@swarmkit/proto";
import { expect, test } from "vitest";
import { routesPolicy } from "../policies/service-policies.ts";
import { mergeSpecs } from "./merge-specs.ts";

const routed = (options: string) =>
  getCodec("ServiceSpec").create({
    annotations: { labels: { [routesPolicy.label]: `a.test/p:80 ${options}` } },
  });

test.each([
  ["header=A:b", "forward-auth=b.test strip-path body-limit=1k", "forward-auth=b.test header=A:b"],
  ["forward-auth=b.test", "allow=10.0.0.1", "allow=10.0.0.1 forward-auth=b.test"],
  [
    "forward-auth=b.test auth-header=B",
    "forward-auth=c.test auth-header=A",
    "forward-auth=b.test auth-header=A auth-header=B",
  ],
])("while canaries are held, the options %s and %s give %s", (old, next, merged) => {
  expect(mergeSpecs(routed(old), routed(next)).annotations).toEqual(routed(merged).annotations);
});
