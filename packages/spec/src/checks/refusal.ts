/** A validation error. Clients match some messages, so SwarmKit's wording is used wherever it exists. */
export interface SpecRefusal {
  readonly ok: false;
  readonly code: "invalid-argument" | "permission-denied" | "unimplemented";
  readonly message: string;
}

export function refuse(code: SpecRefusal["code"], message: string): SpecRefusal {
  return { ok: false, code, message };
}

/** Rejects a SwarmKit feature that is not implemented yet. `remedy` describes a workaround. */
export function notBuilt(what: string, remedy: string): SpecRefusal {
  return refuse("unimplemented", `${what} not implemented yet: ${remedy}`);
}
