import { describe, expect, test } from "vitest";
import { Problems } from "../source/problems.ts";
import { Budget } from "../source/size.ts";
import { loadTexts } from "../testing/load-texts.ts";
import { readVariableFiles, Variables } from "./variables.ts";

function load(service: string, variables: string) {
  const files = { "compose.yaml": `services: {s: {image: x, ${service}}}`, ".env": variables };
  const { loaded, messages } = loadTexts(files);
  const environment = Object.fromEntries(loaded?.project.services.get("s")?.environment ?? []);
  return messages.length > 0 ? messages : environment;
}

describe.each([
  "environment: {A: $A}",
  "environment: [A]",
  "env_file: .env",
  "env_file: [{path: .env, format: raw}]",
])("with %s", (service) => {
  test("an invalid byte in a comment is ignored", () => {
    expect(load(service, "# caf\udcff\nA=1\n")).toEqual({ A: "1" });
  });

  test("an invalid byte in a value is refused with its line", () => {
    expect(load(service, "# note\nA=caf\udcff\n")).toEqual([
      expect.stringMatching(/^\/shop\/\.env:2:1: .*not valid UTF-8; save the file as UTF-8$/),
    ]);
  });

  test("lines may end with CR", () => {
    expect(load(service, "# note\rA=1\r")).toEqual({ A: "1" });
  });
});

test("a variable that nothing uses may have an invalid byte", () => {
  expect(load("environment: [A]", "A=1\nB=caf\udcff\n")).toEqual({ A: "1" });
});

test("a quoted value of 12 MB does not overflow the stack", () => {
  expect(load("environment: [A]", `B="${"x".repeat(12e6)}"\nA=1\n`)).toEqual({ A: "1" });
});

test("a directory named .env is ignored", () => {
  const files = { "compose.yaml": "services: {s: {image: x}}", ".env/": "" };
  expect(loadTexts(files).messages).toEqual([]);
});

test("the variable limit applies across all env files", () => {
  const budget = new Budget();
  budget.spendVariables(4_999_996, "earlier");
  const variables = Variables.fromEnvironment({}, false);
  const context = { variables, problems: new Problems(), budget };
  const reading = readVariableFiles(["a", "b", "c"], context);
  expect(() => {
    while (!reading.next({ ok: true, text: "A=1\nB=2" }).done);
  }).toThrow("with c, its env files define more than 5000000 variables");
});
