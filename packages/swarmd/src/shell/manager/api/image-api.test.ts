import { hash } from "node:crypto";
import { stackLabel } from "@swarmkit/spec/stack";
import { expect, onTestFinished, test } from "vitest";
import { localPrincipal } from "../../../core/model/principal.ts";
import type { ReadView } from "../../../core/store/types.ts";
import { aNode, aService } from "../../../testing/builders.ts";
import { challengeFor, startMockServer } from "../registry/testing/mock-registry.ts";
import { ImageApi } from "./image-api.ts";

const noNodes = { find: () => [] } as unknown as ReadView;
const { signal } = new AbortController();

/** A registry whose image is for these architectures. */
async function serve(architectures: readonly string[], wantsPassword = false): Promise<string> {
  const manifests = architectures.map((architecture) => ({
    platform: { os: "linux", architecture },
  }));
  const server = await startMockServer(({ headers }) =>
    wantsPassword && headers.authorization === undefined
      ? { status: 401, headers: { "www-authenticate": 'Basic realm="r"' } }
      : {
          headers: { "content-type": "application/vnd.oci.image.index.v1+json" },
          body: JSON.stringify({ manifests }),
        },
  );
  onTestFinished(server.close);
  return server.host;
}

test("of an image's architectures, only arm is left unconstrained for the scheduler", async () => {
  const host = await serve(["amd64", "386", "mips64le", "unknown", "arm"]);
  const request = { image: `${host}/app:1`, registryAuth: "", stack: "" };
  const { platforms } = await new ImageApi(() => noNodes).resolve(request, signal);
  expect(platforms.map(({ architecture }) => architecture)).toEqual([
    "amd64",
    "386",
    "mips64le",
    "",
  ]);
});

test("a registry gets no credentials that were given for another", async () => {
  const host = await serve(["amd64"], true);
  const resolve = (serveraddress: string): Promise<unknown> => {
    const registryAuth = btoa(JSON.stringify({ username: "u", password: "p", serveraddress }));
    return new ImageApi(() => noNodes).resolve(
      { image: `${host}/app:1`, registryAuth, stack: "" },
      signal,
    );
  };
  await expect(resolve(host)).resolves.toBeDefined();
  await expect(resolve("r.example")).rejects.toMatchObject({ code: "failed-precondition" });
});

const both = ["amd64", "arm64"].map((architecture) => ({ os: "linux", architecture }));

/** A private registry that counts its pulls. `head` replaces its response to HEAD. */
async function serveCounting(head?: object) {
  const registry = { pulls: 0, version: 1 };
  const server = await startMockServer(({ headers, method }) => {
    if (method === "HEAD" && head) return head;
    if (!headers.authorization)
      return { status: 401, headers: { "www-authenticate": 'Basic realm="r"' } };
    if (method === "GET") registry.pulls += 1;
    const body = JSON.stringify({
      version: registry.version,
      manifests: both.map((platform) => ({ platform })),
    });
    return {
      body,
      headers: {
        "content-type": "application/vnd.oci.image.index.v1+json",
        "docker-content-digest": `sha256:${hash("sha256", body)}`,
      },
    };
  });
  onTestFinished(server.close);
  const registryAuth = btoa('{"username":"u","password":"p"}');
  return { registry, request: { image: `${server.host}/app:1`, registryAuth, stack: "shop" } };
}

test("an image is fetched once for each digest, and stays private", async () => {
  const { registry, request } = await serveCounting();
  const api = new ImageApi(() => noNodes);
  const [{ image }] = await Promise.all([1, 2, 3].map(() => api.resolve(request, signal)));
  expect(registry.pulls).toBe(1);
  for (const name of [image, request.image])
    await expect(
      api.resolve({ ...request, image: name, registryAuth: "" }, signal),
    ).rejects.toThrow("credentials");
  registry.version = 2;
  expect((await api.resolve(request, signal)).image).not.toBe(image);
});

test.each([
  ["the same stack", "shop", both, 0],
  ["another stack", "bank", both, 1],
  ["a service with a platform of its own", "shop", both.slice(1), 1],
])("a new manager and an image of %s", async (_, stack, platforms, pulls) => {
  const { registry, request } = await serveCounting();
  const first = await new ImageApi(() => noNodes).resolve(request, signal);
  const task = { container: { image: first.image }, placement: { platforms } };
  const tables = {
    service: [aService({ spec: { annotations: { labels: { [stackLabel]: stack } }, task } })],
    node: both.map((platform) => aNode({ description: { platform } })),
  };
  const api = new ImageApi(() => ({ find: (table) => tables[table] ?? [] }));
  expect(await api.resolve(request, signal)).toEqual(first);
  expect(registry.pulls).toBe(1 + pulls);
});

test.each([200, 403, 404, 405, 501])("a bare status %i for HEAD leads to a GET", async (status) => {
  const { request } = await serveCounting({ status });
  expect((await new ImageApi(() => noNodes).resolve(request, signal)).platforms).toEqual(both);
});

test("a check for a newer image never pulls, even if HEAD has no digest", async () => {
  for (const head of [undefined, { status: 200 }, { status: 405 }]) {
    const { registry, request } = await serveCounting(head);
    const found = new ImageApi(() => noNodes).findDigest(request, signal, localPrincipal);
    await (head
      ? expect(found).rejects.toThrow("registry")
      : expect(found).resolves.toMatch("sha256:"));
    expect(registry.pulls).toBe(0);
  }
});

const date = "Mon, 01 Jan 2001 10:00:00 GMT";

test.each([
  [{ "retry-after": "120" }, 120_000],
  [{ date, "retry-after": date.replace("10:00", "10:30") }, 1_800_000],
  [{ "retry-after": date }, 0],
  [{ "retry-after": "soon" }, 0],
  [{}, 0],
])(
  "status 429 with %j from a registry or its token server means %i ms",
  async (headers, retryAfterMs) => {
    const limited = await startMockServer(() => ({ status: 429, headers }));
    const delegating = await startMockServer(() => challengeFor(`http://${limited.host}`));
    for (const { close, host } of [delegating, limited]) {
      onTestFinished(close);
      const request = { image: `${host}/app:1`, registryAuth: "", stack: "" };
      await expect(
        new ImageApi(() => noNodes).findDigest(request, signal, localPrincipal),
      ).rejects.toMatchObject({ retryAfterMs });
    }
  },
);
