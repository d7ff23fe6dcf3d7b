import { expect, test } from "vitest";
import { readRunBody } from "./run-body.ts";

test("a command may be one word, and what is not read here stays as it is", () => {
  const text = '{"Image":"a","Cmd":"ls","Entrypoint":"","HostConfig":null,"More":[1]}';
  expect(readRunBody(text)).toEqual({
    ok: true,
    value: { Image: "a", Cmd: ["ls"], Entrypoint: [], HostConfig: null, More: [1] },
  });
});

test.each([
  ["{", "expected an object"],
  ["[]", "expected an object"],
  ["null", "expected an object"],
  ['{"Env":{"A":"1"}}', "Env must be a list of strings"],
  ['{"Cmd":[1]}', "Cmd must be a list of strings"],
  ['{"Tty":"yes"}', "Tty must be true or false"],
  ['{"HostConfig":{"Memory":"1g"}}', "Memory must be a number"],
  ['{"HostConfig":{"Sysctls":[]}}', "Sysctls must be an object"],
])("of %s is said: %s", (text, message) => {
  expect(readRunBody(text)).toMatchObject({
    code: "invalid-argument",
    message: `invalid JSON: ${message}`,
  });
});
