// Which test files run where. vitest.config.ts, the gate and the full suite share these lists.
import { globSync } from "node:fs";

/** Quick tests that use real sockets, processes or files. */
export const ioTests: readonly string[] = [
  "packages/swarmd/src/shell/**/*.test.ts",
  "packages/raft/src/readme.test.ts",
  "packages/swarmctl/src/{client,commands/program/completion,local}/**/*.test.ts",
  "packages/swarmctl/src/main.test.ts",
  "packages/swarmctl/src/hosts/{facts/facts-script,facts/installation-script,shell-host}.test.ts",
  "packages/swarmctl/src/ui/web/server/serve-client.test.ts",
  "packages/swarmctl/src/ui/web/server/team-server.test.ts",
  "packages/swarmctl/src/ui/web/server/web-server.test.ts",
  "test/{backups,releases,runner,volumes}/**/*.test.ts",
];

export const seedsTest = "test/sim/seeds.test.ts";
export const volumeSequencesTest = "test/sim/volumes/sequences.test.ts";
export const backupSequencesTest = "test/sim/volumes/backups.test.ts";

/** The gate runs the first few seeds of these tests, and the full suite these ranges, as `FIRST+COUNT`. */
export const fullSeedRanges: Readonly<Record<string, string>> = {
  "packages/swarmd/src/core/backups/repository-planner.test.ts": "1+10",
  "packages/swarmd/src/core/endpoints/endpoints.property.test.ts": "0+40",
  "packages/swarmd/src/core/gossip/gossip.property.test.ts": "1+6",
  "packages/swarmd/src/core/images/image-owners.test.ts": "1+25",
  "packages/swarmd/src/core/network/endpoint-map.property.test.ts": "0+40",
  "packages/swarmd/src/core/notify/notifier.test.ts": "0+25",
  "test/releases/damaged-records.test.ts": "1+200",
  "test/sim/autoscale.test.ts": "1+6",
  "test/sim/safe-data/sequences.test.ts": "1+100",
  "test/sim/stacks/budget-sequences.test.ts": "1+50",
  "test/sim/stacks/outages.test.ts": "1+20",
  "test/sim/stacks/steady-plans.test.ts": "0+100",
  "test/sim/stacks/directories.test.ts": "1+8",
  "test/sim/stacks/ownership.test.ts": "0+30",
  "test/sim/stacks/removed-services.test.ts": "1+6",
  "test/sim/stacks/safe-updates.test.ts": "0+400",
};

function listSimulations(directory: string, names: string): readonly string[] {
  return names.split(/\s+/).map((name) => `test/sim/${directory}/${name}.test.ts`);
}

/** The tables of simulated cases that take more than about two seconds. Only the full suite runs them. */
export const caseTables: readonly string[] = [
  ...listSimulations(
    "safe-data",
    `cases cases-seeded cluster-restores directory-moves global-cases imports later-nodes readers restore-cases
     reverted-passwords separate-copies user-copies`,
  ),
  ...listSimulations(
    "stacks",
    `admission budget cluster-placement complete-backups credentials data-risks deploy-outcomes directories
     failed-releases first-homes history image-updates interrupted-commands kept-digests loans old-copies
     outdated-copies paused-updates project protected-placement recovered-data releases removed-services
     restore-leaders restore-scope shared-directories stored-authority stored-edits stored-projects stored-releases
     templated-sources way-back`,
  ),
  ...listSimulations(
    "volumes",
    `accidents/replacement anonymous-backups anonymous-volumes backups cases changed-containers configuration-files
     hidden-files holders interrupted-changes jobs-and-globals lost-hosts protection rebalances renamed-services
     restored-paths restored-specs server-directories shares`,
  ),
];

/** The unit, I/O and simulator tests that are too slow for the gate. */
export const slowTests: readonly string[] = [
  "packages/spec/src/compose/load/large-projects.test.ts",
  "packages/swarmctl/src/local/local-files.property.test.ts",
  "packages/swarmd/src/core/plan/growth.test.ts",
  "packages/swarmd/src/shell/node/setting-definitions.test.ts",
  "test/backups/restore-releases.test.ts",
  "test/backups/retention.test.ts",
  "test/sim/busy-manager.test.ts",
  "test/sim/demotion.test.ts",
  "test/sim/growth.test.ts",
  "test/sim/parallel-seeds.test.ts",
  "test/sim/planted-bugs.test.ts",
  "test/sim/simulation.test.ts",
  "test/sim/stacks/compose-meaning.test.ts",
  "test/sim/stacks/concurrent-changes.test.ts",
  "test/sim/stacks/in-force.test.ts",
  "test/sim/stacks/large-stack.test.ts",
  "test/sim/stacks/plans.property.test.ts",
  "test/sim/stacks/release-model.test.ts",
  "test/sim/stacks/release-order.test.ts",
  "test/sim/stacks/repeated-removals.test.ts",
  "test/sim/stacks/route-options.test.ts",
  "test/sim/stacks/stack-model.test.ts",
  "test/sim/stacks/kill-model.test.ts",
  "test/sim/volumes/data-warnings.test.ts",
  "test/sim/volumes/pods.test.ts",
  "test/volumes/node-contract.test.ts",
];

interface Globs {
  readonly include: string[];
  readonly exclude: string[];
}

/** The Vitest projects whose files share a job. */
export const sharedProjects: Readonly<Record<"unit" | "io" | "tidy" | "sim" | "cases", Globs>> = {
  unit: { include: ["packages/*/src/**/*.test.{ts,tsx}"], exclude: [...ioTests, ...slowTests] },
  io: { include: [...ioTests], exclude: [...slowTests] },
  tidy: { include: ["test/tidy/**/*.test.ts"], exclude: [] },
  sim: { include: ["test/{sim,lib,soak}/**/*.test.ts"], exclude: [...caseTables, ...slowTests] },
  cases: { include: [...caseTables], exclude: [] },
};

export type SharedProject = keyof typeof sharedProjects;

export function listProjectFiles(project: SharedProject): readonly string[] {
  const { include, exclude } = sharedProjects[project];
  const excluded = new Set(globSync(exclude));
  return globSync(include).filter((file) => !excluded.has(file));
}

/** The tests of the built programs, of real engines, and of anything else that is too slow for the quick projects. */
export function listSwarmTests(): readonly string[] {
  return globSync("test/{gate,integration,e2e}/**/*.test.ts").sort();
}

/** The swarm tests of the gate. The others run only in the full suite. */
export const gateTests: readonly string[] = [
  "test/gate/shop.test.ts",
  "test/gate/up.test.ts",
  "test/gate/web.test.ts",
  "test/e2e/images-docker.test.ts",
  "test/e2e/managers-chaos.test.ts",
  "test/e2e/node-groups.test.ts",
  "test/e2e/release.test.ts",
  "test/e2e/restore.test.ts",
  "test/e2e/signed-images.test.ts",
  "test/e2e/stack-deploy.test.ts",
  "test/e2e/user-roles.test.ts",
  "test/e2e/volumes.test.ts",
  "test/integration/docker-executor.test.ts",
  "test/integration/dockerd-networks.test.ts",
  "test/integration/go-state-dir.test.ts",
];

/** These require that no request fails while their clients have real timeouts, so no other swarm runs beside them. */
export const exclusiveTests: readonly string[] = [
  "test/integration/bad-releases.test.ts",
  "test/integration/engine-migration.test.ts",
  "test/integration/engine-overlays.test.ts",
  "test/integration/gateway-readiness.test.ts",
  "test/integration/shop.test.ts",
  "test/integration/stack-release.test.ts",
  "test/integration/steady-calls.test.ts",
  "test/integration/up-upgrade.test.ts",
];
