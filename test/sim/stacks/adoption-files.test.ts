// The plan of an adoption names the files that a container has outside its mounts.
import { expect, test } from "vitest";
import { RpcError } from "../../../packages/swarmctl/src/client/rpc-error.ts";
import type { Handlers } from "../../../packages/swarmctl/src/testing/fake-client.ts";
import { DeployWorld } from "./deploy-world.ts";

const Labels = {
  "com.docker.compose.oneoff": "False",
  "com.docker.compose.project": "shop",
  "com.docker.compose.service": "web",
};
const database = { containerId: "web", path: "/app/db", bytesMin: 20 * 2 ** 20, isData: true };
const settings = { ...database, path: "/etc", bytesMin: 9, isData: false };

/** Without `files`, the node is too old to list them. */
function adopt(files: readonly object[] | undefined, isProtected: boolean, flags = "") {
  const answer = (path: string) => {
    if (path.endsWith("/files") && !files) throw new RpcError("PERMISSION_DENIED", "not proxied");
    if (path.endsWith("/files")) return { files };
    if (path.startsWith("/containers/json"))
      return [{ Id: "web", State: "running", Names: ["/shop-web-1"], Labels }];
    const info = { Config: { Image: "box" }, HostConfig: { ReadonlyRootfs: false }, State: {} };
    return path.endsWith("/json") ? info : [];
  };
  class World extends DeployWorld {
    protected override extendHandlers(handlers: Handlers): Handlers {
      return {
        ...handlers,
        ListNodes: (request) => {
          const response = structuredClone(handlers.ListNodes(request));
          for (const node of response.nodes) node.description.engine.engineVersion = "28.5.0";
          return response;
        },
        callEngine: ({ path }) => ({ body: answer(path) }),
      };
    }
  }
  const labels = { "swarmkit.ts.protect-data": String(isProtected) };
  const services = { web: { image: "box", deploy: { labels } } };
  return new World(1, [{ id: "one" }]).run({
    line: `stack deploy --adopt --yes shop${flags}`,
    files: { "compose.yaml": JSON.stringify({ services }) },
  });
}

test("an unprotected service is adopted, and the plan names its large paths", async () => {
  const { exitCode, stdout } = await adopt([database, settings], false);
  expect(stdout.match(/- files .*/g)).toEqual([
    expect.stringMatching(/web:.app.db .* 20.*old copy/),
  ]);
  expect(exitCode).toBe(0);
});

test.each([
  [[database], "drop:shop_web:/app/db"],
  [undefined, "drop:shop_web:/"],
])("a protected service with the files %j needs consent", async (files, risk) => {
  const refused = await adopt(files, true);
  expect(refused.stderr).toContain(`--accept-risk ${risk}\n`);
  expect([refused.exitCode, refused.writes]).toEqual([1, []]);
  expect((await adopt(files, true, ` --accept-risk ${risk}`)).exitCode).toBe(0);
});

test("changed settings need no consent", async () => {
  expect((await adopt([settings], true)).exitCode).toBe(0);
});
