// The vocabulary and text of events, shared by the managers' event history and the live output of swarmctl.
export {
  describeLeftData,
  describeObject,
  type EventNames,
  type ObjectDescription,
} from "./describe-object.ts";
export { type EventCategory, type EventKind, eventActions, eventKinds } from "./kinds.ts";
