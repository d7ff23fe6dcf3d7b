import { json } from "node:stream/consumers";
import { expect, test } from "vitest";
import { pullTarget } from "./pull-target.ts";

const progress = { layers: 2, completeLayers: 1, bytes: 10, totalBytes: 20 };
const target = pullTarget((name) => (name === "web.1.x" ? progress : undefined));

test.each([
  ["/containers/web.1.x/pull", progress],
  ["/v1.41/containers/web.1.x/pull", progress],
  ["/containers/db.1.y/pull", {}],
  ["/containers/web.1.x/json", undefined],
])("the node's own answer to %s is %o", async (path, answer) => {
  const head = { nodeId: "", method: "GET", path, headers: {} };
  const response = await target.connect(head, new AbortController().signal)?.response;
  expect(response && (await json(response.output))).toEqual(answer);
});
