// The settings for DNS-01 challenges. docs/reference/dns-challenges.md is the contract.
import type { AcmeDnsSettings, ConfigureAcmeDnsRequest } from "@swarmkit/proto/types";
import { parseAddress } from "@swarmkit/spec";
import { type AcmeRecord, acmeKey, acmeRecords, parseHostName } from "@swarmkit/spec/gateway";
import { isEqual } from "../lib/equal.ts";
import { type Outcome, type Refusal, refuse, succeed } from "../lib/outcome.ts";
import type { Millis } from "../lib/time.ts";
import {
  putInternalSecret,
  readInternalSecret,
  removeInternalSecret,
} from "../records/internal-secrets.ts";
import { checkFirstUse } from "../records/manager-support.ts";
import { putRecord } from "../records/records.ts";
import { listRoutes } from "../routes/gateway.ts";
import type { ReadView, WriteTransaction } from "../store/types.ts";
import { findAcme } from "./certificate-store.ts";
import { CertificateChooser } from "./choose-certificate.ts";
import { type DnsCredentials, parseCredentials } from "./dns-credentials.ts";
import { changeOrder } from "./order-steps.ts";

/** A program's name, never a path. */
export const dnsProviderPattern: RegExp =
  /^(?:lexicon:[a-z]\w{0,63}|(?!lexicon$|none$)\w[\w.-]{0,63})$/;

const credentialsSecret = `${acmeRecords.namePrefix}dns-credentials`;
const itemsMax = 100;
const timeoutMsDefault: Millis = 5 * 60_000;
const timeoutMsMax: Millis = 60 * 60_000;

/** Everything that is needed to set and to delete a record. */
export interface DnsProvider extends AcmeDnsSettings {
  readonly credentials: DnsCredentials;
}

export function toDnsSettings(acme: AcmeRecord): AcmeDnsSettings {
  const split = (text: string): readonly string[] => (text === "" ? [] : text.split(","));
  return {
    provider: acme.dnsProvider,
    domains: split(acme.dnsDomains),
    resolvers: split(acme.dnsResolvers),
    server: acme.dnsServer,
    timeoutMs: Math.min(acme.dnsTimeoutMs || timeoutMsDefault, timeoutMsMax),
  };
}

export function readDnsProvider(view: ReadView): DnsProvider {
  const credentials = JSON.parse(readInternalSecret(view, credentialsSecret) ?? "{}");
  return { ...toDnsSettings(findAcme(view)), credentials };
}

/** Returns the name of the provider that answers the host's challenges. Empty for HTTP-01. */
export function findProviderName(acme: AcmeRecord, host: string): string {
  const { domains, provider } = toDnsSettings(acme);
  const isCovered = domains.length === 0 || domains.some((it) => `.${host}`.endsWith(`.${it}`));
  return isCovered ? provider : "";
}

/** Parses `ADDRESS`, `IPV4:PORT` or `[IPV6]:PORT`. */
export function parseDnsServer(text: string): { address: string; port: number } | undefined {
  const [, ipv4, ipv6, digits = "53"] = /^(?:([\d.]+)|\[(.*:.*)\]):(\d{1,5})$/.exec(text) ?? [];
  const [address, port] = [ipv4 ?? ipv6 ?? text, Number(digits)];
  const isValid = parseAddress(address) !== undefined && port >= 1 && port <= 65_535;
  return isValid ? { address, port } : undefined;
}

/** Returns the provider that the request asks for. Without new credentials, an unchanged provider keeps its own. */
export function checkDnsRequest(
  view: ReadView,
  { credentials: text, dns }: ConfigureAcmeDnsRequest,
): Outcome<DnsProvider | undefined> {
  if (dns === undefined) return succeed(undefined);
  const domains = dns.domains.map((domain) => domain.toLowerCase().replace(/\.$/, ""));
  const refusal = checkSettings({ ...dns, domains }) ?? checkFirstUse(view, "dns-challenges");
  if (refusal !== undefined) return refusal;
  const old = readDnsProvider(view);
  const isKept = text === "" && old.provider === dns.provider;
  const parsed = isKept ? succeed(old.credentials) : parseCredentials(dns.provider, text);
  return parsed.ok ? succeed({ ...dns, domains, credentials: parsed.value }) : parsed;
}

export function configureDns(
  tx: WriteTransaction,
  request: ConfigureAcmeDnsRequest,
  now: Millis,
): Outcome<object> {
  const checked = checkDnsRequest(tx, request);
  if (!checked.ok) return checked;
  const [dns, old] = [checked.value, findAcme(tx)];
  const acme = {
    ...old,
    dnsProvider: dns?.provider ?? "",
    dnsDomains: dns?.domains.join() ?? "",
    dnsResolvers: dns?.resolvers.join() ?? "",
    dnsServer: dns?.server ?? "",
    dnsTimeoutMs: dns?.timeoutMs ?? 0,
  };
  const wanted = { ...toDnsSettings(acme), credentials: dns?.credentials ?? {} };
  const current = readDnsProvider(tx);
  if (isEqual(wanted, current)) return succeed({});
  if (!isEqual([wanted.credentials, wanted.server], [current.credentials, current.server]))
    requestTrial(tx, acme, now);
  if (dns === undefined) removeInternalSecret(tx, credentialsSecret);
  else putInternalSecret(tx, credentialsSecret, JSON.stringify(dns.credentials));
  // A new revision ends every back-off.
  putRecord(tx, acmeRecords, acmeKey, { ...acme, revision: old.revision + 1, pausedUntil: 0 });
  return succeed({});
}

/** Renews the certificate that expires first, so that wrong credentials become a problem now and not in two months. */
function requestTrial(tx: WriteTransaction, acme: AcmeRecord, now: Millis): void {
  const chooser = new CertificateChooser(tx, now);
  const [first] = listRoutes(tx)
    .flatMap(({ host }) => {
      const record = findProviderName(acme, host) ? chooser.choose(host) : undefined;
      // The certificates of another provider are ordered again anyway.
      return record?.name === host && record.dnsProvider === acme.dnsProvider ? record : [];
    })
    .sort((left, right) => +left.wasHidden - +right.wasHidden || left.notAfter - right.notAfter);
  if (first !== undefined) changeOrder(tx, first.name, { isRenewalRequested: true });
}

function checkSettings(dns: AcmeDnsSettings): Refusal | undefined {
  const { domains, provider, resolvers, server, timeoutMs } = dns;
  const invalid = (message: string): Refusal => refuse("invalid-argument", message);
  if (!dnsProviderPattern.test(provider)) {
    const remedy = "use nsupdate, lexicon:NAME, or the name of an executable without its directory";
    return invalid(`invalid DNS provider ${JSON.stringify(provider)}; ${remedy}`);
  }
  if (Math.max(domains.length, resolvers.length) > itemsMax)
    return invalid(`there are too many DNS domains or resolvers; use at most ${itemsMax} of each`);
  const domain = domains.find((it) => it.endsWith(".") || !parseHostName(it).ok);
  if (domain !== undefined) {
    const remedy = "use a name such as example.com, which includes its subdomains";
    return invalid(`invalid DNS domain ${JSON.stringify(domain)}; ${remedy}`);
  }
  const address = [...resolvers, ...(server ? [server] : [])].find((it) => !parseDnsServer(it));
  if (address !== undefined) {
    const remedy = "use an IP address with an optional port, such as 192.0.2.1:53";
    return invalid(`invalid DNS server ${JSON.stringify(address)}; ${remedy}`);
  }
  if (server !== "" && provider !== "nsupdate")
    return invalid("only nsupdate sends its updates to a server; remove --dns-server");
  return timeoutMs > timeoutMsMax
    ? invalid("the DNS timeout is too long; use at most 1h")
    : undefined;
}
