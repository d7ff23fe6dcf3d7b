// Every RPC against every kind of caller, on the ports of real managers.
//
// What each may call is taken from the protocol's facts and not from our tables. Requests are bytes that
// no message begins with: who may not call is refused all the same, and who may is told that they are
// malformed, so that nothing is ever done.
import { createPrivateKey } from "node:crypto";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { connect } from "node:tls";
import { status } from "@grpc/grpc-js";
import { type Method, services } from "@swarmkit/proto";
import { afterAll, beforeAll, expect, test } from "vitest";
import { ConnectionPool, type Trust } from "../../grpc/client/connection.ts";
import type { CallStatus } from "../../grpc/client/raw-call.ts";
import { RpcError } from "../../grpc/rpc-error.ts";
import type { ServerIdentity } from "../../tls/server-identity.ts";
import { type Authority, createRootAuthority } from "../../tls/x509.ts";
import { type RealManager, RealManagers } from "../testing/real-managers.ts";

interface Rule {
  readonly path: string;
  readonly roles: readonly string[];
  readonly insecure: boolean;
}

const factsFile = new URL("../../../../../proto/testdata/wire-facts.json", import.meta.url);
const facts: { readonly services: Readonly<Record<string, Readonly<Record<string, Rule>>>> } =
  JSON.parse(readFileSync(factsFile, "utf8"));
const wireRules = Object.values(facts.services).flatMap((table) => Object.values(table));
/** What this project adds to the protocol is for managers, except for what makes somebody a node, or any node needs. */
const ownRules = Object.values(services)
  .flatMap((service) => Object.values<Method>(service))
  // No manager has what a node takes from its own machine.
  .filter(({ path }) => /^\/swarmkit\.extension\.(?!v1\.LocalNode\/)/.test(path))
  .map(({ path }): Rule => {
    const insecure = path.includes(".Admission/");
    const nodes =
      /\.(ContainerNames|Drains|Endpoints|EngineExchanges|Fencing|GatewayNodes|Leftovers|VolumeCopies)\/|FetchBlob/.test(
        path,
      )
        ? ["swarm-worker"]
        : [];
    return { path, roles: insecure ? [] : [...nodes, "swarm-manager"], insecure };
  });
const rules: readonly Rule[] = [...wireRules, ...ownRules];

/** Every manager answers these itself; all others are passed on to the leader. */
const answeredByEach =
  /\.(Audit|Blobs|Discovery|Endpoints|Engines|Events|GatewayNodes|Health|Images|Raft|RaftLink|Watch)\//;

/** No field of any message has the wire type 7. */
const malformed = Buffer.from([0x0f]);

type Verdict = "let in" | "PERMISSION_DENIED" | "RESOURCE_EXHAUSTED" | "UNAVAILABLE";
type Judge = (rule: Rule) => Verdict;

const anything: Judge = () => "let in";
const nothing: Judge = () => "PERMISSION_DENIED";
const noConnection: Judge = () => "UNAVAILABLE";
const whatIsOpen: Judge = ({ insecure }) => (insecure ? "let in" : "PERMISSION_DENIED");
const asWorker: Judge = (rule) =>
  rule.roles.includes("swarm-worker") ? "let in" : whatIsOpen(rule);
const asManager: Judge = (rule) =>
  rule.roles.includes("swarm-manager") ? "let in" : whatIsOpen(rule);
/** What has been passed on once is not passed on again, whoever it is for. */
const notTwice =
  (judge: Judge): Judge =>
  (rule) =>
    answeredByEach.test(rule.path) ? judge(rule) : "RESOURCE_EXHAUSTED";

interface Caller {
  readonly name: string;
  /** The certificate that is shown; none when absent. */
  readonly identity?: () => ServerIdentity;
  /** For whom the caller says that it speaks: `forwarded_cert_...` of SwarmKit's metadata. */
  readonly speaksFor?: () => { readonly cn: string; readonly ou: string; readonly org: string };
  readonly mayCall: Judge;
  /** At a manager that does not lead, where that is something else. */
  readonly mayCallThere?: Judge;
}

const hourMs = 3_600_000;
const aManager = { nodeId: "manager9", role: "swarm-manager" };
const theManager = (): ServerIdentity => swarm.leaf(aManager);
const nobody = { cn: "", ou: "", org: "" };
const someNode = (cn: string, ou: string) => ({ cn, ou, org: swarm.clusterInit.id });

const callers: readonly Caller[] = [
  { name: "no certificate", mayCall: whatIsOpen },
  { name: "a worker", identity: () => swarm.leaf(), mayCall: asWorker },
  { name: "a manager", identity: theManager, mayCall: asManager },
  {
    name: "a removed worker",
    identity: () => swarm.leaf({ nodeId: removed }),
    mayCall: whatIsOpen,
  },
  {
    name: "a removed manager",
    identity: () => swarm.leaf({ ...aManager, nodeId: removed }),
    mayCall: whatIsOpen,
  },
  {
    name: "a manager that was demoted, with its old certificate",
    identity: () => swarm.leaf({ ...aManager, nodeId: worker }),
    // A manager that has been down must hear of promotions from those who were promoted meanwhile.
    mayCall: (rule) => (/\.(Health|Raft|RaftLink)\//.test(rule.path) ? asManager : asWorker)(rule),
  },
  {
    name: "a manager of another organization",
    identity: () => swarm.leaf({ ...aManager, organization: "cluster2" }),
    mayCall: whatIsOpen,
  },
  {
    name: "an unknown role",
    identity: () => swarm.leaf({ role: "swarm-guest" }),
    mayCall: whatIsOpen,
  },
  { name: "a self-signed manager", identity: () => selfSigned(), mayCall: noConnection },
  {
    name: "a manager of another root",
    identity: () => swarm.leaf({ ...aManager, authority: createRootAuthority(Date.now()) }),
    mayCall: noConnection,
  },
  {
    name: "a manager of another root, which it shows beside ours",
    identity: () => signedBy(createRootAuthority(Date.now()), swarm.authority.certificatePem),
    mayCall: noConnection,
  },
  {
    name: "a manager that a worker has signed",
    identity: () => {
      const { certificatePem, keyPem } = swarm.leaf();
      return signedBy({ certificatePem, key: createPrivateKey(keyPem) }, "");
    },
    mayCall: noConnection,
  },
  {
    name: "an expired manager",
    identity: () => swarm.leaf({ ...aManager, validityMs: -hourMs / 2 }),
    mayCall: noConnection,
  },
  {
    name: "a manager that is not valid yet",
    identity: () => swarm.leaf({ ...aManager, inMs: 2 * hourMs }),
    mayCall: noConnection,
  },
  {
    name: "a worker, as if forwarding for a manager",
    identity: () => swarm.leaf(),
    speaksFor: () => someNode("manager9", "swarm-manager"),
    mayCall: nothing,
    // What he says is not passed on: he is judged as himself.
    mayCallThere: (rule) => (answeredByEach.test(rule.path) ? nothing : asWorker)(rule),
  },
  {
    name: "no certificate, as if forwarding for a manager",
    speaksFor: () => someNode("manager9", "swarm-manager"),
    mayCall: nothing,
    mayCallThere: (rule) => (answeredByEach.test(rule.path) ? nothing : whatIsOpen)(rule),
  },
  {
    name: "a worker, forwarded by a manager",
    identity: theManager,
    speaksFor: () => someNode("node1", "swarm-worker"),
    mayCall: asWorker,
    mayCallThere: notTwice(asWorker),
  },
  {
    name: "a manager, forwarded by a demoted one",
    identity: () => swarm.leaf({ ...aManager, nodeId: worker }),
    speaksFor: () => someNode("manager9", "swarm-manager"),
    mayCall: (rule) => (/\.(Health|Raft|RaftLink)\//.test(rule.path) ? asManager : nothing)(rule),
    mayCallThere: notTwice((rule) =>
      (/\.(Audit|Blobs|Discovery|Endpoints|Engines|Events|GatewayNodes|Images|Watch)\//.test(
        rule.path,
      )
        ? nothing
        : asManager)(rule),
    ),
  },
  {
    name: "somebody without a certificate, forwarded by a manager",
    identity: theManager,
    speaksFor: () => nobody,
    mayCall: whatIsOpen,
    mayCallThere: notTwice(whatIsOpen),
  },
  {
    name: "a removed manager, forwarded by a manager",
    identity: theManager,
    speaksFor: () => someNode(removed, "swarm-manager"),
    mayCall: whatIsOpen,
    mayCallThere: notTwice(whatIsOpen),
  },
  {
    name: "a manager, forwarded by a removed manager",
    identity: () => swarm.leaf({ ...aManager, nodeId: removed }),
    speaksFor: () => someNode("manager9", "swarm-manager"),
    mayCall: nothing,
    mayCallThere: notTwice(nothing),
  },
];

let swarm: RealManagers;
let follower: RealManager;
/** A node that was removed; its certificates are good for TLS. */
let removed: string;
/** A node that is a worker by now. */
let worker: string;

beforeAll(async () => {
  swarm = await RealManagers.bootstrap();
  follower = await swarm.join();
  removed = await swarm.addWorker();
  await swarm.removeNode(removed);
  worker = await swarm.addWorker();
});
afterAll(() => swarm.stop());

test.each(callers)("the leader, called with: $name", async (caller) => {
  const target = { address: swarm.first.address, trust: swarm.asCaller(caller.identity?.()) };
  expect(await callAll(target, caller)).toEqual(expected(caller.mayCall));
});

test.each(callers)("another manager, called with: $name", async (caller) => {
  const { mayCall, mayCallThere = mayCall, identity } = caller;
  const target = { address: follower.address, trust: swarm.asCaller(identity?.()) };
  expect(await callAll(target, caller)).toEqual(expected(mayCallThere));
});

test("a node that is removed loses its connections to every manager", async () => {
  const nodeId = await swarm.addWorker();
  const { certificatePem: cert, keyPem: key, rootPem: ca } = swarm.leaf({ nodeId });
  const connections = [swarm.first, follower].map(async ({ address }) => {
    const [host, port] = address.split(":");
    const options = { host, port: Number(port), ca, cert, key, servername: "swarm-manager" };
    const socket = connect({ ...options, ALPNProtocols: ["h2"] }).on("error", () => undefined);
    // The first thing that a manager says to who is let in.
    await once(socket, "data");
    return socket;
  });
  const sockets = await Promise.all(connections);
  const closed = sockets.map((socket) => once(socket, "close"));
  await swarm.removeNode(nodeId);
  await Promise.all(closed);
});

test("the control socket authorizes anyone who can open it", async () => {
  const target = { address: swarm.first.socket, trust: { kind: "local" } as const };
  expect(await callAll(target)).toEqual(expected(anything));
});

function expected(judge: Judge): Readonly<Record<string, Verdict>> {
  return Object.fromEntries(rules.map((rule) => [rule.path, judge(rule)]));
}

async function callAll(
  target: { readonly address: string; readonly trust: Trust },
  { speaksFor }: Pick<Caller, "speaksFor"> = {},
): Promise<Readonly<Record<string, string>>> {
  const pool = new ConnectionPool(target.address, target.trust);
  const { cn, ou, org } = speaksFor?.() ?? nobody;
  const claims = {
    forwarded_cert: "true",
    forwarded_cert_cn: cn,
    forwarded_cert_org: org,
    forwarded_cert_ou: ou,
    remote_addr: "10.0.0.9:9",
  };
  const metadata = speaksFor === undefined ? {} : claims;
  const verdicts = rules.map(async ({ path }) => [path, await call(pool, path, metadata)] as const);
  const answers = Object.fromEntries(await Promise.all(verdicts));
  pool.close();
  return answers;
}

async function call(
  pool: ConnectionPool,
  path: string,
  metadata: Readonly<Record<string, string>>,
): Promise<string> {
  const { promise, resolve } = Promise.withResolvers<CallStatus>();
  const options = { deadlineMs: Date.now() + 10_000, isStreaming: false, metadata };
  try {
    const listener = { onMessage: () => undefined, onEnd: resolve };
    (await pool.open(path, options, listener)).end(malformed);
  } catch (error) {
    // Before it was sent there is no other reason.
    if (error instanceof RpcError && error.code === "unavailable") return "UNAVAILABLE";
    throw error;
  }
  const { code } = await promise;
  // Refused for what it says, or because nothing is built yet that could look at it.
  const isLetIn = code === status.INVALID_ARGUMENT || code === status.UNIMPLEMENTED;
  return isLetIn ? "let in" : (status[code] ?? `${code}`);
}

/** A manager's certificate that is shown together with its issuer's, and more. */
function signedBy(authority: Authority, more: string): ServerIdentity {
  const identity = swarm.leaf({ ...aManager, authority });
  const certificatePem = identity.certificatePem + authority.certificatePem + more;
  return { ...identity, certificatePem };
}

/** A certificate that names itself as its issuer. */
function selfSigned(): ServerIdentity {
  const first = swarm.leaf(aManager);
  const key = createPrivateKey(first.keyPem);
  const authority = { certificatePem: first.certificatePem, key };
  return swarm.leaf({ ...aManager, authority, key });
}
