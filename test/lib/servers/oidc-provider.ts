// npm's oidc-provider on the loopback interface, with one client and two accounts.
import { once } from "node:events";
import { createServer, type IncomingMessage, type Server, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";
import { exportJWK, generateKeyPair } from "jose";
import Provider, { type ClientMetadata } from "oidc-provider";
import type { Page } from "playwright-core";

export const accounts = {
  alice: { email: "alice@example.com", email_verified: true, groups: ["staff", "ops"] },
  bob: { email: "bob@example.com", email_verified: true, groups: ["staff"] },
} as const;

export type AccountName = keyof typeof accounts;

/** How a provider differs from the default, which has a public client. */
export interface ProviderProfile {
  /** The path of the issuer's URL. */
  readonly path?: string;
  readonly client?: Partial<ClientMetadata>;
  /** The names of the claims that each scope adds to the ID token. */
  readonly scopes?: Record<string, string[]>;
  /** Only UserInfo has the claims of scopes other than `openid`. */
  readonly isThin?: boolean;
  readonly accounts?: Readonly<Record<AccountName, object>>;
}

export class OidcProvider {
  readonly clientId = "swarm";
  readonly issuer: string;
  readonly #server: Server;

  private constructor(server: Server, path = "") {
    this.#server = server;
    this.issuer = `http://127.0.0.1:${(server.address() as AddressInfo).port}${path}`;
  }

  /** By default, the client may redirect to `http://127.0.0.1:PORT/callback`. Other URIs must use HTTPS or a loopback address. */
  static async start(
    redirectUris: readonly string[] = [],
    profile: ProviderProfile = {},
  ): Promise<OidcProvider> {
    const server = createServer().listen(0, "127.0.0.1");
    await once(server, "listening");
    const started = new OidcProvider(server, profile.path);
    const { privateKey } = await generateKeyPair("RS256", { extractable: true });
    const provider = new Provider(started.issuer, {
      clients: [
        {
          client_id: started.clientId,
          application_type: "native",
          token_endpoint_auth_method: "none",
          redirect_uris: ["http://127.0.0.1/callback", ...redirectUris],
          ...profile.client,
        },
      ],
      claims: profile.scopes ?? { email: ["email", "email_verified"], profile: ["groups"] },
      conformIdTokenClaims: profile.isThin === true,
      cookies: { keys: ["test"] },
      features: { devInteractions: { enabled: false } },
      findAccount: (_, sub) => ({
        accountId: sub,
        claims: () => ({ sub, ...(profile.accounts ?? accounts)[sub as AccountName] }),
      }),
      jwks: { keys: [await exportJWK(privateKey)] },
      // The default page loads a font from the internet.
      renderError(context, error) {
        context.body = JSON.stringify(error);
      },
      ttl: { AccessToken: 600, Grant: 600, IdToken: 600, Interaction: 600, Session: 600 },
    });
    const serve = provider.callback();
    const prefix = profile.path?.replace(/\/$/, "") ?? "";
    server.on("request", (request, response) => {
      // The provider finds its mount point by comparing the two.
      Object.assign(request, { originalUrl: request.url, url: request.url?.replace(prefix, "") });
      if (!request.url?.startsWith("/interaction/")) void serve(request, response);
      else
        interact(provider, request, response).catch((error) =>
          response.writeHead(500).end(String(error)),
        );
    });
    return started;
  }

  /** Submits the login form, which the page must be showing or loading. */
  async logIn(page: Page, account: AccountName): Promise<void> {
    await page.getByRole("button", { name: account }).click();
  }

  /** Logs in at an authorization URL without a browser, and returns the URL to which the provider redirects. */
  async authorize(url: string, account: AccountName): Promise<URL> {
    const cookies = new Map<string, string>();
    let next = new URL(url);
    while (next.origin === new URL(this.issuer).origin) {
      const form = next.pathname.includes("/interaction/") && {
        method: "POST",
        body: `account=${account}`,
      };
      const headers = { cookie: [...cookies.values()].join("; ") };
      const response = await fetch(next, { redirect: "manual", headers, ...form });
      for (const [pair = ""] of response.headers.getSetCookie().map((line) => line.split(";")))
        cookies.set(pair.split("=")[0] ?? "", pair);
      const location = response.headers.get("location");
      if (location === null)
        throw new Error(`the provider did not redirect: ${await response.text()}`);
      next = new URL(location, next);
    }
    return next;
  }

  async stop(): Promise<void> {
    const closed = once(this.#server, "close");
    this.#server.close();
    this.#server.closeAllConnections();
    await closed;
  }
}

/** One form both logs in and gives consent. */
async function interact(
  provider: Provider,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  if (request.method !== "POST") {
    const buttons = Object.keys(accounts).map(
      (name) => `<button name="account" value="${name}">${name}</button>`,
    );
    const page = `<!doctype html><title>Log in</title><link rel="icon" href="data:,"><form method="post">${buttons.join("")}</form>`;
    response.writeHead(200, { "content-type": "text/html" }).end(page);
    return;
  }
  const accountId = new URLSearchParams(await text(request)).get("account") ?? "";
  const { params } = await provider.interactionDetails(request, response);
  const grant = new provider.Grant({ accountId, clientId: String(params["client_id"]) });
  grant.addOIDCScope(String(params["scope"]));
  await provider.interactionFinished(request, response, {
    login: { accountId },
    consent: { grantId: await grant.save() },
  });
}
