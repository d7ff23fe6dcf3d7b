import { expect, test } from "vitest";
import { formatPinnedImage } from "./images.ts";

const digest = `sha256:${"a".repeat(64)}`;

test.each([
  ["web:1", "web:1"],
  [`web@${digest}`, "web@aaaaaaaaaaaa"],
  [`swarm.localhost/web:1@${digest}`, "web:1@aaaaaaaaaaaa"],
])("messages show %s as %s", (image, shown) => {
  expect(formatPinnedImage(image)).toBe(shown);
});
