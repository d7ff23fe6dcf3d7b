// A broken rule. A sequence is shrunk for as long as it breaks the same one.

export class Violation extends Error {
  readonly rule: string;

  constructor(rule: string, message: string) {
    super(`${rule}: ${message}`);
    this.rule = rule;
  }
}
