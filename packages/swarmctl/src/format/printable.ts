export { toPrintable, toPrintableLines } from "@swarmkit/spec/text";
