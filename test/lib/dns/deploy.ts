// Converts workloads to command lines that work with both docker and swarmctl.
import { crowdAlias, type Workload } from "./workloads.ts";

export const image = "swarmkit-dns:latest";
export const idle: readonly string[] = ["sleep", "100000"];

export function toServiceCreate(workload: Workload, command = idle): readonly string[] {
  const { name, hosts, networks, aliases = [], flags = [], kind } = workload;
  const attachments = networks.flatMap((network, index) => {
    const all = [
      ...(index === 0 ? aliases : []),
      ...(isInCrowd(workload, network) ? [crowdAlias] : []),
    ];
    return ["--network", [`name=${network}`, ...all.map((alias) => `alias=${alias}`)].join(",")];
  });
  const replicas = ["--replicas", String(hosts.length), "--replicas-max-per-node", "1"];
  return [
    ...["service", "create", "--detach", "--no-resolve-image", "--name", name],
    ...(kind === "global" ? ["--mode", "global"] : replicas),
    ...toConstraints(workload).flatMap((constraint) => ["--constraint", constraint]),
    ...attachments,
    ...flags,
    image,
    ...command,
  ];
}

/** Returns the arguments for `docker run`. */
export function toRun(workload: Workload, command = idle): readonly string[] {
  const { name, networks, aliases = [], flags = [] } = workload;
  return [
    ...["--name", name, ...networks.flatMap((network) => ["--network", network])],
    ...aliases.flatMap((alias) => ["--network-alias", alias]),
    ...flags,
    image,
    ...command,
  ];
}

export function toComposeFile(stack: string, workloads: readonly Workload[]): string {
  const shorten = (name: string): string => name.replace(`${stack}_`, "");
  const services = workloads.map((workload) => {
    const placement = { constraints: toConstraints(workload), max_replicas_per_node: 1 };
    const deploy = { replicas: workload.hosts.length, placement };
    const networks = workload.networks.map(shorten);
    return [shorten(workload.name), { image, command: idle, networks, deploy }];
  });
  const networks = { front: { external: true } };
  return JSON.stringify({ version: "3.8", services: Object.fromEntries(services), networks });
}

function toConstraints({ hosts }: Workload): readonly string[] {
  return hosts.length === 1 ? [`node.hostname==${hosts[0]}`] : [];
}

function isInCrowd({ state }: Workload, network: string): boolean {
  return network === "front" && state === undefined;
}
