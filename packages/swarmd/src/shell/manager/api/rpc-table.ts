// Every RPC of a manager: its verb and resource, where it runs, and its handler. The gRPC binding and `ManagerApi` are
// both built from this table. Requests are decoded messages, with defaults filled in for omitted fields.

import type { RpcName, Services } from "@swarmkit/proto";
import type { ServiceSpec } from "@swarmkit/proto/types";
import { admitted } from "../../../core/control/admission.ts";
import {
  attachContainer,
  attachNetwork,
  detachNetwork,
  reportContainerNames,
} from "../../../core/control/attachments.ts";
import { updateCluster } from "../../../core/control/cluster-update.ts";
import { getCluster, listClusters } from "../../../core/control/clusters.ts";
import type { Need } from "../../../core/control/context.ts";
import { revokeJoinToken } from "../../../core/control/expiring-tokens.ts";
import {
  createExtension,
  getExtension,
  removeExtension,
} from "../../../core/control/extensions.ts";
import { maskOutput } from "../../../core/control/mask-output.ts";
import {
  createNetwork,
  getNetwork,
  listNetworks,
  removeNetwork,
} from "../../../core/control/networks.ts";
import { removeNode } from "../../../core/control/node-removal.ts";
import { getNode, listNodes, updateNode } from "../../../core/control/nodes.ts";
import { toDebugTemplate } from "../../../core/control/one-off-spec.ts";
import { debugTask, endOneOff, renewOneOff, runOneOff } from "../../../core/control/one-offs.ts";
import { rebalance } from "../../../core/control/rebalance.ts";
import {
  pauseUpdate,
  promoteUpdate,
  restoreService,
  resumeUpdate,
  runJob,
  stageService,
} from "../../../core/control/releases.ts";
import {
  createResource,
  getResource,
  listResources,
  removeResource,
  updateResource,
} from "../../../core/control/resources.ts";
import {
  createConfig,
  createSecret,
  getConfig,
  getSecret,
  listConfigs,
  listSecrets,
  removeConfig,
  removeSecret,
  updateConfig,
  updateSecret,
} from "../../../core/control/secrets-and-configs.ts";
import { listServiceStatuses } from "../../../core/control/service-statuses.ts";
import {
  createService,
  getService,
  listServices,
  removeService,
  updateService,
} from "../../../core/control/services.ts";
import { getTask, listTasks, removeTask } from "../../../core/control/tasks.ts";
import {
  createVolume,
  getVolume,
  listVolumes,
  removeVolume,
  updateVolume,
} from "../../../core/control/volumes.ts";
import { applyChanges } from "../../../core/deployments/apply-changes.ts";
import { getStackState } from "../../../core/deployments/stack-state.ts";
import { announceShutdown } from "../../../core/dispatcher/announce-shutdown.ts";
import { judgeLeftovers } from "../../../core/dispatcher/leftovers.ts";
import { reportCopies } from "../../../core/local-data/copy-reports.ts";
import { serveLocalData } from "../../../core/local-data/requests.ts";
import { authorOf } from "../../../core/model/author.ts";
import {
  listNodeGroups,
  removeNodeGroup,
  scaleNodeGroup,
} from "../../../core/node-groups/requests.ts";
import { listReceivers, removeReceiver } from "../../../core/notify/receivers.ts";
import { planOffboarding } from "../../../core/offboarding/offboard.ts";
import { logOut } from "../../../core/users/login.ts";
import {
  addLoginRule,
  listLoginRules,
  removeLoginRule,
  updateLoginRule,
} from "../../../core/users/login-rules.ts";
import {
  addUser,
  addUserKey,
  listUsers,
  revokeUser,
  updateUser,
  whoAmI,
} from "../../../core/users/users.ts";
import { unwrap } from "../../base/refusal-error.ts";
import { backupRpcs } from "./backup-rpcs.ts";
import { gzip } from "./gzip.ts";
import { imageRpcs } from "./image-rpcs.ts";
import { projectRpcs } from "./project-rpcs.ts";
import { inTransaction, inView, onAnyManager, onLeader, type Row } from "./rpc.ts";

/** Raft and health checks belong to a listener, and `LocalNode` is served without a manager. */
export type TableRpc = Exclude<
  RpcName,
  keyof (Services["Health"] & Services["LocalNode"] & Services["Raft"] & Services["RaftLink"])
>;

export type RpcTable = { readonly [Name in TableRpc]: Row<Name> };

export const rpcTable: RpcTable = {
  // The swarm and its nodes.
  GetCluster: inView("read", "cluster", getCluster),
  ListClusters: inView("read", "cluster", listClusters),
  UpdateCluster: inTransaction("update", "cluster", updateCluster, (request) => ({
    kind: "root",
    request,
  })),
  GetUnlockKey: onLeader("reveal", "unlock-key", ({ ca }) => ca.getUnlockKey().then(unwrap)),
  CreateJoinToken: onLeader("create", "join-token", ({ ca }, request, { caller }) =>
    ca.createToken(request, caller).then(unwrap),
  ),
  ListJoinTokens: onLeader("read", "join-token", ({ ca }) => ca.listTokens().then(unwrap)),
  RevokeJoinToken: inTransaction("delete", "join-token", revokeJoinToken),
  SaveSnapshot: onLeader("reveal", "cluster", ({ backups }) => backups.save()),
  ListManagers: onAnyManager("identify", "node", ({ discovery }) => discovery.listManagers()),
  ListRootCertificates: onAnyManager("login", "cluster", ({ discovery }) =>
    discovery.listRootCertificates(),
  ),
  GetNode: inView("read", "node", getNode),
  ListNodes: inView("read", "node", listNodes),
  UpdateNode: inTransaction("update", "node", admitted("UpdateNode", updateNode), (request) => ({
    kind: "change",
    change: { updateNode: request },
  })),
  RemoveNode: inTransaction("delete", "node", admitted("RemoveNode", removeNode)),

  // Services and tasks.
  GetService: inView("read", "service", getService),
  ListServices: inView("read", "service", listServices),
  ListServiceStatuses: inView("read", "service", listServiceStatuses),
  ListServicesInPages: onLeader("read", "service", ({ lists }, request) =>
    lists.listServices(request),
  ),
  CreateService: inTransaction(
    "create",
    "service",
    admitted("CreateService", createService),
    (request) => ({ kind: "change", change: { createService: request } }),
  ),
  UpdateService: inTransaction(
    "update",
    "service",
    admitted("UpdateService", updateService),
    (request) => ({ kind: "change", change: { updateService: request } }),
  ),
  RestoreService: inTransaction(
    "update",
    "service",
    admitted("RestoreService", restoreService),
    (request) => ({ kind: "change", change: { restoreService: request } }),
  ),
  StageService: inTransaction(
    "update",
    "service",
    admitted("StageService", stageService),
    (request) => ({ kind: "change", change: { stageService: request } }),
  ),
  PauseUpdate: inTransaction("update", "service", pauseUpdate),
  ResumeUpdate: inTransaction("update", "service", admitted("ResumeUpdate", resumeUpdate)),
  PromoteUpdate: inTransaction("update", "service", admitted("PromoteUpdate", promoteUpdate)),
  RunJob: inTransaction("update", "service", runJob),
  Rebalance: inTransaction("update", "service", rebalance),
  RemoveService: inTransaction("delete", "service", admitted("RemoveService", removeService)),
  GetTask: inView("read", "task", getTask),
  ListTasks: inView("read", "task", listTasks),
  ListTasksInPages: onLeader("read", "task", ({ lists }, request) => lists.listTasks(request)),
  CountTasks: onLeader("read", "task", ({ lists }) => lists.countTasks().then(unwrap)),
  RemoveTask: inTransaction("delete", "task", removeTask),
  RunOneOff: inTransaction("exec", "service", runOneOff),
  DebugTask: inTransaction("exec", "task", debugTask, (request) =>
    needSignatures({ spec: toDebugTemplate(request) }),
  ),
  RenewOneOff: inTransaction("exec", "service", renewOneOff),
  EndOneOff: inTransaction("exec", "service", endOneOff),
  ApplyChanges: inTransaction(
    "update",
    "service",
    (request, tx, context) => applyChanges(request, tx, context, gzip),
    (request) => ({ kind: "steps", request }),
  ),
  GetStackState: inView("read", "service", (...given) => getStackState(...given, gzip)),
  // A dry run changes nothing, but its errors are those of a change.
  CheckChanges: onLeader("update", "service", ({ control }, request, { caller }) =>
    control.checkChanges(request, caller.principal).then(unwrap),
  ),
  PlanChanges: onLeader("update", "service", ({ plans }, request, { caller, signal }) =>
    plans.plan(request, signal, caller.principal).then(unwrap),
  ),
  AnnounceChanges: onLeader("update", "service", ({ control, pullAhead }, request, { caller }) =>
    pullAhead.announce(request, control, caller.principal).then(unwrap),
  ),

  ...projectRpcs,

  // Networks and the gateway.
  GetNetwork: inView("read", "network", getNetwork),
  ListNetworks: inView("read", "network", listNetworks),
  CreateNetwork: inTransaction("create", "network", admitted("CreateNetwork", createNetwork)),
  RemoveNetwork: inTransaction("delete", "network", removeNetwork),
  AttachContainer: inTransaction("update", "network", attachContainer),
  GetGateway: onLeader("read", "gateway", ({ gateway }) => gateway.get()),
  ConfigureAcme: onLeader("update", "gateway", ({ gateway }, request, { caller }) =>
    gateway.configureAcme(request, authorOf(caller.principal)),
  ),
  ConfigureAcmeDns: onLeader(
    "update",
    "gateway",
    ({ dnsProviders, gateway }, request, { caller }) =>
      gateway.configureDns(request, dnsProviders, authorOf(caller.principal)),
  ),
  AddCertificate: onLeader("create", "gateway", ({ gateway }, request, { caller }) =>
    gateway.addCertificate(request, authorOf(caller.principal)),
  ),
  RenewCertificate: onLeader("update", "gateway", ({ gateway }, request, { caller }) =>
    gateway.renewCertificate(request, authorOf(caller.principal)),
  ),
  RemoveCertificate: onLeader("delete", "gateway", ({ gateway }, request, { caller }) =>
    gateway.removeCertificate(request, authorOf(caller.principal)),
  ),

  // Secrets, configs, volumes and records.
  GetSecret: inView("read", "secret", getSecret),
  ListSecrets: inView("read", "secret", listSecrets),
  CreateSecret: inTransaction(
    "create",
    "secret",
    createSecret,
    ({ spec }) => spec?.driver && { kind: "driver", driver: spec.driver },
  ),
  UpdateSecret: inTransaction("update", "secret", updateSecret),
  RemoveSecret: inTransaction("delete", "secret", removeSecret),
  MaskOutput: inView("reveal", "secret", maskOutput),
  GetConfig: inView("read", "config", getConfig),
  ListConfigs: inView("read", "config", listConfigs),
  CreateConfig: inTransaction("create", "config", createConfig),
  UpdateConfig: inTransaction("update", "config", updateConfig),
  RemoveConfig: inTransaction("delete", "config", removeConfig),
  GetVolume: inView("read", "volume", getVolume),
  ListVolumes: inView("read", "volume", listVolumes),
  CreateVolume: inTransaction("create", "volume", createVolume),
  UpdateVolume: inTransaction("update", "volume", updateVolume),
  RemoveVolume: inTransaction("delete", "volume", removeVolume),
  GetExtension: inView("read", "record", getExtension),
  CreateExtension: inTransaction("create", "record", createExtension),
  RemoveExtension: inTransaction("delete", "record", removeExtension),
  GetResource: inView("read", "record", getResource),
  ListResources: inView("read", "record", listResources),
  CreateResource: inTransaction("create", "record", createResource),
  UpdateResource: inTransaction("update", "record", updateResource),
  RemoveResource: inTransaction("delete", "record", removeResource),

  ...imageRpcs,

  // Local data.
  MoveTask: inTransaction("update", "volume", serveLocalData("MoveTask")),
  CancelMove: inTransaction("update", "volume", serveLocalData("CancelMove")),
  ClearMoves: inTransaction("update", "volume", serveLocalData("ClearMoves")),
  ChooseCopy: inTransaction("update", "volume", serveLocalData("ChooseCopy")),
  LeaseCopy: inTransaction("update", "volume", serveLocalData("LeaseCopy")),
  RenewCopyLease: inTransaction("update", "volume", serveLocalData("RenewCopyLease")),
  ReleaseCopy: inTransaction("update", "volume", serveLocalData("ReleaseCopy")),

  ...backupRpcs,

  // Node groups.
  CreateNodeGroup: onLeader("create", "node-group", ({ nodeGroups }, request, { caller, signal }) =>
    nodeGroups.create(request, authorOf(caller.principal), signal).then(unwrap),
  ),
  ScaleNodeGroup: inTransaction("update", "node-group", scaleNodeGroup),
  ListNodeGroups: inView("read", "node-group", listNodeGroups),
  RemoveNodeGroup: inTransaction("delete", "node-group", removeNodeGroup),

  // Problems and notifications.
  ListProblems: onLeader("read", "cluster", ({ problems }, _, { caller }) =>
    problems.list(caller.principal),
  ),
  AddReceiver: onLeader("create", "receiver", ({ notify }, request, { caller }) =>
    notify.add(request, caller.principal),
  ),
  ListReceivers: inView("read", "receiver", listReceivers),
  RemoveReceiver: inTransaction("delete", "receiver", removeReceiver),
  TestReceiver: onLeader("update", "receiver", ({ notify }, { name }, { signal }) =>
    notify.test(name, signal),
  ),

  // Users and logins.
  AddUser: onLeader("create", "user", ({ users }, request, call) =>
    users.write(admitted("AddUser", addUser), request, call),
  ),
  UpdateUser: onLeader("update", "user", ({ users }, request, call) =>
    users.write(admitted("UpdateUser", updateUser), request, call),
  ),
  AddUserKey: onLeader("update", "user", ({ users }, request, call) =>
    users.write(addUserKey, request, call),
  ),
  ListUsers: onLeader("read", "user", ({ users }, request, call) =>
    users.read(listUsers, request, call),
  ),
  RevokeUser: onLeader("delete", "user", ({ users }, request, call) =>
    users.write(revokeUser, request, call),
  ),
  PlanOffboarding: onLeader("read", "user", ({ users }, request, call) =>
    users.read(planOffboarding, request, call),
  ),
  OffboardUser: onLeader("delete", "user", ({ users }, request, call) =>
    users.offboard(request, call),
  ),
  WhoAmI: onLeader("identify", "user", ({ users }, request, call) =>
    users.read(whoAmI, request, call),
  ),
  AddLoginRule: onLeader("create", "user", ({ users }, request, call) =>
    users.writeRule(admitted("AddLoginRule", addLoginRule), request, call),
  ),
  UpdateLoginRule: onLeader("update", "user", ({ users }, request, call) =>
    users.writeRule(admitted("UpdateLoginRule", updateLoginRule), request, call),
  ),
  ListLoginRules: onLeader("read", "user", ({ users }, request, call) =>
    users.read(listLoginRules, request, call),
  ),
  RemoveLoginRule: onLeader("delete", "user", ({ users }, request, call) =>
    users.write(removeLoginRule, request, call),
  ),
  CreateLoginLink: onLeader("identify", "user", ({ users }, request, call) =>
    users.createLink(request, call),
  ),
  Login: onLeader("login", "user", ({ users }, request, call) => users.login(request, call)),
  Logout: onLeader("identify", "user", ({ users }, request, call) =>
    users.write(logOut, request, call),
  ),

  // Events, logs, usage and engines.
  Watch: onAnyManager("read", "event", ({ watches }, request, { signal }) =>
    watches.watch(request, signal),
  ),
  ListEvents: onAnyManager("read", "event", ({ events }, request) => events.list(request)),
  ListAudit: onAnyManager("read", "audit", ({ listAudit }, request) => listAudit(request)),
  SubscribeLogs: onLeader("read", "log", ({ logs }, request, { signal }) =>
    logs.subscribe(request, signal),
  ),
  SearchLogs: onLeader("read", "log", ({ logSearch }, request, call) =>
    logSearch.search(request, call),
  ),
  GetUsage: onLeader("read", "usage", ({ usage }, request) => usage.get(request)),
  // The manager that knows the client logs the request, and then calls RequestExchange.
  CallEngine: onAnyManager("exec", "engine", ({ engines }, requests, call) =>
    engines.serve(requests, call),
  ),

  // Nodes: joining and certificates.
  GetRootCACertificate: onLeader("participate", "cluster", ({ ca }) =>
    unwrap(ca.getRootCertificate()),
  ),
  IssueNodeCertificate: onLeader("participate", "node", ({ ca }, request, { caller }) =>
    ca.issue(request, caller).then(unwrap),
  ),
  NodeCertificateStatus: onLeader("participate", "node", ({ ca }, request, { signal }) =>
    ca.getStatus(request, signal).then(unwrap),
  ),
  Apply: onLeader("participate", "node", ({ admission }, request, { caller }) =>
    admission.apply(request, caller).then(unwrap),
  ),
  RenewExpired: onLeader("participate", "node", ({ admission }, request) =>
    admission.renewExpired(request).then(unwrap),
  ),
  Join: onLeader("participate", "cluster", ({ members }, request, { caller }) =>
    members.join(request, caller).then(unwrap),
  ),
  Leave: onLeader("participate", "cluster", ({ members }, request) =>
    members.leave(request).then(unwrap),
  ),

  // Nodes: sessions and reports.
  Session: onLeader("participate", "node", ({ dispatcher }, request, { caller, signal }, send) =>
    dispatcher.session(request, { caller, signal, send }),
  ),
  Heartbeat: onLeader(
    "participate",
    "node",
    ({ dispatcher }, request, { caller }) => unwrap(dispatcher.heartbeat(request, caller)),
    { isSynchronous: true },
  ),
  Assignments: onLeader(
    "participate",
    "task",
    ({ dispatcher }, request, { caller, signal }, send) =>
      dispatcher.assignments(request, { caller, signal, send }),
  ),
  Tasks: onLeader("participate", "task", ({ dispatcher }, request, { caller, signal }, send) =>
    dispatcher.tasks(request, { caller, signal, send }),
  ),
  UpdateTaskStatus: onLeader("participate", "task", ({ dispatcher }, request, { caller }) =>
    unwrap(dispatcher.updateTaskStatus(request, caller)),
  ),
  UpdateVolumeStatus: onLeader("participate", "volume", ({ dispatcher }, request, { caller }) =>
    unwrap(dispatcher.updateVolumeStatus(request, caller)),
  ),
  ReportCopies: inTransaction("participate", "volume", (request, tx, { nodeId }) =>
    reportCopies(request, tx, nodeId),
  ),
  AnnounceShutdown: inTransaction("participate", "node", ({ reason }, tx, { nodeId }) =>
    announceShutdown(tx, nodeId, reason),
  ),
  RenewLeases: onLeader("participate", "task", ({ leases }, request, { caller }) =>
    leases.renew(request, caller.nodeId).then(unwrap),
  ),
  JudgeLeftovers: inView("participate", "task", judgeLeftovers),

  // Nodes: networks.
  AttachNetwork: inTransaction("participate", "network", attachNetwork),
  DetachNetwork: inTransaction("participate", "network", (request, tx, { nodeId }) =>
    detachNetwork(request, tx, nodeId),
  ),
  ReportContainerNames: inTransaction("participate", "network", (request, tx, { nodeId }) =>
    reportContainerNames(request, tx, nodeId),
  ),
  FollowEndpoints: onAnyManager(
    "participate",
    "network",
    ({ endpoints }, request, { caller, signal }) =>
      endpoints.follow(caller.nodeId, request, signal),
  ),
  FollowGateway: onAnyManager(
    "participate",
    "gateway",
    ({ gatewayStreams }, request, { caller, signal }) =>
      gatewayStreams.follow(caller.nodeId, request, signal),
  ),
  ReportDrained: onLeader("participate", "task", ({ drains }, request, { caller }) => {
    drains.report(caller.nodeId, request);
    return {};
  }),
  AwaitDrained: onLeader("participate", "task", ({ drains }, request, { caller }) =>
    drains.wait(caller.nodeId, request).then(() => ({})),
  ),

  // Nodes: images, logs and engines.
  FetchBlob: onAnyManager("participate", "image", ({ blobs }, request, { caller }) =>
    blobs.fetch(request, caller),
  ),
  JudgeImages: onLeader("participate", "image", ({ blobs }, request) => blobs.judgeImages(request)),
  ReplicateBlobs: onAnyManager("participate", "image", ({ blobs }, request) =>
    blobs.replicate(request),
  ),
  ListenSubscriptions: onLeader("participate", "log", ({ logs }, _, { caller, signal }, send) =>
    logs.listen(caller.nodeId, signal, send),
  ),
  PublishLogs: onLeader("participate", "log", ({ logs }, messages, { caller }) =>
    logs.publish(caller.nodeId, messages).then(() => ({})),
  ),
  RequestExchange: onLeader("participate", "engine", ({ exchanges }, requests, { signal }) =>
    exchanges.request(requests, signal),
  ),
  ListenExchanges: onLeader("participate", "engine", ({ exchanges }, _, { caller, signal }, send) =>
    exchanges.listen(caller.nodeId, signal, send),
  ),
  AnswerExchange: onLeader("participate", "engine", ({ exchanges }, answers, call, send) =>
    exchanges.answer(call.caller.nodeId, answers, call, send),
  ),
};

function needSignatures(request: {
  readonly spec?: ServiceSpec | undefined;
  readonly serviceId?: string;
}): Need | undefined {
  const { spec, serviceId = "" } = request;
  return spec && { kind: "signatures", spec, serviceId };
}
