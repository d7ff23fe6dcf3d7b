/**
 * Thrown by `encode` for an out-of-range number, an unknown enum name or a wrong type. This is always a bug in the
 * caller. The message names the field but omits strings and bytes, which may be secret.
 */
export class EncodeError extends RangeError {
  override readonly name = "EncodeError";
  readonly code = "wire-encode-invalid";
  /** For example `Task.slot`. */
  readonly field: string;

  constructor(field: string, wanted: string, value: unknown) {
    super(`cannot encode ${field}: expected ${wanted}, got ${describe(value)}`);
    this.field = field;
  }
}

/**
 * Thrown by `decode` for input that is truncated, malformed or contains an unrepresentable value. Input comes from
 * peers and files, so callers must handle this error.
 */
export class DecodeError extends Error {
  override readonly name = "DecodeError";
  readonly code = "wire-decode-invalid";
  /** The message name, or `Message.field` if the field is known. */
  readonly place: string;

  constructor(place: string, problem: string, options?: ErrorOptions) {
    super(`cannot decode ${place}: ${problem}`, options);
    this.place = place;
  }
}

/** Thrown for a malformed HTTP/2 header block, which makes the connection unusable. */
export class HpackError extends Error {
  override readonly name = "HpackError";
}

/** Describes a value for an error message. Only numbers are shown, because strings and bytes may hold secrets. */
function describe(value: unknown): string {
  if (value === null) return "null";
  if (typeof value === "number") return String(value);
  if (Array.isArray(value)) return "an array";
  if (value === undefined) return "undefined";
  if (value instanceof Uint8Array) return "bytes";
  if (typeof value === "string") return "an invalid string";
  return `a ${typeof value}`;
}
