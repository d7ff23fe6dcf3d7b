// The subset of an HTTP/2 client (RFC 9113) that gRPC needs. Node's http2 module takes longer to load than a short
// command takes to run. A protocol error on any stream closes the whole connection.
import type { Duplex } from "node:stream";
import { FlowWindow, windowBytesMax } from "./flow-window.ts";
import { FrameWriter } from "./frame-writer.ts";
import { type Frame, FrameReader, flags, frameTypes, unpad } from "./frames.ts";
import { HeaderBlocks } from "./header-blocks.ts";
import { encodeHeaders } from "./headers.ts";
import { Http2Error } from "./http2-error.ts";
import { Http2Stream, type StreamLink } from "./http2-stream.ts";
import { readSettings, writeSettings } from "./settings.ts";

/** The receive window. Large lists would be slow with HTTP/2's default of 64 KiB. */
const windowBytes = 8 * 1024 * 1024;
/** The initial window size, until SETTINGS changes it. */
const firstWindowBytes = 65_535;

const preface = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n";
/** Clears the reserved high bit of stream IDs and window increments. */
const numberMask = 0x7fffffff;

interface Request {
  readonly headers: Readonly<Record<string, string>>;
  readonly stream: Http2Stream;
}

export class Http2Connection {
  /** Whether the connection uses TLS. */
  readonly isEncrypted: boolean;
  readonly #writer: FrameWriter;
  readonly #reader = new FrameReader();
  readonly #headerBlocks = new HeaderBlocks();
  readonly #window = new FlowWindow(windowBytes);
  readonly #streams = new Map<number, Http2Stream>();
  /** Requests queued behind the server's limit on concurrent streams. */
  readonly #waiting: Request[] = [];
  #streamsMax = Infinity;
  #lastId = -1;
  /** The connection's send window, and the initial send window of a new stream. */
  #outgoingBytes = firstWindowBytes;
  #outgoingStreamBytes = firstWindowBytes;
  #hasSettings = false;
  readonly #spoken = Promise.withResolvers<boolean>();
  readonly #closed = Promise.withResolvers<void>();
  /** The reason that the connection accepts no more requests. */
  #end: Http2Error | undefined;
  #isOver = false;
  #receivedBytes = 0;

  constructor(socket: Duplex) {
    this.isEncrypted = "encrypted" in socket;
    socket.on("data", (chunk: Buffer) => this.#receive(chunk));
    socket.on("error", (cause) => this.#fail(new Http2Error("NO_ERROR", cause.message, { cause })));
    for (const event of ["end", "close"]) {
      socket.once(event, () =>
        this.#fail(new Http2Error("NO_ERROR", "the peer closed the connection")),
      );
    }
    this.#writer = new FrameWriter(socket, preface);
    this.#writer.write(frameTypes.settings, {}, writeSettings(windowBytes));
    this.#writer.askFor(0, windowBytes - firstWindowBytes);
  }

  /** Resolves to true when the server's settings arrive, or to false if the connection closes first. */
  get hasSpoken(): Promise<boolean> {
    return this.#spoken.promise;
  }

  /** Resolves when the connection stops accepting requests. */
  get closed(): Promise<void> {
    return this.#closed.promise;
  }

  get receivedBytes(): number {
    return this.#receivedBytes;
  }

  get isClosed(): boolean {
    return this.#end !== undefined;
  }

  /** Starts a request once the server allows another stream. On a closed connection, reading the stream fails. */
  request(headers: Readonly<Record<string, string>>): Http2Stream {
    const stream = new Http2Stream(this.#link, windowBytes);
    if (this.#end === undefined) {
      this.#waiting.push({ headers, stream });
      this.#openStreams();
    } else {
      stream.fail(this.#end);
    }
    return stream;
  }

  /** Sends a PING without waiting for the acknowledgment. */
  ping(): void {
    this.#writer.write(frameTypes.ping, {}, Buffer.alloc(8));
  }

  destroy(): void {
    this.#fail(new Http2Error("NO_ERROR", "the connection was closed"));
  }

  readonly #link: StreamLink = {
    send: () => this.#send(),
    askFor: ({ id }, bytes) => this.#writer.askFor(id, bytes),
    abandon: (stream) => {
      const place = this.#waiting.findIndex((request) => request.stream === stream);
      if (place >= 0) this.#waiting.splice(place, 1);
      if (!this.#streams.has(stream.id)) return;
      this.#writer.cancel(stream.id);
      this.#forget(stream);
    },
  };

  #openStreams(): void {
    while (this.#streams.size < this.#streamsMax) {
      const request = this.#waiting.shift();
      if (request === undefined) return;
      const { headers, stream } = request;
      this.#lastId += 2;
      stream.id = this.#lastId;
      stream.outgoing.grow(this.#outgoingStreamBytes);
      this.#streams.set(stream.id, stream);
      const options = { flags: flags.endHeaders, streamId: stream.id };
      this.#writer.write(frameTypes.headers, options, encodeHeaders(headers));
      this.#send();
    }
  }

  /** Sends as much as flow control allows, round-robin with one frame per stream. */
  #send(): void {
    for (let hasSent = true; hasSent;) {
      hasSent = false;
      for (const stream of this.#streams.values()) {
        const piece = stream.outgoing.take(this.#outgoingBytes);
        if (piece === undefined) continue;
        const { bytes, isLast, done } = piece;
        hasSent = true;
        this.#outgoingBytes -= bytes.length;
        const options = { flags: isLast ? flags.endStream : 0, streamId: stream.id, done };
        this.#writer.write(frameTypes.data, options, bytes);
        if (stream.isOver) this.#forget(stream);
      }
    }
  }

  #forget(stream: Http2Stream): void {
    this.#streams.delete(stream.id);
    if (this.#end !== undefined && this.#streams.size === 0) this.#fail(this.#end);
    else this.#openStreams();
  }

  #receive(chunk: Buffer): void {
    this.#receivedBytes += chunk.length;
    try {
      for (const frame of this.#reader.push(chunk)) {
        if (this.#isOver) return;
        this.#handle(frame);
      }
    } catch (error) {
      if (!(error instanceof Http2Error)) throw error;
      this.#fail(error);
    }
  }

  #handle(frame: Frame): void {
    if (!this.#hasSettings && frame.type !== frameTypes.settings) {
      throw new Http2Error("PROTOCOL_ERROR", "the first frame is not SETTINGS");
    }
    if (this.#headerBlocks.isOpen && frame.type !== frameTypes.continuation) {
      throw new Http2Error("PROTOCOL_ERROR", "expected a CONTINUATION frame");
    }
    // Unknown frame types are ignored, as the RFC requires.
    this.#receivers.get(frame.type)?.(frame);
  }

  readonly #receivers = new Map<number, (frame: Frame) => void>([
    [frameTypes.data, (frame) => this.#receiveData(frame)],
    [frameTypes.headers, (frame) => this.#receiveHeaders(frame)],
    [frameTypes.continuation, (frame) => this.#receiveHeaders(frame)],
    [frameTypes.resetStream, (frame) => this.#receiveReset(frame)],
    [frameTypes.settings, (frame) => this.#receiveSettings(frame)],
    [frameTypes.ping, (frame) => this.#receivePing(frame)],
    [frameTypes.goAway, (frame) => this.#receiveGoAway(frame)],
    [frameTypes.windowUpdate, (frame) => this.#receiveWindow(frame)],
    [frameTypes.pushPromise, refusePush],
  ]);

  #receiveData(frame: Frame): void {
    const { streamId, payload, flags: bits } = frame;
    const stream = this.#find(streamId);
    // Release the connection window at once, so that an unread stream does not block the others.
    this.#window.take(payload.length);
    const more = this.#window.free(payload.length);
    if (more > 0) this.#writer.askFor(0, more);
    stream?.receiveData(unpad(frame), payload.length, (bits & flags.endStream) !== 0);
    if (stream?.isOver) this.#forget(stream);
  }

  #receiveHeaders(frame: Frame): void {
    const stream = this.#find(frame.streamId);
    // Decode the headers of canceled streams too, to keep the dynamic table in sync.
    const received = this.#headerBlocks.push(frame);
    if (received === undefined) return;
    stream?.receiveHeaders(received.headers, received.isLast);
    if (stream?.isOver) this.#forget(stream);
  }

  #receiveReset({ streamId, payload }: Frame): void {
    const stream = this.#find(streamId);
    const code = readNumber(payload, 0);
    stream?.fail(new Http2Error("NO_ERROR", `the server reset the stream (HTTP/2 error ${code})`));
    if (stream !== undefined) this.#forget(stream);
  }

  #receiveSettings({ flags: bits, payload }: Frame): void {
    if ((bits & flags.ack) !== 0) return;
    const settings = readSettings(payload);
    const { concurrentStreamsMax = this.#streamsMax, initialWindowBytes } = settings;
    this.#streamsMax = concurrentStreamsMax;
    if (initialWindowBytes !== undefined) {
      const more = initialWindowBytes - this.#outgoingStreamBytes;
      this.#outgoingStreamBytes = initialWindowBytes;
      for (const stream of this.#streams.values()) stream.outgoing.grow(more);
    }
    this.#writer.acknowledge(frameTypes.settings, Buffer.alloc(0));
    this.#hasSettings = true;
    this.#spoken.resolve(true);
    this.#openStreams();
    this.#send();
  }

  #receivePing({ type, flags: bits, payload }: Frame): void {
    if ((bits & flags.ack) === 0) this.#writer.acknowledge(type, payload);
  }

  /** The server finishes the streams that it has accepted. All others fail. */
  #receiveGoAway({ payload }: Frame): void {
    const lastId = readNumber(payload, 0) & numberMask;
    const code = readNumber(payload, 4);
    this.#end ??= new Http2Error(
      "NO_ERROR",
      `the server is closing the connection (HTTP/2 error ${code})`,
    );
    this.#closed.resolve();
    for (const { stream } of this.#waiting.splice(0)) stream.fail(this.#end);
    for (const stream of this.#streams.values()) {
      if (stream.id <= lastId) continue;
      stream.fail(this.#end);
      this.#streams.delete(stream.id);
    }
    if (this.#streams.size === 0) this.#fail(this.#end);
  }

  #receiveWindow({ streamId, payload }: Frame): void {
    const increment = readNumber(payload, 0) & numberMask;
    if (increment === 0) throw new Http2Error("PROTOCOL_ERROR", "the window increment is zero");
    if (streamId === 0) this.#outgoingBytes += increment;
    else this.#find(streamId)?.outgoing.grow(increment);
    if (this.#outgoingBytes > windowBytesMax) {
      throw new Http2Error("FLOW_CONTROL_ERROR", "the flow-control window is too large");
    }
    this.#send();
  }

  /** Returns undefined for a closed stream. Throws for a stream that was never opened. */
  #find(streamId: number): Http2Stream | undefined {
    if (streamId % 2 === 1 && streamId <= this.#lastId) return this.#streams.get(streamId);
    throw new Http2Error("PROTOCOL_ERROR", `unknown stream ${streamId}`);
  }

  #fail(error: Http2Error): void {
    if (this.#isOver) return;
    this.#isOver = true;
    this.#end ??= error;
    this.#spoken.resolve(false);
    this.#closed.resolve();
    for (const { stream } of this.#waiting.splice(0)) stream.fail(error);
    for (const stream of this.#streams.values()) stream.fail(error);
    this.#streams.clear();
    this.#writer.close(error.errorCode);
  }
}

function refusePush(): never {
  throw new Http2Error("PROTOCOL_ERROR", "server push is disabled");
}

function readNumber(payload: Buffer, at: number): number {
  if (payload.length >= at + 4) return payload.readUInt32BE(at);
  throw new Http2Error("FRAME_SIZE_ERROR", "a frame is too short");
}
