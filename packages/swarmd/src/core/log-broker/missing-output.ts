import type { LogMessage } from "@swarmkit/proto/types";
import { otherMarkers } from "@swarmkit/spec/labels";

/**
 * The attribute that reports why a task's log is unavailable. The protocol has no field for this, so the agent sends a
 * log message with an unknown stream type, and puts the reason in both this attribute and the data. swarmd managers add
 * it to the final warning. Other managers forward the message, and Docker's client ignores it.
 */
const reasonKey = otherMarkers.missingOutput;

/** Returns the attributes that carry the reason. */
export function missingOutput(reason: string): LogMessage["attrs"] {
  return [{ key: reasonKey, value: reason }];
}

/** Returns the reason if the message reports an unavailable log. */
export function findMissingOutput(message: LogMessage): string | undefined {
  if (message.stream !== "LOG_STREAM_UNKNOWN") return undefined;
  return message.attrs.find(({ key }) => key === reasonKey)?.value;
}
