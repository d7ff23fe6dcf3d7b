import type { Http2Stream } from "node:http2";

/**
 * Resets a stream, which must have an error listener. Never use `close` alone: Node.js may postpone the reset, and
 * loses it if the last write finishes the stream first. It then buffers empty frames in an endless loop, until memory
 * runs out. `destroy` submits the postponed reset at once.
 *
 * Both wait until the session has parsed its input. Node.js 26 aborts if a stream that awaits trailers is canceled and
 * destroyed before that.
 */
export function resetStream(stream: Http2Stream, code: number): void {
  setImmediate(() => {
    stream.close(code);
    stream.destroy();
  });
}
