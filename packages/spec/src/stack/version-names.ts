// A later version of a config or secret has the name of the first version, with a digest of its data as a suffix.

/** A name has at most 64 characters, of which a version's suffix takes 13. */
export const versionPrefixLengthMax = 51;

export function withoutDigest(name: string): string {
  return name.replace(/-[0-9a-f]{12}$/, "");
}
