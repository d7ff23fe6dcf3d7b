import type { Cluster, ClusterSpec, Duration } from "@swarmkit/proto/types";
import { usageError } from "../../base/errors.ts";
import { durationFlag } from "../../cli/flags/flag-records.ts";
import { changeCluster } from "../../operations/change-cluster.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import {
  type AnyCommand,
  defineCommand,
  type FlagValues,
} from "../../operations/command/define-command.ts";
import { findCluster } from "../../operations/find-object.ts";
import { type AuthorityFlags, authorityFlags, readAuthorityFlags } from "./authority-flags.ts";

interface Flags extends Omit<AuthorityFlags, "rotateCa"> {
  readonly certExpiry: Duration;
  readonly detach: boolean;
  readonly quiet: boolean;
  readonly rotate: boolean;
}

const { rotateCa: _, ...rootFlags } = authorityFlags;

export const clusterCa: AnyCommand = defineCommand<Flags>({
  summary: "Show or rotate the root CA certificate",
  flags: {
    rotate: {
      kind: "switch",
      summary:
        "rotate the root CA and wait for all nodes; generates a new CA unless --ca-cert is set",
    },
    ...rootFlags,
    certExpiry: durationFlag("validity period of node certificates (minimum 1h)"),
    detach: { kind: "switch", short: "d", summary: "do not wait for the rotation to finish" },
    quiet: { kind: "switch", short: "q", summary: "suppress progress output" },
  },
  async run(context, { flags }) {
    const { rotate = false, detach = false, quiet: isQuiet = false, ...changes } = flags;
    if (!rotate && Object.keys(changes).length > 0) {
      const why = "the other flags apply only to a rotation";
      throw usageError("--rotate is missing", why, "add --rotate, or remove the other flags");
    }
    const cluster = await findCluster(context);
    if (!rotate) return context.write(formatRoot(cluster));
    const rotated = await replaceRoot(context, cluster, changes);
    if (detach) return;
    const { awaitRoot } = await import("./await-root.ts");
    const finished = await awaitRoot(context, rotated, { isQuiet });
    if (!isQuiet) context.write(formatRoot(finished));
  },
});

async function replaceRoot(
  context: CommandContext,
  seen: Cluster,
  flags: FlagValues<Flags>,
): Promise<Cluster> {
  const rotateCa = flags.caCert === undefined;
  const changeCa = await readAuthorityFlags({ ...flags, rotateCa }, context);
  const change = (spec: ClusterSpec): ClusterSpec => {
    const caConfig = changeCa(spec.caConfig);
    const { certExpiry: nodeCertExpiry = caConfig.nodeCertExpiry } = flags;
    return { ...spec, caConfig: { ...caConfig, nodeCertExpiry } };
  };
  return await changeCluster(context, seen, { change });
}

function formatRoot({ rootCa }: Cluster): string {
  return `${Buffer.from(rootCa.caCert).toString().trim()}\n`;
}
