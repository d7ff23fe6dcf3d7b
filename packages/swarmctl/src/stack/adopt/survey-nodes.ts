// Reads what the nodes' engines run outside the swarm, which the managers do not know.
import type { Node } from "@swarmkit/proto/types";
import { otherMarkers } from "@swarmkit/spec/labels";
import { type ListedContainer, taskIdOfContainer } from "@swarmkit/spec/local-data-operations";
import { inTurns } from "../../base/in-turns.ts";
import { hasStatus, isUnknownCall } from "../../client/rpc-error.ts";
import { nameSome, nodeName } from "../../format/names.ts";
import { askEngine } from "../../operations/ask-engine.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import { hasEngine } from "../../operations/node/engine-nodes.ts";

const askedAtOnceMax = 30;
const answerMsMax = 10_000;

export interface ForeignContainer extends ListedContainer {
  readonly Image: string;
  readonly Ports: readonly { readonly PublicPort?: number; readonly Type: string }[] | null;
  readonly NetworkSettings: { readonly Networks: Readonly<Record<string, unknown>> | null } | null;
}

export interface ForeignNetwork {
  readonly Name: string;
  readonly Driver: string;
  readonly Labels: Readonly<Record<string, string>> | null;
}

export interface NodeSurvey {
  readonly node: Node;
  readonly containers: readonly ForeignContainer[];
  readonly networks: readonly ForeignNetwork[];
}

/**
 * Prints nothing until the result is called, which omits the nodes that cannot be asked. Each node also checks its tasks
 * itself, although only after the change.
 */
export function startSurvey(
  context: CommandContext,
  nodes: readonly Node[],
): () => Promise<readonly NodeSurvey[]> {
  const silent: string[] = [];
  const asked = nodes.filter((node) => hasEngine(node) && node.status.state === "READY");
  const asking = inTurns(asked, askedAtOnceMax, (node) =>
    surveyNode(context, node).catch((error: unknown) => {
      if (context.signal.aborted) throw error;
      if (!isUnknownCall(error) && !hasStatus(error, "PERMISSION_DENIED"))
        silent.push(nodeName(node));
      return [];
    }),
  );
  // An interruption also ends whatever runs meanwhile.
  asking.catch(() => undefined);
  return async () => {
    const surveys = await asking;
    if (silent.length > 0)
      context.report({
        kind: "note",
        text: `cannot check ${nameSome(silent)} for containers outside the swarm`,
      });
    return surveys.flat();
  };
}

async function surveyNode(context: CommandContext, node: Node): Promise<NodeSurvey> {
  const list = async <T>(path: string): Promise<readonly T[]> =>
    (await askEngine(
      context,
      { nodeId: node.id, method: "GET", path },
      AbortSignal.timeout(answerMsMax),
    )) as T[];
  const [containers, networks] = await Promise.all([
    list<ForeignContainer>("/containers/json?all=1"),
    list<ForeignNetwork>("/networks"),
  ]);
  return {
    node,
    containers: containers.filter((container) => !taskIdOfContainer(container)),
    networks: networks.filter(
      ({ Driver, Labels }) =>
        !["overlay", "swarmkit"].includes(Driver) && !Labels?.[otherMarkers.networkId],
    ),
  };
}
