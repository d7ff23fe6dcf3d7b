// Where credentials go, and which certificates count.
import { mkdirSync, writeFileSync } from "node:fs";
import type { IncomingMessage } from "node:http";
import type { ServerOptions } from "node:https";
import { join } from "node:path";
import type { RegistryCredentials } from "@swarmkit/spec/images";
import { afterEach, beforeEach, describe, expect, onTestFinished, test } from "vitest";
import { createRootAuthority } from "../../tls/x509.ts";
import { makeTempDir } from "../raft/testing/temp-dir.ts";
import { type ImageDescription, RegistryClient } from "./registry-client.ts";
import { answerChallenge } from "./registry-login.ts";
import {
  challengeFor,
  issueLocalhost,
  type MockAnswers,
  type MockServer,
  startMockServer,
} from "./testing/mock-registry.ts";
import { TlsContexts } from "./tls-contexts.ts";

const authority = createRootAuthority(Date.now());
const tls = issueLocalhost(authority);
const account = { username: "puller", password: "s3cret", identityToken: "", registryToken: "" };
const image = {
  headers: { "content-type": "application/vnd.oci.image.index.v1+json" },
  body: '{"manifests":[]}',
};
const found = { size: image.body.length };
const { signal } = new AbortController();

let settings: ReturnType<typeof makeTempDir>;
let client: RegistryClient;

beforeEach(() => {
  settings = makeTempDir();
  client = new RegistryClient({ directory: settings.path });
});
afterEach(() => settings.remove());

/** Records the Authorization header and the body of each request. */
async function serve(
  answers: MockAnswers,
  options?: ServerOptions,
): Promise<MockServer & { readonly seen: readonly string[] }> {
  const seen: string[] = [];
  const server = await startMockServer((request, path, body) => {
    seen.push(`${request.headers.authorization ?? ""}${body}`);
    return answers(request, path, body);
  }, options);
  onTestFinished(server.close);
  return { ...server, seen };
}

function lookUp(registry: string, credentials?: RegistryCredentials): Promise<ImageDescription> {
  const name = { registry, repository: "app", tag: "1", digest: undefined };
  return client.describe(name, { credentials, signal });
}

function writeCertificates(registry: string, files: Readonly<Record<string, string>>): string {
  const directory = join(settings.path, "certs.d", registry);
  mkdirSync(directory, { recursive: true });
  for (const [name, text] of Object.entries(files)) writeFileSync(join(directory, name), text);
  return directory;
}

const issuesToken: MockAnswers = () => ({ body: '{"token":"t"}' });
const wantsToken =
  (realm: string): MockAnswers =>
  ({ headers }) =>
    headers.authorization === "Bearer t" ? image : challengeFor(realm);
const wantsPassword = { status: 401, headers: { "www-authenticate": 'Basic realm="r"' } };
const redirectTo = (origin: string, { url }: IncomingMessage) => ({
  status: 307,
  headers: { location: `${origin}${url}` },
});

describe("a host that the registry redirects to", () => {
  test.each([
    ["a password", account],
    ["an identity token", { ...account, identityToken: "id" }],
    ["a registry token", { ...account, registryToken: "mine" }],
  ])("gets an anonymous token, and never %s", async (_, credentials) => {
    const tokens = await serve(issuesToken);
    const second = await serve(wantsToken(`http://${tokens.host}`));
    const first = await serve((request) => redirectTo(`http://${second.host}`, request));
    expect(await lookUp(first.host, credentials)).toMatchObject(found);
    expect([first.seen, tokens.seen, second.seen]).toEqual([
      ["", ""],
      [""],
      ["", "Bearer t", "Bearer t"],
    ]);
  });

  test("is named when it wants a password", async () => {
    const second = await serve(() => wantsPassword);
    const first = await serve((request) =>
      request.headers.authorization ? redirectTo(`http://${second.host}`, request) : wantsPassword,
    );
    await expect(lookUp(first.host, account)).rejects.toThrow(`redirected to ${second.host}`);
    expect(second.seen).toEqual(["", ""]);
  });
});

describe("a registry that has answered over HTTPS", () => {
  test("cannot redirect to plain HTTP", async () => {
    const plain = await serve(() => image);
    const registry = await serve((request) => redirectTo(`http://${plain.host}`, request), tls);
    await expect(lookUp(registry.host, account)).rejects.toThrow("a non-HTTPS URL");
    expect(plain.connectionCount()).toBe(0);
  });

  test("cannot have the password sent to a token server over plain HTTP", async () => {
    const tokens = await serve(issuesToken);
    const registry = await serve(wantsToken(`http://${tokens.host}`), tls);
    await expect(lookUp(registry.host, account)).rejects.toThrow("uses plain HTTP");
    expect(tokens.seen).toEqual([]);
    expect(await lookUp(registry.host)).toMatchObject(found);
  });

  test("is not tried over plain HTTP for the image's configuration", async () => {
    const registry = await serve(({ socket }, path) => {
      if (path.includes("/blobs/")) socket.end("not HTTP\r\n");
      const headers = { "content-type": "application/vnd.oci.image.manifest.v1+json" };
      return { headers, body: '{"config":{"digest":"sha256:0"}}' };
    }, tls);
    expect(await lookUp(registry.host, account)).toMatchObject({ platforms: [] });
    expect(registry.connectionCount()).toBe(1);
  });

  test("is not tried over plain HTTP when an authenticated request fails", async () => {
    const registry = await serve(({ headers, socket }) => {
      if (headers.authorization !== undefined) socket.end("not HTTP\r\n");
      return wantsPassword;
    }, tls);
    await expect(lookUp(registry.host, account)).rejects.toThrow("Parse Error");
    expect(registry.connectionCount()).toBe(1);
  });
});

test.each([
  ["registry.invalid:5001", true],
  ["insecure.invalid", true],
  ["other.invalid", false],
])("whether a plain HTTP registry may have the password sent to http://%s", async (host, may) => {
  const asked: string[] = [];
  const answer = answerChallenge(`Bearer realm="http://${host}/token"`, {
    challenger: new URL("http://registry.invalid:5000/v2/"),
    credentials: account,
    repository: "app",
    signal,
    connection: {
      host: "registry.invalid:5000",
      isInsecure: true,
      isInsecureHost: async (other) => other === "insecure.invalid",
      get: async ({ url }) => {
        asked.push(url.host);
        return { status: 200, headers: {}, body: Buffer.from('{"token":"t"}') };
      },
    },
  });
  await (may ? answer : expect(answer).rejects.toThrow("uses plain HTTP"));
  expect(asked).toEqual(may ? [host] : []);
});

describe("certs.d", () => {
  test("has the CA of a token server, which gets no password without it", async () => {
    const tokens = await serve(issuesToken, tls);
    const registry = await serve(wantsToken(`https://${tokens.host}`), tls);
    await expect(lookUp(registry.host, account)).rejects.toThrow("unable to verify");
    expect(tokens.seen).toEqual([]);
    writeCertificates(registry.host, { "ca.crt": authority.certificatePem });
    expect(await lookUp(registry.host, account)).toMatchObject(found);
  });

  test("has the client certificate", async () => {
    const { host } = await serve(() => image, {
      ...tls,
      requestCert: true,
      ca: authority.certificatePem,
    });
    await expect(lookUp(host)).rejects.toThrow("certificate required");
    const { cert, key } = issueLocalhost(authority);
    writeCertificates(host, { "client.cert": cert, "client.key": tls.key });
    await expect(lookUp(host)).rejects.toThrow("does not match its key");
    writeCertificates(host, { "client.key": key });
    expect(await lookUp(host)).toMatchObject(found);
    client = new RegistryClient({
      directory: settings.path,
      socketPath: undefined,
      isAnonymous: true,
    });
    await expect(lookUp(host)).rejects.toThrow("certificate required");
  });

  test("needs a TLS context only for each distinct set of files", async () => {
    const contexts = new TlsContexts();
    const own = writeCertificates("own", { "ca.crt": authority.certificatePem });
    const directories = [join(settings.path, "a"), join(settings.path, "b"), own, own];
    const made = await Promise.all(directories.map((path) => contexts.contextFor(path)));
    expect(made.map((context) => made.indexOf(context))).toEqual([0, 0, 2, 2]);
  });
});

describe("connections", () => {
  test("are shared by the requests of a lookup", async () => {
    const registry = await serve(
      ({ headers }) => (headers.authorization ? image : wantsPassword),
      tls,
    );
    await lookUp(registry.host, account);
    expect([registry.seen.length, registry.connectionCount()]).toEqual([3, 1]);
  });

  test("are shared by the lookups of a deployment", async () => {
    const registry = await serve(() => image, tls);
    await Promise.all(Array.from({ length: 16 }, () => lookUp(registry.host)));
    expect([registry.seen.length, registry.connectionCount()]).toEqual([32, 4]);
  });

  test("carry no credentials from one lookup to the next", async () => {
    const { host } = await serve(
      ({ headers }) => (headers.authorization ? image : wantsPassword),
      tls,
    );
    await lookUp(host, account);
    await expect(lookUp(host)).rejects.toMatchObject({ code: "failed-precondition" });
  });

  test("are replaced when the server closes one that is reused", async () => {
    const used = new Set<unknown>();
    const { host } = await serve(({ headers, socket }) => {
      if (used.has(socket)) socket.destroy();
      used.add(socket);
      return headers.authorization ? image : wantsPassword;
    }, tls);
    expect(await lookUp(host, account)).toMatchObject(found);
  });
});
