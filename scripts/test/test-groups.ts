// Which test files run where. vitest.config.ts and the test runner share these lists.

/** Tests beside the sources that use real sockets, processes or files. */
export const ioTests: readonly string[] = [
  "packages/swarmd/src/shell/**/*.test.ts",
  "packages/raft/src/readme.test.ts",
  "packages/swarmctl/src/{client,completion,contexts,ssh,system}/**/*.test.ts",
  "packages/swarmctl/src/main.test.ts",
  "packages/swarmctl/src/hosts/{facts-script,shell-host}.test.ts",
  "packages/swarmctl/src/web/server/web-server.test.ts",
];

/** Its clients time out as real ones do, so no other swarm may compete with a restarting swarmd for the CPU. */
export const exclusiveTests: readonly string[] = ["test/integration/shop.test.ts"];

/** These take minutes of CPU on one thread, so a full run starts them first, in a process beside all other tests. */
export const seedTests: readonly string[] = [
  "test/sim/seeds.test.ts",
  "test/sim/planted-bugs.test.ts",
];

/** Names the directories of the engine for `newestEngineTests`. Without it they use the installed engine. */
export const newestEnginePathVariable = "SWARMKIT_TEST_NEWEST_ENGINE_PATH";

/** CI runs these on the newest engine instead of the installed one. They start their own dockerds. */
export const newestEngineTests: readonly string[] = [
  "test/integration/application.test.ts",
  "test/integration/dockerd-joins.test.ts",
  "test/integration/engine-overlays.test.ts",
  "test/integration/host-access.test.ts",
  "test/integration/name-resolution.test.ts",
  "test/integration/pushed-images.test.ts",
];

/** These are quick, so CI runs them on both engines. `npm run engines` runs every engine test on every engine. */
export const bothEnginesTests: readonly string[] = [
  "test/integration/container-fields.test.ts",
  "test/integration/docker-executor.test.ts",
];
