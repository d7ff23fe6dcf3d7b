// The swarmctl of 0.5.0, from its own sources, deploys a stack whose project this release has stored.
// biome-ignore-all lint/suspicious/noTemplateCurlyInString: Compose's syntax
import { expect, test } from "vitest";
import { RpcError } from "../../../packages/swarmctl/src/client/rpc-error.ts";
import { checkOutRelease, hasReleaseFor } from "../../../scripts/lib/swarm/previous-release.ts";
import { ProjectWorld, toCompose } from "./project-world.ts";

const commit = "871faf7f";
const hasRelease = await hasReleaseFor("deployments by the swarmctl of 0.5.0", commit);

async function importOlder() {
  const source = `${await checkOutRelease(commit)}/packages/swarmctl/src`;
  const { runSwarmctl } = await import(`${source}/testing/run-swarmctl.ts`);
  const older = await import(`${source}/client/rpc-error.ts`);
  const convert = (error: unknown) => {
    if (!(error instanceof RpcError)) throw error;
    throw new older.RpcError(error.status, error.message, false, error.finding);
  };
  return (line, options) => {
    const connect = async (target) => {
      const client = await options.world.connect(target);
      return { ...client, call: (name, request) => client.call(name, request).catch(convert) };
    };
    return runSwarmctl(line, { ...options, world: { ...options.world, connect } });
  };
}

const checkout = (image: string, key: string) => ({
  "compose.yaml": toCompose(
    { image, secrets: ["key"] },
    { secrets: { key: { environment: "KEY" } } },
  ),
  ".env": `KEY=${key}`,
});

test.runIf(hasRelease)("0.5.0 deploys and removes a stack with a stored project", async () => {
  const program = await importOlder();
  const world = await ProjectWorld.start();
  await world.ctl("stack deploy shop", { files: checkout("web:1", "leaked") });
  await world.ctl("stack deploy shop", { files: checkout("web:1", "new") });
  expect(await world.ctl("stack history shop")).not.toContain("outdated");

  const stale = { program, files: checkout("web:2", "leaked"), exitCode: 1 };
  expect(await world.ctl("stack deploy shop", stale)).toContain(
    "would return to data that was replaced",
  );
  await world.ctl("stack deploy shop", { program, files: checkout("web:2", "new") });
  expect([world.container()?.image, world.secretOf()]).toEqual(["web:2", "new"]);
  expect(await world.ctl("stack history shop")).toContain(
    "Note: the stored files are outdated: they belong to revision 2",
  );
  await world.ctl("stack deploy --stored shop", { exitCode: 1 });

  await world.ctl("stack deploy shop", { files: checkout("web:2", "new") });
  expect(await world.ctl("stack history shop")).not.toContain("outdated");
  await world.ctl("stack rm shop", { program });
  expect([...world.stored.keys()].filter((name) => name.startsWith("stack-files"))).toEqual([]);
});

test.runIf(hasRelease)("a stored variable does not undo a change by 0.5.0", async () => {
  const program = await importOlder();
  const world = await ProjectWorld.start();
  const files = { "compose.yaml": toCompose({ environment: { URL: "db://${KEY}@db" } }) };
  const having = (key: string) => ({ files: { ...files, ".env": `KEY=${key}` } });
  await world.ctl("deploy", having("leaked"));
  await world.ctl("stack deploy", { program, ...having("second") });
  for (const checkout of [{ files }, having("leaked")])
    expect(await world.ctl("deploy", { ...checkout, exitCode: 1 })).toContain("revert:shop:KEY");
  await world.ctl("stack env set -p shop KEY=third");
  await world.ctl("stack deploy", { program, ...having("second") });
  await world.ctl("deploy", { files });
  expect(world.container()?.env).toEqual(["URL=db://third@db"]);
});

test("a new image is not mistaken for a stored variable that its tag contains", async () => {
  const world = await ProjectWorld.start();
  const at = (image: string) => {
    const services = { web: { image, environment: ["WORKERS"] }, db: { image: "db:1" } };
    return { files: { "compose.yaml": JSON.stringify({ services }), ".env": "WORKERS=3" } };
  };
  await world.ctl("deploy", at("web:1.1"));
  await world.ctl("deploy web", at("web:1.2"));
  await world.ctl("deploy", at("web:1.3"));
  expect(world.container()?.image).toBe("web:1.3");
});
