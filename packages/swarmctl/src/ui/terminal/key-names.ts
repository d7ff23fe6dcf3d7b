import type { Key } from "ink";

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

/** Converts Ink's input to the keys of `pressKey`. Keys that are typed quickly arrive in one string. */
export function toKeyNames(input: string, key: Key): readonly string[] {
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
