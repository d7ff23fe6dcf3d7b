import { spawnSync } from "node:child_process";
import { expect, test } from "vitest";

/** How often the whole heap, of some 200 MiB, is collected while a GiB of buffers comes and goes. */
function countCollections(tuning: string): number {
  const program = `
    import { tuneCollector } from ${JSON.stringify(import.meta.resolve("./tune-collector.ts"))};
    ${tuning};
    globalThis.kept = Array.from({ length: 200 }, () => new Array(2 ** 17).fill(0));
    gc();
    console.log("buffers");
    const buffers = [];
    for (let count = 0; count < 1024; count += 1) {
      buffers[count % 100] = Buffer.allocUnsafeSlow(2 ** 20);
      await new Promise(setImmediate);
    }`;
  // Incremental marking takes as long as the machine's load makes it, and absorbs the triggers in that time.
  const flags = ["--expose-gc", "--trace-gc", "--no-incremental-marking"];
  const words = [...flags, "--input-type=module", "--eval", program];
  const { status, stdout, stderr } = spawnSync(process.execPath, words, { encoding: "utf8" });
  expect({ status, stderr }).toEqual({ status: 0, stderr: "" });
  return stdout.slice(stdout.indexOf("buffers")).split("Mark-Compact").length - 1;
}

test("tuning makes buffer churn trigger fewer garbage collections of a large heap", () => {
  expect(countCollections("tuneCollector()")).toBeLessThan(countCollections("") * 0.7);
});
