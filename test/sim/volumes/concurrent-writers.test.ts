// The leader refuses a second writer that another deployment has added since this one was reviewed.

import { expect, test } from "vitest";
import { getCodec } from "../../../packages/proto/src/index.ts";
import { withIntent } from "../../../packages/spec/src/admission/index.ts";
import { admitted } from "../../../packages/swarmd/src/core/control/admission.ts";
import { applyChanges } from "../../../packages/swarmd/src/core/deployments/apply-changes.ts";
import { succeed } from "../../../packages/swarmd/src/core/lib/outcome.ts";
import { localPrincipal } from "../../../packages/swarmd/src/core/model/principal.ts";
import { gzip } from "../../../packages/swarmd/src/shell/manager/api/gzip.ts";
import { AnonymousWorld } from "./anonymous-world.ts";

const db = (source: string, mode = "replicated") => ({
  db: { image: "box", volumes: [`${source}:/a`], deploy: { mode } },
});

test.each(["data", "/srv/data"])(
  "a reviewed step cannot join another stack in %s",
  async (source) => {
    const world = new AnonymousWorld();
    await world.ctl("cluster update --defaults safe");
    await world.deploy(db(source));
    const [{ spec }] = world.services;
    const create = (stack: string, acceptedRisks: readonly string[] = []) => {
      const annotations = { name: `${stack}_new`, labels: { "com.docker.stack.namespace": stack } };
      const request = getCodec("CreateServiceRequest").create({ spec: { ...spec, annotations } });
      const step = withIntent(request, { acceptedRisks, isReviewed: true });
      return world.swarm.scratch()((tx) =>
        admitted("CreateService", () => succeed({}))(step, tx, {}),
      );
    };
    expect(create("other")).toMatchObject({
      finding: { risk: "share:other_new:/a" },
    });
    expect(create("other", ["share:other_new:/a"])).toEqual(succeed({}));
    expect(create("shop")).toEqual(succeed({}));
  },
);

test("a service that a deployment replaces is no new writer", async () => {
  const world = new AnonymousWorld();
  await world.ctl("cluster update --defaults safe");
  await world.deploy(db("/srv/data", "global"));
  const other = "--accept-risk share:other:/b --bind /srv/data:/b store";
  await world.ctl(`service create --name other --mode global ${other}`);
  const { id: serviceId, spec } = world.findService("shop_db");
  const changes = [{ removeService: { serviceId } }, { createService: { spec } }];
  const request = withIntent(getCodec("ApplyChangesRequest").create({ changes }), {
    isReviewed: true,
  });
  const context = { ...world.swarm.controlContext(), principal: localPrincipal };
  // This world's manager does not report that it replaces services in one transaction, so swarmctl takes two requests.
  const outcome = world.swarm.scratch()((tx) => {
    for (const node of tx.find("node", { by: "all" }))
      if (node.role === "MANAGER") tx.update("node", { ...node, description: undefined });
    return applyChanges(request, tx, context, gzip);
  });
  expect(outcome).toMatchObject({ ok: true });
  const files = { "compose.yaml": JSON.stringify({ services: db("/srv/data") }) };
  const line = "stack deploy -d --resolve-image never shop";
  const { exitCode, stderr } = await world.run({ line, files });
  expect(exitCode, stderr).toBe(0);
});

test("only one of two simultaneous deployments becomes a writer", async () => {
  const world = new AnonymousWorld();
  await world.ctl("cluster update --defaults safe");
  const files = { "compose.yaml": JSON.stringify({ services: db("/srv/data") }) };
  const results = await Promise.all(
    ["shop", "other"].map((stack) =>
      world.run({ line: `stack deploy -d --resolve-image never ${stack}`, files }),
    ),
  );
  expect(world.services).toHaveLength(1);
  expect(results.find(({ exitCode }) => exitCode !== 0)?.stderr).toContain("two writers");
});

test.each([
  ["redis:7", "--port 6380", 1],
  ["redis:7", "redis-server --port 6380", 1],
  ["mysql:8", "mysqld --port=3307", 1],
  ["redis:7", "redis-cli --rdb /a/dump", 0],
  ["shop", "celery -A shop worker", 0],
  ["shop", "--target=worker", 0],
])("%s beside itself with the command '%s' exits with %i", async (image, command, exitCode) => {
  const world = new AnonymousWorld();
  await world.ctl("cluster update --defaults safe");
  const one = { image, volumes: ["data:/a"] };
  expect(await world.attempt({ one, other: { ...one, command } })).toMatchObject({ exitCode });
});

test("two servers with their own options may share their initial scripts", async () => {
  const world = new AnonymousWorld();
  await world.ctl("cluster update --defaults safe");
  const volumes = ["data:/docker-entrypoint-initdb.d"];
  const [one, other] = [1, 2].map((id) => ({
    image: "mysql:8",
    volumes,
    command: `--server-id=${id}`,
  }));
  expect(await world.attempt({ one, other })).toMatchObject({ exitCode: 0 });
});
