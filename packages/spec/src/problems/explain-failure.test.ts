import { getCodec } from "@swarmkit/proto";
import { expect, test } from "vitest";
import { adviseAfter } from "./explain-failure.ts";

test.each([
  ["exited (3) before it became healthy", "the program exited during its startup: run 'swarmctl"],
  ["exited (127) before it became healthy", "a command was not found"],
  ["exited (137) before it became healthy", "the container was killed"],
  ["exited (0) before it became healthy", "if the command is meant to exit"],
  ["unhealthy container", "its health check has never passed"],
])("the advice after the error '%s' names its cause", (error, advice) => {
  const status = { state: "FAILED", message: "starting", err: `task: ${error}` } as const;
  expect(adviseAfter(getCodec("Task").create({ id: "one", status }))).toContain(advice);
});
