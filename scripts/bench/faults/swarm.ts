// Forms a swarm of swarmd or of Docker's swarm mode. Managers join as workers and are then promoted, which leaves
// their agents connected to the first manager: the worst case when that manager fails.
import type { DeepPartial, ServiceSpec } from "../../../packages/proto/src/index.ts";
import type { ContainerHosts } from "../../lib/hosts/container-hosts.ts";
import type { LocalNode } from "../../lib/swarm/local-node.ts";
import { Control } from "../control.ts";
import { connectWithTls } from "../docker-manager.ts";
import type { Members, Orchestrator, Service } from "./orchestrator.ts";

export async function formSwarm(members: Members, isDocker: boolean): Promise<Orchestrator> {
  const { hosts, managers } = members;
  const [leader] = managers;
  const control = await (isDocker ? joinDocker(members) : joinSwarmd(members));
  const network = await control.createOverlay("back");
  const created = new Set<string>();
  return {
    leader,
    deploy: async (service) => {
      const spec = toSpec(service, network, managers.length === 1, isDocker);
      if (created.has(service.name))
        await control.updateService(await control.findService(service.name), spec);
      else await control.createService(spec);
      created.add(service.name);
    },
    remove: async (name) => {
      await control.removeService((await control.findService(name)).id);
      created.delete(name);
    },
    startAgent: async ({ name }) => {
      await nodeOf(hosts, name).stop("SIGKILL");
      nodeOf(hosts, name).start();
    },
    powerOn: ({ name }) => hosts.powerOn(name),
    close: () => control.close(),
  };
}

export function nodeOf({ local }: ContainerHosts, name: string): LocalNode {
  const node = local.nodes.find((other) => other.name === name);
  if (node === undefined) throw new Error(`${name} does not run swarmd`);
  return node;
}

async function joinSwarmd({
  hosts: { local },
  managers: [leader, ...followers],
  workers,
}: Members): Promise<Control> {
  await local.startManager(leader.name);
  for (const { name } of [...followers, ...workers])
    await (await local.startWorker(name)).waitUntilReady();
  for (const { name } of followers) {
    await local.api.watch(`the promotion of ${name}`, async (client) => {
      const { nodes } = await client.call("ListNodes", {});
      const node = nodes.find(({ description }) => description?.hostname === name);
      if (node === undefined) return undefined;
      const spec = { ...node.spec, desiredRole: "MANAGER" } as const;
      return await client.call("UpdateNode", {
        nodeId: node.id,
        nodeVersion: node.meta.version,
        spec,
      });
    });
  }
  await local.waitUntilReachable(followers.length + 1);
  return new Control(local.manager.controlSocket);
}

async function joinDocker({
  hosts,
  managers: [leader, ...followers],
  workers,
}: Members): Promise<Control> {
  await leader.initSwarm();
  const token = await leader.joinToken("worker");
  for (const host of [...followers, ...workers])
    await host.joinSwarm(`${leader.address}:2377`, token);
  for (const { name } of followers) {
    await leader.docker("node", "promote", name);
    const list = (): Promise<string> => leader.docker("node", "ls", "--filter", `name=${name}`);
    await hosts.until(`the promotion of ${name}`, list, /Ready.*Reachable/);
  }
  return new Control(connectWithTls(leader.controlSocketPath));
}

function toSpec(
  { name, image, command, replicas, host, hostPort, meshPort, bind }: Service,
  network: string,
  avoidsManagers: boolean,
  isDocker: boolean,
): DeepPartial<ServiceSpec> {
  const constraints = [
    ...(avoidsManagers ? ["node.role==worker"] : []),
    ...(host ? [`node.hostname==${host.name}`] : []),
  ];
  // Docker's virtual IPs and routing mesh require IPVS, which some kernels lack.
  const publishedPort = hostPort ?? (isDocker ? undefined : meshPort);
  const publishMode = hostPort === undefined ? "INGRESS" : "HOST";
  return {
    annotations: { name },
    task: {
      container: {
        image,
        command,
        mounts: bind ? [{ type: "BIND", source: bind, target: "/shared" }] : [],
      },
      networks: [{ target: network }],
      placement: { constraints },
    },
    replicated: { replicas },
    endpoint: {
      mode: isDocker ? "DNSRR" : "VIP",
      ports: publishedPort ? [{ targetPort: 80, publishedPort, publishMode }] : [],
    },
  };
}
