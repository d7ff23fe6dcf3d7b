import { mkdirSync, readdirSync, readFileSync, rmSync, statSync } from "node:fs";
import { join } from "node:path";
import { afterEach, expect, test } from "vitest";
import {
  filesDirectory,
  listTasksWithFiles,
  memoryDirectory,
  removeFiles,
  writeFiles,
} from "./memory-files.ts";

const nodeId = `node-memory-${process.pid}`;
const directory = join(memoryDirectory, `swarmkit-${nodeId}`);
const task = { id: "t1", nodeId };
const file = { path: "/run/secrets/key", data: Buffer.from("a"), mode: 0o444, uid: 0, gid: 0 };

afterEach(() => rmSync(directory, { recursive: true, force: true }));

test("files are written, rewritten, listed and removed, and are private to the owner", () => {
  writeFiles(task, [file], { owners: false });
  writeFiles(task, [{ ...file, data: Buffer.from("b") }], { owners: false });
  writeFiles({ id: "t2", nodeId }, [file], { owners: false });
  const path = join(filesDirectory(task), file.path);
  expect(readFileSync(path, "utf8")).toBe("b");
  expect([statSync(path).mode & 0o777, statSync(directory).mode & 0o777]).toEqual([0o444, 0o700]);
  expect([...listTasksWithFiles(nodeId)].sort()).toEqual(["t1", "t2"]);
  removeFiles(task);
  expect(listTasksWithFiles(nodeId)).toEqual(["t2"]);
  removeFiles({ id: "t2", nodeId });
  expect(readdirSync(memoryDirectory)).not.toContain(`swarmkit-${nodeId}`);
  removeFiles(task);
});

test("a directory that other users can read is not used", () => {
  mkdirSync(directory, { mode: 0o755 });
  expect(() => writeFiles(task, [file], { owners: false })).toThrow(
    "wrong owner or permissions: remove it",
  );
});

test("IDs with path traversal are rejected, and nothing is removed for them", () => {
  const sly = { id: "../t2", nodeId };
  writeFiles({ id: "t2", nodeId }, [file], { owners: false });
  expect(() => writeFiles(sly, [file], { owners: false })).toThrow("is not a valid directory name");
  removeFiles(sly);
  removeFiles({ id: "..", nodeId });
  expect(listTasksWithFiles(nodeId)).toEqual(["t2"]);
});

test("conflicting file paths fail and leave nothing behind", () => {
  const inside = { ...file, path: "/run/secrets/key/inside" };
  expect(() => writeFiles(task, [file, inside], { owners: false })).toThrow("cannot write");
  expect(listTasksWithFiles(nodeId)).toEqual([]);
});
