// Sets up Docker's overlay network between two engines, as a baseline for container-to-container traffic.
import type { ContainerHosts } from "../../lib/hosts/container-hosts.ts";

/** swarmd already uses the default port and address ranges on the same hosts. */
const dataPathPort = "4790";
const ingressPool = "10.200.0.0/16";
const subnet = "10.201.0.0/24";

const network = "docker-overlay";
/** The services on the network: the client runs on the worker, and the server on the manager. */
export const dockerCaller = "docker-caller";
export const dockerServer = "docker-server";

/** Joins the engines of two hosts into a Docker swarm. */
export async function startDockerOverlay(
  hosts: ContainerHosts,
  options: { readonly worker: string; readonly manager: string; readonly image: string },
): Promise<void> {
  const [worker, manager] = [hosts.engine(options.worker), hosts.engine(options.manager)];
  const paths = ["--data-path-port", dataPathPort, "--default-addr-pool", ingressPool];
  await manager.docker("swarm", "init", "--advertise-addr", manager.address, ...paths);
  const token = await manager.docker("swarm", "join-token", "--quiet", "worker");
  const joining = ["--advertise-addr", worker.address, "--token", token.trim()];
  await worker.docker("swarm", "join", ...joining, `${manager.address}:2377`);
  await manager.docker("network", "create", "--driver", "overlay", "--subnet", subnet, network);
  const places = [
    [dockerCaller, "worker", worker],
    [dockerServer, "manager", manager],
  ] as const;
  for (const [name, role, engine] of places) {
    const where = ["--constraint", `node.role==${role}`, "--network", network];
    // A virtual IP requires IPVS, which some kernels lack.
    const kind = ["--detach", "--no-resolve-image", "--endpoint-mode", "dnsrr"];
    const words = ["--name", name, ...kind, ...where, options.image, "sleep", "100000"];
    await manager.docker("service", "create", ...words);
    const list = () => engine.docker("ps", "--quiet", "--filter", `name=^${name}\\.`);
    await hosts.until(`${name} to run`, list, /\w/);
  }
}
