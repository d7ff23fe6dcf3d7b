// Properties of every message's codec, with values made from the descriptor, and a second opinion
// from protobufjs' own codec on the same .proto files.
import { globSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import * as fc from "fast-check";
import protobuf from "protobufjs";
import { expect, test } from "vitest";
import { messageArbitrary } from "../../../test/lib/specs/random-message.ts";
import { messages } from "../gen/descriptor.ts";
import type { MessageName } from "../gen/types.ts";
import { type Codec, getCodec } from "./codec.ts";
import { enumNumbers } from "./enums.ts";
import { DecodeError } from "./errors.ts";
import type { PlainMessage } from "./message-defaults.ts";
import { type FieldLayout, getLayout } from "./message-layout.ts";

const names = Object.keys(messages) as MessageName[];

const small = { depthMax: 2 };
const RUNS_OF_EACH = 10;

const root = loadProtoFiles();

test("every message decodes to what was encoded", async () => {
  await forEveryMessage((codec, value) => {
    expect(codec.decode(codec.encode(value))).toEqual(value);
  });
});

test("unknown fields survive in every message", async () => {
  // Field 5000 as a number, 5001 as text, 5002 as a group.
  const unknown = new Uint8Array(Buffer.from("c0b80205cab8020178d3b8020801d4b802", "hex"));
  await forEveryMessage((codec, value) => {
    const decoded = codec.decode(codec.encode({ ...(value as object), $unknown: [unknown] }));
    const again = codec.decode(codec.encode({ ...(decoded as object) }));
    expect(again).toEqual({ ...(value as object), $unknown: [unknown] });
  });
});

test("protobufjs and our codec decode each other's bytes to the same values", async () => {
  await forEveryMessage((codec, value, name) => {
    const type = root.lookupType(getLayout(name).fullName);
    const reflected = toReflected(name, value as PlainMessage);
    const theirs = type.toObject(type.decode(codec.encode(value)), {
      longs: String,
      enums: Number,
      arrays: true,
      objects: true,
      oneofs: false,
    });
    expect(normalize(theirs)).toEqual(normalize(reflected));
    expect(codec.decode(type.encode(type.fromObject(reflected)).finish())).toEqual(value);
  });
});

test("arbitrary bytes decode to an encodable value, or are rejected", async () => {
  const bytes = fc.uint8Array({ maxLength: 64 });
  await fc.assert(
    fc.property(fc.constantFrom(...names), bytes, (name, input) => checkHostile(name, input)),
    { numRuns: 5_000 },
  );
});

test("corrupt messages decode to an encodable value, or are rejected", async () => {
  const damage = fc.record({ at: fc.nat(), byte: fc.nat(255), cut: fc.nat() });
  for (const name of ["Task", "Service", "RaftpbMessage", "StoreAction", "WatchRequest"] as const) {
    await fc.assert(
      fc.property(messageArbitrary(name, small), damage, (value, { at, byte, cut }) => {
        const input = getCodec(name).encode(value as never);
        if (input.length === 0) return;
        input[at % input.length] = byte;
        checkHostile(name, input.subarray(0, input.length - (cut % input.length)));
        checkHostile(name, input);
      }),
      { numRuns: 200 },
    );
  }
});

async function forEveryMessage(
  check: (codec: Codec<unknown>, value: unknown, name: MessageName) => void,
): Promise<void> {
  for (const name of names) {
    const codec: Codec<unknown> = getCodec(name);
    await fc.assert(
      fc.property(messageArbitrary(name, small), (value) => check(codec, value, name)),
      { numRuns: RUNS_OF_EACH },
    );
  }
}

function checkHostile(name: MessageName, input: Uint8Array): void {
  const codec: Codec<unknown> = getCodec(name);
  let value: unknown;
  try {
    value = codec.decode(input);
  } catch (error) {
    expect(error).toBeInstanceOf(DecodeError);
    return;
  }
  expect(codec.decode(codec.encode(value))).toEqual(value);
}

/** A message in the form that protobufjs' `fromObject` takes and `toObject` gives. */
function toReflected(name: string, message: PlainMessage): Record<string, unknown> {
  const reflected: Record<string, unknown> = {};
  for (const field of getLayout(name).fields) {
    const value = message[field.property];
    if (value === undefined) continue;
    const convert = (one: unknown): unknown => toReflectedValue(field, one);
    if (field.shape === "repeated") reflected[field.name] = (value as unknown[]).map(convert);
    else if (field.shape === "map") {
      const entries = Object.entries(value as PlainMessage);
      reflected[field.name] = Object.fromEntries(entries.map(([key, one]) => [key, convert(one)]));
    } else reflected[field.name] = convert(value);
  }
  return reflected;
}

function toReflectedValue(field: FieldLayout, value: unknown): unknown {
  if (field.kind === "message") return toReflected(field.type, value as PlainMessage);
  if (field.kind === "enum" && field.form === "plain") {
    const numbers: Readonly<Record<string, number>> =
      enumNumbers[field.type as keyof typeof enumNumbers];
    return numbers[value as string] ?? Number((value as string).slice(1));
  }
  return field.type === "int64" || field.type === "uint64" ? String(value) : value;
}

/** Zeros are absent in one form and present in the other; bytes are Buffers in one of them. */
function normalize(value: unknown): unknown {
  if (value instanceof Uint8Array) return Buffer.from(value).toString("hex");
  if (Array.isArray(value)) return value.map(normalize);
  if (typeof value !== "object" || value === null) return value;
  const isZero = (one: unknown): boolean => one === 0 || one === "" || one === false || one === "0";
  const entries = Object.entries(value).map(([key, one]) => [key, normalize(one)] as const);
  return Object.fromEntries(entries.filter(([, one]) => !isZero(one)));
}

function loadProtoFiles(): protobuf.Root {
  const dir = fileURLToPath(new URL("../proto", import.meta.url));
  const loaded = new protobuf.Root();
  loaded.resolvePath = (_origin, target) => {
    if (target === "google/protobuf/descriptor.proto") {
      return fileURLToPath(import.meta.resolve("protobufjs/google/protobuf/descriptor.proto"));
    }
    return target.startsWith("google/") ? target : join(dir, target);
  };
  return loaded.loadSync(globSync("**/*.proto", { cwd: dir }), { keepCase: true });
}
