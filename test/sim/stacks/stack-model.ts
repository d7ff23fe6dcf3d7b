// A simple model of Compose files and of the swarm state that each should produce, independent of swarmctl's planner.
import * as fc from "fast-check";
import type { Service } from "../../../packages/proto/gen/types.ts";
import type { ReadView } from "../../../packages/swarmd/src/core/store/types.ts";
import { crashingCommand } from "./deploy-world.ts";

/** Mistakes that can be added to a service. Each is still valid YAML and valid Compose. */
const typos = {
  constraint: { deploy: { placement: { constraints: ["node.role = manager"] } } },
  template: { environment: { NAME: "backup.{{ .Task.Extension }}" } },
  memory: { mem_limit: "1k" },
  image: { image: "Box:1" },
} as const;

export interface ServiceModel {
  readonly image: string;
  readonly replicas: number | "global";
  readonly port: number | undefined;
  readonly network: "front" | "back";
  readonly hasSecret: boolean;
  readonly crashes: boolean;
  readonly rollsBack: boolean;
  readonly typo: keyof typeof typos | undefined;
}

export interface FileModel {
  readonly services: Readonly<Record<string, ServiceModel>>;
  /** Whether the network `back` is internal. */
  readonly isInternal: boolean;
  readonly password: string;
  /** `web` starts after `db`, and restarts with it. */
  readonly hasDependency: boolean;
  readonly prunes: boolean;
}

function rarely<T>(usual: T, rare: fc.Arbitrary<T>, weight: number): fc.Arbitrary<T> {
  return fc.oneof({ arbitrary: fc.constant(usual), weight }, { arbitrary: rare, weight: 1 });
}

const aService: fc.Arbitrary<ServiceModel> = fc.record({
  image: fc.constantFrom("box:1", "box:2"),
  replicas: fc.constantFrom<number | "global">(1, 2, "global"),
  port: rarely<number | undefined>(undefined, fc.constantFrom(8080, 8081), 1),
  network: fc.constantFrom("front", "back"),
  hasSecret: fc.boolean(),
  crashes: rarely(false, fc.constant(true), 5),
  rollsBack: fc.boolean(),
  typo: rarely<ServiceModel["typo"]>(undefined, fc.constantFrom(...keysOf(typos)), 12),
});

export const aFile: fc.Arbitrary<FileModel> = fc.record({
  services: fc.dictionary(fc.constantFrom("db", "web", "www"), aService, {
    minKeys: 1,
    maxKeys: 3,
  }),
  isInternal: rarely(false, fc.constant(true), 3),
  password: fc.constantFrom("one", "two", "three"),
  hasDependency: fc.boolean(),
  prunes: fc.boolean(),
});

function keysOf<T extends object>(value: T): (keyof T)[] {
  return Object.keys(value) as (keyof T)[];
}

export function toFiles(file: FileModel): Readonly<Record<string, string>> {
  const services = Object.entries(file.services).map(([key, service]) => {
    const { image, replicas, port, network, hasSecret, crashes, rollsBack, typo } = service;
    const mistake: { readonly deploy?: object } | object = typo === undefined ? {} : typos[typo];
    const dependsOnDb = key === "web" && file.hasDependency && "db" in file.services;
    const body = {
      image,
      command: [crashes ? crashingCommand : "serve"],
      ports: port === undefined ? [] : [`${port}:80`],
      networks: [network],
      secrets: hasSecret ? ["password"] : [],
      depends_on: dependsOnDb ? { db: { condition: "service_healthy", restart: true } } : {},
      ...mistake,
      deploy: {
        ...(replicas === "global" ? { mode: replicas } : { replicas }),
        update_config: { failure_action: rollsBack ? "rollback" : "pause" },
        ...("deploy" in mistake ? mistake.deploy : {}),
      },
    };
    return [key, body];
  });
  const compose = {
    services: Object.fromEntries(services),
    networks: { front: {}, back: { internal: file.isInternal } },
    secrets: { password: { file: "password" } },
  };
  return { "compose.yaml": JSON.stringify(compose, undefined, 1), password: file.password };
}

/** Whether the file must be rejected, given the swarm's current state. */
export function isInvalid(file: FileModel, view: ReadView): boolean {
  const services = Object.values(file.services);
  const present = listServices(view);
  const leftovers = file.prunes ? [] : [...present].filter(([key]) => !(key in file.services));
  const ports = [...services.map(({ port }) => port), ...leftovers.map(([, one]) => portOf(one))];
  const published = ports.filter((port) => port !== undefined);
  const [back] = view.find("network", { by: "name", name: "shop_back" });
  const changesBack =
    back !== undefined &&
    back.spec.internal !== file.isInternal &&
    services.some(({ network }) => network === "back") &&
    [...present.values()].some(({ spec }) => spec.task.networks[0]?.target === back.id);
  return (
    services.some(({ typo }) => typo !== undefined) ||
    new Set(published).size < published.length ||
    changesBack
  );
}

export function isBroken({ services }: FileModel): boolean {
  return Object.values(services).some(({ crashes }) => crashes);
}

/** Lists the differences between the swarm and the file. Empty if they match and all tasks are running. */
export function findMismatches(file: FileModel, view: ReadView): readonly string[] {
  const present = listServices(view);
  const extra = file.prunes ? [...present.keys()].filter((key) => !(key in file.services)) : [];
  const differences = Object.entries(file.services).flatMap(([key, model]) => {
    const service = present.get(key);
    const wanted = JSON.stringify(describeWanted(file, model));
    const actual = JSON.stringify(service && describeActual(service, view));
    return actual === wanted ? [] : [`${key} is ${actual}, not ${wanted}`];
  });
  return [...differences, ...extra.map((key) => `${key} was not pruned`)];
}

function describeWanted(file: FileModel, model: ServiceModel): object {
  const { image, replicas, port, network, hasSecret, crashes } = model;
  const task = {
    image,
    command: crashes ? crashingCommand : "serve",
    network: `shop_${network}`,
    isInternal: network === "back" && file.isInternal,
    password: hasSecret ? file.password : undefined,
  };
  return { replicas, port, running: Array(replicas === "global" ? 2 : replicas).fill(task) };
}

function describeActual(service: Service, view: ReadView): object {
  const running = view
    .find("task", { by: "service", serviceId: service.id })
    .filter(({ status, desiredState }) => status.state === "RUNNING" && desiredState === "RUNNING")
    .map(({ spec: { container, networks } }) => {
      const network = view.get("network", networks[0]?.target ?? "")?.spec;
      const secret = view.get("secret", container?.secrets[0]?.secretId ?? "")?.spec;
      return {
        image: container?.image,
        command: container?.args[0],
        network: network?.annotations.name,
        isInternal: network?.internal,
        password: secret && Buffer.from(secret.data).toString(),
      };
    });
  const replicas = service.spec.replicated?.replicas ?? "global";
  return { replicas, port: portOf(service), running };
}

function portOf({ spec }: Service): number | undefined {
  return spec.endpoint?.ports[0]?.publishedPort;
}

/** Returns the stack's services, keyed by their names in the Compose file. */
function listServices(view: ReadView): ReadonlyMap<string, Service> {
  const services = view.find("service", { by: "name-prefix", prefix: "shop_" });
  return new Map(services.map((one) => [one.spec.annotations.name.slice("shop_".length), one]));
}
