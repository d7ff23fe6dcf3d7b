// No command passes a control sequence from the swarm to a terminal, whichever text field holds it.
import { describe, expect, test } from "vitest";
import { RpcError } from "../../client/rpc-error.ts";
import { commandArguments } from "../../testing/command-arguments.ts";
import type { Handlers } from "../../testing/fake-client.ts";
import { listCommands } from "../../testing/list-commands.ts";
import { type RunOptions, runSwarmctl } from "../../testing/run-swarmctl.ts";
import { smallSwarm } from "../../testing/small-swarm.ts";

/** Sets the window title, clears the screen with an 8-bit CSI, and returns to the start of the line. */
const sequence = "\u001b]0;EVIL\u0007\u009b2J\r";
/** The program's own redrawing of progress lines. */
const redraw = new RegExp(`${"\u001b"}\\[\\d+F${"\u001b"}\\[J`, "g");

/** Texts that are empty in the small swarm. */
const blanks: Readonly<Record<string, object>> = {
  annotations: { labels: { key: "value", "com.docker.stack.namespace": "shop" } },
  status: { err: "error", message: "message" },
  engine: { labels: { "swarmkit.ts.taken-port.80/tcp": "program" } },
  container: { env: ["KEY=value"], args: ["argument"], hostname: "host" },
  service: { updateStatus: { state: "PAUSED", message: "message" } },
  message: { attrs: [{ key: "key", value: "value" }] },
};

/** Appends the sequence to every text and label key, but not to what objects are looked up by. */
function poison(value: unknown, field = ""): unknown {
  if (typeof value === "string") {
    return /^id$|Id$|^com\.docker|^ApiVersion$/.test(field) || /^[A-Z_]+$/.test(value)
      ? value
      : `${value}${sequence}`;
  }
  if (Array.isArray(value)) return value.map((item) => poison(item, field.replace(/s$/, "")));
  if (typeof value !== "object" || value === null || value instanceof Uint8Array) return value;
  const entries = Object.entries({ ...blanks[field], ...value }).map(([key, inner]) => [
    field === "labels" && key === "key" ? `${key}${sequence}` : key,
    poison(inner, key),
  ]);
  return Object.fromEntries(entries);
}

function mapHandlers(change: (answer: () => unknown) => unknown): Handlers {
  const entries = Object.entries(smallSwarm).map(([name, handler]) => {
    if (typeof handler !== "function") return [name, handler];
    const call = handler as (...given: readonly unknown[]) => unknown;
    const isStream = name === "watch" || name === "subscribeLogs";
    async function* stream(request: unknown): AsyncGenerator<unknown> {
      for await (const message of call(request) as AsyncIterable<unknown>) {
        yield change(() => message);
      }
    }
    return [name, isStream ? stream : (...given: unknown[]) => change(() => call(...given))];
  });
  return Object.fromEntries(entries);
}

const poisoned = mapHandlers((answer) => poison(answer()));
const refusing = mapHandlers(() => {
  throw new RpcError("INVALID_ARGUMENT", `refused${sequence}`);
});

const compose = "services: {web: {image: 'busybox:1.37'}}";
const onTerminal: RunOptions = {
  isTerminal: true,
  columns: 400,
  terminal: { columns: 400, rows: 24 },
};

async function show(line: string, options: RunOptions): Promise<string> {
  const files = new Map([["/shop/compose.yaml", Buffer.from(compose)]]);
  const { stdout, stderr } = await runSwarmctl(line, { files, ...options });
  return (stdout + stderr).replace(redraw, "");
}

const control = /(?![\t\n])\p{Cc}/u;

describe.each(await listCommands())("$words", ({ words, command }) => {
  // The fake manager removes nothing.
  const rest = words === "stack remove" ? "shop --detach" : (commandArguments[words] ?? "");
  const line = `${words} ${rest}`.trimEnd();
  const hasFormat = command.flags["format"] !== undefined;
  const variants = [
    "",
    " --debug",
    ...(hasFormat ? [" --format json", " --format '{{json .}}'"] : []),
    ...(command.flags["details"] === undefined ? [] : [" --details", " --details --raw"]),
  ];

  test("writes no control character to a terminal", async () => {
    for (const handlers of [poisoned, refusing]) {
      for (const flags of variants) {
        expect(await show(line + flags, { ...onTerminal, handlers }), flags).not.toMatch(control);
      }
    }
  });
});

test.each([
  "node ls",
  "node inspect manager-1",
  "service ps web",
  "service inspect web",
  "service logs web --details",
  "task why web.1",
  "task why web.1 --format json",
  "secret inspect key --format json",
  "events",
])("%s shows the text harmlessly, also through a pipe to a pager", async (line) => {
  const text = await show(line, { handlers: poisoned });
  expect(text).toContain("EVIL");
  expect(text).not.toMatch(control);
});

test("JSON keeps the exact text", async () => {
  const text = await show("node inspect manager-1 --format json", {
    ...onTerminal,
    handlers: poisoned,
  });
  expect(JSON.parse(text).description.hostname).toBe(`manager-1${sequence}`);
});
