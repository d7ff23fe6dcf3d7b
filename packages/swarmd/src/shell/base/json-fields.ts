// Reads JSON of unknown shape from other programs.

/**
 * Returns undefined unless the body is a JSON object or array. The parser's error is dropped because it could quote a
 * token.
 */
export function parseObject(body: Buffer | string): object | undefined {
  try {
    const value: unknown = JSON.parse(body.toString());
    return typeof value === "object" && value !== null ? value : undefined;
  } catch {
    return undefined;
  }
}

export function fieldOf(value: unknown, name: string): unknown {
  return typeof value === "object" && value !== null ? Reflect.get(value, name) : undefined;
}

/** Returns an empty string unless the field is a string. */
export function textOf(value: unknown, name: string): string {
  const field = fieldOf(value, name);
  return typeof field === "string" ? field : "";
}
