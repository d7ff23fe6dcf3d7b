// swarmd's command line: SwarmKit's flags and defaults (swarmkit cmd/swarmd/main.go), and a few of ours.
import { resolve } from "node:path";
import type { ExternalCA, GenericResource } from "@swarmkit/proto/types";
import { findLeadingZero } from "@swarmkit/spec";
import { parseGenericResources } from "@swarmkit/spec/swarmd-settings";
import { Command, CommanderError, Option } from "commander";
import { parseRootDigest } from "../../core/ca/join-token.ts";
import { parseUnlockKey } from "../../core/model/unlock-key.ts";
import { type HostPort, isUnspecifiedHost } from "../base/address.ts";
import { SwarmdError } from "../base/errors.ts";
import type { LogLevel } from "../base/log.ts";
import type { ExecutorKind, SwarmdFlags } from "../base/swarmd-flags.ts";
import { version } from "../base/version.ts";
import { readWithFile } from "./config-file.ts";
import {
  checkSocketPath,
  defineDockerApiFlags,
  type RawDockerApiFlags,
  readDockerApiFlags,
} from "./docker-api-flags.ts";
import { findGroupId, readTextFile, unlockKeyVariable } from "./flag-sources.ts";
import { checkHostname } from "./hostname-flag.ts";
import { resolveDataPath } from "./node-addresses.ts";

/** What the command line asks for. */
export type SwarmdCommand =
  | {
      readonly kind: "run";
      readonly flags: SwarmdFlags;
      /** What the user should mend, though it works. */
      readonly warning?: string | undefined;
    }
  | { readonly kind: "prepare-upgrade" }
  /** Help or version was asked for: print it and end. */
  | { readonly kind: "print"; readonly text: string };

const logLevels = ["debug", "info", "warn", "error", "fatal", "panic"] as const;

interface RawFlags extends RawDockerApiFlags {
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
  readonly listenMetrics: string;
  readonly listenDebug: string;
  readonly heartbeatTick: string;
  readonly electionTick: string;
  readonly genericNodeResources: string;
  readonly csiDir: string;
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

/** Reads the arguments after the program's name, and the file that they name. Throws `flag-invalid`. */
export function parseFlags(argv: readonly string[], environment: Environment = {}): SwarmdCommand {
  if (argv.length === 1 && argv[0] === "prepare-upgrade") return { kind: "prepare-upgrade" };
  const printed: string[] = [];
  const command = parseArguments(argv, printed);
  if (command === undefined) return { kind: "print", text: printed.join("") };
  const { configFile: path } = command.opts<RawFlags>();
  if (path === "") return toRun(check(command, environment));
  const read = (words: readonly string[]): SwarmdFlags => {
    const whole = parseArguments(words, printed);
    if (whole === undefined) throw new Error("help is asked for on the command line only");
    return check(whole, environment);
  };
  const { flags, warning } = readWithFile({ path, command, argv, read });
  return toRun(flags, warning);
}

function toRun(flags: SwarmdFlags, fileWarning?: string): SwarmdCommand {
  const warnings = [fileWarning, checkHostname(flags)].filter(Boolean);
  return { kind: "run", flags, warning: orUndefined(warnings.join("; ")) };
}

/** Undefined when there is only something to print. */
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
  swarmd -d /tmp/node-1 --hostname node-1                                founds a swarm
  swarmd -d /tmp/node-2 --hostname node-2 --join-addr 127.0.0.1:4242     asks to join it
  swarmctl node accept ID                                                lets node-2 in
  swarmd prepare-upgrade                                                 keeps DNS up while an older swarmd is replaced`;

function defineCommand(): Command {
  const command = new Command("swarmd")
    .description("Runs this host as a node of a swarm: a worker, and a manager if it is one.")
    .version(`swarmd swarmkit ${version}`, "-v, --version", "print the version and exit")
    .allowExcessArguments(false)
    .exitOverride()
    .option("--config-file <path>", "file with more flags; the command line wins", "")
    .addOption(
      new Option("-l, --log-level <level>", "least severe messages to log, on stderr")
        .choices(logLevels)
        .default("info"),
    )
    .option("-d, --state-dir <path>", "directory of this node's state", "/var/lib/swarmd")
    .option(
      "--join-addr <address>",
      "host:port of a manager of the swarm to join; others follow after commas",
      "",
    )
    .option("--join-token <token>", "joins at once, in the token's role; else somebody accepts", "")
    .option("--ca-hash <hash>", "root certificate of the swarm to join, if there is no token", "")
    .option(
      "--engine-addr <address>",
      "Docker engine to run tasks on",
      "unix:///var/run/docker.sock",
    )
    .addOption(
      new Option("--executor <kind>", "what runs the tasks; auto: docker if there is an engine")
        .choices(["auto", "docker", "process", "fake"])
        .default("auto"),
    )
    .option("--hostname <name>", "name that this node reports, instead of the host's", "")
    .option("--listen-remote-api <address>", "host:port for other nodes", "0.0.0.0:4242")
    .option("--advertise-remote-api <address>", "host:port that other nodes should dial", "")
    .option("--data-path-addr <address>", "IP address or interface for overlay traffic", "")
    .option("--listen-control-api <path>", "socket for swarmctl", "/var/run/swarmd.sock")
    .option("--control-socket-group <group>", "group that may use the control socket, too", "")
    .option("--listen-metrics <address>", "host:port for Prometheus, which reads /metrics", "")
    .option(
      "--listen-debug <address>",
      "host:port for profiles; this host's own without a host",
      "",
    )
    .option("--force-new-cluster", "go on without the other managers, when most of them are lost")
    .option("--restore <file>", "found a swarm with a backup, in an empty state directory", "")
    .option("--autolock", "found a swarm whose managers need an unlock key to start again")
    .addOption(
      new Option(
        "--auto-accept <role>",
        "found a swarm that anybody who reaches it may join as a worker",
      ).choices(["worker"]),
    )
    .option("--unlock-key <key>", "opens the keys of a manager that is locked: SWMKEY-1-...", "")
    .option(
      "--unlock-key-file <path>",
      "the same from a file, which no list of processes shows",
      "",
    )
    .option(
      "--external-ca <list>",
      "who signs a new swarm's certificates: protocol=cfssl,url=https://...; may come several times",
      (text: string, before: readonly string[]) => [...before, text],
      [],
    )
    .option("--manager", "fail unless this node is a manager")
    .option("--heartbeat-tick <ticks>", "raft ticks of 100 ms between heartbeats", "1")
    .option("--election-tick <ticks>", "raft ticks without a leader before an election", "10")
    .option("--generic-node-resources <list>", "for example fpga=2,gpu=UUID1,gpu=UUID2", "")
    .option("--csi-dir <path>", "sockets of storage plug-ins, NAME.sock", "/var/run/swarmd/csi");
  return defineDockerApiFlags(command).addHelpText("after", examples);
}

function check(command: Command, environment: Environment): SwarmdFlags {
  const raw = command.opts<RawFlags>();
  const heartbeatTicks = positiveInteger("--heartbeat-tick", raw.heartbeatTick);
  const electionTicks = positiveInteger("--election-tick", raw.electionTick);
  if (electionTicks <= heartbeatTicks) {
    const rule = "a follower must hear several heartbeats before it calls an election";
    throw invalid(`--election-tick ${electionTicks} is not above --heartbeat-tick: ${rule}`);
  }
  const isEngineExplicit = command.getOptionValueSource("engineAddr") === "cli";
  return {
    logLevel: toLogLevel(raw.logLevel),
    stateDir: raw.stateDir,
    join: checkJoin(raw),
    engineAddress: checkEngine(raw.engineAddr),
    isEngineExplicit,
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
    listenMetrics: checkListen("--listen-metrics", raw.listenMetrics, ""),
    listenDebug: checkListen("--listen-debug", raw.listenDebug, "127.0.0.1"),
    heartbeatTicks,
    electionTicks,
    genericResources: checkGenericResources(raw.genericNodeResources),
    csiDir: resolve(raw.csiDir),
    mustBeManager: raw.manager === true,
    autolock: raw.autolock === true,
    autoAcceptsWorkers: raw.autoAccept === "worker",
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
    throw invalid(`${needy} needs --join-addr, a manager's host:port`);
  }
  const addresses = raw.joinAddr.split(",").map((text) => text.trim());
  for (const address of addresses) {
    const { host, port } = parseTcpAddress("--join-addr", address);
    if (host === "" || port === 0) throw invalid("--join-addr needs a host and a port above 0");
  }
  return { addresses, token: raw.joinToken, rootDigest: checkRootHash(raw) };
}

function checkRootHash({ caHash, joinToken }: RawFlags): string | undefined {
  if (caHash === "") return undefined;
  if (joinToken !== "") throw invalid("--ca-hash is in the --join-token already: leave it out");
  const digest = parseRootDigest(caHash);
  if (digest !== undefined) return digest;
  const remedy = "give the sha256:... that `swarmctl cluster inspect default` shows on a manager";
  throw invalid(`--ca-hash "${caHash}" is no hash of a certificate: ${remedy}`);
}

function checkRestore(raw: RawFlags): string | undefined {
  if (raw.restore === "") return undefined;
  const other = raw.joinAddr !== "" ? "--join-addr" : "--force-new-cluster";
  if (raw.joinAddr === "" && raw.forceNewCluster !== true) return raw.restore;
  throw invalid(
    `--restore founds a swarm with a backup, which ${other} contradicts: give one of both`,
  );
}

function checkEngine(address: string): string {
  if (address.startsWith("unix:///")) return address;
  throw invalid(`--engine-addr "${address}" is not a local engine: give unix:///PATH`);
}

/** `host` is meant where the text has none. */
function checkListen(flag: string, text: string, host: string): HostPort | undefined {
  if (text === "") return undefined;
  const address = parseTcpAddress(flag, text);
  return { ...address, host: address.host || host };
}

function checkAdvertised(address: string): string | undefined {
  if (address === "") return undefined;
  const { host, port } = parseTcpAddress("--advertise-remote-api", address);
  if (host !== "" && !isUnspecifiedHost(host) && port !== 0) return address;
  throw invalid(`--advertise-remote-api "${address}" is nothing that other nodes could dial`);
}

/** Splits `host:port`; IPv6 hosts stand in brackets, which are removed. */
function parseTcpAddress(flag: string, text: string): HostPort {
  const match = /^(\[[0-9a-fA-F:.]+\]|[^:[\]]*):([0-9]{1,5})$/.exec(text);
  const port = Number(match?.[2] ?? Number.NaN);
  if (match === null || port > 65_535) {
    throw invalid(`${flag} "${text}" is not host:port, such as 0.0.0.0:4242`);
  }
  const host = (match[1] ?? "").replace(/^\[|\]$/g, "");
  const cause = findLeadingZero(host);
  if (cause !== undefined) throw invalid(`${flag} "${text}" is no address: ${cause}`);
  return { host, port };
}

/** The environment's is for when no flag has one: it may be there for another node. */
function findUnlockKey(raw: RawFlags, environment: Environment): Uint8Array | undefined {
  const { unlockKey, unlockKeyFile } = raw;
  if (unlockKeyFile === "") {
    if (unlockKey !== "") return checkUnlockKey("--unlock-key", unlockKey);
    const text = environment[unlockKeyVariable]?.trim() ?? "";
    return text === "" ? undefined : checkUnlockKey(`$${unlockKeyVariable}`, text);
  }
  if (unlockKey !== "") throw invalid("--unlock-key and --unlock-key-file are one too many");
  const flag = "--unlock-key-file";
  return checkUnlockKey(flag, readTextFile(flag, unlockKeyFile));
}

/** The text is never repeated: a mistyped key is nearly the key. */
function checkUnlockKey(source: string, text: string): Uint8Array {
  const key = parseUnlockKey(text);
  if (key !== undefined) return key;
  const what = source === "--unlock-key" ? "is" : "has";
  throw invalid(`${source} ${what} no unlock key: give the whole SWMKEY-1-... text`);
}

/** SwarmKit's form, with its refusals. */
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
    throw invalid(`unrecognized external CA protocol ${protocol}: cfssl is the only one`);
  }
  if (url === "") throw invalid("the external-ca option needs a url= parameter");
  if (!url.startsWith("https://")) throw invalid(`--external-ca: ${url} is no https URL`);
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
  throw invalid(`${flag} "${text}" is not a whole number from 1 to 10000`);
}

function toLogLevel(level: RawFlags["logLevel"]): LogLevel {
  return level === "fatal" || level === "panic" ? "error" : level;
}

function orUndefined(text: string): string | undefined {
  return text === "" ? undefined : text;
}

function invalid(message: string): SwarmdError {
  return new SwarmdError("flag-invalid", message);
}
