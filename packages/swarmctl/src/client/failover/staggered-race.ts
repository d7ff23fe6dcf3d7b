// Tries candidates in order, without waiting long for any one of them (compare RFC 8305).

export interface Candidate<T> {
  /** How long the candidate runs before the next one starts too. */
  readonly headStartMs: number;
  /** `isAlone` is false if an earlier candidate is still running. */
  run(isAlone: boolean): Promise<T>;
}

/** How long the other candidates have once one has given a result that is not good. */
const secondBestMs = 3000;

/**
 * Resolves to the first good result, or else to the first result. If every candidate fails, rejects with an
 * AggregateError that has their errors in order. The caller cancels the candidates that are still running.
 */
export function raceStaggered<T>(
  candidates: readonly Candidate<T>[],
  isGood: (result: T) => boolean,
): Promise<T> {
  const { promise, reject, resolve } = Promise.withResolvers<T>();
  const errors: unknown[] = [];
  let secondBest: { readonly result: T; readonly timer: NodeJS.Timeout } | undefined;
  let headStart: NodeJS.Timeout | undefined;
  let started = 0;
  let running = 0;
  let isOver = false;
  const finish = (settle: () => void): void => {
    isOver = true;
    clearTimeout(headStart);
    clearTimeout(secondBest?.timer);
    settle();
  };
  const consider = (result: T): void => {
    const take = (): void => finish(() => resolve(result));
    if (isGood(result)) take();
    else if (!isOver) secondBest ??= { result, timer: setTimeout(take, secondBestMs) };
  };
  const startNext = (): void => {
    const index = started;
    const candidate = candidates[index];
    if (isOver || (candidate === undefined && running > 0)) return;
    if (candidate === undefined) {
      finish(() => (secondBest ? resolve(secondBest.result) : reject(new AggregateError(errors))));
      return;
    }
    started += 1;
    running += 1;
    clearTimeout(headStart);
    headStart = setTimeout(startNext, candidate.headStartMs);
    const keep = (error: unknown): void => {
      errors[index] = error;
    };
    void candidate
      .run(running === 1)
      .then(consider, keep)
      .then(() => {
        running -= 1;
        startNext();
      });
  };
  startNext();
  return promise;
}
