/** A validation error. Clients match some messages, so SwarmKit's wording is used wherever it exists. */
export interface SpecRefusal {
  readonly ok: false;
  readonly code: "invalid-argument" | "permission-denied" | "unimplemented";
  readonly message: string;
}

export function refuse(
  message: string,
  code: SpecRefusal["code"] = "invalid-argument",
): SpecRefusal {
  return { ok: false, code, message };
}
