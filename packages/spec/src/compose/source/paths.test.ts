import { posix, win32 } from "node:path";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { folderOf, lastPart, resolvePath } from "./paths.ts";

const name = fc.constantFrom("a", "B c", "é", ".env", ".", "..", "..x");
const steps = fc.array(fc.tuple(fc.constantFrom("/", "\\", "\\\\", "\\/"), name), { maxLength: 5 });
const relative = fc
  .tuple(name, steps, fc.constantFrom("", "/", "\\"))
  .map((parts) => parts.flat(2).join(""));
const below = (...roots: readonly string[]) =>
  fc.tuple(fc.constantFrom(...roots), relative).map((parts) => parts.join(""));
const roots = ["C:\\", "c:/", "D:\\", "\\\\server\\share\\", "//wsl$/Debian/"];
const directory = below(...roots).map((path) => win32.resolve(path));
const options = { numRuns: 1000, seed: 68 };

test("in a Windows directory, paths resolve as with path.win32", async () => {
  await fc.assert(
    fc.property(directory, below("", "", "/", "\\", ...roots), (folder, path) => {
      expect(resolvePath(folder, path)).toBe(win32.resolve(folder, path));
      expect(folderOf(folder)).toBe(win32.dirname(folder));
      expect(lastPart(folder)).toBe(win32.parse(folder).base);
    }),
    options,
  );
});

test("a path can be relative to the home directory or to the same drive", async () => {
  await fc.assert(
    fc.property(directory, relative, (home, path) => {
      for (const start of ["~/", "~\\"])
        expect(resolvePath("C:\\shop", start + path, home)).toBe(win32.resolve(home, path));
      expect(resolvePath("C:\\shop", `c:${path}`)).toBe(win32.resolve("C:\\shop", `c:${path}`));
    }),
    options,
  );
});

test("in a Linux directory, a backslash is part of a name", async () => {
  await fc.assert(
    fc.property(below("/"), below("", "~\\"), (folder, path) => {
      const whole = posix.resolve(folder, path);
      expect(resolvePath(folder, path, "/me")).toBe(whole);
      expect([folderOf(whole), lastPart(whole)]).toEqual([
        posix.dirname(whole),
        posix.basename(whole),
      ]);
    }),
    options,
  );
});
