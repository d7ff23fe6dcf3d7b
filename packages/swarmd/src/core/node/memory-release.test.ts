import { expect, test } from "vitest";
import { checkIntervalMs, MemoryRelease } from "./memory-release.ts";

interface Step {
  readonly cpuShare?: number;
  readonly heap?: number;
  readonly other?: number;
}

/** Takes the changes before each check, in MiB. A trim leaves 60 MiB outside the heap, and a collection 20 MiB in it. */
function follow(steps: readonly Step[], mayPause = true): string {
  const release = new MemoryRelease();
  const use = { cpuMs: 0, heap: 20, other: 60 };
  const read = () => ({
    cpuMs: use.cpuMs,
    heapBytes: use.heap * 2 ** 20,
    usedHeapBytes: use.heap * 2 ** 20,
    otherBytes: use.other * 2 ** 20,
  });
  const actions = steps.map(({ cpuShare = 0, heap = 0, other = 0 }) => {
    use.cpuMs += cpuShare * checkIntervalMs;
    use.heap += heap;
    use.other += other;
    const action = release.choose(read(), mayPause);
    if (action === undefined) return "-";
    use.other = 60;
    if (action === "collect") use.heap = 20;
    release.done(action, read());
    return action;
  });
  return actions.join(" ");
}

test("after a start, a node trims once it is quiet, and leaves the collection to V8", () => {
  const steps = [{ cpuShare: 0.5, heap: 18, other: 30 }, {}, { heap: -14 }, {}];
  expect(follow(steps)).toBe("- trim - -");
});

test("small gains add up, and a busy node waits", () => {
  const steps = [{}, { other: 1 }, { other: 1 }, { heap: 4 }, { heap: 4, cpuShare: 0.05 }, {}, {}];
  expect(follow(steps)).toBe("trim - trim - - collect -");
});

test("a manager, and a worker with a large heap, only trim", () => {
  expect(follow([{}, { heap: 10, other: 5 }, {}], false)).toBe("trim trim -");
  expect(follow([{}, { heap: 50, other: 5 }, {}])).toBe("trim trim -");
});
