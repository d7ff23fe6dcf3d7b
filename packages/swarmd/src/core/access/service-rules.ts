// The allow list for a deployer's services. docs/reference/security.md lists it for users.
import type {
  Annotations,
  ConfigReference,
  ContainerSpec,
  Driver,
  EndpointSpec,
  NetworkAttachmentConfig,
  PortConfig,
  Privileges,
  PrivilegesAppArmorOpts,
  PrivilegesSeccompOpts,
  ResourceRequirements,
  Resources,
  SecretReference,
  Service,
  ServiceSpec,
  Task,
  TaskSpec,
} from "@swarmkit/proto/types";
import { isUpdatePaused, isUpdateUnderWay } from "@swarmkit/spec";
import { serviceMarkers } from "@swarmkit/spec/labels";
import { findPodProblem, isPod, joinMembers, listMembers } from "@swarmkit/spec/pods";
import { ownerIdOf } from "@swarmkit/spec/releases";
import { readPlaceholderName } from "@swarmkit/spec/stack";
import { findGatewayNetwork, isIsolatedNetwork } from "../routes/gateway.ts";
import {
  adminOnly,
  allowed,
  checkInStack,
  each,
  enter,
  type FieldRule,
  fields,
  keysOf,
  labels,
  needsAdmin,
  oneOf,
  ownName,
  problem,
} from "./field-rules.ts";
import { checkImageUse } from "./image-rules.ts";
import { findTaskStack, listUserStacks, ownsService, ownsStack } from "./ownership.ts";
import { containerLabelRules, serviceLabelRules } from "./policy-rules.ts";
import type { Problems, Scope } from "./scope.ts";
import { checkSharedNames } from "./shared-networks.ts";
import { checkRouteClaims, publishedPortRule } from "./stack-claims.ts";
import {
  checkKeptVolumes,
  checkMemberVolumes,
  checkMount,
  type TaskPlace,
} from "./volume-rules.ts";

/** Every container has these unless it drops them, so adding them back grants nothing. */
const defaultCapabilities =
  /^(?:CAP_)?(?:AUDIT_WRITE|CHOWN|DAC_OVERRIDE|FOWNER|FSETID|KILL|MKNOD|NET_BIND_SERVICE|NET_RAW|SETFCAP|SETGID|SETPCAP|SETUID|SYS_CHROOT)$/i;
/** These limits can give a process priority over the host's. */
const priorityLimits = /^(?:nice|rtprio|rttime)$/i;

/** A handler rejects an ID that does not exist. Dry runs and stack revisions also refer to objects by placeholders. */
function ownReference(table: "config" | "network" | "secret"): FieldRule<string> {
  return (id, place) => {
    const { stack, view } = place;
    const name = readPlaceholderName(table, id);
    const object =
      name === undefined ? view.get(table, id) : view.find(table, { by: "name", name })[0];
    if (object === undefined) return name === undefined ? [] : ownName(name, place);
    return listUserStacks(view, table, object).includes(stack)
      ? []
      : needsAdmin(place, `a ${table} outside stack ${stack}`);
  };
}

/** The manager attaches routed services to the gateway's network, and clients send that attachment back. */
export const networkRule: FieldRule<string> = (id, place) => {
  const shared = findGatewayNetwork(place.view);
  if (id !== shared?.id) return ownReference("network")(id, place);
  if (isIsolatedNetwork(place.view, shared)) return [];
  return problem(
    place,
    "the gateway's network needs the admin role until an administrator runs 'swarmctl gateway enable --isolate'",
  );
};

const attachments = each(
  fields<NetworkAttachmentConfig>({
    target: networkRule,
    aliases: allowed,
    addresses: adminOnly("a fixed address"),
    driverAttachmentOpts: adminOnly("a driver option"),
  }),
);

const privileges = fields<Privileges>({
  credentialSpec: adminOnly("a credential spec"),
  selinuxContext: adminOnly("an SELinux context"),
  seccomp: fields<PrivilegesSeccompOpts>({
    mode: oneOf(["DEFAULT"], "another seccomp mode"),
    profile: adminOnly("a seccomp profile"),
  }),
  apparmor: fields<PrivilegesAppArmorOpts>({ mode: oneOf(["DEFAULT"], "another AppArmor mode") }),
  noNewPrivileges: allowed,
});

const container = fields<ContainerSpec, TaskPlace>({
  image: (image, place) =>
    image === "" && place.isStep
      ? []
      : checkImageUse(image, place.stack, place).flatMap((why) => problem(place, why)),
  labels: labels(containerLabelRules),
  mounts: each(checkMount),
  secrets: each(
    fields<SecretReference>({
      secretId: ownReference("secret"),
      secretName: allowed,
      file: allowed,
    }),
  ),
  configs: each(
    fields<ConfigReference>({
      configId: ownReference("config"),
      configName: allowed,
      file: allowed,
      runtime: (_, place) => needsAdmin(place, "a credential spec"),
    }),
  ),
  privileges,
  capabilityAdd: each((name, place) =>
    defaultCapabilities.test(name) ? [] : needsAdmin(place, `the capability ${name}`),
  ),
  sysctls: adminOnly("a sysctl"),
  isolation: oneOf(["ISOLATION_DEFAULT"], "another isolation"),
  oomScoreAdj: (score, place) => (score < 0 ? needsAdmin(place, "a negative OOM score") : []),
  ulimits: each((limit, place) =>
    priorityLimits.test(limit.name)
      ? needsAdmin(place, `the limit ${limit.name}`)
      : allowed(limit, place),
  ),
  args: allowed,
  capabilityDrop: allowed,
  command: allowed,
  dir: allowed,
  dnsConfig: allowed,
  env: allowed,
  groups: allowed,
  healthcheck: allowed,
  hostname: allowed,
  hosts: allowed,
  init: allowed,
  openStdin: allowed,
  pidsLimit: allowed,
  pullOptions: allowed,
  readOnly: allowed,
  stopGracePeriod: allowed,
  stopSignal: allowed,
  tty: allowed,
  user: allowed,
});

const amounts = fields<Resources>({
  nanoCpus: allowed,
  memoryBytes: allowed,
  generic: adminOnly("a generic resource or device"),
});

const member = fields<TaskSpec, TaskPlace>({
  container,
  attachment: adminOnly("a runtime other than containers"),
  generic: adminOnly("a runtime other than containers"),
  resourceReferences: adminOnly("a resource reference"),
  resources: fields<ResourceRequirements>({
    limits: amounts,
    reservations: amounts,
    swapBytes: allowed,
    memorySwappiness: allowed,
  }),
  // Other drivers and options connect to the host's sockets and read its files.
  logDriver: fields<Driver>({
    name: oneOf(["", "json-file", "local", "none"], "this log driver"),
    options: keysOf(["compress", "max-buffer-size", "max-file", "max-size", "mode", "tag"]),
  }),
  networks: attachments,
  placement: allowed,
  restart: allowed,
  forceUpdate: allowed,
});

const task: FieldRule<TaskSpec, TaskPlace> = (spec, place) => {
  if (!isPod(spec)) return member(spec, place);
  const members = listMembers(spec);
  const fault = findPodProblem(spec);
  if (fault !== undefined) return problem(place, fault);
  const problems = members.flatMap(({ kind, name, parent, spec: own }) => {
    const path = kind === "MAIN" ? place.path : `${name}: ${place.path}`;
    return member(own, { ...place, path, isStep: parent !== "" });
  });
  if (problems.length > 0) return problems;
  // Whatever `listMembers` has left out, in the label or beside it, is still unchecked.
  const { pod } = serviceMarkers;
  if (joinMembers(members).container?.labels[pod] === spec.container?.labels[pod])
    return member(spec, place);
  return needsAdmin(place, `a field of label ${pod} that this manager does not know`);
};

const service = fields<ServiceSpec, TaskPlace>({
  annotations: fields<Annotations, TaskPlace>({
    name: ownName,
    labels: labels(serviceLabelRules),
    indices: adminOnly("an index"),
  }),
  task,
  networks: attachments,
  endpoint: fields<EndpointSpec>({
    mode: allowed,
    ports: each(
      fields<PortConfig>({
        name: allowed,
        protocol: allowed,
        targetPort: allowed,
        publishMode: allowed,
        publishedPort: publishedPortRule,
      }),
    ),
  }),
  replicated: allowed,
  global: allowed,
  replicatedJob: allowed,
  globalJob: allowed,
  update: allowed,
  rollback: allowed,
});

/** Hooks and cron runs get their specs from this one. */
export function checkServiceAccess(
  spec: ServiceSpec | undefined,
  scope: Scope,
  title = "service",
): Problems {
  const problems = checkInStack(title, spec, scope, (checked, place) => [
    ...service(checked, {
      ...place,
      serviceName: checked.annotations.name,
      borrower: { spec: checked },
    }),
    ...checkKeptVolumes(checked.annotations.name, enter(place, "annotations.name")),
    ...checkMemberVolumes(checked, enter(place, "task.container.mounts")),
    ...checkRouteClaims(checked, place),
    ...checkSharedNames(checked, place),
  ]);
  // Managers copy some of a service's labels to its container, which would repeat their refusals.
  return problems.filter((text) => {
    const original = text.replace("task.container.labels[", "annotations.labels[");
    return original === text || !problems.includes(original);
  });
}

/**
 * A deployer may change a service only if the deployer could have created it. Otherwise, a rollback or a new run would
 * start what only an administrator may start.
 */
export function checkStoredService(stored: Service, scope: Scope, isRollback = false): Problems {
  if (!ownsService(scope, stored)) return [describeForeign("service", stored.id)];
  const { previousSpec, spec } = stored;
  const owner = scope.view.get("service", ownerIdOf(spec) ?? "");
  if (owner !== undefined) return checkStoredService(owner, scope);
  const mayReturn = isRollback || isUpdateUnderWay(stored) || isUpdatePaused(stored);
  return [
    ...checkServiceAccess(spec, scope, "the current version of service"),
    ...(mayReturn && previousSpec
      ? checkServiceAccess(previousSpec, scope, "the previous version of service")
      : []),
  ];
}

/** Whether a deployer may act on a task or inside its container. The task may be older than its service's spec. */
export function checkTaskAccess(checked: Task, scope: Scope): Problems {
  const stack = findTaskStack(scope.view, checked);
  if (!ownsStack(scope, stack)) return [describeForeign("task", checked.id)];
  const place = {
    user: scope.user,
    view: scope.view,
    stack,
    path: "task",
    serviceName: checked.serviceAnnotations.name,
    borrower: {
      spec: { annotations: checked.serviceAnnotations, task: checked.spec },
      nodeId: checked.nodeId,
    },
  };
  return task(checked.spec, place).map((text) => `task ${checked.id}: ${text}`);
}

/** Names neither the object nor its stack. */
export function describeForeign(kind: string, id: string): string {
  return `${kind} ${id} is outside the user's stacks`;
}
