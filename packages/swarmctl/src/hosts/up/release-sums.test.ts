import * as fc from "fast-check";
import { expect, test } from "vitest";
import { readReleaseSums } from "./release-sums.ts";

const sum = "a".repeat(64);

test("a prerelease has one version in both formats, and other files are ignored", () => {
  const names = [
    "swarmkit_1.0.0~rc.1_arm64.deb",
    "swarmkit-1.0.0-rc.1-linux-amd64.tar.gz",
    "swarmkit-1.0.0-rc.1.tgz",
    "install.sh",
  ];
  expect(readReleaseSums(names.map((name) => `${sum}  ${name}\n`).join(""))).toMatchObject([
    { version: "1.0.0-rc.1", architecture: "arm64", format: "deb", sha256: sum },
    { version: "1.0.0-rc.1", architecture: "amd64", format: "tar.gz" },
  ]);
});

test("no name leads out of the directory", async () => {
  const check = (text: string): void => {
    const line = `${sum}  swarmkit_1${text}_amd64.deb`;
    for (const { name } of readReleaseSums(line))
      expect(new URL(`http://host/dir/${name}`).pathname.split("/")).toEqual(["", "dir", name]);
  };
  const unit = fc.constantFrom(..."1.a/\\?#%~+- \n\r");
  await fc.assert(fc.property(fc.string({ unit }), check), { seed: 1 });
});
