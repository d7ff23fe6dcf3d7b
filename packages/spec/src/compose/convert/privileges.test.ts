import { describe, expect, test } from "vitest";
import { convertService } from "../testing/convert-text.ts";

describe("security_opt", () => {
  test.each([
    ["no-new-privileges", { noNewPrivileges: true }],
    ["no-new-privileges:true", { noNewPrivileges: true }],
    ["no-new-privileges=false", { noNewPrivileges: false }],
    ["seccomp=unconfined", { seccomp: { mode: "UNCONFINED" } }],
    ["apparmor:unconfined", { apparmor: { mode: "DISABLED" } }],
    ["label=disable", { selinuxContext: { disable: true } }],
    [
      "label=type:web_t', 'label:level:s0:c1",
      { selinuxContext: { type: "web_t", level: "s0:c1" } },
    ],
  ])("%s", (option, privileges) => {
    const { spec, messages, service } = convertService(`security_opt: ['${option}']`);
    expect(messages).toEqual([]);
    expect(spec.task?.container?.privileges).toEqual(privileges);
    expect(service?.seccompPath).toBeUndefined();
  });

  test("loads a seccomp profile from a file", () => {
    const { spec, service } = convertService("security_opt: ['seccomp:./rules.json']");
    expect(spec.task?.container?.privileges).toEqual({ seccomp: { mode: "CUSTOM" } });
    expect(service?.seccompPath).toBe("/shop/rules.json");
  });

  test.each(["apparmor=my-profile", "systempaths=unconfined", "no-new-privileges:maybe"])(
    "%s is unsupported in a swarm",
    (option) => {
      const { messages } = convertService(`security_opt: [label=disable, '${option}']`);
      expect(messages).toEqual([
        "unsupported: compose.yaml:4:35: services.web.security_opt cannot be used: " +
          `"${option}" is not supported for swarm tasks; remove it, or configure it on the nodes`,
      ]);
    },
  );
});

describe("capabilities", () => {
  test.each([
    ["cap_add: [net_admin, CAP_CHOWN, NET_ADMIN]", ["CAP_CHOWN", "CAP_NET_ADMIN"], []],
    ["cap_drop: [ALL, KILL]\ncap_add: [KILL]", ["CAP_KILL"], ["ALL"]],
    ["cap_drop: [KILL, CHOWN]\ncap_add: [KILL]", ["CAP_KILL"], ["CAP_CHOWN"]],
  ])("%s", (lines, capabilityAdd, capabilityDrop) => {
    const { spec, messages } = convertService(lines);
    expect(messages).toEqual([]);
    expect(spec.task?.container).toMatchObject({ capabilityAdd, capabilityDrop });
  });

  test("with unknown names are rejected", () => {
    expect(convertService("cap_add: [KILL, net-admin]").messages).toEqual([
      'error: compose.yaml:4:21: services.web.cap_add cannot be used: "net-admin" is not a valid capability name; ' +
        "use a capability such as NET_ADMIN",
    ]);
  });
});
