import { getCodec } from "@swarmkit/proto";
import type { DeepPartial, ServiceSpec } from "@swarmkit/proto/types";
import { expect, test } from "vitest";
import { ControlCaller } from "../../testing/control-caller.ts";
import { refuse } from "../lib/outcome.ts";

const aNetwork = (id: string, ingress: boolean) =>
  getCodec("Network").create({ id, spec: { annotations: { name: id }, ingress } });
const aSpec = (networks: readonly string[], more: object = {}): DeepPartial<ServiceSpec> => ({
  annotations: { name: "web" },
  replicated: { replicas: 1 },
  task: { container: { image: "x" }, networks: networks.map((target) => ({ target })) },
  ...more,
});
const publishing = { endpoint: { ports: [{ targetPort: 80 }] } };

test("a service's networks must exist, and are stored by ID", () => {
  const api = new ControlCaller().add("network", aNetwork("back", false), aNetwork("mesh", true));
  const create = (spec: DeepPartial<ServiceSpec>) => api.call("CreateService", { spec });
  expect([create(aSpec(["nosuch"])), create(aSpec(["mesh"]))]).toEqual([
    refuse("not-found", "network nosuch not found: create it, then refer to it by ID"),
    refuse(
      "invalid-argument",
      'Service cannot be explicitly attached to the ingress network "mesh", ' +
        "which is a swarm internal network: publish ports instead",
    ),
  ]);
  const { service } = api.resultOf("CreateService", { spec: aSpec(["back"], publishing) });
  const { id: serviceId, meta } = service ?? {};
  const spec = aSpec(["nosuch"]);
  const update = { serviceId, serviceVersion: meta?.version, spec };
  expect(api.call("UpdateService", update)).toMatchObject({ ok: false, code: "not-found" });
});

test("published ports require an ingress network or host mode", () => {
  const spec = aSpec([], publishing);
  expect(new ControlCaller().call("CreateService", { spec })).toEqual(
    refuse(
      "failed-precondition",
      "service needs ingress network, but no ingress network is present: " +
        "create one, or publish its ports in host mode",
    ),
  );
});
