import { once } from "node:events";
import { PassThrough } from "node:stream";
import { expect, test } from "vitest";
import { aSwarm } from "../testing/a-swarm.ts";
import { aNode, aService } from "../testing/builders.ts";
import type { SwarmSnapshot } from "../top/swarm.ts";
import { runTop } from "./run-top.tsx";

const swarm = aSwarm({ nodes: [aNode("a")], services: [aService("api"), aService("web")] });
const [enterScreen, leaveScreen] = ["\u001b[?1049h", "\u001b[?1049l"];

/** A terminal that remembers what it was sent. */
class FakeTerminal {
  readonly #input = new PassThrough();
  readonly #output = new PassThrough({ encoding: "utf8" });
  text = "";
  isRaw = false;

  constructor() {
    this.#output.on("data", (chunk: string) => {
      this.text += chunk;
      this.#output.emit("shown");
    });
  }

  get streams() {
    const setRawMode = (isRaw: boolean) => {
      this.isRaw = isRaw;
    };
    const [ref, unref] = [() => undefined, () => undefined];
    const stdin = Object.assign(this.#input, { isTTY: true, setRawMode, ref, unref });
    const stdout = Object.assign(this.#output, { isTTY: true, columns: 80, rows: 24 });
    return {
      stdin: stdin as unknown as NodeJS.ReadStream,
      stdout: stdout as unknown as NodeJS.WriteStream,
    };
  }

  type(keys: string): void {
    this.#input.write(keys);
  }

  async waitFor(part: string): Promise<void> {
    while (!this.text.includes(part)) await once(this.#output, "shown");
  }
}

test("keys act on what is shown, and leaving gives the terminal back", async () => {
  async function* snapshots(): AsyncGenerator<SwarmSnapshot, void, undefined> {
    yield { swarm, trouble: undefined };
    await new Promise(() => undefined);
  }
  const terminal = new FakeTerminal();
  const end = runTop(snapshots(), { hasColor: false, ...terminal.streams });
  await terminal.waitFor("> api");
  expect(terminal.text).toContain(enterScreen);
  expect(terminal.isRaw).toBe(true);
  terminal.type("j");
  await terminal.waitFor("> web");
  terminal.type("q");
  await terminal.waitFor(leaveScreen);
  await end;
  expect(terminal.isRaw).toBe(false);
});

test("a failure gives the terminal back too, and is passed on", async () => {
  async function* snapshots(): AsyncGenerator<SwarmSnapshot, void, undefined> {
    yield { swarm, trouble: undefined };
    throw new Error("not allowed");
  }
  const terminal = new FakeTerminal();
  const end = runTop(snapshots(), { hasColor: false, ...terminal.streams });
  const failure = expect(end).rejects.toThrow("not allowed");
  await terminal.waitFor(leaveScreen);
  await failure;
  expect(terminal.isRaw).toBe(false);
});
