import { getCodec } from "@swarmkit/proto";
import { newRestore } from "@swarmkit/spec/backups";
import { expect, test } from "vitest";
import { aService } from "../../../testing/builders.ts";
import { ControlCaller } from "../../../testing/control-caller.ts";
import { toPolicyLabels } from "../../../testing/stateful-world.ts";
import { putKit } from "../repository.ts";
import { listUnrecordedSwaps, restoreBackup } from "./restore-requests.ts";

test.each([
  [{ isIncomplete: true, savedAt: 1 }, ["data", "/srv"]],
  [{ isIncomplete: true, savedAt: 0 }, []],
  [{ isIncomplete: false, savedAt: 1 }, []],
])("a restore without recorded swaps and with %o may have replaced %j", (fields, names) => {
  const swaps = listUnrecordedSwaps({ ...newRestore, heldVolumes: ["data", "/srv"], ...fields });
  expect(swaps).toMatchObject(names.map((name) => ({ name, isCertain: false, nodeId: "" })));
});

test.each([
  [{ volumes: ["data"] }, undefined],
  [{ volumes: ["data", "logs"] }, "service web does not write to volume logs"],
  [{ copyName: "not valid" }, "name must be valid as a DNS name"],
  [{ nodeId: "gone" }, "node gone not found"],
  [{ command: "load 'unclosed" }, "invalid restore command"],
  [{ serviceId: "stateless" }, "only a replicated service with a named local volume"],
  [{ isEnabled: false }, "backups are not enabled"],
])("the refusal of a restore with %o is: %s", ({ isEnabled = true, ...init }, message) => {
  const container = { mounts: [{ type: "VOLUME", source: "data", target: "/data" }] };
  const stateless = aService({ id: "stateless", spec: { annotations: { name: "proxy" } } });
  const api = new ControlCaller().add(
    "service",
    aService({ spec: { task: { container } } }),
    stateless,
  );
  if (isEnabled) api.change((tx) => putKit(tx, { RESTIC_REPOSITORY: "/backups" }, 1));
  const request = getCodec("RestoreBackupRequest").create({ serviceId: "service-1", ...init });
  const outcome = api.write((tx) => restoreBackup(request, tx, api.context));
  expect(outcome.message).toEqual(message && expect.stringContaining(message));
});

test("the refusal of a restore names the path that another service has inside the only directory", () => {
  const [db, inner] = ["/srv/db", "/srv/db/logs"].map((source, at) => {
    const annotations = { name: `s${at}`, labels: toPolicyLabels({ "backup-method": "live" }) };
    const container = { mounts: [{ type: "BIND", source, target: "/data" }] };
    return aService({ id: annotations.name, spec: { annotations, task: { container } } });
  });
  const api = new ControlCaller().add("service", db, inner);
  api.change((tx) => putKit(tx, { RESTIC_REPOSITORY: "/backups" }, 1));
  const request = getCodec("RestoreBackupRequest").create({ serviceId: db.id });
  expect(api.write((tx) => restoreBackup(request, tx, api.context)).message).toContain(
    "another service writes to /srv/db/logs inside it",
  );
});
