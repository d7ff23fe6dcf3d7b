// Runs the programs that set and delete TXT records. docs/reference/dns-challenges.md is the contract.
import { access, constants } from "node:fs/promises";
import { join } from "node:path";
import type { TxtRecord } from "../../../core/gateway/dns-challenges.ts";
import {
  type DnsProvider,
  dnsProviderPattern,
  parseDnsServer,
} from "../../../core/gateway/dns-settings.ts";
import type { Millis } from "../../../core/lib/time.ts";
import { maskText } from "../../../core/model/masking/mask-text.ts";
import type { Clock } from "../../base/clock.ts";
import type { Logger } from "../../base/log.ts";
import { explainProgramError, type ProgramCall, runProgram } from "../run-program.ts";
import { AcmeError } from "./acme-http.ts";
import { DnsLookup } from "./dns-lookup.ts";

const callMsMax: Millis = 120_000;
const checkMsMax: Millis = 20_000;
const ttlSeconds = 60;
const debianPackages = new Map([
  ["nsupdate", "bind9-dnsutils"],
  ["lexicon", "lexicon"],
]);

type Action = "present" | "cleanup";
type Command = Pick<ProgramCall, "args"> & Partial<Pick<ProgramCall, "input" | "variables">>;

export interface DnsProvidersOptions {
  readonly clock: Clock;
  readonly directory: string;
  /** Returns this manager's name, for errors. */
  readonly hostname: () => string;
}

export class DnsProviders {
  readonly #options: DnsProvidersOptions;
  /** Many providers read a record set and write it back, so calls must not overlap. Each job has one call at most. */
  #last: Promise<unknown> = Promise.resolve();

  constructor(options: DnsProvidersOptions) {
    this.#options = options;
  }

  /** Returns why this manager cannot run the provider. Does not contact the provider. */
  async check(dns: DnsProvider): Promise<string | undefined> {
    const [program = "", name = ""] = dns.provider.split(":");
    const args = program === "lexicon" ? [name, "--help"] : ["-V"];
    try {
      if (!debianPackages.has(program)) await access(this.#pathOf(dns), constants.X_OK);
      else await this.#run(dns, { args }, checkMsMax, new AbortController().signal);
      return undefined;
    } catch (error) {
      return `cannot run ${dns.provider} on ${this.#options.hostname()}: ${this.#explain(dns, error)}`;
    }
  }

  /** For a new leader, whose next order may be weeks away. Only the leader of the time checks a provider when it is set. */
  async warnIfUnusable(dns: DnsProvider, log: Pick<Logger, "warn">): Promise<void> {
    const reason = dns.provider === "" ? undefined : await this.check(dns);
    if (reason !== undefined)
      log.warn("this leader cannot order or renew certificates with DNS challenges", { reason });
  }

  /** Throws an `AcmeError` that contains no credentials. */
  call(action: Action, dns: DnsProvider, record: TxtRecord, signal: AbortSignal): Promise<void> {
    const done = this.#last.then(async () => {
      try {
        await this.#run(dns, await toCommand(action, dns, record), callMsMax, signal);
      } catch (error) {
        const { code } = error as NodeJS.ErrnoException;
        const type = code === "ENOENT" || code === "EACCES" ? "dnsProgram" : "dnsProvider";
        const detail = `${dns.provider} on ${this.#options.hostname()}, for the zone ${record.zone}: ${this.#explain(dns, error)}`;
        throw new AcmeError({ type, detail });
      }
    });
    this.#last = done.catch(() => undefined);
    return done;
  }

  #run(
    dns: DnsProvider,
    command: Command,
    timeoutMs: Millis,
    signal: AbortSignal,
  ): Promise<string> {
    // The record can also be written through the resource API.
    if (!dnsProviderPattern.test(dns.provider)) throw new Error("the name is invalid");
    const { credentials } = dns;
    const hidden =
      dns.provider === "nsupdate" ? [credentials["secret"]] : Object.values(credentials);
    const secrets = hidden.map((value) => Buffer.from(value ?? ""));
    const path = this.#pathOf(dns);
    const call = {
      path,
      // lexicon reads settings from its working directory, and the providers' directory need not exist.
      cwd: debianPackages.has(path) ? "/" : this.#options.directory,
      input: "",
      variables: {},
      ...command,
      timeoutMs,
      keepsOutput: false,
      mask: (line: string) => maskText(line, { secrets }),
    };
    return runProgram(call, this.#options.clock, signal);
  }

  #pathOf({ provider }: DnsProvider): string {
    const [program = ""] = provider.split(":");
    return debianPackages.has(program) ? program : join(this.#options.directory, program);
  }

  #explain(dns: DnsProvider, error: unknown): string {
    const path = this.#pathOf(dns);
    const name = debianPackages.get(path);
    return name !== undefined && (error as NodeJS.ErrnoException).code === "ENOENT"
      ? `${path} is not installed; install the Debian package ${name} on every manager`
      : explainProgramError(path, error);
  }
}

/** Every command adds or deletes one value, because a domain and its wildcard share a name. */
async function toCommand(action: Action, dns: DnsProvider, record: TxtRecord): Promise<Command> {
  const { name, value, zone } = record;
  const { credentials, provider } = dns;
  if (provider === "nsupdate") {
    // nsupdate would find the server through the host's resolver, which may have another view of the zone.
    const server = parseDnsServer(dns.server) ?? {
      address: await new DnsLookup(dns.resolvers).findPrimary(zone),
      port: 53,
    };
    const update = action === "present" ? `add ${name}. ${ttlSeconds}` : `delete ${name}.`;
    const lines = [
      `server ${server.address} ${server.port}`,
      `key ${credentials["algorithm"]}:${credentials["name"]} ${credentials["secret"]}`,
      `zone ${zone}.`,
      `update ${update} TXT "${value}"`,
      "send\n",
    ];
    return { args: ["-v"], input: lines.join("\n") };
  }
  const [, lexiconName] = provider.split(":");
  if (lexiconName === undefined)
    return { args: [action, `${name}.`, value], variables: credentials };
  const verb = action === "present" ? "create" : "delete";
  // Without --delegated, lexicon shortens the zone to its registered domain. A value can start with a hyphen.
  const target = [zone, "TXT", `--name=${name}`, `--content=${value}`];
  return { args: [`--delegated=${zone}`, lexiconName, verb, ...target], variables: credentials };
}
