// The client against registries on loopback that do what others do, and what none should. How it gets on with a real
// one is shown by test/e2e/images-docker.test.ts.
import { createHash } from "node:crypto";
import { parseImageName } from "@swarmkit/spec";
import type { RegistryCredentials } from "@swarmkit/spec/images";
import { expect, onTestFinished, test } from "vitest";
import { type ImageDescription, RegistryClient } from "./registry-client.ts";
import {
  challengeFor,
  type MockAnswer,
  type MockAnswers,
  startMockServer,
} from "./testing/mock-registry.ts";

const indexType = "application/vnd.oci.image.index.v1+json";
const imageType = "application/vnd.docker.distribution.manifest.v2+json";
const account = { username: "puller", password: "s3cret", identityToken: "", registryToken: "" };
const basic = `Basic ${Buffer.from("puller:s3cret").toString("base64")}`;
const list = JSON.stringify({
  manifests: [
    { platform: { os: "linux", architecture: "amd64" } },
    { platform: { os: "linux", architecture: "arm", variant: "v7" } },
    { platform: { os: "unknown", architecture: "unknown" } },
    {},
  ],
});

const client = new RegistryClient({ directory: "/nonexistent" });

/** A server on loopback; its `host:port`. */
async function serve(answers: MockAnswers): Promise<string> {
  const server = await startMockServer(answers);
  onTestFinished(server.close);
  return server.host;
}

async function describeAt(
  host: string,
  credentials?: RegistryCredentials,
  version = ":1",
): Promise<ImageDescription> {
  const name = parseImageName(`${host}/team/app${version}`);
  if (name === undefined) throw new Error("a test names no image");
  const signal = new AbortController().signal;
  return await client.describe(name, { credentials, signal });
}

const theList: MockAnswer = { headers: { "content-type": indexType }, body: list };
const digestOf = (text: string): string =>
  `sha256:${createHash("sha256").update(text).digest("hex")}`;

test("a manifest list yields its digest and platforms", async () => {
  const host = await serve((_, path) => (path === "/v2/team/app/manifests/1" ? theList : {}));
  expect(await describeAt(host)).toEqual({
    digest: digestOf(list),
    mediaType: indexType,
    size: list.length,
    platforms: [
      { os: "linux", architecture: "amd64" },
      { os: "linux", architecture: "arm" },
    ],
  });
});

test("a single-platform image's platform is read from its config, which may be hosted elsewhere", async () => {
  const seen: (string | undefined)[] = [];
  const elsewhere = await serve(({ headers }) => {
    seen.push(headers.authorization);
    return { body: JSON.stringify({ os: "linux", architecture: "arm64" }) };
  });
  const manifest = JSON.stringify({ config: { digest: digestOf("config") } });
  const host = await serve(({ headers }, path) => {
    if (headers.authorization !== basic) {
      return { status: 401, headers: { "www-authenticate": 'Basic realm="r"' } };
    }
    if (path === `/v2/team/app/blobs/${digestOf("config")}`) {
      return { status: 307, headers: { location: `http://${elsewhere}/file` } };
    }
    return { headers: { "content-type": `${imageType}; charset=utf-8` }, body: manifest };
  });
  const { platforms, digest } = await describeAt(host, account);
  expect({ platforms, digest }).toEqual({
    platforms: [{ os: "linux", architecture: "arm64" }],
    digest: digestOf(manifest),
  });
  expect(seen).toEqual([undefined]);
});

test.each([
  ["nobody", undefined, "GET", undefined],
  ["an account", account, "GET", basic],
  ["an identity token", { ...account, identityToken: "id" }, "POST", undefined],
])("a token is fetched for %s if the registry requires one", async (_, given, method, header) => {
  const asked: object[] = [];
  const tokens = await serve((request, path, body) => {
    asked.push({ method: request.method, header: request.headers.authorization });
    const { searchParams } = new URL(path, "http://tokens");
    const wanted = new URLSearchParams(body || searchParams);
    const isRight =
      wanted.get("service") === "the service" && wanted.get("scope") === "repository:team/app:pull";
    return isRight ? { body: '{"token": "abc.def"}' } : { status: 400 };
  });
  const host = await serve(({ headers }) =>
    headers.authorization === "Bearer abc.def" ? theList : challengeFor(`http://${tokens}`),
  );
  expect(await describeAt(host, given)).toMatchObject({ digest: digestOf(list) });
  expect(asked).toEqual([{ method, header }]);
});

test.each([
  ['{"token":"a\\u003d\\/b"}', "a=/b"],
  ['{"access_token":"v2:a:b"}', "v2:a:b"],
  ['{"details":{"token":"other"},"access_token":"","token":"t"}', "t"],
])("the token in %s is %s", async (body, token) => {
  const tokens = await serve(() => ({ body }));
  const host = await serve(({ headers }) =>
    headers.authorization === `Bearer ${token}` ? theList : challengeFor(`http://${tokens}`),
  );
  expect(await describeAt(host)).toMatchObject({ digest: digestOf(list) });
});

const large = "x".repeat(4 * 1024 * 1024 + 1);

test.each<[string, MockAnswer, string, string]>([
  ["no such image", { status: 404 }, "not-found", "no such image"],
  [
    "nothing for strangers",
    { status: 401 },
    "failed-precondition",
    "different credentials are required",
  ],
  ["a refusal", { status: 403 }, "failed-precondition", "different credentials are required"],
  ["too many requests", { status: 429 }, "unavailable", "HTTP status 429"],
  ["an outage", { status: 503 }, "unavailable", "HTTP status 503"],
  ["a web page", { body: "<html>" }, "unavailable", "not an image manifest"],
  ["half a list", { ...theList, body: "{" }, "unavailable", "not an image manifest"],
  ["far too much", { ...theList, body: large }, "unavailable", "larger than 4194304 bytes"],
  ["a circle", { status: 302, headers: { location: "/v2/" } }, "unavailable", "too many redirects"],
  [
    "a proxy's 404 page",
    { status: 404, headers: { "content-type": "text/plain" } },
    "unavailable",
    "HTTP status 404",
  ],
])("%s is reported", async (_, answer, code, message) => {
  const host = await serve(() => answer);
  await expect(describeAt(host, account)).rejects.toMatchObject({
    code,
    message: expect.stringContaining(message),
  });
});

test("an image that does not match its digest is rejected", async () => {
  const host = await serve(() => theList);
  const right = `@${digestOf(list)}`;
  expect(await describeAt(host, undefined, right)).toMatchObject({ digest: digestOf(list) });
  const other = describeAt(host, undefined, `@${digestOf("another")}`);
  await expect(other).rejects.toThrow("does not match the requested digest");
});

test("an unreachable registry is unavailable, and the error contains no password", async () => {
  const stopped = await startMockServer(() => ({}));
  stopped.close();
  const failing = describeAt(stopped.host, account);
  await expect(failing).rejects.toMatchObject({
    code: "unavailable",
    message: expect.stringContaining("ECONNREFUSED"),
  });
  await expect(failing).rejects.not.toThrow("s3cret");
});
