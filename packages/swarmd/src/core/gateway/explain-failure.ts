// Turns the CA's errors (RFC 8555, section 6.7) into a cause and a remedy.
import type { Millis } from "../lib/time.ts";

export interface OrderFailure {
  /** The ACME error type without its URN prefix, or `unreachable` if the CA gave no usable answer. */
  readonly type: string;
  readonly detail: string;
  readonly retryAfterMs?: Millis | undefined;
}

const detailLengthMax = 300;

export function explainFailure(host: string, { detail, type }: OrderFailure): string {
  const quoted = detail.replace(/[\p{Cc}\s]+/gu, " ").slice(0, detailLengthMax);
  return `${findCause(host, type, detail)} (${quoted})`;
}

function findCause(host: string, type: string, detail: string): string {
  // Some CAs report a failed lookup as a connection error.
  const isLookup = type === "connection" && /could not resolve|no such host/i.test(detail);
  switch (isLookup ? "dns" : type) {
    case "unreachable":
      return "the CA is unreachable from the leader: check the directory URL and the managers' outbound access";
    case "dns":
      return `${host} is not in public DNS: add an A or AAAA record that points to the gateway's nodes`;
    case "connection":
      return `port 80 of ${host} is closed to the CA: open it in the firewall, and check that DNS points to the gateway's nodes`;
    case "unauthorized":
    case "incorrectResponse":
    case "tls":
      return `DNS for ${host} points elsewhere, because another server answered the challenge: point every A and AAAA record to the gateway's nodes`;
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
      return `the CA refused the order with the error ${type.slice(0, 50)}`;
  }
}
