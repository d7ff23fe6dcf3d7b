// Every name in the project's label namespace, apart from the policies that users set (`policies/`). SwarmKit's
// protocol has no fields for these facts and Go managers drop unknown fields, but every manager preserves labels.

export const labelPrefix = "swarmkit.ts.";

export type Labels = Readonly<Record<string, string>>;

/** Ignores inherited properties such as `constructor`, because users choose the keys. */
export function readLabel(labels: Labels | undefined, key: string): string | undefined {
  const value = labels?.[key];
  return typeof value === "string" ? value : undefined;
}

/** Most objects have none, and this check is much cheaper than looking up every policy. */
export function hasProjectLabel(labels: Labels): boolean {
  return Object.keys(labels).some((key) => key.startsWith(labelPrefix));
}

/** Engine labels that a node reports about itself. A name that ends with a dot is followed by a key. */
export const reportedLabels = {
  /** Added by the leader when the node announces a clean shutdown. */
  shutDown: "swarmkit.ts.shut-down",
  /** Why swarmd is stopping: `restart` or `shutdown`. */
  stopping: "swarmkit.ts.stopping",
  /** The IDs of the tasks that swarmd has found ended at its start, separated by commas, until they are shut down. */
  endedTasks: "swarmkit.ts.ended-tasks",
  version: "swarmkit.ts.version",
  features: "swarmkit.ts.features",
  feature: "swarmkit.ts.feature.",
  standalone: "swarmkit.ts.standalone",
  /** Only the process executor reports it. */
  executor: "swarmkit.ts.executor",
  pressure: "swarmkit.ts.pressure",
  /** The resource limits that the engine accepts and then discards, separated by commas. */
  discardedLimits: "swarmkit.ts.discarded-limits",
  /** "true" while Docker Engine does not respond. The rest of the description is then the last known one. */
  engineDown: "swarmkit.ts.engine-down",
  /** Followed by the kind of a fault that makes the node unfit. */
  fault: "swarmkit.ts.fault.",
  meshCallers: "swarmkit.ts.mesh-callers",
  networks: "swarmkit.ts.networks",
  advertiseAddress: "swarmkit.ts.advertise-addr",
  dataPathAddress: "swarmkit.ts.data-path-addr",
  hostAddresses: "swarmkit.ts.host-addrs",
  /** Followed by the name of a config-only network. The value is its IPAM plugin, or empty. */
  configNetwork: "swarmkit.ts.config-network.",
  hostSubnets: "swarmkit.ts.host-subnets",
  tunnelKey: "swarmkit.ts.tunnel-key",
  networkProblem: "swarmkit.ts.network-problem.",
  path: "swarmkit.ts.path.",
  pathNetwork: "swarmkit.ts.path-network.",
  takenPort: "swarmkit.ts.taken-port.",
  listenUsers: "swarmkit.ts.listen-users",
  floatingIp: "swarmkit.ts.floating-ip-report",
} as const;

/** An item of the label `discardedLimits`. */
export type Limit = "cpu" | "memory" | "pids" | "swap" | "swappiness";

/** Service labels that swarmctl, the Docker API and the leader write for their own use. */
export const serviceMarkers = {
  restartDependents: "swarmkit.ts.restart-dependents",
  run: "swarmkit.ts.run",
  runOnce: "swarmkit.ts.run-once",
  /** Also on the gateway's network and containers. */
  gateway: "swarmkit.ts.gateway",
  /** The ID of the service for which the leader has created this job, as a cron run or a pre-deploy hook. */
  runOf: "swarmkit.ts.run-of",
  /** On a job that has `runOf`: the slot whose identity it takes. A global service has slot 0. */
  standsIn: "swarmkit.ts.stands-in",
  /** On the job of `service run` or `task debug`, which also has `runOf`. */
  oneOff: "swarmkit.ts.one-off",
  /** The ID of the task whose namespaces the job of `task debug` joins, followed by `/NAME` for a sidecar. */
  debugs: "swarmkit.ts.debugs",
  /** Makes the managers of earlier releases reject a pod. The container label of this name describes its members. */
  pod: "swarmkit.ts.pod",
  /** On a stopped service: the replica count that it had, or 0 if it has none. */
  stopped: "swarmkit.ts.stopped",
  /** The settings of the update and rollback configs that have their zero value only because the user has stated none. */
  unstated: "swarmkit.ts.unstated",
} as const;

/** Node labels that swarmctl and the leader write. */
export const nodeMarkers = {
  /** Applies to a single request. */
  forceDemotion: "swarmkit.ts.force-demotion",
  nodeGroup: "swarmkit.ts.node-group",
  machine: "swarmkit.ts.machine",
  /** Keeps a node group from deleting the node's machine. The value says why. Users can set it too. */
  keep: "swarmkit.ts.keep",
} as const;

/** Labels that the leader writes on a task. Engines copy them to its container. */
export const taskMarkers = {
  containerAttachment: "swarmkit.ts.container-attachment",
  move: "swarmkit.ts.move",
  moveTarget: "swarmkit.ts.move-target",
  /** On a cluster member, the ID of the drained node that it is leaving. */
  drainedFrom: "swarmkit.ts.drained-from",
  awaitsVolumes: "swarmkit.ts.awaits-volumes",
  /** The node must keep the task's anonymous volumes for its slot. The value is the service's mount roles. */
  keepsVolumes: "swarmkit.ts.keeps-volumes",
  /** On a pre-deploy hook, the replica whose volumes it keeps, as `SERVICE.SLOT`. A global service has slot 0. */
  keepsVolumesFor: "swarmkit.ts.keeps-volumes-for",
  dataLeftOn: "swarmkit.ts.data-left-on",
  /** The volume or host path whose first files are on another node. The task must stop, which may write files here too. */
  recalledBy: "swarmkit.ts.recalled-by",
  volumeClaims: "swarmkit.ts.volume-claims",
  /** Only in assignments: by host path, the identity of the directory in which the slot has had files, as JSON. */
  directoryClaims: "swarmkit.ts.directory-claims",
  /** Only in assignments to a task with protected data: the claims that no other directory meets, even if it has files. */
  strictDirectoryClaims: "swarmkit.ts.strict-directory-claims",
  /** Only in assignments to a task with protected data: by host path, the mount point of a directory that has had no files, or its `//SERVER/PATH`, as JSON. */
  mountClaims: "swarmkit.ts.mount-claims",
  /** Only in assignments: the node's directories that deployers can write to, or once could, as JSON. */
  lentDirectories: "swarmkit.ts.lent-directories",
  /** The task was shut down while its node was down, so the node has not been told yet. */
  lost: "swarmkit.ts.lost",
  /** The ID of the node on which the slot's last running task ended without being told to. */
  failedOn: "swarmkit.ts.failed-on",
  /** The start period for the task's health checks that have none. */
  startPeriod: "swarmkit.ts.start-period-ms",
  /** How long the task may go on starting once a check with that start period has failed. */
  overtime: "swarmkit.ts.overtime-ms",
  /** What the task must show before it counts as running, as JSON. */
  proof: "swarmkit.ts.proof",
  /** The hostname of the task's replica, if the spec states none. */
  hostname: "swarmkit.ts.hostname",
  /** On a task that has its replica's addresses: `active`, or `standby` while another task may use them. */
  keptAddresses: "swarmkit.ts.kept-addresses",
  /** On the task of a cluster's member: the name under which its peers find it. */
  member: "swarmkit.ts.cluster-member",
  /** Only in assignments to a stand-in: the replica that its templates describe, as JSON. */
  owner: "swarmkit.ts.owner",
  crashes: "swarmkit.ts.crashes",
  backOff: "swarmkit.ts.back-off-ms",
} as const;

/** Labels that the leader writes on a service's volume mounts. Engines copy them to the volume. */
export const mountMarkers = {
  /** On an anonymous volume that stays with its replica: `spec` if the user's spec has it, or else `image`. */
  anonymous: "swarmkit.ts.anonymous",
  /** The source of the anonymous volume whose files a named volume gets before its first use. */
  takesOver: "swarmkit.ts.takes-over",
  /** On the volume of a cluster's member: the name that the user has written, which is the start of its own. */
  memberOf: "swarmkit.ts.member-of",
} as const;

/** Labels, options and attributes of other objects. */
export const otherMarkers = {
  content: "swarmkit.ts.content",
  allocated: "swarmkit.ts.allocated",
  /** On a standalone container's endpoint on a LAN network: `NODE/TASK`, the IDs under which its address is reserved. */
  attachment: "swarmkit.ts.attachment",
  clientConnections: "swarmkit.ts.client-connections",
  /** On a stack's container: the name that Compose would give it, if that is not `STACK-SERVICE-1`. */
  composeName: "swarmkit.ts.compose-name",
  /** On a task's container: by path, the volumes that get the image's files only at its start, as JSON. */
  deferredCopyUp: "swarmkit.ts.deferred-copy-up",
  /** On a stack's network: the addresses that its services requested when it was created, separated by commas. */
  fixedAddresses: "swarmkit.ts.fixed-addresses",
  /** On the container of a sidecar or an init step: its name. The main container lacks it. */
  member: "swarmkit.ts.member",
  /** On the main container of a pod: its name, under which its log is archived even if the task is gone. */
  mainMember: "swarmkit.ts.main-member",
  missingOutput: "swarmkit.ts.missing-output",
  networkId: "swarmkit.ts.network-id",
  /** On a container that holds a name of a Compose project. The value is the stack. */
  reservedBy: "swarmkit.ts.reserved-by",
  series: "swarmkit.ts.series",
  /** On a volume that keeps displaced data. */
  oldCopy: "swarmkit.ts.old-copy",
  seriesNumber: "swarmkit.ts.series-number",
  signatures: "swarmkit.ts.signatures",
  stagingFor: "swarmkit.ts.staging-for",
  /** On the sleeping containers that keep volumes from the engine's prune or reserve names, and on their images. */
  volumeKeeper: "swarmkit.ts.volume-keeper",
} as const;

/** The kinds of store resources in which state is kept. */
export const resourceKinds = {
  deployment: "swarmkit.ts.deployment",
  ownership: "swarmkit.ts.ownership",
  container: "swarmkit.ts.container",
  volumeLocation: "swarmkit.ts.volume-location",
  copyLease: "swarmkit.ts.copy-lease",
  unmounted: "swarmkit.ts.unmounted",
  volumeCopy: "swarmkit.ts.volume-copy",
  slot: "swarmkit.ts.slot",
  identity: "swarmkit.ts.identity",
  slotLease: "swarmkit.ts.slot-lease",
  directory: "swarmkit.ts.directory",
  pathSurvey: "swarmkit.ts.path-survey",
  laterImage: "swarmkit.ts.later-image",
  lostHistory: "swarmkit.ts.lost-history",
  stackHome: "swarmkit.ts.stack-home",
  nodeGroup: "swarmkit.ts.node-group",
  machine: "swarmkit.ts.machine",
  move: "swarmkit.ts.move",
  drain: "swarmkit.ts.drain",
  autoscale: "swarmkit.ts.autoscale",
  backup: "swarmkit.ts.backup",
  backupCheck: "swarmkit.ts.backup-check",
  backupLineage: "swarmkit.ts.backup-lineage",
  backupPin: "swarmkit.ts.backup-pin",
  backupRepository: "swarmkit.ts.backup-repository",
  backupStatus: "swarmkit.ts.backup-status",
  backupVerification: "swarmkit.ts.backup-verification",
  restore: "swarmkit.ts.restore",
  recovery: "swarmkit.ts.recovery",
  image: "swarmkit.ts.image",
  imageTag: "swarmkit.ts.image-tag",
  barredImages: "swarmkit.ts.barred-images",
  imageWatch: "swarmkit.ts.image-watch",
  registryLimit: "swarmkit.ts.registry-limit",
  acme: "swarmkit.ts.acme",
  certificate: "swarmkit.ts.certificate",
  cron: "swarmkit.ts.cron",
  run: "swarmkit.ts.run",
  hold: "swarmkit.ts.hold",
  lease: "swarmkit.ts.lease",
  rebalance: "swarmkit.ts.rebalance",
  revision: "swarmkit.ts.revision",
  revisionMessage: "swarmkit.ts.revision-message",
  stackRevision: "swarmkit.ts.stack-revision",
  joinToken: "swarmkit.ts.join-token",
  retiredRoot: "swarmkit.ts.retired-root",
  user: "swarmkit.ts.user",
  userKey: "swarmkit.ts.user-key",
  loginRule: "swarmkit.ts.login-rule",
  offboarding: "swarmkit.ts.offboarding",
  receiver: "swarmkit.ts.receiver",
  openProblem: "swarmkit.ts.open-problem",
  notification: "swarmkit.ts.notification",
  warning: "swarmkit.ts.warning",
} as const;
