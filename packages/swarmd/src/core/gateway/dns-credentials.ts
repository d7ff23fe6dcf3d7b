// Parses the credentials of a DNS provider. No error quotes them.
import { type Outcome, type Refusal, refuse, succeed } from "../lib/outcome.ts";

/** Environment variables. For nsupdate, the TSIG key's `name`, `algorithm` and `secret`. */
export type DnsCredentials = Readonly<Record<string, string>>;

const lengthMax = 16 * 1024;

export function parseCredentials(provider: string, text: string): Outcome<DnsCredentials> {
  if (text.length > lengthMax)
    return invalid("they are larger than 16 KiB", "keep only what the provider needs");
  const isLexicon = provider.startsWith("lexicon:");
  if (text === "" && (isLexicon || provider === "nsupdate"))
    return refuse("invalid-argument", `${provider} needs credentials; add --dns-credentials FILE`);
  if (provider === "nsupdate") return parseKey(text);
  return parseVariables(text, isLexicon ? "LEXICON_" : "DNS_");
}

/** Reads BIND's `key` statement. The characters that it accepts cannot end a command of nsupdate. */
function parseKey(text: string): Outcome<DnsCredentials> {
  // A secret in Base64 can contain `//`, so strings are matched before comments.
  const tokens = (text.match(/"[^"]*"|(?:#|\/\/).*|\/\*[\s\S]*?(?:\*\/|$)|[{};]|[^\s{};"]+/g) ?? [])
    .filter((token) => !/^(?:#|\/[/*])/.test(token))
    .map((token) => token.replaceAll('"', ""));
  const statement = /^key ([\w.-]+) \{ (?:(?:algorithm [\w.-]+|secret [\w+/=]+) ; ){2}\}(?: ;)?$/;
  const line = tokens.join(" ");
  const [name, algorithm, secret] = [statement, /[{;] algorithm (\S+)/, /[{;] secret (\S+)/].map(
    (pattern) => pattern.exec(line)?.[1],
  );
  return name && algorithm && secret
    ? succeed({ name, algorithm, secret })
    : invalid("they are not one TSIG key", "use the output of tsig-keygen");
}

/** The prefix keeps out the variables that change how a program is loaded, such as PATH and LD_PRELOAD. */
function parseVariables(text: string, prefix: string): Outcome<DnsCredentials> {
  const variables: Record<string, string> = {};
  for (const [index, raw] of text.split(/\r\n?|\n/).entries()) {
    const line = raw.trim();
    if (line === "" || line.startsWith("#")) continue;
    const [, name = "", value = ""] = /^(?:export )?([A-Z\d_]+) *=([^\0]*)$/.exec(line) ?? [];
    if (!name.startsWith(prefix)) {
      const remedy = `use NAME=VALUE, with an uppercase name that starts with ${prefix}`;
      return invalid(`line ${index + 1} is not a variable of the provider`, remedy);
    }
    variables[name] = value.trim().replace(/^(["'])(.*)\1$/, "$2");
  }
  return succeed(variables);
}

function invalid(why: string, remedy: string): Refusal {
  return refuse("invalid-argument", `invalid DNS credentials: ${why}; ${remedy}`);
}
