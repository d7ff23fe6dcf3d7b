/** A failure of a volume request, with the HTTP status to report. */
export class VolumeError extends Error {
  override readonly name = "VolumeError";
  readonly status: number;

  constructor(status: number, message: string) {
    super(message);
    this.status = status;
  }
}
