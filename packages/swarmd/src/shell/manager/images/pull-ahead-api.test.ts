// What the leader accepts from a deployment's announcement.
import { getCodec } from "@swarmkit/proto";
import { noDeployment, transactionChangesMax } from "@swarmkit/spec/deployments";
import { listImages } from "@swarmkit/spec/pods";
import { deploymentRecords } from "@swarmkit/spec/records";
import { expect, test } from "vitest";
import { localPrincipal } from "../../../core/model/principal.ts";
import { putRecord } from "../../../core/records/records.ts";
import { aStackService, aUser } from "../../../testing/access-world.ts";
import { aCluster } from "../../../testing/builders.ts";
import { aControlContext } from "../../../testing/control-caller.ts";
import { createLedStore } from "../../../testing/led-store.ts";
import { ManualClock } from "../../../testing/manual-clock.ts";
import { silentLogger as log } from "../../base/log.ts";
import { ControlApi } from "../api/control-api.ts";
import { ImageApi } from "../api/image-api.ts";
import { bindRpc } from "../api/serve-rpc.ts";
import { StoreClient } from "../store/store-client.ts";
import { PullAheadApi } from "./pull-ahead-api.ts";

const deployer = aUser({ stacks: ["shop"] });
const create = (stack, container = {}) => ({
  createService: { spec: aStackService(stack, "web", { task: { container } }) },
});
const hostMount = { mounts: [{ type: "BIND", source: "/", target: "/host" }] };
const foreignImage = { image: `swarm.localhost/blog:1@sha256:${"a".repeat(64)}` };

/** Returns the images that the leader then knows, or the code of its refusal. */
async function announce(principal, stack, changes) {
  const led = createLedStore((tx) => {
    tx.create("cluster", aCluster());
    for (const name of ["shop", "blog"])
      putRecord(tx, deploymentRecords, name, { ...noDeployment, digest: "d", state: "running" });
  });
  const [clock, context] = [new ManualClock(), aControlContext()];
  const store = new StoreClient(led.store, clock);
  const view = () => store.view();
  const control = new ControlApi({ store, images: new ImageApi(view), context: () => context });
  const pullAhead = new PullAheadApi({ store, clock, ids: context.ids, log });
  pullAhead.start();
  const apis = { audit: { record: () => undefined }, control, pullAhead, view };
  const request = getCodec("AnnounceChangesRequest").create({ stack, changes });
  const answer = (async () =>
    await bindRpc("AnnounceChanges")(apis, request, { caller: { principal } }))();
  setImmediate(() => led.log.confirmRead(led.store));
  return await answer.then(
    () => pullAhead.listAnnounced().flatMap(listImages),
    ({ code }) => [code, ...pullAhead.listAnnounced()].join(),
  );
}

test.each([
  ["a deployer's own service", deployer, "shop", [create("shop")], ["nginx"]],
  ["another stack's deployment", deployer, "blog", [create("shop")], "permission-denied"],
  ["another stack's service", deployer, "shop", [create("blog")], "permission-denied"],
  [
    "a service that needs an administrator",
    deployer,
    "shop",
    [create("shop", hostMount)],
    "permission-denied",
  ],
  [
    "a pushed image that is not the stack's",
    deployer,
    "shop",
    [create("shop", foreignImage)],
    "permission-denied",
  ],
  ["a viewer's service", aUser({ role: "viewer" }), "shop", [create("shop")], "permission-denied"],
  ["a stack that is not being deployed", localPrincipal, "idle", [create("idle")], []],
  [
    "an invalid service",
    localPrincipal,
    "shop",
    [create("shop", { image: "" }), create("blog")],
    ["nginx"],
  ],
  [
    "a removal",
    localPrincipal,
    "shop",
    [{ removeService: { serviceId: "a" } }],
    "invalid-argument",
  ],
  [
    "too many services",
    localPrincipal,
    "shop",
    new Array(transactionChangesMax + 1).fill(create("shop")),
    "invalid-argument",
  ],
])("an announcement of %s", async (_, principal, stack, changes, expected) => {
  expect(await announce(principal, stack, changes)).toEqual(expected);
});
