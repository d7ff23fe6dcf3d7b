// Tells a complete stream from one that was cut short. Its producer appends a random token and its own exit status.
import { randomBytes } from "node:crypto";
import { countBulkData } from "@swarmkit/proto/bulk-data";

const statusDigits = 3;

export class Trailer {
  readonly token: string = randomBytes(16).toString("hex");
  /** Undefined until the trailer has arrived. */
  status: number | undefined;

  get success(): string {
    return this.token + "0".repeat(statusDigits);
  }

  /** Yields the data before the trailer, and stops there. */
  async *strip(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array, void, undefined> {
    const { length } = this.success;
    let held = Buffer.alloc(0);
    for await (const chunk of chunks) {
      countBulkData(chunk);
      const all = Buffer.concat([held, chunk]);
      held = all.subarray(-length);
      if (all.length > length) yield all.subarray(0, -length);
      const text = held.toString("latin1");
      if (held.length < length || !text.startsWith(this.token)) continue;
      this.status = Number(text.slice(-statusDigits));
      return;
    }
  }
}
