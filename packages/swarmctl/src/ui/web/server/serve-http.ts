// Serves the page's files, which are the same for everyone and hold no swarm data.
import type { IncomingMessage, ServerResponse } from "node:http";
import type { PageAssets } from "./page-assets.ts";

/** Any other name may be DNS rebinding. The port may differ from the server's, as it does behind `ssh -L`. */
const loopbackHost = /^(?:127\.0\.0\.1|localhost)(?::\d{1,5})?$/;

export const securityHeaders: Readonly<Record<string, string>> = {
  "cache-control": "no-store",
  "content-security-policy": [
    "default-src 'none'",
    "script-src 'self'",
    // xterm creates style elements.
    "style-src 'self' 'unsafe-inline'",
    "img-src 'self'",
    "connect-src 'self'",
    "base-uri 'none'",
    "form-action 'none'",
    "frame-ancestors 'none'",
  ].join("; "),
  "cross-origin-opener-policy": "same-origin",
  "cross-origin-resource-policy": "same-origin",
  "referrer-policy": "no-referrer",
  "x-content-type-options": "nosniff",
};

export function reply(
  response: ServerResponse,
  status: number,
  body: string,
  type = "text/plain; charset=utf-8",
): void {
  response.writeHead(status, { ...securityHeaders, "content-type": type }).end(body);
}

/** Checks Host, and Origin if there is one. A page on another port of this machine is another origin. */
export function isSameOrigin({ headers: { host = "", origin } }: IncomingMessage): boolean {
  return loopbackHost.test(host) && (origin === undefined || origin === `http://${host}`);
}

export function serveAsset(
  request: IncomingMessage,
  response: ServerResponse,
  assets: PageAssets,
): void {
  const [path = ""] = (request.url ?? "").split("?");
  const asset = Object.hasOwn(assets, path) ? assets[path] : undefined;
  if (request.method !== "GET" && request.method !== "HEAD") {
    response.setHeader("allow", "GET, HEAD");
    reply(response, 405, "Method not allowed.\n");
  } else if (asset === undefined) {
    reply(response, 404, "Not found.\n");
  } else {
    reply(response, 200, asset.body, asset.contentType);
  }
}
