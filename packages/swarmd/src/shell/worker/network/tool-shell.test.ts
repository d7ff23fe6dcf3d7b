import { execFileSync } from "node:child_process";
import { expect, test } from "vitest";
import { ToolShell } from "./tool-shell.ts";

const shell = new ToolShell();
const run = (script: string, input = ""): Promise<unknown> =>
  shell.run("sh", ["-c", script], input);

test("reports a program's exit status and the first line of its stderr", async () => {
  expect(await run("echo unheard")).toEqual({ status: 0, complaint: "" });
  const complaining = 'echo it\\\'s "$0" >&2; echo more >&2; exit 3';
  expect(await run(complaining)).toEqual({ status: 3, complaint: "it's sh" });
  expect(await shell.run("no-such-program", [], "")).toMatchObject({ status: 127 });
});

test("a program gets its input unchanged, however long", async () => {
  const input = "$HOME `id` \\ 'quoted'\n".repeat(20_000);
  const ended = await run('read -r first; echo "$first" $(wc -c) >&2', input);
  const rest = input.length - input.length / 20_000;
  expect(ended).toEqual({ status: 0, complaint: `$HOME \`id\` \\ 'quoted' ${rest}` });
});

test("a program does not inherit the writer of its input, which it would leave as a zombie", async () => {
  const listChildren = `
    for file in /proc/[0-9]*/stat; do
      read -r _ name _ parent _ 2> /dev/null < "$file" || continue
      if [ "$parent" = $$ ]; then echo "$name" >&2; fi
    done`;
  // More than a pipe holds, so the writer is still running.
  expect(await run(listChildren, "line\n".repeat(100_000))).toEqual({ status: 0, complaint: "" });
});

test("programs run concurrently, and a dead shell is replaced", async () => {
  const slow = run("sleep 100");
  expect(await run("exit 1")).toMatchObject({ status: 1 });
  const lost = expect(slow).rejects.toThrow("timed out");
  // The shell, and whatever it runs, are a group of processes of their own.
  await expect(run("kill -9 0")).rejects.toThrow("timed out");
  await lost;
  expect(await run("exit 2")).toMatchObject({ status: 2 });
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
