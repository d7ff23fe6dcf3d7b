import { expect, test } from "vitest";
import { convertText } from "../compose/testing/convert-text.ts";
import { backupPresets, findPreset } from "../policies/backup-policies.ts";
import { describeDumpRestore, resolveDumpCommands, toDumpPath } from "./dump-commands.ts";

const withMethod = (method: string) => ({
  annotations: {
    labels: { "swarmkit.ts.backup-method": method, "swarmkit.ts.restore-command": "load 'a b'" },
  },
});

test("a dump is loaded by the method that saved it, whatever the service has now", () => {
  const specs = [...backupPresets, "live", "none"].map(withMethod);
  for (const before of specs) {
    const path = toDumpPath("mysql.1", findPreset(before));
    const { restore } = resolveDumpCommands(before);
    expect(restore.slice(0, 2)).toEqual(findPreset(before) ? ["sh", "-c"] : ["load", "a b"]);
    for (const now of specs) expect(resolveDumpCommands(now, path).restore).toEqual(restore);
  }
});

test.each([...backupPresets, "pause"])(
  "a sidecar can have %s only if it is no preset",
  (method) => {
    const deploy = { labels: { "swarmkit.ts.backup-method": method } };
    const db = { image: "db", network_mode: "service:app", volumes: ["/data:/data"], deploy };
    const result = convertText(JSON.stringify({ services: { app: { image: "app" }, db } }));
    expect(JSON.stringify(result).includes("only to a main container")).toBe(method !== "pause");
  },
);

test.each([
  [undefined, "the dump replaces the whole volume"],
  ["postgres", "accounts get the passwords in the service's variables"],
])("the restore of a dump with the preset %s says that %s", (preset, note) => {
  expect(describeDumpRestore(toDumpPath("db.1", preset))).toContain(note);
});
