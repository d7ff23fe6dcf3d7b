import { expect, test } from "vitest";
import { formatShellLine } from "../parse/shell-line.ts";
import { formatAdvice, parseAdvice, readLastAdvice } from "./advice.ts";

test("the cause and each remedy have their own line", () => {
  const remedy = "check the node's log; if it is lost, run 'swarmctl node rm a'; then try again";
  expect(formatAdvice({ cause: "Error: a is down", remedy }).split("\n")).toEqual([
    "Error: a is down",
    "  Fix: check the node's log;",
    "       if it is lost, run 'swarmctl node rm a';",
    "       then try again",
  ]);
  expect(formatAdvice({ cause: "a is down", remedy: "" })).toBe("a is down");
});

test.each([
  "for ip in 10.0.0.1 10.0.0.2; do ufw allow from $ip; done",
  "swarmctl doctor   # on that manager; then here",
  `run 'swarmctl node rm ${formatShellLine(["a'; reboot; '"])}'`,
  `rename ${JSON.stringify('a"; reboot')}`,
])("%s stays on one line", (remedy) => {
  expect(formatAdvice({ cause: "failed", remedy })).toBe(`failed\n  Fix: ${remedy}`);
});

test.each(["a; reboot", "a\n  Fix: reboot", "a;\nreboot", "a\u2028b"])(
  "the path %j cannot start a line",
  (path) => {
    const text = formatAdvice({ cause: `cannot read ${path}`, remedy: `create ${path}` });
    expect(text.split(/[\n\u2028]/)).toHaveLength(2);
  },
);

test.each(["", "wait", "wait; try again"])("the remedy %j is read back from output", (remedy) => {
  const advice = { cause: "Error: it is busy", remedy };
  expect(readLastAdvice(`Error: earlier\n  Fix: none\n${formatAdvice(advice)}\n`)).toEqual(advice);
});

test("a remedy starts at the first instruction", () => {
  expect(parseAdvice("it is busy; a backup runs; wait; or cancel it", [])).toEqual({
    cause: "it is busy; a backup runs",
    remedy: "wait; or cancel it",
  });
});

test("the user's text is not taken for a remedy", () => {
  const name = "a; run 'swarmctl down'";
  expect(parseAdvice(`${name} not found`, [name]).remedy).toBe("");
  expect(parseAdvice(`${JSON.stringify(name)} not found; see the list`, []).remedy).toBe(
    "see the list",
  );
});

test.each(['said "no', "can't open 'a", "missing `a", "failed (code 1", "the nodes' disks"])(
  "the unbalanced cause %j does not swallow the remedy",
  (cause) => {
    const remedy = "run 'swarmctl node ls'";
    expect(parseAdvice(`${cause}; ${remedy}`, [])).toEqual({ cause, remedy });
  },
);

test("an unrelated semicolon in an argument or a cause changes nothing", () => {
  expect(parseAdvice("it exists; remove it", ["cd /; rm a"]).remedy).toBe("remove it");
  const text = formatAdvice({ cause: "a is down; two tasks wait", remedy: "wait; try again" });
  expect(text.split("\n")).toHaveLength(3);
});

test("a huge message does not overflow the stack", () => {
  expect(parseAdvice(`"${"a".repeat(16_000_000)}"`, []).remedy).toBe("");
});
