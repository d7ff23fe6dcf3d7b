import { getCodec } from "@swarmkit/proto";
import { tagRecords } from "@swarmkit/spec/images";
import { listMembers } from "@swarmkit/spec/pods";
import { describe, expect, test } from "vitest";
import { RpcError } from "../../client/rpc-error.ts";
import { aService } from "../../testing/builders.ts";
import { fakeCluster } from "../../testing/fake-cluster.ts";
import { type Run, runSwarmctl } from "../../testing/run-swarmctl.ts";
import { listing } from "../../testing/small-backups.ts";

/** The database runs a version that its registry has resolved; the file has a typo in the tag. */
async function run(words: string, more = "", key = "db"): Promise<Run> {
  const labels = { "com.docker.stack.namespace": "shop" };
  const container = { image: `r.example/postgres:15@sha256:${"1".repeat(64)}` };
  const spec = { annotations: { name: "shop_db", labels }, task: { container } };
  const file = `services:\n  ${key}: {image: "r.example/postgres:51"${more}}\n`;
  return await runSwarmctl(`stack ${words} -c compose.yaml shop`, {
    files: new Map([["/shop/compose.yaml", Buffer.from(file)]]),
    handlers: {
      ...fakeCluster({ services: [aService("shop_db", { spec })] }),
      ResolveImage: () => {
        throw new RpcError("NOT_FOUND", "registry r.example: it has no such image");
      },
    },
  });
}

describe("a new tag that the registry does not have", () => {
  test.each(["deploy -d", "deploy --dry-run", "diff", "deploy -d --resolve-image changed"])(
    "stops stack %s before any change",
    async (words) => {
      const { calls, exitCode, stderr } = await run(words);
      expect(stderr).toContain("compose.yaml:2:8: cannot update to image r.example/postgres:51");
      expect(exitCode).toBe(3);
      expect(calls.filter(({ method }) => /^(Create|Update|Remove)/.test(method))).toEqual([]);
    },
  );

  test("stops a deployment that renames the service", async () => {
    expect(await run("deploy -d --prune", "", "postgres")).toMatchObject({
      exitCode: 3,
      stdout: "",
    });
  });

  test.each([
    ["--no-resolve-image", ""],
    ["--resolve-image never", ""],
    ["--no-resolve-image --resolve-image never", ", pull_policy: always"],
  ])("is accepted with %s%s", async (flags, more) => {
    const { exitCode, stdout } = await run(`deploy --dry-run ${flags}`, more);
    expect({ exitCode, stdout }).toEqual({
      exitCode: 0,
      stdout: expect.stringContaining("shop_db"),
    });
  });
});

test("--no-resolve-image contradicts --resolve-image always", async () => {
  expect(await run("deploy --resolve-image always --no-resolve-image")).toMatchObject({
    exitCode: 2,
    stderr: expect.stringContaining("cannot be used together"),
  });
});

describe("without registry lookups", () => {
  const deploy = "stack deploy --dry-run --resolve-image never -c compose.yaml shop";
  const digest = `sha256:${"2".repeat(64)}`;
  const annotations = tagRecords.write("db:1", {
    name: "db:1",
    digest,
    stack: "",
    builtFor: "",
    pushedAt: 0,
  });

  test.each([
    ["a new image that was pushed", deploy, "db:0", "", true],
    ["an image that was pushed since the last deployment", deploy, "db:1", "", true],
    ["an unchanged image with a digest", deploy, `db:1@${digest}`, "", false],
    ["an image that is never pulled", deploy, "db:0", ", pull_policy: never", false],
    ["a pushed image", "service create -d --no-resolve-image db:1", "db:0", "", true],
    ["another image", "service create -d --no-resolve-image db:2", "db:0", "", false],
  ])("only pushed images are resolved: %s", async (_, words, image, more, isResolved) => {
    const labels = {
      "com.docker.stack.namespace": "shop",
      "com.docker.stack.image": image.replace(/@.*/, ""),
    };
    const spec = { annotations: { name: "shop_db", labels }, task: { container: { image } } };
    const { calls, exitCode } = await runSwarmctl(words, {
      files: new Map([
        ["/shop/compose.yaml", Buffer.from(`services: {db: {image: "db:1"${more}}}`)],
      ]),
      handlers: {
        ...fakeCluster({ services: [aService("shop_db", { spec })] }),
        ...listing([getCodec("Resource").create({ annotations, kind: tagRecords.kind })]),
        ResolveImage: () => ({ image: `swarm.localhost/db:1@${digest}` }),
      },
    });
    expect(exitCode).toBe(0);
    expect(calls.some(({ method }) => method === "ResolveImage")).toBe(isResolved);
    expect(JSON.stringify(calls).includes("swarm.localhost/db:1@")).toBe(isResolved);
  });
});

test("each container of a pod is resolved and stored with the login of its own registry", async () => {
  const file = `services:
  app: {image: a.example/app, pre_start: [{image: b.example/init}]}
  side: {image: c.example/side, network_mode: "service:app"}`;
  const logins = { "a.example": "a", "b.example": "b" };
  const digest = `sha256:${"3".repeat(64)}`;
  const { calls } = await runSwarmctl(
    "stack deploy --dry-run --with-registry-auth -c compose.yaml shop",
    {
      files: new Map([["/shop/compose.yaml", Buffer.from(file)]]),
      logins,
      handlers: {
        ...fakeCluster({}),
        ResolveImage: ({ image }) => ({ image: `${image}@${digest}` }),
      },
    },
  );
  const sent = (name) => calls.filter(({ method }) => method === name).map((it) => it.request);
  const toUser = ({ image, registryAuth }) => [image[0], registryAuth ?? ""];
  const users = [
    ["a", "a"],
    ["b", "b"],
    ["c", ""],
  ];
  expect(sent("ResolveImage").map(toUser).sort()).toEqual(users);
  const { task } = sent("CheckChanges").at(-1).changes.at(-1).createService.spec;
  const containers = listMembers(task).map(({ spec }) => spec.container);
  expect(containers.map((one) => toUser({ ...one, ...one.pullOptions }))).toEqual(users);
  expect(containers.filter(({ image }) => !image.endsWith(digest))).toEqual([]);
});
