// Test fixture: the Docker API of a swarm with users, the stacks `shop` and `bank`, and a node whose engine obeys everyone.
import { getCodec } from "@swarmkit/proto";
import type { EngineAnswer, EngineRequest, EngineRequestHead } from "@swarmkit/proto/types";
import { keyRecords, noGrantFields, userRecords } from "@swarmkit/spec/access";
import { reportedLabels } from "@swarmkit/spec/labels";
import { stackLabel } from "@swarmkit/spec/stack";
import { putRecord } from "../../../core/records/records.ts";
import { aNode, aService, aTask } from "../../../testing/builders.ts";
import { systemClock } from "../../base/clock.ts";
import { silentLogger } from "../../base/log.ts";
import { EngineApi, type EngineCall } from "../../manager/api/engine-api.ts";
import { aLeadingRoute } from "../../manager/testing/add-apis.ts";
import { toBody } from "../http/proxy.ts";
import { DockerApiWorld, type WorldOptions } from "./docker-api-world.ts";

/** Part of every name, ID and value in the stack `bank`, and of everything that an engine says about its host. */
export const foreign: RegExp = /bank|b{12}/;
/** The value of an environment variable, a config and a driver option. */
export const hidden = "hush-hush";
export const containerIds: Readonly<Record<"bank" | "mounted" | "shop", string>> = {
  shop: "a".repeat(64),
  bank: "b".repeat(64),
  mounted: "c".repeat(64),
};

const deployer = { role: "deployer", stacks: "shop" };
/** Each user's key has the user's name as its ID. */
const users = {
  viewer: { role: "viewer" },
  deployer,
  exec: { ...deployer, exec: true },
  colleague: { ...deployer, exec: true },
  admin: { role: "admin" },
  expired: { role: "admin" },
  revoked: { role: "admin" },
  future: { role: "auditor" },
};

export class TwoStacks extends DockerApiWorld {
  /** The requests that have reached an engine, except those for its version. */
  readonly received: { readonly line: string; readonly body: string }[] = [];
  readonly engines: EngineApi;

  constructor(options: WorldOptions = {}) {
    const about = JSON.stringify({ Name: "bank-host", Containers: { bank: {} } });
    const engine = async ({ path }: EngineCall) => ({
      status: 200,
      headers: {},
      body: toBody(path.endsWith("/auth") ? "{}" : about),
    });
    super({ engine, ...options });
    const view = () => this.control.store.view();
    this.engines = new EngineApi({
      exchanges: { request: (requests) => this.#serve(requests) },
      leader: aLeadingRoute,
      authorization: this.authorization,
      audit: this.audit,
      view,
      clock: systemClock,
      log: silentLogger,
    });
    this.exchange = (...request) => this.engines.exchange(...request);
    const engineFacts = { engineVersion: "28.0.0", labels: { [reportedLabels.version]: "1.0.0" } };
    this.control.add("node", aNode({ id: "worker1", description: { engine: engineFacts } }));
    this.#addUsers();
    this.#addStack("shop");
    this.#addStack("bank");
    // An administrator has deployed this service into `shop`.
    this.#addService("shop", "mounted", containerIds.mounted, [
      { type: "BIND", source: "/", target: "/host" },
    ]);
  }

  #addUsers(): void {
    this.control.change((tx) => {
      for (const [name, grant] of Object.entries(users)) {
        putRecord(tx, userRecords, name, { ...noGrantFields, ...grant, id: name, createdAt: 0 });
        const validity = { expiresAt: name === "expired" ? 1 : 0, isRevoked: name === "revoked" };
        const key = { user: name, rule: "", holderId: name, createdAt: 0 };
        putRecord(tx, keyRecords, name, { ...key, ...validity });
      }
    });
  }

  #addStack(stack: "shop" | "bank"): void {
    const named = (name: string) => ({
      id: `${stack}${name}id`,
      spec: { annotations: { name: `${stack}_${name}`, labels: { [stackLabel]: stack } } },
    });
    const data = Buffer.from(hidden);
    const [secret, config] = [named("secret"), named("config")];
    this.control
      .add("network", getCodec("Network").create(named("network")))
      .add("secret", getCodec("Secret").create({ ...secret, spec: { ...secret.spec, data } }))
      .add("config", getCodec("Config").create({ ...config, spec: { ...config.spec, data } }));
    this.#addService(stack, "service", containerIds[stack], []);
  }

  #addService(
    stack: string,
    name: string,
    containerId: string,
    mounts: readonly { type: "BIND"; source: string; target: string }[],
  ): void {
    const annotations = { name: `${stack}_${name}`, labels: { [stackLabel]: stack } };
    const spec = { container: { image: `${stack}:1`, env: [`KEY=${hidden}`], mounts } };
    const serviceId = `${stack}${name}id`;
    const status = { state: "RUNNING", container: { containerId } } as const;
    const task = { id: `${stack}${name}task`, serviceId, serviceAnnotations: annotations };
    this.control
      .add("service", aService({ id: serviceId, spec: { annotations, task: spec } }))
      .add("task", aTask({ ...task, nodeId: "worker1", spec, status }));
  }

  async *#serve(requests: AsyncIterable<EngineRequest>): AsyncGenerator<EngineAnswer> {
    let head: EngineRequestHead | undefined;
    let body = "";
    for await (const request of requests) {
      head ??= request.head;
      body += Buffer.from(request.data ?? []).toString();
    }
    const path = head?.path.replace(/^\/v[\d.]+|\?.*/g, "") ?? "";
    if (path !== "/version") this.received.push({ line: `${head?.method} ${path}`, body });
    yield { head: { status: /^\/containers.*\/exec$/.test(path) ? 201 : 200, headers: {} } };
    yield { data: Buffer.from(JSON.stringify(respond(path, this.received.length))) };
  }
}

const containers = [
  { Id: containerIds.shop, Name: "/shop_service.1.shopservicetask" },
  { Id: containerIds.mounted, Name: "/shop_mounted.1.shopmountedtask" },
  { Id: containerIds.bank, Name: "/bank_service.1.bankservicetask" },
  { Id: "d".repeat(64), Name: "/bank-standalone" },
];

function respond(path: string, count: number): unknown {
  const [, kind, word = "", action] = path.split("/");
  const volumes = { Volumes: [{ Name: "bank_data", Options: { password: hidden } }] };
  const Labels = { "com.docker.swarm.task.id": "shopservicetask", [stackLabel]: "shop" };
  const listed = containers.map(({ Id, Name }) => ({ Id, Names: [Name], Labels }));
  if (kind === "version") return { ApiVersion: "1.51" };
  if (kind === "volumes" && word !== "") return volumes.Volumes[0];
  if (kind === "volumes" || kind === "system") return volumes;
  if (kind === "images") return word === "json" ? [{ Id: "bank", RepoTags: ["bank:1"] }] : {};
  if (kind === "exec") return {};
  if (kind !== "containers") return { about: "bank" };
  if (word === "json" && action === undefined) return listed;
  if (action === "exec") return { Id: `exec${count}` };
  const found = containers.find(({ Id, Name }) => Id.startsWith(word) || Name === `/${word}`);
  const details = { Config: { Env: [hidden] }, State: { Running: true }, NetworkSettings: {} };
  return { ...found, ...(action === "json" && details) };
}
