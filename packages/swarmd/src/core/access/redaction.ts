// What a principal must not learn from a request that is allowed. Filters are redacted too, because a filter that
// matches hidden data would confirm a guess.
import type { MessageName } from "@swarmkit/proto/types";
import { hideDigests } from "../docker-api/content-digests.ts";
import type { ClusterEvent } from "../docker-api/events.ts";
import type { Filters } from "../docker-api/filters.ts";
import { hideSecrets, withoutSecretFilters } from "./hide-secrets.ts";

export interface Redaction {
  /** True if nothing is hidden, so that a response can be passed on without parsing it. */
  readonly isEmpty: boolean;
  /** Returns the request that an RPC's handler receives. */
  request<Request>(type: MessageName, request: Request): Request;
  /** Redacts an RPC's response, or one message of its stream, which it drops by returning undefined. `request` is the client's original request. */
  response<Response>(type: MessageName, response: Response, request: object): Response | undefined;
  /** Apply this before the client's filters. */
  event(event: ClusterEvent): ClusterEvent;
  /** Redacts the filters of an engine's container list. */
  containerFilters(filters: Filters): Filters;
  /** Redacts the query of a request for a container's logs. */
  logQuery(query: Iterable<[string, string]>): [string, string][];
  /** Parses an engine's JSON response, and redacts the paths in it. */
  readonly parse: <T>(text: string) => T;
  /** Redacts a volume as an engine describes it. */
  volume<Volume extends object>(volume: Volume): Volume;
}

export const unredacted: Redaction = {
  isEmpty: true,
  request: (_, request) => request,
  response: (_, response) => response,
  event: (event) => event,
  containerFilters: (filters) => filters,
  logQuery: (query) => [...query],
  parse: JSON.parse,
  volume: (volume) => volume,
};

/** These fields can hold the mount path of a secret or config. */
const pathFields: ReadonlySet<string> = new Set(["Source", "Destination", "Path"]);

export const withoutSecrets: Redaction = {
  isEmpty: false,
  request: withoutSecretFilters,
  response: hideSecrets,
  event: (event) => {
    const { attributes, type } = event;
    if (type !== "secret" && type !== "config") return event;
    return { ...event, attributes: { ...attributes, name: hideDigests(attributes["name"] ?? "") } };
  },
  // An engine matches a container's mount paths with the `volume` filter.
  containerFilters: (filters) => {
    const paths = filters.get("volume")?.map((it) => (it.startsWith("/") ? hideDigests(it) : it));
    return paths === undefined ? filters : new Map([...filters, ["volume", paths]]);
  },
  // The details of a log line can hold environment variables.
  logQuery: (query) => [...query].filter(([key]) => key !== "details"),
  parse: (text) =>
    JSON.parse(text, (key, value: unknown) =>
      pathFields.has(key) && typeof value === "string" ? hideDigests(value) : value,
    ),
  // Driver options can contain passwords.
  volume: (volume) => ({ ...volume, Options: null }),
};
