import { getCodec } from "@swarmkit/proto";
import { expect, test } from "vitest";
import { ControlCaller } from "../../testing/control-caller.ts";
import { Recreation } from "./recreate-services.ts";

const withPassword = (password: string) =>
  getCodec("Service").create({
    id: "db",
    meta: { version: { index: 0 } },
    spec: {
      annotations: { name: "db" },
      task: { container: { env: [`POSTGRES_PASSWORD=${password}`] } },
    },
  });

test.each([
  ["/db.1.data.tar", "hunter2", true],
  ["/db.1.dump", "hunter2", true],
  ["/db.1.data.tar", "hunter1", false],
  ["/db.1.postgres.sql", "hunter2", false],
])("restoring %s, saved with hunter1, under %s warns: %s", (path, password, warns) => {
  const api = new ControlCaller();
  const data = getCodec("BackupEntry").create({ id: "first", files: [{ path }] });
  const member = { service: withPassword("hunter1"), state: api.store.view(), data };
  const request = getCodec("RecreateServicesRequest").create({ name: "db", backupId: "first" });
  api.change((tx) => {
    tx.create("service", withPassword(password));
    const { warnings } = new Recreation(request, tx).run([member]).value;
    expect(warnings).toEqual(warns ? [expect.stringContaining("POSTGRES_PASSWORD of db")] : []);
    expect(warnings.join()).not.toContain("hunter");
  });
});
