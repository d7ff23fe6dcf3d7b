// Restricts and redacts engine responses for read-only clients.
import { hideDigests } from "../../../core/docker-api/content-digests.ts";
import type { Filters } from "../../../core/docker-api/filters.ts";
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

/** An engine matches a container's mount paths with the `volume` filter, which would confirm a guessed digest. */
export function filtersFor({ isReadOnly }: ApiCall, filters: Filters): Filters {
  const volumes = filters.get("volume");
  if (!isReadOnly || volumes === undefined) return filters;
  const hidden = volumes.map((it) => (it.startsWith("/") ? hideDigests(it) : it));
  return new Map([...filters, ["volume", hidden]]);
}

/** The details of a log line can hold environment variables. */
export function logQueryFor({ isReadOnly, query }: ApiCall): URLSearchParams {
  return new URLSearchParams([...query].filter(([key]) => !isReadOnly || key !== "details"));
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
