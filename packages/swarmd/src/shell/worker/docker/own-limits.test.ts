// What swarmd concludes about processes and the engine when the kernel's answer is misleading.
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { createServer } from "node:http";
import { expect, onTestFinished, test } from "vitest";
import { makeTempDir } from "../../manager/raft/testing/temp-dir.ts";
import { checkProcess, findProcess, readProcessFile } from "../executor/host-process.ts";
import { probeEngine } from "./engine-probe.ts";

// Using up the descriptors would race with the module loader, which closes its files in the background.
test("a lack of file descriptors is no verdict", () => {
  const script = `
    import { execFileSync } from "node:child_process";
    import { checkProcess, findProcess } from "../executor/host-process.ts";
    import { probeEngine } from "./engine-probe.ts";
    import { locateOldest } from "./locate-process.ts";
    const [own, { stdout }] = [findProcess(process.pid), process];
    execFileSync("prlimit", ["--nofile=0", "--pid=" + process.pid], { stdio: "ignore" });
    const probe = await probeEngine("/nonexistent").catch((error) => error.code);
    stdout.write([checkProcess(own), typeof locateOldest("c".repeat(64)), probe].join());`;
  const options = { cwd: import.meta.dirname, encoding: "utf8" };
  const output = execFileSync(process.execPath, ["--input-type=module", "-e", script], options);
  expect(output).toBe("unknown,undefined,EMFILE");
});

test("an engine with a full backlog is not stopped", async () => {
  const directory = makeTempDir();
  onTestFinished(() => directory.remove());
  const path = `${directory.path}/socket`;
  await using server = createServer((_, response) => response.end());
  await once(server.listen({ path, backlog: 1 }), "listening");
  const probes = [1, 2, 3].map(() => probeEngine(path, undefined, new AbortController().signal));
  expect(await Promise.all(probes)).toEqual([true, true, true]);
});

test("a process outlives its main thread", async () => {
  // The system call that ends only the calling thread.
  const exit = process.arch === "x64" ? 60 : 93;
  const child = spawn("perl", ["-Mthreads", "-e", `async { <STDIN> }; syscall ${exit}, 0`]);
  onTestFinished(() => void child.kill("SIGKILL"));
  const { pid = 0 } = child;
  await expect.poll(() => readProcessFile(pid, "stat"), { timeout: 10_000 }).toContain(") Z ");
  const found = findProcess(pid);
  expect(found && checkProcess(found)).toBe("alive");
  child.kill("SIGKILL");
  await once(child, "exit");
  expect(found && checkProcess(found)).toBe("dead");
});
