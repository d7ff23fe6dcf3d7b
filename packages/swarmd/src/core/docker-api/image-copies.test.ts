import { expect, test } from "vitest";
import { isRemovalRefused, isSameImage } from "./image-copies.ts";

const image = {
  Id: "sha256:aa11",
  RepoTags: ["host:5000/app:1"],
  RepoDigests: ["host:5000/app@sha256:dd"],
  Architecture: "amd64",
  Config: { Cmd: ["web"], Labels: null, User: "" },
  RootFS: { Layers: ["sha256:01"] },
};
const other = { ...image, Id: "sha256:bb22", RepoDigests: [] };

test.each([
  ["in the other image store", { Config: { Cmd: ["web"], Labels: {} } }, true],
  ["of the same index", { Architecture: "arm64", RepoDigests: ["app@sha256:dd"] }, true],
  ["for another architecture", { Architecture: "arm64" }, false],
  ["with other files", { RootFS: { Layers: ["sha256:02"] } }, false],
  ["with other settings", { Config: { Cmd: ["web"], Env: ["A=1"] } }, false],
])("a copy %s is the same image: %j", (_, change, expected) => {
  expect(isSameImage(image, { ...other, ...change })).toBe(expected);
});

const unused = { hasContainers: false, hasRunningContainers: false, hasChildren: false };
const stopped = { ...unused, hasContainers: true };
const running = { ...stopped, hasRunningContainers: true };
const twoNames = { ...image, RepoTags: ["host:5000/app:1", "host:5000/app:2"] };

test.each([
  ["host:5000/app:1", image, unused, [false, false]],
  ["host:5000/app:1", image, running, [true, false]],
  ["host:5000/app:1", twoNames, running, [false, false]],
  ["aa1", image, unused, [false, false]],
  ["aa1", twoNames, unused, [true, false]],
  ["aa1", image, stopped, [true, false]],
  ["sha256:aa11", image, running, [true, true]],
  ["aa1", image, { ...unused, hasChildren: true }, [true, true]],
])(
  "the refusal to remove %s, without and with force: case %#",
  (reference, copy, use, expected) => {
    const refusals = [false, true].map((isForced) =>
      isRemovalRefused({ reference, isForced }, copy, use),
    );
    expect(refusals).toEqual(expected);
  },
);
