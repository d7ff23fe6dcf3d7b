import type { Finding, Node } from "@swarmkit/proto/types";
import { isWanted } from "@swarmkit/spec";
import { listDirectories, listOpenPaths, sharersOf, toData } from "@swarmkit/spec/data-model";
import {
  type DirectoryRecord,
  hasSameShare,
  hostPathOf,
  isOnShare,
} from "@swarmkit/spec/directories";
import {
  containerName,
  findMountedVolume,
  taskIdOfContainer,
  toWarning,
} from "@swarmkit/spec/local-data-operations";
import { formatShellLine } from "@swarmkit/spec/parse";
import { hasVolumeIndex } from "@swarmkit/spec/policies";
import { isCronJob } from "@swarmkit/spec/releases";
import { formatRevertCommand } from "@swarmkit/spec/text";
import { CliError, usageError } from "../../base/errors.ts";
import { nameSome, nodeName } from "../../format/names.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import { type AnyCommand, defineCommand } from "../../operations/command/define-command.ts";
import { findNode } from "../../operations/find-object.ts";
import { adviseOnExport, findDoubtfulChoice } from "../../operations/local-data/compare-copies.ts";
import { listRunningContainers } from "../../operations/local-data/image-volumes.ts";
import { readLocalData, requestWithConsent } from "../../operations/local-data/requests.ts";
import { inspectCopy, inspectPath } from "../../operations/local-data/volume-index.ts";
import { printFindings } from "../../operations/print-findings.ts";
import { findVolumeNode, nodeFlag } from "./local-volume.ts";

interface Flags {
  readonly node: string;
  readonly force: boolean;
}

export const volumeChoose: AnyCommand = defineCommand<Flags>({
  summary: "Make one node's copy of a local volume or a host path the current one",
  argument: { name: "volume" },
  flags: {
    node: nodeFlag("node that has the copy to keep"),
    force: {
      kind: "switch",
      short: "f",
      summary: "continue even if the copy is empty, or may lack some of the protected data",
    },
  },
  async run(context, { names: [volume], flags }) {
    const { client } = context;
    if (flags.node === undefined) {
      const remedy = "add --node; 'swarmctl volume ls --local' shows the copies";
      throw usageError(`cannot choose a copy of volume ${volume}`, "no node is named", remedy);
    }
    const { kind } = toData(volume);
    const node = await (kind === "path"
      ? findNode(context, flags.node)
      : findVolumeNode(context, volume, flags.node));
    const what = `cannot choose volume ${volume} on ${nodeName(node)}`;
    const { nodes } = await client.call("ListNodes", {});
    if (!hasVolumeIndex(nodes)) {
      const why = "the leader does not track the copies of volumes";
      throw new CliError("failed", { what, why, remedy: "upgrade the managers" });
    }
    const inspection = await (kind === "path"
      ? inspectPath(context, node, volume)
      : inspectCopy(client, node, volume));
    if (inspection?.pathType === "missing" && (await needsDirectory(context, volume))) {
      const why = "the node has no such directory, and the mount does not create it";
      throw new CliError("failed", { what, why, remedy: "mount or create it on that node first" });
    }
    const contents = (inspection && (inspection.hasFiles ? "files" : "empty")) ?? "";
    // The leader refuses a copy that is known to be empty, and a path about which its node says nothing.
    const isCandidate = kind === "path" ? contents === "files" : contents !== "empty";
    const doubt =
      isCandidate &&
      flags.force !== true &&
      (await findDoubtfulChoice(context, { name: volume, node }));
    const shares = kind === "path" ? await listShares(context, volume) : [];
    if (doubt) {
      const copy =
        kind === "path"
          ? (adviseOnExport(shares, inspection) ??
            "while nothing writes to it, make an exact copy, as with 'rsync -a --delete'")
          : await adviseOnTransfer(context, volume);
      const first = doubt.cause === "unreachable" ? "bring that node back if you can" : copy;
      const remedy = `${first}; to continue with the chosen copy as it is, add --force`;
      throw new CliError("failed", { what, why: doubt.why, remedy });
    }
    const request = { name: volume, nodeId: node.id, contents, force: flags.force === true };
    // A host that has the chosen node's share keeps the live files, so nothing is discarded there.
    const sharing = shares.filter((it) => hasSameShare(it, inspection)).map((it) => it.hostname);
    const choice = await requestWithConsent(context, "ChooseCopy", request, what);
    if (kind === "volume") await inspectCopy(client, node, volume);
    const losers = nodes.filter(
      (it) => choice.discardedNodeIds.includes(it.id) && !sharing.includes(nodeName(it)),
    );
    // A node that cannot be asked marks its copy when it reconnects.
    const reachable = losers.filter(({ status }) => status.state === "READY");
    await Promise.allSettled(reachable.map((other) => inspectCopy(client, other, volume)));
    context.write(`${volume}\n`);
    const outlook =
      choice.findings.length > 0
        ? ""
        : `, and the tasks that use it are replaced on ${nodeName(node)}`;
    if (losers.length > 0)
      context.tell(`The discarded data stays on ${nameSome(losers.map(nodeName))}${outlook}\n`);
    for (const host of losers.map(nodeName)) {
      // Between two shares, the swarm cannot rule out that they are one, and so lists no old copy.
      const isUnlisted = inspection?.isLocal === false && shares.some((it) => it.hostname === host);
      const choose = formatShellLine([
        "swarmctl",
        "volume",
        "choose",
        volume,
        "--node",
        host,
        "--force",
      ]);
      context.tell(
        isUnlisted
          ? `To return to the share of ${host}, stop its services, and run '${choose}'\n`
          : `To put the data of ${host} back, run '${formatRevertCommand(volume, host)}'\n`,
      );
    }
    const writers = await Promise.all(losers.map((it) => findLeftWriters(context, volume, it)));
    printFindings(context, [...choice.findings, ...writers.flat()]);
  },
});

/** Whether a task waits for this choice, and would be rejected while the path is missing. */
function needsDirectory({ client }: CommandContext, path: string): Promise<boolean> {
  return readLocalData(client, (state) =>
    state
      .find("task", { by: "task-state", state: "PENDING" })
      .filter(
        (it) => isWanted(it) && listOpenPaths(state, it).some((one) => one.survey.path === path),
      )
      .flatMap(({ spec }) => spec.container?.mounts ?? [])
      .some((it) => hostPathOf(it) === path && it.bindOptions?.createmountpoint !== true),
  );
}

function listShares({ client }: CommandContext, path: string): Promise<readonly DirectoryRecord[]> {
  return readLocalData(client, (state) => listDirectories(state, path).filter(isOnShare));
}

/** Only a replica can be moved. */
async function adviseOnTransfer({ client }: CommandContext, volume: string): Promise<string> {
  const hasReplica = await readLocalData(client, (state) =>
    sharersOf(state, volume).some(
      ({ service: { spec } }) => (spec.replicated?.replicas ?? 0) > 0 && !isCronJob(spec),
    ),
  );
  return hasReplica
    ? "to take the current data there, run 'swarmctl service move SERVICE.SLOT NODE'"
    : "while nothing writes to it, save the current data to a new file with 'swarmctl volume export', and load that with 'swarmctl volume import --replace'";
}

/** The swarm replaces its tasks on a discarded copy, but cannot stop other containers. */
async function findLeftWriters(
  context: CommandContext,
  volume: string,
  node: Node,
): Promise<readonly Finding[]> {
  const copy = `the discarded copy on ${nodeName(node)}`;
  const containers = await listRunningContainers(context, node.id).catch(() => undefined);
  if (containers === undefined) {
    const reason = `cannot tell whether a container writes to ${copy}, because the node cannot be asked`;
    return [toWarning("node-not-asked", volume, reason)];
  }
  return containers
    .filter((it) => !taskIdOfContainer(it) && findMountedVolume(it, [volume], "write"))
    .map((it) => `container ${containerName(it)} keeps writing to ${copy}`)
    .map((reason) => toWarning("unmanaged-container", volume, reason, "stop the container"));
}
