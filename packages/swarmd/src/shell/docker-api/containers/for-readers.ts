// What engines tell those who may only look.
import { hideDigests } from "../../../core/docker-api/content-digests.ts";
import { ApiProblem } from "../http/api-problem.ts";
import type { ApiCall } from "../http/route.ts";

/** Refuses what shows files or environments. */
export function closeToReaders({ isReadOnly, request }: ApiCall): void {
  if (!isReadOnly) return;
  const what = (request.url ?? "").replace(/\?.*$/s, "");
  throw new ApiProblem(
    403,
    `${what}: this may hold secrets, and the socket is for those who only look`,
  );
}

/** Drivers of volumes get passwords by their options. */
export function withoutOptions<Volume extends object>(
  volume: Volume,
  { isReadOnly }: ApiCall,
): Volume {
  return isReadOnly ? { ...volume, Options: null } : volume;
}

const pathFields: ReadonlySet<string> = new Set(["Source", "Destination", "Path"]);

/** Parses an engine's answer. The path of a mounted secret or config can hold the name of its version. */
export function parserFor({ isReadOnly }: ApiCall): <T>(text: string) => T {
  if (!isReadOnly) return JSON.parse;
  return (text) =>
    JSON.parse(text, (key, value: unknown) =>
      pathFields.has(key) && typeof value === "string" ? hideDigests(value) : value,
    );
}
