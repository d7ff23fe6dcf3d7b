import { Box, type Key, Text, type TextProps, useApp, useInput, useStdout } from "ink";
import { memo, type ReactNode, useEffect, useState } from "react";
import type { Line, Tone } from "../top/text.ts";
import { Controller } from "./controller.ts";
import type { FeedOptions } from "./feed.ts";
import { runShell, type Streams, sizeOf } from "./shell.ts";

const namedKeys: readonly (readonly [keyof Key, string])[] = [
  ["upArrow", "up"],
  ["downArrow", "down"],
  ["pageUp", "page-up"],
  ["pageDown", "page-down"],
  ["home", "home"],
  ["end", "end"],
  ["return", "enter"],
  ["escape", "escape"],
  ["backspace", "backspace"],
];

const controlKeys: Readonly<Record<string, string>> = {
  "\r": "enter",
  "\n": "enter",
  "\t": "tab",
  "\u007f": "backspace",
};

export interface TopProps extends FeedOptions, Streams {
  readonly hasColor: boolean;
}

const clearScreen = "\u001b[2J\u001b[H";

type Palette = Readonly<Partial<Record<Tone, TextProps>>>;

const monochrome: Palette = {
  dim: { dimColor: true },
  strong: { bold: true },
  bad: { bold: true },
  selected: { inverse: true },
};

/** The terminal's own colors, which suit its light or dark theme. */
const colored: Palette = {
  ...monochrome,
  accent: { color: "cyan" },
  good: { color: "green" },
  warning: { color: "yellow" },
  bad: { color: "red" },
};

/** The root component. It draws the controller's lines, and passes keys and resizes to it. */
export function Top(props: TopProps): ReactNode {
  const { session, stdout, hasColor } = props;
  const { exit, suspendTerminal } = useApp();
  const { write } = useStdout();
  const [lines, show] = useState<readonly Line[]>([]);
  const [controller] = useState(
    () =>
      new Controller(props, {
        size: () => sizeOf(stdout),
        show,
        // Ink draws its whole frame again after other output.
        repaint: () => write(clearScreen),
        exit,
        runShell: async (task) => {
          const suspension = await suspendTerminal();
          return await runShell(session, task, props).finally(() => suspension.resume());
        },
      }),
  );
  useInput((input, key) => {
    for (const name of toKeyNames(input, key)) controller.press(name);
  });
  useEffect(() => controller.start(), [controller]);
  useEffect(() => {
    const draw = (): void => controller.draw();
    stdout.on("resize", draw);
    return () => void stdout.off("resize", draw);
  }, [controller, stdout]);
  return (
    <Box flexDirection="column">
      {Array.from(lines.entries(), ([row, line]) => (
        <Row key={row} line={line} palette={hasColor ? colored : monochrome} />
      ))}
    </Box>
  );
}

/** One `Text` for a line is five times as fast as a `Box` for each cell. */
const Row = memo(
  ({ line, palette }: { readonly line: Line; readonly palette: Palette }) => (
    <Text wrap="truncate">
      {line.length === 0 && " "}
      {Array.from(line.entries(), ([position, { text, tone }]) => (
        <Text key={position} {...palette[tone]}>
          {text}
        </Text>
      ))}
    </Text>
  ),
  (before, after) => JSON.stringify(before.line) === JSON.stringify(after.line),
);

/** Converts Ink's input to the keys of `pressKey`. Keys that are typed quickly arrive in one string. */
function toKeyNames(input: string, key: Key): readonly string[] {
  if (key.tab) return [key.shift ? "shift-tab" : "tab"];
  const named = namedKeys.find(([flag]) => key[flag]);
  if (named !== undefined) return [named[1]];
  if (key.ctrl) return [`ctrl-${input}`];
  const names = [...input].map(nameOf);
  // Esc that is quickly followed by a character looks like Alt.
  return key.meta && input !== "" ? ["escape", ...names] : names;
}

function nameOf(character: string): string {
  const code = character.charCodeAt(0);
  return (
    controlKeys[character] ?? (code < 0x20 ? `ctrl-${String.fromCharCode(code + 0x60)}` : character)
  );
}
