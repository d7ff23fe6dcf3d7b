import { readFileSync } from "node:fs";
import { dirname, resolve } from "node:path";
import type { Plugin } from "esbuild";

const packageDir = resolve("packages/spec");
const namedImport = /^import \{([^}]*)\} from "@swarmkit\/spec([^"]*)";/gm;
const namedExport = /^export \{([^}]*)\} from "(\.[^"]*)";/gm;

/**
 * Imports each name of `@swarmkit/spec` from the module that defines it. Importing an index file would initialize every
 * module behind it that any part of the program uses.
 */
export const bypassBarrels: Plugin = {
  name: "bypass-barrels",
  setup(builder) {
    const origins = readOrigins();
    const rewrite = (statement: string, list: string, subpath: string): string => {
      const imports = splitNames(list).map((name) => {
        const origin = origins.get(`.${subpath} ${name.split(" ")[0]}`);
        return `import { ${name} } from ${JSON.stringify(origin ?? `@swarmkit/spec${subpath}`)};`;
      });
      // Keep the line numbers for the source map.
      return imports.join("") + statement.replace(/[^\n]/g, "");
    };
    builder.onLoad({ filter: /\/packages\/swarm(?:ctl|d)\/src\/.*\.ts$/ }, ({ path }) => ({
      contents: readFileSync(path, "utf8").replace(namedImport, rewrite),
      loader: "ts",
    }));
  },
};

/** Maps `SUBPATH NAME` to the path of a module. */
function readOrigins(): ReadonlyMap<string, string> {
  const { exports } = JSON.parse(readFileSync(resolve(packageDir, "package.json"), "utf8"));
  const origins = new Map<string, string>();
  for (const subpath of Object.keys(exports)) {
    const barrel = resolve(packageDir, exports[subpath]["@swarmkit/source"]);
    for (const [, list = "", from = ""] of readFileSync(barrel, "utf8").matchAll(namedExport)) {
      for (const name of splitNames(list))
        origins.set(`${subpath} ${name}`, resolve(dirname(barrel), from));
    }
  }
  return origins;
}

function splitNames(list: string): readonly string[] {
  const names = list.split(",").map((name) => name.trim());
  return names.filter((name) => name !== "" && !name.startsWith("type "));
}
