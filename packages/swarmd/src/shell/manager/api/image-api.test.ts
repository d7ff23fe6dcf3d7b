import { expect, onTestFinished, test } from "vitest";
import type { ReadView } from "../../../core/store/types.ts";
import { startMockServer } from "../registry/testing/mock-registry.ts";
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
