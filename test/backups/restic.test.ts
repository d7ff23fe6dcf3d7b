// Runs Debian's restic, the oldest that is supported.
import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { readdirSync, watch } from "node:fs";
import { createServer } from "node:http";
import { dirname, join } from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import {
  listWarnings,
  toTags,
  toWarningTags,
} from "../../packages/swarmd/src/core/backups/catalog.ts";
import { RepositoryApi } from "../../packages/swarmd/src/shell/manager/backups/repository-api.ts";
import { Restic } from "../../packages/swarmd/src/shell/manager/backups/restic.ts";
import { makeTempDir } from "../../packages/swarmd/src/shell/manager/raft/testing/temp-dir.ts";
import { ControlCaller } from "../../packages/swarmd/src/testing/control-caller.ts";
import { hasProgramsFor } from "../../scripts/lib/debian/test-programs.ts";

function open(variables: Record<string, string> = {}) {
  const dir = makeTempDir();
  onTestFinished(() => dir.remove());
  const abort = new AbortController();
  const kit = { RESTIC_REPOSITORY: dir.path, RESTIC_PASSWORD: "password", ...variables };
  const restic = new Restic({ kit, signal: abort.signal, cacheDirectory: join(dir.path, "cache") });
  return { abort, restic, locks: join(dir.path, "locks") };
}

describe.runIf(hasProgramsFor("restic's logins and locks", ["restic"]))(
  "restic",
  { timeout: 120_000 },
  () => {
    test("logs in to a REST server with the kit's variables", async () => {
      const password = "p@ss:/ $&'%";
      const server = createServer((_, response) => response.writeHead(404).end());
      onTestFinished(() => void server.close());
      await once(server.listen(0, "127.0.0.1"), "listening");
      const { restic } = open({
        RESTIC_REPOSITORY: `rest:http://127.0.0.1:${server.address().port}/`,
        RESTIC_REST_USERNAME: "me",
        RESTIC_REST_PASSWORD: password,
      });
      const [[request], error] = await Promise.all([
        once(server, "request"),
        restic.checkReadable().catch(String),
      ]);
      expect(request.headers.authorization).toBe(`Basic ${btoa(`me:${password}`)}`);
      expect(error).not.toMatch(/p(@|%40)ss/);
    });

    test("saves a warning while its archive's input is still open", async () => {
      const { restic } = open({ SWARM_ID: "swarm" });
      await restic.run({ words: ["init"], idleMs: 60_000 });
      const [head, file, text] = [{ id: "b", timeMs: 0 }, { path: "/a.tar" }, './"é", ./100%'];
      async function* archive() {
        // This exceeds the pipe's buffer, so restic has its lock before the warning is saved.
        yield Buffer.alloc(4_000_000);
        const tags = toWarningTags(head, file, text);
        await restic.save({ ...head, tags }, "/warning.txt", [Buffer.from(text)]);
      }
      await restic.save({ ...head, tags: toTags(head, file, 1) }, file.path, archive());
      expect((await restic.list()).complete.map(listWarnings)).toEqual([[text]]);
    });

    test("tells a new swarm of another one's backups, with and without their password", async () => {
      const { locks, restic } = open({ SWARM_ID: "lost" });
      await restic.run({ words: ["init"], idleMs: 60_000 });
      const head = { id: "b", service: "db", lineage: "second", timeMs: 0 };
      const tags = toTags(head, { path: "/a.tar" }, 1);
      await restic.save({ ...head, tags }, "/a.tar", [Buffer.from("rows")]);
      const caller = new ControlCaller();
      const store = { view: () => caller.store.view(), write: async (it) => caller.write(it) };
      const api = new RepositoryApi({ store, paths: { restic: dirname(locks) } });
      const enable = (password: string) => {
        const variables = { RESTIC_REPOSITORY: dirname(locks), RESTIC_PASSWORD: password };
        return api.enable({ variables }, new AbortController().signal, "");
      };
      await expect(enable("other")).rejects.toThrow("may have the backups of another swarm");
      await expect(enable("password")).rejects.toThrow("another swarm (swarm lost, with db,");
    });

    test("leaves no lock if it is interrupted", async () => {
      const { abort, locks, restic } = open();
      await restic.run({ words: ["init"], idleMs: 60_000 });
      const watcher = watch(
        locks,
        (_, name) => name?.length === 64 && abort.abort(new Error("interrupted")),
      );
      onTestFinished(() => watcher.close());
      // This command locks the repository, and then waits for a new password that never arrives.
      const fifo = join(locks, "../fifo");
      execFileSync("mkfifo", [fifo]);
      const words = ["key", "passwd", "--new-password-file", fifo];
      await expect(restic.run({ words, idleMs: 60_000 }, { unlocks: true })).rejects.toThrow(
        "interrupted",
      );
      expect(readdirSync(locks)).toEqual([]);
    });
  },
);
