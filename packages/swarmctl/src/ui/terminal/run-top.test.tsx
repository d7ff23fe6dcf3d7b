import { expect, onTestFinished, test } from "vitest";
import { aNode, aService, aTask, testNowMs } from "../../testing/builders.ts";
import { FakeSession } from "../../testing/fake-session.ts";
import { FakeTerminal } from "../../testing/fake-terminal.ts";
import { runTop } from "./run-top.tsx";

const [enterScreen, leaveScreen] = ["\u001b[?1049h", "\u001b[?1049l"];

async function start() {
  const session = new FakeSession({
    nodes: [aNode("a")],
    services: [aService("api"), aService("web")],
    tasks: ["api", "web"].flatMap((name) => [aTask(name, 1), aTask(name, 2)]),
  });
  const terminal = new FakeTerminal();
  const { stdin, stdout } = terminal;
  const interrupt = new AbortController();
  const end = runTop(
    {
      session,
      stdin,
      stdout,
      target: "local",
      isReadOnly: false,
      hasColor: false,
      now: () => testNowMs,
    },
    interrupt.signal,
  );
  onTestFinished(() => interrupt.abort());
  await terminal.waitFor("> api");
  const type = async (keys: string, shown: string): Promise<void> => {
    terminal.type(keys);
    await terminal.waitFor(shown);
  };
  return { session, terminal, end, type };
}

test.each(["q", "\u0003", ":q\r"])(
  "keys act on what is shown, and %j restores the terminal",
  async (quit) => {
    const { session, terminal, end, type } = await start();
    expect(terminal.text).toContain(enterScreen);
    expect(terminal.isRaw).toBe(true);
    await type("\u001b[B", "> web");
    await type("\u001b[5~", "> api");
    // Ink rewrites only the changed part of a line.
    await type("\t", "running");
    await type("\u001b[Z", "healthy");
    await type(quit, leaveScreen);
    expect(await end).toBeUndefined();
    expect(terminal.isRaw).toBe(false);
    await session.waitForCall("unsubscribe");
  },
);

test("a failed session restores the terminal and returns its cause", async () => {
  const { session, terminal, end } = await start();
  session.store.setConnection({ state: "failed", message: "not allowed" });
  session.flush();
  expect(await end).toBe("not allowed");
  await terminal.waitFor(leaveScreen);
  expect(terminal.isRaw).toBe(false);
});

test.each([
  ["\u0004", "exited with code 7"],
  ["\u001d", "Disconnected from api.1"],
])("a shell gets all keys and resizes until %j", async (key, notice) => {
  const { session, terminal, type } = await start();
  await type("\rs", "Shell in api.1");
  expect(terminal.text).toContain(leaveScreen);
  await type("q\u0003é", "q\u0003é");
  Object.assign(terminal.stdout, { columns: 100 }).emit("resize");
  await type(key, notice);
  expect(terminal.text).toContain(enterScreen);
  expect(terminal.isRaw).toBe(true);
  expect(session.calls).toEqual(expect.arrayContaining(["resize 100x24", "close console"]));
  await type("j", "> api.2");
});

test("Ctrl-L and each change of the connection draw the unchanged lines again", async () => {
  const { session, terminal, type } = await start();
  const afterClear = () => terminal.text.split("\u001b[2J\u001b[H")[1];
  await type("\f", "> api");
  expect(afterClear()).toContain("web");
  for (const connection of [
    { state: "reconnecting", message: "ssh exited" },
    { state: "live", message: "" },
  ] as const) {
    terminal.type("");
    session.store.setConnection(connection);
    session.flush();
    await terminal.waitFor("> api");
    expect(afterClear()).toContain("web");
  }
});
