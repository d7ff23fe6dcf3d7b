import * as fc from "fast-check";
import { expect, test } from "vitest";
import { parse } from "yaml";
import { findHostSetupFault, formatCloudInit } from "./cloud-init.ts";
import { swarmdSettings } from "./definitions.ts";
import { parseSettings } from "./parse-settings.ts";

const setup = {
  packageUrl: "https://example.com/a.deb",
  packageSha256: "a".repeat(64),
  settings: [],
};

test("an accepted setting reaches swarmd unchanged", async () => {
  const unit = fc.constantFrom(..."a :#'\"\\$`|>-=&{é😀\n\u0085\u2028", "$&");
  const property = fc.property(fc.string({ unit, minLength: 1 }), (text) => {
    const init = {
      ...setup,
      settings: [`csi-dir=${text}`],
      token: "t",
      managers: ["a:1", "b\nc:1", "[::1]:2"],
    };
    fc.pre(findHostSetupFault(init) === undefined);
    const [{ content }] = parse(formatCloudInit(init), { version: "1.1" }).write_files;
    expect(parseSettings(content, swarmdSettings).settings.map(({ value }) => value)).toEqual([
      "a:1,[::1]:2",
      "t",
      text.trim(),
    ]);
  });
  await fc.assert(property);
});

test.each([
  [{ packageUrl: "-o/tmp/a" }, "must start with"],
  [{ packageUrl: "https://a/\nb" }, "percent-encoded"],
  [{ packageSha256: "abc" }, "64 hexadecimal"],
  [{ settings: ["executer=process"] }, "did you mean executor"],
  [{ settings: ["executor=none"] }, "must be one of"],
  [{ settings: ["# a"] }, "NAME=VALUE"],
  [{ settings: ["join-token=a"] }, "cannot be set"],
  [{ settings: ["hostname=a", "hostname=b"] }, "only one value"],
])("%j is refused", (parts, why) => {
  expect(findHostSetupFault({ ...setup, ...parts })).toContain(why);
});
