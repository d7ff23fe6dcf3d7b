import type { GoEngine } from "../../../scripts/lib/hosts/go-engine.ts";

/**
 * Requests a service by name until /tmp/end exists, recording one line per request. Then sleeps so that the results can
 * be read.
 */
const program = `until [ -e /tmp/end ]; do
  wget -q -O /dev/null "http://$0/" && echo >> /tmp/done || date >> /tmp/missed
  usleep 100000
done
exec sleep 3600`;

/** A container that sends sequential requests to a service, about 10 per second. */
export class ContainerCaller {
  readonly #engine: GoEngine;
  readonly #name: string;

  private constructor(engine: GoEngine, name: string) {
    this.#engine = engine;
    this.#name = name;
  }

  /** The network must be attachable. */
  static async start(
    engine: GoEngine,
    { image, network, service }: Readonly<Record<"image" | "network" | "service", string>>,
  ): Promise<ContainerCaller> {
    const name = `calls-${service}`;
    const run = ["run", "--detach", "--name", name, "--network", network, image];
    await engine.docker(...run, "sh", "-c", program, service);
    return new ContainerCaller(engine, name);
  }

  async count(): Promise<number> {
    return Number(await this.#run("cat /tmp/done 2> /dev/null | wc -l"));
  }

  /** Discards the failures so far, such as those from before the service was reachable. */
  async forget(): Promise<void> {
    await this.#run("rm -f /tmp/missed");
  }

  /** Stops sending requests and returns the times at which requests failed. */
  async stop(): Promise<readonly string[]> {
    const told = await this.#run("touch /tmp/end; cat /tmp/missed 2> /dev/null || true");
    return told.split("\n").filter((line) => line !== "");
  }

  async #run(script: string): Promise<string> {
    return await this.#engine.docker("exec", this.#name, "sh", "-c", script);
  }
}
