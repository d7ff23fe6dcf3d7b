import { expect, test } from "vitest";
import { aVolume } from "../../../testing/builders.ts";
import { performVolumeCall } from "./volume-calls.ts";

test.each([true, false])(
  "a plugin is called only if a quorum confirms the leader: %s",
  async (ok) => {
    let isCalled = false;
    const find = () => {
      isCalled = true;
      throw new Error("no such plugin");
    };
    const options = {
      log: { info() {}, warn() {} },
      storagePlugins: new Proxy({}, { get: () => find }),
      store: { readFresh: async () => ({ ok, message: "not the leader" }) },
    };
    const call = { job: { kind: "create", nodeId: "" }, volume: aVolume(), secrets: new Map() };
    const { message } = await performVolumeCall(options, call, new AbortController().signal);
    expect(isCalled).toBe(ok);
    expect(message).toContain(ok ? "no such plugin" : "not the leader");
  },
);
