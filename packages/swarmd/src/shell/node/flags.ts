// swarmd's command line: SwarmKit's flags and defaults (swarmkit cmd/swarmd/main.go), plus a few additions.

import { resolve } from "node:path";
import type { ExternalCA, GenericResource } from "@swarmkit/proto/types";
import { findLeadingZero } from "@swarmkit/spec";
import { dnsZoneSyntax, parseDnsZone, parseGenericResources } from "@swarmkit/spec/swarmd-settings";
import { Command, CommanderError, Option } from "commander";
import { parseRootDigest } from "../../core/ca/join-token.ts";
import { parseUnlockKey } from "../../core/model/unlock-key.ts";
import { SwarmdError } from "../base/errors.ts";
import type { LogLevel } from "../base/log.ts";
import { type HostPort, isUnspecifiedHost } from "../base/net/address.ts";
import type { ExecutorKind, SwarmdFlags } from "../base/swarmd-flags.ts";
import { version } from "../base/version.ts";
import {
  defineAddressPoolFlags,
  type RawAddressPoolFlags,
  readAddressPoolFlags,
} from "./address-pool-flags.ts";
import { readWithFile } from "./config-file.ts";
import {
  checkSocketPath,
  defineDockerApiFlags,
  type RawDockerApiFlags,
  readDockerApiFlags,
} from "./docker-api-flags.ts";
import { findGroupId, invalid, readTextFile, unlockKeyVariable } from "./flag-sources.ts";
import { checkHostname } from "./hostname-flag.ts";
import { resolveDataPath } from "./node-addresses.ts";
import {
  defineTaskPolicyFlags,
  type RawTaskPolicyFlags,
  readTaskPolicyFlags,
} from "./task-policy-flags.ts";

/** The action that the command line requests. */
export type SwarmdCommand =
  | {
      readonly kind: "run";
      readonly flags: SwarmdFlags;
      /** A problem that the user should fix but that does not prevent startup. */
      readonly warning?: string | undefined;
    }
  | { readonly kind: "prepare-upgrade" }
  /** The child process of `prepare-upgrade`. */
  | { readonly kind: "dns-stand-in" }
  /** Print the help or version text and exit. */
  | { readonly kind: "print"; readonly text: string };

const logLevels = ["debug", "info", "warn", "error", "fatal", "panic"] as const;

interface RawFlags extends RawAddressPoolFlags, RawDockerApiFlags, RawTaskPolicyFlags {
  readonly logLevel: (typeof logLevels)[number];
  readonly stateDir: string;
  readonly joinToken: string;
  readonly joinAddr: string;
  readonly caHash: string;
  readonly engineAddr: string;
  readonly executor: ExecutorKind | "auto";
  readonly hostname: string;
  readonly listenRemoteApi: string;
  readonly advertiseRemoteApi: string;
  readonly dataPathAddr: string;
  readonly listenControlApi: string;
  readonly listenUsers: string;
  readonly listenDns: string;
  readonly dnsZone: string;
  readonly listenMetrics: string;
  readonly listenHealth: string;
  readonly floatingIpTakeover: string;
  readonly listenDebug: string;
  readonly heartbeatTick: string;
  readonly electionTick: string;
  readonly genericNodeResources: string;
  readonly csiDir: string;
  readonly providerDir: string;
  readonly manager?: boolean;
  readonly autolock?: boolean;
  readonly autoAccept?: "worker";
  readonly forceNewCluster?: boolean;
  readonly restore: string;
  readonly unlockKey: string;
  readonly unlockKeyFile: string;
  readonly controlSocketGroup: string;
  readonly externalCa: readonly string[];
  readonly configFile: string;
}

type Environment = Readonly<Record<string, string | undefined>>;

/** Parses the command-line arguments and the configuration file that they name. Throws `flag-invalid`. */
export function parseFlags(argv: readonly string[], environment: Environment = {}): SwarmdCommand {
  const kind = argv.length === 1 ? argv[0] : undefined;
  if (kind === "prepare-upgrade" || kind === "dns-stand-in") return { kind };
  const printed: string[] = [];
  const command = parseArguments(argv, printed);
  if (command === undefined) return { kind: "print", text: printed.join("") };
  const { configFile: path } = command.opts<RawFlags>();
  if (path === "") return toRun(check(command, environment));
  const read = (words: readonly string[]): SwarmdFlags => {
    const whole = parseArguments(words, printed);
    if (whole === undefined) throw new Error("help can only be requested on the command line");
    return check(whole, environment);
  };
  const { flags, warning } = readWithFile({ path, command, argv, read });
  return toRun(flags, warning);
}

function toRun(flags: SwarmdFlags, fileWarning?: string): SwarmdCommand {
  const warnings = [fileWarning, checkHostname(flags)].filter(Boolean);
  return { kind: "run", flags, warning: orUndefined(warnings.join("; ")) };
}

/** Returns undefined if the arguments only request help or the version. */
function parseArguments(argv: readonly string[], printed: string[]): Command | undefined {
  const command = defineCommand().configureOutput({
    writeOut: (text) => printed.push(text),
    writeErr: () => {},
  });
  try {
    return command.parse(argv, { from: "user" });
  } catch (error) {
    if (!(error instanceof CommanderError)) throw error;
    if (error.exitCode === 0) return undefined;
    const what = error.message.replace(/^error: |\.$/g, "").replace(/\s*\n\s*/g, " ");
    throw new SwarmdError("flag-invalid", `${what}; see swarmd --help`, { cause: error });
  }
}

const examples = `
Examples:
  swarmd -d /tmp/node-1 --hostname node-1                                Initialize a swarm
  swarmd -d /tmp/node-2 --hostname node-2 --join-addr 127.0.0.1:4242     Ask to join it
  swarmctl node accept ID                                                Accept node-2
  swarmd prepare-upgrade                                                 Keep DNS working during the next restart`;

function defineCommand(): Command {
  const command = new Command("swarmd")
    .description(
      "Run this host as a swarm node. Every node runs tasks; managers also manage the swarm.",
    )
    .version(`swarmd swarmkit ${version}`, "-v, --version", "print the version and exit")
    .allowExcessArguments(false)
    .exitOverride();
  defineNodeFlags(command);
  defineListenFlags(command);
  defineSwarmFlags(command);
  defineAddressPoolFlags(command);
  defineTuningFlags(command);
  defineTaskPolicyFlags(command);
  return defineDockerApiFlags(command).addHelpText("after", examples);
}

/** Flags for the node's configuration, the swarm to join and the executor. */
function defineNodeFlags(command: Command): void {
  command
    .option(
      "--config-file <path>",
      "read flags from a file; command-line flags take precedence",
      "",
    )
    .addOption(
      new Option("-l, --log-level <level>", "minimum level of the messages logged to stderr")
        .choices(logLevels)
        .default("info"),
    )
    .option("-d, --state-dir <path>", "directory for this node's state", "/var/lib/swarmd")
    .option(
      "--join-addr <address>",
      "host:port of a manager in the swarm to join; separate multiple addresses with commas",
      "",
    )
    .option(
      "--join-token <token>",
      "token that sets the node's role; without one, an operator must accept the node",
      "",
    )
    .option(
      "--ca-hash <hash>",
      "expected hash of the swarm's CA certificate when joining without a token",
      "",
    )
    .option(
      "--engine-addr <address>",
      "address of the Docker Engine that runs the tasks",
      "unix:///var/run/docker.sock",
    )
    .addOption(
      new Option(
        "--executor <kind>",
        "how to run tasks; auto reuses the previous executor and defaults to docker",
      )
        .choices(["auto", "docker", "process", "fake"])
        .default("auto"),
    )
    .option("--hostname <name>", "node name to report instead of the host's name", "");
}

/** Flags for the addresses that the node listens on and advertises. */
function defineListenFlags(command: Command): void {
  command
    .option(
      "--listen-remote-api <address>",
      "host:port to listen on for other nodes",
      "0.0.0.0:4242",
    )
    .option(
      "--advertise-remote-api <address>",
      "host:port that other nodes use to reach this node",
      "",
    )
    .option("--data-path-addr <address>", "IP address or interface for overlay traffic", "")
    .option(
      "--listen-control-api <path>",
      "path of the control socket for swarmctl",
      "/var/run/swarmd.sock",
    )
    .option("--control-socket-group <group>", "group that may use the control socket", "")
    .option(
      "--listen-users <address>",
      "host:port on which a manager serves users over TLS, such as 0.0.0.0:4243",
      "",
    )
    .option(
      "--listen-dns <address>",
      "host:port on which a manager serves DNS for published ports and routes",
      "",
    )
    .option("--dns-zone <name>", "zone that --listen-dns serves", "swarm.internal")
    .option(
      "--listen-metrics <address>",
      "host:port on which to serve Prometheus metrics at /metrics",
      "",
    )
    .option("--listen-health <address>", "host:port on which to serve /ready to load balancers", "")
    .option("--floating-ip-takeover <path>", "executable that routes the floating IP here", "")
    .option(
      "--listen-debug <address>",
      "host:port on which to serve profiles; the host defaults to 127.0.0.1",
      "",
    );
}

/** Flags for initializing, unlocking and recovering a swarm. */
function defineSwarmFlags(command: Command): void {
  command
    .option(
      "--force-new-cluster",
      "recover from a loss of quorum by making this node the only manager",
    )
    .option(
      "--restore <file>",
      "restore a swarm from a backup or a recovery kit; requires an empty state directory",
      "",
    )
    .option("--autolock", "initialize a swarm whose managers require an unlock key to restart")
    .addOption(
      new Option(
        "--auto-accept <role>",
        "initialize a swarm that accepts any host as a worker, without a token",
      ).choices(["worker"]),
    )
    .option("--unlock-key <key>", "key to unlock a locked manager (SWMKEY-1-...)", "")
    .option(
      "--unlock-key-file <path>",
      "read the unlock key from a file, which keeps it out of the process list",
      "",
    )
    .option(
      "--external-ca <list>",
      "external CA for a new swarm: protocol=cfssl,url=https://... (repeatable)",
      (text: string, before: readonly string[]) => [...before, text],
      [],
    );
}

/** Flags for the role check, Raft timing and host resources. */
function defineTuningFlags(command: Command): void {
  command
    .option("--manager", "exit with an error unless this node is a manager")
    .option("--heartbeat-tick <ticks>", "interval between Raft heartbeats, in ticks of 100 ms", "1")
    .option("--election-tick <ticks>", "Raft election timeout, in ticks of 100 ms", "10")
    .option(
      "--generic-node-resources <list>",
      "custom resources to advertise, for example fpga=2,gpu=UUID1,gpu=UUID2",
      "",
    )
    .option(
      "--csi-dir <path>",
      "directory of CSI plugin sockets, named NAME.sock",
      "/var/run/swarmd/csi",
    )
    .option(
      "--provider-dir <path>",
      "directory of node group and DNS providers",
      "/etc/swarmkit/providers",
    );
}

function check(command: Command, environment: Environment): SwarmdFlags {
  const raw = command.opts<RawFlags>();
  const heartbeatTicks = positiveInteger("--heartbeat-tick", raw.heartbeatTick);
  const electionTicks = positiveInteger("--election-tick", raw.electionTick);
  if (electionTicks <= heartbeatTicks) {
    const rule = "a follower must wait for several heartbeats before it starts an election";
    throw invalid(
      `--election-tick ${electionTicks} must be greater than --heartbeat-tick: ${rule}`,
    );
  }
  const isEngineExplicit = command.getOptionValueSource("engineAddr") === "cli";
  return {
    logLevel: toLogLevel(raw.logLevel),
    stateDir: raw.stateDir,
    join: checkJoin(raw),
    engineAddress: checkEngine(raw.engineAddr),
    executor: raw.executor === "auto" && isEngineExplicit ? "docker" : raw.executor,
    hostname: orUndefined(raw.hostname),
    listenRemoteApi: parseTcpAddress("--listen-remote-api", raw.listenRemoteApi),
    advertiseRemoteApi: checkAdvertised(raw.advertiseRemoteApi),
    dataPathAddress: raw.dataPathAddr === "" ? undefined : resolveDataPath(raw.dataPathAddr),
    listenControlApi: checkSocketPath(
      "--listen-control-api",
      raw.listenControlApi.replace(/^unix:\/\//, ""),
    ),
    controlSocketGroup:
      raw.controlSocketGroup === ""
        ? undefined
        : findGroupId("--control-socket-group", raw.controlSocketGroup),
    listenDockerApi: readDockerApiFlags(raw),
    dockerApiAuthorization: raw.dockerApiAuthorization,
    listenUsers: checkListen("--listen-users", raw.listenUsers, ""),
    listenDns: checkDns(raw),
    listenMetrics: checkListen("--listen-metrics", raw.listenMetrics, ""),
    listenHealth: checkListen("--listen-health", raw.listenHealth, ""),
    floatingIpTakeover: raw.floatingIpTakeover ? resolve(raw.floatingIpTakeover) : undefined,
    listenDebug: checkListen("--listen-debug", raw.listenDebug, "127.0.0.1"),
    heartbeatTicks,
    electionTicks,
    genericResources: checkGenericResources(raw.genericNodeResources),
    ...readTaskPolicyFlags(raw),
    csiDir: resolve(raw.csiDir),
    providerDir: resolve(raw.providerDir),
    mustBeManager: raw.manager === true,
    autolock: raw.autolock === true,
    autoAcceptsWorkers: raw.autoAccept === "worker",
    addressPools: readAddressPoolFlags(raw),
    forceNewCluster: raw.forceNewCluster === true,
    restore: checkRestore(raw),
    unlockKey: findUnlockKey(raw, environment),
    externalCas: raw.externalCa.map(parseExternalCa),
  };
}

function checkJoin(raw: RawFlags): SwarmdFlags["join"] {
  if (raw.joinAddr === "") {
    const needy = raw.joinToken !== "" ? "--join-token" : "--ca-hash";
    if (raw.joinToken === "" && raw.caHash === "") return undefined;
    throw invalid(`${needy} requires --join-addr with a manager's host:port`);
  }
  const addresses = raw.joinAddr.split(",").map((text) => text.trim());
  for (const address of addresses) {
    const { host, port } = parseTcpAddress("--join-addr", address);
    if (host === "" || port === 0) throw invalid("--join-addr requires a host and a nonzero port");
  }
  return { addresses, token: raw.joinToken, rootDigest: checkRootHash(raw) };
}

function checkRootHash({ caHash, joinToken }: RawFlags): string | undefined {
  if (caHash === "") return undefined;
  if (joinToken !== "")
    throw invalid(
      "--ca-hash cannot be used with --join-token, which already contains the hash; remove --ca-hash",
    );
  const digest = parseRootDigest(caHash);
  if (digest !== undefined) return digest;
  const remedy =
    "use the sha256:... value that `swarmctl cluster inspect default` shows on a manager";
  throw invalid(`--ca-hash "${caHash}" is not a valid certificate hash; ${remedy}`);
}

function checkRestore(raw: RawFlags): string | undefined {
  if (raw.restore === "") return undefined;
  const other = raw.joinAddr !== "" ? "--join-addr" : "--force-new-cluster";
  if (raw.joinAddr === "" && raw.forceNewCluster !== true) return raw.restore;
  throw invalid(
    `--restore initializes a swarm from a backup and cannot be used with ${other}; remove one of them`,
  );
}

function checkEngine(address: string): string {
  if (address.startsWith("unix:///")) return address;
  throw invalid(`--engine-addr "${address}" is not a local socket; use unix:///PATH`);
}

/** `host` is the default for an address without a host. */
function checkListen(flag: string, text: string, host: string): HostPort | undefined {
  if (text === "") return undefined;
  const address = parseTcpAddress(flag, text);
  return { ...address, host: address.host || host };
}

function checkDns({ dnsZone, listenDns }: RawFlags): SwarmdFlags["listenDns"] {
  const origin = parseDnsZone(dnsZone);
  if (origin === undefined) throw invalid(`--dns-zone "${dnsZone}" must be ${dnsZoneSyntax}`);
  const address = checkListen("--listen-dns", listenDns, "");
  return address && { address, origin };
}

function checkAdvertised(address: string): string | undefined {
  if (address === "") return undefined;
  const { host, port } = parseTcpAddress("--advertise-remote-api", address);
  if (host !== "" && !isUnspecifiedHost(host) && port !== 0) return address;
  throw invalid(
    `--advertise-remote-api "${address}" is not reachable by other nodes; use a specific host and a nonzero port`,
  );
}

/** Splits `host:port` and removes the brackets around an IPv6 host. */
function parseTcpAddress(flag: string, text: string): HostPort {
  const match = /^(\[[0-9a-fA-F:.]+\]|[^:[\]]*):([0-9]{1,5})$/.exec(text);
  const port = Number(match?.[2] ?? Number.NaN);
  if (match === null || port > 65_535) {
    throw invalid(`${flag} "${text}" is invalid; use host:port, such as 0.0.0.0:4242`);
  }
  const host = (match[1] ?? "").replace(/^\[|\]$/g, "");
  const cause = findLeadingZero(host);
  if (cause !== undefined) throw invalid(`${flag} "${text}" is not a valid address: ${cause}`);
  return { host, port };
}

/** Flags take precedence over the environment variable, which may be meant for another node. */
function findUnlockKey(raw: RawFlags, environment: Environment): Uint8Array | undefined {
  const { unlockKey, unlockKeyFile } = raw;
  if (unlockKeyFile === "") {
    if (unlockKey !== "") return checkUnlockKey("--unlock-key", unlockKey);
    const text = environment[unlockKeyVariable]?.trim() ?? "";
    return text === "" ? undefined : checkUnlockKey(`$${unlockKeyVariable}`, text);
  }
  if (unlockKey !== "") throw invalid("--unlock-key and --unlock-key-file cannot be used together");
  const flag = "--unlock-key-file";
  return checkUnlockKey(flag, readTextFile(flag, unlockKeyFile));
}

/** The error never includes the value, because a mistyped key reveals most of the real one. */
function checkUnlockKey(source: string, text: string): Uint8Array {
  const key = parseUnlockKey(text);
  if (key !== undefined) return key;
  const what = source === "--unlock-key" ? "is not" : "does not contain";
  throw invalid(
    `${source} ${what} a valid unlock key: provide the complete SWMKEY-1-... value and nothing else`,
  );
}

/** Uses SwarmKit's syntax and error messages. */
function parseExternalCa(text: string): ExternalCA {
  const fields = new Map<string, string>();
  for (const field of text.split(",")) {
    const [key = "", ...value] = field.split("=");
    if (value.length === 0) throw invalid(`invalid field '${field}' must be a key=value pair`);
    fields.set(key.trim().toLowerCase(), value.join("=").trim());
  }
  const { protocol = "", url = "", ...options } = Object.fromEntries(fields);
  if (protocol === "") throw invalid("the external-ca option needs a protocol= parameter");
  if (protocol.toLowerCase() !== "cfssl") {
    throw invalid(`unrecognized external CA protocol ${protocol}: only cfssl is supported`);
  }
  if (url === "") throw invalid("the external-ca option needs a url= parameter");
  if (!url.startsWith("https://")) throw invalid(`--external-ca: ${url} is not an https URL`);
  return { protocol: "CFSSL", url, options, caCert: new Uint8Array() };
}

function checkGenericResources(text: string): readonly GenericResource[] {
  const parsed = parseGenericResources(text);
  if (parsed.ok) return parsed.resources;
  throw invalid(`--generic-node-resources: ${parsed.message}`);
}

function positiveInteger(flag: string, text: string): number {
  const value = Number(text);
  if (Number.isInteger(value) && value > 0 && value <= 10_000) return value;
  throw invalid(`${flag} "${text}" must be an integer from 1 to 10000`);
}

function toLogLevel(level: RawFlags["logLevel"]): LogLevel {
  return level === "fatal" || level === "panic" ? "error" : level;
}

function orUndefined(text: string): string | undefined {
  return text === "" ? undefined : text;
}
