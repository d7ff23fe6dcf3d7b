// The entry point of dist/swarmctl-web.mjs. It throws plain errors: a class bundled here would be a copy, which the
// main program's `instanceof` does not recognize.
import { once } from "node:events";
import { pageAssets } from "./page-assets.ts";
import { startWebServer, type WebOptions } from "./web-server.ts";

/** Serves the page until the signal aborts. */
export async function runWeb(
  options: WebOptions & { readonly onListening: (url: string) => void },
  signal: AbortSignal,
): Promise<void> {
  if (pageAssets === undefined) throw new Error("the page is included only by 'pnpm build'");
  const server = await startWebServer({ ...options, assets: pageAssets });
  options.onListening(server.url);
  if (!signal.aborted) await once(signal, "abort");
  await server.close();
}
