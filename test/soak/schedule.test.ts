import { expect, test } from "vitest";
import { deal } from "./schedule.ts";

const cards = [..."abcdefgh"];

function play(seed: number, choicesPerTurn = 1) {
  const turns = [];
  for (const { card, deck, choose } of deal(cards, seed)) {
    if (deck > 2) break;
    const [choice] = Array.from({ length: choicesPerTurn }, () => choose(cards));
    turns.push({ card, deck, choice });
  }
  return turns;
}

test("each round of the schedule has every action once, in a new order", () => {
  const decks = [1, 2].map((wanted) =>
    play(1).flatMap(({ card, deck }) => (deck === wanted ? card : [])),
  );
  expect(decks.map((deck) => deck.toSorted())).toEqual([cards, cards]);
  expect(decks[0]).not.toEqual(decks[1]);
});

test("the seed determines every step, however many random choices earlier steps made", () => {
  expect(play(1, 5)).toEqual(play(1));
  expect(play(2)).not.toEqual(play(1));
});
