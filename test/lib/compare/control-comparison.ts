// Sends the same Control API requests to Go SwarmKit's manager and ours, and compares the responses.
import type { Method } from "../../../packages/proto/src/index.ts";
import { ControlCaller } from "../../../scripts/lib/swarm/control-caller.ts";
import { compareSettings, type Difference } from "./container-differences.ts";
import { type ControlCase, controlCases, type Known } from "./control-cases.ts";

const callTimeoutMs = 20_000;

export interface AnswerDifference extends Difference {
  /** The method name and its request. */
  readonly call: string;
}

interface Kept {
  readonly id: string;
  readonly meta: { readonly version: { readonly index: number } };
}

/** Timestamps and versions, which differ between stores. */
const own: ReadonlySet<string> = new Set([
  ...["meta", "specVersion", "previousSpecVersion"],
  ...["startedAt", "lastExecution", "timestamp"],
]);

/** One of the two managers, each in its own swarm. */
class Side implements Known {
  readonly #caller: ControlCaller;
  readonly #kept = new Map<string, Kept>();

  constructor(socketPath: string) {
    this.#caller = new ControlCaller({ socketPath, timeoutMs: callTimeoutMs });
  }

  async start(): Promise<void> {
    const { clusters } = await this.#caller.must("ListClusters", {});
    const { nodes } = await this.#caller.must("ListNodes", {});
    const { networks } = await this.#caller.must("ListNetworks", {});
    this.#keep("cluster", clusters[0]);
    this.#keep("node", nodes[0]);
    this.#keep(
      "ingress",
      networks.find(({ spec }) => spec.ingress),
    );
  }

  id(name: string): string {
    return this.#kept.get(name)?.id ?? `no-${name}`;
  }

  version(name: string): { readonly index: number } {
    return { index: this.#kept.get(name)?.meta.version.index ?? 0 };
  }

  /** Sends a request and normalizes the response for comparison. */
  async ask({ method, request, keep }: ControlCase): Promise<unknown> {
    const end = await this.#caller.ask(method, request(this));
    if (end.kind === "unknown" || end.kind === "not-sent") throw new Error(end.message);
    if (end.kind === "refused") {
      return { refusal: { status: end.status, message: this.#withoutIds(end.message) } };
    }
    const [object] = Object.values(end.value as object) as readonly Kept[];
    if (keep !== undefined) this.#keep(keep, object);
    const text = JSON.stringify(end.value, (name, value: unknown) => {
      if (own.has(name)) return undefined;
      return value instanceof Uint8Array ? `${value.length} bytes` : value;
    });
    return JSON.parse(this.#withoutIds(text), (_, value: unknown) =>
      Array.isArray(value) ? value.sort(compareTexts) : value,
    );
  }

  close(): void {
    this.#caller.close();
  }

  #keep(name: string, object: Kept | undefined): void {
    if (object === undefined) throw new Error(`there is no ${name}`);
    this.#kept.set(name, object);
  }

  #withoutIds(text: string): string {
    const named = [...this.#kept].reduce(
      (result, [name, { id }]) => result.replaceAll(id, `<${name}>`),
      text,
    );
    return named.replace(/\b[0-9a-z]{25}\b/g, "<id>");
  }
}

/** Sends every request to both managers. `left` is Go SwarmKit's value. */
export async function compareAnswers(sockets: {
  readonly theirs: string;
  readonly ours: string;
}): Promise<readonly AnswerDifference[]> {
  const [theirs, ours] = [new Side(sockets.theirs), new Side(sockets.ours)];
  try {
    await Promise.all([theirs.start(), ours.start()]);
    const differences: AnswerDifference[] = [];
    for (const each of controlCases) {
      const call = `${nameOf(each.method)} ${JSON.stringify(each.request(ours))}`;
      const [left, right] = [await theirs.ask(each), await ours.ask(each)];
      for (const difference of compareSettings("", left, right)) {
        differences.push({ call, ...difference });
      }
    }
    return differences;
  } finally {
    theirs.close();
    ours.close();
  }
}

function nameOf({ path }: Method): string {
  return path.replace(/^.*\//, "");
}

/** Orders list items by content, because managers sort by ID and IDs differ between stores. */
function compareTexts(left: unknown, right: unknown): number {
  const [one = "", other = ""] = [left, right].map((value) => JSON.stringify(value));
  return one < other ? -1 : Number(one > other);
}
