// Takes one order from wherever it stands to a certificate (RFC 8555, sections 7.4 and 7.5). Every gateway node can
// answer any HTTP-01 challenge of the account, so only DNS-01 has something to set up.

import { createHash, createPrivateKey } from "node:crypto";
import { backOffDelayMs } from "@swarmkit/spec";
import type { Attempt } from "../../../core/gateway/order-steps.ts";
import { mayRejectReplacement } from "../../../core/gateway/renewal-window.ts";
import type { Millis } from "../../../core/lib/time.ts";
import type { Clock } from "../../base/clock.ts";
import { pause } from "../../base/pause.ts";
import { fromPem } from "../../tls/der.ts";
import { createCertificateRequest } from "../../tls/x509.ts";
import {
  AcmeError,
  type AcmeResponse,
  locationOf,
  type Problem,
  readJson,
  retryAfterMsOf,
  toFailure,
  unreachable,
} from "./acme-http.ts";
import type { AcmeSession } from "./acme-session.ts";

const pollDelays = { firstMs: 250, maxMs: 10_000 };
/** After this long, the attempt fails and the next one continues the order. */
const waitMsMax: Millis = 120_000;

interface Order {
  readonly status: string;
  readonly authorizations: readonly string[];
  readonly finalize: string;
  readonly certificate?: string;
  readonly error?: Problem;
}

interface Authorization {
  readonly status: string;
  readonly challenges: readonly {
    readonly type: string;
    readonly url: string;
    readonly token?: string;
    readonly status: string;
    readonly error?: Problem;
  }[];
}

export interface OrderOptions extends Attempt {
  readonly session: AcmeSession;
  readonly host: string;
  readonly challengeType: "dns-01" | "http-01";
  readonly clock: Clock;
  readonly signal: AbortSignal;
}

/** Returns the PEM chain. Throws an `AcmeError` if the CA does not issue it. */
export async function completeOrder(options: OrderOptions): Promise<string> {
  const { host, keyPem, orderUrl: url, session } = options;
  let order = readJson<Order>(await session.post(url));
  if (order.status === "pending" || order.status === "invalid") {
    for (const authorization of order.authorizations) await authorize(options, authorization);
    order = await poll<Order>(options, url, "pending");
  }
  if (order.status === "ready") {
    const pem = createCertificateRequest(createPrivateKey(keyPem), [host]);
    const csr = Buffer.from(fromPem("CERTIFICATE REQUEST", pem) ?? []).toString("base64url");
    await session.post(order.finalize, { csr });
  }
  order = await poll<Order>(options, url, "processing");
  if (order.status === "valid" && order.certificate !== undefined) {
    return (await session.post(order.certificate)).text;
  }
  throw new AcmeError(toFailure(order.error ?? { detail: `the order is ${order.status}` }));
}

/** Returns the order's URL. `replaces` is the ID of the certificate that the order renews (RFC 9773). */
export async function createOrder(
  session: AcmeSession,
  host: string,
  replaces: string | undefined,
): Promise<string> {
  const { newOrder, renewalInfo } = session.directory;
  const identifiers = [{ type: "dns", value: host }];
  if (replaces !== undefined && renewalInfo !== undefined) {
    try {
      return locationOf(await session.post(newOrder, { identifiers, replaces }));
    } catch (error) {
      if (!(error instanceof AcmeError && mayRejectReplacement(error.failure))) throw error;
    }
  }
  return locationOf(await session.post(newOrder, { identifiers }));
}

/**
 * Returns the TXT value for an order (RFC 8555, section 8.4). A CA that remembers an earlier validation may offer no
 * token. The record is then set anyway, so that a provider that does not work is noticed before a renewal needs it.
 */
export async function findTxtValue(
  session: AcmeSession,
  orderUrl: string,
  thumbprint: string,
): Promise<string> {
  const [url] = readJson<Order>(await session.post(orderUrl)).authorizations;
  const challenges = url ? readJson<Authorization>(await session.post(url)).challenges : [];
  const token = challenges.find(({ type }) => type === "dns-01")?.token ?? orderUrl;
  return createHash("sha256").update(`${token}.${thumbprint}`).digest("base64url");
}

async function authorize(options: OrderOptions, url: string): Promise<void> {
  const { challengeType, session } = options;
  const before = readJson<Authorization>(await session.post(url));
  if (before.status === "pending") {
    const challenge = before.challenges.find(({ type }) => type === challengeType);
    if (challenge === undefined) {
      const detail = `no ${challengeType.toUpperCase()} challenge offered`;
      throw new AcmeError({ type: "rejectedIdentifier", detail });
    }
    if (challenge.status === "pending") await session.post(challenge.url, {});
  }
  const { challenges, status } = await poll<Authorization>(options, url, "pending");
  if (status === "valid") return;
  const problem = challenges.find(({ error }) => error !== undefined)?.error;
  throw new AcmeError(toFailure(problem ?? { detail: `the authorization is ${status}` }));
}

/** Reads a resource until it leaves a status. */
async function poll<T extends { readonly status: string }>(
  { clock, session, signal }: OrderOptions,
  url: string,
  status: string,
): Promise<T> {
  const deadline = clock.now() + waitMsMax;
  for (let count = 0; clock.now() < deadline; count += 1) {
    const response: AcmeResponse = await session.post(url);
    const resource = readJson<T>(response);
    if (resource.status !== status) return resource;
    const requestedMs = Math.min(retryAfterMsOf(response) ?? 0, pollDelays.maxMs);
    await pause(clock, Math.max(backOffDelayMs(pollDelays, count), requestedMs), signal);
  }
  throw unreachable(`the order is still ${status} after ${waitMsMax / 1000} s`);
}
