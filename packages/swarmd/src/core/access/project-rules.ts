// Who may read and write a stack's stored project, and with which rights it is deployed.

import type { Message, RightsLimit } from "@swarmkit/proto/types";
import { combineLimits, readRightsLimit } from "@swarmkit/spec/admission";
import { authorOf } from "../model/author.ts";
import type { Principal } from "../model/principal.ts";
import { checkOwnStack } from "./record-rules.ts";
import { grantIn, type RpcRules, type Scope } from "./scope.ts";

const ofOwnStack = {
  check: ({ stack }: { readonly stack: string }, scope: Scope) => checkOwnStack(stack, scope),
};

/** A dry run of variables could confirm a guess, so it needs the same right as reading them. */
export const projectRules: RpcRules = {
  GetProject: {
    deployer: ofOwnStack,
    viewer: {
      show: ({ currentRevision, isOutdated, versions }) => ({
        currentRevision,
        isOutdated,
        variables: [],
        versions: versions.map(({ author, revision, savedAt }) => ({
          author,
          revision,
          savedAt,
          digest: "",
        })),
      }),
    },
  },
  RevealProject: { deployer: ofOwnStack },
  CheckVariables: { deployer: ofOwnStack },
  UpdateVariables: { deployer: ofOwnStack },
  SaveProjectFiles: { deployer: ofOwnStack },
};

/** Returns what the principal may do in a stack. Undefined for an administrator. */
export function limitOf(principal: Principal, stack: string): RightsLimit | undefined {
  if (principal.kind !== "user" || principal.role === "admin") return undefined;
  const { ports, routes, workersOnly } = grantIn(principal, stack);
  return { stack, writers: principal.limitedTo ?? [principal.name], routes, ports, workersOnly };
}

/** Applies the limit that a request carries, if any. The result never has a right that the principal lacks. */
export function applyRightsLimit(principal: Principal, request: Message): Principal {
  const asked = request.$unknown && readRightsLimit(request);
  if (asked === undefined || !mayDeploy(principal, asked.stack)) return principal;
  const { ports, routes, stack, workersOnly, writers } =
    combineLimits([asked, limitOf(principal, asked.stack)]) ?? asked;
  const { expiresAt = Infinity, keyId = "" } = principal.kind === "user" ? principal : {};
  return {
    kind: "user",
    name: authorOf(principal),
    keyId,
    expiresAt,
    role: "deployer",
    stacks: [stack],
    exec: false,
    routes,
    ports,
    workersOnly,
    limitedTo: writers,
  };
}

function mayDeploy(principal: Principal, stack: string): boolean {
  if (principal.kind !== "user")
    return principal.kind === "local" || (principal.kind === "node" && principal.isManager);
  const { role, stacks } = principal;
  return role === "admin" || (role === "deployer" && stacks.includes(stack));
}
