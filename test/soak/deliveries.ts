// Judges the requests that one notification receiver has got. Each function returns what is wrong or still missing.

export interface Notice {
  readonly id: string;
  readonly kind: string;
  readonly name: string;
  readonly state: "open" | "closed";
  readonly title?: string;
  readonly reasons?: readonly { readonly remedy: string }[];
  readonly resolution?: string;
}

export interface Delivery {
  readonly receiver: string;
  readonly atMs: number;
  /** The message's ID. A heartbeat has neither an ID nor problems. */
  readonly id: string;
  readonly problems: readonly Notice[];
}

/** A leader may repeat its predecessor's message, with the same ID. */
export function listNotices(deliveries: readonly Delivery[]): readonly Notice[] {
  return [...new Map(deliveries.map(({ id, problems }) => [id, problems])).values()].flat();
}

/** A problem opens once, and then closes at most once. In between, an outage may be sent twice more with a new cause. */
export function findOutOfOrder(notices: readonly Notice[]): readonly string[] {
  return [...Map.groupBy(notices, ({ id }) => id).values()].flatMap((own) =>
    own.flatMap((notice, index) => {
      const { kind, name, state } = notice;
      const before = own[index - 1];
      const isInOrder =
        before === undefined
          ? state === "open"
          : before.state === "open" &&
            (state === "closed" || (index <= 2 && hasNewCause(notice, before)));
      return isInOrder
        ? []
        : `the problem of ${kind} ${name} went from ${before?.state ?? "unknown"} to ${state}`;
    }),
  );
}

function hasNewCause({ kind, reasons, title }: Notice, before: Notice): boolean {
  const isSame = title === before.title && reasons?.[0]?.remedy === before.reasons?.[0]?.remedy;
  return kind === "service" && !isSame;
}

export function findOpen(notices: readonly Notice[]): readonly string[] {
  return [...new Map(notices.map((notice) => [notice.id, notice])).values()]
    .filter(({ state }) => state === "open")
    .map(({ kind, name }) => `the problem of ${kind} ${name} is still open`);
}

export function findUnreported(notices: readonly Notice[], node: string): readonly string[] {
  return findOpen(ofNode(notices, node)).length > 0 ? [] : [`no notification reports ${node}`];
}

export function findUnresolved(
  notices: readonly Notice[],
  node: string,
  resolution: string,
): readonly string[] {
  const own = ofNode(notices, node);
  return own.some((notice) => notice.resolution === resolution)
    ? findOpen(own)
    : [`no notification reports ${node} as ${resolution}`];
}

/** Heartbeats must stop during an outage, and resume after it. */
export function findHeartbeatErrors(
  deliveries: readonly Delivery[],
  startMs: number,
  endMs: number,
): readonly string[] {
  const next = deliveries.find(({ atMs }) => atMs > startMs);
  if (next === undefined) return ["heartbeats have not resumed"];
  return next.atMs < endMs ? ["a heartbeat was sent without a quorum"] : [];
}

function ofNode(notices: readonly Notice[], node: string): readonly Notice[] {
  return notices.filter(({ kind, name }) => kind === "node" && name === node);
}
