// What a release has in it, as far as that is decided without building anything.
import { expect, test } from "vitest";
import { parseFlags } from "../../packages/swarmd/src/shell/node/flags.ts";
import { findPackageDir } from "../../scripts/release/bundled-packages.ts";
import { describePackage, packAr } from "../../scripts/release/debian-package.ts";
import { findDirs, makeInstallTree, programFile } from "../../scripts/release/install-tree.ts";
import { nameCompiled, publishManifest } from "../../scripts/release/libraries.ts";
import { makeSwarmctlManual, makeSwarmdManual } from "../../scripts/release/manual-pages.ts";

const text = (data: Uint8Array | undefined): string => Buffer.from(data ?? []).toString();

test("the install tree lists all its files, itself and the launchers included, in order", () => {
  const tree = makeInstallTree([programFile("node", new Uint8Array(3))]);
  const paths = ["bin/swarmctl", "bin/swarmd", "lib/swarmkit/files.txt", "lib/swarmkit/node"];
  expect(tree.map(({ path }) => path)).toEqual(paths);
  expect(text(tree[2]?.data)).toBe(`${paths.join("\n")}\n`);
  expect(tree.map(({ mode }) => mode.toString(8))).toEqual(["755", "755", "644", "755"]);
});

test("a Debian package lists the directories of its files, parents first", () => {
  expect(findDirs(["usr/lib/a/b", "usr/bin/c", "usr/lib/d"])).toEqual([
    "usr",
    "usr/bin",
    "usr/lib",
    "usr/lib/a",
  ]);
});

test("a Debian package declares its version, architecture and installed size", () => {
  const tree = [programFile("node", new Uint8Array(1025)), programFile("x", new Uint8Array(1))];
  const content = { version: "1.2.3", architecture: "arm64", tree, timeSeconds: 0 } as const;
  const fields = describePackage(content).split("\n");
  expect(fields).toEqual(expect.arrayContaining(["Version: 1.2.3", "Architecture: arm64"]));
  expect(fields).toContain("Installed-Size: 3");
});

test("members of an ar archive start at even offsets", () => {
  const members = ["a", "b"].map((name) => ({ name, data: Buffer.from(name) }));
  const header = (name: string): string =>
    `${name}               7           0     0     100644  1         \`\n`;
  expect(text(packAr(members, 7))).toBe(`!<arch>\n${header("a")}a\n${header("b")}b\n`);
});

test("the man page lists a command's flags, and escapes roff syntax", () => {
  const flags = {
    size: { kind: "value", short: "z", placeholder: "n", summary: ".5 or \\1", parse: fail },
    secretly: { kind: "switch", summary: "hidden", isHidden: true },
  } as const;
  const command = { summary: "Do it", argument: { name: "thing" }, flags, run: fail };
  const page = makeSwarmctlManual([{ words: "swarmctl do", command }], "1.2.3");
  expect(page).toContain(
    '.SS "swarmctl do <thing>"\nDo it.\n.TP\n.B \\-z, \\-\\-size <n>\n\\&.5 or \\e1\n.SH',
  );
});

test("swarmd's man page covers everything in its help", () => {
  const help = parseFlags(["--help"]);
  const shown = help.kind === "print" ? help.text : "";
  const page = makeSwarmdManual(shown, "1.2.3").replaceAll("\\-", "-");
  const flags = [...shown.matchAll(/^ {2}(-.+?)(?: {2}|$)/gm)].map(([, flag]) => flag);
  expect(flags.length).toBeGreaterThan(10);
  expect(flags.filter((flag) => !page.includes(`\n.B ${flag}\n`))).toEqual([]);
  expect(page).toContain("\n  swarmd -d ");
});

test("a library's manifest has no sources, and the versions of the catalog", () => {
  const entry = { types: "./src/a.ts", "@swarmkit/source": "./src/a.ts", default: "./dist/a.js" };
  const source = {
    name: "x",
    version: "1.2.3",
    license: "MIT",
    dependencies: { long: "catalog:" },
  };
  expect(publishManifest({ ...source, exports: { ".": entry } }, { long: "5.0.0" })).toMatchObject({
    exports: { ".": { types: "./dist/a.d.ts", default: "./dist/a.js" } },
    dependencies: { long: "5.0.0" },
  });
});

test("declarations import compiled .js files, and package imports are unchanged", () => {
  const source =
    'export type * from "../gen/a.ts";\ntype A = import("./b.ts").B;\nimport "c/d.ts";';
  expect(nameCompiled(source)).toBe(source.replace("a.ts", "a.js").replace("b.ts", "b.js"));
});

test("a bundled file belongs to the innermost package", () => {
  const dir = "node_modules/.pnpm/@a+b@1.0.0/node_modules/@a/b";
  expect(findPackageDir(`${dir}/lib/c.js`)).toBe(dir);
  expect(findPackageDir("packages/raft/src/index.ts")).toBeUndefined();
});

function fail(): never {
  throw new Error("nobody calls this");
}
