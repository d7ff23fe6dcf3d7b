// Generic resources. For each kind, a node has either a number of interchangeable units or a set of named units. A task
// requests a count, and the names that it is given are recorded in the task.
import type { GenericResource } from "@swarmkit/proto/types";
import { addCount } from "../lib/keyed.ts";

/** The requested amount of each kind, in order of first appearance. */
export type GenericRequest = ReadonlyMap<string, number>;

/** A node's total supply of one kind: a count, or a list of names in the node's order. */
type Stock = { readonly count: number } | { readonly names: readonly string[] };

/** Tracks how much of one node's generic resources its tasks hold. */
export class GenericLedger {
  readonly #stocks = new Map<string, Stock>();
  readonly #heldCounts = new Map<string, number>();
  /** The number of holders, keyed by `kind\0name`. It exceeds one only if two leaders assigned the same name. */
  readonly #heldNames = new Map<string, number>();

  /** Replaces the node's supply. Resources that tasks already hold are unaffected. */
  describe(resources: readonly GenericResource[]): void {
    this.#stocks.clear();
    for (const { namedResourceSpec: named, discreteResourceSpec: discrete } of resources) {
      if (named !== undefined) {
        const stock = this.#stocks.get(named.kind);
        const names = stock !== undefined && "names" in stock ? stock.names : [];
        this.#stocks.set(named.kind, { names: [...names, named.value] });
      } else if (discrete !== undefined) {
        this.#stocks.set(discrete.kind, { count: discrete.value });
      }
    }
  }

  hold(resources: readonly GenericResource[]): void {
    this.#change(resources, 1);
  }

  release(resources: readonly GenericResource[]): void {
    this.#change(resources, -1);
  }

  hasEnough(request: GenericRequest): boolean {
    for (const [kind, amount] of request) {
      if (this.#available(kind) < amount) return false;
    }
    return true;
  }

  /** Chooses resources for a request. Named resources are taken in the node's order. */
  choose(request: GenericRequest): readonly GenericResource[] {
    return [...request].flatMap(([kind, amount]): readonly GenericResource[] => {
      const stock = this.#stocks.get(kind);
      if (stock === undefined || "count" in stock) {
        return [{ discreteResourceSpec: { kind, value: amount } }];
      }
      const names = this.#freeNames(kind, stock.names).slice(0, amount);
      return names.map((value) => ({ namedResourceSpec: { kind, value } }));
    });
  }

  #available(kind: string): number {
    const stock = this.#stocks.get(kind);
    if (stock === undefined) return 0;
    if ("count" in stock) return stock.count - (this.#heldCounts.get(kind) ?? 0);
    return this.#freeNames(kind, stock.names).length;
  }

  #freeNames(kind: string, names: readonly string[]): readonly string[] {
    return names.filter((name) => !this.#heldNames.has(`${kind}\0${name}`));
  }

  #change(resources: readonly GenericResource[], sign: 1 | -1): void {
    for (const { namedResourceSpec: named, discreteResourceSpec: discrete } of resources) {
      if (named !== undefined) addCount(this.#heldNames, `${named.kind}\0${named.value}`, sign);
      if (discrete !== undefined) addCount(this.#heldCounts, discrete.kind, sign * discrete.value);
    }
  }
}

/**
 * Sums a task's reservations by kind. SwarmKit's syntax cannot request a specific named resource, so such a request is
 * made unsatisfiable.
 */
export function toGenericRequest(resources: readonly GenericResource[]): GenericRequest {
  const request = new Map<string, number>();
  for (const { namedResourceSpec: named, discreteResourceSpec: discrete } of resources) {
    if (named !== undefined) request.set(named.kind, Number.POSITIVE_INFINITY);
    if (discrete !== undefined) addCount(request, discrete.kind, discrete.value);
  }
  return request;
}
