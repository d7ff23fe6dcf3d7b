// The entry point of dist/swarmctl-web.mjs. It throws plain errors: a class bundled here would be a copy, which the
// main program's `instanceof` does not recognize.
import { once } from "node:events";
import { realpath } from "node:fs/promises";
import { packClient } from "./pack-client.ts";
import { type PageAssets, pageAssets } from "./page-assets.ts";
import { startTeamServer, type TeamOptions } from "./team-server.ts";
import { startWebServer, type WebOptions, type WebServer } from "./web-server.ts";

interface Announced {
  readonly onListening: (url: string) => void;
}

/** Serves the page until the signal aborts. */
export async function runWeb(options: WebOptions & Announced, signal: AbortSignal): Promise<void> {
  await run(await startWebServer({ ...options, assets: findAssets() }), options, signal);
}

/** Serves the team's page until the signal aborts. */
export async function runTeam(
  options: TeamOptions & Announced,
  signal: AbortSignal,
): Promise<void> {
  const program = await realpath(process.argv[1] ?? "");
  const source = { program, node: process.execPath, origin: options.origin };
  const server = await startTeamServer({
    ...options,
    assets: findAssets(),
    packClient: (kind) => packClient(kind, source),
  });
  await run(server, options, signal);
}

function findAssets(): PageAssets {
  if (pageAssets === undefined) throw new Error("the page is included only by 'pnpm build'");
  return pageAssets;
}

async function run(server: WebServer, options: Announced, signal: AbortSignal): Promise<void> {
  options.onListening(server.url);
  if (!signal.aborted) await once(signal, "abort");
  await server.close();
}
