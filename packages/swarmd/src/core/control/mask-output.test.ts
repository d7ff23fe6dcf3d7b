import { getCodec } from "@swarmkit/proto";
import { serviceMarkers } from "@swarmkit/spec/labels";
import { expect, test } from "vitest";
import { aTask } from "../../testing/builders.ts";
import { ComponentHarness } from "../../testing/component-harness.ts";
import { maskOutput } from "./mask-output.ts";

function mask(secretId: string, text: string, serviceId = "") {
  const harness = new ComponentHarness([]);
  const secret = (id: string, spec: object) =>
    getCodec("Secret").create({ id, spec: { annotations: { name: id }, ...spec } });
  harness.create(
    "secret",
    secret("stored", { data: Buffer.from("hush-hush\n") }),
    secret("stored-0123456789ab", { data: Buffer.from("second") }),
    secret("stored-ba9876543210", { data: Buffer.from("third") }),
    secret("stored-elsewhere", { data: Buffer.from("unrelated") }),
    secret("replaced", { data: Buffer.from("former") }),
    secret("external", { driver: { name: "vault" } }),
  );
  const container = { env: ["A=key-{{.Task.ID}}"], secrets: [{ secretId, secretName: secretId }] };
  const previousSpec = { task: { container: { secrets: [{ secretId: "replaced" }] } } };
  const hook = { annotations: { name: "hook", labels: { [serviceMarkers.runOf]: "web" } } };
  harness.create(
    "service",
    getCodec("Service").create({ id: "web", spec: { annotations: { name: "web" } }, previousSpec }),
    getCodec("Service").create({ id: "hook", spec: hook }),
  );
  harness.create("task", aTask({ id: "t1", serviceId, spec: { container } }));
  return maskOutput({ taskId: "t1", text }, harness.view);
}

test("secrets and expanded variables are masked", () => {
  expect(mask("stored", "a hush-hush\nb key-t1")).toEqual({
    ok: true,
    value: { text: "a ***\nb ***" },
  });
});

test.each(["stored", "stored-0123456789ab"])("every version of %s is masked", (secretId) => {
  expect(mask(secretId, "hush-hush, second, third, unrelated, former")).toMatchObject({
    value: { text: "***, ***, ***, unrelated, former" },
  });
});

test.each(["web", "hook"])("a secret that the last update replaced is masked for %s", (id) => {
  expect(mask("stored", "former", id)).toMatchObject({ value: { text: "***" } });
});

test.each(["external", "removed"])("the %s secret cannot be masked", (secretId) => {
  expect(mask(secretId, "text")).toMatchObject({ ok: false, code: "failed-precondition" });
});
