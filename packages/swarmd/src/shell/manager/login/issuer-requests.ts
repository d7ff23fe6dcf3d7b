// The leader's requests to OpenID Connect providers. A client may have no right to read a response, which can also repeat
// the client secret, so errors do not quote it.

import type { LoginCode } from "@swarmkit/proto/types";
import { isSecureUrl } from "@swarmkit/spec/access";
import { formatFinding } from "@swarmkit/spec/text";
import { type Outcome, type Refusal, refuse, succeed } from "../../../core/lib/outcome.ts";
import { type Claims, textOf } from "../../../core/users/claims.ts";
import type { IssuerFailure } from "../../../core/users/issuer-check.ts";
import { describeFailure } from "../../base/net/http-request.ts";
import { readBody } from "../../base/net/read-body.ts";
import { type Environment, findProxy, sendRequest } from "../gateway/outbound-proxy.ts";

export interface IssuerRoute {
  /** Empty to trust the system's roots. */
  readonly ca: string;
  readonly environment: Environment;
}

export interface Tokens {
  readonly idToken: string;
  /** Empty if there is none. */
  readonly accessToken: string;
}

interface Request {
  /** Makes the request a POST. */
  readonly body?: string;
  readonly headers: Readonly<Record<string, string>>;
}

const timeoutMs = 5000;
const responseBytesMax = 256 * 1024;
/** RFC 6749, section 5.2. */
const errorCodes = ["invalid_request", "invalid_client", "invalid_grant", "unauthorized_client"];

export async function discover(issuer: string, route: IssuerRoute): Promise<Claims> {
  const url = `${issuer.replace(/\/$/, "")}/.well-known/openid-configuration`;
  const configuration = await getJson(url, route);
  if (typeof configuration["issuer"] === "string") return configuration;
  throw new Error("the response is not a discovery document");
}

export function endpointOf(configuration: Claims, name: string): string {
  const url = String(configuration[name]);
  if (String(configuration["issuer"]).startsWith("https:") && !url.startsWith("https:"))
    throw new Error(`its ${name} does not use HTTPS`);
  return url;
}

export async function requestTokens(
  configuration: Claims,
  { clientId, code, codeVerifier, issuer, redirectUri }: LoginCode,
  secret: string,
  route: IssuerRoute,
): Promise<Outcome<Tokens>> {
  const methods = [configuration["token_endpoint_auth_methods_supported"]].flat();
  const isBasic =
    methods.includes("client_secret_basic") || !methods.includes("client_secret_post");
  const login = btoa([clientId, secret].map(encodeURIComponent).join(":"));
  const headers = {
    "content-type": "application/x-www-form-urlencoded",
    ...(isBasic && { authorization: `Basic ${login}` }),
  };
  const body = new URLSearchParams({
    grant_type: "authorization_code",
    code,
    code_verifier: codeVerifier,
    redirect_uri: redirectUri,
    ...(!isBasic && { client_id: clientId, client_secret: secret }),
  }).toString();
  try {
    const url = endpointOf(configuration, "token_endpoint");
    const { access_token, error, id_token: idToken } = await getJson(url, route, { body, headers });
    if (typeof idToken === "string") return succeed({ idToken, accessToken: textOf(access_token) });
    const why = errorCodes.find((it) => it === error) ?? "no ID token";
    const remedy =
      why === "invalid_grant"
        ? "log in again"
        : "ask an administrator to check the client ID and the client secret of the login rule";
    return refuse("permission-denied", `${issuer} returned ${why} for the code; ${remedy}`);
  } catch (error) {
    return explainFailure(`exchange the code at ${issuer}`, error);
  }
}

/** A refusal's message is a clause without a remedy. */
export async function requestUserInfo(
  configuration: Claims,
  accessToken: string,
  route: IssuerRoute,
): Promise<Outcome<Claims>> {
  if (configuration["userinfo_endpoint"] === undefined)
    return refuse("failed-precondition", "the provider has no such endpoint");
  try {
    const headers = { authorization: `Bearer ${accessToken}` };
    const url = endpointOf(configuration, "userinfo_endpoint");
    return succeed(await getJson(url, route, { headers }));
  } catch (error) {
    return refuse("failed-precondition", describeIssuerFailure("read it", error).reason);
  }
}

export function explainFailure(action: string, error: unknown): Refusal {
  // Clients would try another manager after "unavailable".
  return refuse("failed-precondition", formatFinding(describeIssuerFailure(action, error)));
}

export function describeIssuerFailure(action: string, error: unknown): IssuerFailure {
  // Node.js appends advice about its own flags.
  const why = describeFailure(error).replace(/;.*/s, "");
  const remedy =
    "check that the managers can reach it, and set the rule's --issuer-ca if it has a private CA";
  return { reason: `the leader cannot ${action}: ${why}`, remedy };
}

/** A POST also returns the body of an OAuth error. */
export async function getJson(
  url: string,
  { ca, environment }: IssuerRoute,
  request?: Request,
): Promise<Claims> {
  const isPost = request?.body !== undefined;
  if (!isSecureUrl(url)) throw new Error("it names an endpoint that does not use HTTPS");
  const target = new URL(url);
  const signal = AbortSignal.timeout(timeoutMs);
  try {
    const response = await sendRequest(target, {
      method: isPost ? "POST" : "GET",
      headers: { accept: "application/json", ...request?.headers },
      body: request?.body,
      ca,
      allowsHttp: true,
      proxy: findProxy(environment, target),
      signal,
    });
    const body = await readBody(response, responseBytesMax);
    if (!(isPost ? [200, 400, 401] : [200]).includes(response.statusCode ?? 0))
      throw new Error(`HTTP status ${response.statusCode}`);
    return { ...JSON.parse(body.toString()) };
  } catch (error) {
    // The parser's message quotes the response.
    if (error instanceof SyntaxError) throw new Error("the response is not JSON");
    throw signal.aborted ? new Error("the request timed out") : error;
  }
}
