import { parseImageName } from "@swarmkit/spec";

const letters = "abcdefghijkmnpqrstuvwxyz23456789";
const endingLength = 5;
/** Longer names make lists hard to read. */
const imagePartMax = 30;

/**
 * Generates a service name from its image, such as `nginx-k7f2q`. Docker generates missing names on the manager, but Go
 * SwarmKit and swarmd require one. `random` returns a number in [0, 1).
 */
export function makeServiceName(image: string, random: () => number): string {
  const repository = parseImageName(image)?.repository ?? "";
  const begin = (repository.split("/").at(-1) ?? "")
    .replace(/[^A-Za-z0-9]+/g, "-")
    .slice(0, imagePartMax)
    .replace(/^-+|-+$/g, "");
  const ending = Array.from(
    { length: endingLength },
    () => letters[Math.floor(random() * letters.length)],
  );
  return `${begin || "service"}-${ending.join("")}`;
}
