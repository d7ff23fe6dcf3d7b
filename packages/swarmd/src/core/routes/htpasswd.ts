// Reads the users of a route from a secret in the format of htpasswd. Errors never quote the secret.
import { decodeUtf8 } from "@swarmkit/spec/template";
import { type Outcome, refuse, succeed } from "../lib/outcome.ts";

const bytesMax = 64 * 1024;
const namePattern = /^[\p{L}\p{M}\p{N}._@+-]{1,255}$/u;
/** The hashes that Traefik can check: bcrypt, MD5 and SHA-1. */
const hashPatterns = [
  /^\$2[abxy]\$\d\d\$[./A-Za-z0-9]{53}$/,
  /^\$(apr1|1)\$[./A-Za-z0-9]{1,8}\$[./A-Za-z0-9]{22}$/,
  /^\{SHA\}[A-Za-z0-9+/]{27}=$/,
];

/** Returns one `NAME:HASH` for each user. */
export function parseUsers(data: Uint8Array): Outcome<readonly string[]> {
  const invalid = (why: string): Outcome<never> => refuse("invalid-argument", why);
  if (data.length > bytesMax) return invalid(`it is larger than ${bytesMax} bytes`);
  const text = decodeUtf8(data);
  if (text === undefined || text.includes("\0")) return invalid("it is not UTF-8 text");
  const users: string[] = [];
  // Trimming also removes a byte order mark.
  for (const [index, line] of text
    .split(/\r\n?|\n/)
    .map((it) => it.trim())
    .entries()) {
    if (line === "" || line.startsWith("#")) continue;
    const problem = findUserProblem(line);
    if (problem !== undefined) return invalid(`line ${index + 1} ${problem}`);
    users.push(line);
  }
  return users.length > 0 ? succeed(users) : invalid("it has no users");
}

export function findUserProblem(line: string): string | undefined {
  const [name = "", hash] = line.split(/:(.*)/s);
  if (hash === undefined) return "is not NAME:HASH";
  if (!namePattern.test(name)) return "has a name with more than letters, digits and . _ @ + -";
  if (hashPatterns.some((pattern) => pattern.test(hash))) return undefined;
  return "has no bcrypt, MD5 or SHA-1 hash";
}
