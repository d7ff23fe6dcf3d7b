import { expect, test } from "vitest";
import { setBlocked, startProject, stopProject } from "./compose-project.ts";

test("a container whose stop has failed counts as started only after it has stopped", async () => {
  let isFrozen = true;
  const started = [];
  const engine = {
    updateContainer: async () => undefined,
    findContainer: async () => ({ NetworkSettings: { Networks: {} } }),
    startContainer: async (id) => started.push(id),
    stopContainer: async (id) => {
      if (id === "db" && isFrozen) throw new Error("cannot stop");
    },
  };
  const state = {
    networks: [],
    stages: ["db", "web"].map((id) => [{ id, isRunning: true, endpoints: {} }]),
  };
  const stopping = new Set();
  await expect(stopProject(engine, state, stopping)).rejects.toThrow("cannot stop");
  await expect(startProject(engine, state, stopping)).rejects.toThrow("cannot stop");
  expect(started).toEqual(["web"]);
  isFrozen = false;
  await startProject(engine, state, stopping);
  expect(started).toContain("db");
});

test.each([null, -1, 99])(
  "blocking is undone after a crash at any step (limit %s)",
  async (PidsLimit) => {
    // Each digit in base 6 is one call: its direction, and how many changes succeed.
    for (let plan = 0; plan < 6 ** 3; plan += 1) {
      const Labels = { "com.docker.compose.project": "app", "com.docker.compose.oneoff": "False" };
      const db = { Id: "a".repeat(64), Names: ["/db"], Labels, HostConfig: { PidsLimit } };
      let changesLeft = 0;
      const change = async (changes) => {
        if (changesLeft-- <= 0) throw new Error("crash");
        Object.assign(db, changes);
      };
      const engine = {
        listContainers: async () => [db],
        findContainer: async (id) => (id === db.Id ? db : undefined),
        updateContainer: (_, HostConfig) => change({ HostConfig }),
        renameContainer: (_, name) => change({ Names: [`/${name}`] }),
      };
      for (const digit of [...plan.toString(6)].map(Number)) {
        changesLeft = digit % 3;
        const error = await setBlocked(engine, "app", digit >= 3).catch(String);
        if (error === undefined) expect(db.HostConfig.PidsLimit > 2 ** 22).toBe(digit >= 3);
      }
      changesLeft = 2;
      await setBlocked(engine, "app", false);
      expect(db.Names).toEqual(["/db"]);
      expect(Math.max(db.HostConfig.PidsLimit, 0)).toBe(Math.max(PidsLimit, 0));
    }
  },
);
