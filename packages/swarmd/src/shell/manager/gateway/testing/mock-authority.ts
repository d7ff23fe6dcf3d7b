// An ACME server on loopback that validates every order at once.
import { createPublicKey, type KeyObject, X509Certificate } from "node:crypto";
import { toPem } from "../../../tls/der.ts";
import {
  type Authority,
  createPrivateKey,
  createRootAuthority,
  issueLeaf,
  readCertificateRequest,
} from "../../../tls/x509.ts";
import {
  issueLocalhost,
  type MockAnswer,
  startMockServer,
} from "../../registry/testing/mock-registry.ts";

export const host = "shop.example.com";
export const authority: Authority = createRootAuthority(Date.now());
const tls = issueLocalhost(authority);

/** Returns the response that replaces the normal one, if any. `payload` is the signed content of a POST. */
export type Fault = (
  path: string,
  payload: Readonly<Record<string, unknown>>,
) => MockAnswer | undefined;

export interface MockAuthority {
  readonly directoryUrl: string;
  /** Counts the requests for a path and the paths below it. */
  readonly count: (path: string) => number;
  /** The chain that was issued last. */
  readonly chain: () => string;
  readonly fingerprint: () => string;
  readonly close: () => void;
}

export function issue(publicKey: KeyObject = createPublicKey(createPrivateKey())): string {
  const subject = { nodeId: host, role: host, organization: "shop" };
  const validityMs = 90 * 86_400_000;
  return issueLeaf({ authority, publicKey, subject, nowMs: Date.now(), validityMs });
}

export function json(body: object, status = 200, headers: object = {}): MockAnswer {
  const all = { "content-type": "application/json", "replay-nonce": "nonce", ...headers };
  return { status, headers: all, body: JSON.stringify(body) };
}

export function aProblem(type: string, detail = "why"): object {
  return { type: `urn:ietf:params:acme:error:${type}`, detail };
}

/** With `hasRenewalInfo`, the directory lists `/renewal-info`, which `fault` must answer. */
export async function startAuthority(fault: Fault, hasRenewalInfo = false): Promise<MockAuthority> {
  const requests: string[] = [];
  let [status, chain] = ["pending", ""];
  const server = await startMockServer((_, path, body) => {
    requests.push(path);
    const signed = Buffer.from(body && JSON.parse(body).payload, "base64url").toString();
    const payload = JSON.parse(signed || "{}");
    const replaced = fault(path, payload);
    if (replaced !== undefined) return replaced;
    if (path === "/new-order") status = "pending";
    if (path === "/challenge") status = "ready";
    if (path === "/finalize") {
      const pem = toPem("CERTIFICATE REQUEST", Buffer.from(payload.csr, "base64url"));
      [status, chain] = ["valid", issue(readCertificateRequest(pem))];
    }
    const url = (name: string): string => `https://${server.host}/${name}`;
    const order = { status, authorizations: [url("authorization")], finalize: url("finalize") };
    const answers: Readonly<Record<string, MockAnswer>> = {
      "/": json({
        newNonce: url("nonce"),
        newAccount: url("account"),
        newOrder: url("new-order"),
        ...(hasRenewalInfo && { renewalInfo: url("renewal-info") }),
      }),
      "/account": json({}, 201, { location: url("account/1") }),
      "/new-order": json({}, 201, { location: url("order") }),
      "/order": json({ ...order, certificate: url("certificate") }),
      "/authorization": json({
        status: status === "pending" ? "pending" : "valid",
        challenges: [{ type: "http-01", url: url("challenge"), status }],
      }),
      "/certificate": { body: chain },
    };
    return answers[path] ?? json({});
  }, tls);
  return {
    directoryUrl: `https://${server.host}/`,
    count: (path) => requests.filter((one) => one === path || one.startsWith(`${path}/`)).length,
    chain: () => chain,
    fingerprint: () => new X509Certificate(chain).fingerprint256.replaceAll(":", "").toLowerCase(),
    close: server.close,
  };
}
