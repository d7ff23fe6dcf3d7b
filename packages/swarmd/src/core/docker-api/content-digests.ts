// Hides content digests. `swarmctl stack deploy` distinguishes versions of a secret or config by a keyed digest of the
// content, stored in a label and in the name. The key is the public cluster ID, so a client that sees a digest could
// use it to test guesses of the content.
import type { Annotations } from "@swarmkit/proto/types";
import { otherMarkers } from "@swarmkit/spec/labels";

const contentLabel = otherMarkers.content;
const placeholder = "xxxxxxxxxxxx";

/** Matches `STACK_NAME-DIGEST`, including names truncated before the underscore because the stack name is long. */
const versionName = /^(?=.*_|.{64}$)(.+-)[0-9a-f]{12}$/;

/** Replaces the digest of every versioned name in a name, path or message with a placeholder. */
export function hideDigests(text: string): string {
  // Without the lookbehind, a long run of hyphens in client input would take quadratic time.
  return text.replace(/(?<![\w.-])[\w.-]*\w/g, (word) =>
    word.replace(versionName, `$1${placeholder}`),
  );
}

export function withoutDigests(annotations: Annotations): Annotations {
  const { [contentLabel]: _, ...labels } = annotations.labels;
  return { ...annotations, name: hideDigests(annotations.name), labels };
}
