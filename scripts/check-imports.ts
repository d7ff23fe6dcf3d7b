// Fails when a source file imports across a layer boundary.
import { globSync, readFileSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import type { Layer } from "./layers/layer.ts";
import { core, layers, shell } from "./layers/layers.ts";
import { swarmctl, swarmctlOrder } from "./layers/swarmctl.ts";

const importPattern =
  /^(import|export)(\s+type)?\b[^"';]*?\bfrom\s+"([^"]+)"|^import\s+"([^"]+)"|\bimport\(\s*"([^"]+)"/gm;

/** Returns one message for each import in the file that its layer does not allow. */
export function findViolations(file: string, source: string): readonly string[] {
  const layer = layerOf(file);
  const violations: string[] = [];
  for (const match of source.matchAll(importPattern)) {
    const specifier = match[3] ?? match[4] ?? match[5] ?? "";
    const target = specifier.startsWith(".")
      ? relative(".", join(dirname(file), specifier))
      : specifier;
    if (layer !== undefined && isAllowed(layer, target, match[2] !== undefined)) continue;
    violations.push(`${file}: ${layer?.path ?? "(no layer)"} may not import ${target}`);
  }
  return violations;
}

function layerOf(file: string): Layer | undefined {
  const containing = layers.filter(({ path }) => `${file}/`.startsWith(`${path}/`));
  return containing.sort((a, b) => a.path.length - b.path.length).at(-1);
}

function isAllowed(layer: Layer, target: string, isTypeOnly: boolean): boolean {
  // Every call into a C library goes through the bindings beside the loader.
  if (target.endsWith("/load-koffi.ts")) return layer.path === `${shell}/base/native`;
  if (target.startsWith(swarmctl) && rankOf(target) > rankOf(layer.path)) return false;
  // In swarmctl, a layer does not include the layers in its subdirectories.
  if (target.startsWith(swarmctl) && !layer.mayImport.includes(swarmctl))
    return [layer.path, ...layer.mayImport].includes(layerOf(target)?.path ?? "");
  if (target.startsWith(`${layer.path}/`)) return true;
  const allowed = isTypeOnly
    ? [...layer.mayImport, ...(layer.mayImportTypes ?? [])]
    : layer.mayImport;
  return allowed.some((prefix) =>
    prefix.endsWith(":")
      ? target.startsWith(prefix)
      : target === prefix || target.startsWith(`${prefix}/`),
  );
}

function rankOf(path: string): number {
  return swarmctlOrder.findIndex((name) => `${path}/`.startsWith(`${swarmctl}/${name}/`));
}

/** Finds rules that let a program's layer import a layer listed after it. Forbidding these prevents import cycles. */
export function findArrowsUp(drawn: readonly Layer[]): readonly string[] {
  const paths = drawn.map(({ path }) => path);
  return drawn
    .filter(({ path }) => [core, shell, swarmctl].some((root) => path.startsWith(root)))
    .flatMap(({ path, mayImport }) =>
      mayImport
        .filter((target) => paths.indexOf(target) > paths.indexOf(path))
        .map((target) => `${path} may import ${target}, which is above it`),
    );
}

/** Lists the production sources. Tests and test helpers may import anything in their package. */
export function listSources(): readonly string[] {
  return globSync("packages/*/{src,gen}/**/*.{ts,tsx}")
    .filter((file) => !/\.test\.tsx?$|\.contract\.ts$|\/testing\//.test(file))
    .sort();
}

if (import.meta.main) {
  const violations = listSources().flatMap((file) =>
    findViolations(file, readFileSync(file, "utf8")),
  );
  for (const violation of violations) console.error(violation);
  process.exitCode = violations.length === 0 ? 0 : 1;
}
