// The order of a run's operations. Dealing from shuffled decks, unlike independent draws, leaves none out.
import { seededRandom } from "../../scripts/lib/base/random.ts";

export type Choose = <Item>(items: readonly Item[]) => Item;

export interface Turn<Card> {
  readonly card: Card;
  /** Counted from 1. */
  readonly deck: number;
  /** Has its own generator, so that choices that depend on the swarm's state do not change later turns. */
  readonly choose: Choose;
}

export function* deal<Card>(cards: readonly Card[], seed: number): Generator<Turn<Card>> {
  const random = seededRandom(seed);
  for (let deck = 1; cards.length > 0; deck += 1) {
    const ranked = cards.map((card) => ({ card, rank: random() }));
    for (const { card } of ranked.sort((left, right) => left.rank - right.rank)) {
      yield { card, deck, choose: createChooser(seededRandom(random() * 2 ** 32)) };
    }
  }
}

function createChooser(random: () => number): Choose {
  return (items) => {
    const item = items[Math.floor(random() * items.length)];
    if (item === undefined) throw new Error("there is nothing to choose from");
    return item;
  };
}
