import type { ContainerInfo, ContainerInspectInfo, NetworkInspectInfo } from "dockerode";
import { expect, test } from "vitest";
import { reconnect } from "./lost-endpoints.ts";

const driver = "swarmkit";
const addresses = ["10.0.1.7"];

/** An engine with one container; `started` is called when it is known to run. */
function open({ started = () => undefined }: { readonly started?: () => void } = {}) {
  const calls: string[] = [];
  const place = { Aliases: ["web"], GlobalIPv6Address: "", IPAddress: "10.0.1.7", NetworkID: "n1" };
  const engine = {
    listNetworksOf: async () => [{ Id: "n1" } as NetworkInspectInfo],
    listContainers: async () => {
      started();
      return [{ Id: "c1", State: "running" } as ContainerInfo];
    },
    findContainer: async () =>
      ({ NetworkSettings: { Networks: { back: place } } }) as unknown as ContainerInspectInfo,
    disconnectNetwork: async (network: string, container: string) =>
      void calls.push(`disconnect ${container} from ${network}`),
    connectNetwork: async (network: string, options: object) =>
      void calls.push(`connect ${network} ${JSON.stringify(options)}`),
  };
  return { calls, engine };
}

test("a running container that lost its interface is reconnected with its address", async () => {
  const { calls, engine } = open();
  const isLost = async (address: string): Promise<boolean> => address === "10.0.1.7";
  expect(await reconnect(engine, { driver, addresses, isLost })).toEqual(addresses);
  const config = { Aliases: ["web"], IPAMConfig: { IPv4Address: "10.0.1.7" } };
  const options = JSON.stringify({ Container: "c1", EndpointConfig: config });
  expect(calls).toEqual(["disconnect c1 from n1", `connect n1 ${options}`]);
});

test("a container whose interface was missing only because it was starting is left alone", async () => {
  let hasDevice = false;
  const { calls, engine } = open({
    started: () => {
      hasDevice = true;
    },
  });
  const isLost = async (): Promise<boolean> => !hasDevice;
  expect(await reconnect(engine, { driver, addresses, isLost })).toEqual([]);
  expect(calls).toEqual([]);
});
