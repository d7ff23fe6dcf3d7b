import { execFileSync } from "node:child_process";
import { mkdtempDisposableSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { ToolShell } from "./tool-shell.ts";

const shell = new ToolShell();
const run = (script: string, input = ""): Promise<unknown> =>
  shell.run("sh", ["-c", script], input);

test("reports a program's exit status, its output and the first line of its stderr", async () => {
  expect(await run("printf 'one\\n\\ntwo'")).toEqual({
    status: 0,
    output: "one\n\ntwo",
    complaint: "",
  });
  const complaining = 'echo it\\\'s "$0" >&2; echo more >&2; exit 3';
  expect(await run(complaining)).toEqual({ status: 3, output: "", complaint: "it's sh" });
  expect(await shell.run("no-such-program", [], "")).toMatchObject({ status: 127 });
});

test("concurrent programs get their input and return their output unchanged, however long", async () => {
  const text = fc.string({ unit: fc.constantFrom(..."$`\\'\"%\n é😀a") });
  const input = fc.tuple(text, fc.constantFrom(1, 20_000)).map(([it, count]) => it.repeat(count));
  const property = fc.asyncProperty(
    fc.array(input, { maxLength: 20, size: "max" }),
    async (inputs) => {
      const ended = await Promise.all(inputs.map((it) => shell.run("cat", [], it)));
      expect(ended.filter(({ output }, index) => output !== inputs[index])).toHaveLength(0);
    },
  );
  await fc.assert(property, { seed: 1, numRuns: 3 });
});

test("a program does not inherit the writer of its input, which it would leave as a zombie", async () => {
  const listChildren = `
    for file in /proc/[0-9]*/stat; do
      read -r _ name _ parent _ 2> /dev/null < "$file" || continue
      if [ "$parent" = $$ ]; then echo "$name" >&2; fi
    done`;
  // More than a pipe holds, so the writer is still running.
  expect(await run(listChildren, "line\n".repeat(100_000))).toMatchObject({
    status: 0,
    complaint: "",
  });
});

test("a program that hangs or loses its shell affects no other", async () => {
  using file = mkdtempDisposableSync(join(tmpdir(), "tool-shell-"));
  const pipe = join(file.path, "pipe");
  await shell.run("mkfifo", [pipe]);
  const slow = shell.run("cat", [pipe]);
  // A shell and its program are a process group of their own.
  await expect(run("kill -9 0")).rejects.toThrow("killed");
  expect(await run(`echo late > ${pipe}; exit 2`)).toMatchObject({ status: 2 });
  expect(await slow).toMatchObject({ output: "late\n" });
});

test("rejects while the process has no free descriptor, and recovers", () => {
  const program = `
    import { closeSync, openSync } from "node:fs";
    import { ToolShell } from "${new URL("tool-shell.ts", import.meta.url)}";
    const [shell, files] = [new ToolShell(), []];
    try { for (;;) files.push(openSync("/dev/null")); } catch {}
    const { code } = await shell.run("true", [], "").catch((error) => error);
    for (const file of files) closeSync(file);
    process.stdout.write(code + " " + (await shell.run("true", [], "")).status);`;
  const node = [process.execPath, "--conditions=@swarmkit/source", "-e", program];
  const words = ["-c", 'ulimit -n 64; exec "$@"', "sh", ...node];
  expect(execFileSync("sh", words, { encoding: "utf8" })).toBe("EMFILE 0");
});
