// Joining and renewing, against an authority on the loopback.
import { createHash } from "node:crypto";
import { Server } from "@grpc/grpc-js";
import type { IssuanceStatusState } from "@swarmkit/proto/types";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import type { CertificateRole } from "../../../core/ca/authorize.ts";
import { formatJoinToken } from "../../../core/ca/join-token.ts";
import { silentLogger } from "../../base/log.ts";
import { RemoteListener } from "../../grpc/listen/remote-listener.ts";
import { RpcError } from "../../grpc/rpc-error.ts";
import type { CallContext } from "../../grpc/server/call-context.ts";
import { addService } from "../../grpc/server/service.ts";
import { askToJoin } from "../../identity/join/ask-to-join.ts";
import { fetchUnlockKey } from "../../identity/join/fetch-unlock-key.ts";
import { joinSwarm } from "../../identity/join/join.ts";
import { JoinAddresses } from "../../identity/join/join-addresses.ts";
import { renewIdentity } from "../../identity/join/renew.ts";
import { toNodeIdentity } from "../../identity/node-identity.ts";
import { openStateDir } from "../../identity/state-dir/state-dir.ts";
import { SwarmAuthority } from "../../tls/testing/swarm-authority.ts";
import { issueLeaf, readCertificateRequest } from "../../tls/x509.ts";
import { makeTempDir } from "../raft/testing/temp-dir.ts";

const swarm = new SwarmAuthority();
const { certificatePem: rootPem } = swarm.authority;

/** One manager's side of it, as far as a client can tell. */
class Authority {
  /** The role that certificates are issued for. */
  role: CertificateRole = "swarm-worker";
  nodeId = "node1";
  /** Whose certificate is asked for first, as when another request came in between. */
  isFirstAnswerForeign = false;
  state: IssuanceStatusState = "ISSUED";
  refusal: RpcError | undefined;
  /** The first request is taken, and its answer does not arrive. */
  isFirstAnswerLost = false;
  /** Knows its requests too; asked for an answer, this one refers to it by being gone. */
  successor: Authority | undefined;
  unlockKey: { readonly key: Uint8Array; readonly version: number } | undefined;
  readonly callers: string[] = [];
  readonly tokens: string[] = [];
  /** The different certificate requests that were taken. */
  readonly requests = new Set<string>();
  readonly #grpc = new Server();
  readonly #listener: RemoteListener;
  #csr: Uint8Array = new Uint8Array();
  #answers = 0;

  constructor() {
    const identity = swarm.issue("swarm-manager", { nodeId: "manager1" });
    this.#listener = new RemoteListener(this.#grpc, identity, silentLogger);
    const context = { organization: "cluster1", nodeId: "manager1", isBlacklisted: () => false };
    const gate = { context, peerOf: (address: string) => this.#listener.peerOf(address) };
    const options = { gate, log: silentLogger };
    const ca = {
      GetRootCACertificate: () => ({ certificate: Buffer.from(rootPem) }),
      GetUnlockKey: () => this.#tellUnlockKey(),
    };
    addService(this.#grpc, "CA", ca, options);
    const nodeCa = {
      IssueNodeCertificate: (
        { csr, token }: { readonly csr: Uint8Array; readonly token: string },
        { caller }: CallContext,
      ) => {
        if (this.refusal !== undefined) throw this.refusal;
        this.#csr = csr;
        if (this.successor !== undefined) this.successor.#csr = csr;
        this.callers.push(caller.nodeId);
        this.tokens.push(token);
        this.requests.add(Buffer.from(csr).toString());
        if (this.isFirstAnswerLost && this.tokens.length === 1) {
          throw new RpcError("unavailable", "the answer was lost");
        }
        return { nodeId: this.nodeId, nodeMembership: "ACCEPTED" } as const;
      },
      NodeCertificateStatus: () => this.#status(),
    };
    addService(this.#grpc, "NodeCA", nodeCa, options);
  }

  async listen(): Promise<string> {
    const port = await this.#listener.listen("127.0.0.1", 0);
    this.#listener.serve();
    return `127.0.0.1:${port}`;
  }

  close(): void {
    this.#listener.close();
    this.#grpc.forceShutdown();
  }

  #status() {
    if (this.successor !== undefined) throw new RpcError("unavailable", "this manager stops");
    this.#answers += 1;
    const isForeign = this.isFirstAnswerForeign && this.#answers === 1;
    const publicKey = readCertificateRequest(Buffer.from(this.#csr).toString());
    if (publicKey === undefined) throw new RpcError("invalid-argument", "no request");
    const certificatePem = issueLeaf({
      authority: swarm.authority,
      publicKey,
      subject: { nodeId: this.nodeId, role: this.role, organization: "cluster1" },
      nowMs: Date.now(),
      validityMs: 3_600_000,
    });
    const isIssued = this.state !== "FAILED";
    const status = { state: this.state, err: isIssued ? "" : "the key is too weak" } as const;
    const certificate = {
      role: "WORKER",
      csr: isForeign ? Buffer.from("another one's") : this.#csr,
      status,
      certificate: isIssued ? Buffer.from(certificatePem) : new Uint8Array(),
      cn: this.nodeId,
    } as const;
    return { status, certificate };
  }

  #tellUnlockKey() {
    if (this.unlockKey === undefined) throw new RpcError("unimplemented", "unknown method");
    const { key, version } = this.unlockKey;
    return { unlockKey: key, version: { index: version } };
  }
}

let authority: Authority;
let address: string;

beforeEach(async () => {
  authority = new Authority();
  address = await authority.listen();
});

afterEach(() => authority.close());

describe("joining", () => {
  const digest = createHash("sha256").update(rootPem).digest();
  const token = formatJoinToken(digest, new Uint8Array(16).fill(1));
  const join = (): ReturnType<typeof joinSwarm> =>
    joinSwarm({ managers: new JoinAddresses([address]), token, mustBeManager: false });

  test.each(["swarm-worker", "swarm-manager"] as const)(
    "issues the %s certificate that matches the token",
    async (role) => {
      authority.role = role;
      const files = await join();
      expect(toNodeIdentity(files, "a test")).toMatchObject({ nodeId: "node1", role });
      expect(files.rootPem).toBe(rootPem);
      expect([authority.tokens, authority.callers]).toEqual([[token], [""]]);
    },
  );

  test("keeps waiting for its own certificate when given another node's", async () => {
    authority.isFirstAnswerForeign = true;
    expect(toNodeIdentity(await join(), "a test").nodeId).toBe("node1");
  });

  test("retries with the same CSR when the response was lost", async () => {
    authority.isFirstAnswerLost = true;
    await join();
    expect([authority.tokens.length, authority.requests.size]).toEqual([2, 1]);
  });

  test("fails over when one manager is down and another stops during the wait", async () => {
    const [down, other] = [new Authority(), new Authority()];
    const addresses = [await down.listen(), address, await other.listen()];
    down.close();
    authority.successor = other;
    const managers = new JoinAddresses(addresses);
    const files = await joinSwarm({ managers, token, mustBeManager: false });
    other.close();
    expect(toNodeIdentity(files, "a test").nodeId).toBe("node1");
    expect([authority.tokens, other.tokens, managers.current]).toEqual([[token], [], addresses[2]]);
  });

  test("fails when the CA rejects the request", async () => {
    authority.state = "FAILED";
    await expect(join()).rejects.toMatchObject({
      code: "join-refused",
      message: expect.stringContaining("the key is too weak") as string,
    });
  });

  test("a FIPS-mode token is rejected without being sent", async () => {
    const fipsToken = token.replace("SWMTKN-1-", "SWMTKN-2-1-");
    const joining = joinSwarm({
      managers: new JoinAddresses([address]),
      token: fipsToken,
      mustBeManager: false,
    });
    await expect(joining).rejects.toMatchObject({ code: "fips-required" });
    expect(authority.tokens).toEqual([]);
  });

  test("with another swarm's token fails before the token is sent", async () => {
    const foreign = formatJoinToken(new Uint8Array(32).fill(2), new Uint8Array(16).fill(1));
    const joining = joinSwarm({
      managers: new JoinAddresses([address]),
      token: foreign,
      mustBeManager: false,
    });
    await expect(joining).rejects.toMatchObject({ code: "root-mismatch" });
    expect(authority.tokens).toEqual([]);
  });
});

test("is not retried without a token on a manager that requires one, like SwarmKit's", async () => {
  const directory = makeTempDir();
  const state = await openStateDir(directory.path);
  const down = new Authority();
  // The first does not answer, and is passed over.
  const managers = new JoinAddresses([await down.listen(), address]);
  down.close();
  const { paths } = state;
  const asking = askToJoin({
    managers,
    rootDigest: undefined,
    mustBeManager: false,
    paths,
    wallNow: Date.now,
    log: silentLogger,
  });
  await expect(asking).rejects.toMatchObject({
    code: "join-refused",
    message: expect.stringContaining("the swarm requires a join token"),
  });
  await state.close();
  directory.remove();
});

describe("renewing", () => {
  const current = swarm.issue("swarm-worker");
  const renew = (): ReturnType<typeof renewIdentity> =>
    renewIdentity(current, { kind: "remote", address }, Date.now());

  test.each(["ISSUED", "ROTATE"] as const)(
    "issues a certificate for the node's current role, in the state %s",
    async (state) => {
      authority.role = "swarm-manager";
      authority.state = state;
      const next = await renew();
      expect(next).toMatchObject({ nodeId: "node1", role: "swarm-manager", rootPem });
      expect(next.keyPem).not.toBe(current.keyPem);
      expect([authority.tokens, authority.callers]).toEqual([[""], ["node1"]]);
    },
  );

  test("fails over when a manager stops during the wait", async () => {
    const other = new Authority();
    const others = [{ kind: "remote", address: await other.listen() }] as const;
    authority.successor = other;
    const next = await renewIdentity(current, { kind: "remote", address }, Date.now(), others);
    other.close();
    expect([next.nodeId, authority.callers, other.callers]).toEqual(["node1", ["node1"], []]);
  });

  test("rejects another node's certificate", async () => {
    authority.nodeId = "node2";
    await expect(renew()).rejects.toMatchObject({ code: "identity-invalid" });
  });

  test("rejects an expired certificate", async () => {
    const renewing = renewIdentity(current, { kind: "remote", address }, Date.now() + 7_200_000);
    await expect(renewing).rejects.toMatchObject({ code: "identity-invalid" });
  });

  test.each([
    ["invalid-argument", "A valid join token is necessary to join this cluster"],
    ["not-found", "node node1 not found when attempting to renew certificate"],
  ] as const)("of a removed node reports the removal (%s)", async (code, message) => {
    authority.refusal = new RpcError(code, message);
    await expect(renew()).rejects.toMatchObject({ code: "node-removed" });
  });

  test("reports an unavailable CA as unavailable, not as a removal", async () => {
    authority.refusal = new RpcError("unavailable", "no leader");
    await expect(renew()).rejects.toMatchObject({ code: "unavailable" });
  });

  test("contacts only managers of the node's own swarm", async () => {
    const stranger = new SwarmAuthority().issue("swarm-worker");
    const renewing = renewIdentity(stranger, { kind: "remote", address }, Date.now());
    await expect(renewing).rejects.toMatchObject({ code: "unavailable" });
    expect(authority.callers).toEqual([]);
  });
});

describe("the unlock key of a new manager", () => {
  const identity = swarm.issue("swarm-manager");

  test("is fetched from the swarm's managers", async () => {
    const key = new Uint8Array(32).fill(9);
    authority.unlockKey = { key, version: 12 };
    expect(await fetchUnlockKey({ kind: "remote", address }, identity)).toEqual({
      key,
      version: 12,
    });
  });

  test("is absent in an unlocked swarm", async () => {
    authority.unlockKey = { key: new Uint8Array(), version: 12 };
    expect(await fetchUnlockKey({ kind: "remote", address }, identity)).toEqual({
      key: undefined,
      version: 12,
    });
  });

  test("is absent if the managers do not implement the RPC", async () => {
    expect(await fetchUnlockKey({ kind: "remote", address }, identity)).toEqual({
      key: undefined,
      version: 0,
    });
  });

  test("is denied to a worker", async () => {
    authority.unlockKey = { key: new Uint8Array(32), version: 1 };
    const asking = fetchUnlockKey({ kind: "remote", address }, swarm.issue("swarm-worker"));
    await expect(asking).rejects.toMatchObject({ code: "permission-denied" });
  });
});
