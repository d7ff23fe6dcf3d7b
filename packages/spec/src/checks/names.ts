import type { Annotations } from "@swarmkit/proto/types";
import { refuse, type SpecRefusal } from "./refusal.ts";

/** Maximum length of a service name, which must fit in one DNS label. */
export const nameLengthMax = 63;

/** SwarmKit's pattern without its nested repetition, which causes exponential backtracking in JavaScript. */
const namePattern = /^[a-zA-Z0-9](?:[-_a-zA-Z0-9]*[a-zA-Z0-9])?$/;

/** Maximum length of a secret or config name. */
const fileNameLengthMax = 64;
const fileNamePattern = /^[a-zA-Z0-9](?:[-_.a-zA-Z0-9]*[a-zA-Z0-9])?$/;

/** Checks the name of a secret or config. */
export function checkFileName({ name }: Annotations): SpecRefusal | undefined {
  if (name === "") return refuse("name must be provided");
  if (name.length <= fileNameLengthMax && fileNamePattern.test(name)) return undefined;
  return refuse(
    "invalid name, only 64 [a-zA-Z0-9-_.] characters allowed, " +
      "and the start and end character must be [a-zA-Z0-9]",
  );
}

/** Checks the name of a service or network. */
export function checkName(annotations: Annotations): SpecRefusal | undefined {
  const { name } = annotations;
  if (name === "") return refuse("meta: name must be provided");
  if (!namePattern.test(name)) return refuse("name must be valid as a DNS name component");
  if (name.length > nameLengthMax) return refuse("name must be 63 characters or fewer");
  return undefined;
}
