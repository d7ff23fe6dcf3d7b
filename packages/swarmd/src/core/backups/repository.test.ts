import { newRestore, restoreRecords } from "@swarmkit/spec/backups";
import { expect, test } from "vitest";
import { ControlCaller } from "../../testing/control-caller.ts";
import { putRecord } from "../records/records.ts";
import {
  disableBackups,
  ensureDefaults,
  findKit,
  getRecoveryKit,
  listPasswords,
  putKit,
} from "./repository.ts";

function enabled(variables = {}) {
  const api = new ControlCaller();
  api.change((tx) => {
    const defaults = ensureDefaults(tx, "/backups", "generated");
    putKit(tx, { RESTIC_REPOSITORY: "/backups", ...defaults, ...variables }, 1);
  });
  return api;
}

test.each([
  ["/backups", { RESTIC_PASSWORD: "generated", SWARM_APPEND_ONLY: "true" }],
  ["/other", { RESTIC_PASSWORD: "generated" }],
])("append-only mode stays with its location (%s)", (location, defaults) => {
  const api = enabled({ SWARM_APPEND_ONLY: "true" });
  expect(api.change((tx) => ensureDefaults(tx, location, "fresh"))).toEqual(defaults);
});

test.each([
  ["done", true],
  ["loading", false],
])(
  "with a restore that is %s, backups can be disabled (%s), and no password is lost",
  (phase, ok) => {
    const api = enabled({ RESTIC_PASSWORD: "chosen" });
    api.change((tx) => putRecord(tx, restoreRecords, "db", { ...newRestore, phase }));
    expect(api.write((tx) => disableBackups({}, tx)).ok).toBe(ok);
    expect(findKit(api.store.view()).ok).toBe(!ok);
    expect(listPasswords(api.store.view())).toEqual(["generated", "chosen"]);
  },
);

test("there is a recovery kit only while backups are enabled", () => {
  const api = enabled();
  expect(getRecoveryKit({}, api.store.view()).value.variables.RESTIC_PASSWORD).toBe("generated");
  api.write((tx) => disableBackups({}, tx));
  expect(getRecoveryKit({}, api.store.view()).message).toContain("backups are not enabled");
});
