import type { DeepPartial, ServiceSpec } from "@swarmkit/proto/types";
import { describe, expect, test } from "vitest";
import { CliError } from "../../base/errors.ts";
import { RpcError } from "../../client/rpc-error.ts";
import { aService } from "../../testing/builders.ts";
import type { Handlers } from "../../testing/fake-client.ts";
import { fakeCluster } from "../../testing/fake-cluster.ts";
import { type Run, type RunOptions, runSwarmctl } from "../../testing/run-swarmctl.ts";

const digest = (digit: number): string => `sha256:${String(digit).repeat(64)}`;
const old = `r.example/shop:latest@${digest(1)}`;
const linux = { os: "linux", architecture: "amd64" };

function aShop(task: DeepPartial<ServiceSpec["task"]> = { container: { image: old } }): Handlers {
  const spec = { annotations: { name: "shop" }, task, replicated: { replicas: 2 } };
  return fakeCluster({ services: [aService("shop", { spec })] });
}

const answers = (digit: number): Handlers => ({
  ResolveImage: ({ image }) => ({ image: `${image}@${digest(digit)}`, platforms: [linux] }),
});
const fails = (error: Error): Handlers => ({
  ResolveImage: () => {
    throw error;
  },
});
const isDown = fails(new RpcError("UNAVAILABLE", "registry r.example: it does not answer"));

/** The last request's task. */
function taskOf({ calls }: Run): unknown {
  const request = calls.at(-1)?.request as { readonly spec?: ServiceSpec };
  return request.spec?.task;
}

async function run(words: string, handlers: Handlers, options: RunOptions = {}): Promise<Run> {
  return await runSwarmctl(`service ${words}`, {
    ...options,
    handlers: { ...aShop(), ...handlers },
  });
}

describe("an image's digest", () => {
  test("is resolved when a service is created, along with its platforms", async () => {
    const created = await run("create -d --name a --image r.example/shop:2", answers(2));
    expect(created).toMatchObject({ exitCode: 0, stderr: "" });
    expect(taskOf(created)).toMatchObject({
      container: { image: `r.example/shop:2@${digest(2)}` },
      placement: { platforms: [linux] },
    });
  });

  test("changes when the tag has moved, even if the image name is the same", async () => {
    const update = "update -d shop --image r.example/shop:latest";
    const moved = await run(update, answers(2));
    expect(taskOf(moved)).toMatchObject({
      container: { image: `r.example/shop:latest@${digest(2)}` },
    });
    const container = { image: old };
    const settled = aShop({ container, placement: { platforms: [linux] } });
    const same = await run(update, { ...settled, ...answers(1) });
    expect(same).toMatchObject({ exitCode: 1, stderr: expect.stringContaining("no changes") });
  });

  test("is not resolved in an update without --image, or with --no-resolve-image", async () => {
    const scaled = await run("update -d shop --replicas 5", isDown);
    expect(taskOf(scaled)).toMatchObject({ container: { image: old } });
    const words = "--image r.example/shop:latest --no-resolve-image";
    const unresolved = await run(`update -d shop ${words}`, isDown);
    expect(taskOf(unresolved)).toMatchObject({ container: { image: "r.example/shop:latest" } });
    const created = await run(`create -d --name a ${words}`, isDown);
    expect([scaled, unresolved, created].map(({ stderr }) => stderr)).toEqual(["", "", ""]);
  });

  test.each([
    [isDown, "registry r.example: it does not answer"],
    [
      fails(new RpcError("UNIMPLEMENTED", "unknown service")),
      "this manager does not support registry lookups",
    ],
    [
      fails(new RpcError("FAILED_PRECONDITION", "registry r.example: it wants credentials")),
      "registry r.example: it wants credentials; use --with-registry-auth to send your credentials",
    ],
    [
      fails(new CliError("timeout", { what: "no answer", why: "it took too long", remedy: "" })),
      "it took too long",
    ],
  ])("may stay unresolved, with a warning about the consequences", async (handlers, why) => {
    const created = await run("create -d --name a --image r.example/shop:2", handlers);
    expect(created).toMatchObject({
      exitCode: 0,
      stdout: "newserviceid\n",
      stderr:
        `Warning: cannot resolve image r.example/shop:2 (${why}): each node resolves the tag ` +
        "itself, so nodes may run different versions\n",
    });
    expect(taskOf(created)).toMatchObject({ container: { image: "r.example/shop:2" } });
  });

  test("is kept when the tag is unchanged and the registry is down", async () => {
    const words = "update -d shop --replicas 5 --image r.example/shop";
    const updated = await run(words, isDown);
    expect(taskOf(updated)).toMatchObject({ container: { image: old } });
    expect(updated.stderr).toContain("the service keeps its current digest\n");
  });

  test("is used as the user specifies it, even when the registry is down", async () => {
    const image = `r.example/shop:latest@${digest(2)}`;
    const updated = await run(`update -d shop --image ${image}`, isDown);
    expect(taskOf(updated)).toMatchObject({ container: { image } });
  });

  test("that cannot be resolved clears the previous image's platforms", async () => {
    const shop = aShop({ container: { image: old }, placement: { platforms: [linux] } });
    const updated = await run("update -d shop --image other:1", { ...shop, ...isDown });
    expect(taskOf(updated)).toMatchObject({ placement: { platforms: [] } });
  });

  test("lookup exits with 130 when the user interrupts it", async () => {
    const parts = { what: "interrupted", why: "by you", remedy: "none" };
    const created = await run(
      "create -d --name a --image b",
      fails(new CliError("interrupted", parts)),
    );
    expect(created).toMatchObject({ exitCode: 130, stdout: "" });
  });
});

describe("an image that its registry does not have", () => {
  const isMissing = fails(new RpcError("NOT_FOUND", "registry r.example: it has no such image"));

  test.each(["r.example/shop:51", "r.example/shpo", `r.example/shop:latest@${digest(2)}`])(
    "is refused if that registry resolved the current image: %s",
    async (image) => {
      const refused = await run(`update -d shop --image ${image}`, isMissing);
      expect(refused).toMatchObject({
        exitCode: 3,
        stderr:
          `Error: cannot update to image ${image}: registry r.example: it has no such image\n  Fix: fix ` +
          "the name or push the image;\n       if the nodes already have it, use --no-resolve-image\n",
      });
      expect(refused.calls.map(({ method }) => method)).not.toContain("UpdateService");
    },
  );

  test.each([
    ["with --no-resolve-image", old, "r.example/shop:51 --no-resolve-image", "r.example/shop:51"],
    [
      "for a service with a local image",
      "r.example/shop:1",
      "r.example/shop:2",
      "r.example/shop:2",
    ],
    ["from another registry", old, "shop:dev", "shop:dev"],
    ["when only the current tag was deleted", old, "r.example/shop --replicas 3", old],
  ])("is accepted %s", async (_, image, words, expected) => {
    const shop = aShop({ container: { image } });
    const updated = await run(`update -d shop --image ${words}`, { ...shop, ...isMissing });
    expect(updated.exitCode).toBe(0);
    expect(taskOf(updated)).toMatchObject({ container: { image: expected } });
  });
});

describe("credentials", () => {
  const logins = { "r.example": "cHJpdmF0ZQ==" };
  const stored = { container: { image: old, pullOptions: { registryAuth: "c3RvcmVk" } } };

  test("are sent to the registry and stored in the service with --with-registry-auth", async () => {
    const words = "create -d --name a --image r.example/shop:2 --with-registry-auth";
    const created = await run(words, answers(2), { logins });
    const registryAuth = logins["r.example"];
    expect(created.calls.find(({ method }) => method === "ResolveImage")?.request).toMatchObject({
      registryAuth,
    });
    expect(taskOf(created)).toMatchObject({ container: { pullOptions: { registryAuth } } });
    expect(created.stdout + created.stderr).not.toContain(registryAuth);
  });

  test("are kept across updates, and never sent to another registry", async () => {
    const handlers = { ...aShop(stored), ...answers(2) };
    const same = await run("update -d shop --image r.example/shop:2", handlers);
    expect(same.calls.find(({ method }) => method === "ResolveImage")?.request).toMatchObject({
      registryAuth: "c3RvcmVk",
    });
    const other = await run("update -d shop --image shop:2", handlers);
    expect(other.calls.find(({ method }) => method === "ResolveImage")?.request).toMatchObject({
      registryAuth: "",
    });
    for (const updated of [same, other])
      expect(taskOf(updated)).toMatchObject({
        container: { pullOptions: { registryAuth: "c3RvcmVk" } },
      });
  });

  test("can be updated without other changes", async () => {
    const updated = await run("update -d shop --with-registry-auth", aShop(stored), { logins });
    expect(taskOf(updated)).toMatchObject({
      container: { image: old, pullOptions: { registryAuth: "cHJpdmF0ZQ==" } },
    });
  });

  test("that are missing cause a warning", async () => {
    const words = "create -d --name a --image shop --with-registry-auth";
    expect(await run(words, answers(2), { logins })).toMatchObject({
      exitCode: 0,
      stderr: "Warning: no credentials found for registry docker.io; run 'docker login' first\n",
    });
  });
});
