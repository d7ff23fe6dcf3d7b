// Reads a certificate's renewal information (RFC 9773, section 4). The request needs no account.
import type { CheckResult } from "../../../core/gateway/renewal-schedule.ts";
import { readRenewalInfo } from "../../../core/gateway/renewal-window.ts";
import { extensionId, extensionsOf, fieldsOf, oids } from "../../tls/certificate-fields.ts";
import { childrenOf, contentOf, decodeDer, isContextTag } from "../../tls/der.ts";
import {
  type Connection,
  describeResponse,
  isBusy,
  readJson,
  retryAfterMsOf,
  send,
} from "./acme-http.ts";

interface RenewalInfoBody {
  readonly suggestedWindow?: { readonly start?: unknown; readonly end?: unknown };
  readonly explanationURL?: unknown;
}

/** Returns the ID of a chain's first certificate, or undefined if it has no authority key identifier. */
export function certificateIdOf(chainPem: string | undefined): string | undefined {
  if (chainPem === undefined) return undefined;
  try {
    const fields = fieldsOf(chainPem);
    const extension = extensionsOf(fields).find(
      (item) => extensionId(item) === oids.authorityKeyIdentifier,
    );
    const identifiers = childrenOf(decodeDer(contentOf(childrenOf(extension).at(-1))));
    // The serial number keeps the leading zero of its DER encoding.
    return [identifiers.find((item) => isContextTag(item, 0)), fields[1]]
      .map((node) => Buffer.from(contentOf(node)).toString("base64url"))
      .join(".");
  } catch {
    // The DER helpers throw for a missing field.
    return undefined;
  }
}

/** Throws an `AcmeError` if there is no response, or if it is not JSON. */
export async function fetchRenewalInfo(
  connection: Connection,
  baseUrl: string,
  certificateId: string,
): Promise<CheckResult> {
  const response = await send(connection, "GET", `${baseUrl.replace(/\/$/, "")}/${certificateId}`);
  const retryAfterMs = retryAfterMsOf(response);
  if (response.status !== 200) {
    const reason = describeResponse(response);
    return isBusy(response)
      ? { kind: "outage", reason, retryAfterMs }
      : { kind: "refused", reason };
  }
  const { explanationURL, suggestedWindow } = readJson<RenewalInfoBody>(response);
  const toTime = (text: unknown): number => (typeof text === "string" ? Date.parse(text) : NaN);
  const [start, end] = [toTime(suggestedWindow?.start), toTime(suggestedWindow?.end)];
  const info = readRenewalInfo(start, end, explanationURL);
  return info === undefined
    ? { kind: "refused", reason: "the suggested window is invalid" }
    : { kind: "answered", info, retryAfterMs };
}
