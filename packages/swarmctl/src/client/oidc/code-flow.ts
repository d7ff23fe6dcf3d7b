// The OpenID Connect authorization code flow with PKCE. Load this module with `import()`: it is bundled separately, so
// its errors are plain `Error`s. The manager, not this module, decides whether to trust the token.
import type { LoginProvider, LoginRequest } from "@swarmkit/proto/types";
import { isSameIssuer } from "@swarmkit/spec/access";
import * as oidc from "openid-client";
import type { Environment } from "../https-request.ts";
import { checkSecure, send } from "./send.ts";

/** The provider's tokens, or a code if only the leader has the client's secret. */
export type LoginProof = Partial<Pick<LoginRequest, "accessToken" | "code" | "idToken">>;

export interface CodeFlowOptions {
  readonly provider: LoginProvider;
  readonly redirectUri: string;
  /** The result of `bindToKey`. */
  readonly nonce: string;
  readonly environment: Environment;
}

export interface CodeFlow {
  /** The provider's login page. */
  readonly url: string;
  /** The `state` parameter of the redirect that belongs to this flow. */
  readonly state: string;
  /** Takes the redirect's query string. */
  finish(query: string): Promise<LoginProof>;
}

const timeoutSeconds = 15;

export async function beginCodeFlow({
  environment,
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
      [oidc.customFetch]: (url, options) => send(url, options, environment, caCertificates),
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
      if (provider.hasClientSecret) {
        const code = readCode(query, state, config.serverMetadata());
        return { code: { issuer, clientId, code, codeVerifier: pkceCodeVerifier, redirectUri } };
      }
      const redirect = Object.assign(new URL(redirectUri), { search: query });
      const checks = {
        pkceCodeVerifier,
        expectedNonce: nonce,
        expectedState: state,
        idTokenExpected: true,
      };
      const tokens = await oidc.authorizationCodeGrant(config, redirect, checks).catch(rethrow);
      return { idToken: tokens.id_token ?? "", accessToken: tokens.access_token };
    },
  };
}

/** Makes the checks of the redirect that the library makes before it exchanges a code. */
function readCode(query: string, state: string, server: oidc.ServerMetadata): string {
  const parameters = new URLSearchParams(query);
  // RFC 9207: the code of another provider must not be sent to this one.
  const fallback = server.authorization_response_iss_parameter_supported ? "" : server.issuer;
  if (parameters.get("state") !== state) throw new Error("the redirect belongs to another login");
  const reasons = [parameters.get("error"), parameters.get("error_description")].filter(Boolean);
  if (reasons.length > 0) throw new Error(reasons.join(": ").slice(0, 500));
  if ((parameters.get("iss") ?? fallback) !== server.issuer)
    throw new Error("the redirect does not name the provider as its issuer");
  return parameters.get("code") ?? "";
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
