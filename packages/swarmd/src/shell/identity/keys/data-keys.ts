/** The data encryption keys in a node's key file, 32 bytes each. */
export interface DataKeys {
  readonly current: Uint8Array;
  /** The replacement key during a rotation. If present, all new data is encrypted with it. */
  readonly pending?: Uint8Array | undefined;
}
