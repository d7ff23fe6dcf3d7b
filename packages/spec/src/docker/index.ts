// Converts between SwarmKit objects and their form in the Docker Engine API, version 1.41 and later. The `to` functions
// produce values for API responses (through `writeJson` of `@swarmkit/spec/template`) and for `--format` templates. To
// read a request body, call `parseJson` and then the `read` function for the kind of spec.
export { toDockerNetwork } from "./network.ts";
export { toDockerNode } from "./node.ts";
export type { JsonValue } from "./read/json-value.ts";
export { readNetworkSpec } from "./read/network-spec.ts";
export { readNodeSpec } from "./read/node-spec.ts";
export { parseJson } from "./read/parse-json.ts";
export type { SpecRequest } from "./read/read-spec.ts";
export { readConfigSpec, readSecretSpec } from "./read/secret-and-config-spec.ts";
export { readServiceSpec } from "./read/service-spec.ts";
export { readSwarmUpdate } from "./read/swarm-spec.ts";
export { readVolumeSpec } from "./read/volume-spec.ts";
export { toDockerConfig, toDockerSecret } from "./secret-and-config.ts";
export { toDockerService } from "./service.ts";
export { toDockerSwarm } from "./swarm.ts";
export { toDockerTask } from "./task.ts";
export { toDockerVolume } from "./volume.ts";
