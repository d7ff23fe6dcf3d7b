// Runs the code flow in the user's browser, with a redirect to the loopback interface (RFC 8252).
import { spawn } from "node:child_process";
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import type { LoginProvider } from "@swarmkit/proto/types";
import { parseRedirect } from "@swarmkit/spec/access";
import type { Environment } from "../https-request.ts";
import type { LoginProof } from "./code-flow.ts";

export interface BrowserLoginOptions {
  readonly provider: LoginProvider;
  readonly nonce: string;
  /** Overrides the port of the provider's redirect. */
  readonly port: number | undefined;
  readonly environment: Environment;
  readonly signal: AbortSignal;
  /** Called with the provider's login page. */
  readonly onUrl: (url: string) => void;
}

export async function logInWithBrowser({
  environment,
  nonce,
  onUrl,
  port,
  provider,
  signal,
}: BrowserLoginOptions): Promise<LoginProof> {
  const { beginCodeFlow } = await import("./code-flow.ts");
  const redirect = parseRedirect(provider.redirect ?? "") ?? { host: "127.0.0.1", port: 0 };
  const server = createServer().listen(port ?? redirect.port, "127.0.0.1");
  try {
    await once(server, "listening");
    const redirectUri = `http://${redirect.host}:${(server.address() as AddressInfo).port}/callback`;
    const flow = await beginCodeFlow({ provider, redirectUri, nonce, environment });
    server.on("request", (request, response) => {
      const url = URL.parse(request.url ?? "", redirectUri);
      const headers = { "content-type": "text/plain", connection: "close" };
      // Any program or web page on this host can send a request, which must not end the login.
      if (url?.searchParams.get("state") !== flow.state) response.writeHead(404, headers).end();
      else {
        response.once("close", () => server.emit("redirect", url.search));
        response
          .writeHead(200, headers)
          .end("You can close this tab. swarmctl shows the result.\n");
      }
    });
    onUrl(flow.url);
    const [query] = await once(server, "redirect", { signal });
    return await flow.finish(query);
  } finally {
    server.close().closeAllConnections();
  }
}

const openers: Partial<Record<NodeJS.Platform, readonly string[]>> = {
  darwin: ["open"],
  // `start` needs cmd.exe, which would interpret the & and % in the URL.
  win32: ["rundll32", "url.dll,FileProtocolHandler"],
};

/** Ignores failures, because the user can open the printed URL. */
export function openBrowser(url: string, environment: Environment): void {
  const { BROWSER } = environment;
  const [program = "xdg-open", ...words] = BROWSER ? [BROWSER] : (openers[process.platform] ?? []);
  spawn(program, [...words, url], { stdio: "ignore", detached: true })
    .on("error", () => {})
    .unref();
}
