import { getCodec } from "@swarmkit/proto";
import { expect, test } from "vitest";
import { aTask } from "../../testing/builders.ts";
import { ComponentHarness } from "../../testing/component-harness.ts";
import { maskOutput } from "./mask-output.ts";

function mask(secretId: string, text: string) {
  const harness = new ComponentHarness([]);
  const secret = (id: string, spec: object) =>
    getCodec("Secret").create({ id, spec: { annotations: { name: id }, ...spec } });
  harness.create(
    "secret",
    secret("stored", { data: Buffer.from("hush-hush\n") }),
    secret("external", { driver: { name: "vault" } }),
  );
  const container = { env: ["A=key-{{.Task.ID}}"], secrets: [{ secretId }] };
  harness.create("task", aTask({ id: "t1", spec: { container } }));
  return maskOutput({ taskId: "t1", text }, harness.view);
}

test("secrets and expanded variables are masked", () => {
  expect(mask("stored", "a hush-hush\nb key-t1")).toEqual({
    ok: true,
    value: { text: "a ***\nb ***" },
  });
});

test.each(["external", "removed"])("the %s secret cannot be masked", (secretId) => {
  expect(mask(secretId, "text")).toMatchObject({ ok: false, code: "failed-precondition" });
});
