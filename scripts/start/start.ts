// The startup code of a built program. The build places it at the top of the bundle, before the program itself.
import { keptPrefix, loadProgram } from "./load-program.ts";

/** The bundled program: a function that takes Node.js's module-scope values and `keepCompiled`. */
export type Program = (
  load: NodeJS.Require,
  module: NodeJS.Module,
  dir: string,
  importModule: (name: string) => Promise<unknown>,
  keepCompiled?: () => Promise<void>,
) => void;

/** The program's position in its file, and its digest. */
export interface ProgramPlace {
  readonly path: string;
  readonly line: number;
  readonly digest: string;
}

/**
 * Runs the program, using the code cache from an earlier run if there is one. The wrapper's text must be
 * `function () { return (PROGRAM)}`.
 */
export function start(
  wrapper: () => Program,
  place: ProgramPlace,
  ...[load, module, dir, importModule]: Parameters<Program>
): void {
  const { NODE_COMPILE_CACHE: cache = "" } = process.env;
  if (cache === "") {
    wrapper()(load, module, dir, importModule);
    return;
  }
  // Keep child Node.js processes from inheriting the cache directory.
  delete process.env["NODE_COMPILE_CACHE"];
  const { path, line, digest } = place;
  // A cache holds the code of the run that wrote it. A deployment needs far more, which would slow other commands down.
  const variant = process.argv.includes("deploy") ? "-deploy" : "";
  const keptPath = `${cache}/${keptPrefix}${process.version}-${process.arch}-${digest}${variant}`;
  // DNS queries wait while swarmd restarts, so a new release compiles what it can before the old one stops.
  const interimPath = `${keptPath}-upgrade`;
  const source = String(wrapper);
  const loaded = loadProgram<Program>({
    // The parentheses make V8 compile the program without preparsing it. Adding them here would copy the whole text.
    text: source.slice(source.indexOf("(function"), -1),
    path,
    line,
    keptPath: process.argv[2] === "prepare-upgrade" ? interimPath : keptPath,
    interimPath,
  });
  loaded.value(load, module, dir, importModule, loaded.keep);
}
