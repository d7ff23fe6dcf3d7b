import { parseReason } from "@swarmkit/spec/problems";
import { CliError } from "../../base/errors.ts";
import { RpcError } from "../../client/rpc-error.ts";
import { timeoutMsMax } from "../../client/timeout.ts";
import { type AnyCommand, defineCommand } from "../../operations/command/define-command.ts";
import { printFindings } from "../../operations/print-findings.ts";

interface Flags {
  readonly force: boolean;
}

export const clusterLeave: AnyCommand = defineCommand<Flags>({
  summary: "Leave the swarm: stop this node's tasks, then swarmd",
  flags: {
    force: { kind: "switch", short: "f", summary: "leave even if this node is a manager" },
  },
  async run({ client, report, tell, timeoutMs = timeoutMsMax, write }, { flags }) {
    const request = { force: flags.force === true };
    const { isManager, nodeId, releasedStacks } = await client
      .leaveSwarm(request, timeoutMs)
      .catch((error: unknown) => {
        throw toRefusal(error);
      });
    write("Node left the swarm.\n");
    const warnings = releasedStacks.map((stack) => ({
      reason: `nothing keeps Compose from starting ${stack} on this host any longer`,
      remedy:
        "before you run it, check that its data has not moved to another host, and is not in an anonymous volume",
    }));
    printFindings({ report }, warnings);
    if (nodeId === "") return;
    const demotion = isManager ? `'swarmctl node demote ${nodeId}' on another manager, then ` : "";
    tell(`The node is listed as DOWN until you run ${demotion}'swarmctl node remove ${nodeId}'.\n`);
  },
});

/** Explains the refusal of a node that would need --force to leave. */
function toRefusal(error: unknown): unknown {
  if (!(error instanceof RpcError) || error.status !== "FAILED_PRECONDITION") return error;
  const { why, remedy: safe } = parseReason(error.message);
  const remedy = `${safe && `${safe}; or `}use --force to leave anyway`;
  return new CliError("failed", { what: "cannot leave the swarm", why, remedy });
}
