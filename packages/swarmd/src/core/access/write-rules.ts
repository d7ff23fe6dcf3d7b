// What a deployer may change. A viewer may change nothing.
import type {
  Message,
  PlanChangesResponse,
  PlannedChange,
  RemoveServiceRequest,
  ServiceSpec,
  UpdateServiceRequest,
} from "@swarmkit/proto/types";
import { readIntent } from "@swarmkit/spec/admission";
import { hasDriverSettings } from "@swarmkit/spec/local-data-operations";
import { stackOf } from "@swarmkit/spec/stack";
import { type Outcome, succeed } from "../lib/outcome.ts";
import type { Principal, UserPrincipal } from "../model/principal.ts";
import { listObjectClaims, type ObjectKind } from "../records/claims.ts";
import { checkPlacement, confine } from "./confinement.ts";
import { checkConfigAccess, checkNetworkAccess, checkSecretAccess } from "./object-rules.ts";
import { findBorrower, ownsObject, ownsServiceName, seesObject } from "./ownership.ts";
import { checkVisible, findNetworkId, showService } from "./read-rules.ts";
import {
  checkOwnStack,
  checkRecordWrite,
  checkWritableKind,
  prepareRecordPayload,
} from "./record-rules.ts";
import { hideServiceAuth, keepAuth, restoreAuth } from "./registry-auth.ts";
import {
  deny,
  findRule,
  type Problems,
  type RequestScope,
  type RpcRules,
  type Rule,
  type Scope,
} from "./scope.ts";
import {
  checkServiceAccess,
  checkStoredService,
  checkTaskAccess,
  describeForeign,
} from "./service-rules.ts";

interface ServiceWrite {
  /** Empty or absent for a new service. */
  readonly serviceId?: string;
  readonly spec?: ServiceSpec | undefined;
  readonly rollback?: UpdateServiceRequest["rollback"];
}

/** A rollback ignores the request's spec. */
function checkServiceWrite(
  { rollback, serviceId = "", spec }: ServiceWrite,
  scope: Scope,
): Problems {
  const stored = scope.view.get("service", serviceId);
  const isRollback = rollback === "PREVIOUS";
  const ofStored = stored === undefined ? [] : checkStoredService(stored, scope, isRollback);
  if (ofStored.length > 0) return ofStored;
  const next = isRollback ? stored?.previousSpec : spec;
  if (next === undefined) return [];
  return [...(isRollback ? [] : checkServiceAccess(next, scope)), ...checkPlacement(next, scope)];
}

function confineRequest<Request extends ServiceWrite>(request: Request, { view }: Scope): Request {
  const { serviceId = "", spec } = request;
  const current = view.get("service", serviceId)?.spec;
  return { ...request, spec: spec && confine(keepAuth(spec, current), current) };
}

/** The service is all that tells the managers about its volume's options, and Docker's nodes make no check of their own. */
function checkRemoval({ serviceId }: RemoveServiceRequest, scope: RequestScope): Problems {
  const hidden = checkVisible("service", serviceId, scope);
  const spec = scope.view.get("service", serviceId)?.spec;
  if (hidden.length === 0 && spec && findBorrower(scope.view, spec))
    return [describeLoan("service", spec.annotations.name)];
  if (hidden.length > 0 || !spec?.task.container?.mounts.some(hasDriverSettings)) return hidden;
  return [
    `service ${spec.annotations.name} mounts a volume with a driver or driver options, so removing it needs the admin role`,
  ];
}

/** `nextStack` is the object's stack after an update. A removal has none. */
function checkOwnObject(kind: ObjectKind, id: string, scope: Scope, nextStack?: string): Problems {
  const object = scope.view.get(kind, id);
  if (object === undefined) return [];
  if (!seesObject(scope, kind, object)) return [describeForeign(kind, id)];
  const isLent = listObjectClaims(scope.view, kind, object).some((claim) => claim.isLent);
  const isAllowed = ownsObject(scope, object) && (!isLent || nextStack === stackOf(object));
  return isAllowed ? [] : [describeLoan(kind, object.spec.annotations.name)];
}

/** Nobody knows who created an adopted object, so a deployer may remove it, but only with a client that means to. */
function checkFileRemoval(kind: ObjectKind, id: string, request: Message, scope: Scope): Problems {
  const problems = checkOwnObject(kind, id, scope);
  const object = scope.view.get(kind, id);
  if (problems.length > 0 || object === undefined || readIntent(request)) return problems;
  return listObjectClaims(scope.view, kind, object)
    .filter(({ creator, isManual }) => isManual && creator === "")
    .map(
      ({ name }) =>
        `${kind} ${name} was created by hand and is kept; a current 'swarmctl ${kind} rm' can delete it`,
    );
}

function describeLoan(kind: string, name: string): string {
  return `an administrator has lent ${kind} ${name}, so removing or reassigning it needs the admin role`;
}

function checkServices(ids: readonly string[], scope: Scope): Problems {
  return ids.flatMap((id) => checkServiceWrite({ serviceId: id }, scope));
}

const writeService = {
  deployer: { check: checkServiceWrite, prepare: confineRequest, show: showService },
};
const steerService = {
  deployer: {
    check: ({ serviceId }: { readonly serviceId: string }, scope: Scope) =>
      checkServices([serviceId], scope),
    show: showService,
  },
};

/** The RPCs that a dry run or a transaction can contain. */
const plannable: RpcRules = {
  CreateService: writeService,
  UpdateService: writeService,
  RestoreService: writeService,
  StageService: writeService,
  ResumeUpdate: steerService,
  RemoveService: { deployer: { check: checkRemoval } },
  Rebalance: { deployer: { check: ({ serviceIds }, scope) => checkServices(serviceIds, scope) } },
  CreateNetwork: { deployer: { check: ({ spec }, scope) => checkNetworkAccess(spec, scope) } },
  RemoveNetwork: {
    deployer: {
      check: ({ name, networkId }, scope) =>
        checkOwnObject("network", networkId || findNetworkId(name, scope), scope),
    },
  },
  CreateSecret: { deployer: { check: ({ spec }, scope) => checkSecretAccess(spec, scope) } },
  UpdateSecret: {
    deployer: {
      check: ({ secretId, spec }, scope) => [
        ...checkOwnObject("secret", secretId, scope, spec && stackOf({ spec })),
        ...checkSecretAccess(spec, scope),
      ],
    },
  },
  CreateConfig: { deployer: { check: ({ spec }, scope) => checkConfigAccess(spec, scope) } },
  UpdateConfig: {
    deployer: {
      check: ({ configId, spec }, scope) => [
        ...checkOwnObject("config", configId, scope, spec && stackOf({ spec })),
        ...checkConfigAccess(spec, scope),
      ],
    },
  },
};

export const writeRules: RpcRules = {
  ...plannable,
  PauseUpdate: steerService,
  RunJob: steerService,
  PromoteUpdate: {
    deployer: {
      check: ({ otherServiceIds, serviceId }, scope) =>
        checkServices([serviceId, ...otherServiceIds], scope),
      show: showService,
    },
  },
  RemoveTask: {
    deployer: {
      check: ({ taskId }, scope) => {
        const task = scope.view.get("task", taskId);
        return task === undefined ? [] : checkTaskAccess(task, scope);
      },
    },
  },
  RunBackup: {
    deployer: {
      check: ({ serviceId }, scope) =>
        serviceId === ""
          ? ["a backup of the swarm needs the admin role"]
          : checkServices([serviceId], scope),
    },
  },
  VerifyBackup: {
    deployer: {
      check: ({ serviceId }, scope) =>
        serviceId === ""
          ? ["verifying a backup of the swarm needs the admin role"]
          : checkServices([serviceId], scope),
    },
  },
  RemoveSecret: {
    deployer: {
      check: (request, scope) => checkFileRemoval("secret", request.secretId, request, scope),
    },
  },
  RemoveConfig: {
    deployer: {
      check: (request, scope) => checkFileRemoval("config", request.configId, request, scope),
    },
  },
  // These four handlers authorize each change against the state that the earlier ones leave.
  ApplyChanges: {
    deployer: {
      check: ({ deployment }, scope) => (deployment ? checkOwnStack(deployment.stack, scope) : []),
      prepare: restoreAuth,
      show: (response) => ({ ...response, services: response.services.map(hideServiceAuth) }),
    },
  },
  AnnounceChanges: { deployer: { check: ({ stack }, scope) => checkOwnStack(stack, scope) } },
  CheckChanges: { deployer: { prepare: restoreAuth } },
  PlanChanges: { deployer: { show: showPlan } },

  CreateExtension: {
    deployer: { check: ({ annotations }) => checkWritableKind(annotations?.name ?? "") },
  },
  CreateResource: {
    deployer: {
      check: ({ annotations, kind, payload }, scope) =>
        annotations === undefined
          ? ["the record has no name"]
          : checkRecordWrite({ annotations, kind }, payload, undefined, scope),
      prepare: (request, scope) => ({
        ...request,
        payload: prepareRecordPayload(request.kind, request.payload, undefined, scope),
      }),
    },
  },
  UpdateResource: {
    deployer: {
      check: ({ payload, resourceId }, scope) => {
        const old = scope.view.get("resource", resourceId);
        return old === undefined ? [] : checkRecordWrite(old, payload, old.payload, scope);
      },
      prepare: (request, scope) => {
        const old = scope.view.get("resource", request.resourceId);
        return {
          ...request,
          payload: prepareRecordPayload(old?.kind ?? "", request.payload, old?.payload, scope),
        };
      },
    },
  },
  RemoveResource: {
    deployer: {
      check: ({ resourceId }, scope) => {
        const old = scope.view.get("resource", resourceId);
        return old === undefined ? [] : checkRecordWrite(old, undefined, undefined, scope);
      },
    },
  },
};

type PlannedRequest = readonly [
  field: string,
  request: unknown,
  rule: Rule<unknown, unknown> | undefined,
];

/** Every field of a change, apart from `createdId`, is named after the RPC whose request it holds. */
function listRequests({ createdId: _, ...requests }: PlannedChange): readonly PlannedRequest[] {
  return Object.entries(requests)
    .filter(([, request]) => request !== undefined)
    .map(([field, request]) => {
      const name = field.replace(/^./, (letter) => letter.toUpperCase());
      return [field, request, findRule(plannable, name, "deployer")];
    });
}

export function isRestricted(principal: Principal | undefined): principal is UserPrincipal {
  return principal?.kind === "user" && principal.role !== "admin";
}

/** Returns one change of a transaction as its handler must receive it. */
export function authorizeChange(
  change: PlannedChange,
  user: Principal,
  state: Omit<RequestScope, "user">,
): Outcome<PlannedChange> {
  if (!isRestricted(user)) return succeed(change);
  const scope = { ...state, user };
  const problems = checkChangeAccess(change, scope);
  return problems.length > 0 ? deny(user, problems) : succeed(prepareChange(change, scope));
}

export function checkChangeAccess(change: PlannedChange, scope: RequestScope): Problems {
  return listRequests(change).flatMap(
    ([field, request, rule]) => rule?.check?.(request, scope) ?? [`${field} needs the admin role`],
  );
}

export function prepareChange(change: PlannedChange, scope: RequestScope): PlannedChange {
  const prepared = listRequests(change).map(([field, inner, rule]) => [
    field,
    rule?.prepare?.(inner, scope) ?? inner,
  ]);
  return { ...change, ...Object.fromEntries(prepared) };
}

/** A plan also lists the tasks of other stacks that happen to change. */
function showPlan(plan: PlanChangesResponse, scope: Scope): PlanChangesResponse {
  const isOwn = (name: string): boolean => ownsServiceName(scope, name);
  return {
    ...plan,
    tasks: plan.tasks.filter(({ serviceName }) => isOwn(serviceName)),
    heldServices: plan.heldServices.filter(isOwn),
    skippedServices: Object.fromEntries(
      Object.entries(plan.skippedServices).filter(([name]) => isOwn(name)),
    ),
  };
}
