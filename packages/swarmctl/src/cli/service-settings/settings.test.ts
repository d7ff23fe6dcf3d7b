// Every flag by itself: what it changes in a spec, and what `service inspect` then says that it did not say before.

import type { DeepPartial, ServiceSpec } from "@swarmkit/proto/types";
import { checkContainerChange, checkServiceSpec } from "@swarmkit/spec";
import { checkServicePolicies, servicePolicies } from "@swarmkit/spec/policies";
import { expect, test } from "vitest";
import { flagName } from "../../operations/command/define-command.ts";
import { aService } from "../../testing/builders.ts";
import type { Handlers } from "../../testing/fake-client.ts";
import { fakeCluster } from "../../testing/fake-cluster.ts";
import { runSwarmctl } from "../../testing/run-swarmctl.ts";
import { formatService } from "./format-service.ts";
import type { Use } from "./setting.ts";
import { flagsOf } from "./table.ts";

/** What a user could write behind each flag; switches need nothing. */
const samples: Readonly<Record<string, string>> = {
  name: "shop",
  backupExclude: "/media",
  replicas: "3",
  route: "shop.example.com/api:8080",
  mode: "global",
  maxConcurrent: "2",
  l: "tier=a,b=c",
  label: "tier=a,b=c",
  image: "shop:2",
  entrypoint: "'sh -c \"a b\"'",
  command: "sh,-c",
  args: "'echo a, b'",
  envFile: "db.env",
  e: "A=2,B=3",
  env: "A=2,B=3",
  hostname: "h",
  user: "1000:1000",
  group: "audio",
  workdir: "/srv",
  stopSignal: "SIGINT",
  stopGracePeriod: "1m",
  capAdd: "net_admin",
  capDrop: "ALL",
  addCapability: "CAP_CHOWN",
  rmCapability: "CAP_CHOWN",
  containerLabel: "a=b,c=d",
  sysctl: "net.core.somaxconn=1024",
  isolation: "hyperv",
  publish: "8080:80/udp",
  ports: "web:80:8080",
  network: "name=front,alias=db,ip=10.0.0.5,driver-opt=a=b",
  endpointMode: "dnsrr",
  host: "db:10.0.0.5",
  dns: "10.0.0.53",
  dnsSearch: "example.com",
  dnsOption: "ndots:2",
  bind: "/srv:/srv:ro,z",
  volume: "data:/srv",
  clusterVolume: "db:/srv",
  tmpfs: "/srv:size=64m",
  npipe: "a:b",
  mount: "type=volume,source=data,target=/srv",
  secret: "source=cert,target=key.pem,uid=33,mode=0400",
  config: "site:/etc/site.conf",
  credentialSpec: "config://site",
  limitCpu: "0.5",
  limitMemory: "1g",
  limitPids: "100",
  ulimit: "nofile=1024:4096",
  reserveCpu: "1/4",
  reserveMemory: "512m",
  genericResource: "gpu=2",
  genericResources: "gpu=2,fpga=1",
  memorySwap: "-1",
  memorySwappiness: "0",
  oomScoreAdj: "-500",
  healthCmd: "'curl -f localhost, or die'",
  healthInterval: "10s",
  healthTimeout: "2s",
  healthRetries: "5",
  healthStartPeriod: "1m",
  healthStartInterval: "1s",
  constraint: "node.role==worker",
  replicasMaxPerNode: "2",
  placementPref: "spread=node.labels.zone",
  restartCondition: "on-failure",
  restartDelay: "10s",
  restartMaxAttempts: "3",
  restartWindow: "1h",
  logDriver: "syslog",
  logOpt: "tag=x",
  dependsOn: "db=healthy",
  maxUnavailable: "25%",
  replaceAfter: "never",
  autoscale: "min=2,max=10,cpu=70",
  affinity: "service!=db",
  autoRebalance: "",
  autoUpdate: "",
  strategy: "random",
  zoneMax: "50%",
  pin: "site",
  preDeploy: "migrate",
  preDeployTimeout: "1m",
  restartMaxDelay: "1m",
  updateCanary: "10%",
  updateCanaryWeight: "5%",
  updatePromoteAfter: "10m",
  backup: "@hourly",
  backupCommand: "'pg_dump shop'",
  backupKeep: "daily=7,last=2",
  backupMethod: "pause",
  backupTimeout: "2h",
  backupVerify: "24h",
  verifyCommand: "'test -s /data/id'",
  restoreCommand: "'psql shop'",
  cron: "@daily",
  cronHistory: "5",
  cronOverlap: "allow",
  cronTasks: "global",
  cronTimeout: "1h",
  cronWindow: "5m",
  cronZone: "Europe/Berlin",
  gpus: "2",
  cgroupns: "host",
  device: "/dev/fuse",
  ipc: "none",
  loopbackPorts: "9090:90",
  healthAction: "unroute",
  healthGrace: "1m",
  cluster: "ring",
  healthRestartAfter: "5m",
  stopAfter: "20s",
  networkMode: "none",
  mountRole: "/cache=scratch",
  pid: "host",
  pull: "always",
  userns: "host",
  uts: "host",
  // What the service of the updates has.
  labelRm: "tier",
  containerLabelRm: "a",
  sysctlRm: "a",
  envRm: "A",
  groupRm: "wheel",
  publishRm: "80",
  networkRm: "back",
  hostRm: "old",
  dnsRm: "10.0.0.1",
  dnsSearchRm: "old.example",
  dnsOptionRm: "rotate",
  mountRm: "/old",
  secretRm: "key",
  configRm: "conf",
  ulimitRm: "core",
  genericResourceRm: "fpga",
  constraintRm: "'node.labels.disk == ssd'",
  placementPrefRm: "spread=node.labels.rack",
};

/** Flags that make others add, and those that share their sample with another. */
function sampleOf(key: string): string {
  const words = key
    .replace(
      /^(add|rm)(Secret|Config)$/,
      (_, verb: string, noun: string) => `${noun.toLowerCase()}${verb === "add" ? "Add" : "Rm"}`,
    )
    .replace(/^(cpu|memory)Limit$/, "limit$1")
    .replace(/^(cpu|memory)Reservation$/, "reserve$1")
    .replace(
      /^(limit|reserve)(cpu|memory)$/,
      (_, side: string, kind: string) => `${side}${kind.charAt(0).toUpperCase()}${kind.slice(1)}`,
    );
  const rollout: Readonly<Record<string, string>> = {
    Parallelism: "2",
    Delay: "10s",
    FailureAction: "continue",
    OnFailure: "continue",
    Order: "start-first",
    Monitor: "1m",
    MaxFailureRatio: "0.1",
  };
  const sample =
    samples[words] ??
    samples[words.replace(/Add$/, "")] ??
    rollout[words.replace(/^(?:update|rollback)/, "")];
  if (sample === undefined) throw new Error(`no sample for ${flagName(key)}`);
  return sample;
}

const old: DeepPartial<ServiceSpec> = {
  annotations: { name: "old", labels: { tier: "front" } },
  task: {
    container: {
      image: "shop:1",
      labels: { a: "b" },
      env: ["A=1", "Z=1"],
      groups: ["wheel"],
      sysctls: { a: "b" },
      hosts: ["10.0.0.1 old older"],
      capabilityDrop: ["CAP_NET_ADMIN"],
      dnsConfig: { nameservers: ["10.0.0.1"], search: ["old.example"], options: ["rotate"] },
      mounts: [{ type: "VOLUME", source: "old", target: "/old" }],
      secrets: [{ secretName: "key", secretId: "s", file: { name: "key" } }],
      configs: [{ configName: "conf", configId: "c", file: { name: "conf" } }],
      healthcheck: { test: ["CMD", "true"] },
      ulimits: [{ name: "core", soft: 0, hard: 0 }],
    },
    resources: {
      reservations: { generic: [{ discreteResourceSpec: { kind: "fpga", value: 1 } }] },
    },
    placement: {
      constraints: ["node.labels.disk==ssd"],
      preferences: [{ spread: { spreadDescriptor: "node.labels.rack" } }],
    },
    networks: [{ target: "backid" }],
    restart: {},
    logDriver: { name: "json-file", options: { max: "1" } },
  },
  update: {},
  rollback: {},
  endpoint: { ports: [{ targetPort: 80, publishedPort: 80, publishMode: "HOST" }] },
};

const handlers = fakeCluster({
  services: [
    aService("old", { spec: { ...old, replicated: { replicas: 1 } } }),
    aService("job", {
      spec: {
        ...old,
        annotations: { name: "job" },
        replicatedJob: { totalCompletions: 9, maxConcurrent: 9 },
      },
    }),
  ],
  secrets: [{ id: "certid", spec: { annotations: { name: "cert" } } }],
  configs: [{ id: "siteid", spec: { annotations: { name: "site" } } }],
  networks: [
    { id: "frontid", spec: { annotations: { name: "front" } } },
    { id: "backid", spec: { annotations: { name: "back" } } },
  ],
});
const files = new Map([["db.env", Buffer.from("A=5\n")]]);

test("a manager without the gateway gets no routes, because it would ignore them", async () => {
  const { stderr } = await runSwarmctl("service update -d old --route a.test:80", { handlers });
  expect(stderr).toContain("this manager has no gateway");
});

/** Automatic updates need a resolved tag, and a swarm that checks it. */
const checking: Handlers = {
  ResolveImage: ({ image }) => ({ image: `${image}@sha256:${"1".repeat(64)}` }),
  ListClusters: () => ({
    clusters: [
      { spec: { annotations: { name: "default", labels: { "swarmkit.ts.check-images": "1h" } } } },
    ],
  }),
};

async function specAfter(line: string): Promise<ServiceSpec> {
  const { calls, stderr } = await runSwarmctl(line, {
    handlers: {
      ...handlers,
      GetGateway: () => ({}),
      ...(line.includes("--auto-update") && checking),
    },
    files,
  });
  const { request } = calls.findLast(({ method }) => /^(?:Create|Update)/.test(method)) ?? {};
  if (request === undefined) throw new Error(`${line}: ${stderr}`);
  return (request as { readonly spec: ServiceSpec }).spec;
}

/** Fields with their values; lists, and what is below `$`, count as one. */
function flatten(value: unknown, path = ""): readonly (readonly [string, string])[] {
  if (typeof value !== "object" || value === null || Array.isArray(value)) {
    return value === undefined ? [] : [[path, JSON.stringify(value)]];
  }
  return Object.entries(value).flatMap(([key, inner]) =>
    flatten(inner, path === "" ? key : `${path}.${key}`),
  );
}

function findChanges(
  before: ServiceSpec,
  after: ServiceSpec,
): readonly (readonly [string, string])[] {
  const [left, right] = [new Map(flatten(before)), new Map(flatten(after))];
  const gone = [...left.keys()]
    .filter((path) => !right.has(path))
    .map((path) => [path, "-"] as const);
  const isNews = ([path, text]: readonly [string, string]): boolean =>
    text !== (left.get(path) ?? "[]");
  return [...[...right].filter(isNews), ...gone];
}

function describeTaskEvent(before: ServiceSpec, after: ServiceSpec): readonly string[] {
  const toLines = (spec: ServiceSpec): readonly string[] =>
    formatService(aService("x", { spec }) as never, { counts: undefined, nowMs: 0 })
      .split("\n")
      .map((line) => line.replace(/ +: /, ": "));
  const known = new Set(toLines(before));
  return toLines(after).filter((line) => !known.has(line));
}

/** The services as they are before each update. */
const specs = new Map<string, Promise<ServiceSpec>>();

function specOf(service: string): Promise<ServiceSpec> {
  const known = specs.get(service);
  if (known !== undefined) return known;
  const inspection = runSwarmctl(`service inspect ${service} --format json`, { handlers });
  const spec = inspection.then(({ stdout }) => JSON.parse(stdout).spec);
  specs.set(service, spec);
  return spec;
}

const emptySpec = specAfter("service create -d --name x y");

/** What it takes for a flag to have an effect at all. */
const neededFlags: Readonly<Record<string, string>> = {
  autoscale: "--reserve-cpu 0.1",
  autoUpdate: "--image shop:1",
  backup: "--backup-method live",
  healthRestartAfter: "--health-action unroute",
  loopbackPorts: "--publish-add published=9090,target=90,mode=host",
  networkMode: "--network-rm back --publish-rm 80",
  zoneMax: "--placement-pref-add spread=node.labels.zone",
  memorySwap: "--limit-memory 1g",
  noResolveImage: "--force",
  withRegistryAuth: "--force",
};

const cronFlags = "--cron @hourly --replicas 0 --publish-rm 80";

async function describeFlag(use: Use, key: string): Promise<string> {
  const isSwitch = flagsOf(use)[key]?.kind === "switch";
  const words = isSwitch ? flagName(key) : `${flagName(key)} ${sampleOf(key)}`;
  const needed = neededFlags[key] ?? (key.startsWith("cron") ? cronFlags : "");
  const service = key === "maxConcurrent" ? "job" : "old";
  const [before, after] =
    use === "create"
      ? [emptySpec, specAfter(`service create -d --name x ${words}${key === "image" ? "" : " y"}`)]
      : [specOf(service), specAfter(`service update -d ${service} ${needed} ${words}`)];
  return describeChange(words, await before, await after);
}

function describeChange(words: string, before: ServiceSpec, after: ServiceSpec): string {
  return [
    `${words}\n`,
    ...findChanges(before, after).map(([path, text]) => `  ${path} = ${text}\n`),
    ...describeTaskEvent(before, after).map((text) => `  | ${text}\n`),
  ].join("");
}

async function describeFlags(use: Use, keys: readonly string[]): Promise<string> {
  const parts: string[] = [];
  for (const key of keys) parts.push(await describeFlag(use, key));
  return parts.join("");
}

const policyFlags = servicePolicies.map(({ flag }) => flag);

test("each policy flag has its expected effect", async () => {
  const text = await describeFlags("update", policyFlags);
  await expect(text).toMatchFileSnapshot("../../../testdata/service-policy-flags.txt");
});

test("every other flag of service update has its expected effect", async () => {
  const keys = Object.keys(flagsOf("update")).filter((key) => !policyFlags.includes(key));
  const text = await describeFlags("update", keys);
  await expect(text).toMatchFileSnapshot("../../../testdata/service-update-flags.txt");
});

test("the other flags of service create have their expected effects", async () => {
  const others = Object.keys(flagsOf("update"));
  const keys = Object.entries(flagsOf("create")).flatMap(([key, { summary }]) =>
    others.includes(key) && flagsOf("update")[key]?.summary === summary ? [] : [key],
  );
  const text = await describeFlags("create", keys);
  await expect(text).toMatchFileSnapshot("../../../testdata/service-create-flags.txt");
});

/** The `FIELD=VALUE` pairs that a flag rejects and these checks accept, by reason. */
const tolerated: Readonly<Record<string, RegExp>> = {
  "a blank value is unset or ignored":
    /\.(aliases|addresses|hosts|spreadDescriptor|dnsConfig\.options|logDriver\.name)= ?$/,
  "only the flag's syntax cannot express it":
    /\.(secretName|configName|file\.name|ports\.name|mounts|preferences)=|hosts=a b$|kind=.|Spec\.value=\d/,
  "the name of a named pipe can have a colon": /mounts\.target=\w.*:/,
  "volume plugins have their own rules for names": /mounts\.source=(?!\/|relative)/,
  "the leader checks it later, with the secret or config": /file\.uid=/,
  "a negative value is unlimited": /(stopGracePeriod\.seconds|pidsLimit|ulimits\.hard)=-/,
  "the field is unsigned on the wire": /(maxReplicas|maxAttempts|parallelism)=-/,
  "Docker runs the tasks":
    /targetPort=0$|dnsConfig\.search=|^rollback\.(delay|monitor|maxFailureRatio)/,
  "the leader overwrites it with the service's label": /^task\.container\.labels\.swarmkit\.ts\./,
};

const badTexts = ["", " ", "a b", "a:b", "/", "relative", "10.0.0.1:53", "-1", "70000"];
const badNumbers = [-2000, -2, 0, 101, 70_000];

/** Yields each way to replace one word in a flag's text and in the field that has got it from there. */
function* mutate(value, before, text, path = "") {
  if (typeof value === "object") {
    for (const [key, inner] of Object.entries(value ?? {})) {
      const isList = Array.isArray(value);
      for (const it of mutate(inner, before?.[key], text, isList ? path : `${path}.${key}`))
        yield { ...it, value: isList ? value.with(key, it.value) : { ...value, [key]: it.value } };
      if (!isList && before?.[key] === undefined && text.startsWith(`${key}=`))
        yield { path, bad: "", text: text.replace(key, ""), value: { ...value, "": inner } };
    }
    return;
  }
  if (value === before || typeof value === "boolean" || !value) return;
  // A flag with a unit or a normal form does not contain the stored value.
  const words = String(value).split(" ");
  for (const word of words) {
    const inText = new RegExp(`(?<![\\w.])${RegExp.escape(word)}(?![\\d.])`);
    const isWhole = !inText.test(text);
    if (/^(?!CAP_|ALL)[A-Z_-]{3,}$/.test(word) || (isWhole && /[=:]/.test(text))) continue;
    for (const bad of typeof value === "number" ? badNumbers : badTexts) {
      const unit = path.endsWith(".seconds") ? "s" : "";
      yield {
        path,
        bad,
        text: isWhole ? `${bad}${unit}` : text.replace(inText, bad),
        value: typeof value === "number" ? bad : value.replace(word, bad),
      };
    }
  }
}

test("the leader refuses what a flag's parser rejects, unless the service already has it", async () => {
  const check = (spec, before) =>
    checkContainerChange(spec, before) ?? checkServicePolicies(spec, before);
  const stored = new Set<string>();
  let refusedCount = 0;
  for (const [key, flag] of Object.entries(flagsOf("update"))) {
    if (flag.kind === "switch" || /^rm|Rm$/.test(key)) continue;
    const needed = neededFlags[key] ?? (key.startsWith("cron") ? cronFlags : "");
    const line = `service update -d ${key === "maxConcurrent" ? "job" : "old"} --force ${needed}`;
    const before = await specAfter(line);
    const sampled = await specAfter(`${line} ${flagName(key)} ${sampleOf(key)}`);
    const valid = { ...sampled, update: sampled.replicatedJob ? undefined : sampled.update };
    expect(checkServiceSpec(valid) ?? check(valid, before), key).toBeUndefined();
    for (const { bad, path, text, value } of mutate(
      valid,
      before,
      sampleOf(key).replaceAll("'", ""),
    )) {
      if ((flag.kind === "list" ? flag.parse([text], [text]) : flag.parse(text)).ok) continue;
      expect(check(value, value), `${key} ${text}`).toBeUndefined();
      if (checkServiceSpec(value) ?? check(value, valid)) refusedCount += 1;
      else stored.add(`${path.slice(1)}=${bad}`);
    }
  }
  const patterns = Object.values(tolerated);
  expect([...stored].filter((it) => !patterns.some((pattern) => pattern.test(it)))).toEqual([]);
  expect(patterns.filter((pattern) => ![...stored].some((it) => pattern.test(it)))).toEqual([]);
  expect(refusedCount).toBeGreaterThan(300);
});
