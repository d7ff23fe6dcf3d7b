/** A standard output stream that accepts arbitrary bytes. */
export interface ByteOutput {
  readonly isTerminal: boolean;
  /** Resolves when the bytes are written, which gives callers backpressure. */
  write(bytes: Uint8Array): Promise<void>;
}

export interface ByteOutputs {
  readonly stdout: ByteOutput;
  readonly stderr: ByteOutput;
}
