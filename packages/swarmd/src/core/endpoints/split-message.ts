import type { EndpointsMessage } from "@swarmkit/proto/types";

/** Maximum number of endpoints, and of services, per message. Keeps messages far below the size limit. */
const recordsMax = 5000;

/** Splits a message of any size into a sequence of bounded parts. */
export function splitMessage(message: EndpointsMessage): readonly EndpointsMessage[] {
  const { endpoints, services } = message;
  const count = Math.max(Math.ceil(Math.max(endpoints.length, services.length) / recordsMax), 1);
  return Array.from({ length: count }, (_, position) => {
    const [from, to] = [position * recordsMax, (position + 1) * recordsMax];
    const part = { endpoints: endpoints.slice(from, to), services: services.slice(from, to) };
    const hasMore = position < count - 1;
    if (position === 0) return { ...message, ...part, hasMore };
    const { hasEngines, index } = message;
    return { ...nothingElse, ...part, index, hasEngines, hasMore };
  });
}

const nothingElse = {
  isComplete: false,
  networks: [],
  removedNetworkIds: [],
  removedEndpointIds: [],
  removedServiceIds: [],
} as const;
