// Bundles the page of `swarmctl web` in memory. The build embeds the result in the server's bundle, so that every
// package format contains the page without listing its files.
import { basename, extname } from "node:path";
import { build, type Metafile } from "esbuild";
import type {
  PageAsset,
  PageAssets,
} from "../../packages/swarmctl/src/ui/web/server/page-assets.ts";

import { shareFirstPaint } from "./share-first-paint.ts";

const source = "packages/swarmctl/src/ui/web/page";

const contentTypes: Readonly<Record<string, string>> = {
  ".css": "text/css; charset=utf-8",
  ".html": "text/html; charset=utf-8",
  ".js": "text/javascript; charset=utf-8",
  ".svg": "image/svg+xml",
};

export async function buildPage(): Promise<{ assets: PageAssets; metafile: Metafile }> {
  const { outputFiles, metafile } = await build({
    entryPoints: ["index.html", "icon.svg", "main.tsx", "main.css"].map(
      (name) => `${source}/${name}`,
    ),
    loader: { ".html": "copy", ".svg": "copy" },
    outdir: "page",
    write: false,
    bundle: true,
    splitting: true,
    format: "esm",
    target: ["chrome123", "firefox128", "safari17.5"],
    jsx: "automatic",
    conditions: ["@swarmkit/source"],
    define: { "process.env.NODE_ENV": '"production"' },
    plugins: [shareFirstPaint(`${source}/app.tsx`)],
    minify: true,
    metafile: true,
    logLevel: "warning",
  });
  const entries = outputFiles.map(({ path, text }): [string, PageAsset] => {
    const name = basename(path);
    const contentType = contentTypes[extname(name)];
    if (contentType === undefined) throw new Error(`${name} has no known content type`);
    return [name === "index.html" ? "/" : `/${name}`, { contentType, body: text }];
  });
  return { assets: Object.fromEntries(entries), metafile };
}
