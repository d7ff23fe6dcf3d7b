// The server of the service that `swarmctl web enable` runs. The gateway terminates TLS, but other containers may reach
// this port directly, so nothing depends on Host, X-Forwarded-* or the client's address.
import type { IncomingMessage, ServerResponse } from "node:http";
import type { LoginService } from "../../../view-model/logins.ts";
import { callbackPath, type LoginStep, loginPathPrefix } from "../protocol/login.ts";
import { listen } from "./listen.ts";
import type { PageAssets } from "./page-assets.ts";
import { ClientDownloads, type PackClient } from "./serve-client.ts";
import { reply, serveAsset } from "./serve-http.ts";
import { type CookieName, createLoginSteps, type LoginSteps } from "./team-logins.ts";
import { TeamSessions } from "./team-sessions.ts";
import type { WebServer } from "./web-server.ts";

const socketsMax = 512;
/** Some providers have authorization codes of several kilobytes. */
export const bodyBytesMax: number = 16 * 1024;
/** With this prefix, browsers do not let another subdomain or an HTTP page set the cookie. */
const cookiePrefix = "__Host-swarmkit-";
const cookieAttributes = "Path=/; Secure; HttpOnly; SameSite=Strict";

export interface TeamOptions {
  readonly logins: LoginService;
  /** The address of the page, such as `https://ops.example.com`. */
  readonly origin: string;
  /** Undefined for all addresses. */
  readonly host?: string | undefined;
  /** 0 selects a free port. */
  readonly port: number;
  readonly now: () => number;
}

/** Rejects with the system's error if it cannot listen. The URL is the listener's own, not the page's. */
export async function startTeamServer(
  options: TeamOptions & { readonly assets: PageAssets; readonly packClient: PackClient },
): Promise<WebServer> {
  const { assets, host, logins, now } = options;
  const { hostname, origin } = new URL(options.origin);
  // A router or a load balancer may forward port 443 to a gateway that has another port.
  const origins = new Set<string | undefined>([origin, `https://${hostname}`]);
  const sessions = new TeamSessions(hostname, now);
  const steps = createLoginSteps(logins, sessions, now);
  const pages = { ...assets, ...(assets["/"] && { [callbackPath]: assets["/"] }) };
  const downloads = new ClientDownloads(options.packClient);
  const listener = await listen({
    host,
    port: options.port,
    socketsMax,
    onRequest(request, response) {
      if (downloads.serve(request, response)) return;
      if (request.method !== "POST") serveAsset(request, response, pages);
      else if (!origins.has(request.headers.origin)) reply(response, 403, "Unexpected Origin.\n");
      else serveStep(request, response, steps).catch(() => response.destroy());
    },
    admit: (request) =>
      origins.has(request.headers.origin) ? sessions.admit(readCookie(request, "session")) : 403,
  });
  return {
    url: `http://${host ?? "0.0.0.0"}:${listener.port}`,
    close: async () => void (await Promise.all([sessions.close(), listener.close()])),
  };
}

/** Rejects if the client disconnects. */
async function serveStep(
  request: IncomingMessage,
  response: ServerResponse,
  steps: LoginSteps,
): Promise<void> {
  const step = Object.keys(steps).find((name) => request.url === loginPathPrefix + name);
  if (step === undefined) return reply(response, 404, "Not found.\n");
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of request) {
    bytes += chunk.length;
    if (bytes > bodyBytesMax) return reply(response, 413, "The request is too large.\n");
    chunks.push(chunk);
  }
  const outcome = await steps[step as LoginStep](
    {
      origin: request.headers.origin ?? "",
      readCookie: (name) => readCookie(request, name),
      setCookie: (name, token) =>
        response.appendHeader("set-cookie", `${cookiePrefix}${name}=${token}; ${cookieAttributes}`),
    },
    Buffer.concat(chunks).toString(),
  );
  reply(response, 200, JSON.stringify(outcome), "application/json");
}

function readCookie({ headers: { cookie = "" } }: IncomingMessage, name: CookieName): string {
  const start = `${cookiePrefix}${name}=`;
  const pair = cookie.split("; ").find((each) => each.startsWith(start));
  return pair?.slice(start.length) ?? "";
}
