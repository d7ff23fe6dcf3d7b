import { getCodec } from "@swarmkit/proto";
import { joinMembers, mainRole } from "@swarmkit/spec/pods";
import { privilegedPolicy } from "@swarmkit/spec/policies";
import { expect, test } from "vitest";
import { isNetAdmin } from "./net-admin.ts";

const toSpec = (container: object) => getCodec("TaskSpec").create({ container });

test.each([
  [{ capabilityAdd: ["CAP_NET_RAW"] }, false],
  [{ capabilityAdd: ["CAP_CHOWN", "CAP_NET_ADMIN"] }, true],
  [{ capabilityAdd: ["net_admin"] }, true],
  [{ capabilityAdd: ["CAP_SYS_ADMIN"] }, true],
  [{ capabilityAdd: ["ALL"] }, true],
  [{ labels: { [privilegedPolicy.label]: "true" } }, true],
])("%j counts the same in a task and in any member of a pod", (container, expected) => {
  const spec = toSpec(container);
  expect(isNetAdmin({ spec })).toBe(expected);
  for (const kind of ["SIDECAR", "PRE_START", "POST_START"] as const) {
    const members = [
      { ...mainRole, spec: toSpec({}) },
      { ...mainRole, name: "other", kind, spec },
    ];
    expect(isNetAdmin({ spec: joinMembers(members) })).toBe(expected);
  }
});
