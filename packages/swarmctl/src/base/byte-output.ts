/** A standard output stream that accepts arbitrary bytes. */
export interface ByteOutput {
  readonly isTerminal: boolean;
  /** Resolves when the bytes are written, which gives callers backpressure. */
  write(bytes: Uint8Array): Promise<void>;
}

export interface ByteOutputs {
  readonly stdout: ByteOutput;
  readonly stderr: ByteOutput;
  /** Calls `listener` when a write fails. By default, the process exits at once, and a closed pipe counts as success. */
  readonly watchFailure?: (listener: (error: Error) => void) => void;
}
