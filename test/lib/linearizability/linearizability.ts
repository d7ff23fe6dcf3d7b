// Checks whether the responses that clients saw are consistent with a single copy of the data that executes one
// operation at a time (Herlihy and Wing: Linearizability, 1990). The search makes one pass over the responses and keeps
// every order of operations that explains them so far. It adds an operation to an order only when the next response
// requires it. Objects are independent, so each key's history is searched separately.
import { type Effort, type Explanation, Explanations } from "./linearizability-explanations.ts";

/** One operation as observed by its client. */
export interface Operation<Input, Output> {
  readonly client: string;
  readonly key: string;
  readonly input: Input;
  /** Undefined if there was no response. The operation may then take effect at any time after the call, or never. */
  readonly output: Output | undefined;
  /** All clients use the same clock. */
  readonly calledAt: number;
  /** Infinity if there was no response. */
  readonly returnedAt: number;
}

/** The behavior of a single copy of the data. */
export interface SequentialModel<State, Input, Output> {
  readonly initial: State;
  /**
   * Returns the state after the operation, or the same object if nothing changes. Returns undefined if the operation
   * cannot produce this output in this state. Also returns undefined for an unanswered operation that would change
   * nothing, which is equivalent to never taking effect.
   */
  apply(state: State, input: Input, output: Output | undefined): State | undefined;
  /** Must return equal strings only for equal states. */
  fingerprint(state: State): string;
  /**
   * Must return equal strings only for inputs that have the same effect on every state. The search then counts
   * unanswered operations of each kind instead of trying each one. Without this method, all inputs are distinct.
   */
  kindOf?(input: Input): string;
}

export type LinearizabilityResult<Input, Output> =
  | { readonly kind: "linearizable"; readonly stepsCount: number }
  | {
      readonly kind: "not-linearizable";
      readonly key: string;
      /** The shortest non-linearizable prefix of the history, ordered by call time. */
      readonly operations: readonly Operation<Input, Output>[];
      /** The last response in the prefix. The history before it is linearizable. */
      readonly culprit: Operation<Input, Output>;
    }
  /** The search hit its step limit because too many operations were concurrent. */
  | { readonly kind: "undecided"; readonly key: string; readonly stepsCount: number };

/** The step limit for one key, which corresponds to a few seconds. */
export const searchStepsMax = 1_000_000;

/** Checks the history of every key. Hitting the step limit on one key does not hide a violation on another. */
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

/** A group of unanswered operations with the same effect. */
interface Kind<Input> {
  readonly input: Input;
  /** How many have been called so far. */
  count: number;
}

/** Searches for a linearization of one key's operations. */
class Search<State, Input, Output> {
  readonly #model: SequentialModel<State, Input, Output>;
  readonly #stepsMax: number;
  readonly #effort: Effort = { stepsCount: 0 };
  readonly #kinds = new Map<string, Kind<Input>>();
  /** Operations that have been called but have not yet returned, by position. */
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

  /** Returns the orders that explain one more response. Each either already contains the operation or ends with it. */
  #explain(known: readonly Explanation<State>[], position: number): readonly Explanation<State>[] {
    const fingerprint = (state: State): string => this.#model.fingerprint(state);
    const visited = new Explanations(fingerprint, this.#effort);
    const found = new Explanations(fingerprint, this.#effort);
    const queue = known.map((explanation) => this.#placeFree(explanation));
    // The queue grows during the loop. Breadth-first order lets short candidates prune many longer ones.
    for (const explanation of queue) {
      if (this.#effort.stepsCount > this.#stepsMax) break;
      if (!visited.add(explanation)) continue;
      const { early } = explanation;
      if (!early.includes(position)) queue.push(...this.#placeOneMore(explanation));
      else found.add({ ...explanation, early: early.filter((other) => other !== position) });
    }
    return found.list();
  }

  /** Adds the operations that leave the current state unchanged, since there is no benefit in deferring them. */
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

  /** Extends the order with each operation that can come next. */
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

/** The call or the return of an operation. */
interface Mark<Input, Output> {
  readonly at: number;
  readonly position: number;
  readonly operation: Operation<Input, Output>;
  readonly isCall: boolean;
}

/** At equal times, calls sort before returns, so operations that may have overlapped are treated as concurrent. */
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

/** Every prefix of a linearizable history is linearizable, so binary search finds the shortest failing prefix. */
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

/** Returns the history as it was known at the given time. */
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
