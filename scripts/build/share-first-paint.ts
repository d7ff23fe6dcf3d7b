// esbuild makes a chunk for each combination of screens that share code, so the first paint would need about 16 requests.
// If every part that is loaded on demand also imports the application, which has been loaded already, all of its code
// has the same combination, and is one chunk.
import { relative, resolve } from "node:path";
import type { Plugin } from "esbuild";

const namespace = "on-demand";

export function shareFirstPaint(application: string): Plugin {
  return {
    name: "share-first-paint",
    setup(build) {
      build.onResolve({ filter: /^\./ }, ({ kind, path, resolveDir }) =>
        kind === "dynamic-import"
          ? { namespace, path: relative(".", resolve(resolveDir, path)) }
          : undefined,
      );
      build.onLoad({ filter: /./, namespace }, ({ path }) => ({
        contents: `import ${JSON.stringify(resolve(application))}; export * from ${JSON.stringify(resolve(path))};`,
        resolveDir: ".",
      }));
    },
  };
}
