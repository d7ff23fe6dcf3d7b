// The command of an action goes through a real shell and swarmctl's parser, and must arrive with its arguments intact.
import { execFileSync } from "node:child_process";
import { getCodec } from "@swarmkit/proto";
import { readProblem, toProblem, toProblemList, warning } from "@swarmkit/spec/problems";
import { type Action, actionKinds, advise, formatAction, readAction } from "@swarmkit/spec/text";
import { expect, test } from "vitest";
import { reportError } from "../../client/report-error.ts";
import { RpcError } from "../../client/rpc-error.ts";
import { readCommandLine } from "./command-line.ts";

const names = [
  ...["web", "a b", "it's", 'a"b', "a\\b", "a\nb", "é", "NAME", "help"],
  ...["$(echo x)", "`echo x`", "a; echo x", "$HOME", "*", "~", "#a", "{a,b}"],
  ...["-", "--", "-f", "--force", "--force=false", "--help", "--socket=x"],
];

/** Returns each form that the kind allows. */
function listActions(kind: string, name: string): readonly Action[] {
  return [{}, { name }, { name, node: name }, { name, revision: 3 }].flatMap(
    (fields) => readAction({ kind, ...fields }).action ?? [],
  );
}

function splitInShell(lines: readonly string[]): readonly (readonly string[])[] {
  const script = [String.raw`swarmctl() { printf '%s\0' "$@"; printf '\1'; }`, ...lines].join("\n");
  const calls = execFileSync("sh", ["-c", script], { encoding: "utf8" }).split("\0\x01");
  return calls.slice(0, -1).map((call) => call.split("\0"));
}

async function parse(words: readonly string[]) {
  const line = await readCommandLine(words, 80);
  if (line.kind !== "run") throw new Error(`${words.join(" ")} prints help`);
  const { globals, input, name } = line;
  return { name, globals, flags: input.flags, given: [...input.names, ...input.more] };
}

test.each(actionKinds)("swarmctl accepts the command of %s with any name", async (kind) => {
  const plain = splitInShell(listActions(kind, "web").map(formatAction));
  expect(plain).not.toEqual([]);
  const expected = await Promise.all(plain.map(parse));
  const actions = names.flatMap((name) => listActions(kind, name));
  const calls = splitInShell(actions.map(formatAction));
  expect(calls).toHaveLength(actions.length);
  for (const [index, action] of actions.entries()) {
    const usual = expected[index % expected.length];
    expect(await parse(calls[index] ?? []), formatAction(action)).toEqual({
      ...usual,
      given:
        action.kind === "move" ? [action.name, action.node] : "name" in action ? [action.name] : [],
      flags: {
        ...usual?.flags,
        ...("node" in action && action.kind !== "move" && { node: action.node }),
      },
    });
  }
});

function send(advice: { readonly remedy: string; readonly action?: Action }) {
  const found = warning("code", "service", "web", "Title", { why: "why", ...advice });
  const codec = getCodec("SwarmProblem");
  return toProblemList([toProblem(found)]).map((it) => codec.decode(codec.encode(it)));
}

test("each action reaches a client with its remedy", () => {
  for (const action of actionKinds.flatMap((kind) => listActions(kind, "web"))) {
    const remedy = `run '${formatAction(action)}'`;
    expect(send(advise(action)).map(readProblem)[0]?.reasons).toEqual([
      { why: "why", remedy, action },
    ]);
  }
});

test("an action is not sent with a text that has replaced its own", () => {
  const advice = { ...advise({ kind: "restore", name: "web" }), remedy: "wait" };
  expect(send(advice)[0]?.findings[0]?.action).toBeUndefined();
});

test.each([
  { kind: "later", name: "web" },
  { kind: "constructor", name: "web" },
  { kind: "rollback" },
  { kind: "rollback", name: 1 },
  { kind: "rollback", name: "w".repeat(401) },
  { kind: "rollback", name: "web", revision: 2 },
  { kind: "rollback", name: "web", $unknown: [Uint8Array.of(0x28, 1)] },
  { kind: "rollback-stack", name: "shop", revision: -1 },
  { kind: "choose-copy", name: "data" },
  { kind: "recover", name: "web" },
  "rollback",
  null,
])("the unknown or invalid action %# is ignored", (action) => {
  expect(readAction(action)).toEqual({});
});

test("a refusal in JSON has the action of its finding, if swarmctl knows it", () => {
  const report = (kind: string): unknown => {
    const remedy = "first run 'swarmctl node activate host-2'";
    const finding = getCodec("Finding").create({ remedy, action: { kind, name: "host-2" } });
    const error = new RpcError("FAILED_PRECONDITION", remedy, false, finding);
    const options = { command: "service update", words: [], isDebug: false, isJson: true };
    return JSON.parse(reportError(error, options).text).error.action;
  };
  expect(report("activate")).toEqual({ kind: "activate", name: "host-2" });
  expect(report("later")).toBeUndefined();
});
