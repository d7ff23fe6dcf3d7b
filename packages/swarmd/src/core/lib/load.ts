/** The utilization of a bounded queue, table or buffer. */
export interface Load {
  /** A short kebab-case name. */
  readonly name: string;
  readonly used: number;
  readonly max: number;
}
