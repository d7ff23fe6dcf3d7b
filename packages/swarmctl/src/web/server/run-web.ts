// The entry point of dist/swarmctl-web.mjs. It throws plain errors: a class bundled here would be a copy, which the
// main program's `instanceof` does not recognize.
import { pageAssets } from "./page-assets.ts";
import { startWebServer, type WebOptions, type WebServer } from "./web-server.ts";

export async function runWeb(options: WebOptions): Promise<WebServer> {
  if (pageAssets === undefined) throw new Error("the page is included only by 'pnpm build'");
  return await startWebServer({ ...options, assets: pageAssets });
}
