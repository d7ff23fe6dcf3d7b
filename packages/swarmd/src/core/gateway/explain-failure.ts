// Turns the CA's errors (RFC 8555, section 6.7) into a cause and a remedy.
import type { AcmeRecord } from "@swarmkit/spec/gateway";
import { formatShellLine } from "@swarmkit/spec/parse";
import type { Millis } from "../lib/time.ts";

export interface OrderFailure {
  /** The ACME error type without its URN prefix, or a failure on this side, such as `unreachable` or `dnsProvider`. */
  readonly type: string;
  readonly detail: string;
  readonly retryAfterMs?: Millis | undefined;
}

/** Let's Encrypt's longest message, which ends in a signed link, has fewer than 1,000 characters. */
const messageLengthMax = 4000;
const typeLengthMax = 50;

/**
 * Causes that have no error type of their own: the types that report each one, and its message. The patterns need a
 * space, an uppercase letter or punctuation, so that a host name cannot match them.
 */
const causes: readonly (readonly [cause: string, types: RegExp, message: RegExp])[] = [
  ["paused", /^(?:rateLimited|unauthorized)$/, /temporarily prevented|\/unpause\?/],
  ["domainLimit", /^rateLimited$/, /too many certificates.* already issued for:? "/],
  ["caaLookup", /^(?:dns|caa)$/, /looking up CAA|CAA lookup|retrieving CAA/],
  ["nameServers", /^dns$/, /SERVFAIL|REFUSED|DNSSEC|timed out|networking error/],
  ["txt", /^(?:dns|unauthorized|incorrectResponse)$/, /TXT |DNS challenge/],
  ["dns", /^connection$/, /[Cc]ould not resolve|no such host/],
  ["account", /^unauthorized$/, /^(?:An |The )?[Aa]ccount /],
  ["badGateway", /^unauthorized$/, /(?::| returned) 50[234]\b/],
  ["untrusted", /^unreachable$/, /^(?:self.signed certificate|unable to (?:get|verify) )/],
  ["proxy", /^unreachable$/, /HTTPS_PROXY|through the proxy/],
];

export function explainFailure(host: string, { detail, type }: OrderFailure): string {
  const quoted = quoteMessage(detail);
  const [cause = type] =
    causes.find(([, types, message]) => types.test(type) && message.test(quoted)) ?? [];
  // A terminal would take the parenthesis for a part of the link.
  const end = /:\/\/\S*$/.test(quoted) ? " )" : ")";
  return `${advise(host, cause)} (${quoted}${end}`;
}

/** Explains why a wildcard's certificate cannot be ordered. */
export function explainWildcard({ directoryUrl, dnsProvider }: AcmeRecord): string {
  const flags = `${directoryUrl ? "" : "--email ADDRESS "}${dnsProvider ? "--dns-domain DOMAIN" : "--dns PROVIDER"}`;
  const others = dnsProvider ? " (repeat it for the current domains)" : "";
  return `a wildcard certificate needs a DNS provider for its domain: run swarmctl gateway enable ${flags}${others}, or upload one with swarmctl certificate add`;
}

export function explainHiddenHost(host: string): string {
  return `each order makes ${host} disappear from DNS until the challenge's record is deleted, because only a wildcard DNS record covers it: give it an address record of its own, and then run ${formatRenewal(host)}`;
}

export function explainLeftover(name: string): string {
  return `the DNS provider could not delete a TXT record at ${name}: the leader logs why and retries for a day, and after that you must delete it`;
}

function formatRenewal(host: string): string {
  return formatShellLine(["swarmctl", "certificate", "renew", host]);
}

/** Returns a CA's text as one printable line of bounded length. */
export function quoteMessage(text: string, lengthMax: number = messageLengthMax): string {
  const line = text.replace(/[\p{Cc}\p{Bidi_Control}\s]+/gu, " ").trim();
  return (line.length > lengthMax ? `${line.slice(0, lengthMax)}...` : line).toWellFormed();
}

function advise(host: string, cause: string): string {
  const unreachable = "the CA is unreachable from the leader";
  switch (cause) {
    case "unreachable":
      return `${unreachable}: check the directory URL and the managers' outbound access, or set HTTPS_PROXY for swarmd`;
    case "proxy":
      return `${unreachable}: check the directory URL, the proxy, and HTTPS_PROXY and NO_PROXY in swarmd's environment`;
    case "untrusted":
      return `${unreachable}, which does not trust its certificate: pass its root with swarmctl gateway enable --acme-roots FILE, or add the root to every manager's system, restart swarmd and use --acme-roots ''`;
    case "dns":
      return `${host} is not in public DNS: add an A or AAAA record that points to the gateway's nodes`;
    case "dnsProvider":
      return "the DNS provider could not set the challenge's record: check its credentials and that they cover the zone, and replace them with swarmctl gateway enable --dns-credentials FILE, or limit the provider to its own zones with --dns-domain; if the zone is wrong, add --dns-resolver with a public resolver";
    case "dnsProgram":
      return `the leader cannot run the DNS provider's program: install it on every manager, and then run ${formatRenewal(host)}`;
    case "dnsLookup":
      return `the leader cannot find the DNS zone of ${host}: check the domain's delegation, or name another resolver with swarmctl gateway enable --dns-resolver ADDRESS`;
    case "dnsWildcard":
      return `the order is postponed, because its TXT record could make ${host} disappear from DNS for a while: give it an address record of its own, and then run ${formatRenewal(host)}; without that command, the leader orders in the last sixth of the certificate's lifetime`;
    case "dnsPropagation":
      return "the challenge's record did not reach every name server: check the provider and the zone's transfers, or allow more time with swarmctl gateway enable --dns-timeout DURATION; if these are internal servers, add --dns-resolver with a public resolver";
    case "outdated":
      return "the settings changed while the order waited for its DNS record, so it starts again";
    case "txt":
      return `the CA does not see the challenge's record for ${host}: check that the provider serves the public zone, and if your network has its own view of it, name a public resolver with swarmctl gateway enable --dns-resolver ADDRESS`;
    case "nameServers":
      return `the name servers of ${host} fail to answer the CA: check the domain's delegation and its DNSSEC signatures`;
    case "caaLookup":
      return `the CA cannot look up the CAA records of ${host}: the name servers of this name and of its parent domains must answer CAA queries, even if they have no such record, and their DNSSEC signatures must be valid`;
    case "connection":
      return `port 80 of ${host} is closed to the CA: open it in the firewall, and check that DNS points to the gateway's nodes or their load balancer`;
    case "unauthorized":
    case "incorrectResponse":
    case "tls":
      return `DNS for ${host} points elsewhere, or a CDN or load balancer did not forward the challenge: point every A and AAAA record to the gateway's nodes, or forward /.well-known/acme-challenge/ to them without caching, authentication or bot checks`;
    case "badGateway":
      return `a proxy for ${host} could not forward the challenge: check that swarmd runs on the gateway's nodes, and that any CDN or load balancer reaches them`;
    case "account":
      return "the CA does not accept the swarm's account: contact the CA, or use another one";
    case "paused":
      return `the CA has paused orders for ${host} after repeated failures, and waiting does not help: fix its DNS records and port 80, open the CA's link, then run swarmctl certificate renew ${host}`;
    case "domainLimit":
      return "the CA's rate limit for this domain has been reached: wait for the next attempt, or upload a wildcard certificate with swarmctl certificate add";
    case "rateLimited":
      return "the CA's rate limit has been reached: wait for the next attempt";
    case "caa":
      return `a CAA record of ${host} forbids this CA: change the record, or use another CA`;
    case "rejectedIdentifier":
      return `the CA does not issue certificates for ${host}: use a public name, or upload a certificate`;
    case "invalidContact":
    case "unsupportedContact":
      return "the CA rejected the email address: change it with swarmctl gateway enable --email";
    case "externalAccountRequired":
      return "the CA requires external account binding, which is not supported: use another CA";
    default:
      return `the CA refused the order with the error ${quoteMessage(cause, typeLengthMax)}`;
  }
}
