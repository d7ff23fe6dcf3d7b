// Reads the part of Traefik's rule language that routes can express: hosts and path prefixes, with && and ||.

export interface RuleMatch {
  readonly host?: string;
  readonly path?: string;
}

/** Bounds the recursion, and the product of the alternatives. */
const tokensMax = 200;
const matchesMax = 100;

/** Returns the alternatives that the rule matches, or undefined if it is invalid or has another matcher. */
export function parseTraefikRule(rule: string): readonly RuleMatch[] | undefined {
  const tokens = rule.match(/`[^`]*`|"[^"\\]*"|\w+|&&|\|\||\S/g) ?? [];
  if (tokens.length > tokensMax) return undefined;
  const take = (token: string): boolean => tokens[0] === token && tokens.shift() !== undefined;

  function readAlternatives(): readonly RuleMatch[] | undefined {
    const left = readConditions();
    if (left === undefined || !take("||")) return left;
    const right = readAlternatives();
    return right && [...left, ...right];
  }

  function readConditions(): readonly RuleMatch[] | undefined {
    const left = take("(") ? readAlternatives() : readMatcher();
    if (left === undefined || !take(")")) return undefined;
    if (!take("&&")) return left;
    const right = readConditions();
    return right && intersect(left, right);
  }

  /** Traefik 2 accepts several values. */
  function readMatcher(): readonly RuleMatch[] | undefined {
    const name = tokens.shift()?.toLowerCase();
    if ((name !== "host" && name !== "pathprefix") || !take("(")) return undefined;
    const matches: RuleMatch[] = [];
    do {
      const value = /^([`"])(.+)\1$/.exec(tokens.shift() ?? "")?.[2];
      if (value === undefined) return undefined;
      matches.push(name === "host" ? { host: value } : { path: value });
    } while (take(","));
    return matches;
  }

  const matches = readAlternatives();
  return tokens.length === 0 ? matches : undefined;
}

function intersect(
  left: readonly RuleMatch[],
  right: readonly RuleMatch[],
): readonly RuleMatch[] | undefined {
  const hasBoth = (key: keyof RuleMatch): boolean =>
    [left, right].every((side) => side.some((match) => key in match));
  if (hasBoth("host") || hasBoth("path") || left.length * right.length > matchesMax)
    return undefined;
  return left.flatMap((one) => right.map((other) => ({ ...one, ...other })));
}
