import { formatProjectRequest } from "@swarmkit/spec/local-data-operations";
import { toSwarmState } from "@swarmkit/spec/swarm-state";
import { expect, test } from "vitest";
import { aCluster } from "../../../testing/builders.ts";
import { RefusalError } from "../../base/refusal-error.ts";
import { toBody } from "../../docker-api/http/proxy.ts";
import { checkSuspension } from "./adoption-guard.ts";

const Labels = {
  "com.docker.compose.oneoff": "False",
  "com.docker.compose.project": "shop",
  "com.docker.compose.service": "web",
};
const database = { containerId: "web", path: "/app/a&b?", bytesMin: 2 ** 20, isData: true };

/** Without `files`, the node is too old to list them. Returns the refusal. */
function suspend(defaults: string, files: object[] | undefined, accepted: string[] = []) {
  const annotations = { name: "default", labels: { "swarmkit.ts.defaults": defaults } };
  const view = toSwarmState({ cluster: [aCluster({ spec: { annotations } })] });
  const ask = async (_, path) => {
    const isList = path.startsWith("/containers/json");
    if (!isList && !files) throw new RefusalError("permission-denied", "not proxied");
    const value = isList ? [{ Id: "web", State: "running", Names: ["/web"], Labels }] : { files };
    return { status: 200, headers: {}, body: toBody(JSON.stringify(value)) };
  };
  const path = formatProjectRequest("shop", "suspend", accepted);
  return checkSuspension(view, { path, project: "shop" }, ask).catch(String);
}

test.each([
  [[database], "drop:shop_web:/app/a&b?"],
  [undefined, "drop:shop_web:/"],
])("a project with the files %j is stopped only with consent", async (files, risk) => {
  expect(await suspend("safe", files)).toContain(risk);
  expect(await suspend("safe", files, ["drop:shop_web:/other"])).toContain("--accept-risk");
  expect(await suspend("safe", files, [risk])).toBeUndefined();
  expect(await suspend("docker", files)).toBeUndefined();
});

test("changed settings need no consent", async () => {
  expect(await suspend("safe", [{ ...database, isData: false }])).toBeUndefined();
});
