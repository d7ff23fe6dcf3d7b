import { describe, expect, test } from "vitest";
import { readRegistryCredentials, registryAuthFor } from "./registry-credentials.ts";

describe("credentials", () => {
  const none = { username: "", password: "", identityToken: "", registryToken: "" };
  const encode = (fields: unknown): string =>
    Buffer.from(JSON.stringify(fields)).toString("base64");
  const account = encode({ username: "u", password: "ÿ?>~" });

  test.each([
    ["base64", account, { ...none, username: "u", password: "ÿ?>~" }],
    ["base64url without padding", Buffer.from(account, "base64").toString("base64url"), {}],
    [
      "name and password in one",
      encode({ auth: btoa("u:p:q") }),
      { username: "u", password: "p:q" },
    ],
    ["an identity token", encode({ identitytoken: "t" }), { ...none, identityToken: "t" }],
  ])("are read from %s", (_, text, expected) => {
    expect(readRegistryCredentials(text)).toMatchObject(expected);
  });

  test.each(["", "e30=", "%%%", encode(null), encode([1]), encode({ username: 5 })])(
    "%j has none",
    (text) => {
      expect(readRegistryCredentials(text)).toBeUndefined();
    },
  );
});

test.each([
  ["r.example:5000/app", "r.example:5000", true],
  ["r.example/team/app", "https://R.example:443/v2/", true],
  ["nginx", "https://index.docker.io/v1/", true],
  ["team/app", "registry-1.docker.io", true],
  ["r.example/app", undefined, true],
  ["r.example/app", "r.example:5000", false],
  ["r.example.net/app", "r.example", false],
  ["nginx", "r.example", false],
  ["r.example/app", "https://index.docker.io/v1/", false],
])("whether image %s gets the credentials for %s", (image, serveraddress, gets) => {
  const text = btoa(JSON.stringify({ username: "u", password: "p", serveraddress }));
  expect(registryAuthFor(image, text)).toBe(gets ? text : "");
});
