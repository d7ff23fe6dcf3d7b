// Forms a Nomad cluster. Tasks find each other through Nomad's own service discovery, on dynamic host ports.
import { ensureCondaProgram } from "../../lib/debian/conda-programs.ts";
import type { GoEngine } from "../../lib/hosts/go-engine.ts";
import { call, checkFingerprinters, startAgent } from "../everyday/nomad-cluster.ts";
import { toClientConfig, toServerBlock, toServerConfig } from "../everyday/nomad-config.ts";
import type { Members, Orchestrator, Service } from "./orchestrator.ts";

export async function formNomad({ hosts, managers, workers }: Members): Promise<Orchestrator> {
  const program = await ensureCondaProgram("nomad");
  const clients = managers.length === 1 ? workers : [...managers, ...workers];
  const start = async (host: GoEngine): Promise<void> => {
    const client = toClientConfig(host, managers, "volumes { enabled = true }");
    const server = managers.includes(host) ? toServerBlock(managers) : "";
    startAgent(program, host, clients.includes(host) ? client + server : toServerConfig(host));
  };
  const request = (method: string, path: string, body?: object): Promise<string> =>
    call(hosts, method, path, body, managers[0].name);
  const waitFor = (path: string, wanted: RegExp): Promise<string> =>
    hosts.until(`Nomad's ${path}`, () => request("GET", path), wanted);
  for (const host of managers) {
    await start(host);
    // A server that reaches only itself does not try to join again.
    await waitFor("agent/members", new RegExp(host.name));
  }
  await waitFor("operator/keyring/keys", /"State":"active"/);
  for (const host of workers) await start(host);
  await waitFor("nodes", new RegExp(`("Status":"ready".*){${clients.length}}`));
  for (const host of clients) checkFingerprinters(host);
  const address = await request("GET", "status/leader");
  const leader = managers.find((host) => address.includes(`${host.address}:`));
  if (leader === undefined) throw new Error(`Nomad has an unknown leader: ${address}`);
  return {
    leader,
    deploy: async (service) => {
      await request("POST", "jobs", { Job: toJob(service) });
    },
    remove: async (name) => {
      await request("DELETE", `job/${name}?purge=true`);
    },
    startAgent: start,
    powerOn: async (host) => {
      await hosts.powerOn(host.name);
      await start(host);
    },
    close: () => {},
  };
}

function toJob({
  name,
  image,
  command,
  replicas,
  host,
  hostPort,
  bind,
  upstream,
}: Service): object {
  const template = {
    EmbeddedTmpl: `{{range nomadService "${upstream}"}}{{.Address}}:{{.Port}} {{end}}`,
    DestPath: "local/upstream",
    ChangeMode: "noop",
  };
  const task = {
    Name: name,
    Driver: "docker",
    Config: { image, args: command, ports: ["http"], volumes: bind ? [`${bind}:/shared`] : [] },
    // Nomad requires a memory limit. This one is above the host's in the row that exhausts memory.
    Resources: { CPU: 20, MemoryMB: 768 },
    Templates: upstream ? [template] : [],
  };
  const port = { Label: "http", To: 80, Value: hostPort };
  const group = {
    Name: name,
    Count: replicas,
    Tasks: [task],
    Networks: [hostPort ? { ReservedPorts: [port] } : { DynamicPorts: [port] }],
    Services: [{ Name: name, Provider: "nomad", PortLabel: "http" }],
    Constraints: host
      ? [{ LTarget: `\${node.unique.name}`, Operand: "=", RTarget: host.name }]
      : [],
    // Without this, the scheduler compares only some of the nodes, and may leave one without a task.
    Spreads: [{ Attribute: `\${node.unique.name}`, Weight: 100 }],
  };
  return { ID: name, Type: "service", TaskGroups: [group] };
}
