// The rules for imports between swarmctl's directories.
import { type Layer, spec, wireTypes } from "./layer.ts";

export const swarmctl = "packages/swarmctl/src";
/** swarmctl's top-level directories, lowest first. Whatever its layer allows, none imports a later one. */
export const swarmctlOrder: readonly string[] = [
  "base",
  "format",
  "view-model",
  "local",
  "client",
  "operations",
  "stack",
  "cli",
  "ui",
  "hosts",
  "commands",
  "main.ts",
];
const remoteAccess = ["client/oidc", "client/ssh", "client/failover", "client/contexts"];

/** A directory of swarmctl that uses no Node API. */
function pure(name: string, ...lower: readonly string[]): Layer {
  const mayImport = [spec, ...lower.map((other) => `${swarmctl}/${other}`)];
  return { path: `${swarmctl}/${name}`, mayImport, mayImportTypes: wireTypes };
}

/** A directory of swarmctl that may use Node and the pure directories. */
function cli(name: string, ...lower: readonly string[]): Layer {
  const layer = pure(name, "base", "base/parse", "format", "view-model", ...lower);
  return withPackage(layer, "@swarmkit/proto", "node:");
}

/** A directory of swarmctl that builds on the operations. */
function feature(name: string, ...lower: readonly string[]): Layer {
  return cli(
    name,
    "operations/diff",
    "client",
    "operations/command",
    "operations/history",
    "operations/rollout",
    "operations",
    ...lower,
  );
}

function withPackage(layer: Layer, ...packages: readonly string[]): Layer {
  return { ...layer, mayImport: [...layer.mayImport, ...packages] };
}

/** Lowest first. */
export const swarmctlLayers: readonly Layer[] = [
  pure("base"),
  pure("base/parse"),
  pure("format"),
  pure("cli/filters", "base/parse", "format"),
  withPackage(pure("operations/rollout", "base", "format"), "node:util"),
  pure("view-model", "base", "format"),
  withPackage(pure("ui/top", "base/parse", "format", "view-model"), "string-width"),
  pure("ui/web/protocol", "view-model"),
  cli("local"),
  withPackage(pure("ui/web/server", "view-model", "local", "ui/web/protocol"), "node:", "ws"),
  withPackage(
    pure("ui/web/page", "base/parse", "format", "view-model", "ui/web/protocol"),
    "@codemirror",
    "@lezer/highlight",
    "@tanstack/react-virtual",
    "@xterm",
    "anser",
    "react",
    "react-dom",
    "uplot",
  ),
  cli("operations/diff"),
  cli("client"),
  withPackage(cli("ui/terminal", "ui/top", "local"), "ink", "react"),
  withPackage(cli("client/oidc", "client"), "openid-client"),
  cli("client/ssh", "client"),
  cli("client/failover", "client", "client/ssh"),
  cli("client/contexts", "client", "local", "client/ssh", "client/failover"),
  cli("operations/command", "client", "local", "client/ssh", "client/contexts"),
  cli("operations/history", "operations/diff", "client", "operations/command"),
  cli(
    "operations",
    "operations/diff",
    "client",
    "operations/command",
    "operations/history",
    "operations/rollout",
  ),
  feature("cli/flags"),
  feature("cli/print", "cli/filters", "cli/flags"),
  feature("operations/gateway"),
  feature("operations/images", "local"),
  withPackage(feature("stack", "local", "operations/images"), "node-diff3"),
  feature("cli/service-settings", "cli/flags", "stack"),
  feature("ui/session", ...remoteAccess, "cli/flags", "stack", "cli/service-settings"),
  feature("hosts/facts", "client/ssh"),
  feature("hosts/doctor", "client/ssh", "hosts/facts", "stack"),
  feature(
    "hosts",
    "local",
    "client/ssh",
    "client/contexts",
    "stack",
    "hosts/facts",
    "hosts/doctor",
  ),
  feature(
    "commands",
    "local",
    ...remoteAccess,
    "cli/flags",
    "cli/filters",
    "cli/print",
    "operations/gateway",
    "operations/images",
    "stack",
    "cli/service-settings",
    "ui/session",
    "hosts/facts",
    "hosts/doctor",
    "hosts",
  ),
  feature("commands/program/completion", "client/contexts", "stack", "commands"),
  withPackage(
    feature(
      "commands/program",
      "local",
      "client/contexts",
      "commands",
      "commands/program/completion",
    ),
    "commander",
  ),
  { path: `${swarmctl}/main.ts`, mayImport: [swarmctl, "node:"] },
];
