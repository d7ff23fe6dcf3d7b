// Which test files run where. vitest.config.ts and the test runner share these lists.

/** Tests beside the sources that use real sockets, processes or files. */
export const ioTests: readonly string[] = [
  "packages/swarmd/src/shell/**/*.test.ts",
  "packages/raft/src/readme.test.ts",
  "packages/swarmctl/src/{client,completion,contexts,ssh}/**/*.test.ts",
  "packages/swarmctl/src/{create-file,docker-login,main,read-input}.test.ts",
  "packages/swarmctl/src/hosts/{facts-script,shell-host}.test.ts",
];

/** Its clients time out as real ones do, so no other swarm may compete with a restarting swarmd for the CPU. */
export const exclusiveTests: readonly string[] = ["test/integration/shop.test.ts"];

/** CI runs these on the newest engine instead of the installed one: they take minutes, and new engines break them first. */
export const newestEngineOnlyTests: readonly string[] = [
  "test/integration/application.test.ts",
  "test/integration/engine-overlays.test.ts",
  "test/integration/name-resolution.test.ts",
];

/** CI runs these on both engines. `npm run engines` runs every engine test on every engine. */
export const bothEnginesTests: readonly string[] = [
  "test/integration/container-fields.test.ts",
  "test/integration/docker-executor.test.ts",
  "test/integration/dockerd-joins.test.ts",
  "test/e2e/service-docker.test.ts",
];
