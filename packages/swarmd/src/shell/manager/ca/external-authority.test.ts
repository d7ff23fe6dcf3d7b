// An authority that answers as it is told to, over real TLS.
import { once } from "node:events";
import type { IncomingMessage, ServerResponse } from "node:http";
import { createServer, type Server } from "node:https";
import { type AddressInfo, createServer as createTcpServer } from "node:net";
import { afterAll, beforeAll, beforeEach, expect, onTestFinished, test } from "vitest";
import { SwarmAuthority } from "../../tls/testing/swarm-authority.ts";
import { findAuthorityFlaw, requestSignature, type SignatureOrder } from "./external-authority.ts";

const swarm = new SwarmAuthority();
const manager = swarm.issue("swarm-manager");
const order: SignatureOrder = {
  certificateRequestPem: "a request",
  hosts: ["swarm-worker", "node1"],
  subject: { commonName: "node1", names: [{ O: "cluster1", OU: "swarm-worker" }] },
  profile: "",
  extensions: [{ id: "2.5.29.19", isCritical: true, value: Uint8Array.of(0x30, 0) }],
};

type Answer = (request: IncomingMessage, response: ServerResponse, path: string) => void;

let server: Server;
let url: string;
let answer: Answer;
let asked: string[];

beforeAll(async () => {
  const { certificatePem: cert, keyPem: key } = swarm.issue("swarm-worker", {
    nodeId: "localhost",
  });
  const ca = swarm.authority.certificatePem;
  server = createServer({ cert, key, ca, requestCert: true }, (request, response) => {
    const path = request.url ?? "";
    asked.push(path);
    answer(request, response, path);
  });
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  url = `https://localhost:${(server.address() as AddressInfo).port}`;
});
beforeEach(() => {
  asked = [];
});
afterAll(() => {
  server.closeAllConnections();
  server.close();
});

const signed = '{"success":true,"result":{"certificate":"PEM"},"errors":[]}';

function ask(...paths: readonly string[]): ReturnType<typeof requestSignature> {
  const urls = paths.map((path) => (path.startsWith("http") ? path : url + path));
  return requestSignature(urls, order, manager);
}

test("a request uses the CFSSL format, and presents the manager's certificate", async () => {
  let body = "";
  answer = async (request, response) => {
    for await (const chunk of request) body += String(chunk);
    response.end(signed);
  };
  expect(await ask("/sign")).toEqual({ kind: "signed", certificatePem: "PEM" });
  expect(JSON.parse(body)).toEqual({
    hosts: ["swarm-worker", "node1"],
    certificate_request: "a request",
    subject: { CN: "node1", names: [{ O: "cluster1", OU: "swarm-worker" }] },
    profile: "",
    crl_override: "",
    label: "",
    extensions: [{ id: "2.5.29.19", critical: true, value: "3000" }],
  });
});

test.each([
  ["an error of HTTP", (_, response) => response.writeHead(500).end(signed), /HTTP status 500/],
  [
    "a refusal of cfssl's",
    (_, response) => {
      const errors = [{ code: 5200, message: "Invalid policy: no key usage" }];
      response.writeHead(400).end(JSON.stringify({ success: false, result: null, errors }));
    },
    /HTTP status 400: Invalid policy: no key usage$/,
  ],
  ["what is not JSON", (_, response) => response.end("<html>"), /not JSON/],
  ["an endless answer", (_, response) => response.end("x".repeat(300_000)), /larger than 262144/],
  ["a connection that ends", (request) => request.socket.destroy(), /hang up|reset/],
] as const satisfies readonly (readonly [string, Answer, RegExp])[])(
  "%s is a transient failure, not a rejection",
  async (_, behaviour, reason) => {
    answer = behaviour;
    expect(await ask("/")).toEqual({
      kind: "unavailable",
      reason: expect.stringMatching(reason),
    });
  },
);

test("an unresponsive CA times out as a transient failure", async () => {
  // Not the shared server, where a request that arrives after its timeout would count for the next test.
  const silent = createTcpServer((socket) => socket.resume()).listen(0, "127.0.0.1");
  onTestFinished(() => void silent.close());
  await once(silent, "listening");
  const silentUrl = `https://127.0.0.1:${(silent.address() as AddressInfo).port}`;
  expect(await requestSignature([silentUrl], order, manager, 20)).toEqual({
    kind: "unavailable",
    reason: `${silentUrl}: the request timed out`,
  });
});

test("external CAs are tried in order until one signs", async () => {
  answer = (_, response, path) => response.writeHead(path === "/c" ? 200 : 503).end(signed);
  expect((await ask("http://insecure", "/a", "/b", "/c", "/d")).kind).toBe("signed");
  expect(asked).toEqual(["/a", "/b", "/c"]);
});

test("a request is rejected only if all CAs reject it", async () => {
  const refusal = '{"success":false,"result":null,"errors":[{"code":1,"message":"never"}]}';
  answer = (_, response, path) => response.end(path === "/odd" ? "odd" : refusal);
  expect(await ask("/a", "/b")).toEqual({
    kind: "refused",
    reason: 'the external CA rejected the signing request [{"code":1,"message":"never"}]',
  });
  expect((await ask("/a", "/odd")).kind).toBe("unavailable");
  expect((await ask("/odd", "/a")).kind).toBe("unavailable");
});

test("an external CA's TLS certificate is verified against the trusted roots", async () => {
  answer = (_, response) => response.end(signed);
  expect(await findAuthorityFlaw(url, manager)).toBeUndefined();
  const stranger = { ...manager, rootPem: new SwarmAuthority().authority.certificatePem };
  expect(await findAuthorityFlaw(url, stranger)).toMatch(/certificate/);
  expect((await requestSignature([url], order, stranger)).kind).toBe("unavailable");
  expect(await findAuthorityFlaw("http://localhost", manager)).toBe("it is not an https URL");
});
