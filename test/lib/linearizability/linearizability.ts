// Whether what clients saw can be explained by one copy of the data that does one thing at a time
// (Herlihy and Wing: Linearizability, 1990). The search reads the history once, from answer to answer, and keeps
// every order that explains the answers so far. It adds an operation to an order only when the next answer needs
// it. Objects do not depend on each other, so each key's history is searched alone.
import { type Effort, type Explanation, Explanations } from "./linearizability-explanations.ts";

/** One operation of one client, as the client saw it. */
export interface Operation<Input, Output> {
  readonly client: string;
  readonly key: string;
  readonly input: Input;
  /** Undefined when no answer came: it may take effect at any time after its call, or never. */
  readonly output: Output | undefined;
  /** On one clock for all clients. */
  readonly calledAt: number;
  /** Infinity when no answer came. */
  readonly returnedAt: number;
}

/** What one copy of the data would do. */
export interface SequentialModel<State, Input, Output> {
  readonly initial: State;
  /**
   * The state after the operation, the very same object when nothing changes; undefined when it cannot have
   * this output now. An operation without output answers undefined as well when it would change nothing: it
   * may as well never take effect.
   */
  apply(state: State, input: Input, output: Output | undefined): State | undefined;
  /** Equal texts for equal states only. */
  fingerprint(state: State): string;
  /**
   * Equal texts only for inputs that turn each state into the same state. The search then counts the operations
   * without answer of a kind, and does not try each of them. Without this method no two are alike.
   */
  kindOf?(input: Input): string;
}

export type LinearizabilityResult<Input, Output> =
  | { readonly kind: "linearizable"; readonly stepsCount: number }
  | {
      readonly kind: "not-linearizable";
      readonly key: string;
      /** The shortest beginning of the history that cannot be explained, oldest call first. */
      readonly operations: readonly Operation<Input, Output>[];
      /** The answer in it that came last: before it, all was well. */
      readonly culprit: Operation<Input, Output>;
    }
  /** The search was given up: too much was under way at once. */
  | { readonly kind: "undecided"; readonly key: string; readonly stepsCount: number };

/** Steps for one key after which the search is given up: a few seconds. */
export const searchStepsMax = 1_000_000;

/** Checks the histories of all keys. One that is given up keeps no other from being found impossible. */
export function checkLinearizability<State, Input, Output>(
  model: SequentialModel<State, Input, Output>,
  operations: readonly Operation<Input, Output>[],
  stepsMax: number = searchStepsMax,
): LinearizabilityResult<Input, Output> {
  let stepsCount = 0;
  let undecidedKey: string | undefined;
  for (const [key, history] of Map.groupBy(operations, (operation) => operation.key)) {
    const ordered = [...history].sort((left, right) => left.calledAt - right.calledAt);
    const search = new Search(model, stepsMax).run(ordered);
    stepsCount += search.stepsCount;
    if (search.result === "impossible") return shorten(model, key, ordered, stepsMax);
    if (search.result === "undecided") undecidedKey ??= key;
  }
  if (undecidedKey === undefined) return { kind: "linearizable", stepsCount };
  return { kind: "undecided", key: undecidedKey, stepsCount };
}

interface SearchResult {
  readonly result: "possible" | "impossible" | "undecided";
  readonly stepsCount: number;
}

/** Operations without answer that do the same. */
interface Kind<Input> {
  readonly input: Input;
  /** How many were called by now. */
  count: number;
}

/** Looks for an order of one key's operations. */
class Search<State, Input, Output> {
  readonly #model: SequentialModel<State, Input, Output>;
  readonly #stepsMax: number;
  readonly #effort: Effort = { stepsCount: 0 };
  readonly #kinds = new Map<string, Kind<Input>>();
  /** Operations that were called and whose answers are still to come, by position. */
  readonly #open = new Map<number, Operation<Input, Output>>();

  constructor(model: SequentialModel<State, Input, Output>, stepsMax: number) {
    this.#model = model;
    this.#stepsMax = stepsMax;
  }

  run(operations: readonly Operation<Input, Output>[]): SearchResult {
    const { initial } = this.#model;
    let explanations: readonly Explanation<State>[] = [{ state: initial, early: [], spent: [] }];
    for (const { position, operation, isCall } of toTimeLine(operations)) {
      if (isCall) {
        this.#begin(position, operation);
        continue;
      }
      explanations = this.#explain(explanations, position);
      this.#open.delete(position);
      const { stepsCount } = this.#effort;
      if (stepsCount > this.#stepsMax) return { result: "undecided", stepsCount };
      if (explanations.length === 0) return { result: "impossible", stepsCount };
    }
    return { result: "possible", stepsCount: this.#effort.stepsCount };
  }

  #begin(position: number, operation: Operation<Input, Output>): void {
    if (operation.output !== undefined) {
      this.#open.set(position, operation);
      return;
    }
    const { input } = operation;
    const name = this.#model.kindOf?.(input) ?? String(position);
    const kind = this.#kinds.get(name) ?? { input, count: 0 };
    kind.count += 1;
    this.#kinds.set(name, kind);
  }

  /** The orders that explain one more answer: they have the operation already, or end with it. */
  #explain(known: readonly Explanation<State>[], position: number): readonly Explanation<State>[] {
    const fingerprint = (state: State): string => this.#model.fingerprint(state);
    const visited = new Explanations(fingerprint, this.#effort);
    const found = new Explanations(fingerprint, this.#effort);
    const queue = known.map((explanation) => this.#placeFree(explanation));
    // The loop makes the queue longer. Short orders come first, since they make many long ones needless.
    for (const explanation of queue) {
      if (this.#effort.stepsCount > this.#stepsMax) break;
      if (!visited.add(explanation)) continue;
      const { early } = explanation;
      if (!early.includes(position)) queue.push(...this.#placeOneMore(explanation));
      else found.add({ ...explanation, early: early.filter((other) => other !== position) });
    }
    return found.list();
  }

  /** Adds the operations that change nothing now: an order gains nothing by having them later. */
  #placeFree(explanation: Explanation<State>): Explanation<State> {
    const { early, state } = explanation;
    const free: number[] = [];
    for (const [position, { input, output }] of this.#open) {
      if (!early.includes(position) && this.#apply(state, input, output) === state) {
        free.push(position);
      }
    }
    return free.length === 0 ? explanation : { ...explanation, early: sort([...early, ...free]) };
  }

  /** The order with one more operation, for each that can come next. */
  #placeOneMore(explanation: Explanation<State>): readonly Explanation<State>[] {
    const { early, spent, state } = explanation;
    const longer: Explanation<State>[] = [];
    for (const [position, { input, output }] of this.#open) {
      if (early.includes(position)) continue;
      const after = this.#apply(state, input, output);
      if (after === undefined) continue;
      longer.push(this.#placeFree({ state: after, early: sort([...early, position]), spent }));
    }
    for (const [number, { input, count }] of [...this.#kinds.values()].entries()) {
      if ((spent[number] ?? 0) >= count) continue;
      const after = this.#apply(state, input, undefined);
      if (after === undefined) continue;
      longer.push(this.#placeFree({ state: after, early, spent: addOne(spent, number) }));
    }
    return longer;
  }

  #apply(state: State, input: Input, output: Output | undefined): State | undefined {
    this.#effort.stepsCount += 1;
    return this.#model.apply(state, input, output);
  }
}

function sort(positions: readonly number[]): readonly number[] {
  return [...positions].sort((left, right) => left - right);
}

function addOne(counts: readonly number[], at: number): readonly number[] {
  return Array.from(
    { length: Math.max(counts.length, at + 1) },
    (_, number) => (counts[number] ?? 0) + (number === at ? 1 : 0),
  );
}

/** The call of an operation, or its answer. */
interface Mark<Input, Output> {
  readonly at: number;
  readonly position: number;
  readonly operation: Operation<Input, Output>;
  readonly isCall: boolean;
}

/** Calls come before returns of the same instant: what may have overlapped did. */
function toTimeLine<Input, Output>(
  operations: readonly Operation<Input, Output>[],
): readonly Mark<Input, Output>[] {
  const marks: Mark<Input, Output>[] = [];
  for (const [position, operation] of operations.entries()) {
    const { calledAt, output, returnedAt } = operation;
    marks.push({ at: calledAt, position, operation, isCall: true });
    if (output !== undefined) marks.push({ at: returnedAt, position, operation, isCall: false });
  }
  return marks.sort(
    (left, right) => left.at - right.at || Number(right.isCall) - Number(left.isCall),
  );
}

/** Every beginning of a linearizable history is linearizable, so the shortest bad one is found by halving. */
function shorten<State, Input, Output>(
  model: SequentialModel<State, Input, Output>,
  key: string,
  ordered: readonly Operation<Input, Output>[],
  stepsMax: number,
): LinearizabilityResult<Input, Output> {
  const answered = ordered.filter(({ output }) => output !== undefined);
  answered.sort((left, right) => left.returnedAt - right.returnedAt);
  let low = 0;
  let high = answered.length - 1;
  while (low < high) {
    const middle = (low + high) >> 1;
    const until = answered[middle]?.returnedAt ?? 0;
    const { result } = new Search(model, stepsMax).run(cutAt(ordered, until));
    if (result === "impossible") high = middle;
    else low = middle + 1;
  }
  const culprit = answered[low] as Operation<Input, Output>;
  const operations = cutAt(ordered, culprit.returnedAt);
  return { kind: "not-linearizable", key, operations, culprit };
}

/** The history as it was known at an instant. */
function cutAt<Input, Output>(
  ordered: readonly Operation<Input, Output>[],
  until: number,
): readonly Operation<Input, Output>[] {
  return ordered
    .filter(({ calledAt }) => calledAt <= until)
    .map((operation) =>
      operation.returnedAt <= until
        ? operation
        : { ...operation, output: undefined, returnedAt: Infinity },
    );
}
