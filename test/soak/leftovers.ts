// Finds what exists on the hosts although nothing in the store accounts for it.
import type { Network, Task } from "../../packages/proto/gen/types.ts";
import { type Host, listDirectory } from "./host.ts";
import type { Lab } from "./lab.ts";

interface Container {
  readonly Id: string;
  readonly Names: readonly string[];
  readonly State: string;
  readonly Labels: Readonly<Record<string, string>>;
  readonly Mounts: readonly { readonly Name?: string }[];
}

const engineNetworks: readonly string[] = ["bridge", "host", "none", "docker_gwbridge"];

export async function findLeftovers({ control, hosts }: Lab): Promise<readonly string[]> {
  const { tasks } = await control.must("ListTasks", {});
  const { networks } = await control.must("ListNetworks", {});
  const found = tasks
    .filter(({ desiredState }) => desiredState === "REMOVE")
    .map(({ id }) => `task ${id}`);
  for (const host of hosts) {
    const own = tasks.filter(({ nodeId }) => nodeId === host.id);
    const things = [
      ...(await findInEngine(host, own)),
      ...(await findNetworks(host, networks)),
      ...findFiles(host, own),
      ...host
        .listProcesses()
        .flatMap(({ command, pid }) => (command === "rsync" ? `rsync process ${pid}` : [])),
    ];
    found.push(...things.map((thing) => `${thing} on ${host.name}`));
  }
  return found.map((thing) => `left behind: ${thing}`);
}

async function findInEngine(host: Host, tasks: readonly Task[]): Promise<readonly string[]> {
  const all = await host.askEngine<readonly Container[]>("/containers/json?all=1");
  // A host with sticky volumes has one keeper. A second one is a leftover.
  const keeper = all.find(({ Names }) => Names[0]?.startsWith("/swarmkit-volume-keeper-"));
  const containers = all.filter((it) => it !== keeper);
  const found: string[] = [];
  for (const { Id, Labels, Names, State } of containers) {
    const task = tasks.find(({ id }) => id === Labels["com.docker.swarm.task.id"]);
    if (task === undefined) found.push(`container ${Names[0]}`);
    else if (State === "running" && task.status.state !== "RUNNING") {
      // The list is out of date for a container that exited while the disk was full.
      const actual = await host.askEngine<{ State: { Running: boolean } }>(
        `/containers/${Id}/json`,
      );
      if (actual.State.Running) found.push(`running container ${Names[0]}`);
    }
  }
  const mounted = containers.flatMap(({ Mounts }) => Mounts.map(({ Name }) => Name));
  const expected = new Set([...mounted, "shop_db-data", "shop_db-dumps", "shop_files"]);
  const volumes = (await host.listVolumes()).filter((name) => !expected.has(name));
  return [...found, ...volumes.map((name) => `volume ${name}`)];
}

async function findNetworks(host: Host, networks: readonly Network[]): Promise<readonly string[]> {
  const names = [...engineNetworks, ...networks.map(({ spec }) => spec.annotations.name)];
  const inEngine = await host.askEngine<{ Name: string }[]>("/networks");
  const namespaces = (await host.run("ls", "/run/netns")).match(/\S+/g) ?? [];
  const detached = (await host.run("ip", "-brief", "link")).match(/^sk[0-9a-f]{8}\b/gm) ?? [];
  return [
    ...inEngine.filter(({ Name }) => !names.includes(Name)).map(({ Name }) => `network ${Name}`),
    ...namespaces
      .filter((name) => !networks.some(({ id }) => `sk-${id}`.startsWith(name)))
      .map((name) => `namespace ${name}`),
    ...detached.map((name) => `interface ${name}`),
  ];
}

function findFiles({ memoryDirectories, node }: Host, tasks: readonly Task[]): readonly string[] {
  // A task's files are named TASK or TASK.EXTENSION.
  const isOrphan = (name: string): boolean => !tasks.some(({ id }) => id === name.split(".")[0]);
  const find = (directory: string, isLeft: (name: string) => boolean): readonly string[] =>
    listDirectory(directory)
      .filter(isLeft)
      .map((name) => `${directory}/${name}`);
  return [
    ...memoryDirectories.flatMap((directory) => find(directory, isOrphan)),
    ...find(`${node.stateDirectory}/worker/tasks`, isOrphan),
    ...find(`${node.stateDirectory}/blobs`, (name) => name.endsWith(".partial")),
  ];
}
