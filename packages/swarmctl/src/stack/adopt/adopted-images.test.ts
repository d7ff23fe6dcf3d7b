import { expect, test } from "vitest";
import { RpcError } from "../../client/rpc-error.ts";
import { aNode } from "../../testing/builders.ts";
import { fakeCluster } from "../../testing/fake-cluster.ts";
import { runSwarmctl } from "../../testing/run-swarmctl.ts";

const [id, old, newest] = ["1", "2", "3"].map((digit) => `sha256:${digit.repeat(64)}`);
const Labels = {
  "com.docker.compose.oneoff": "False",
  "com.docker.compose.project": "shop",
  "com.docker.compose.service": "db",
};

/** `digest` is what the engine knows of the running image. The registry has `served`, and a newer image. */
function plan({ digest = "", isMoved = false, served = "", flags = "", keys = "" }) {
  const answer = (path: string) => {
    if (path.startsWith("/containers/json"))
      return [{ Id: "db", State: "running", Names: ["/shop-db-1"], Labels }];
    if (path === "/images/db/json") return { Id: isMoved ? newest : id };
    if (path === `/images/${id}/json`)
      return {
        Id: id,
        RepoDigests: [`other@${newest}`, ...(digest ? [`db@${digest}`] : [])],
        Config: {},
      };
    const info = { Config: { Image: "db" }, HostConfig: { ReadonlyRootfs: false }, State: {} };
    return path.endsWith("/json") ? { ...info, Image: id } : [];
  };
  const nodes = [aNode("a", { description: { engine: { engineVersion: "28.5.0" } } })];
  return runSwarmctl(`stack deploy --adopt --dry-run shop${flags}`, {
    files: new Map([["/shop/compose.yaml", Buffer.from(`services: {db: {image: db${keys}}}`)]]),
    handlers: {
      ...fakeCluster({ nodes }),
      callEngine: ({ path }) => ({ body: answer(path) }),
      ResolveImage: ({ image }) => {
        if (image === "db") return { image: `db:latest@${newest}` };
        if (image === `db:latest@${served}`) return { image };
        throw new RpcError("NOT_FOUND", "it has no such image");
      },
    },
  });
}

test.each([
  ["a pulled image", { digest: old, served: old }, old],
  ["an image of a private registry", { digest: old }, old],
  ["an image that is always pulled", { digest: old, keys: ", pull_policy: always" }, old],
  ["a moved tag, offline", { digest: old, isMoved: true, flags: " --no-resolve-image" }, old],
  ["an unmoved tag, offline", { digest: old, flags: " --no-resolve-image" }, undefined],
  ["a local build", {}, undefined],
  ["a local build in the containerd store", { digest: id }, undefined],
  ["a moved tag in the containerd store", { isMoved: true, served: id }, id],
])("an adoption keeps %s", async (_, facts, digest) => {
  const { stderr, stdout } = await plan(facts);
  expect(/shop_db +(\S+)/.exec(stdout)?.[1], stderr).toBe(digest ? `db:latest@${digest}` : "db");
  expect(stderr).not.toContain("cannot resolve");
});

test("other contents need a request", async () => {
  const refused = await plan({ isMoved: true });
  expect([refused.exitCode, refused.stderr]).toEqual([1, expect.stringContaining("docker tag")]);
  for (const flags of [" --lenient", " --resolve-image always"])
    expect(await plan({ isMoved: true, flags })).toMatchObject({
      exitCode: 0,
      stderr: expect.stringContaining("would run other contents of db"),
    });
});
