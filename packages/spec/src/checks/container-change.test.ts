import { getCodec } from "@swarmkit/proto";
import type { DeepPartial, Mount, ServiceSpec } from "@swarmkit/proto/types";
import { expect, test } from "vitest";
import { checkContainerChange } from "./container-change.ts";

function withContainer(container: {
  readonly hostname?: string;
  readonly mounts?: readonly DeepPartial<Mount>[];
}): ServiceSpec {
  return getCodec("ServiceSpec").create({
    task: { container: { image: "busybox", ...container } },
  });
}

const toTarget = (target: string, type: Mount["type"] = "BIND"): ServiceSpec =>
  withContainer({ mounts: [{ type, source: "/srv", target }] });

test.each([
  ["/data:ro", /"\/data:ro": it contains a colon; options/],
  ["/data:rw,z", /contains a colon/],
  ["data", /must be an absolute path/],
  ["./data", /must be an absolute path/],
  ["", /must be an absolute path/],
  ["/{{.Task.Slot}}:ro", /contains a colon/],
])("a mount at %j is refused", (target, message) => {
  const refusal = checkContainerChange(toTarget(target), undefined);
  expect(refusal).toMatchObject({ ok: false, code: "invalid-argument" });
  expect(refusal?.message).toMatch(message);
});

test.each([
  ["/data", "VOLUME"],
  ["/with space/ä", "TMPFS"],
  ['/{{index .Service.Labels "a:b"}}', "BIND"],
  ["{{.Service.Name}}", "BIND"],
  ["C:\\data", "BIND"],
  ["\\\\.\\pipe\\docker", "NPIPE"],
] as const)("a mount at %s is accepted", (target, type) => {
  expect(checkContainerChange(toTarget(target, type), undefined)).toBeUndefined();
});

test("a host name is as long as Linux takes, counted in bytes, unless it is a template", () => {
  const check = (hostname: string): string | undefined =>
    checkContainerChange(withContainer({ hostname }), undefined)?.message;
  expect(check("a".repeat(64))).toBeUndefined();
  expect(check(`{{.Service.Name}}${"a".repeat(64)}`)).toBeUndefined();
  const fault = "ContainerSpec: the hostname is 70 characters long, but Linux allows at most 64";
  expect([check("a".repeat(70)), check("ä".repeat(35))]).toEqual([fault, fault]);
});

test("what a service has had before may stay", () => {
  const before = withContainer({ hostname: "a".repeat(70), mounts: [{ target: "/data:ro" }] });
  expect(checkContainerChange(before, before)).toBeUndefined();
  const more = withContainer({ mounts: [{ target: "/data:ro" }, { target: "/logs:ro" }] });
  expect(checkContainerChange(more, before)?.message).toContain("/logs:ro");
});
