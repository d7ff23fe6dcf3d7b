import { expect, test } from "vitest";
import { DriftCheck, skippedChecksMax } from "./drift-check.ts";

class Host {
  state: string | undefined = "good";
  /** The state at the end of a repair. */
  repaired: string | undefined = "good";
  isComplete = true;
  readCount = 0;
  readonly check = new DriftCheck({
    readChecksum: async () => {
      this.readCount += 1;
      return this.state;
    },
    repair: async () => {
      this.state = this.repaired;
      return this.isComplete;
    },
  });

  /** Returns `R` for each check that repaired, and a dot for each other. */
  async run(count: number): Promise<string> {
    let results = "";
    while (results.length < count) results += (await this.check.run()) === "repaired" ? "R" : ".";
    return results;
  }
}

test("skips a limited number of repairs while nothing changes", async () => {
  expect(await new Host().run(skippedChecksMax + 4)).toBe(`RR${".".repeat(skippedChecksMax)}R.`);
});

test("repairs the same damage each time that it occurs", async () => {
  const host = new Host();
  await host.run(3);
  for (const _ of [1, 2, 3]) {
    host.state = "flushed";
    expect(await host.run(1)).toBe("R");
  }
  expect(await host.run(2)).toBe("R.");
});

test("does not accept damage that was done during a repair", async () => {
  const host = new Host();
  await host.run(1);
  host.repaired = "flushed";
  expect(await host.run(2)).toBe("RR");
});

test.each([{ isComplete: false }, { repaired: undefined }])(
  "keeps repairing with %o",
  async (fault) => {
    expect(await Object.assign(new Host(), fault).run(4)).toBe("RRRR");
  },
);

test("repairs once after the desired state has changed, even if the kernel looks the same", async () => {
  const host = new Host();
  await host.run(3);
  host.check.invalidate();
  expect(await host.run(3)).toBe("R..");
});

test("reads no checksums at the start, or while the desired state keeps changing", async () => {
  const host = new Host();
  const readCounts: number[] = [];
  for (let check = 0; check < 5; check += 1) {
    host.check.invalidate();
    host.readCount = 0;
    expect(await host.run(1)).toBe("R");
    readCounts.push(host.readCount);
  }
  expect(readCounts).toEqual([0, 2, 2, 0, 0]);
  expect(await host.run(2)).toBe("R.");
});
