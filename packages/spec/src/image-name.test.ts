import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { isImageReference } from "./checks/image-reference.ts";
import { formatImageName, isSameTag, parseImageName, shortenImageName } from "./image-name.ts";

const digest = `sha256:${"0123456789abcdef".repeat(4)}`;

test.each([
  ["busybox", "docker.io", "library/busybox", "latest", undefined, "busybox:latest"],
  ["docker.io/busybox:1", "docker.io", "library/busybox", "1", undefined, "busybox:1"],
  ["index.docker.io/team/app:1", "docker.io", "team/app", "1", undefined, "team/app:1"],
  ["library/busybox:1", "docker.io", "library/busybox", "1", undefined, "busybox:1"],
  ["library/a/b:1", "docker.io", "library/a/b", "1", undefined, "library/a/b:1"],
  ["localhost/app", "localhost", "app", "latest", undefined, "localhost/app:latest"],
  ["localhost:5000", "docker.io", "library/localhost", "5000", undefined, "localhost:5000"],
  ["[::1]:5000/a/b:1", "[::1]:5000", "a/b", "1", undefined, "[::1]:5000/a/b:1"],
  ["r.example:443/app:1", "r.example:443", "app", "1", undefined, "r.example:443/app:1"],
  [`app@${digest}`, "docker.io", "library/app", undefined, digest, `app@${digest}`],
  [`r.example/app:1@${digest}`, "r.example", "app", "1", digest, `r.example/app:1@${digest}`],
])("%s is in registry %s, repository %s", (text, registry, repository, tag, version, shortest) => {
  const name = parseImageName(text);
  expect(name).toEqual({ registry, repository, tag, digest: version });
  expect(name && formatImageName(name)).toBe(shortest);
});

test.each(["", "App", "a b", "/", "a//b", "@"])("%j is not a valid image name", (text) => {
  expect(parseImageName(text)).toBeUndefined();
});

test.each([
  ["busybox:1", "busybox:1"],
  [`busybox:1@${digest}`, "busybox:1"],
  [`busybox@${digest}`, `busybox@${digest}`],
  ["busybox", "busybox"],
  ["Not An Image", "Not An Image"],
])("a table shows %s as %s", (text, shown) => {
  expect(shortenImageName(text)).toBe(shown);
});

test.each([
  ["busybox", `docker.io/library/busybox:latest@${digest}`, true],
  ["busybox:1", "busybox:2", false],
  ["busybox", "r.example/busybox", false],
  [`busybox@${digest}`, `busybox@${digest}`, false],
  ["Not An Image", "Not An Image", false],
])("%s and %s mean the same tag: %s", (left, right, isSame) => {
  expect(isSameTag(left, right)).toBe(isSame);
});

describe("for arbitrary text", () => {
  const piece = fc.constantFrom(
    "a",
    "library",
    "docker.io",
    "index.docker.io",
    "localhost",
    "B",
    "x:5",
    "1.2",
    "[::1]",
    "/",
    "/",
    ":",
    ":1",
    ":latest",
    `@${digest}`,
    "@",
    "-",
    "_",
    "__",
    ".",
    " ",
    "\n",
    "",
  );
  const text = fc.oneof(
    fc.string({ maxLength: 40 }),
    fc.array(piece, { maxLength: 8 }).map((pieces) => pieces.join("")),
  );

  test("a name parses exactly if engines accept it, and its short form is equivalent", async () => {
    await fc.assert(
      fc.property(text, (candidate) => {
        const name = parseImageName(candidate);
        expect(name !== undefined).toBe(isImageReference(candidate));
        if (name === undefined) return;
        const shortest = formatImageName(name);
        expect(parseImageName(shortest)).toEqual(name);
        expect(shortenImageName(candidate).length).toBeLessThanOrEqual(candidate.length + 7);
      }),
      { numRuns: 5000 },
    );
  });
});
