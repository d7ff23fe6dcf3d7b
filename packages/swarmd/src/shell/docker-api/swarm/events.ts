import type { ClusterEvent } from "../../../core/docker-api/events.ts";
import { readFilters } from "../../../core/docker-api/filters.ts";
import type { Millis } from "../../../core/lib/time.ts";
import { ApiProblem, take } from "../http/api-problem.ts";
import { type ApiCall, isDeployer, type Route } from "../http/route.ts";
import { type DockerApiNode, openSwarm } from "./context.ts";
import type { EventFeed, EventSpan } from "./event-feed.ts";

/** The longest delay that timers support. A client that listens longer must reconnect. */
const timerMsMax: Millis = 2 ** 31 - 1;

/** From this API version on, the client can choose the format of the stream. */
const formatsSince = 52;
const jsonSequence = "application/json-seq";
const formats: ReadonlySet<string> = new Set(["application/x-ndjson", jsonSequence]);

export function eventRoutes(
  node: DockerApiNode,
  feed: EventFeed,
  askEngines: (call: ApiCall, span: EventSpan) => Promise<readonly ClusterEvent[]>,
): readonly Route[] {
  return [
    {
      method: "GET",
      path: "/events",
      answer: (call) => {
        const filters = take(readFilters(call.query.get("filters")));
        const since = readMoment(call, "since");
        const until = readMoment(call, "until");
        if (since !== undefined && until !== undefined && until < since) {
          const [from, to] = ["since", "until"].map((name) => call.query.get(name));
          throw new ApiProblem(
            400,
            `\`since\` time (${from}) cannot be after \`until\` time (${to})`,
          );
        }
        const isPastWanted = since !== undefined || until !== undefined;
        const past = isPastWanted
          ? {
              since: since ?? 0,
              until: until ?? Infinity,
              askEngines: (span: EventSpan) => askEngines(call, span),
            }
          : undefined;
        const signal =
          until === undefined ? call.signal : AbortSignal.any([call.signal, endAt(until)]);
        const { principal, redaction } = call;
        const confined =
          principal.kind === "user" && isDeployer(call)
            ? { stacks: principal.stacks, swarm: openSwarm(node, call) }
            : undefined;
        const lines = feed.read({ filters, redaction, confined }, past, signal);
        const contentType = chooseContentType(call);
        const body = contentType === jsonSequence ? toSequence(lines) : lines;
        return { status: 200, contentType, body };
      },
    },
  ];
}

function chooseContentType({ request, version }: ApiCall): string {
  const accepted = version < formatsSince ? [] : (request.headers.accept ?? "").split(/\s*[,;]\s*/);
  return accepted.find((type) => formats.has(type)) ?? "application/json";
}

/** RFC 7464 starts each record with a separator character. */
async function* toSequence(chunks: AsyncIterable<string>): AsyncGenerator<string, void, undefined> {
  for await (const lines of chunks) yield lines.replaceAll(/[^\n]*\n/g, "\x1e$&");
}

/** Reads a Unix time in seconds, with an optional fraction. */
function readMoment({ query }: ApiCall, name: string): Millis | undefined {
  const text = query.get(name) ?? "";
  if (text === "") return undefined;
  if (!/^\d{1,12}(\.\d+)?$/.test(text)) {
    throw new ApiProblem(400, `invalid value for ${name}: ${JSON.stringify(text)}`);
  }
  return Number(text) * 1000;
}

/** For a time in the past, the response ends as soon as the past events have been sent. */
function endAt(moment: Millis): AbortSignal {
  return AbortSignal.timeout(Math.min(Math.max(0, Math.ceil(moment - Date.now())), timerMsMax));
}
