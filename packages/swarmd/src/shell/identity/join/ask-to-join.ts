// Joins a swarm without a join token: the node applies, logs its fingerprint and waits indefinitely for an operator.
// The swarm's CA certificate is verified by its hash or trusted on first use.

import { setTimeout as delay } from "node:timers/promises";
import { services } from "@swarmkit/proto";
import type { Millis } from "../../../core/lib/time.ts";
import { SwarmdError } from "../../base/errors.ts";
import type { Logger } from "../../base/log.ts";
import { RpcClient } from "../../grpc/client/client.ts";
import { RpcError } from "../../grpc/rpc-error.ts";
import type { ServerIdentity } from "../../tls/server-identity.ts";
import { findFlaw } from "../node-identity.ts";
import type { StatePaths } from "../state-dir/state-paths.ts";
import { hashOf } from "./hash.ts";
import { fetchRoot, joinError } from "./join.ts";
import type { JoinAddresses } from "./join-addresses.ts";
import {
  createJoinRequest,
  type JoinRequest,
  loadJoinRequest,
  saveJoinRequest,
} from "./join-request.ts";
import { callTimeoutMs } from "./request-certificate.ts";

/** Timeout of one long poll for the certificate, in milliseconds. */
const answerTimeoutMs = 60_000;
/** Delay between polls, in milliseconds. */
const pauseMs = 1000;

export interface AskToJoinOptions {
  readonly managers: JoinAddresses;
  /** The expected digest of the CA certificate, in join token format; undefined to trust on first use. */
  readonly rootDigest: string | undefined;
  readonly mustBeManager: boolean;
  /** Where the join request is stored. */
  readonly paths: StatePaths;
  readonly wallNow: () => Millis;
  readonly log: Logger;
  /** Called when the node has to wait for an operator to accept it. */
  readonly applied?: (nodeId: string) => void;
}

/**
 * Resolves when the node is accepted. Rejects with `join-refused` if it is rejected, with `root-mismatch`, or with
 * `join-failed` if no manager has ever responded.
 */
export async function askToJoin(options: AskToJoinOptions): Promise<ServerIdentity> {
  const applicant = new Applicant(options, await loadJoinRequest(options.paths));
  for (;;) {
    const identity = await applicant.ask();
    if (identity !== undefined) return identity;
    await delay(pauseMs);
  }
}

class Applicant {
  readonly #options: AskToJoinOptions;
  #request: JoinRequest | undefined;
  /** The node ID and the failure that were last logged, to avoid repeating them. */
  #told = { nodeId: "", failure: "" };
  #failuresCount = 0;

  constructor(options: AskToJoinOptions, request: JoinRequest | undefined) {
    this.#options = options;
    this.#request = request;
  }

  /** Applies and waits for a limited time. Returns undefined if there is no decision yet. */
  async ask(): Promise<ServerIdentity | undefined> {
    const { log, managers } = this.#options;
    const address = managers.current;
    try {
      return await this.#ask(address);
    } catch (error) {
      if (!(error instanceof RpcError)) throw error;
      this.#failuresCount += 1;
      const hasBegun = this.#request !== undefined && this.#request.nodeId !== "";
      const mayTryAgain = hasBegun || this.#failuresCount < managers.count;
      if (!mayTryAgain || final.has(error.code)) throw toRefusal(error, address);
      managers.advance();
      // A new leader may be elected shortly, so a node that is already waiting keeps retrying.
      if (error.code !== "not-found" && this.#told.failure !== error.message) {
        log.warn("no manager is reachable; retrying", { address, reason: error.message });
        this.#told = { ...this.#told, failure: error.message };
      }
      return undefined;
    }
  }

  async #ask(address: string): Promise<ServerIdentity | undefined> {
    const { mustBeManager: wantsManager } = this.#options;
    const request = await this.#prepare(await this.#fetchRoot(address));
    const { rootPem } = request;
    const client = new RpcClient(address, { kind: "swarm", serverName: "swarm-ca", rootPem });
    try {
      const csr = Buffer.from(request.csr);
      const application = { csr, nodeId: request.nodeId, wantsManager };
      const { Apply } = services.Admission;
      const { nodeId } = await client.call(Apply, application, { timeoutMs: callTimeoutMs });
      if (nodeId !== request.nodeId) await this.#keep({ ...request, nodeId });
      this.#tell(nodeId, request);
      const certificatePem = await this.#awaitCertificate(client, nodeId, csr);
      return certificatePem === undefined ? undefined : this.#check({ ...request, certificatePem });
    } finally {
      client.close();
    }
  }

  /** Fetches a manager's CA certificate and checks that it is the one this node trusts. */
  async #fetchRoot(address: string): Promise<string> {
    const { log, rootDigest } = this.#options;
    const { digest, pem } = await fetchRoot(address);
    const trusted = this.#request?.rootPem;
    if (rootDigest !== undefined && digest !== rootDigest) {
      throw mismatch(address, "--ca-hash", "check --join-addr and --ca-hash");
    }
    if (rootDigest === undefined && trusted !== undefined && trusted !== pem) {
      const remedy =
        "if the CA was rotated, pass its new hash as --ca-hash; to join another swarm, use an empty " +
        "--state-dir";
      throw mismatch(address, "the one this node trusted when it first asked to join", remedy);
    }
    if (rootDigest === undefined && trusted === undefined) {
      const message =
        "trusting the swarm's CA certificate without verification: compare its hash with the one that " +
        "`swarmctl cluster inspect default` shows on a manager, or start with --ca-hash";
      log.warn(message, { address, caHash: hashOf(pem) });
    }
    return pem;
  }

  /** Saves the key to disk before it is sent in a request. */
  async #prepare(rootPem: string): Promise<JoinRequest> {
    const request = this.#request ?? createJoinRequest(rootPem);
    return request === this.#request && request.rootPem === rootPem
      ? request
      : await this.#keep({ ...request, rootPem });
  }

  async #keep(request: JoinRequest): Promise<JoinRequest> {
    await saveJoinRequest(this.#options.paths, request);
    this.#request = request;
    return request;
  }

  #tell(nodeId: string, { csr }: JoinRequest): void {
    if (this.#told.nodeId === nodeId) return;
    this.#told = { nodeId, failure: "" };
    this.#options.applied?.(nodeId);
    const accept = this.#options.mustBeManager ? "node accept --manager" : "node accept";
    const message =
      "this node is waiting to be accepted: compare its fingerprint with `swarmctl node inspect` on a " +
      `manager, then run \`swarmctl ${accept}\` there`;
    this.#options.log.info(message, { node: nodeId, fingerprint: hashOf(csr) });
  }

  async #awaitCertificate(
    client: RpcClient,
    nodeId: string,
    csr: Buffer,
  ): Promise<string | undefined> {
    const { NodeCertificateStatus } = services.NodeCA;
    const startedAt = performance.now();
    try {
      const timeoutMs = answerTimeoutMs;
      const answer = await client.call(NodeCertificateStatus, { nodeId }, { timeoutMs });
      const { certificate, status } = answer;
      if (certificate === undefined || !csr.equals(certificate.csr)) return undefined;
      if (status?.state === "FAILED") throw refused(this.#options.managers.current, status.err);
      return Buffer.from(certificate.certificate).toString("utf8") || undefined;
    } catch (error) {
      const isOver = performance.now() - startedAt >= answerTimeoutMs;
      if (isOver && error instanceof RpcError && error.code === "unavailable") return undefined;
      throw error;
    }
  }

  #check(files: ServerIdentity): ServerIdentity {
    const { certificatePem, keyPem, rootPem } = files;
    const flaw = findFlaw(files, this.#options.wallNow());
    if (flaw === undefined) return { certificatePem, keyPem, rootPem };
    throw refused(this.#options.managers.current, `the certificate is unusable: ${flaw}`);
  }
}

function toRefusal(error: RpcError, address: string): SwarmdError {
  if (error.code === "permission-denied") {
    const remedy = "to request to join again, start swarmd with an empty --state-dir";
    return refused(address, `${error.message} by an operator; ${remedy}`);
  }
  if (error.code !== "unimplemented") return joinError(error, address);
  const remedy = "get the token from a manager and pass it as --join-token";
  return refused(address, `the swarm requires a join token; ${remedy}`);
}

/** Error codes that a retry would not change. */
const final: ReadonlySet<string> = new Set([
  "permission-denied",
  "unimplemented",
  "invalid-argument",
]);

function refused(address: string, reason: string): SwarmdError {
  return new SwarmdError("join-refused", `the manager at ${address} rejected this node: ${reason}`);
}

function mismatch(address: string, expected: string, remedy: string): SwarmdError {
  const message = `the CA certificate of the manager at ${address} does not match ${expected}: the manager belongs to another swarm, or the connection is being intercepted; ${remedy}`;
  return new SwarmdError("root-mismatch", message);
}
