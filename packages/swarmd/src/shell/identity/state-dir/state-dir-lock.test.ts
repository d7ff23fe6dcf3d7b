import { spawn } from "node:child_process";
import { once } from "node:events";
import { expect, onTestFinished, test } from "vitest";
import { makeTempDir } from "../../manager/raft/testing/temp-dir.ts";
import { lockDirectory } from "./state-dir-lock.ts";

test("a lock that a departing process still shares is awaited", async () => {
  const { path, remove } = makeTempDir();
  onTestFinished(remove);
  // The holder exits as soon as the kernel lists a waiter for the directory.
  const script =
    'echo; until grep -q -- "-> FLOCK.*:$(stat -c %i "$0") " /proc/locks; do sleep 0.01; done';
  const holder = spawn("flock", [path, "timeout", "10", "sh", "-c", script, path]);
  await once(holder.stdout, "data");
  await expect(lockDirectory(path).then((lock) => lock.release())).resolves.toBeUndefined();
});
