// JSON that survives a round trip. Go programs send 64-bit integers, such as an unlimited ulimit, and reject the
// rounded value that `JSON.parse` would produce.

/** Node has these functions, but TypeScript's library does not declare them yet. */
const { isRawJSON, rawJSON } = JSON as unknown as {
  readonly rawJSON: (text: string) => object;
  readonly isRawJSON: (value: unknown) => boolean;
};

/** Like `JSON.parse`, but an integer beyond 53 bits becomes an opaque value that `JSON.stringify` writes unchanged. */
export function parseExactJson<T>(text: string): T {
  return JSON.parse(text, (_, value: unknown, context?: { readonly source?: string }) =>
    Number.isInteger(value) && !Number.isSafeInteger(value) && context?.source !== undefined
      ? rawJSON(context.source)
      : value,
  );
}

export function isJsonNumber(value: unknown): boolean {
  return typeof value === "number" || isRawJSON(value);
}
