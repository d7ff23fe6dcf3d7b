import { execFileSync } from "node:child_process";
import { expect, test } from "vitest";
import { toRemoteCommand } from "./remote-command.ts";

const script = `# ${"long ".repeat(1000)}\nprintf '%s\\n' "it's \\\\ é!"\ncat`;

test("a command has nothing that csh or fish would read differently", () => {
  const command = toRemoteCommand(script, { asRoot: true });
  expect(command).toMatch(/^exec sh -c '[^'\\!\n]+' sh( [\w+/=]{1,1000})+$/);
});

test("the script arrives unchanged, with its standard input", () => {
  const command = toRemoteCommand(script, { asRoot: false });
  const output = execFileSync("sh", ["-c", command], { input: "input", encoding: "utf8" });
  expect(output).toBe("\nit's \\ é!\ninput");
});
