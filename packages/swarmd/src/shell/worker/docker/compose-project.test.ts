import { expect, test } from "vitest";
import { startProject, stopProject } from "./compose-project.ts";

test("a container whose stop has failed counts as started only after it has stopped", async () => {
  let isFrozen = true;
  const started = [];
  const engine = {
    setRestartPolicy: async () => undefined,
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
