// Times, counts, and links to objects.
import { useSyncExternalStore } from "react";
import { formatRelative } from "../../../../format/time.ts";
import { useMirror } from "../data/live.ts";
import { href } from "../location.ts";

const dateFormat = new Intl.DateTimeFormat(undefined, { dateStyle: "medium", timeStyle: "medium" });
const numberFormat = new Intl.NumberFormat("en");
/** A shorter stack name leaves room for the rest, even on a phone. */
const prefixMax = 8;

// One timer serves all relative times, so that they change in the same frame.
const listeners = new Set<() => void>();
setInterval(() => {
  for (const listener of listeners) listener();
}, 1000);

function subscribe(listener: () => void): () => void {
  listeners.add(listener);
  return () => listeners.delete(listener);
}

export function Time({ at }: { at: number }) {
  const text = useSyncExternalStore(subscribe, () => formatRelative(at, Date.now()));
  return at === 0 ? "–" : <time title={formatDate(at)}>{text}</time>;
}

export function formatDate(at: number): string {
  return dateFormat.format(at);
}

export function plural(count: number, noun: string): string {
  return `${numberFormat.format(count)} ${noun}${count === 1 ? "" : "s"}`;
}

export function withoutDigest(image: string): string {
  return image.replace(/@sha256:.*/, "");
}

/** On one line. If it does not fit, `start` is cut before `end`. */
function Shortened({ start, end, title }: Readonly<Record<"start" | "end" | "title", string>>) {
  return (
    <span className="shortened" title={title}>
      <span>{start}</span>
      <span>{end}</span>
    </span>
  );
}

/** Keeps the tag in view, which says what runs. */
export function ImageName({ image, note = "" }: { image: string; note?: string }) {
  const full = withoutDigest(image);
  const [, name = "", tag = ""] = /^(?:.*\/)?([^:@]*)(.*)$/.exec(full) ?? [];
  // Every build of a service has the same tag, so its digest is its version.
  return <Shortened start={name} end={tag.replace(/^:latest@/, "@") + note} title={full + note} />;
}

/** For a table's cell. The names in a stack share their start, so cutting the end would make them all look alike. */
export function CellName({ name }: { name: string }) {
  const at = name.indexOf("_");
  if (at < prefixMax) return <span title={name}>{name}</span>;
  return <Shortened start={name.slice(0, at)} end={name.slice(at)} title={name} />;
}

export function NameLink({
  to,
  row,
}: {
  to: string;
  row: { readonly id: string; readonly name: string };
}) {
  return (
    <a className="name" href={href(to, row.id)} aria-label={row.name}>
      <CellName name={row.name} />
    </a>
  );
}

/** Links to an object that may have been removed. */
export function Reference({
  to,
  id,
  fallback = id,
}: {
  to: "services" | "nodes" | "tasks";
  id: string;
  fallback?: string;
}) {
  const name = useMirror((mirror) => mirror[to].rows.get(id)?.name);
  return name === undefined ? fallback || "–" : <a href={href(to, id)}>{name}</a>;
}
