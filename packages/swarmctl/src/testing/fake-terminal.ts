import { once } from "node:events";
import { PassThrough } from "node:stream";

/** A terminal that records its output. */
export class FakeTerminal {
  readonly stdin: NodeJS.ReadStream;
  readonly stdout: NodeJS.WriteStream;
  /** The output since the last `type`. */
  text = "";
  isRaw = false;

  constructor(columns = 80, rows = 24) {
    const setRawMode = (isRaw: boolean): void => {
      this.isRaw = isRaw;
    };
    const [ref, unref] = [() => undefined, () => undefined];
    const stdin = Object.assign(new PassThrough(), { isTTY: true, setRawMode, ref, unref });
    const stdout = Object.assign(new PassThrough({ encoding: "utf8" }), {
      isTTY: true,
      columns,
      rows,
    });
    stdout.on("data", (chunk: string) => {
      this.text += chunk;
    });
    this.stdin = stdin as unknown as NodeJS.ReadStream;
    this.stdout = stdout as unknown as NodeJS.WriteStream;
  }

  type(keys: string): void {
    this.text = "";
    this.stdin.write(keys);
  }

  async waitFor(part: string): Promise<void> {
    while (!this.text.includes(part)) await once(this.stdout, "data");
  }
}
