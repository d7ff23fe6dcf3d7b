// Generates names for services that are created without one.
import { randomInt } from "node:crypto";

const qualities = [
  ...["agile", "amber", "brisk", "calm", "clear", "coral", "crisp", "eager", "early", "fair"],
  ...["gentle", "golden", "green", "keen", "kind", "light", "lucid", "merry", "mild", "neat"],
  ...["nimble", "olive", "patient", "plain", "quick", "quiet", "ready", "silver", "steady", "warm"],
];
const animals = [
  ...["badger", "beaver", "bison", "crane", "dolphin", "falcon", "finch", "fox", "gecko", "heron"],
  ...["ibex", "jackdaw", "kestrel", "lark", "lynx", "magpie", "marten", "newt", "orca", "otter"],
  ...["owl", "puffin", "raven", "robin", "seal", "stork", "swift", "tapir", "toucan", "wren"],
];
const numbersMax = 10_000;

export function chooseServiceName(): string {
  const [quality, animal] = [qualities, animals].map((words) => words[randomInt(words.length)]);
  return `${quality}_${animal}${randomInt(numbersMax)}`;
}
