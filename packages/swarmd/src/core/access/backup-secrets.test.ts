import { getCodec } from "@swarmkit/proto";
import { expect, test } from "vitest";
import { ControlCaller } from "../../testing/control-caller.ts";
import { ensureDefaults, putKit } from "../backups/repository.ts";
import { toWatchMessage } from "../watch/watch-message.ts";

const location = "rest:https://anna:hunter2@example.test/";
const api = new ControlCaller();
api.change((tx) => {
  const defaults = ensureDefaults(tx, location, "hunter2");
  putKit(tx, { RESTIC_REPOSITORY: location, ...defaults }, 1);
});
const secrets = api.store.view().find("secret", { by: "all" });

test("the kit and the password cannot be read, listed or removed as secrets", () => {
  expect(secrets.map(({ id }) => id).sort()).toEqual(["backup/kit", "backup/password"]);
  for (const { id: secretId } of secrets) {
    expect(api.call("GetSecret", { secretId })).toMatchObject({ code: "not-found" });
    expect(api.call("RemoveSecret", { secretId })).toMatchObject({ code: "not-found" });
  }
  for (const filters of [undefined, { namePrefixes: ["backup/"] }])
    expect(api.resultOf("ListSecrets", { filters }).secrets).toEqual([]);
});

test("a watch omits them", () => {
  const watch = (objects: typeof secrets) =>
    toWatchMessage(
      { index: 1, events: objects.map((object) => ({ table: "secret", kind: "create", object })) },
      { filter: () => true, includeOldObject: true },
    );
  expect(watch(secrets)).toBeUndefined();
  expect(watch([getCodec("Secret").create({ id: "user" })])).toBeDefined();
});

test("the repository's record, which a viewer can read, has no password", () => {
  const { resources } = api.resultOf("ListResources", {});
  expect(resources[0]?.annotations.labels["location"]).toBe("rest:https://anna:***@example.test/");
  expect(JSON.stringify(resources)).not.toContain("hunter2");
});
