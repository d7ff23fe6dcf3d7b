// Generates malicious or malformed input from a seed.
import { gzipSync } from "node:zlib";
import { getCodec, type Method, services } from "@swarmkit/proto";
import type { Prng } from "../../../core/lib/prng.ts";

const methods: readonly Method[] = Object.values(services).flatMap((service) =>
  Object.values<Method>(service),
);

/** A deterministic generator: the same seed produces the same values. */
export class Draw {
  readonly #prng: Prng;

  constructor(prng: Prng) {
    this.#prng = prng;
  }

  below(limit: number): number {
    return Math.floor(this.#prng() * limit);
  }

  chance(probability: number): boolean {
    return this.#prng() < probability;
  }

  pick<T>(items: readonly T[]): T {
    return items[this.below(items.length)] as T;
  }

  bytes(length: number): Buffer {
    const bytes = Buffer.allocUnsafe(length);
    for (let index = 0; index < length; index += 1) bytes[index] = this.below(256);
    return bytes;
  }

  method(): Method {
    return this.pick(methods);
  }

  /** Returns an encoded request, usually with a few bytes changed, repeated or removed. */
  message(method: Method): Buffer {
    const draw = this.below(6);
    if (draw === 0) return this.bytes(this.below(200));
    if (draw === 1) return nested.subarray(this.below(nested.length));
    const codec = getCodec(method.request);
    const request = fill(codec.create(), () => this.text());
    const bytes = Buffer.from(codec.encode(request as never));
    return draw === 2 ? bytes : this.damage(bytes);
  }

  damage(bytes: Buffer): Buffer {
    let damaged = Buffer.from(bytes);
    for (let count = 1 + this.below(4); count > 0; count -= 1) {
      const at = this.below(damaged.length + 1);
      const [head, tail] = [damaged.subarray(0, at), damaged.subarray(at)];
      const change = this.below(4);
      if (change === 0) damaged = Buffer.concat([head, this.bytes(1 + this.below(8)), tail]);
      else if (change === 1) damaged = Buffer.concat([head, tail.subarray(1 + this.below(8))]);
      else if (change === 2) damaged = Buffer.concat([head, head.subarray(-16), tail]);
      else if (damaged.length > 0) damaged[this.below(damaged.length)] = this.below(256);
    }
    return damaged;
  }

  text(): string {
    const length = this.below(12);
    return this.pick([
      "",
      "default",
      "../../etc/passwd",
      "\u0000",
      "\ud83d",
      "%s%n",
      "__proto__",
      "constructor",
      "é".repeat(length * 100),
      this.bytes(length).toString("latin1"),
    ]);
  }

  /** Wraps a message in a gRPC frame, which may be invalid. */
  frame(message: Buffer): Buffer {
    const draw = this.below(10);
    // Sets the compression flag on compressed data, uncompressed data or a decompression bomb.
    if (draw === 0) return frameOf(1, gzipSync(message));
    if (draw === 1) return frameOf(1, message);
    if (draw === 2) return frameOf(1, bomb);
    // Declares a wrong length.
    if (draw === 3) return frameOf(0, message, this.pick([0, 1, 5_000_000, 0xffff_ffff]));
    return frameOf(0, message);
  }
}

/** 64 MiB of zeros. */
const bomb = gzipSync(Buffer.alloc(64 * 1024 * 1024));

function frameOf(flag: number, message: Buffer, length: number = message.length): Buffer {
  const header = Buffer.alloc(5);
  header[0] = flag;
  header.writeUInt32BE(length, 1);
  return Buffer.concat([header, message]);
}

/** A message nested ten thousand levels deep in field 1. */
const nested = nest(10_000);

function nest(depth: number): Buffer {
  const parts: Buffer[] = [];
  let length = 0;
  for (let level = 0; level < depth; level += 1) {
    const head = [0x0a];
    for (let rest = length; ; rest >>>= 7) {
      head.push(rest > 0x7f ? (rest & 0x7f) | 0x80 : rest);
      if (rest <= 0x7f) break;
    }
    parts.push(Buffer.from(head));
    length += head.length;
  }
  return Buffer.concat(parts.reverse());
}

/** Returns a copy of the value with every empty string replaced. */
function fill(value: unknown, text: () => string): unknown {
  if (value === "") return text();
  if (typeof value !== "object" || value === null || value instanceof Uint8Array) return value;
  if (Array.isArray(value)) return value;
  return Object.fromEntries(Object.entries(value).map(([key, part]) => [key, fill(part, text)]));
}
