import { describe, expect, test } from "vitest";
import { seededRandom } from "../../../scripts/lib/base/random.ts";
import { checkLinearizability, type Operation, type SequentialModel } from "./linearizability.ts";
import {
  createStoreModel,
  describeFailure,
  type StoreInput,
  type StoreOperation,
  type StoreOutput,
} from "./linearizability-store.ts";

function operation(
  span: readonly [number, number],
  input: StoreInput,
  output: StoreOutput | undefined,
  key = "x",
): StoreOperation {
  const [calledAt, returnedAt] = span;
  return { client: `client-${calledAt}`, key, input, output, calledAt, returnedAt };
}

const create = (value: string): StoreInput => ({ kind: "create", value });
const update = (version: number, value: string): StoreInput => ({ kind: "update", version, value });
const read: StoreInput = { kind: "read" };
const remove: StoreInput = { kind: "remove" };
const done = (version?: number): StoreOutput => ({ kind: "done", version });
const found = (value: string, version: number): StoreOutput => ({ kind: "found", value, version });
const absent: StoreOutput = { kind: "absent" };
const refused = (reason: "exists" | "not-found" | "out-of-sequence"): StoreOutput => ({
  kind: "refused",
  reason,
});

function check(operations: readonly StoreOperation[]): string {
  return checkLinearizability(createStoreModel(operations), operations).kind;
}

describe("linearizable histories", () => {
  test("sequential operations", () => {
    const history = [
      operation([0, 1], read, absent),
      operation([2, 3], create("a"), done(5)),
      operation([4, 5], update(5, "b"), done(6)),
      operation([6, 7], read, found("b", 6)),
      operation([8, 9], remove, done()),
      operation([10, 11], read, absent),
    ];
    expect(check(history)).toBe("linearizable");
  });

  test("reads that overlap a write see the old value or the new one", () => {
    const history = [
      operation([0, 1], create("a"), done(5)),
      operation([2, 10], update(5, "b"), done(6)),
      operation([3, 4], read, found("a", 5)),
      operation([5, 6], read, found("b", 6)),
    ];
    expect(check(history)).toBe("linearizable");
  });

  test("an unacknowledged write takes effect late", () => {
    const history = [
      operation([0, 1], create("a"), done(5)),
      operation([2, Infinity], update(5, "b"), undefined),
      operation([10, 11], read, found("a", 5)),
      operation([20, 21], read, found("b", 9)),
    ];
    expect(check(history)).toBe("linearizable");
  });

  test("an unacknowledged write never takes effect", () => {
    const history = [
      operation([0, 1], create("a"), done(5)),
      operation([2, Infinity], update(5, "b"), undefined),
      operation([10, 11], update(5, "c"), done(6)),
      operation([20, 21], read, found("c", 6)),
    ];
    expect(check(history)).toBe("linearizable");
  });

  test("an unobserved, unacknowledged write explains a rejection", () => {
    const history = [
      operation([0, 1], create("a"), done(5)),
      operation([2, Infinity], update(5, "b"), undefined),
      operation([10, 11], update(5, "c"), refused("out-of-sequence")),
    ];
    expect(check(history)).toBe("linearizable");
  });
});

describe("non-linearizable histories", () => {
  test("a read that misses a write acknowledged before it began", () => {
    const history = [
      operation([0, 1], create("a"), done(5)),
      operation([2, 3], update(5, "b"), done(6)),
      operation([4, 5], read, found("a", 5)),
    ];
    expect(check(history)).toBe("not-linearizable");
  });

  test("two sequential reads that see a write appear and disappear", () => {
    const history = [
      operation([0, 1], create("a"), done(5)),
      operation([2, 20], update(5, "b"), done(6)),
      operation([3, 4], read, found("b", 6)),
      operation([5, 6], read, found("a", 5)),
    ];
    expect(check(history)).toBe("not-linearizable");
  });

  test("two updates from one version that both succeed", () => {
    const history = [
      operation([0, 1], create("a"), done(5)),
      operation([2, 9], update(5, "b"), done(6)),
      operation([3, 8], update(5, "c"), done(7)),
    ];
    expect(check(history)).toBe("not-linearizable");
  });

  test("a rejection that no operation explains", () => {
    const history = [
      operation([0, 1], create("a"), done(5)),
      operation([2, 3], update(5, "b"), refused("out-of-sequence")),
    ];
    expect(check(history)).toBe("not-linearizable");
  });

  test("a lost acknowledged write", () => {
    const history = [operation([0, 1], create("a"), done(5)), operation([2, 3], read, absent)];
    expect(check(history)).toBe("not-linearizable");
  });

  test("a read that sees an unacknowledged write before it was invoked", () => {
    const history = [
      operation([0, 1], create("a"), done(5)),
      operation([2, 3], read, found("b", 6)),
      operation([4, Infinity], update(5, "b"), undefined),
    ];
    expect(check(history)).toBe("not-linearizable");
  });
});

test("keys are checked independently, and the failing one is named", () => {
  const history = [
    operation([0, 1], create("a"), done(5), "good"),
    operation([2, 3], read, absent, "bad"),
    operation([4, 5], read, found("z", 9), "bad"),
    operation([6, 7], read, found("a", 5), "good"),
  ];
  const result = checkLinearizability(createStoreModel(history), history);
  expect(result).toMatchObject({ kind: "not-linearizable", key: "bad" });
});

test("a failure shows the shortest non-linearizable prefix of the history", () => {
  const history = [
    operation([0, 1], create("a"), done(5)),
    operation([2, 3], update(5, "b"), done(6)),
    operation([4, 5], read, found("a", 5)),
    operation([6, 7], read, found("b", 6)),
    operation([8, 9], remove, done()),
  ];
  const result = checkLinearizability(createStoreModel(history), history);
  if (result.kind !== "not-linearizable") throw new Error(result.kind);
  expect(result.culprit).toBe(history[2]);
  expect(result.operations).toHaveLength(3);
  expect(describeFailure(result)).toBe(
    [
      "the history of x is not linearizable: nothing explains this answer",
      "  [4.0 ms .. 5.0 ms] client-4: read -> a in version 5",
      "after what was seen from 0.0 ms on (3 operations since the start):",
      "  [0.0 ms .. 1.0 ms] client-0: create a -> done, version 5",
      "  [2.0 ms .. 3.0 ms] client-2: update from version 5 to b -> done, version 6",
      "  [4.0 ms .. 5.0 ms] client-4: read -> a in version 5",
    ].join("\n"),
  );
});

/** Appends to a list, about which nothing is known before all is done: the hardest to search. */
const counterModel: SequentialModel<number, "add", number> = {
  initial: 0,
  apply: (state, _input, output) =>
    output === undefined || output === state + 1 ? state + 1 : undefined,
  fingerprint: String,
};

test("a search that grows too large is abandoned", () => {
  const operations: Operation<"add", number>[] = Array.from({ length: 40 }, (_, position) => ({
    client: String(position),
    key: "x",
    input: "add",
    output: position === 0 ? 100 : undefined,
    calledAt: 0,
    returnedAt: position === 0 ? 1 : Infinity,
  }));
  expect(checkLinearizability(counterModel, operations, 10_000).kind).toBe("undecided");
  // When it makes no difference which of them it was, they need only be counted.
  const counted = { ...counterModel, kindOf: () => "add" };
  expect(checkLinearizability(counted, operations, 10_000).kind).toBe("not-linearizable");
});

test("an abandoned key does not hide another that is not linearizable", () => {
  const long = Array.from({ length: 20 }, (_, at) =>
    operation([at, at + 0.5], read, absent, "long"),
  );
  const bad = operation([0, 1], read, found("z", 9), "bad");
  const judge = (history: readonly StoreOperation[]): object =>
    checkLinearizability(createStoreModel(history), history, 10);
  expect(judge(long)).toMatchObject({ kind: "undecided", key: "long" });
  expect(judge([...long, bad])).toMatchObject({ kind: "not-linearizable", key: "bad" });
});

describe("a history with sixty unacknowledged writes, one of which is read later,", () => {
  const lost = Array.from({ length: 60 }, (_, number) => {
    const value = `lost-${number}`;
    const inputs = [create(value), update(5, value), remove, update(4, value)];
    return operation([10 + number, Infinity], inputs[number % 4] ?? read, undefined);
  });
  const history = [
    operation([0, 1], create("first"), done(4)),
    operation([2, 3], update(4, "a"), done(5)),
    ...lost,
    operation([100, 110], create("b"), refused("exists")),
    operation([101, 111], read, found("lost-41", 6)),
    operation([102, 112], remove, done()),
    operation([103, 113], update(5, "c"), refused("out-of-sequence")),
    operation([120, 121], read, absent),
    operation([122, 123], create("d"), done(9)),
  ];

  test("is found linearizable in a few steps", () => {
    const result = checkLinearizability(createStoreModel(history), history, 10_000);
    expect(result.kind).toBe("linearizable");
  });

  test("is quickly found non-linearizable after an impossible read", () => {
    const again = [...history, operation([130, 131], read, found("lost-41", 6))];
    const result = checkLinearizability(createStoreModel(again), again, 10_000);
    expect(result).toMatchObject({ kind: "not-linearizable", culprit: again.at(-1) });
  });
});

test("random runs of a single store are linearizable, but not after a value is swapped", () => {
  for (let seed = 1; seed <= 30; seed += 1) {
    const history = playOneCopy(seededRandom(seed), 120);
    expect(check(history), `seed ${seed}`).toBe("linearizable");
    const position = history.findLastIndex(
      ({ output }) => output?.kind === "found" && output.value !== "",
    );
    const spoilt = history.map((each, at) =>
      at === position ? { ...each, output: found("never written", 1) } : each,
    );
    expect(check(spoilt), `seed ${seed}, spoilt`).toBe("not-linearizable");
  }
});

test("results for short histories match a brute-force search", () => {
  const verdicts = new Set<string>();
  for (let seed = 1; seed <= 2000; seed += 1) {
    const prng = seededRandom(seed);
    const history = playOneCopy(prng, 6);
    const outputs = history.map(({ output }) => output);
    const spoilt = history.map((each) => {
      const isSpoilt = each.output !== undefined && prng() < 0.1;
      return isSpoilt ? { ...each, output: outputs[Math.floor(prng() * 6)] ?? absent } : each;
    });
    const expected = hasOrder(createStoreModel(spoilt), spoilt)
      ? "linearizable"
      : "not-linearizable";
    expect(check(spoilt), `seed ${seed}`).toBe(expected);
    verdicts.add(expected);
  }
  expect(verdicts.size).toBe(2);
});

/** The definition itself: each operation in turn is the first of those that are left. */
function hasOrder<State>(
  model: SequentialModel<State, StoreInput, StoreOutput>,
  left: readonly StoreOperation[],
  state = model.initial,
): boolean {
  if (left.every(({ output }) => output === undefined)) return true;
  const firstReturn = Math.min(...left.map(({ returnedAt }) => returnedAt));
  return left.some((first) => {
    if (first.calledAt > firstReturn) return false;
    const after = model.apply(state, first.input, first.output);
    const others = left.filter((other) => other !== first);
    return after !== undefined && hasOrder(model, others, after);
  });
}

/** Clients whose operations overlap, on a store that does each at an instant between call and return. */
function playOneCopy(prng: () => number, count: number): readonly StoreOperation[] {
  const plans = Array.from({ length: count }, (_, number) => {
    const calledAt = prng() * count * 3;
    const effectAt = calledAt + prng() * 10;
    return { number, calledAt, effectAt, returnedAt: effectAt + prng() * 10 };
  }).sort((left, right) => left.effectAt - right.effectAt);
  let value: string | undefined;
  let version = 0;
  return plans.map(({ number, calledAt, effectAt, returnedAt }) => {
    const drawn = prng();
    const isLost = prng() < 0.1;
    const span = [calledAt, isLost ? Infinity : returnedAt] as const;
    const answer = (output: StoreOutput): StoreOutput | undefined => (isLost ? undefined : output);
    if (drawn < 0.4) {
      const output = value === undefined ? absent : found(value, version);
      return operation(span, read, answer(output));
    }
    if (drawn < 0.5) {
      const output = value === undefined ? refused("not-found") : done();
      value = undefined;
      return operation(span, remove, answer(output));
    }
    if (drawn < 0.7) {
      if (value !== undefined)
        return operation(span, create(`v${number}`), answer(refused("exists")));
      value = `v${number}`;
      version = Math.floor(effectAt * 1000);
      return operation(span, create(value), answer(done(version)));
    }
    const from = prng() < 0.7 ? version : version - 1;
    const input = update(from, `v${number}`);
    if (value === undefined) return operation(span, input, answer(refused("not-found")));
    if (from !== version) return operation(span, input, answer(refused("out-of-sequence")));
    value = `v${number}`;
    version = Math.floor(effectAt * 1000);
    return operation(span, input, answer(done(version)));
  });
}
