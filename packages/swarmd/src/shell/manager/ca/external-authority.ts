// Requests signatures from an external CA using the cfssl protocol (swarmkit ca/external.go).
import { request as httpsRequest, type RequestOptions } from "node:https";
import { urlToHttpOptions } from "node:url";
import type { Millis } from "../../../core/lib/time.ts";
import { post } from "../../base/net/http-request.ts";
import type { ServerIdentity } from "../../tls/server-identity.ts";

/** Timeout of one request to one CA, in milliseconds. */
const externalTimeoutMs = 5000;
/** Maximum size of a response. */
const answerBytesMax = 256 * 1024;

/** A signing request, in cfssl's terms. */
export interface SignatureOrder {
  readonly certificateRequestPem: string;
  /** DNS names for which the certificate is valid. */
  readonly hosts: readonly string[];
  readonly subject: {
    readonly commonName: string;
    /** The other subject fields, such as `O` and `OU`. */
    readonly names: readonly Readonly<Record<string, string>>[];
  };
  /** The CA's signing profile; empty for its default. */
  readonly profile: string;
  readonly extensions: readonly {
    readonly id: string;
    readonly isCritical: boolean;
    /** DER. */
    readonly value: Uint8Array;
  }[];
}

export type SignatureOutcome =
  | { readonly kind: "signed"; readonly certificatePem: string }
  /**
   * A retry may succeed: the CA was unreachable or returned an HTTP error. cfssl also rejects requests that way, but it
   * may be reconfigured in the meantime.
   */
  | { readonly kind: "unavailable"; readonly reason: string }
  /** The CA will not sign this request. */
  | { readonly kind: "refused"; readonly reason: string };

/**
 * Tries each CA in order until one signs. The result is a refusal only if all of them refuse, because their policies
 * may differ.
 */
export async function requestSignature(
  urls: readonly string[],
  order: SignatureOrder,
  identity: ServerIdentity,
  timeoutMs: Millis = externalTimeoutMs,
): Promise<SignatureOutcome> {
  let outcome: SignatureOutcome | undefined;
  for (const url of urls) {
    const answer = await askOne(url, order, toOptions(identity, timeoutMs));
    if (answer.kind === "signed") return answer;
    if (outcome?.kind !== "unavailable") outcome = answer;
  }
  return (
    outcome ?? {
      kind: "unavailable",
      reason: "no external CA is configured for this CA certificate",
    }
  );
}

/** Returns why the CA at this URL is unusable, or undefined if its TLS certificate is trusted. */
export async function findAuthorityFlaw(
  url: string,
  identity: ServerIdentity,
): Promise<string | undefined> {
  const target = parseUrl(url);
  if (target === undefined) return "it is not an https URL";
  return await new Promise((resolve) => {
    const call = httpsRequest(target, toOptions(identity, externalTimeoutMs));
    const end = (flaw?: string): void => {
      resolve(flaw);
      call.destroy();
    };
    call.on("error", (error) => end(toReason(error)));
    call.once("socket", (socket) => socket.once("secureConnect", () => end()));
  });
}

async function askOne(
  url: string,
  order: SignatureOrder,
  options: RequestOptions,
): Promise<SignatureOutcome> {
  const target = parseUrl(url);
  if (target === undefined) return { kind: "unavailable", reason: `${url} is not an https URL` };
  try {
    const body = JSON.stringify(toCfssl(order));
    const call = { ...urlToHttpOptions(target), ...options, request: httpsRequest };
    return readAnswer(await post({ ...call, body, answerBytesMax }));
  } catch (error) {
    return { kind: "unavailable", reason: `${url}: ${toReason(error)}` };
  }
}

/** Throws if the response is not JSON. The CA's error text is included only in a refusal. */
function readAnswer(text: string): SignatureOutcome {
  const answer = parseJson(text) as {
    readonly success?: unknown;
    readonly result?: { readonly certificate?: unknown } | null;
    readonly errors?: unknown;
  } | null;
  const certificatePem = answer?.result?.certificate;
  if (answer?.success === true && typeof certificatePem === "string") {
    return { kind: "signed", certificatePem };
  }
  const reasons = Array.isArray(answer?.errors) ? JSON.stringify(answer.errors).slice(0, 500) : "";
  return {
    kind: "refused",
    reason: `the external CA rejected the signing request ${reasons}`.trim(),
  };
}

function parseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    throw new Error("the response is not JSON");
  }
}

/** Uses mutual TLS on a dedicated connection, because the next request may use a different identity. */
function toOptions(identity: ServerIdentity, timeoutMs: Millis): RequestOptions {
  const { certificatePem: cert, keyPem: key, rootPem: ca } = identity;
  const signal = AbortSignal.timeout(timeoutMs);
  return { cert, key, ca, minVersion: "TLSv1.2", agent: false, signal };
}

function toReason(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  const isLate = error.name === "AbortError" || error.name === "TimeoutError";
  return isLate ? "the request timed out" : error.message;
}

function toCfssl(order: SignatureOrder): unknown {
  const { certificateRequestPem, hosts, subject, profile, extensions } = order;
  return {
    hosts,
    certificate_request: certificateRequestPem,
    subject: { CN: subject.commonName, names: subject.names },
    profile,
    crl_override: "",
    label: "",
    extensions: extensions.map(({ id, isCritical, value }) => ({
      id,
      critical: isCritical,
      value: Buffer.from(value).toString("hex"),
    })),
  };
}

function parseUrl(text: string): URL | undefined {
  const url = URL.parse(text);
  return url?.protocol === "https:" ? url : undefined;
}
