// A deployer needs the exec grant for one-off tasks, and may start only what it could have deployed.
import type { OneOffRequest } from "@swarmkit/proto/types";
import { findInForce } from "@swarmkit/spec/in-force";
import { checkPlacement } from "./confinement.ts";
import { checkImageUse } from "./image-rules.ts";
import { findServiceStack, findTaskStack, ownsService } from "./ownership.ts";
import { adviseGrant, grantIn, type Problems, type RpcRules, type Scope } from "./scope.ts";
import { checkStoredService, checkTaskAccess, describeForeign } from "./service-rules.ts";

/** The handlers reject an object that does not exist. No node with the process executor gets a one-off task. */
export const oneOffRules: RpcRules = {
  RunOneOff: {
    deployer: {
      check: ({ serviceId }, scope) =>
        checkGrant(serviceId, scope) ?? checkService(serviceId, scope),
    },
  },
  DebugTask: {
    deployer: {
      check: ({ image, taskId }, scope) =>
        checkGrant(scope.view.get("task", taskId)?.serviceId ?? "", scope) ??
        checkDebug(taskId, image, scope),
    },
  },
  RenewOneOff: {
    deployer: {
      check: (request, scope) => checkGrant(request.serviceId, scope) ?? checkOwner(request, scope),
    },
  },
  EndOneOff: { deployer: { check: checkOwner } },
};

function checkGrant(serviceId: string, scope: Scope): Problems | undefined {
  const spec = scope.view.get("service", serviceId)?.spec;
  if (grantIn(scope.user, spec && findServiceStack(scope.view, spec)).exec) return undefined;
  return ["a one-off task needs the exec grant", adviseGrant(scope, "--exec")];
}

function checkService(serviceId: string, scope: Scope): Problems {
  const service = scope.view.get("service", serviceId);
  if (service === undefined) return [];
  const problems = checkStoredService(service, scope);
  const { newest, pinned } = findInForce(scope.view, service);
  return problems.length > 0 ? problems : checkPlacement((pinned ?? newest).spec, scope);
}

function checkDebug(taskId: string, image: string, scope: Scope): Problems {
  const task = scope.view.get("task", taskId);
  if (task === undefined) return [];
  const problems = checkTaskAccess(task, scope);
  if (problems.length > 0) return problems;
  return [
    ...checkImageUse(image, findTaskStack(scope.view, task) ?? "", scope),
    ...checkPlacement({ annotations: task.serviceAnnotations, task: task.spec }, scope),
  ];
}

function checkOwner({ serviceId }: OneOffRequest, scope: Scope): Problems {
  const job = scope.view.get("service", serviceId);
  return job === undefined || ownsService(scope, job)
    ? []
    : [describeForeign("service", serviceId)];
}
