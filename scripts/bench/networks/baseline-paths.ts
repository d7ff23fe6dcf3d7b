// The baselines for overlay throughput. They have their own hosts, because swarmd's rules cost every packet on a host.
import { ContainerHosts } from "../../lib/hosts/container-hosts.ts";
import type { NetworkPath } from "./throughput.ts";

const image = "swarmkit-test:latest";
const network = "back";
/** Each host runs a service of the same name. */
const ends = ["client", "server"] as const;
/** From the range reserved for benchmarks (RFC 2544), to avoid conflicts. */
const vxlanAddresses = { client: "198.18.0.1", server: "198.18.0.2" } as const;

export interface Baselines {
  readonly paths: readonly NetworkPath[];
  segmentLinks(): Promise<void>;
}

export async function withBaselinePaths<Result>(
  use: (baselines: Baselines) => Promise<Result>,
): Promise<Result> {
  const hosts = await ContainerHosts.startDocker("bd", ends);
  try {
    await addPlainVxlan(hosts);
    const [client, server] = [hosts.engine("client").launcher, hosts.engine("server").launcher];
    const paths = [
      { name: "host to host", client, server, address: hosts.engine("server").address },
      { name: "plain VXLAN", client, server, address: vxlanAddresses.server },
      await addDockerOverlay(hosts),
    ];
    return await use({ paths, segmentLinks: () => hosts.segmentLinks() });
  } finally {
    await hosts.destroy();
  }
}

async function addPlainVxlan(hosts: ContainerHosts): Promise<void> {
  for (const name of ends) {
    const remote = hosts.engine(name === "client" ? "server" : "client").address;
    const ip = (line: string) => hosts.runOn(name, "ip", ...line.split(" "));
    await ip(`link add plain up type vxlan id 77 dstport 4799 remote ${remote} dev eth0`);
    await ip(`addr add ${vxlanAddresses[name]}/24 dev plain`);
  }
}

async function addDockerOverlay(hosts: ContainerHosts): Promise<NetworkPath> {
  const manager = hosts.engine("client");
  await manager.docker("network", "create", "--driver", "overlay", network);
  for (const name of ends) {
    const nodeId = await hosts.engine(name).docker("info", "--format", "{{.Swarm.NodeID}}");
    const where = ["--constraint", `node.id==${nodeId.trim()}`, "--network", network];
    // A virtual IP requires IPVS, which some kernels lack.
    const kind = ["--detach", "--no-resolve-image", "--endpoint-mode", "dnsrr"];
    const words = ["--name", name, ...kind, ...where, image, "sleep", "100000"];
    await manager.docker("service", "create", ...words);
    await hosts.until(`${name} to run`, () => hosts.countContainers(name), /^1$/);
  }
  const address = await hosts.addressOf("server");
  const ping = () => hosts.exec("client", "ping", "-c", "1", "-W", "1", address);
  await hosts.until("Docker's gossip to announce the server", ping, /1 packets received/);
  const [client, server] = [await hosts.launcherOf("client"), await hosts.launcherOf("server")];
  return { name: "Docker's overlay", client, server, address };
}
