// `swarmctl stack deploy` tells versions of a secret or config apart by a digest of the content, in a label and in the
// name. Its key is the cluster id, which is public, so a client that sees a digest can check guesses of the content.
import type { Annotations } from "@swarmkit/proto/types";

const contentLabel = "swarmkit.ts.content";
const placeholder = "xxxxxxxxxxxx";

/** `STACK_NAME-DIGEST`, where a long stack name is cut off before its underscore. */
const versionName = /^(?=.*_|.{64}$)(.+-)[0-9a-f]{12}$/;

/** A name, path or message with a placeholder for the digest in each version's name. */
export function hideDigests(text: string): string {
  // Without the lookbehind, a client's long run of hyphens would take quadratic time.
  return text.replace(/(?<![\w.-])[\w.-]*\w/g, (word) =>
    word.replace(versionName, `$1${placeholder}`),
  );
}

export function withoutDigests(annotations: Annotations): Annotations {
  const { [contentLabel]: _, ...labels } = annotations.labels;
  return { ...annotations, name: hideDigests(annotations.name), labels };
}
