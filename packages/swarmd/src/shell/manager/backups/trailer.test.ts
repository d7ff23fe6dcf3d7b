import * as fc from "fast-check";
import { expect, test } from "vitest";
import { Trailer } from "./trailer.ts";

async function* split(bytes: Buffer, sizes: readonly number[]) {
  for (let [at, index] = [0, 0]; at < bytes.length; index += 1) {
    const size = sizes[index % sizes.length] ?? 1;
    yield bytes.subarray(at, at + size);
    at += size;
  }
}

const sizes = fc.array(fc.integer({ min: 1, max: 100 }), { minLength: 1 });

test("yields exactly the data and the status, however the stream is split", async () => {
  const property = fc.property(
    fc.uint8Array({ maxLength: 300 }),
    fc.nat(255),
    fc.string(),
    sizes,
    async (data, status, late, lengths) => {
      const trailer = new Trailer();
      const all = Buffer.concat([
        data,
        Buffer.from(trailer.token + String(status).padStart(3, "0") + late),
      ]);
      const received = Buffer.concat(await Array.fromAsync(trailer.strip(split(all, lengths))));
      expect([received, trailer.status]).toEqual([Buffer.from(data), status]);
      expect(String(trailer.report)).toBe(late);
    },
  );
  await fc.assert(property, { seed: 63 });
});

test("has no status for a stream that is cut short anywhere", async () => {
  for (let missing = 1; missing <= 45; missing += 1) {
    const trailer = new Trailer();
    await Array.fromAsync(
      trailer.strip(split(Buffer.from(`0123456789${trailer.success}`).subarray(0, -missing), [7])),
    );
    expect(trailer.status).toBeUndefined();
  }
});
