// A test client that sends randomly chosen malformed traffic to a manager's listeners.
import { once } from "node:events";
import {
  type ClientHttp2Session,
  type ClientHttp2Stream,
  connect as connectHttp2,
  constants,
  type OutgoingHttpHeaders,
} from "node:http2";
import { connect as connectPlain, type Socket } from "node:net";
import { connect as connectTls } from "node:tls";
import type { ServerIdentity } from "../../tls/server-identity.ts";
import type { Draw } from "./hostile-bytes.ts";

export interface Target {
  /** The port of the remote API on loopback. */
  readonly port: number;
  readonly socketPath: string;
  readonly rootPem: string;
  /** The identities to connect with; undefined means no certificate. */
  readonly identities: readonly (ServerIdentity | undefined)[];
}

/** Maximum number of concurrent calls on one connection. */
const callsMax = 12;
/** How long to wait for a response, in milliseconds. */
const timeoutMs = 200;

const preface = Buffer.from("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\x04\0\0\0\0\0", "latin1");
/** ":method POST, :scheme https, :path /, :authority a" (RFC 7541 §6). */
const requestHeaders = Buffer.from("\x83\x87\x84\x41\x01a", "latin1");

export class HostileCaller {
  readonly #target: Target;
  readonly #draw: Draw;

  constructor(target: Target, draw: Draw) {
    this.#target = target;
    this.#draw = draw;
  }

  /** Runs one random attack, closes its connections and returns its name. */
  async attack(): Promise<string> {
    const attacks = {
      calls: () => this.#makeCalls(),
      frames: () => this.#sendFrames(),
      garbage: () => this.#sendGarbage(),
    };
    const name = this.#draw.pick(["calls", "calls", "calls", "frames", "garbage"] as const);
    await attacks[name]();
    return name;
  }

  /** Makes calls with corrupt messages and headers, and cancels them at random points. */
  async #makeCalls(): Promise<void> {
    const socket = this.#connect();
    const session = connectHttp2("http://localhost", {
      createConnection: () => socket,
      maxSessionMemory: 1000,
    });
    session.on("error", () => undefined);
    const calls = Array.from({ length: 1 + this.#draw.below(callsMax) }, () => this.#call(session));
    await Promise.race([Promise.all(calls), pause(timeoutMs)]);
    session.destroy();
    socket.destroy();
    await closed(socket);
  }

  async #call(session: ClientHttp2Session): Promise<void> {
    const draw = this.#draw;
    const method = draw.method();
    const body = Array.from({ length: draw.below(4) }, () => draw.frame(draw.message(method)));
    let stream: ClientHttp2Stream;
    try {
      stream = session.request(this.#headers(method.path), { endStream: false });
    } catch {
      // The Node.js client refuses to send some invalid headers.
      return;
    }
    stream.on("error", () => undefined).resume();
    const cancelAt = draw.chance(0.5) ? draw.below(4) : Infinity;
    const cancel = (): void => stream.close(draw.pick([constants.NGHTTP2_CANCEL, 0, 1, 11]));
    if (cancelAt === 0) return cancel();
    if (cancelAt === 1) await new Promise(setImmediate);
    for (const frame of body) {
      const cut = draw.chance(0.2) ? draw.below(frame.length) : frame.length;
      stream.write(frame.subarray(0, cut));
    }
    if (cancelAt === 2) return cancel();
    if (draw.chance(0.8)) stream.end();
    if (cancelAt === 3) return void stream.once("response", cancel);
    await new Promise((resolve) => stream.once("close", resolve));
  }

  #headers(path: string): OutgoingHttpHeaders {
    const draw = this.#draw;
    const odd = (usual: string, ...others: readonly string[]): string =>
      draw.chance(0.85) ? usual : draw.pick(others);
    const headers: Record<string, string> = {
      ":method": odd("POST", "GET", "OPTIONS", "PRI"),
      ":path": odd(path, "/", "*", `${path}/`, "/a/b", `/${"x".repeat(5000)}`),
      "content-type": odd("application/grpc", "application/grpc+json", "text/plain", ""),
    };
    const extras: Readonly<Record<string, () => string>> = {
      "grpc-timeout": () => draw.pick(["0n", "1m", "-1S", "99999999H", "999999999S", "1x", ""]),
      "grpc-encoding": () => draw.pick(["gzip", "deflate", "identity", "snappy", ""]),
      "grpc-accept-encoding": () => draw.pick(["gzip", "", ",,,"]),
      "note-bin": () => draw.pick(["%%%", "AA", "A".repeat(10_000)]),
      redirect: () => draw.text().replace(/[^ -~]/g, "?"),
      forwarded_cert: () => "true",
      forwarded_cert_cn: () => draw.pick(["manager9", "__proto__", ""]),
      forwarded_cert_org: () => "x",
      forwarded_cert_ou: () => "swarm-manager",
      padding: () => "y".repeat(draw.below(60_000)),
    };
    for (const [name, make] of Object.entries(extras))
      if (draw.chance(0.15)) headers[name] = make();
    return headers;
  }

  /** Sends invalid HTTP/2 frames, sometimes as a flood. */
  async #sendFrames(): Promise<void> {
    const draw = this.#draw;
    const socket = this.#connect();
    const frames: Buffer[] = draw.chance(0.9) ? [preface] : [];
    const flood = draw.chance(0.3) ? draw.below(2000) : 0;
    const kind = draw.below(10);
    for (let count = 0; count < flood; count += 1) {
      const id = 2 * count + 1;
      // Sends requests that are canceled immediately, or repeats one frame.
      if (kind === 1) frames.push(frame(1, 0x4, id, requestHeaders), frame(3, 0, id, cancelCode));
      else frames.push(frame(kind, 0, kind === 6 || kind === 4 ? 0 : 1, Buffer.alloc(8)));
    }
    for (let count = draw.below(20); count > 0; count -= 1) {
      const payload = draw.chance(0.5) ? draw.damage(requestHeaders) : draw.bytes(draw.below(64));
      frames.push(frame(draw.below(12), draw.below(64), draw.below(6), payload));
    }
    socket.write(Buffer.concat(frames));
    await Promise.race([closed(socket), pause(draw.below(timeoutMs / 4))]);
    socket.destroy();
    await closed(socket);
  }

  /** Sends bytes that are not TLS, or that only start like TLS. */
  async #sendGarbage(): Promise<void> {
    const draw = this.#draw;
    const { port, socketPath } = this.#target;
    const socket = draw.chance(0.3) ? connectPlain(socketPath) : connectPlain(port, "127.0.0.1");
    socket.on("error", () => undefined).resume();
    const hello = Buffer.from("16030100c8010000c40303", "hex");
    const begin = draw.pick([hello, Buffer.from("GET / HTTP/1.1\r\n\r\n"), preface, Buffer.of()]);
    socket.write(Buffer.concat([begin, draw.bytes(draw.below(400))]));
    if (draw.chance(0.3)) socket.end();
    await Promise.race([closed(socket), pause(draw.below(timeoutMs / 4))]);
    socket.destroy();
    await closed(socket);
  }

  /** Connects to the TCP port with TLS, or to the control socket with or without TLS. */
  #connect(): Socket {
    const { port, socketPath, rootPem, identities } = this.#target;
    const draw = this.#draw;
    const where = draw.below(5);
    const identity = draw.pick(identities);
    const own = identity && { cert: identity.certificatePem, key: identity.keyPem };
    const tls = { ca: rootPem, servername: "swarm-manager", ALPNProtocols: ["h2"], ...own };
    const socket =
      where === 0
        ? connectPlain(socketPath)
        : where === 1
          ? connectTls({ socket: connectPlain(socketPath), rejectUnauthorized: false })
          : connectTls({ ...tls, port, host: "127.0.0.1" });
    return socket.on("error", () => undefined);
  }
}

const cancelCode = Buffer.from([0, 0, 0, 8]);

function frame(type: number, flags: number, id: number, payload: Buffer): Buffer {
  const header = Buffer.alloc(9);
  header.writeUIntBE(payload.length, 0, 3);
  header.writeUInt8(type, 3);
  header.writeUInt8(flags, 4);
  header.writeUInt32BE(id, 5);
  return Buffer.concat([header, payload]);
}

async function closed(socket: Socket): Promise<void> {
  if (!socket.closed) await once(socket, "close");
}

function pause(durationMs: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, durationMs));
}
