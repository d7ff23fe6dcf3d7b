import { failed, type Parsed, parsed } from "../../template/parsed.ts";
import { JsonScanner } from "./json-scanner.ts";
import type { JsonValue } from "./json-value.ts";

/**
 * Parses a request body the way the Docker daemon does, with the same error messages. An empty body parses as `null`,
 * which every reader here treats as no fields set.
 */
export function parseJson(text: string): Parsed<JsonValue> {
  if (text === "") return parsed(null);
  const scanner = new JsonScanner(text);
  if (scanner.isAtEnd()) return failed("invalid JSON: got EOF while reading request body");
  const result = scanner.readDocument();
  if (!result.ok) return failed(`invalid JSON: ${result.message}`);
  // Go's decoder treats a closing bracket after the document as the end of an enclosing value, not as extra content.
  return scanner.isAtEnd() || scanner.isAt("]") || scanner.isAt("}")
    ? result
    : failed("unexpected content after JSON");
}
