// Managers with `--listen-users` on loopback, and swarmctl as a user of theirs.
import { spawn } from "node:child_process";
import { join } from "node:path";
import { onTestFinished } from "vitest";
import {
  type Credential,
  formatCredential,
} from "../../../packages/swarmctl/src/client/tls/credential.ts";
import { createUserKey, findKeyId } from "../../../packages/swarmctl/src/client/tls/user-key.ts";
import { type RunResult, run, waitUntil } from "../../../scripts/lib/base/run.ts";
import {
  freePort,
  type LocalNode,
  LocalSwarm,
  testHeartbeatSeconds,
  toSwarmctlCommand,
} from "../../../scripts/lib/swarm/local-swarm.ts";
import { makeTestDir } from "../../../scripts/lib/swarm/swarmd-run.ts";

/** A command that keeps running. */
export interface Following {
  readonly ended: Promise<{ readonly status: number | null; readonly stderr: string }>;
  untilPrinted(text: string): Promise<void>;
}

export class UserSwarm {
  readonly local: LocalSwarm;
  readonly #addresses = new Map<LocalNode, string>();
  /** Added to swarmctl's environment. */
  environment: NodeJS.ProcessEnv = {};

  private constructor(directory: string) {
    const flags = ["--executor", "fake"];
    this.local = new LocalSwarm({ directory, flags, heartbeatSeconds: testHeartbeatSeconds });
  }

  /** The swarm is destroyed when the current test finishes. */
  static async start(managerCount: number): Promise<UserSwarm> {
    const dir = makeTestDir();
    const swarm = new UserSwarm(dir.path);
    onTestFinished(async () => {
      await swarm.local.stopAll();
      dir.remove();
    });
    for (let count = 0; count < managerCount; count += 1)
      await swarm.startNode(await swarm.local.addManager());
    await swarm.local.waitUntilReachable();
    await swarm.local.api.setHeartbeat(testHeartbeatSeconds);
    return swarm;
  }

  /** Starts or restarts a node with the users' listener. */
  async startNode(node: LocalNode): Promise<void> {
    const address = this.#addresses.get(node) ?? `127.0.0.1:${await freePort()}`;
    this.#addresses.set(node, address);
    node.start(["--listen-users", address]);
    await node.waitUntilReady();
  }

  addressOf(node: LocalNode): string {
    return this.#addresses.get(node) ?? "";
  }

  /** Adds an administrator, whose credential names only `node`. */
  async addAdmin(name: string, node: LocalNode, expiresAtMs?: number): Promise<Credential> {
    const key = createUserKey();
    const expiry = expiresAtMs && {
      expiresAt: { seconds: Math.ceil(expiresAtMs / 1000), nanos: 0 },
    };
    const request = { name, grant: { role: "admin" }, keyId: findKeyId(key), ...expiry };
    const { rootCertificate: ca } = await this.local.api.use(async (client) => {
      await client.call("AddUser", request);
      return await client.call("ListManagers", {});
    });
    return { key, ca, addresses: [this.addressOf(node)] };
  }

  contextFile(name: string): string {
    return join(this.local.directory, "swarmkit", "contexts", `${name}.json`);
  }

  /** `who` is a credential or the name of a context. */
  ctl(who: Credential | string, line: string, input = ""): Promise<RunResult> {
    const { words, environment } = this.#toCommand(who, line);
    return run(process.execPath, words, { environment, input });
  }

  follow(who: Credential | string, line: string): Following {
    const { words, environment: env } = this.#toCommand(who, line);
    const child = spawn(process.execPath, words, { env, stdio: ["ignore", "pipe", "pipe"] });
    onTestFinished(() => void child.kill("SIGKILL"));
    const output = { stdout: "", stderr: "" };
    for (const name of ["stdout", "stderr"] as const) {
      child[name].on("data", (chunk: Buffer) => {
        output[name] += chunk;
      });
    }
    return {
      ended: new Promise((resolve) =>
        child.once("close", (status) => resolve({ status, stderr: output.stderr })),
      ),
      untilPrinted: async (text) => {
        const check = (): true | undefined => {
          if (output.stdout.includes(text)) return true;
          if (child.exitCode !== null) throw new Error(`${line} has exited: ${output.stderr}`);
          return undefined;
        };
        await waitUntil(check, { what: `${line} to print ${text}`, timeoutMs: 40_000 });
      },
    };
  }

  #toCommand(who: Credential | string, line: string): ReturnType<typeof toSwarmctlCommand> {
    const { words, environment } = toSwarmctlCommand(line.split(" "));
    const selection =
      typeof who === "string"
        ? { SWARM_CONTEXT: who }
        : { SWARM_CREDENTIAL: formatCredential(who) };
    const own = { XDG_CONFIG_HOME: this.local.directory, ...selection };
    return { words, environment: { ...environment, ...this.environment, ...own } };
  }
}
