// Shapes shared by several sections of a Compose file.
import { accept, refuse } from "../../parse/index.ts";
import { type Reading, type Shape, scalar, takeLater } from "../shape/shape.ts";
import { isAbsolute, isInOtherHome, resolvePath } from "../source/paths.ts";
import type { Tree } from "../source/tree.ts";

/** A path on the user's machine, resolved to an absolute path. */
export const path: Shape<string> = scalar((written, reading) => {
  if (written === "") return refuse("it is empty", "specify a file or directory");
  if (isInOtherHome(reading.folder, written)) {
    return refuse(`"${written}" is in another user's home directory`, "use an absolute path");
  }
  return accept(resolvePath(reading.folder, written, reading.home));
});

/** Like `path`, but leaves URLs and Git repository addresses unchanged. */
export const pathOrAddress: Shape<string> = scalar((written, reading) => {
  const isElsewhere = /^(?:[a-z][a-z0-9+.-]*:|git@)/i.test(written) && !isAbsolute(written);
  return accept(isElsewhere ? written : resolvePath(reading.folder, written, reading.home));
});

/** Reads a file mode. The digits are octal if they are quoted or have a leading 0, as in YAML. */
export function readMode(tree: Tree, { problems, path: where }: Reading): number | undefined {
  if (tree.kind === "text") {
    const { text, isPlain, place } = tree;
    const isDecimal = isPlain && /^[1-9][0-9]*$/.test(text);
    if (isDecimal) {
      const mode = Number(text);
      if (/^(?:[4-7][0-7]0|[4-7]([4-7])\1)$/.test(text) && mode !== 0o644 && mode !== 0o640) {
        problems.warn(place, {
          what: `${where} is ${formatMode(mode)}`,
          why: `${text} without a leading 0 is a decimal number`,
          remedy: `use 0${text} if you meant octal`,
        });
      }
      if (mode <= 0o7777) return mode;
    }
    const octal = /^0?o?([0-7]{1,5})$/.exec(text)?.[1];
    if (!isDecimal && octal !== undefined) return Number.parseInt(octal, 8);
  }
  problems.refuse(tree.place, {
    what: `${where} cannot be used`,
    why: "it is not a valid file mode",
    remedy: "use an octal number, such as 0440",
  });
  return undefined;
}

export function formatMode(mode: number): string {
  return `0${mode.toString(8)}`;
}

/** A file mode as a string, such as `0440`. */
export const mode: Shape<string> = {
  merge: takeLater,
  read: (tree, reading) => {
    const value = readMode(tree, reading);
    return value === undefined ? undefined : formatMode(value);
  },
};

export const modeNumber: Shape<number> = { merge: takeLater, read: readMode };

/** `external: true`, or the legacy form `external: {name: NAME}`. */
export interface MaybeExternal {
  readonly name?: string;
  readonly external?: boolean;
}
