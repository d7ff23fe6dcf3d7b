import { expect, test } from "vitest";
import { aTask } from "../../../../testing/builders.ts";
import { attachedNetworks, toNetworkOptions } from "./networks.ts";

test("a local-scope network has the options that it was created with", () => {
  const network = {
    spec: {
      annotations: { name: "lan" },
      driverConfig: { name: "macvlan", options: { parent: "eth0" } },
    },
    driverState: { name: "macvlan" },
  };
  const [only] = attachedNetworks(aTask({ networks: [{ network }] }));
  expect(only && toNetworkOptions(only)).toMatchObject({
    Driver: "macvlan",
    Options: { parent: "eth0" },
  });
});

test("a config-from network is created only from the node's own config network", () => {
  const spec = {
    annotations: { name: "lan" },
    driverConfig: { name: "macvlan" },
    network: "lan-here",
  };
  const networks = attachedNetworks(aTask({ networks: [{ network: { spec } }] }));
  expect(networks.map((network) => toNetworkOptions(network))).toEqual([
    { Name: "lan", Driver: "macvlan", CheckDuplicate: true, ConfigFrom: { Network: "lan-here" } },
  ]);
});
