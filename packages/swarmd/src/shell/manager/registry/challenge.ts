// Parses a registry's authentication challenges (RFC 9110, 11.6.1).

export interface Challenge {
  /** Lowercase. */
  readonly scheme: string;
  readonly parameters: ReadonlyMap<string, string>;
}

/** Matches a scheme, or a parameter with a quoted or unquoted value. */
const partPattern = /([!#$%&'*+.^_`|~\w-]+)(?:\s*=\s*(?:"((?:[^"\\]|\\.)*)"|([^\s,"]*)))?/g;

/** Parses the challenges of a WWW-Authenticate header, in order. */
export function parseChallenges(header: string): readonly Challenge[] {
  const challenges: { scheme: string; parameters: Map<string, string> }[] = [];
  for (const [, name = "", quoted, plain] of header.matchAll(partPattern)) {
    const value = quoted?.replace(/\\(.)/g, "$1") ?? plain;
    if (value === undefined) challenges.push({ scheme: name.toLowerCase(), parameters: new Map() });
    else challenges.at(-1)?.parameters.set(name.toLowerCase(), value);
  }
  return challenges;
}
