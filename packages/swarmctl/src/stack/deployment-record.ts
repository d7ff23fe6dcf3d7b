// Among concurrent deployments of a stack, the last one to start wins. Each stores a digest of its files, and checks
// before every change that the record is still its own. Unlike a lock, the record needs no release, so a killed or hung
// deployment blocks no other.

import { createHash } from "node:crypto";
import type { Resource } from "@swarmkit/proto/types";
import { resourceKinds } from "@swarmkit/spec/labels";
import { CliError } from "../base/errors.ts";
import { removeRecord } from "../client/records.ts";
import { hasStatus, ignoring, isOutOfSequence } from "../client/rpc-error.ts";
import type { CommandContext } from "../framework/context.ts";
import { digestOf } from "./data-plan.ts";
import type { PlanInput } from "./plan.ts";

const kind = resourceKinds.deployment;
const digestLabel = "digest";

/** Maximum attempts to write the record when racing with other deployments. */
const attemptsMax = 10;

/** Equal for deployments of identical files. */
export function toIntent({ stack, data, present, prunes }: PlanInput): unknown {
  const specs = [...stack.services, ...stack.networks].map(({ spec }) => spec);
  const contents = data.map((wanted) => [wanted.spec, digestOf(wanted, present.clusterId)]);
  return [specs, stack.volumes, contents, prunes];
}

export class DeploymentRecord {
  readonly #context: CommandContext;
  readonly #stack: string;
  readonly #digest: string;

  /** Deployments with the same `intent` do not cancel each other. */
  constructor(context: CommandContext, stack: string, intent: unknown) {
    this.#context = context;
    this.#stack = stack;
    this.#digest = createHash("sha256").update(JSON.stringify(intent)).digest("hex");
  }

  /** Makes this deployment the stack's newest. */
  async claim(): Promise<void> {
    for (let attempt = 1; ; attempt += 1) {
      try {
        return await this.#write(await findRecord(this.#context, this.#stack));
      } catch (error) {
        const isRace = isOutOfSequence(error) || hasStatus(error, "ALREADY_EXISTS", "NOT_FOUND");
        if (!isRace || attempt === attemptsMax) throw error;
      }
    }
  }

  /** Throws CliError if a newer deployment or `stack rm` has superseded this one. */
  async check(): Promise<void> {
    const record = await findRecord(this.#context, this.#stack);
    if (record?.annotations.labels[digestLabel] === this.#digest) return;
    throw new CliError("conflict", {
      what: `the deployment of stack ${this.#stack} was stopped`,
      why: record
        ? "it was superseded by another deployment with different files"
        : "the stack was removed",
      remedy: "deploy again to apply your files",
    });
  }

  async #write(record: Resource | undefined): Promise<void> {
    const { client } = this.#context;
    const annotations = { name: recordName(this.#stack), labels: { [digestLabel]: this.#digest } };
    if (record === undefined) {
      await registerKind(this.#context);
      await client.call("CreateResource", { kind, annotations });
    } else if (record.annotations.labels[digestLabel] !== this.#digest) {
      const { id: resourceId, meta } = record;
      await client.call("UpdateResource", {
        resourceId,
        resourceVersion: meta.version,
        annotations,
      });
    }
  }
}

/** Stops any deployment of the stack that is in progress. */
export async function removeDeploymentRecord(
  context: CommandContext,
  stack: string,
): Promise<void> {
  const record = await findRecord(context, stack);
  if (record !== undefined) await removeRecord(context.client, record);
}

async function findRecord(context: CommandContext, stack: string): Promise<Resource | undefined> {
  const filters = { names: [recordName(stack)] };
  return (await context.client.call("ListResources", { filters })).resources[0];
}

/** Resources of all kinds share one namespace. */
function recordName(stack: string): string {
  return `${kind}.${stack}`;
}

async function registerKind({ client }: CommandContext): Promise<void> {
  const description = "The newest deployment of each stack";
  await client
    .call("CreateExtension", { annotations: { name: kind }, description })
    .catch(ignoring("ALREADY_EXISTS"));
}
