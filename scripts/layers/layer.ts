/** A layer and the modules that it may import from outside itself. */
export interface Layer {
  readonly path: string;
  readonly mayImport: readonly string[];
  /** Modules from which only types may be imported. */
  readonly mayImportTypes?: readonly string[];
}

export const spec = "@swarmkit/spec";
export const wireTypes: readonly string[] = ["@swarmkit/proto/types"];
