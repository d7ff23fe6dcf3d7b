// Three hosts with users, whose commands use the credentials that `user add` has printed.

import { builtInFeatures, featureLabel } from "../../../packages/spec/src/policies/index.ts";
import { RpcError } from "../../../packages/swarmctl/src/client/rpc-error.ts";
import { parseCredential } from "../../../packages/swarmctl/src/client/tls/credential.ts";
import { findKeyId } from "../../../packages/swarmctl/src/client/tls/user-key.ts";
import type { Handlers } from "../../../packages/swarmctl/src/testing/fake-client.ts";
import { FakeEngine } from "../../../packages/swarmctl/src/testing/fake-engine.ts";
import { fakeHost } from "../../../packages/swarmctl/src/testing/fake-host.ts";
import { runSwarmctl } from "../../../packages/swarmctl/src/testing/run-swarmctl.ts";
import { authenticate } from "../../../packages/swarmd/src/core/access/authenticate.ts";
import { assert } from "../../../packages/swarmd/src/core/lib/assert.ts";
import { type Outcome, succeed } from "../../../packages/swarmd/src/core/lib/outcome.ts";
import {
  localPrincipal,
  type Principal,
} from "../../../packages/swarmd/src/core/model/principal.ts";
import {
  type OffboardingContext,
  offboardUser,
  planOffboarding,
} from "../../../packages/swarmd/src/core/offboarding/offboard.ts";
import type { WriteTransaction } from "../../../packages/swarmd/src/core/store/types.ts";
import * as users from "../../../packages/swarmd/src/core/users/users.ts";
import { unwrap } from "../../../packages/swarmd/src/shell/base/refusal-error.ts";
import { hashOf } from "../../../packages/swarmd/src/shell/identity/join/hash.ts";
import type { Command } from "./deploy-world.ts";
import { AnsweringHosts, server } from "./directory-hosts.ts";

const laptop = { dir: "/opt/checkout", hostname: "laptop", addresses: ["192.168.1.5"] };

export interface TeamCommand extends Partial<Pick<Command, "answer" | "checkout" | "files">> {
  /** A user's name. By default, the command runs on the server, as root. */
  readonly by?: string | undefined;
  readonly environment?: Readonly<Record<string, string>>;
}

type UserHandler<Request, Response> = (
  request: Request,
  tx: WriteTransaction,
  context: OffboardingContext,
) => Outcome<Response>;

export class TeamHosts extends AnsweringHosts {
  readonly engine = new FakeEngine();
  /** By user. */
  readonly credentials = new Map<string, string>();
  /** The symbolic links of the machine on which commands run, with their targets. */
  readonly links = new Map<string, string>();
  #caller: string | undefined;

  constructor() {
    super();
    const features = [...builtInFeatures, "device", "host-paths"] as const;
    const labels = Object.fromEntries(features.map((it) => [featureLabel(it), "true"]));
    for (const { id } of this.view.find("node", { by: "all" })) this.report(id, labels);
  }

  /** Changes the labels that a node reports about itself. */
  report(id: string, labels: Readonly<Record<string, string>>): void {
    const node = this.view.get("node", id);
    assert(node?.description?.engine !== undefined, `${id} must be a node with an engine`);
    const { engine } = node.description;
    const description = {
      ...node.description,
      platform: { os: "linux", architecture: "x86_64" },
      engine: { ...engine, labels: { ...engine.labels, ...labels } },
    };
    this.swarm.write((tx) => succeed(tx.update("node", { ...node, description })));
    this.swarm.settle();
  }

  keyOf(name: string): string {
    const credential = parseCredential(this.credentials.get(name) ?? "");
    assert(credential.ok, `${name} must have a credential`);
    return findKeyId(credential.value.key);
  }

  async attempt(line: string, { by, environment, ...more }: TeamCommand = {}) {
    this.#caller = by;
    const credential = by && { SWARM_CREDENTIAL: this.credentials.get(by) };
    const checkout = more.checkout ?? (by ? laptop : server);
    const world = {
      environment: { ...environment, ...credential },
      openLocalEngine: async () => this.engine,
      findHost: async () => ({
        ...fakeHost(),
        identify: () => checkout,
        readLink: async (path: string) => this.links.get(path),
      }),
    };
    const program: typeof runSwarmctl = (words, options) =>
      runSwarmctl(words, { ...options, world: { ...options?.world, ...world } });
    const principal = this.#principal;
    assert(principal.kind !== "guest", `${by} must have a valid key`);
    const user = principal.kind === "user" && { user: principal };
    const result = await this.run({
      line,
      checkout,
      program,
      ...user,
      ...more,
    });
    const [, added] = /^user add (\S+)/.exec(line) ?? [];
    if (added !== undefined) this.credentials.set(added, result.stdout.trim());
    return { ...result, output: result.stdout + result.stderr };
  }

  /** Returns the output of a command that must succeed. */
  async must(line: string, command: TeamCommand = {}): Promise<string> {
    const { exitCode, output } = await this.attempt(line, command);
    if (exitCode !== 0) throw new Error(`${line}: ${output}`);
    return output;
  }

  service(name: string) {
    return this.view.find("service", { by: "name", name })[0];
  }

  get #principal(): Principal {
    if (this.#caller === undefined) return localPrincipal;
    return authenticate(this.view, this.keyOf(this.#caller), this.swarm.now);
  }

  #serve<Request, Response>(handler: UserHandler<Request, Response>, isForAdmins = true) {
    return (request: Request): Response => {
      const [principal, wallNow] = [this.#principal, this.swarm.now];
      const isAdmin =
        principal.kind === "user" ? principal.role === "admin" : principal.kind === "local";
      if (isForAdmins && !isAdmin) throw new RpcError("PERMISSION_DENIED", "permission denied");
      const context = { ...this.swarm.controlContext(), hash: hashOf, principal, wallNow };
      const outcome = this.swarm.write((tx) => handler(request, tx, context));
      this.swarm.settle();
      return unwrap(outcome);
    };
  }

  protected override extendHandlers(handlers: Handlers): Handlers {
    const withNodes = super.extendHandlers(handlers);
    return {
      ...withNodes,
      // Only administrators may ask a node about its paths.
      ...(this.#caller !== undefined && {
        callEngine: () => Promise.reject(new RpcError("PERMISSION_DENIED", "permission denied")),
      }),
      ListManagers: () => ({
        rootCertificate: "PEM",
        managers: [{ usersAddress: "10.9.0.1:4243" }],
      }),
      ListLoginRules: () => ({}),
      FindBlobs: ({ digests }) => ({ blobs: digests.map(() => ({ isComplete: true })) }),
      async *subscribeLogs() {
        yield { messages: [] };
      },
      AddUser: this.#serve(users.addUser),
      ListUsers: this.#serve(users.listUsers),
      RevokeUser: this.#serve(users.revokeUser),
      PlanOffboarding: this.#serve(planOffboarding),
      OffboardUser: this.#serve(offboardUser),
      WhoAmI: this.#serve(users.whoAmI, false),
    };
  }
}
