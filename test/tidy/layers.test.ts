// Import boundaries: the layer table in ARCHITECTURE.md matches the checker's rules, the checker detects
// violations, and the sources contain none.

import { existsSync } from "node:fs";
import { expect, test } from "vitest";
import { findArrowsUp, findViolations, listSources } from "../../scripts/check-imports.ts";
import type { Layer } from "../../scripts/layers/layer.ts";
import { layers } from "../../scripts/layers/layers.ts";
import { swarmctl, swarmctlOrder } from "../../scripts/layers/swarmctl.ts";
import { findCode, readTable } from "./markdown.ts";
import { readText } from "./repository.ts";

const swarmd = "packages/swarmd/src";

const rowsMax = 12;

/** A row of the layer table in ARCHITECTURE.md, which groups several of the checker's layers. */
interface Row {
  readonly name: string;
  readonly paths: readonly string[];
  /** Names of other rows. */
  readonly mayImport: readonly string[];
}

function readRows(page: string): readonly Row[] {
  return readTable(page, "Layers").map(([name = "", paths = "", mayImport = ""]) => ({
    name,
    paths: findCode(paths).map((path) =>
      path.replace(/^(?=core|shell)/, `${swarmd}/`).replace(/\/$/, ""),
    ),
    mayImport: mayImport.split(", ").filter((other) => other !== ""),
  }));
}

function isWithin(path: string, directory: string): boolean {
  return `${path}/`.startsWith(`${directory}/`);
}

/** The row whose directory matches the path most specifically. */
function findRow(rows: readonly Row[], path: string): Row | undefined {
  return rows
    .flatMap((row) => row.paths.map((directory) => ({ row, directory })))
    .filter(({ directory }) => isWithin(path, directory))
    .toSorted((a, b) => b.directory.length - a.directory.length)[0]?.row;
}

/** The rows that a layer's rules give it access to. Third-party packages belong to no row. */
function findImportedRows(rows: readonly Row[], layer: Layer): readonly Row[] {
  const targets = [...layer.mayImport, ...(layer.mayImportTypes ?? [])].map((target) =>
    target.replace(/^@swarmkit\//, "packages/"),
  );
  return rows.filter((row) =>
    targets.some(
      (target) => findRow(rows, target) === row || row.paths.some((path) => isWithin(path, target)),
    ),
  );
}

/** Differences between the table and the checker's rules. The table omits test support code. */
function findDrift(rows: readonly Row[], rules: readonly Layer[]): readonly string[] {
  const shipped = rules.filter(({ path }) => !path.endsWith("/testing"));
  const unlisted = shipped
    .filter(({ path }) => findRow(rows, path) === undefined)
    .map(({ path }) => `${path} has no row`);
  const wrong = rows.flatMap((row) => {
    const members = shipped.filter(({ path }) => findRow(rows, path) === row);
    if (members.length === 0) return [`${row.name} matches no layer`];
    const imported = members.flatMap((layer) => findImportedRows(rows, layer));
    const names = rows
      .filter((other) => other !== row && imported.includes(other))
      .map(({ name }) => name)
      .join(", ");
    return names === row.mayImport.join(", ") ? [] : [`${row.name} may import: ${names}`];
  });
  return [...unlisted, ...wrong];
}

const table = readRows(readText("ARCHITECTURE.md"));

test("the layer table in ARCHITECTURE.md is short and summarizes the checker's rules", () => {
  expect(table.length).toBeLessThanOrEqual(rowsMax);
  expect(findDrift(table, layers)).toEqual([]);
});

test("a layer without a row, and a row without a layer, are detected", () => {
  const added: Layer = { path: "packages/other/src", mayImport: [] };
  expect(findDrift(table, [...layers, added])).toEqual(["packages/other/src has no row"]);
  const stale: Row = { name: "other", paths: ["packages/other"], mayImport: [] };
  expect(findDrift([...table, stale], layers)).toEqual(["other matches no layer"]);
});

test("an import allowed only by the checker, or only by the table, is detected", () => {
  const added: Layer = { path: "packages/raft/src/x", mayImport: ["@swarmkit/spec"] };
  expect(findDrift(table, [...layers, added])).toEqual(["raft may import: spec"]);
  const stale = table.map((row) =>
    row.name === "spec" ? { ...row, mayImport: ["proto", "raft"] } : row,
  );
  expect(findDrift(stale, layers)).toEqual(["spec may import: proto"]);
});

test("every layer's directory exists", () => {
  expect(layers.filter(({ path }) => !existsSync(path)).map(({ path }) => path)).toEqual([]);
});

test("a program's layers depend only on lower layers", () => {
  expect(findArrowsUp(layers)).toEqual([]);
  const wing = (name: string, ...below: readonly string[]): Layer => ({
    path: `${swarmd}/shell/${name}`,
    mayImport: below.map((other) => `${swarmd}/shell/${other}`),
  });
  const circle = [wing("base"), wing("worker", "base", "manager"), wing("manager", "worker")];
  expect(findArrowsUp(circle)).toEqual([
    `${swarmd}/shell/worker may import ${swarmd}/shell/manager, which is above it`,
  ]);
});

test("no source imports across a boundary", () => {
  const sources = listSources();
  expect(sources.length).toBeGreaterThan(100);
  expect(sources.flatMap((path) => findViolations(path, readText(path)))).toEqual([]);
});

const planted: readonly (readonly [string, string, string])[] = [
  [
    "a component that imports a sibling",
    `${swarmd}/core/scheduler/x.ts`,
    'import { Allocator } from "../allocator/allocator.ts";',
  ],
  ["a core that imports Node", `${swarmd}/core/agent/x.ts`, 'import { open } from "node:fs";'],
  [
    "a core that imports proto's code",
    `${swarmd}/core/store/x.ts`,
    'import { getCodec } from "@swarmkit/proto";',
  ],
  [
    "a core that imports types together with code",
    `${swarmd}/core/store/x.ts`,
    'import { type Task } from "@swarmkit/proto/types";',
  ],
  ["a core that imports the shell", `${swarmd}/core/lib/x.ts`, 'import "../../shell/clock.ts";'],
  ["a model that imports the store", `${swarmd}/core/model/x.ts`, 'import "../store/types.ts";'],
  ["a shell that imports swarmctl", `${swarmd}/shell/node/x.ts`, 'import "@swarmkit/swarmctl";'],
  [
    "a docker executor that imports gRPC",
    `${swarmd}/shell/worker/docker/x.ts`,
    'import { Server } from "@grpc/grpc-js";',
  ],
  [
    "a worker that imports the manager",
    `${swarmd}/shell/worker/agent/x.ts`,
    'import { Manager } from "../../manager/manager.ts";',
  ],
  [
    "a manager that imports the worker",
    `${swarmd}/shell/manager/x.ts`,
    'import type { Executor } from "../worker/executor/port.ts";',
  ],
  [
    "a wing that imports one above it",
    `${swarmd}/shell/tls/x.ts`,
    'import type { StatePaths } from "../identity/state-dir/state-paths.ts";',
  ],
  [
    "an API that imports gRPC",
    `${swarmd}/shell/manager/api/x.ts`,
    'import type { Server } from "@grpc/grpc-js";',
  ],
  [
    "an API that imports what is bound to gRPC",
    `${swarmd}/shell/manager/api/x.ts`,
    'import type { CallContext } from "../../grpc/server/service.ts";',
  ],
  ["a shell's file outside all wings", `${swarmd}/shell/x.ts`, 'import "node:fs";'],
  [
    "a raft that imports anything",
    "packages/raft/src/x.ts",
    'export type { Task } from "@swarmkit/proto/types";',
  ],
  [
    "a spec that imports proto's code",
    "packages/spec/src/x.ts",
    'import { getCodec } from "@swarmkit/proto";',
  ],
  [
    "a swarmctl that imports raft",
    "packages/swarmctl/src/commands/x.ts",
    'import "@swarmkit/raft";',
  ],
  ["a loose file in swarmctl", "packages/swarmctl/src/x.ts", 'import "node:fs";'],
  [
    "an operation that imports a command",
    "packages/swarmctl/src/operations/x.ts",
    'import "../commands/up.ts";',
  ],
  [
    "a view that imports the client",
    "packages/swarmctl/src/view-model/x.ts",
    'import "../client/control-client.ts";',
  ],
  [
    "a parser of swarmctl that imports lazily",
    "packages/swarmctl/src/base/parse/x.ts",
    'const files = await import("node:fs");',
  ],
  ["a file outside all layers", "packages/other/src/x.ts", 'import "node:fs";'],
];

test.each(planted)("the checker finds %s", (_, path, source) => {
  expect(findViolations(path, source)).toHaveLength(1);
});

test("the checker accepts allowed imports", () => {
  const source = [
    'import type { Task } from "@swarmkit/proto/types";',
    'import { assert } from "../lib/assert.ts";',
    'import { filtersFor } from "./filters.ts";',
  ].join("\n");
  expect(findViolations(`${swarmd}/core/scheduler/x.ts`, source)).toEqual([]);
});

test("no layer of swarmctl may import from a later top-level directory", () => {
  const rankOf = (path) => swarmctlOrder.indexOf(path.split("/")[3]);
  const upward = layers
    .filter(({ path }) => path.startsWith(swarmctl))
    .flatMap(({ mayImport, path }) =>
      mayImport
        .filter((it) => it.startsWith(swarmctl) && rankOf(it) > rankOf(path))
        .map((it) => `${path}: ${it}`),
    );
  expect(upward).toEqual([]);
});

test("swarmctl has at most 12 top-level directories", () => {
  const directories = listSources().flatMap(
    (path) => /^packages\/swarmctl\/src\/([^/]+)\//.exec(path)?.[1] ?? [],
  );
  // Test helpers are not listed as sources.
  expect(new Set([...directories, "testing"]).size).toBeLessThanOrEqual(12);
});
