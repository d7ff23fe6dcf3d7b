// Formats task logs for the Docker API: one frame per line, optionally prefixed with a timestamp and details.
import type { LogMessage } from "@swarmkit/proto/types";

export interface LineOptions {
  readonly timestamps: boolean;
  readonly details: boolean;
  /** Omits the framing, as for a container with a TTY. */
  readonly isRaw: boolean;
}

/** Stream IDs in the frame header: stdout, stderr, and errors of the log stream itself. */
const streams = { output: 1, error: 2, failure: 3 } as const;
const headBytes = 8;

export function toLogLine(message: LogMessage, options: LineOptions): Buffer {
  const parts = [
    ...(options.timestamps ? [formatTimestamp(message)] : []),
    ...(options.details ? [formatDetails(message)] : []),
  ];
  const line = Buffer.concat([Buffer.from(parts.map((part) => `${part} `).join("")), message.data]);
  if (options.isRaw) return line;
  return toFrame(message.stream === "LOG_STREAM_STDERR" ? "error" : "output", line);
}

export function toFailureFrame(text: string): Buffer {
  return toFrame("failure", Buffer.from(text));
}

function toFrame(stream: keyof typeof streams, content: Buffer): Buffer {
  const head = Buffer.alloc(headBytes);
  head.writeUInt8(streams[stream], 0);
  head.writeUInt32BE(content.length, 4);
  return Buffer.concat([head, content]);
}

/** Always prints nine fractional digits, so that the columns align. */
function formatTimestamp({ timestamp }: LogMessage): string {
  const { seconds, nanos } = timestamp ?? { seconds: 0, nanos: 0 };
  const moment = new Date(seconds * 1000).toISOString().slice(0, "2026-01-01T00:00:00".length);
  return `${moment}.${String(nanos).padStart(9, "0")}Z`;
}

/** Docker's client needs the node, service and task IDs to label each line, and fails without them. */
function formatDetails({ attrs, context }: LogMessage): string {
  const details = new Map(attrs.map(({ key, value }) => [key, value]));
  details.set("com.docker.swarm.node.id", context.nodeId);
  details.set("com.docker.swarm.service.id", context.serviceId);
  details.set("com.docker.swarm.task.id", context.taskId);
  const pairs = [...details].sort(([left], [right]) => (left < right ? -1 : 1));
  return pairs.map((pair) => pair.map(toQuery).join("=")).join(",");
}

/** Escapes text as in a URL query. */
function toQuery(text: string): string {
  return new URLSearchParams({ "": text }).toString().slice(1);
}
