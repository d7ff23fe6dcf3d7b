import type { LogSubscriptionOptions, Service, SubscribeLogsMessage } from "@swarmkit/proto/types";
import { RefusalError } from "../../base/refusal-error.ts";
import type { Answer } from "../http/answer.ts";
import { ApiProblem } from "../http/api-problem.ts";
import { isAsked } from "../http/read-request.ts";
import type { ApiCall, Route } from "../http/route.ts";
import type { DockerApiNode } from "./context.ts";
import { openObject } from "./find-object.ts";
import { type LineOptions, toFailureFrame, toLogLine } from "./log-frames.ts";
import type { SwarmClient } from "./swarm-client.ts";

/** From this API version on, the content type tells the client whether the stream is multiplexed. */
const typedSince = 42;

export function logRoutes(node: DockerApiNode): readonly Route[] {
  return [
    {
      method: "GET",
      path: "/services/{id}/logs",
      answer: async (call) => {
        const { found, swarm } = await openObject(node, call, "service");
        return answerLogs(call, swarm, { serviceIds: [found.id] }, found.spec.task);
      },
    },
    {
      method: "GET",
      path: "/tasks/{id}/logs",
      answer: async (call) => {
        const { found, swarm } = await openObject(node, call, "task");
        return answerLogs(call, swarm, { taskIds: [found.id] }, found.spec);
      },
    },
  ];
}

type Selector =
  { readonly serviceIds: readonly string[] } | { readonly taskIds: readonly string[] };

function answerLogs(
  call: ApiCall,
  swarm: SwarmClient,
  selector: Selector,
  { container }: Service["spec"]["task"],
): Answer {
  const isRaw = container?.tty === true;
  const messages = swarm.stream("SubscribeLogs", { selector, options: readOptions(call) });
  const line = {
    timestamps: isAsked(call, "timestamps"),
    details: isAsked(call, "details"),
    isRaw,
  };
  const kind = !isRaw && call.version >= typedSince ? "multiplexed" : "raw";
  return {
    status: 200,
    contentType: `application/vnd.docker.${kind}-stream`,
    body: writeLines(messages, line),
  };
}

function readOptions(call: ApiCall): LogSubscriptionOptions {
  const streams = [
    ...(isAsked(call, "stdout") ? (["LOG_STREAM_STDOUT"] as const) : []),
    ...(isAsked(call, "stderr") ? (["LOG_STREAM_STDERR"] as const) : []),
  ];
  if (streams.length === 0) {
    throw new ApiProblem(400, "must specify at least one of 'stdout' or 'stderr'");
  }
  const since = readMoment(call.query.get("since") ?? "");
  return { streams, follow: isAsked(call, "follow"), tail: readTail(call), ...since };
}

/** The protocol encodes "the last N lines" as -(N + 1). */
function readTail({ query }: ApiCall): number {
  const text = query.get("tail") ?? "";
  if (text === "" || text === "all") return 0;
  const lines = /^\d{1,15}$/.test(text) ? Number(text) : Number.NaN;
  if (Number.isNaN(lines)) {
    throw new ApiProblem(500, 'tail value must be a positive integer or "all"');
  }
  return -(lines + 1);
}

/** Parses a Unix time in seconds, with an optional fraction. */
function readMoment(text: string): { readonly since?: { seconds: number; nanos: number } } {
  if (text === "" || text === "0") return {};
  const [, seconds, fraction = ""] = /^(\d{1,12})(?:\.(\d{1,9}))?$/.exec(text) ?? [];
  if (seconds === undefined) throw new ApiProblem(400, `invalid value for since: ${text}`);
  return { since: { seconds: Number(seconds), nanos: Number(fraction.padEnd(9, "0")) } };
}

async function* writeLines(
  messages: AsyncIterable<SubscribeLogsMessage>,
  options: LineOptions,
): AsyncGenerator<Buffer, void, undefined> {
  try {
    for await (const message of messages) {
      yield Buffer.concat(message.messages.map((line) => toLogLine(line, options)));
    }
  } catch (error) {
    // The status line has been sent, so report the error in a final frame.
    if (!(error instanceof RefusalError) || options.isRaw) throw error;
    yield toFailureFrame(`Error grabbing logs: ${error.message}`);
  }
}
