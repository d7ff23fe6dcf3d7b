import type { ContainerInfo, NetworkInspectInfo } from "dockerode";
import { expect, test } from "vitest";
import { taskLabels } from "../container-config.ts";
import { readHostAddresses } from "./host-addresses.ts";

function aContainer(Id: string, networks: object): ContainerInfo {
  const Labels = { [taskLabels.taskId]: `task-${Id}` };
  return { Id, Labels, NetworkSettings: { Networks: networks } } as unknown as ContainerInfo;
}

const ingress = { IPAddress: "10.0.0.5", Gateway: "" };

test("the host reaches a task's container on its default gateway network", async () => {
  const containers = [
    aContainer("a", { ingress }),
    aContainer("b", {
      ingress,
      back: { IPAddress: "172.20.0.3", Gateway: "172.20.0.1" },
      another: { IPAddress: "172.21.0.3", Gateway: "172.21.0.1" },
    }),
    aContainer("stopped", { ingress }),
  ];
  const Containers = { a: { IPv4Address: "172.18.0.2/16" } };
  const engine = {
    listContainers: async () => containers,
    findNetwork: async () => ({ Containers }) as unknown as NetworkInspectInfo,
  };
  expect([...(await readHostAddresses(engine))]).toEqual([
    ["task-a", "172.18.0.2"],
    ["task-b", "172.21.0.3"],
  ]);
  const alone = { ...engine, findNetwork: async () => undefined };
  expect([...(await readHostAddresses(alone)).keys()]).toEqual(["task-b"]);
});
