// Logins at real managers. Each one generates a key, which never leaves this process's memory.
import type { LoginRequest, LoginResponse } from "@swarmkit/proto/types";
import { bindToKey } from "@swarmkit/spec/access";
import { CliError } from "../../../base/errors.ts";
import { hasStatus } from "../../../client/rpc-error.ts";
import { createUserKey, findKeyId } from "../../../client/tls/user-key.ts";
import { describeTrouble } from "../../../client/trouble.ts";
import { toMs } from "../../../format/time.ts";
import type { Login, LoginService, PendingLogin } from "../../../view-model/logins.ts";
import type { SessionContext } from "../changes.ts";
import { attempt } from "../scope.ts";
import type { Managers } from "./managers.ts";
import { openUserView } from "./user-view.ts";

/** Keeps visitors of the login screen from loading the managers. */
const providersCacheMs = 2000;

export function createLoginService(context: SessionContext, managers: Managers): LoginService {
  let cached: { readonly atMs: number; readonly response: Promise<LoginResponse> } | undefined;
  const describeLogins = (): Promise<LoginResponse> => {
    if (cached === undefined || Math.abs(context.now() - cached.atMs) > providersCacheMs)
      cached = { atMs: context.now(), response: managers.login() };
    return cached.response;
  };
  const register = async (key: string, token: Partial<LoginRequest>): Promise<Login> => {
    const { user } = await managers.login({ ...token, key }).catch((error: unknown) => {
      throw hasStatus(error, "PERMISSION_DENIED") ? loginFailed(error, "") : error;
    });
    if (user === undefined) throw loginFailed("the token is empty", "log in again");
    // A reload closes the view, so the login has the drafts.
    const drafts = new Map<string, string>();
    return {
      name: user.name,
      expiresAt: toMs(user.keys[0]?.expiresAt) || Infinity,
      openView: () =>
        openUserView(
          { ...context, findPlace: () => managers.place },
          () => managers.connectAs(key),
          drafts,
        ),
      async logOut() {
        const client = managers.connectAs(key);
        // Even if this fails, nobody has the key anymore.
        await attempt("logout", () => client.call("Logout", {}).finally(client.close));
      },
    };
  };
  const begin = async (id: string, redirectUri: string): Promise<PendingLogin> => {
    const { audience, providers } = await describeLogins();
    const provider = providers.find(({ clientId, issuer }) => `${issuer} ${clientId}` === id);
    if (provider === undefined)
      throw loginFailed("no login rule has this provider", "reload the page");
    const key = createUserKey();
    const nonce = bindToKey(audience, findKeyId(key));
    const { beginCodeFlow } = await import("../../../client/oidc/code-flow.ts");
    const options = { provider, redirectUri, nonce, environment: context.environment };
    const flow = await beginCodeFlow(options).catch(blameProvider);
    const finish = async (query: string): Promise<Login> =>
      await register(key, await flow.finish(query).catch(blameProvider));
    return { url: flow.url, finish: (query) => attempt("login", () => finish(query)) };
  };
  return {
    listProviders: () =>
      attempt("login", async () =>
        (await describeLogins()).providers.map(({ clientId, issuer }) => `${issuer} ${clientId}`),
      ),
    begin: (id, redirectUri) => attempt("login", () => begin(id, redirectUri)),
    redeem: (linkToken) => attempt("login", () => register(createUserKey(), { linkToken })),
  };
}

function blameProvider(error: unknown): never {
  const remedy = "log in again, or ask an administrator to check the provider and the login rule";
  throw loginFailed(`the exchange with the provider failed: ${describeTrouble(error)}`, remedy);
}

function loginFailed(cause: unknown, remedy: string): CliError {
  return new CliError("auth", { what: "login failed", why: describeTrouble(cause), remedy });
}
