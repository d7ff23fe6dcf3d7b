export { isEqual } from "@swarmkit/spec";
