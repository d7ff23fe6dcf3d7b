// Bounds the memory of bulk transfers. Each chunk leaves several buffers behind, but V8 schedules its collections by the
// size of the JavaScript heap, which barely grows. It would let more than 100 MiB of dead buffers pile up.
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";

/** With twice as much, the dead buffers exceed the headroom of a small heap, and V8 runs full collections continuously. */
const bytesPerCollection = 2 * 1024 * 1024;

let uncollectedBytes = 0;
let collect: ((options: { readonly type: "minor" }) => void) | undefined;

/** Collects the young generation at intervals, which takes about a millisecond. */
export function countBulkData({ length }: Uint8Array): void {
  uncollectedBytes += length;
  if (uncollectedBytes < bytesPerCollection) return;
  uncollectedBytes = 0;
  if (collect === undefined) {
    setFlagsFromString("--expose-gc");
    collect = runInNewContext("gc");
  }
  collect?.({ type: "minor" });
}
