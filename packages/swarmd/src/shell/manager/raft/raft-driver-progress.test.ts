import { expect, test } from "vitest";
import { MemoryDisk } from "./testing/memory-disk.ts";
import { openLeader } from "./testing/recording-host.ts";
import type { WalFile } from "./wal/wal-files.ts";

/** Its durable writes wait at a gate. */
class GatedDisk extends MemoryDisk {
  gate: Promise<void> = Promise.resolve();

  override async open(path: string, options: { readonly create: boolean }): Promise<WalFile> {
    const file = await super.open(path, options);
    return {
      ...file,
      datasync: () => this.gate.then(() => file.datasync()),
      writeDurably: (bytes, offset) => this.gate.then(() => file.writeDurably(bytes, offset)),
    };
  }
}

test("a sole leader rests while idle, and ticks without progress until a hung write stalls it", async () => {
  const files = new GatedDisk();
  let ticked = (): void => undefined;
  const ticks = async (count: number): Promise<void> => {
    for (let left = count; left > 0; left -= 1) {
      await new Promise<void>((resolve) => {
        ticked = resolve;
      });
    }
  };
  const pace = { tickMs: 5, ticked: () => ticked() };
  const { driver, host } = await openLeader("/raft", { files, segmentBytes: 16_384, ...pace });
  await ticks(3);
  expect(driver.progress).toBeUndefined();
  const opened = Promise.withResolvers<void>();
  files.gate = opened.promise;
  driver.replica.propose(Buffer.from("a"));
  await ticks(3);
  const hanging = driver.progress;
  expect(hanging).toBeGreaterThan(0);
  await ticks(3);
  expect(driver.progress).toBe(hanging);
  await ticks(100);
  expect(driver.replica.isStalled).toBe(true);
  expect(driver.progress).toBeUndefined();
  opened.resolve();
  await host.until(() => host.applied.length === 1);
  await ticks(3);
  expect(driver.progress).toBeUndefined();
  await driver.stop();
});
