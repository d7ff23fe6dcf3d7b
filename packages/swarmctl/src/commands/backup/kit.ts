import { formatKit, type KitVariables, parseKit } from "@swarmkit/spec/backups";
import { adviseRecovery } from "@swarmkit/spec/text";
import { CliError } from "../../base/errors.ts";
import { decodeText } from "../../base/parse/decode-text.ts";
import { parseName } from "../../base/parse/text.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import {
  type AnyCommand,
  defineCommand,
  type FlagRecords,
  type FlagValues,
} from "../../operations/command/define-command.ts";

export interface KitFlags {
  readonly output: string;
  readonly force: boolean;
}

const defaultPath = "recovery-kit.txt";

export const kitFlags: FlagRecords<KitFlags> = {
  output: {
    kind: "value",
    short: "o",
    placeholder: "file",
    summary: `file for the recovery kit, or - for standard output (default ${defaultPath})`,
    parse: parseName,
  },
  force: { kind: "switch", short: "f", summary: "overwrite the file if it exists" },
};

export const backupKit: AnyCommand = defineCommand<KitFlags>({
  summary: "Write the recovery kit again",
  flags: kitFlags,
  async run(context, { flags }) {
    await saveKit(context, flags, () => context.client.call("GetRecoveryKit", {}));
  },
});

/** Creates the file first, so that a path that cannot be written changes nothing in the swarm. */
export async function saveKit(
  context: CommandContext,
  { output: path = defaultPath, force = false }: FlagValues<KitFlags>,
  load: () => Promise<{ readonly variables: KitVariables }>,
): Promise<void> {
  if (path === "-") return context.write(formatKit((await load()).variables));
  const file = await context.createFile(path, { replaces: force }).catch(async (error: unknown) => {
    const exists = error instanceof CliError && error.kind === "conflict";
    throw (exists && (await describeOtherKit(context, path))) || error;
  });
  try {
    await file.write(Buffer.from(formatKit((await load()).variables)));
    await file.commit();
  } finally {
    await file.discard();
  }
  context.tell(
    `Wrote ${path}. Keep it secret, and outside the swarm: without it, the backups cannot be read\n`,
  );
}

/** Another swarm's kit may be the only key to its backups, so the error must not suggest overwriting it. */
async function describeOtherKit(
  { client, readInput }: CommandContext,
  path: string,
): Promise<CliError | undefined> {
  const bytes = await readInput(path, "recovery-kit").catch(() => new Uint8Array());
  const kit = parseKit(decodeText(bytes) ?? "");
  if (!kit.ok) return undefined;
  const { clusters } = await client.call("ListClusters", {});
  if (clusters.some(({ id }) => id === kit.value["SWARM_ID"])) return undefined;
  const { nodes } = await client.call("ListNodes", {});
  return new CliError("conflict", {
    what: `cannot write ${path}`,
    why: `it is the recovery kit of another swarm, ${kit.value["SWARM_ID"]}`,
    remedy: `${adviseRecovery(path, nodes.length < 2)}; otherwise choose another file with --output`,
  });
}
