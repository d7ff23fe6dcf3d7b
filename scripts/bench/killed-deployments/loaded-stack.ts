// One copy of the application, with a client that requests the database's value through the port and the route.
import { type ChildProcess, spawn } from "node:child_process";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { text } from "node:stream/consumers";
import { waitUntil } from "../../lib/base/run.ts";
import type { ContainerHosts } from "../../lib/hosts/container-hosts.ts";
import { toNodeCommand } from "../../lib/swarm/local-swarm.ts";
import { firstRelease, listVersions, type Release, toCompose } from "./application.ts";

export const hostNames = ["edge", "second", "third"] as const;
export const paths = ["port", "route"] as const;
/** The longest time between two successful requests in milliseconds, in the order of `paths`. */
export type Gaps = readonly number[];

const servingTimeoutMs = 120_000;

export class LoadedStack {
  readonly name: string;
  /** The release that `deploy` deploys. */
  release: Release;
  readonly #hosts: ContainerHosts;
  readonly #signal: AbortSignal;
  readonly #port: number;
  readonly #domain: string;
  /** A single host, because responses from the others would hide its failures. */
  readonly #portHost: string;
  /** The times of the successful requests, in the order of `paths`. */
  readonly #successes: readonly number[][] = paths.map(() => []);
  #client: ChildProcess | undefined;

  constructor(hosts: ContainerHosts, index: number, signal: AbortSignal) {
    this.name = `shop${index}`;
    // The killed changes of mode then go in both directions.
    this.release = firstRelease(index % 2 === 0);
    this.#hosts = hosts;
    this.#signal = signal;
    this.#port = 8000 + index;
    this.#domain = `${this.name}.bench.test`;
    this.#portHost = hostNames[index % hostNames.length] ?? "";
  }

  /** Writes the value only once, so that no request succeeds with another volume. */
  async startClient(): Promise<void> {
    const value = randomUUID();
    await this.#hosts.exec(`${this.name}_worker`, "query", "SET", "value", value);
    const [program = "", ...words] = [
      ...(await this.#hosts.launcherOutside()),
      process.execPath,
      join(import.meta.dirname, "client-program.ts"),
      this.#domain,
      value,
      `http://${this.#hosts.engine(this.#portHost).address}:${this.#port}/cgi-bin/value`,
      `https://${this.#hosts.engine("edge").address}/cgi-bin/value`,
    ];
    const client = spawn(program, words, { stdio: ["ignore", "pipe", "inherit"] });
    this.#client = client;
    createInterface({ input: client.stdout }).on("line", (line) => {
      const [index, time] = line.split(" ");
      this.#successes[Number(index)]?.push(Number(time));
    });
    await this.takeGaps();
  }

  stopClient(): void {
    this.#client?.kill();
  }

  /** Throws if the deployment fails. */
  async deploy(killAfterMs?: number): Promise<"completed" | "killed"> {
    const line = `stack deploy --prune --no-resolve-image --timeout 5m -f - ${this.name}`;
    const { words, environment } = toNodeCommand(this.#hosts.local.manager, line.split(" "));
    const child = spawn(process.execPath, words, {
      env: environment,
      signal: this.#signal,
      timeout: killAfterMs,
      killSignal: "SIGKILL",
    });
    // An early kill closes the pipe.
    child.stdin.on("error", () => {}).end(toCompose(this.release, this.#port, this.#domain));
    const [, ...output] = await Promise.all([
      once(child, "close"),
      text(child.stdout),
      text(child.stderr),
    ]);
    if (child.exitCode === 0) return "completed";
    if (child.killed && child.exitCode === null) return "killed";
    throw new Error(`${line} failed:\n${output.join("")}`);
  }

  /** Waits until both paths serve the value, and returns their longest gaps since the previous call. */
  async takeGaps(): Promise<Gaps> {
    const now = Date.now();
    for (const [index, times] of this.#successes.entries()) {
      await waitUntil(() => times.find((time) => time > now), {
        what: `the ${paths[index]} of ${this.name} to serve its data`,
        timeoutMs: servingTimeoutMs,
        signal: this.#signal,
      });
    }
    return this.#successes.map((times) => {
      const gaps = times.map((time, index) => time - (times[index - 1] ?? time));
      times.splice(0, times.length - 1);
      return Math.max(...gaps);
    });
  }

  /** Compares the services themselves, to be independent of the leader's record of the deployment. */
  async matchesAny(...releases: readonly Release[]): Promise<boolean> {
    const prefix = `${this.name}_`;
    const { services } = await this.#hosts.local.api.use((client) =>
      client.call("ListServices", {}),
    );
    const versions = services
      .filter(({ spec }) => spec.annotations.name.startsWith(prefix) && !spec.replicatedJob)
      .map(({ spec }) =>
        [spec.annotations.name.slice(prefix.length), ...(spec.task.container?.env ?? [])].join(" "),
      )
      .sort();
    return releases.some((release) => listVersions(release).join() === versions.join());
  }

  async isReportedInterrupted(): Promise<boolean> {
    const { problems } = await this.#hosts.local.api.use((client) =>
      client.call("ListProblems", {}),
    );
    return problems.some(({ id }) => id === `deployment-interrupted/${this.name}`);
  }
}
