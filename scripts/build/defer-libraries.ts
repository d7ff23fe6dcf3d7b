import type { Plugin } from "esbuild";

/** The export that the sources use from each library. */
const deferred: Readonly<Record<string, string>> = { croner: "Cron", re2js: "RE2JS" };

/**
 * Initializes large libraries on first use. Spec validation is synchronous, so it cannot import them dynamically, yet
 * few specs have a cron schedule or a regular expression. esbuild compiles each use of a CommonJS export to a property
 * access, which runs the getter.
 */
export const deferLibraries: Plugin = {
  name: "defer-libraries",
  setup(builder) {
    const namespace = "deferred";
    const filter = new RegExp(`^(?:${Object.keys(deferred).join("|")})$`);
    builder.onResolve({ filter, namespace: "file" }, ({ path, resolveDir }) => ({
      path,
      namespace,
      pluginData: resolveDir,
      sideEffects: false,
    }));
    builder.onLoad({ filter, namespace }, ({ path, pluginData }) => ({
      contents: `module.exports = { get ${deferred[path]}() { return require("${path}").${deferred[path]}; } };`,
      resolveDir: pluginData,
    }));
  },
};
