// The flags of `gateway enable` for DNS-01 challenges.
import type { AcmeDnsSettings, ConfigureAcmeDnsRequest } from "@swarmkit/proto/types";
import { accept, refuse } from "@swarmkit/spec/parse";
import { durationOrNever } from "@swarmkit/spec/policies";
import { usageError } from "../../base/errors.ts";
import { decodeText, notText } from "../../base/parse/decode-text.ts";
import { nameSome } from "../../format/names.ts";
import type { CommandContext } from "../command/context.ts";
import type { FlagRecords, FlagValues } from "../command/define-command.ts";

export interface DnsFlags {
  readonly dns: string;
  readonly dnsCredentials: string;
  readonly dnsDomain: readonly string[];
  readonly dnsResolver: readonly string[];
  readonly dnsServer: string;
  readonly dnsTimeout: number;
}

const duration = durationOrNever();
const text = { kind: "value", parse: accept } as const;
const list = {
  kind: "list",
  parse: (items: readonly string[]) => accept(items.filter(Boolean)),
} as const;

export const dnsFlags: FlagRecords<DnsFlags> = {
  dns: {
    ...text,
    placeholder: "provider|none",
    choices: ["nsupdate", "none"],
    summary: "answer challenges in DNS, with nsupdate, lexicon:NAME or your own executable",
  },
  dnsCredentials: {
    ...text,
    placeholder: "file",
    summary: "the provider's TSIG key or NAME=VALUE lines; - for standard input",
  },
  dnsDomain: {
    ...list,
    placeholder: "domain",
    summary: "use the provider only for this domain and its subdomains; '' for all",
  },
  dnsResolver: {
    ...list,
    placeholder: "ip[:port]",
    summary: "resolver that sees the zones as the CA does; '' for the leader's",
  },
  dnsServer: {
    ...text,
    placeholder: "ip[:port]",
    summary: "server for nsupdate's updates; '' for the one in the zone's SOA record",
  },
  dnsTimeout: {
    kind: "value",
    placeholder: "duration",
    summary: "time that a record has to reach the zone's name servers (default 5m)",
    parse: (word) => {
      const parsed = duration.parse(word);
      return parsed.ok && parsed.value >= 1000 && parsed.value <= 3_600_000
        ? accept(Math.round(parsed.value))
        : refuse("it is not a duration from 1s to 1h", "use one such as 20m");
    },
  },
};

/** Returns undefined if no flag concerns DNS, so that the command also works with an older leader. */
export async function chooseDns(
  context: CommandContext,
  flags: FlagValues<DnsFlags>,
  current: AcmeDnsSettings | undefined,
): Promise<ConfigureAcmeDnsRequest | undefined> {
  const { dnsCredentials, dnsDomain, dnsResolver, dnsServer, dnsTimeout } = flags;
  const details = [dnsCredentials, dnsDomain, dnsResolver, dnsServer, dnsTimeout];
  const hasDetails = details.some((value) => value !== undefined);
  if (flags.dns === undefined && !hasDetails) return undefined;
  const provider = flags.dns ?? current?.provider ?? "none";
  if (provider === "none") {
    if (!hasDetails) return current && { credentials: "" };
    const why = "the other --dns flags need one";
    throw usageError("the DNS provider is missing", why, "add --dns PROVIDER");
  }
  const dns = {
    provider,
    domains: dnsDomain ?? current?.domains ?? [],
    resolvers: dnsResolver ?? current?.resolvers ?? [],
    server: dnsServer ?? (provider === current?.provider ? current.server : ""),
    timeoutMs: dnsTimeout ?? current?.timeoutMs ?? 0,
  };
  const credentials = dnsCredentials === undefined ? "" : await read(context, dnsCredentials);
  return { dns, credentials };
}

/** Only an order tests the credentials, and only the leader has checked that it has the provider's program. */
export async function reportUnchecked(
  { client, report }: CommandContext,
  { dns: provider, dnsCredentials }: FlagValues<DnsFlags>,
): Promise<void> {
  if (dnsCredentials !== undefined) {
    const text =
      "New DNS credentials are tested with a certificate order, as soon as a route needs them; 'swarmctl gateway status' shows any failure.";
    report({ kind: "info", text });
  }
  if (provider === undefined) return;
  const others = (await client.call("ListNodes", {})).nodes
    .filter(({ managerStatus }) => managerStatus?.leader === false)
    .map(({ description, id }) => description?.hostname || id);
  if (others.length === 0) return;
  const [program] = provider.split(":");
  const text = `Any manager can become the leader, so ${program} must also be installed on ${nameSome(others)}.`;
  report({ kind: "info", text });
}

/** Returns lines for `gateway status`. */
export function describeDns(dns: AcmeDnsSettings | undefined): readonly string[] {
  if (dns === undefined) return [];
  const parts = [
    `${dns.provider} for ${dns.domains.join(", ") || "all hosts"}`,
    ...(dns.server === "" ? [] : [`server ${dns.server}`]),
    ...dns.resolvers.map((resolver) => `resolver ${resolver}`),
    `timeout ${duration.format(dns.timeoutMs)}`,
  ];
  return [`DNS-01:  ${parts.join(", ")}`];
}

async function read(context: CommandContext, path: string): Promise<string> {
  const content = decodeText(await context.readInput(path, "pem"));
  const what = `cannot use ${path === "-" ? "standard input" : path}`;
  if (content === undefined) throw usageError(what, notText.why, notText.remedy);
  if (content.trim() !== "") return content;
  throw usageError(what, "it is empty", "pass the provider's credentials");
}
