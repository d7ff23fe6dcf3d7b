// The user of the sequences, who reads what a command prints, and consents or not.
import type { Mount, ServiceSpec } from "../../../packages/proto/gen/types.ts";
import { getCodec } from "../../../packages/proto/src/index.ts";
import {
  parseJson,
  readServiceSpec,
  toDockerService,
} from "../../../packages/spec/src/docker/index.ts";
import { keptOriginOf } from "../../../packages/spec/src/local-data/kept-mounts.ts";
import { writeJson } from "../../../packages/spec/src/template/index.ts";
import { RpcError } from "../../../packages/swarmctl/src/client/rpc-error.ts";
import type { Command } from "../stacks/deploy-world.ts";
import { addressOf } from "../volumes/stack-steps.ts";
import { projectDirs } from "../volumes/task-mounts.ts";
import { type Change, checkoutHost, editSpec, stack, toComposeFile } from "./changes.ts";
import type { ReplicaWorld } from "./replica-world.ts";
import { Violation } from "./violation.ts";

/** `script` has no terminal, and `accept` then repeats the command with the flags that it prints. The others are answers. */
export const manners = ["script", "accept", "yes", "no"] as const;
export type Manner = (typeof manners)[number];

export interface Reply {
  readonly exitCode: number | undefined;
  readonly stdout: string;
  /** Both outputs. */
  readonly text: string;
  /** Whether the command lacks the user's consent. */
  readonly isRefused: boolean;
}

const checkout = {
  dir: projectDirs.local,
  hostname: checkoutHost,
  addresses: [addressOf(checkoutHost)],
};
const apiVersion = 47;
/** Two kinds for each path. */
const risksMax = 6;

export class User {
  readonly counts = { accepted: 0, refused: 0 };
  readonly #world: ReplicaWorld;
  /** The Compose file that was last deployed. */
  #project: Readonly<Record<string, Change>> = {};

  constructor(world: ReplicaWorld) {
    this.#world = world;
  }

  get project(): Readonly<Record<string, Change>> {
    return this.#project;
  }

  async deploy(project: Readonly<Record<string, Change>>, manner: Manner): Promise<void> {
    if (Object.keys(project).length === 0) return;
    const line = `stack deploy -d --prune --resolve-image never ${stack}`;
    const files = { "compose.yaml": toComposeFile(project) };
    const added = Object.keys(project).filter((it) => !this.#world.findService(`${stack}_${it}`));
    if (!isApplied(await this.run(line, manner, files))) return;
    this.#project = project;
    // A file that introduces different programs together with their common data states that they share it.
    if (new Set(added.map((it) => project[it]?.["image"] ?? "box")).size > 1)
      for (const name of added) this.#world.replicas.acceptWriters(`${stack}_${name}`);
  }

  /** Rules: a refusal changes nothing, and consent to the risks that it names overcomes it. */
  async run(line: string, manner: Manner = "script", files: Command["files"] = {}): Promise<Reply> {
    const before = this.#describeServices();
    // Only a refusal names the risks, so the user on a terminal declines them before accepting them.
    const answer = (question: string) => manner === "yes" && !/\brisks?\b/.test(question);
    const isTerminal = manner === "yes" || manner === "no";
    const reply = await this.#type({ line, files }, isTerminal ? answer : undefined);
    if (!reply.isRefused) return reply;
    this.#noteRefusal(before, line);
    if (reply.exitCode === 0)
      throw new Violation("refusal", `'${line}' is declined, but exits with 0`);
    if (manner === "script" || manner === "no") return reply;
    let flags = listFlags(reply.text).join(" ");
    let repeated = isTerminal
      ? await this.#type({ line, files }, acceptFirst(1))
      : await this.#type({ line: `${flags} ${line}`, files });
    // swarmctl names the risks that it finds itself before the leader's, and a promotion names them one by one.
    const isGradual =
      isTerminal || /did not answer|cannot be asked|service promote/.test(reply.text + line);
    for (let count = 1; repeated.isRefused && isGradual && count <= risksMax; count += 1) {
      this.#noteRefusal(before, line);
      flags += ` ${listFlags(repeated.text).join(" ")}`;
      repeated = isTerminal
        ? await this.#type({ line, files }, acceptFirst(count + 1))
        : await this.#type({ line: `${flags} ${line}`, files });
    }
    // A command that waits can still fail later, for example because a host is down, and a promotion needs a hold.
    const mustSucceed = / -d /.test(line) && !line.startsWith("service promote");
    if (repeated.isRefused || (mustSucceed && !isApplied(repeated)))
      throw new Violation("remedy", `'${line}' fails although its risks are accepted`);
    this.#accept(flags);
    return repeated;
  }

  /** Updates a service as a client that states no intent, and so accepts no risk. */
  async request(api: string, name: string, change: Change | "rollback"): Promise<void> {
    const service = this.#world.findService(name);
    if (service === undefined) return;
    const before = this.#describeServices();
    const edit = (spec: ServiceSpec) => (change === "rollback" ? spec : editSpec(spec, change));
    const shown = () => throughDocker(service.spec);
    const spec = api === "grpc" ? edit(service.spec) : throughDocker(edit(shown()), service.spec);
    const rollback = change === "rollback" ? "PREVIOUS" : "NONE";
    const request = {
      serviceId: service.id,
      serviceVersion: service.meta.version,
      spec,
      rollback,
    } as const;
    try {
      await this.#world.connect().call("UpdateService", request);
    } catch (error) {
      if (!(error instanceof RpcError)) throw error;
      this.#world.log.push(error.message);
      this.#noteRefusal(before, `the request for ${name}`);
    }
  }

  async #type(command: Command, answer?: (question: string) => boolean): Promise<Reply> {
    const dialog: string[] = [];
    const respond = (question: string): boolean => {
      const isYes = answer?.(question) === true;
      dialog.push(`${question} ${isYes ? "yes" : "no"}\n`);
      return isYes;
    };
    const line = `--timeout ${/backup restore|volume revert/.test(command.line) ? 120 : 40}s ${command.line}`;
    const terminal = answer && { answer: respond };
    const result = await this.#world.run({ ...command, line, checkout, ...terminal });
    const { exitCode, stdout, stderr } = result;
    const text = stdout + stderr;
    this.#world.log.push(`> ${command.line.trim()}\n${text}${dialog.join("")}exit ${exitCode}`);
    if (/unknown (option|command)/.test(stderr)) throw new Error(stderr);
    const isDeclined = dialog.some((it) => it.endsWith(" no\n"));
    const isRefused = isDeclined || (exitCode !== 0 && listFlags(text).length > 0);
    return { exitCode, stdout, text, isRefused };
  }

  /** The user accepts only the risks that the text names. */
  #accept(text: string): void {
    for (const [, kind, service = "", path = ""] of text.matchAll(/\b(\w+):(\w+):(\/\w+)/g)) {
      // An earlier image keeps every file.
      if (kind === "downgrade") continue;
      if (kind === "share") this.#acceptWriters(service, path);
      // A split leaves the first replica its files.
      else this.#world.replicas.acceptLoss(service, path, kind === "split" ? 2 : 1);
      this.counts.accepted += 1;
    }
  }

  /** The consent is for the data, which may move to another path before its writers have started. */
  #acceptWriters(service: string, path: string): void {
    const { replicas } = this.#world;
    replicas.acceptWriters(service, path);
    for (const mount of this.#world.listMounts(service))
      if (mount.path === path) replicas.acceptWriters(service, ` ${mount.source}`);
  }

  #noteRefusal(before: string, what: string): void {
    this.counts.refused += 1;
    if (this.#describeServices() !== before)
      throw new Violation("refusal", `${what} is refused, but has changed a service`);
  }

  /** Omits an image's VOLUME, which the leader adds whenever a node reports it, whatever command is running. */
  #describeServices(): string {
    const omit = (key: string, value: readonly Mount[]) =>
      key === "mounts" ? value.filter((it) => keptOriginOf(it) !== "image") : value;
    return JSON.stringify(
      this.#world.services.map(({ id, spec }) => [id, spec]),
      omit,
    );
  }
}

/** A version whose hook has failed, or cannot start, stays staged. */
function isApplied({ exitCode, text }: Reply): boolean {
  return exitCode === 0 || /pre-deploy hook( failed|, which cannot start)/.test(text);
}

/** Answers yes, except to further questions about risks. */
function acceptFirst(countMax: number): (question: string) => boolean {
  let count = 0;
  return (question) => !/\brisks?\b/.test(question) || ++count <= countMax;
}

function listFlags(text: string): readonly string[] {
  return [...new Set(text.match(/--accept-risk (?:'[^']+'|[\w:/.-]*\w)/g))];
}

/** Converts a spec to the Docker API's JSON, and reads that as the API does. */
function throughDocker(spec: ServiceSpec, stored?: ServiceSpec): ServiceSpec {
  const { Spec } = JSON.parse(writeJson(toDockerService(getCodec("Service").create({ spec }))));
  const json = parseJson(JSON.stringify(Spec));
  const read = json.ok ? readServiceSpec(json.value, { apiVersion, stored }) : json;
  if (!read.ok) throw new Error(read.message);
  return getCodec("ServiceSpec").create(read.value);
}
