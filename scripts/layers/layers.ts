// The complete rules for imports between layers. ARCHITECTURE.md summarizes them, and a tidy test checks the summary.

import { type Layer, spec, wireTypes } from "./layer.ts";
import { swarmctlLayers } from "./swarmctl.ts";

export const core = "packages/swarmd/src/core";
export const shell = "packages/swarmd/src/shell";

/** Lower layers that every core component may import. Components do not import their siblings by default. */
const below = [
  `${core}/lib`,
  `${core}/model`,
  `${core}/store`,
  `${core}/records`,
  `${core}/releases`,
  `${core}/routes`,
  `${core}/local-data`,
  spec,
];

const commonFeatures = ["backups", "control", "notify", "users"].map((name) => `${core}/${name}`);
const planning = ["control", "orchestrator", "plan"].map((name) => `${core}/${name}`);

function component(name: string, ...more: readonly string[]): Layer {
  return {
    path: `${core}/${name}`,
    mayImport: [...below, ...more],
    mayImportTypes: wireTypes,
  };
}

/** A lower layer that reads and writes the store for several components. */
function overStore(name: string, ...lower: readonly string[]): Layer {
  return {
    path: `${core}/${name}`,
    mayImport: [`${core}/lib`, `${core}/model`, `${core}/store`, spec, ...lower],
    mayImportTypes: wireTypes,
  };
}

/** A file belongs to the innermost layer that contains it. */
export const layers: readonly Layer[] = [
  { path: "packages/proto/gen", mayImport: ["packages/proto/src"] },
  { path: "packages/proto/src", mayImport: ["packages/proto/gen", "protobufjs", "long"] },
  { path: "packages/proto/src/bulk", mayImport: ["node:"] },
  { path: "packages/raft/src", mayImport: [] },
  { path: "packages/spec/src", mayImport: [], mayImportTypes: wireTypes },
  {
    path: "packages/spec/src/compose",
    mayImport: ["packages/spec/src", "yaml"],
    mayImportTypes: wireTypes,
  },
  { path: "packages/spec/src/records", mayImport: ["packages/spec/src", "@swarmkit/proto"] },
  { path: "packages/spec/src/admission", mayImport: ["packages/spec/src", "@swarmkit/proto"] },
  { path: "packages/spec/src/cdi", mayImport: ["packages/spec/src", "yaml"] },
  { path: "packages/spec/src/patterns", mayImport: ["packages/spec/src", "re2js"] },
  { path: "packages/spec/src/cron", mayImport: ["packages/spec/src", "croner"] },
  { path: "packages/spec/src/pods", mayImport: ["packages/spec/src", "@swarmkit/proto"] },
  { path: "packages/spec/src/releases", mayImport: ["packages/spec/src", "@swarmkit/proto"] },
  { path: "packages/spec/src/docker", mayImport: ["packages/spec/src", "@swarmkit/proto"] },
  { path: `${core}/lib`, mayImport: [spec], mayImportTypes: wireTypes },
  { path: `${core}/model`, mayImport: [`${core}/lib`, spec], mayImportTypes: wireTypes },
  {
    path: `${core}/store`,
    mayImport: [`${core}/lib`, `${core}/model`, spec, "sorted-btree"],
    mayImportTypes: wireTypes,
  },
  overStore("records"),
  overStore("releases", `${core}/records`),
  overStore("routes", `${core}/records`),
  {
    path: `${core}/container`,
    mayImport: [`${core}/lib`, `${core}/model`, spec],
    mayImportTypes: wireTypes,
  },
  component("local-data", `${core}/container`),
  component("log-search", "@swarmkit/proto"),
  component("agent", `${core}/log-search`),
  ...["allocator", "autoscale", "ca", "scheduler"].map((name) => component(name)),
  // Admission asks the scheduler's filters whether a node could start a replacement.
  component("control", `${core}/container`, `${core}/scheduler`),
  component("csi"),
  component("docker-api"),
  component("floating-ip", "@swarmkit/proto"),
  // Checks the placement rules of the tasks that a returning node keeps.
  component("dispatcher", `${core}/floating-ip`, `${core}/log-search`, `${core}/scheduler`),
  ...["endpoints", "engine-exchange", "events", "gateway"].map((name) => component(name)),
  component("gossip", "@swarmkit/proto"),
  component("log-broker"),
  component("network", `${core}/gossip`, "@swarmkit/proto"),
  component("node"),
  component("orchestrator"),
  component("images"),
  component("role-manager"),
  component("usage", `${core}/engine-exchange`),
  component("zone"),
  // Redacts the objects of the Control API and the Docker API.
  {
    ...component("access", `${core}/control`, `${core}/docker-api`, `${core}/images`),
    mayImportTypes: [...wireTypes, "@swarmkit/proto", `${core}/engine-exchange`],
  },
  component("problems", `${core}/access`, `${core}/gateway`),
  component("notify", `${core}/gateway`, `${core}/problems`),
  component("deployments", `${core}/access`, `${core}/control`),
  component("users", `${core}/access`),
  component("backups", `${core}/control`, `${core}/images`, `${core}/users`),
  // Updates services as the Control API does, after a backup.
  component("image-updates", `${core}/backups`, `${core}/control`, `${core}/notify`),
  component("audit", `${core}/access`, `${core}/events`),
  // The only layer that knows which components run on the leader.
  component(
    "leader",
    `${core}/access`,
    `${core}/allocator`,
    `${core}/ca`,
    `${core}/control`,
    `${core}/deployments`,
    `${core}/gateway`,
    `${core}/images`,
    `${core}/orchestrator`,
    `${core}/scheduler`,
  ),
  // Runs the leader's components on a copy of the store.
  component(
    "plan",
    `${core}/control`,
    `${core}/leader`,
    `${core}/orchestrator`,
    `${core}/scheduler`,
  ),
  // Removes nodes as the Control API does, and predicts drains.
  component("node-groups", ...planning),
  component("pull-ahead", ...planning, `${core}/container`),
  // These collect what each feature does when the store goes back in time, and when a person leaves.
  component("restore", ...commonFeatures, `${core}/node-groups`, `${core}/orchestrator`),
  component("offboarding", ...commonFeatures, `${core}/access`),
  component("replica", "@swarmkit/raft"),
  // The Watch API returns the same objects as the Control API, in the same format.
  component("watch", `${core}/control`, `${core}/replica`),
  // The complete manager, run by both the shell and the simulator.
  component(
    "manager",
    `${core}/leader`,
    `${core}/replica`,
    `${core}/role-manager`,
    "@swarmkit/raft",
  ),
  // The shell's layers, lowest first. Manager and worker do not import each other: the node layer combines them.
  {
    path: `${shell}/base`,
    mayImport: [
      `${core}/lib`,
      `${core}/records`,
      `${core}/store`,
      "@grpc/grpc-js",
      "@swarmkit/proto",
      spec,
      "node:",
      "pino",
      "prom-client",
    ],
    mayImportTypes: [`${core}/model`, `${core}/usage`],
  },
  { path: `${shell}/base/native`, mayImport: ["node:"], mayImportTypes: ["koffi"] },
  {
    path: `${shell}/dns`,
    mayImport: [`${core}/lib`, `${core}/zone`, `${shell}/base`, "dns-packet", "node:"],
    mayImportTypes: [`${core}/network`],
  },
  {
    path: `${shell}/log-search`,
    mayImport: [`${core}/lib`, `${core}/log-search`, `${shell}/base`, "@swarmkit/proto", "node:"],
  },
  {
    path: `${shell}/tls`,
    mayImport: [`${core}/lib`, `${core}/model`, `${shell}/base`, spec, "node-forge", "node:"],
  },
  {
    path: `${shell}/grpc`,
    mayImport: [
      `${core}/ca`,
      `${core}/lib`,
      `${shell}/base`,
      `${shell}/tls`,
      "@grpc/grpc-js",
      "@swarmkit/proto",
      spec,
      "node:",
    ],
  },
  {
    path: `${shell}/identity`,
    mayImport: [
      `${core}/ca`,
      `${core}/lib`,
      `${core}/model`,
      `${shell}/base`,
      `${shell}/tls`,
      `${shell}/grpc`,
      "@noble/ciphers",
      "@swarmkit/proto",
      "node:",
    ],
  },
  {
    path: `${shell}/gossip`,
    mayImport: [
      `${core}/gossip`,
      `${core}/lib`,
      `${core}/model`,
      `${shell}/base`,
      "@swarmkit/proto",
      spec,
      "node:",
    ],
  },
  {
    path: `${shell}/plugins`,
    mayImport: [
      `${core}/agent`,
      `${core}/csi`,
      `${core}/dispatcher`,
      `${core}/lib`,
      `${core}/model`,
      `${shell}/base`,
      "@grpc/grpc-js",
      "@swarmkit/proto",
      spec,
      "node:",
    ],
  },
  {
    path: `${shell}/worker`,
    mayImport: [
      `${core}/agent`,
      `${core}/container`,
      `${core}/engine-exchange`,
      `${core}/lib`,
      `${core}/log-broker`,
      `${core}/log-search`,
      `${core}/model`,
      `${core}/usage`,
      `${core}/local-data`,
      `${shell}/base`,
      `${shell}/gossip`,
      `${shell}/grpc`,
      `${shell}/identity`,
      `${shell}/log-search`,
      `${shell}/plugins`,
      "@swarmkit/proto",
      spec,
      "node:",
    ],
  },
  {
    path: `${shell}/worker/network`,
    mayImport: [
      `${core}/gateway`,
      `${shell}/tls`,
      `${core}/gossip`,
      `${core}/lib`,
      `${core}/network`,
      `${shell}/base`,
      `${shell}/dns`,
      `${shell}/gossip`,
      `${shell}/worker/executor`,
      spec,
      "dns-packet",
      "node:",
    ],
    mayImportTypes: wireTypes,
  },
  {
    path: `${shell}/worker/docker`,
    mayImport: [
      `${core}/agent`,
      `${core}/container`,
      `${core}/lib`,
      `${core}/log-search`,
      `${core}/model`,
      `${core}/usage`,
      `${shell}/base`,
      `${shell}/log-search`,
      `${shell}/plugins`,
      `${shell}/worker/executor`,
      `${shell}/worker/network`,
      "@swarmkit/proto",
      spec,
      "dockerode",
      "node:",
    ],
  },
  {
    path: `${shell}/manager`,
    mayImport: [
      core,
      `${shell}/base`,
      `${shell}/log-search`,
      `${shell}/tls`,
      `${shell}/gossip`,
      // For outgoing calls only. The manager's request handlers are independent of the protocol.
      `${shell}/grpc/client`,
      `${shell}/grpc/forward`,
      `${shell}/identity`,
      `${shell}/plugins`,
      "@noble/ciphers",
      "@swarmkit/proto",
      "@swarmkit/raft",
      spec,
      "node:",
    ],
  },
  {
    path: `${shell}/manager/login`,
    mayImport: [core, `${shell}/base`, `${shell}/manager`, spec, ...wireTypes, "jose", "node:"],
  },
  {
    path: `${shell}/manager/services`,
    mayImport: [
      spec,
      `${shell}/tls`,
      core,
      `${shell}/base`,
      `${shell}/dns`,
      `${shell}/grpc`,
      `${shell}/identity`,
      `${shell}/manager`,
      "@grpc/grpc-js",
      "@swarmkit/proto",
      "node:",
    ],
  },
  {
    path: `${shell}/manager/transport`,
    mayImport: [
      core,
      `${shell}/base`,
      `${shell}/tls`,
      `${shell}/grpc`,
      `${shell}/manager`,
      "@grpc/grpc-js",
      "@swarmkit/proto",
      "@swarmkit/raft",
      spec,
      "node:",
    ],
  },
  {
    path: `${shell}/docker-api`,
    mayImport: [
      core,
      `${shell}/base`,
      `${shell}/grpc/forward`,
      `${shell}/plugins`,
      `${shell}/manager`,
      "@swarmkit/proto",
      spec,
      "node:",
    ],
  },
  {
    path: `${shell}/node`,
    mayImport: [core, shell, "@swarmkit/proto", spec, "commander", "node:"],
  },
  {
    path: "packages/swarmd/src/testing",
    mayImport: [core, shell, "@swarmkit/proto", "@swarmkit/raft", "node:"],
  },
  ...swarmctlLayers,
];
