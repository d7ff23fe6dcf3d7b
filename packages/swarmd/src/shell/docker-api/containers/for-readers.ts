// Restricts and redacts engine responses for read-only clients.
import { hideDigests } from "../../../core/docker-api/content-digests.ts";
import { ApiProblem } from "../http/api-problem.ts";
import type { ApiCall } from "../http/route.ts";

/** Rejects a read-only client's request for an endpoint that exposes files or environment variables. */
export function closeToReaders({ isReadOnly, request }: ApiCall): void {
  if (!isReadOnly) return;
  const what = (request.url ?? "").replace(/\?.*$/s, "");
  throw new ApiProblem(
    403,
    `${what}: not allowed on the read-only socket, because the response may contain secrets`,
  );
}

/** Volume driver options can contain passwords. */
export function withoutOptions<Volume extends object>(
  volume: Volume,
  { isReadOnly }: ApiCall,
): Volume {
  return isReadOnly ? { ...volume, Options: null } : volume;
}

const pathFields: ReadonlySet<string> = new Set(["Source", "Destination", "Path"]);

/**
 * Returns the parser for engine responses. For read-only clients it redacts digests in secret and config mount paths.
 */
export function parserFor({ isReadOnly }: ApiCall): <T>(text: string) => T {
  if (!isReadOnly) return JSON.parse;
  return (text) =>
    JSON.parse(text, (key, value: unknown) =>
      pathFields.has(key) && typeof value === "string" ? hideDigests(value) : value,
    );
}
