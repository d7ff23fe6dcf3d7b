export { formatBytes, formatCpus, formatGenericResource, sum } from "@swarmkit/spec/text";
