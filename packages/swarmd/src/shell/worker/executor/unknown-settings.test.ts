import { getCodec } from "@swarmkit/proto";
import { expect, test } from "vitest";
import { hasUnknownSettings } from "./unknown-settings.ts";

/** Field 100 with the value 1, which no version of the protocol has. */
const laterField = [0xa0, 0x06, 0x01];

test("a field from a newer protocol version is detected at any depth", () => {
  const codec = getCodec("ContainerSpec");
  const mount = getCodec("Mount").decode(Uint8Array.from(laterField));
  const container = codec.create({ image: "web:1" });
  const later = codec.decode(Uint8Array.from([...codec.encode(container), ...laterField]));
  expect(hasUnknownSettings(later)).toBe(true);
  expect(hasUnknownSettings({ ...container, mounts: [mount] })).toBe(true);
});

test("a label may have any name", () => {
  const container = getCodec("ContainerSpec").create({ labels: { $unknown: "1" } });
  expect(hasUnknownSettings(container)).toBe(false);
});
