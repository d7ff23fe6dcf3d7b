// Writes the generated files: packages/proto/gen from the .proto files, docs/reference/cli from the command
// definitions, docs/reference/problems from the detectors and the admission rules, docs/reference/compose-keys.md
// from the Compose loader and converter, and docs/reference/defaults.md from the table of defaults.
// With --check, it writes nothing and exits with 1 if a generated file is out of date.
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { formatDescriptor } from "./generate/proto-descriptor.ts";
import { readSchema } from "./generate/proto-schema.ts";
import { formatServices } from "./generate/proto-services.ts";
import { formatTypes } from "./generate/proto-types.ts";

const HEADER = `// Generated from packages/proto/proto by scripts/generate.ts. Do not edit: change the .proto
// files, then run \`pnpm generate\`.
`;

const root = resolve(import.meta.dirname, "..");
const isCheck = process.argv.includes("--check");

const schema = readSchema(join(root, "packages", "proto"));
update("packages/proto/gen", {
  "types.ts": `${HEADER}\n${formatTypes(schema)}`,
  "descriptor.ts": `${HEADER}\n${formatDescriptor(schema)}`,
  "services.ts": `${HEADER}\n${formatServices(schema)}`,
});

// The command definitions import the protobuf code, so they are loaded after it has been written.
const { makeCliReference } = await import("./generate/cli-reference.ts");
update("docs/reference/cli", await makeCliReference());
const { makeProblemReference, makeRuleReference } = await import("./generate/problem-codes.ts");
update("docs/reference/problems", {
  "README.md": makeProblemReference(),
  "rules.md": makeRuleReference(),
});
const { makeComposeKeyReference } = await import("./generate/compose-keys.ts");
const { makeDefaultsReference } = await import("./generate/defaults.ts");
update(
  "docs/reference",
  { "compose-keys.md": makeComposeKeyReference(), "defaults.md": makeDefaultsReference() },
  { keepsOthers: true },
);

/** Writes these files, and by default removes the directory's other files. With --check, it only reports the differences. */
function update(
  directory: string,
  files: Readonly<Record<string, string>>,
  { keepsOthers = false } = {},
): void {
  const path = join(root, directory);
  const existing = existsSync(path) ? readdirSync(path) : [];
  const read = (name: string): string | undefined =>
    existing.includes(name) ? readFileSync(join(path, name), "utf8") : undefined;
  const names = new Set([...Object.keys(files), ...(keepsOthers ? [] : existing)]);
  const stale = [...names].filter((name) => read(name) !== files[name]);
  if (stale.length === 0) return;
  if (isCheck) {
    console.error(
      `${directory} is out of date: ${stale.join(", ")}. Run \`pnpm generate\` and commit the result.`,
    );
    process.exitCode = 1;
    return;
  }
  mkdirSync(path, { recursive: true });
  for (const name of stale) {
    const text = files[name];
    if (text === undefined) rmSync(join(path, name));
    else writeFileSync(join(path, name), text);
  }
}
