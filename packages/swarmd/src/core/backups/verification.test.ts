import { expect, test } from "vitest";
import { ControlCaller } from "../../testing/control-caller.ts";
import { putKit } from "./repository.ts";
import { verifyBackup } from "./verification.ts";

test("a verification needs a repository and a valid ID, and runs one at a time", () => {
  const api = new ControlCaller();
  const verify = (fields) =>
    api.write((tx) => verifyBackup({ serviceId: "", backupId: "", cancel: false, ...fields }, tx));
  expect(verify({}).message).toContain("backups are not enabled");
  api.change((tx) => putKit(tx, { RESTIC_REPOSITORY: "/backups" }, 1));
  expect(verify({ cancel: true }).message).toBe("no verification of @swarm is running");
  expect(verify({ backupId: "a b" }).message).toContain("invalid backup ID");
  expect(verify({}).value).toEqual({ ticket: 1 });
  expect(verify({}).message).toContain("is already being verified");
  expect(verify({ cancel: true }).value).toEqual({ ticket: 1 });
  expect(verify({}).value).toEqual({ ticket: 2 });
});
