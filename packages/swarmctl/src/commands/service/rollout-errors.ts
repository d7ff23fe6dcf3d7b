// How waiting for a service may end, but well.
import { describeRpcError, RpcError } from "../../client/rpc-error.ts";
import { CliError } from "../../errors.ts";
import type { Verdict } from "../../rollout/judge.ts";

/** The error for a wait that did not succeed. `update` is how the user changes the service. */
export function endOf(
  verdict: Exclude<Verdict, { kind: "done" }>,
  name: string,
  update = `'swarmctl service update ${name}'`,
): CliError {
  const see = `'swarmctl service ps ${name}' shows its tasks`;
  switch (verdict.kind) {
    case "under-way": {
      const why = "the time is over, and it goes on in the swarm";
      return new CliError("timeout", {
        what: `service ${name} is not there yet`,
        why,
        remedy: see,
      });
    }
    case "removed": {
      const why = "somebody else did it meanwhile";
      const parts = {
        what: `service ${name} was removed`,
        why,
        remedy: "create it again if need be",
      };
      return new CliError("conflict", parts);
    }
    case "paused": {
      const ways = [`${update} goes on with another spec`, ...describeWayBack(verdict, name)];
      const remedy = ways.join(", ");
      const parts = { what: `service ${name} is paused`, why: verdict.why, remedy };
      return new CliError("not-converged", parts);
    }
    case "failed": {
      const parts = { what: `service ${name} does not run`, why: verdict.why, remedy: see };
      return new CliError("not-converged", parts);
    }
    case "crash-loop": {
      const remedy = `fix the cause and deploy again; 'swarmctl service logs ${name}' shows more`;
      const parts = { what: `service ${name} keeps crashing`, why: verdict.why, remedy };
      return new CliError("not-converged", parts);
    }
    case "rolled-back": {
      const remedy = `it runs as before; ${update} tries another spec`;
      const parts = { what: `service ${name} was rolled back`, why: verdict.why, remedy };
      return new CliError("rolled-back", parts);
    }
  }
}

/** Says which image a rollback leads to: after several updates it need not be the last one. */
function describeWayBack(
  { wayBack }: Extract<Verdict, { kind: "paused" }>,
  name: string,
): readonly string[] {
  const rollback = `'swarmctl service rollback ${name}'`;
  if (wayBack.kind === "none") return [];
  if (wayBack.kind === "once-more") return [`${rollback} tries once more`];
  const { image = "" } = wayBack;
  return [`${rollback} goes back${image === "" ? "" : ` to ${image}`}`];
}

/** An error that ended the waiting: what was asked for goes on without us, which its words must say. */
export function lostSight(error: unknown, name: string): unknown {
  const remedy = `'swarmctl service ps ${name}' shows how far it is`;
  const known = error instanceof RpcError ? describeRpcError(error, "watching") : error;
  if (!(known instanceof CliError)) return error;
  if (known.kind === "interrupted") {
    const why = `what was asked of service ${name} goes on in the swarm`;
    return new CliError("interrupted", { what: "stopped waiting", why, remedy }, { cause: error });
  }
  if (known.kind !== "unavailable" && !(error instanceof RpcError)) return error;
  const what = `service ${name} goes on in the swarm, but it cannot be watched`;
  return new CliError(known.kind, { what, why: known.parts.why, remedy }, { cause: error });
}
