export { type NamesById, nameSome, nodeName, serviceName } from "@swarmkit/spec/text";
