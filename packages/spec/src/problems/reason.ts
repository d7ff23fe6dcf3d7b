/** A reason why a task is not running, and its remedy. */
export interface Reason {
  readonly why: string;
  readonly remedy: string;
}
