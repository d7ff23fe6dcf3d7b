import { expect, test } from "vitest";
import { aTask } from "../../testing/builders.ts";
import { createLedStore } from "../../testing/led-store.ts";
import { describeEngineRequest, findAuditType } from "../access/engine-audit.ts";
import { recordImage } from "../images/pushed-images.ts";
import { describeRequest } from "./describe-request.ts";

const digest = `sha256:${"1".repeat(64)}`;
const view = createLedStore((transaction) => {
  const platform = { os: "linux", architecture: "amd64" };
  const image = { name: "web:1", digest, blobs: [{ digest, size: 1 }], platform };
  recordImage(transaction, image, 0, { stack: "shop", granted: undefined });
  transaction.create(
    "task",
    aTask({
      nodeId: "n1",
      serviceAnnotations: { labels: { "com.docker.stack.namespace": "shop" } },
      spec: { container: { mounts: [{ type: "VOLUME", source: "data", target: "/data" }] } },
    }),
  );
}).store.view();

test("an image that is removed by its digest has its owner's stack", () => {
  const action = { verb: "delete", resource: "image", name: "RemoveImage" } as const;
  expect(describeRequest(action, { name: "", digest, stack: "" }, view, view)).toMatchObject({
    name: digest,
    stack: "shop",
  });
});

test("an export reveals a volume of the stack that mounts it", () => {
  const action = { path: "", name: "volumes/export", target: "data", isChange: true };
  expect(findAuditType(action)).toBe("reveal");
  expect(describeEngineRequest(view, "n1", action)).toMatchObject({
    name: "n1/data",
    stack: "shop",
  });
});
