// The OpenID Connect authorization code flow with PKCE, for a public client. Load this module with `import()`: it is
// bundled separately, so its errors are plain `Error`s. The manager, not this module, decides whether to trust the token.
import type { IncomingMessage } from "node:http";
import { request } from "node:https";
import type { LoginProvider } from "@swarmkit/proto/types";
import { isSameIssuer, isSecureUrl } from "@swarmkit/spec/access";
import * as oidc from "openid-client";
import { readWithinLimit } from "../../base/input-limits.ts";

export interface CodeFlowOptions {
  readonly provider: LoginProvider;
  readonly redirectUri: string;
  /** The result of `bindToKey`. */
  readonly nonce: string;
}

export interface CodeFlow {
  /** The provider's login page. */
  readonly url: string;
  /** The `state` parameter of the redirect that belongs to this flow. */
  readonly state: string;
  /** Exchanges the code in the redirect's query string for an ID token. */
  finish(query: string): Promise<string>;
}

const timeoutSeconds = 15;

export async function beginCodeFlow({
  nonce,
  provider,
  redirectUri,
}: CodeFlowOptions): Promise<CodeFlow> {
  const { caCertificates, clientId, issuer, scopes } = provider;
  // Given the issuer itself, the library would insist on the rule's trailing slash.
  const document = new URL(`${issuer.replace(/\/$/, "")}/.well-known/openid-configuration`);
  const config = await oidc
    .discovery(document, clientId, undefined, oidc.None(), {
      timeout: timeoutSeconds,
      // `send` applies a stricter rule, which allows HTTP only on the loopback interface.
      execute: [oidc.allowInsecureRequests],
      [oidc.customFetch]: (url, options) => send(url, options, caCertificates),
    })
    .catch(rethrow);
  if (!isSameIssuer(config.serverMetadata().issuer, issuer))
    throw new Error("the provider's discovery document names another issuer");
  const pkceCodeVerifier = oidc.randomPKCECodeVerifier();
  const state = oidc.randomState();
  const { href: url } = oidc.buildAuthorizationUrl(config, {
    redirect_uri: redirectUri,
    scope: scopes.join(" "),
    code_challenge: await oidc.calculatePKCECodeChallenge(pkceCodeVerifier),
    code_challenge_method: "S256",
    nonce,
    state,
  });
  checkSecure(url);
  return {
    url,
    state,
    async finish(query) {
      const redirect = Object.assign(new URL(redirectUri), { search: query });
      const checks = {
        pkceCodeVerifier,
        expectedNonce: nonce,
        expectedState: state,
        idTokenExpected: true,
      };
      return (
        (await oidc.authorizationCodeGrant(config, redirect, checks).catch(rethrow)).id_token ?? ""
      );
    },
  };
}

function checkSecure(url: string): void {
  if (!isSecureUrl(url)) throw new Error("the provider has an endpoint that does not use HTTPS");
}

/** `fetch` has no option for CA certificates. */
async function send(url: string, options: oidc.CustomFetchOptions, ca: string): Promise<Response> {
  checkSecure(url);
  if (ca === "" || url.startsWith("http:")) return await fetch(url, options as RequestInit);
  const { body, headers, method, signal } = options;
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    request(url, { agent: false, ca, headers, method, signal }, resolve)
      .on("error", reject)
      .end(body?.toString());
  });
  const init = {
    status: response.statusCode ?? 0,
    headers: { "content-type": response.headers["content-type"] ?? "" },
  };
  return new Response(Buffer.from(await readWithinLimit(response, "token")), init);
}

/** The library's messages are general, and the provider's or the network's reason is in their properties. */
function rethrow(
  error: Error & { readonly error?: string; readonly error_description?: string },
): never {
  const causes: string[] = [];
  for (let cause: unknown = error; cause instanceof Error; cause = cause.cause)
    causes.push(cause.message);
  const reasons =
    error.error === undefined ? causes.slice(-2) : [error.error, error.error_description];
  throw new Error(reasons.filter(Boolean).join(": ").slice(0, 500));
}
