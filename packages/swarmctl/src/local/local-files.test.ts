import { execFileSync, spawnSync } from "node:child_process";
import { chmodSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Readable } from "node:stream";
import { buffer } from "node:stream/consumers";
import { gzipSync } from "node:zlib";
import { beforeEach, describe, expect, test } from "vitest";
import { RpcError } from "../client/rpc-error.ts";
import { type Entry, readTree, toArchive } from "../testing/file-trees.ts";
import { type ArchiveLayout, localFiles } from "./local-files.ts";

let directory: string;

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "swarmctl-"));
  return () => {
    shell("chmod -R u+rwx .");
    rmSync(directory, { recursive: true });
  };
});

const shell = (script: string) => execFileSync("sh", ["-ec", script], { cwd: directory });
const unpack = (entries: Entry[], to: string, layout: ArchiveLayout = "entry") =>
  localFiles.unpack(Readable.from([toArchive(entries)]), `${directory}/${to}`, layout);

/** Runs statements in the directory as a user whom file permissions apply to. Returns the error's message. */
function runUnprivileged(statements: string, input: Uint8Array = Buffer.of()): string {
  chmodSync(directory, 0o777);
  const script = `const { localFiles } = await import("${new URL("local-files.ts", import.meta.url)}");
    if (process.getuid() === 0) process.setuid(65534);
    try { ${statements} } catch (error) { process.stderr.write(error.message) }`;
  const words = ["--conditions=@swarmkit/source", "-e", script];
  return spawnSync(process.execPath, words, { cwd: directory, input }).stderr.toString();
}

const file: Entry[] = [["file", "f", "new"]];
const app: Entry[] = [
  ["directory", "app"],
  ["file", "app/a", "new"],
];

describe("unpack, at a conflict,", () => {
  test.each<[string, string, Entry[], string, string]>([
    [
      "a directory with a link",
      "mkdir -p app/up mine; echo x >mine/x",
      [...app, ["symlink", "app/up", "../../../mine"]],
      ".",
      "app/up: it is a directory",
    ],
    [
      "a directory with a file",
      "mkdir -p app/z",
      [...app, ["file", "app/z"]],
      ".",
      "app/z: it is a directory",
    ],
    ["a file with a directory", "echo x >out", app, "out", "out: it is not a directory"],
    [
      "a link with a directory",
      "mkdir mine; ln -s mine app",
      app,
      ".",
      "app: it is not a directory",
    ],
    ["a FIFO", "mkfifo out", file, "out", "out: it is a FIFO"],
    ["a link to a FIFO", "mkfifo pipe; ln -s pipe out", file, "out", "out: it is a FIFO"],
    [
      "a FIFO in a directory",
      "mkdir app; mkfifo app/z",
      [...app, ["file", "app/z"]],
      ".",
      "app/z: it is a FIFO",
    ],
    ["a missing directory with a file", ":", file, "out/", "no such directory"],
    [
      "other files than the one requested",
      ":",
      [...file, ["file", "g"]],
      ".",
      "2 top-level entries",
    ],
  ])("refuses to overwrite %s, and changes nothing", async (_, prepare, entries, to, message) => {
    shell(prepare);
    const before = readTree(directory);
    await expect(unpack(entries, to)).rejects.toThrow(message);
    expect(readTree(directory)).toEqual(before);
  });
});

describe("unpack", () => {
  test("replaces a link to a file, and follows a destination that links to a directory", async () => {
    shell("mkdir -p real/sub; printf old >mine; ln -s mine out; ln -s real/sub link");
    for (const to of ["out", "link", "link/../g"]) await unpack(file, to);
    const expected = { mine: "old", out: "new", "real/sub/f": "new", "real/g": "new" };
    expect(readTree(directory)).toMatchObject(expected);
  });

  test("can be repeated with a FIFO and a name that is not UTF-8", async () => {
    const entries: Entry[] = [...app, ["fifo", "app/pipe"]];
    for (const text of ["1", "2"]) await unpack([...entries, ["file", "app/\xff", text]], ".");
    expect(readTree(join(directory, "app"))).toEqual({ a: "new", pipe: "special", "\xff": "2" });
  });

  test.each(["out", "out/"])("copies the contents of a directory to the new %s", async (to) => {
    await unpack(
      [
        ["directory", "./"],
        ["file", "./a", "1"],
        ["file", "./b", "2"],
      ],
      to,
      "contents",
    );
    await unpack(
      [
        ["directory", "./"],
        ["file", "./b", "3"],
      ],
      to,
      "contents",
    );
    expect(readTree(directory)).toEqual({ out: "directory", "out/a": "1", "out/b": "3" });
  });

  test("changes nothing if the transfer fails between two entries", async () => {
    const failure = new RpcError("UNAVAILABLE", "the node is down");
    async function* archive() {
      yield toArchive(app).subarray(0, -1024);
      throw failure;
    }
    await expect(localFiles.unpack(archive(), directory, "entry")).rejects.toBe(failure);
    expect(readTree(directory)).toEqual({});
  });

  test("merges read-only directories without privileges, but not into one", () => {
    const copy = (entries: Entry[], mode: string) =>
      runUnprivileged(
        `await localFiles.unpack(process.stdin, ".", "entry")`,
        toArchive(entries, mode),
      );
    const nested: Entry[] = [...app, ["directory", "app/sub"], ["file", "app/sub/b", "1"]];
    expect([copy(app, "755"), copy(nested, "555")]).toEqual(["", ""]);
    expect(statSync(join(directory, "app/sub")).mode & 0o777).toBe(0o555);
    const before = readTree(directory);
    expect(Object.keys(before)).toEqual(["app", "app/a", "app/sub", "app/sub/b"]);
    expect(copy([...nested, ["file", "app/c"]], "555")).toContain("app/sub/b: permission denied");
    expect(readTree(directory)).toEqual(before);
  });
});

test("reports every entry that tar rejects", async () => {
  const entries = ["../first", "../second"].map((path): Entry => ["file", path, "x".repeat(1e6)]);
  await expect(unpack(entries, ".")).rejects.toThrow(/first.*second.*files\.tar/);
});

test("an extracted directory keeps a mode that forbids listing it", () => {
  const copy = `await localFiles.unpack(process.stdin, ".", "entry")`;
  expect(runUnprivileged(copy, toArchive(app, "111"))).toBe("");
  expect(statSync(join(directory, "app")).mode & 0o777).toBe(0o111);
});

test("copies from and to a directory whose name resembles an escape sequence", async () => {
  shell("mkdir 'a\\n'; printf 1 >'a\\n/f'");
  const path = join(directory, "a\\n");
  await localFiles.unpack(await localFiles.pack(`${path}/f`, "g"), path, "entry");
  expect(readTree(path)).toEqual({ f: "1", g: "1" });
});

describe("pack", () => {
  test.each([..."~&,;\\@-*[ é", "\\1"])("names the top entry with '%s'", async (text) => {
    shell("mkdir out dir; printf 1 >dir/.a; ln dir/.a dir/b; printf 2 >@file");
    const [first, second] = [`dir${text}d`, `f${text}`];
    for (const [path, name] of Object.entries({ dir: first, "@file": second })) {
      const archive = await localFiles.pack(join(directory, path), name);
      await localFiles.unpack(archive, join(directory, "out"), "entry");
    }
    const read = (path: string) => readFileSync(join(directory, "out", path), "utf8");
    expect([`${first}/.a`, `${first}/b`, second].map(read)).toEqual(["1", "1", "2"]);
  });

  test("reads the named file, and does not follow links", async () => {
    shell("mkdir out dir; printf right >'a\\tb'; ln -s ../out dir/link");
    for (const [path, name] of [
      ["a\\tb", "f"],
      ["dir", "d"],
    ] as const) {
      const archive = await localFiles.pack(join(directory, path), name);
      await localFiles.unpack(archive, join(directory, "out"), "entry");
    }
    const expected = { f: "right", d: "directory", "d/link": "-> ../out" };
    expect(readTree(join(directory, "out"))).toEqual(expected);
  });

  test("refuses a directory with an unreadable file before it sends anything", () => {
    shell("mkdir -m 755 dir; touch dir/secret; chmod 0 dir/secret");
    expect(runUnprivileged(`await localFiles.pack("dir", "dir")`)).toContain(
      "cannot read dir/secret: permission denied",
    );
  });
});

describe("readArchive", () => {
  const plain = toArchive(app);
  const compressed = gzipSync(plain);
  const read = async (bytes: Uint8Array) => {
    writeFileSync(join(directory, "in"), bytes);
    return await buffer(await localFiles.readArchive(join(directory, "in")));
  };

  test("reads plain, gzipped and zero-padded gzipped archives", async () => {
    const padded = Buffer.concat([compressed, Buffer.alloc(200_000)]);
    for (const bytes of [plain, compressed, padded]) expect(await read(bytes)).toEqual(plain);
  });

  test("reports gzip data that is truncated or corrupt at any position", async () => {
    const headerBytes = 10;
    for (let at = 2; at < compressed.length; at++) {
      await expect(read(compressed.subarray(0, at))).rejects.toThrow("truncated or damaged");
      if (at < headerBytes) continue;
      const damaged = compressed.map((byte, index) => (index === at ? ~byte : byte));
      await expect(read(damaged)).rejects.toThrow("truncated or damaged");
    }
  });

  test.each([
    ["missing", "no such file or directory"],
    [".", "it is a directory"],
  ])("says why it cannot read '%s'", async (name, why) => {
    await expect(localFiles.readArchive(join(directory, name))).rejects.toThrow(why);
  });
});
