import { findBackupProblems } from "@swarmkit/spec/backups";
import { expect, test } from "vitest";
import { enableBackups, findStatus } from "../../../core/backups/backup-status.ts";
import { ControlCaller } from "../../../testing/control-caller.ts";
import { expireBackups } from "./remove-backups.ts";

function aRepository() {
  const api = new ControlCaller();
  api.write((tx) => enableBackups(tx, {}, 0));
  const head = { service: "@swarm", lineage: "", rule: "@hourly|last=1", files: [] };
  const catalog = {
    complete: [0, 1, 2].map((it) => ({ ...head, id: `b${it}`, timeMs: it * 1e9 })),
    incomplete: [],
  };
  const store = { write: async (change) => api.write(change) };
  return {
    catalog,
    status: () => findStatus(api.store.view(), "@swarm"),
    problems: () => findBackupProblems(api.store.view(), 0),
    expire: ({ deletes, kit = {} }) => {
      const forget = async (backups) => {
        if (deletes)
          catalog.complete = catalog.complete.filter(
            ({ id }) => !backups.some((it) => it.id === id),
          );
      };
      const restic = { forget, list: async () => catalog, prune: async () => undefined };
      return expireBackups(
        { restic, store, signal: {} },
        { head: { timeMs: 3e9 }, kit, prunes: true },
        catalog,
      );
    },
  };
}

test("a repository that ignores deletions is a problem until one succeeds", async () => {
  const { expire, problems, status } = aRepository();
  expect(await expire({ deletes: false })).toContain("refuses to delete");
  expect(problems()).toEqual([]);
  await expire({ deletes: false });
  expect(problems()).toMatchObject([{ code: "backup-expiry-failed" }]);
  expect(status().removal).toBe("");
  expect(await expire({ deletes: true })).toBe("");
  expect(problems()).toEqual([]);
  expect(status().removal).toBe("removed b0 (expired)");
});

test("nothing expires in an append-only repository", async () => {
  const { catalog, expire } = aRepository();
  expect(await expire({ deletes: true, kit: { SWARM_APPEND_ONLY: "true" } })).toBe("");
  expect(catalog.complete).toHaveLength(3);
});
