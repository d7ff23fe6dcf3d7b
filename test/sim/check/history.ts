// Records client operations. Each response gets a cheap check, and the full linearizability check runs at the end.
import {
  checkLinearizability,
  type LinearizabilityResult,
} from "../../lib/linearizability/linearizability.ts";
import {
  createStoreModel,
  describeFailure,
  type StoreInput,
  type StoreOperation,
  type StoreOutput,
} from "../../lib/linearizability/linearizability-store.ts";
import { Violation } from "../engine/world.ts";
import type { StoreCheck } from "./store-check.ts";

type Mutable<T> = { -readonly [Key in keyof T]: T[Key] };

/** An operation in progress. */
export interface OpenOperation {
  readonly operation: Mutable<StoreOperation>;
  /** The version of the newest write that was acknowledged before the operation began. */
  readonly floor: number;
}

export class History {
  readonly operations: StoreOperation[] = [];
  readonly #store: StoreCheck;
  readonly #newest = new Map<string, number>();
  /** Keys that may have been removed. */
  readonly #removals = new Set<string>();

  constructor(store: StoreCheck) {
    this.#store = store;
  }

  get answeredCount(): number {
    return this.operations.filter(({ output }) => output !== undefined).length;
  }

  begin(client: string, key: string, input: StoreInput, nowMs: number): OpenOperation {
    if (input.kind === "remove") this.#removals.add(key);
    const operation: Mutable<StoreOperation> = {
      client,
      key,
      input,
      output: undefined,
      calledAt: nowMs,
      returnedAt: Infinity,
    };
    this.operations.push(operation);
    return { operation, floor: this.#newest.get(key) ?? 0 };
  }

  end(open: OpenOperation, output: StoreOutput, nowMs: number): void {
    const { operation, floor } = open;
    operation.output = output;
    operation.returnedAt = nowMs;
    const { key, input } = operation;
    if (output.kind === "found" && output.version < floor) {
      const message = `${key} was read in version ${output.version} after ${floor} was answered`;
      throw new Violation("stale read", message);
    }
    if (output.kind === "absent" && floor > 0 && !this.#removals.has(key)) {
      const message = `${key} is gone, of which version ${floor} was answered`;
      throw new Violation("lost write", message);
    }
    if (output.kind !== "done" || input.kind === "remove" || input.kind === "read") return;
    this.#expectCommitted(key, output.version);
  }

  /** Removes an operation that is known to have had no effect. */
  drop({ operation }: OpenOperation): void {
    const position = this.operations.lastIndexOf(operation);
    if (position >= 0) this.operations.splice(position, 1);
  }

  /**
   * Checks linearizability and throws on a violation. Returns false if the search exceeds `stepsMax` without a result.
   */
  judge(stepsMax: number): boolean {
    const result: LinearizabilityResult<StoreInput, StoreOutput> = checkLinearizability(
      createStoreModel(this.operations),
      this.operations,
      stepsMax,
    );
    if (result.kind === "not-linearizable") {
      throw new Violation("linearizability", describeFailure(result));
    }
    return result.kind === "linearizable";
  }

  #expectCommitted(key: string, version: number | undefined): void {
    if (version === undefined) return;
    this.#newest.set(key, Math.max(this.#newest.get(key) ?? 0, version));
    const events = this.#store.events(version) ?? [];
    if (events.some(({ object }) => object.id === key)) return;
    const message = `a write of ${key} was answered with version ${version}, which is no commit of it`;
    throw new Violation("lost write", message);
  }
}
