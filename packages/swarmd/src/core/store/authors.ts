// Who made the changes of a Raft entry. Concurrent transactions share an entry, so each has its range of actions.
import type { AuthorSpan } from "@swarmkit/proto/types";
import type { Authors } from "./types.ts";

/** The maximum encoded size of a span without its name. */
const spanFramingBytesMax = 24;

/** An upper bound on what an author adds to an entry. */
export function authorBytes(author: string): number {
  return author === "" ? 0 : spanFramingBytesMax + 3 * author.length;
}

/** Consecutive transactions of one author share a span, so the entries of a swarm without users have only one. */
export function addAuthor(authors: Authors, span: AuthorSpan): Authors {
  if (span.author === "") return authors;
  const last = authors?.at(-1);
  if (authors === undefined || last === undefined) return [span];
  return last.author === span.author && last.end === span.start
    ? authors.with(-1, { start: last.start, end: span.end, author: span.author })
    : [...authors, span];
}

export function findAuthor(authors: Authors, position: number): string {
  return authors?.find(({ start, end }) => start <= position && position < end)?.author ?? "";
}
