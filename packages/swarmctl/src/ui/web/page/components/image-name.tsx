import { withoutDigest } from "./text.tsx";

/** On one line. If it does not fit, the name is cut instead of the tag, which says what runs. */
export function ImageName({ image, note = "" }: { image: string; note?: string }) {
  const full = withoutDigest(image);
  const [, name = "", tag = ""] = /^(?:.*\/)?([^:@]*)(.*)$/.exec(full) ?? [];
  // Every build of a service has the same tag, so its digest is its version.
  return (
    <span className="image-name" title={full + note}>
      <span>{name}</span>
      <span>{tag.replace(/^:latest@/, "@") + note}</span>
    </span>
  );
}
