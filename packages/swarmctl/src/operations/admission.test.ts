import { expect, test } from "vitest";
import { RpcError } from "../client/rpc-error.ts";
import { fakeCluster } from "../testing/fake-cluster.ts";
import { runSwarmctl } from "../testing/run-swarmctl.ts";

test("under an older leader, a failed lookup for a warning does not block the change", async () => {
  const ListServices = () => {
    throw new RpcError("DEADLINE_EXCEEDED", "too slow");
  };
  expect(
    await runSwarmctl("service create -d --name db --volume data:/data db:1", {
      handlers: { ...fakeCluster({}), ListServices },
    }),
  ).toMatchObject({
    exitCode: 0,
    stderr: expect.stringContaining("could not be checked for risks: too slow"),
  });
});
