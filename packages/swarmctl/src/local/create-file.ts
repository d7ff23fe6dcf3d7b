import { randomBytes } from "node:crypto";
import { link, lstat, open, rename, unlink } from "node:fs/promises";
import { basename, dirname, resolve } from "node:path";
import { CliError } from "../base/errors.ts";
import { describeFileTrouble } from "../base/file-trouble.ts";
import { isWindows } from "../base/windows.ts";
import { describeIrreplaceable } from "./check-destination.ts";
import { alreadyThere, type CreateFile, type NewFile } from "./new-file.ts";

const ownerOnly = 0o600;

/** Creates a file atomically: writes a temporary file in the same directory, syncs it and moves it into place. */
export const createFile: CreateFile = async (path, { replaces }) => {
  await checkPath(path, replaces);
  const suffix = randomBytes(6).toString("hex");
  // `C:name` is in the working directory, but `C:/name` is not.
  const temporary = `${dirname(isWindows ? resolve(path) : path)}/.${basename(path)}.${suffix}.tmp`;
  const handle = await guard(path, () => open(temporary, "wx", ownerOnly));
  let isOver = false;
  const file: NewFile = {
    write: (bytes) => guard(path, () => handle.writeFile(bytes)),
    commit: () =>
      guard(path, async () => {
        await handle.sync();
        await handle.close();
        isOver = true;
        await checkPath(path, replaces);
        await (replaces ? rename(temporary, path) : linkOnly(temporary, path));
        // Windows cannot sync a directory.
        if (!isWindows) await syncDirectory(dirname(path));
      }),
    discard: async () => {
      if (!isOver) {
        isOver = true;
        await handle.close();
      }
      // After a commit, the temporary file no longer exists.
      await unlink(temporary).catch(() => undefined);
    },
  };
  return file;
};

/** Only a regular file, or a link that leads to one or nowhere, is ever replaced. */
async function checkPath(path: string, replaces: boolean): Promise<void> {
  const obstacle = await describeIrreplaceable(path);
  if (obstacle !== undefined) {
    throw new CliError(replaces ? "failed" : "conflict", {
      what: `cannot write ${path}`,
      why: `it is ${obstacle}`,
      remedy: "specify the path of a regular file",
    });
  }
  if (!replaces && (await lstat(path).catch(() => undefined))) throw alreadyThere(path);
}

/** Moves the file into place, failing if the target was created in the meantime. */
async function linkOnly(temporary: string, path: string): Promise<void> {
  try {
    await link(temporary, path);
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    // Some filesystems do not support hard links. The caller has just checked that the path is free.
    if (!["EPERM", "ENOTSUP", "EOPNOTSUPP", "ENOSYS"].includes(code ?? "")) throw error;
    return await rename(temporary, path);
  }
  await unlink(temporary);
}

async function syncDirectory(path: string): Promise<void> {
  const handle = await open(path, "r");
  try {
    await handle.sync();
  } finally {
    await handle.close();
  }
}

async function guard<T>(path: string, action: () => Promise<T>): Promise<T> {
  try {
    return await action();
  } catch (error) {
    if (error instanceof CliError) throw error;
    if ((error as NodeJS.ErrnoException).code === "EEXIST") throw alreadyThere(path);
    const why = describeFileTrouble(error);
    const remedy = "fix the problem, or choose another path";
    throw new CliError("failed", { what: `cannot write ${path}`, why, remedy }, { cause: error });
  }
}
