import { execFileSync } from "node:child_process";
import { expect, test } from "vitest";

test("a transfer fails without a crash while the process has no free descriptor", () => {
  const program = `
    import { closeSync, openSync } from "node:fs";
    import { runConfined } from "${new URL("confined.ts", import.meta.url)}";
    const [{ signal }, files] = [new AbortController(), []];
    try { for (;;) files.push(openSync("/dev/null")); } catch {}
    const options = { directory: "/nonexistent", access: "ro", script: "true", signal };
    const { message } = await runConfined(options).catch((error) => error);
    for (const file of files) closeSync(file);
    process.stdout.write(message);`;
  const node = [process.execPath, "--conditions=@swarmkit/source"];
  const words = ["-c", 'ulimit -n 64; exec "$@"', "sh", ...node, "-e", program];
  expect(execFileSync("sh", words, { encoding: "utf8" })).toContain("too many open files");
});
