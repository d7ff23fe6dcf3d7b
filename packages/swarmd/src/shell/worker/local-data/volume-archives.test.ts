import { expect, test } from "vitest";
import { restoreVolume } from "./volume-archives.ts";

function restore(query: string) {
  const staged: string[] = [];
  const volumes = {
    idShift: async () => "200000.200000",
    hasData: async () => true,
    stage: async (name) => `${name}.${staged.push(name)}`,
    sweepAfterMove: () => {},
  };
  return {
    staged,
    reply: restoreVolume({ volumes, name: "data", query: new URLSearchParams(query) }),
  };
}

test("a backup with other numeric owners is refused before anything is staged", async () => {
  const { reply, staged } = restore("archive&idShift=0.0");
  await expect(reply).rejects.toThrow("another userns-remap setting");
  expect(staged).toEqual([]);
});

test.each(["idShift=200000.200000", "idShift=", ""])(
  "a restore with %j goes ahead",
  async (query) => {
    const { reply, staged } = restore(query);
    await reply;
    expect(staged).toEqual(["data"]);
  },
);
