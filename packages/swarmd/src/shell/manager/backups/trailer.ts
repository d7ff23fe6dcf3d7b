// Tells a complete stream from one that was cut short. Its producer appends a random token and its own exit status.
import { randomBytes } from "node:crypto";
import { countBulkData } from "@swarmkit/proto/bulk-data";

const statusDigits = 3;
const reportBytesMax = 2000;

export class Trailer {
  readonly token: string = randomBytes(16).toString("hex");
  /** Undefined until the trailer has arrived. */
  status: number | undefined;
  /** The beginning of what follows the trailer. */
  report: Buffer = Buffer.alloc(0);

  get success(): string {
    return this.token + "0".repeat(statusDigits);
  }

  /** Yields the data before the trailer. It reads on to the end of the stream, which `arrived` may have to bring about. */
  async *strip(
    chunks: AsyncIterable<Uint8Array>,
    arrived?: () => void,
  ): AsyncGenerator<Uint8Array, void, undefined> {
    const { length } = this.success;
    let held = Buffer.alloc(0);
    for await (const chunk of chunks) {
      if (this.status !== undefined) {
        this.report = Buffer.concat([this.report, chunk]).subarray(0, reportBytesMax);
        continue;
      }
      countBulkData(chunk);
      const all = Buffer.concat([held, chunk]);
      const found = all.indexOf(this.token);
      const end = found >= 0 ? found : Math.max(0, all.length - length);
      held = all.subarray(end);
      if (end > 0) yield all.subarray(0, end);
      if (found < 0 || held.length < length) continue;
      this.status = Number(held.toString("latin1", this.token.length, length));
      this.report = held.subarray(length, length + reportBytesMax);
      arrived?.();
    }
  }
}
