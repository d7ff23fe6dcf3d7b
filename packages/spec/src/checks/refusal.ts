/** A validation error. Clients match some messages, so SwarmKit's wording is used wherever it exists. */
export interface SpecRefusal {
  readonly ok: false;
  readonly code: "invalid-argument" | "permission-denied" | "unimplemented";
  readonly message: string;
}

export function refuse(code: SpecRefusal["code"], message: string): SpecRefusal {
  return { ok: false, code, message };
}
