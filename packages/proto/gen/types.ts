// Generated from packages/proto/proto by scripts/generate.ts. Do not edit: change the .proto
// files, then run `pnpm generate`.

/** A message whose fields are optional at every depth. `create` fills in the defaults. */
export type DeepPartial<T> = T extends Uint8Array
  ? T
  : T extends readonly (infer Item)[]
    ? readonly DeepPartial<Item>[]
    : T extends object
      ? { readonly [Key in keyof T]?: DeepPartial<T[Key]> | undefined }
      : T;

/**
 * Properties common to all messages.
 *
 * Enums are unions of their value names. If a peer sends a number that this version does not know, the
 * property holds `#` and the number, and encoding writes it back.
 */
export interface Message {
  /** The raw tag and value of each unknown field. Encoding appends them after the known fields. */
  readonly $unknown?: readonly Uint8Array[] | undefined;
  /**
   * Exact decimal values, by property name, of 64-bit integers that a number cannot represent. The property
   * holds the nearest number. Encoding writes the exact value unless the property was changed.
   */
  readonly $exact?: Readonly<Record<string, string>> | undefined;
}

/** The action to apply. REMOVE requires only the object's ID. */
export type AssignmentChangeAssignmentAction =
  | "UPDATE"
  | "REMOVE";

/** Whether the message is a complete set or an incremental update. */
export type AssignmentsMessageType =
  | "COMPLETE"
  | "INCREMENTAL";

/** The stage of a certificate's life. */
export type CertificateState =
  | "PENDING"
  | "VALID"
  | "EXPIRING"
  | "EXPIRED";

/** The isolation mode of a Windows container. */
export type ContainerSpecIsolation =
  | "ISOLATION_DEFAULT"
  | "ISOLATION_PROCESS"
  | "ISOLATION_HYPERV";

/** The RPC group. Unused groups are omitted. */
export type CsiControllerServiceCapabilityRPCType =
  | "UNKNOWN"
  | "CREATE_DELETE_VOLUME"
  | "PUBLISH_UNPUBLISH_VOLUME";

/** The RPC group. Unused groups are omitted. */
export type CsiNodeServiceCapabilityRPCType =
  | "UNKNOWN"
  | "STAGE_UNSTAGE_VOLUME";

/** The service type. */
export type CsiPluginCapabilityServiceType =
  | "UNKNOWN"
  | "CONTROLLER_SERVICE"
  | "VOLUME_ACCESSIBILITY_CONSTRAINTS";

/** The allowed combinations of nodes and writers. */
export type CsiVolumeCapabilityAccessModeMode =
  | "UNKNOWN"
  | "SINGLE_NODE_WRITER"
  | "SINGLE_NODE_READER_ONLY"
  | "MULTI_NODE_READER_ONLY"
  | "MULTI_NODE_SINGLE_WRITER"
  | "MULTI_NODE_MULTI_WRITER";

/** What has happened. */
export type DeploymentReportEvent =
  | "RENEW"
  | "BEGIN"
  | "PROGRESS"
  | "END"
  | "FAIL"
  | "ABANDON";

/** The encryption algorithm that the key is used with. */
export type EncryptionKeyAlgorithm =
  | "AES_128_GCM";

/** Whether the service name resolves to a virtual IP (VIP) or to the task IPs (DNS round robin). */
export type EndpointSpecResolutionMode =
  | "VIP"
  | "DNSRR";

/** The load balancing state of an endpoint. */
export type EndpointState =
  | "REACHABLE"
  | "ACTIVE"
  | "DRAINING";

/** Why a node could not complete a request. */
export type EngineRefusalReason =
  | "ENGINE_AWAY"
  | "NOT_LET_THROUGH"
  | "NODE_BUSY";

/** The protocol that the external CA uses. */
export type ExternalCACAProtocol =
  | "CFSSL";

/** Whether a service is accepting requests. */
export type HealthCheckResponseServingStatus =
  | "UNKNOWN"
  | "SERVING"
  | "NOT_SERVING";

/** The IP address family. Each value equals the IP version number. */
export type IPAMConfigAddressFamily =
  | "UNKNOWN"
  | "IPV4"
  | "IPV6";

/** The states of certificate issuance. */
export type IssuanceStatusState =
  | "UNKNOWN"
  | "RENEW"
  | "PENDING"
  | "ISSUED"
  | "FAILED"
  | "ROTATE";

/** Whether anything is certainly missing. */
export type LogGapKind =
  | "UNREADABLE"
  | "UNANSWERED"
  | "NOT_RETAINED";

/** The output stream of a task: stdout or stderr. */
export type LogStream =
  | "LOG_STREAM_UNKNOWN"
  | "LOG_STREAM_STDOUT"
  | "LOG_STREAM_STDERR";

/** The algorithm with which the data is encrypted, if any. */
export type MaybeEncryptedRecordAlgorithm =
  | "NONE"
  | "SECRETBOX_SALSA20_POLY1305"
  | "FERNET_AES_128_CBC";

/**
 * The mount propagation mode, which controls whether submounts propagate between the host and
 * the container.
 */
export type MountBindOptionsPropagation =
  | "RPRIVATE"
  | "PRIVATE"
  | "RSHARED"
  | "SHARED"
  | "RSLAVE"
  | "SLAVE";

/**
 * The consistency required between the host's and the container's views of a mount. Only some
 * engines use this setting.
 */
export type MountConsistency =
  | "DEFAULT"
  | "CONSISTENT"
  | "CACHED"
  | "DELEGATED";

/** The type of the mount source. */
export type MountType =
  | "BIND"
  | "VOLUME"
  | "TMPFS"
  | "NPIPE"
  | "CLUSTER";

/** The role that a node's certificate grants. */
export type NodeRole =
  | "WORKER"
  | "MANAGER";

/** Whether tasks can be scheduled on a node. */
export type NodeSpecAvailability =
  | "ACTIVE"
  | "PAUSE"
  | "DRAIN";

/**
 * Whether a node has been admitted to the swarm. A join token admits a node immediately, so every
 * node is ACCEPTED.
 */
export type NodeSpecMembership =
  | "PENDING"
  | "ACCEPTED";

/** The state of a node, derived from its heartbeats. */
export type NodeStatusState =
  | "UNKNOWN"
  | "DOWN"
  | "READY"
  | "DISCONNECTED";

/** What happens to a slot's task. */
export type PlannedAction =
  | "START"
  | "STOP"
  | "REPLACE"
  | "MOVE"
  | "WAIT";

/** What it means when a sidecar exits with status 0. Any other status fails the task. */
export type PodMemberCompletion =
  | "UNEXPECTED"
  | "ALLOWED"
  | "AWAITED";

/** When and where a member runs. */
export type PodMemberKind =
  | "MAIN"
  | "SIDECAR"
  | "PRE_START"
  | "POST_START"
  | "PRE_STOP";

/** The port's transport protocol. */
export type PortConfigProtocol =
  | "TCP"
  | "UDP"
  | "SCTP";

/**
 * Whether a port is published on every node through the routing mesh or only on the node that
 * runs the task.
 */
export type PortConfigPublishMode =
  | "INGRESS"
  | "HOST";

/** Selects the AppArmor profile. */
export type PrivilegesAppArmorOptsAppArmorMode =
  | "DEFAULT"
  | "DISABLED";

/** Selects the seccomp profile. */
export type PrivilegesSeccompOptsSeccompMode =
  | "DEFAULT"
  | "UNCONFINED"
  | "CUSTOM";

/** Whether a manager is reachable by its peers. */
export type RaftMemberStatusReachability =
  | "UNKNOWN"
  | "UNREACHABLE"
  | "REACHABLE";

/** How a configuration change uses joint consensus. */
export type RaftpbConfChangeTransition =
  | "ConfChangeTransitionAuto"
  | "ConfChangeTransitionJointImplicit"
  | "ConfChangeTransitionJointExplicit";

/** The type of a configuration change. */
export type RaftpbConfChangeType =
  | "ConfChangeAddNode"
  | "ConfChangeRemoveNode"
  | "ConfChangeUpdateNode"
  | "ConfChangeAddLearnerNode";

/** The type of a log entry. SwarmKit managers use only EntryNormal and EntryConfChange. */
export type RaftpbEntryType =
  | "EntryNormal"
  | "EntryConfChange"
  | "EntryConfChangeV2";

/** The type of a message, including local messages that are never sent to peers. */
export type RaftpbMessageType =
  | "MsgHup"
  | "MsgBeat"
  | "MsgProp"
  | "MsgApp"
  | "MsgAppResp"
  | "MsgVote"
  | "MsgVoteResp"
  | "MsgSnap"
  | "MsgHeartbeat"
  | "MsgHeartbeatResp"
  | "MsgUnreachable"
  | "MsgSnapStatus"
  | "MsgCheckQuorum"
  | "MsgTransferLeader"
  | "MsgTimeoutNow"
  | "MsgReadIndex"
  | "MsgReadIndexResp"
  | "MsgPreVote"
  | "MsgPreVoteResp";

/** The kinds of objects that a task can depend on. */
export type ResourceType =
  | "TASK"
  | "SECRET"
  | "CONFIG"
  | "VOLUME";

/** The condition under which a task is restarted. A policy that omits the condition uses NONE. */
export type RestartPolicyRestartCondition =
  | "NONE"
  | "ON_FAILURE"
  | "ANY";

/** The level of detail to return for each service. */
export type ServiceDetail =
  | "SERVICE_OUTLINE"
  | "SERVICE_ID";

/** The snapshot format version. Readers reject unknown versions. */
export type SnapshotVersion =
  | "V0";

/** The operation to apply to an object in the store. */
export type StoreActionKind =
  | "UNKNOWN"
  | "STORE_ACTION_CREATE"
  | "STORE_ACTION_UPDATE"
  | "STORE_ACTION_REMOVE";

/** The level of detail to return for each task. */
export type TaskDetail =
  | "TASK_WHOLE"
  | "TASK_OUTLINE"
  | "TASK_ID";

/**
 * The lifecycle state of a task. The values are ordered, with gaps between them, and a task never
 * moves to a lower state. Managers set the states up to ASSIGNED; the agent sets the states from
 * ACCEPTED to FAILED.
 */
export type TaskState =
  | "NEW"
  | "PENDING"
  | "ASSIGNED"
  | "ACCEPTED"
  | "PREPARING"
  | "READY"
  | "STARTING"
  | "RUNNING"
  | "COMPLETE"
  | "SHUTDOWN"
  | "FAILED"
  | "REJECTED"
  | "REMOVE"
  | "ORPHANED";

/** The action to take when too many updated tasks fail. */
export type UpdateConfigFailureAction =
  | "PAUSE"
  | "CONTINUE"
  | "ROLLBACK";

/** Whether the old task stops before the new task starts, or after. */
export type UpdateConfigUpdateOrder =
  | "STOP_FIRST"
  | "START_FIRST";

/** Whether to roll back to the previous spec instead of applying the spec in the request. */
export type UpdateServiceRequestRollback =
  | "NONE"
  | "PREVIOUS";

/** The states of an update, followed by the states of a rollback. */
export type UpdateStatusUpdateState =
  | "UNKNOWN"
  | "UPDATING"
  | "PAUSED"
  | "COMPLETED"
  | "ROLLBACK_STARTED"
  | "ROLLBACK_PAUSED"
  | "ROLLBACK_COMPLETED";

/** Whether the volume can be used on one node or on several nodes at a time. */
export type VolumeAccessModeScope =
  | "SINGLE_NODE"
  | "MULTI_NODE";

/** How tasks can share the volume. */
export type VolumeAccessModeSharing =
  | "NONE"
  | "READ_ONLY"
  | "ONE_WRITER"
  | "ALL";

/** The access modes that the CSI specification defines. */
export type VolumeCapabilityAccessModeMode =
  | "UNKNOWN"
  | "SINGLE_NODE_WRITER"
  | "SINGLE_NODE_READER_ONLY"
  | "MULTI_NODE_READER_ONLY"
  | "MULTI_NODE_SINGLE_WRITER"
  | "MULTI_NODE_MULTI_WRITER";

/** The states of publishing and then unpublishing a volume, in order. */
export type VolumePublishStatusState =
  | "PENDING_PUBLISH"
  | "PUBLISHED"
  | "PENDING_NODE_UNPUBLISH"
  | "PENDING_UNPUBLISH";

/** Whether the volume can be assigned to tasks. */
export type VolumeSpecVolumeAvailability =
  | "ACTIVE"
  | "PAUSE"
  | "DRAIN";

/** The kind of change to an object. The values are bit flags, which a request can combine. */
export type WatchActionKind =
  | "WATCH_ACTION_UNKNOWN"
  | "WATCH_ACTION_CREATE"
  | "WATCH_ACTION_UPDATE"
  | "WATCH_ACTION_REMOVE";

/** A legacy admission policy, superseded by join tokens. Kept for compatibility with older peers. */
export interface AcceptancePolicy extends Message {
  readonly policies: readonly AcceptancePolicyRoleAdmissionPolicy[];
}

/** The admission policy for nodes of one role. */
export interface AcceptancePolicyRoleAdmissionPolicy extends Message {
  readonly role: NodeRole;
  readonly autoaccept: boolean;
  readonly secret?: AcceptancePolicyRoleAdmissionPolicySecret | undefined;
}

/** A hashed secret. `alg` must be bcrypt. */
export interface AcceptancePolicyRoleAdmissionPolicySecret extends Message {
  readonly data: Uint8Array;
  readonly alg: string;
}

/** How the leader answers DNS-01 challenges. */
export interface AcmeDnsSettings extends Message {
  /** `nsupdate`, `lexicon:NAME`, or the name of an executable in the managers' provider directory. */
  readonly provider: string;
  /** The domains whose hosts use DNS-01. Empty for all hosts. */
  readonly domains: readonly string[];
  /** IP addresses with optional ports. Empty for the leader's resolvers. */
  readonly resolvers: readonly string[];
  /** Where nsupdate sends updates, in the same format. Empty for the primary server in the zone's SOA record. */
  readonly server: string;
  /** How long a record may take to reach the authoritative servers. 0 in a request selects the default. */
  readonly timeoutMs: number;
}

/** Where and as whom the leader orders certificates. */
export interface AcmeSettings extends Message {
  /** An HTTPS URL. Empty if only uploaded certificates are used. */
  readonly directoryUrl: string;
  readonly email: string;
  /** The PEM roots that the directory's HTTPS certificate chains to. Empty for the system's roots. */
  readonly rootsPem: string;
}

/** A certificate that the user has obtained elsewhere. */
export interface AddCertificateRequest extends Message {
  readonly name: string;
  /** PEM: the certificate and its intermediates, in any order. */
  readonly chainPem: string;
  /** PEM, not encrypted. */
  readonly keyPem: string;
}

/** The stored certificate. */
export interface AddCertificateResponse extends Message {
  readonly certificate?: CertificateStatus | undefined;
  readonly warnings: readonly string[];
}

/** A new rule. */
export interface AddLoginRuleRequest extends Message {
  readonly rule?: LoginRule | undefined;
  /**
   * See UpdateLoginRuleRequest.
   * At most one of `_client_secret` is set.
   */
  readonly clientSecret?: string | undefined;
}

/** A new receiver. */
export interface AddReceiverRequest extends Message {
  readonly name: string;
  /** "json", "slack", "ntfy", "alertmanager" or "heartbeat". */
  readonly format: string;
  /** An HTTP or HTTPS URL, which is stored as a secret. */
  readonly url: string;
  /** How long a problem must last before it is reported. Not for a heartbeat. Absent for the default. */
  readonly delay?: Duration | undefined;
  /** The time between the requests of a heartbeat. Absent for the default. */
  readonly interval?: Duration | undefined;
  /** Also report the outcome of each deployment and rollback of a stack. Only for "json", "slack" and "ntfy". */
  readonly deployments: boolean;
  /** What messages call the swarm. Empty for its ID. Not for a heartbeat. */
  readonly swarmName: string;
  /** Also send the last log lines of a failed task, masked. Not for a heartbeat. Release 0.5.0 ignores this. */
  readonly logLines: boolean;
}

/** Empty. */
export interface AddReceiverResponse extends Message {}

/** Another key of an added user. */
export interface AddUserKeyRequest extends Message {
  readonly name: string;
  readonly keyId: string;
  /** Unset if the key does not expire. */
  readonly expiresAt?: Timestamp | undefined;
}

/** A new user and its first key. */
export interface AddUserRequest extends Message {
  readonly name: string;
  readonly grant?: UserGrant | undefined;
  readonly keyId: string;
  /** Unset if the key does not expire. */
  readonly expiresAt?: Timestamp | undefined;
}

/** Appended to the requests and responses of dry runs, and of writes to services, nodes, networks and users. */
export interface AdmissionFields extends Message {
  readonly intent?: ChangeIntent | undefined;
  readonly findings: readonly Finding[];
}

/** The name and user-defined metadata of an object. */
export interface Annotations extends Message {
  readonly name: string;
  readonly labels: Readonly<Record<string, string>>;
  /** Custom index entries that extensions set for their own lookups. Users leave this field empty. */
  readonly indices: readonly IndexEntry[];
}

/** The later stages of a deployment. */
export interface AnnounceChangesRequest extends Message {
  readonly stack: string;
  /** At most 100, in order. Each creates or updates a service. */
  readonly changes: readonly PlannedChange[];
}

/** Empty, because an announcement promises nothing. */
export interface AnnounceChangesResponse extends Message {}

/** The caller's certificate identifies the node. */
export interface AnnounceShutdownRequest extends Message {
  /**
   * `restart` extends the node's heartbeat deadline, and `shutdown` withdraws its tasks from routing. Other values do
   * neither.
   */
  readonly reason: string;
}

/** The announcement has been stored. */
export interface AnnounceShutdownResponse extends Message {
  /** The tasks that are now draining, for which the caller can use AwaitDrained. Omits a service's last backends. */
  readonly withdrawnTaskIds: readonly string[];
}

/** A message of any type: its encoded bytes and a URL that ends in its full type name. */
export interface Any extends Message {
  readonly typeUrl: string;
  readonly value: Uint8Array;
}

/** A transaction. It must fit in one Raft entry. */
export interface ApplyChangesRequest extends Message {
  /** At most 100. The versions in them are ignored. */
  readonly changes: readonly PlannedChange[];
  readonly versions: readonly ExpectedVersion[];
  /** The deployment that the changes belong to, if any. */
  readonly deployment?: DeploymentReport | undefined;
}

/** The result of a transaction. */
export interface ApplyChangesResponse extends Message {
  /** The services that were created or changed, as the transaction has left them. */
  readonly services: readonly Service[];
}

/** A request to join the swarm. */
export interface ApplyRequest extends Message {
  /** PEM-encoded. Only the public key is used. */
  readonly csr: Uint8Array;
  /** The node ID from the previous response, if any. */
  readonly nodeId: string;
  /** Shown to the operator, who chooses the role. */
  readonly wantsManager: boolean;
}

/** Identifies the host's node, which may still be pending. */
export interface ApplyResponse extends Message {
  readonly nodeId: string;
}

/** An object assigned to a node: a task or one of its dependencies. */
export interface Assignment extends Message {
  /** At most one of `item` is set. */
  readonly task?: Task | undefined;
  /** At most one of `item` is set. */
  readonly secret?: Secret | undefined;
  /** At most one of `item` is set. */
  readonly config?: Config | undefined;
  /** At most one of `item` is set. */
  readonly volume?: VolumeAssignment | undefined;
}

/** Adds, updates or removes one assignment. */
export interface AssignmentChange extends Message {
  readonly assignment?: Assignment | undefined;
  readonly action: AssignmentChangeAssignmentAction;
}

/** The complete set of assignments, or a batch of changes to it. */
export interface AssignmentsMessage extends Message {
  readonly type: AssignmentsMessageType;
  /**
   * The `results_in` value of the previous message. A mismatch means that a message was lost and
   * the agent must reopen the stream.
   */
  readonly appliesTo: string;
  readonly resultsIn: string;
  readonly changes: readonly AssignmentChange[];
}

/** Opens the assignment stream for a session. */
export interface AssignmentsRequest extends Message {
  readonly sessionId: string;
}

/** A container, and the network that it joins. */
export interface AttachContainerRequest extends Message {
  readonly nodeId: string;
  /** The full ID of the container on the node's engine. */
  readonly containerId: string;
  readonly networkId: string;
  /** The requested IPv4 address. If empty, the leader picks one. */
  readonly address: string;
}

/** The task reaches RUNNING when the container can join the network. */
export interface AttachContainerResponse extends Message {
  readonly taskId: string;
}

/** Identifies the network and the container to attach. */
export interface AttachNetworkRequest extends Message {
  readonly config?: NetworkAttachmentConfig | undefined;
  readonly containerId: string;
}

/** Returns the attachment ID, which is the ID of the task that represents the attachment. */
export interface AttachNetworkResponse extends Message {
  readonly attachmentId: string;
}

/** One request, or several equal ones that failed. Its strings may contain control characters. */
export interface AuditEntry extends Message {
  /** When the request finished, by the clock of the manager that handled it. */
  readonly timeMs: number;
  /** `change`, `refusal`, `login`, `reveal`, `exec`, or `lost` for entries that the manager could not write. */
  readonly type: string;
  /** Empty if the key is unknown. */
  readonly user: string;
  readonly keyId: string;
  /** The client's IP address. For a control socket, the address of its manager. */
  readonly address: string;
  /** The name of an RPC, or the method and route of a Docker API request. */
  readonly request: string;
  /** The kind, name and stack of the object, as far as they are known. */
  readonly kind: string;
  readonly name: string;
  readonly stack: string;
  /** `ok`, an error code such as `permission-denied`, or `unknown-key`, `expired-key` or `revoked-key`. */
  readonly result: string;
  /** The names of the fields that an update changed. */
  readonly fields: readonly string[];
  /** The number of requests that the entry stands for. */
  readonly count: number;
  /** The host name of the manager that handled the request. */
  readonly manager: string;
}

/** The state of one manager's log. */
export interface AuditSource extends Message {
  readonly manager: string;
  /** Why the log could not be read. Empty if it was read. */
  readonly problem: string;
  /** The times from which the log has all successful requests, and all failed ones. 0 if the log is empty. */
  readonly successesSinceMs: number;
  readonly failuresSinceMs: number;
}

/** Consecutive actions of a Raft entry that one client requested. The swarm's own actions are in no span. */
export interface AuthorSpan extends Message {
  readonly start: number;
  /** Exclusive. */
  readonly end: number;
  /** The name of a user, or `root`. */
  readonly author: string;
}

/** Identifies a task that is being stopped. */
export interface AwaitDrainedRequest extends Message {
  readonly taskId: string;
}

/** Empty. */
export interface AwaitDrainedResponse extends Message {}

/** One backup of a service or of the swarm. */
export interface BackupEntry extends Message {
  readonly id: string;
  /** The name of the service, or "@swarm". */
  readonly service: string;
  /** When the backup began, in Unix milliseconds. */
  readonly timeMs: number;
  /** "command", "live", "pause" or "swarm". */
  readonly method: string;
  readonly files: readonly BackupFile[];
  /** When the swarm that wrote the backup began to use the repository, in Unix milliseconds. */
  readonly epoch: number;
  /** Identifies the swarm that wrote the backup. Empty for one that no recovery has built. */
  readonly lineage: string;
  /** The lineage with the highest generation is the repository's writer. */
  readonly generation: number;
  /** The service's schedule and retention at the time, as `SCHEDULE|RETENTION`. Empty if they were not recorded. */
  readonly rule: string;
  readonly isUnscheduled: boolean;
  /** 0 if the size was not recorded. */
  readonly bytes: number;
  /** Whether the backup is outside this swarm's history, such as one that a lost swarm saved after its recovery. */
  readonly isForeign: boolean;
  readonly isPinned: boolean;
  /** Whether a check has found that the backup lacks data. */
  readonly isLost: boolean;
  /** The service's stack at the time. Empty if it had none, or if it was not recorded. */
  readonly stack: string;
  /** The ID of the swarm that wrote the backup, unless that is this swarm. Such a backup is foreign. */
  readonly otherSwarmId: string;
}

/** One restic snapshot of a backup. */
export interface BackupFile extends Message {
  readonly snapshotId: string;
  /** The path for `restic dump`. */
  readonly path: string;
  readonly slot: number;
  /** The volume as named in the service's spec. Empty for a command's output. */
  readonly source: string;
  readonly hostname: string;
  /** The host's `UID.GID` of a container's root. Empty for a command's output, and if it was not recorded. */
  readonly idShift: string;
  /** Set if the volume was saved as files. `path` then has only a note that names their snapshot. */
  readonly tree?: BackupTree | undefined;
  /** Set if the backup may lack some of the volume's files. */
  readonly warning?: BackupWarning | undefined;
  /** The path in the container. Empty for a command's output, and if it was not recorded. */
  readonly target: string;
}

/** A volume's files, for `restic restore`. */
export interface BackupTree extends Message {
  readonly snapshotId: string;
  /** About the size that the volume's archive would have. */
  readonly bytes: number;
}

/** Says which files a backup may lack. */
export interface BackupWarning extends Message {
  /** The snapshot that stores the warning. */
  readonly snapshotId: string;
  readonly text: string;
}

/** The certificate of a removed node, which is rejected until it expires. */
export interface BlacklistedCertificate extends Message {
  readonly expiry?: Timestamp | undefined;
}

/** The next bytes of a blob. */
export interface BlobData extends Message {
  readonly data: Uint8Array;
}

/** Identifies a manifest, an image configuration or a layer. */
export interface BlobReference extends Message {
  readonly digest: string;
  readonly size: number;
}

/** What a manager has of a blob. */
export interface BlobState extends Message {
  readonly isComplete: boolean;
  /** The offset at which an interrupted upload continues. */
  readonly receivedBytes: number;
}

/** An optional boolean. */
export interface BoolValue extends Message {
  readonly value: boolean;
}

/** The configuration of the swarm's CA. */
export interface CAConfig extends Message {
  /** The validity period of node certificates. The minimum is one hour. */
  readonly nodeCertExpiry?: Duration | undefined;
  readonly externalCas: readonly ExternalCA[];
  /**
   * The desired root CA certificate in PEM format. A certificate that differs from the current root
   * starts a rotation.
   */
  readonly signingCaCert: Uint8Array;
  /** The private key of the desired root CA. Sensitive; API responses omit it. */
  readonly signingCaKey: Uint8Array;
  /** Changing this counter starts a rotation to a new root CA that the managers generate. */
  readonly forceRotate: number;
}

/** The replica that is being moved. */
export interface CancelMoveRequest extends Message {
  readonly serviceId: string;
  readonly slot: number;
}

/** Names the service. */
export interface CancelRestoreRequest extends Message {
  readonly serviceId: string;
}

/** Empty. */
export interface CancelRestoreResponse extends Message {}

/** The minimum and maximum size of a volume. */
export interface CapacityRange extends Message {
  readonly requiredBytes: number;
  readonly limitBytes: number;
}

/** A network endpoint that belongs to a task, or to a node for load balancing. */
export interface CarriedEndpoint extends Message {
  /** Stable for the lifetime of the endpoint. */
  readonly id: string;
  readonly networkId: string;
  /** For example, 10.0.1.7/24. */
  readonly address: string;
  readonly nodeId: string;
  /** The address at which other nodes reach this node. */
  readonly nodeAddress: string;
  /** The task and service fields are empty for a node endpoint. */
  readonly taskId: string;
  readonly serviceId: string;
  /** For example, web.2. For a global service, the node ID replaces the slot number. */
  readonly taskName: string;
  readonly state: EndpointState;
  /** Node endpoints only: whether the node accepts routing mesh traffic that preserves the client's source IP. */
  readonly takesCallers: boolean;
  /** Node endpoints only: the node's WireGuard public key. Empty if the node does not support encryption. */
  readonly tunnelKey: string;
  /** Empty if it is derived from the IP address, as it is for all endpoints that managers send. */
  readonly mac: string;
  /** Additional DNS names of the container: its hostname, its short ID, and a standalone container's aliases. */
  readonly aliases: readonly string[];
  /** Whether the endpoint is on a Docker Engine node, which advertises how to reach it by gossip. */
  readonly byGossip: boolean;
  /**
   * Set while the task's version differs from its service in a published port (`TCP/8080`) or a route (`example.com/api`).
   * The value is the container port, or 0 if this version does not serve it.
   */
  readonly targetPorts: Readonly<Record<string, number>>;
  /** With DRAINING: the task is not stopping, but is unhealthy and may recover. Its load-balanced connections are reset. */
  readonly unrouted: boolean;
  /** The node's address on its own network, if NAT translates `node_address`. */
  readonly privateAddress: string;
  /** With REACHABLE: the task is healthy, but its node has a network fault. It serves the nodes that reach no other task. */
  readonly lastResort: boolean;
}

/** A network that the node is attached to. */
export interface CarriedNetwork extends Message {
  readonly id: string;
  readonly name: string;
  readonly subnets: readonly CarriedSubnet[];
  /** The driver options that the network was created with. */
  readonly options: Readonly<Record<string, string>>;
  /** Whether external connectivity is disabled. */
  readonly internal: boolean;
  /** Whether this is the routing mesh network. */
  readonly ingress: boolean;
  /** For example, fd00:1::/64. Empty if IPv6 is disabled. An endpoint's IPv6 address ends in its IPv4 address. */
  readonly version6Subnet: string;
  /** Whether standalone containers can attach to the network. */
  readonly attachable: boolean;
  /** Whether only the gateway's proxies may open connections on the network, which then has no DNS names. */
  readonly isolated: boolean;
}

/** A service with tasks on the node's networks. */
export interface CarriedService extends Message {
  readonly id: string;
  readonly name: string;
  readonly places: readonly ServicePlace[];
  /** Ports published on the routing mesh. */
  readonly ports: readonly PortConfig[];
  /** Ports published in host mode on the nodes that run the tasks. */
  readonly hostPorts: readonly PortConfig[];
  /** Whether all connections from a client go to the same task. */
  readonly sticky: boolean;
  /** The name of the service's stack, if any. */
  readonly stack: string;
  /** Whether the tasks are members of a cluster, which must find each other before they can become healthy. */
  readonly isMember: boolean;
}

/** A subnet of a network. */
export interface CarriedSubnet extends Message {
  /** For example, 10.0.1.0/24. */
  readonly subnet: string;
  readonly gateway: string;
  readonly vxlanId: number;
}

/** A node's certificate, with its CSR and issuance status. */
export interface Certificate extends Message {
  readonly role: NodeRole;
  /** The certificate signing request (CSR) in PEM format. */
  readonly csr: Uint8Array;
  readonly status: IssuanceStatus;
  /** The certificate in PEM format, including any intermediate certificates. */
  readonly certificate: Uint8Array;
  /** The common name, which is the node ID. */
  readonly cn: string;
}

/** A certificate, or the attempts to get one. */
export interface CertificateStatus extends Message {
  readonly id: string;
  /** For ACME, the host name. */
  readonly name: string;
  readonly uploaded: boolean;
  readonly hosts: readonly string[];
  readonly state: CertificateState;
  /** SHA-256 in hexadecimal. This and the next three fields are empty until there is a certificate. */
  readonly fingerprint: string;
  readonly issuer: string;
  readonly notBefore?: Timestamp | undefined;
  readonly notAfter?: Timestamp | undefined;
  /** When the leader will order next. Absent if it will not. */
  readonly nextAttempt?: Timestamp | undefined;
  /** The attempts since the last success. */
  readonly attempts: number;
  /** Why the last attempt failed, and what to do about it. */
  readonly problem: string;
  /** Whether a route uses the certificate. */
  readonly inUse: boolean;
  /** The page on which the CA explains its suggested renewal window (RFC 9773). Usually empty. */
  readonly explanationUrl: string;
}

/** What a client that understands findings says about its request. Without it, a rule that can be overridden only warns. */
export interface ChangeIntent extends Message {
  /** The findings that the user accepts, as with --force. They are audited. */
  readonly acceptedCodes: readonly string[];
  /** A dry run has judged the whole of which this request is a step, so only its validity is checked. */
  readonly isReviewed: boolean;
  /** For a dry run: the stack that the changes deploy or roll back. */
  readonly stack: string;
  readonly isRollback: boolean;
  /** The names of the stack's services that stay although they are no longer in its files. */
  readonly orphans: readonly string[];
  /** For a dry run: the client will hand over ports and routes with ApplyChanges. */
  readonly isAtomic: boolean;
  /** For a dry run: the labels of the home record that the client will write before it deploys the stack. */
  readonly home: Readonly<Record<string, string>>;
  /** The names of the risks that the user accepts. They are audited. */
  readonly acceptedRisks: readonly string[];
  /** The client tells its user how to accept a risk. Any other client's findings say so in their remedy. */
  readonly explainsRisks: boolean;
  /**
   * The client has compared the protected data that a move, a choice or a new home gives up with the copy that replaces
   * it, and its user has accepted any difference. Otherwise, such a request needs consent to each drop risk.
   */
  readonly hasComparedCopies: boolean;
  /** For a dry run: the changes return to a chosen revision, so their images are judged like those of a stack's rollback. */
  readonly isRedeployment: boolean;
}

/** Says how thorough the check is. */
export interface CheckBackupsRequest extends Message {
  /** Reads all data, instead of the next part. */
  readonly readData: boolean;
  /** Also removes the damage, and saves the live data again. */
  readonly repair: boolean;
  /** Lets a repair discard data that is still readable. */
  readonly force: boolean;
  /** Stops the check or repair that is running, instead of requesting one. */
  readonly cancel: boolean;
}

/** Empty. */
export interface CheckBackupsResponse extends Message {}

/** The changes, in the order in which the client would make them. */
export interface CheckChangesRequest extends Message {
  readonly changes: readonly PlannedChange[];
}

/** The changes that the manager would reject. Empty if all are valid. */
export interface CheckChangesResponse extends Message {
  readonly refusals: readonly RefusedChange[];
  /** What the admission rules say about the changes as a whole. Earlier releases do not set is_reviewed. */
  readonly findings: readonly Finding[];
  readonly isReviewed: boolean;
}

/** The services to check. */
export interface CheckImagesRequest extends Message {
  /** Unknown services and the runs of other services are ignored. */
  readonly serviceIds: readonly string[];
  /**
   * Also reads the manifests of newer images, which registries count as pulls. One that lacks a node's platform is
   * reported as "unknown".
   */
  readonly checksPlatforms: boolean;
}

/** One row for each container that has an image. */
export interface CheckImagesResponse extends Message {
  readonly images: readonly CheckedImage[];
}

/** The recovery that the user intends. */
export interface CheckRecoveryRequest extends Message {
  /** Keeps every copy that has files. */
  readonly keepData: boolean;
}

/** What the nodes have answered. */
export interface CheckRecoveryResponse extends Message {
  /** One risk for each piece of data that would be replaced. That of protected data is an error. */
  readonly findings: readonly Finding[];
  /** The value for ResumeRecoveryRequest. */
  readonly keptCopies: readonly string[];
}

/** The variables that a deployment takes from its own environment and env files. */
export interface CheckVariablesRequest extends Message {
  readonly stack: string;
  readonly variables: readonly ProjectVariable[];
}

/** The risks of storing the variables. */
export interface CheckVariablesResponse extends Message {
  readonly findings: readonly Finding[];
}

/** The result for one container of a service. */
export interface CheckedImage extends Message {
  readonly serviceId: string;
  /** The name of a sidecar or a step. Empty for the main container. */
  readonly container: string;
  /** The reference in the service's spec. */
  readonly image: string;
  /** "current", "outdated", "unknown" if the lookup failed, or else "pinned", "pushed" or "unresolved". */
  readonly state: string;
  /** The tag's digest, if the state is "current" or "outdated". */
  readonly latest: string;
  /** Why the image cannot be checked, or why it is not updated automatically. */
  readonly reason: string;
}

/** The copy to keep. */
export interface ChooseCopyRequest extends Message {
  readonly name: string;
  readonly nodeId: string;
  /** Accepts a copy that has no data. */
  readonly force: boolean;
  /** What the node has told the caller about the copy: "files" or "empty". If unset, the index decides. */
  readonly contents: string;
}

/** The source of the moves. */
export interface ClearMovesRequest extends Message {
  readonly nodeId: string;
}

/** Swarm-wide configuration and state. There is exactly one cluster object, named `default`. */
export interface Cluster extends Message {
  /** The swarm ID, which is also the organization (O) in every certificate. */
  readonly id: string;
  readonly meta: Meta;
  readonly spec: ClusterSpec;
  readonly rootCa: RootCA;
  /** The encryption keys for networking between nodes. Sensitive. */
  readonly networkBootstrapKeys: readonly EncryptionKey[];
  /**
   * The Lamport time of the newest network encryption key.
   * A 64-bit integer as a decimal string.
   */
  readonly encryptionKeyLamportClock: string;
  /** The certificates of removed nodes, keyed by node ID. */
  readonly blacklistedCertificates: Readonly<Record<string, BlacklistedCertificate>>;
  /** The keys with which managers encrypt their own keys. Sensitive. */
  readonly unlockKeys: readonly EncryptionKey[];
  readonly fips: boolean;
  /**
   * The address pools from which subnets are allocated for new networks. Set when the swarm is
   * initialized.
   */
  readonly defaultAddressPool: readonly string[];
  /** The prefix length of subnets allocated from the default pools. 0 selects the default, 24. */
  readonly subnetSize: number;
  /** The UDP port for overlay network traffic. 0 selects the default, 4789. */
  readonly VXLANUDPPort: number;
}

/** The membership of the Raft group. */
export interface ClusterSnapshot extends Message {
  readonly members: readonly RaftMember[];
  /**
   * The Raft IDs of removed members, which must not be reused.
   * A 64-bit integer as a decimal string.
   */
  readonly removed: readonly string[];
}

/** The user-configurable settings of the swarm. The name is always `default`. */
export interface ClusterSpec extends Message {
  readonly annotations: Annotations;
  /**
   * A legacy setting, superseded by join tokens.
   * @deprecated
   */
  readonly acceptancePolicy: AcceptancePolicy;
  readonly orchestration: OrchestrationConfig;
  readonly raft: RaftConfig;
  readonly dispatcher: DispatcherConfig;
  readonly caConfig: CAConfig;
  readonly taskDefaults: TaskDefaults;
  readonly encryptionConfig: EncryptionConfig;
}

/** Describes a pushed image. */
export interface CommitImageRequest extends Message {
  /** The name that services will use, such as shop/web:1. */
  readonly name: string;
  /** An OCI image manifest for one platform. */
  readonly manifest?: BlobReference | undefined;
  /** The stack that gets the name and may run the image. A deployer that has several stacks must set it. */
  readonly stack: string;
  /** Without a stack, lets the deployers of all stacks use the image. Ignored for a deployer. */
  readonly isShared: boolean;
  /** With a stack, also gives the image the name for administrators in the whole swarm. Ignored for a deployer. */
  readonly isBuild: boolean;
  /**
   * Shows that a deployer has the image's blobs and not just their digests. For each digest, the SHA-256 of
   * "swarmkit blob proof\n" followed by the blob, in hexadecimal.
   */
  readonly proofs: Readonly<Record<string, string>>;
}

/** Confirms that the image is stored, unless it asks for proofs. */
export interface CommitImageResponse extends Message {
  /** The reference with its digest, for ContainerSpec. */
  readonly image: string;
  /** Nothing was stored, and the client must repeat the request with `proofs`. Only set for a deployer. */
  readonly needsProofs: boolean;
}

/** A stored config. */
export interface Config extends Message {
  readonly id: string;
  readonly meta: Meta;
  readonly spec: ConfigSpec;
}

/** A reference to a config that a container uses. Both the ID and the name are required. */
export interface ConfigReference extends Message {
  readonly configId: string;
  readonly configName: string;
  /** At most one of `target` is set. */
  readonly file?: FileTarget | undefined;
  /** At most one of `target` is set. */
  readonly runtime?: RuntimeTarget | undefined;
}

/**
 * The definition of a config, which holds non-sensitive data for containers. Only its labels can be
 * updated.
 */
export interface ConfigSpec extends Message {
  readonly annotations: Annotations;
  /** The payload, which must be smaller than 1000 KiB. */
  readonly data: Uint8Array;
  /** If the driver name is `golang`, the node renders the data as a template. */
  readonly templating?: Driver | undefined;
}

/** New settings for DNS-01 challenges. */
export interface ConfigureAcmeDnsRequest extends Message {
  /** Absent to turn DNS-01 off, which deletes the credentials. */
  readonly dns?: AcmeDnsSettings | undefined;
  /** A TSIG key file, or NAME=VALUE lines. If empty, an unchanged provider keeps its credentials. No RPC returns them. */
  readonly credentials: string;
}

/** Empty. */
export interface ConfigureAcmeDnsResponse extends Message {}

/** New ACME settings. */
export interface ConfigureAcmeRequest extends Message {
  readonly acme?: AcmeSettings | undefined;
}

/** Empty. */
export interface ConfigureAcmeResponse extends Message {}

/** The configuration of a task's container. */
export interface ContainerSpec extends Message {
  readonly image: string;
  readonly labels: Readonly<Record<string, string>>;
  /** Overrides the image's entrypoint. */
  readonly command: readonly string[];
  /** Overrides the image's default arguments. */
  readonly args: readonly string[];
  /** Environment variables in the form NAME=value. */
  readonly env: readonly string[];
  readonly dir: string;
  readonly user: string;
  readonly mounts: readonly Mount[];
  /** How long to wait after the stop signal before killing the container. Defaults to 10 seconds. */
  readonly stopGracePeriod?: Duration | undefined;
  readonly pullOptions?: ContainerSpecPullOptions | undefined;
  readonly groups: readonly string[];
  readonly secrets: readonly SecretReference[];
  readonly tty: boolean;
  readonly hostname: string;
  readonly dnsConfig?: ContainerSpecDNSConfig | undefined;
  readonly healthcheck?: HealthConfig | undefined;
  /** Entries for the container's hosts file, each an IP address followed by hostnames. */
  readonly hosts: readonly string[];
  readonly openStdin: boolean;
  readonly readOnly: boolean;
  readonly stopSignal: string;
  readonly configs: readonly ConfigReference[];
  readonly privileges?: Privileges | undefined;
  /** Whether to run a minimal init process as PID 1. If unset, the engine's default applies. */
  readonly init?: BoolValue | undefined;
  readonly isolation: ContainerSpecIsolation;
  /** The maximum number of processes. 0 means unlimited. */
  readonly pidsLimit: number;
  readonly sysctls: Readonly<Record<string, string>>;
  readonly capabilityAdd: readonly string[];
  readonly capabilityDrop: readonly string[];
  readonly ulimits: readonly ContainerSpecUlimit[];
  /**
   * The OOM score adjustment, from -1000 (never killed) to 1000 (killed first). Available since
   * Docker 27.
   */
  readonly oomScoreAdj: number;
}

/** The container's DNS resolver configuration. */
export interface ContainerSpecDNSConfig extends Message {
  readonly nameservers: readonly string[];
  readonly search: readonly string[];
  readonly options: readonly string[];
}

/** The options that the engine needs to pull the image. */
export interface ContainerSpecPullOptions extends Message {
  /** Registry credentials in the engine's encoding. Sensitive. */
  readonly registryAuth: string;
}

/** A resource limit (ulimit) for the container's process. */
export interface ContainerSpecUlimit extends Message {
  readonly name: string;
  /** The soft limit. -1 means unlimited. */
  readonly soft: number;
  readonly hard: number;
}

/** The status of a task's container, as reported by the engine. */
export interface ContainerStatus extends Message {
  readonly containerId: string;
  readonly pid: number;
  readonly exitCode: number;
}

/** The usage of one running container of a task. All network traffic counts for the main container. */
export interface ContainerUsage extends Message {
  readonly name: string;
  readonly latest: UsageSample;
  /** The average over the last 30 s. */
  readonly recentCpuCores: number;
}

/** A component of containerd. */
export interface ContainerdPlugin extends Message {
  /** A snapshotter exports its directory as `root`. */
  readonly exports: Readonly<Record<string, string>>;
}

/** Selects plugins. */
export interface ContainerdPluginsRequest extends Message {
  /** For example, id==overlayfs. */
  readonly filters: readonly string[];
}

/** The selected plugins. */
export interface ContainerdPluginsResponse extends Message {
  readonly plugins: readonly ContainerdPlugin[];
}

/** The identity of a copy. The type of the same name in the spec package describes the fields. */
export interface CopyMarker extends Message {
  readonly dataId: string;
  readonly generation: number;
  readonly state: string;
  readonly moveId: string;
  readonly successor: string;
  readonly replaces: string;
  readonly divergedFrom: string;
  readonly divergence: number;
  readonly isPerNode: boolean;
  readonly writer: string;
  readonly serviceId: string;
  readonly usedBy: string;
  readonly usedAt: number;
}

/** Empty, because all services are counted. */
export interface CountTasksRequest extends Message {}

/** Task counts by service. */
export interface CountTasksResponse extends Message {
  readonly counts: readonly ServiceTaskCounts[];
}

/** Specifies the config to create. */
export interface CreateConfigRequest extends Message {
  readonly spec?: ConfigSpec | undefined;
}

/** Returns the created config. */
export interface CreateConfigResponse extends Message {
  readonly config?: Config | undefined;
}

/** Specifies the extension to create. */
export interface CreateExtensionRequest extends Message {
  readonly annotations?: Annotations | undefined;
  readonly description: string;
}

/** Returns the created extension. */
export interface CreateExtensionResponse extends Message {
  readonly extension?: Extension | undefined;
}

/** A new token. */
export interface CreateJoinTokenRequest extends Message {
  /** "worker" or "manager". */
  readonly role: string;
  /** From one second to 365 days, measured on the leader's wall clock. */
  readonly ttl?: Duration | undefined;
  /** The number of nodes that can join. At least 1. */
  readonly uses: number;
  /** The labels of those nodes. */
  readonly labels: Readonly<Record<string, string>>;
}

/** The only message that contains the token. */
export interface CreateJoinTokenResponse extends Message {
  readonly id: string;
  readonly token: string;
}

/** Identifies the user as whom a link logs in. */
export interface CreateLoginLinkRequest extends Message {
  /** Empty for the caller. Only an administrator may name another user, who must be an added user. */
  readonly name: string;
  /**
   * Issue the link like a key in AddUserKey: only by an administrator, only for an added user, and recorded as issued
   * by the caller. It is valid for 24 hours, and does not depend on the caller's key, which may have come from a link.
   * At most one of `_is_invitation` is set.
   */
  readonly isInvitation?: boolean | undefined;
}

/**
 * The key that the link registers is valid for at most 12 hours. Unless the link is an invitation, the key is valid
 * only while the key that created the link is.
 */
export interface CreateLoginLinkResponse extends Message {
  /** A secret, safe to use in a URL. The swarm stores only its digest. */
  readonly token: string;
  readonly name: string;
  /** When the link expires. */
  readonly expiresAt?: Timestamp | undefined;
  /** The address of the team's web UI, whose service not every role may read. Empty if it is disabled. */
  readonly webOrigin: string;
  /**
   * Unset for an ordinary link, which is all that an earlier leader creates.
   * At most one of `_is_invitation` is set.
   */
  readonly isInvitation?: boolean | undefined;
}

/** Specifies the network to create. */
export interface CreateNetworkRequest extends Message {
  readonly spec?: NetworkSpec | undefined;
}

/** Returns the created network. */
export interface CreateNetworkResponse extends Message {
  readonly network?: Network | undefined;
}

/** A new group. */
export interface CreateNodeGroupRequest extends Message {
  readonly name: string;
  /** A file name in the managers' provider directory. */
  readonly provider: string;
  readonly min: number;
  /** The group autoscales if this is greater than the minimum. */
  readonly max: number;
  /** The labels of new nodes. */
  readonly labels: Readonly<Record<string, string>>;
  /** Passed to the provider. */
  readonly options: Readonly<Record<string, string>>;
  /** Empty if the provider needs no cloud-init user data. */
  readonly packageUrl: string;
  readonly packageSha256: string;
  /** swarmd settings for the user data, each as NAME=VALUE. */
  readonly settings: readonly string[];
  /** How long a node must be down before it is replaced. Absent for the default. */
  readonly replaceAfter?: Duration | undefined;
  /** How long a new machine has to join. Absent for the default. */
  readonly joinTimeout?: Duration | undefined;
  /** How long the group must have a spare node before it shrinks. Absent for the default. */
  readonly shrinkAfter?: Duration | undefined;
}

/** Empty. */
export interface CreateNodeGroupResponse extends Message {}

/** Specifies the resource to create. */
export interface CreateResourceRequest extends Message {
  readonly annotations?: Annotations | undefined;
  readonly kind: string;
  readonly payload?: Any | undefined;
}

/** Returns the created resource. */
export interface CreateResourceResponse extends Message {
  readonly resource?: Resource | undefined;
}

/** Specifies the secret to create. */
export interface CreateSecretRequest extends Message {
  readonly spec?: SecretSpec | undefined;
}

/** Returns the created secret. */
export interface CreateSecretResponse extends Message {
  readonly secret?: Secret | undefined;
}

/** Specifies the service to create. */
export interface CreateServiceRequest extends Message {
  readonly spec?: ServiceSpec | undefined;
}

/** Returns the created service. */
export interface CreateServiceResponse extends Message {
  readonly service?: Service | undefined;
}

/** Specifies the volume to create. */
export interface CreateVolumeRequest extends Message {
  readonly spec?: VolumeSpec | undefined;
}

/** Returns the created volume. */
export interface CreateVolumeResponse extends Message {
  readonly volume?: Volume | undefined;
}

/** A size range in bytes. 0 means unbounded. */
export interface CsiCapacityRange extends Message {
  readonly requiredBytes: number;
  readonly limitBytes: number;
}

/** Requests the controller service's capabilities. */
export interface CsiControllerGetCapabilitiesRequest extends Message {}

/** The controller service's capabilities. */
export interface CsiControllerGetCapabilitiesResponse extends Message {
  readonly capabilities: readonly CsiControllerServiceCapability[];
}

/** Makes a volume available to a node, for instance by attaching a disk. */
export interface CsiControllerPublishVolumeRequest extends Message {
  readonly volumeId: string;
  readonly nodeId: string;
  readonly volumeCapability?: CsiVolumeCapability | undefined;
  readonly readonly: boolean;
  readonly secrets: Readonly<Record<string, string>>;
  readonly volumeContext: Readonly<Record<string, string>>;
}

/** The context to pass to the node service. */
export interface CsiControllerPublishVolumeResponse extends Message {
  readonly publishContext: Readonly<Record<string, string>>;
}

/** A capability of the controller service. */
export interface CsiControllerServiceCapability extends Message {
  /** At most one of `type` is set. */
  readonly rpc?: CsiControllerServiceCapabilityRPC | undefined;
}

/** A group of supported RPCs. */
export interface CsiControllerServiceCapabilityRPC extends Message {
  readonly type: CsiControllerServiceCapabilityRPCType;
}

/** Detaches a volume from a node. */
export interface CsiControllerUnpublishVolumeRequest extends Message {
  readonly volumeId: string;
  /** If empty, detaches the volume from all nodes. */
  readonly nodeId: string;
  readonly secrets: Readonly<Record<string, string>>;
}

/** Empty. */
export interface CsiControllerUnpublishVolumeResponse extends Message {}

/** Creates a volume. Returns the existing volume if a compatible one has this name. */
export interface CsiCreateVolumeRequest extends Message {
  readonly name: string;
  readonly capacityRange?: CsiCapacityRange | undefined;
  readonly volumeCapabilities: readonly CsiVolumeCapability[];
  readonly parameters: Readonly<Record<string, string>>;
  readonly secrets: Readonly<Record<string, string>>;
  readonly accessibilityRequirements?: CsiTopologyRequirement | undefined;
}

/** The created volume. */
export interface CsiCreateVolumeResponse extends Message {
  readonly volume?: CsiVolume | undefined;
}

/** Deletes a volume. Succeeds if the volume does not exist. */
export interface CsiDeleteVolumeRequest extends Message {
  readonly volumeId: string;
  readonly secrets: Readonly<Record<string, string>>;
}

/** Empty. */
export interface CsiDeleteVolumeResponse extends Message {}

/** Requests the services that the plugin provides. */
export interface CsiGetPluginCapabilitiesRequest extends Message {}

/** The plugin's capabilities. */
export interface CsiGetPluginCapabilitiesResponse extends Message {
  readonly capabilities: readonly CsiPluginCapability[];
}

/** Requests the node service's capabilities. */
export interface CsiNodeGetCapabilitiesRequest extends Message {}

/** The node service's capabilities. */
export interface CsiNodeGetCapabilitiesResponse extends Message {
  readonly capabilities: readonly CsiNodeServiceCapability[];
}

/** Requests information about the node. */
export interface CsiNodeGetInfoRequest extends Message {}

/** The plugin's description of the node. */
export interface CsiNodeGetInfoResponse extends Message {
  /** The plugin's ID for the node. */
  readonly nodeId: string;
  /** 0 means unlimited. */
  readonly maxVolumesPerNode: number;
  readonly accessibleTopology?: CsiTopology | undefined;
}

/** Mounts a volume at a path that tasks can use. */
export interface CsiNodePublishVolumeRequest extends Message {
  readonly volumeId: string;
  readonly publishContext: Readonly<Record<string, string>>;
  /** Empty if the plugin does not support staging. */
  readonly stagingTargetPath: string;
  /** Created by the plugin. The parent directory must exist. */
  readonly targetPath: string;
  readonly volumeCapability?: CsiVolumeCapability | undefined;
  readonly readonly: boolean;
  readonly secrets: Readonly<Record<string, string>>;
  readonly volumeContext: Readonly<Record<string, string>>;
}

/** Empty. */
export interface CsiNodePublishVolumeResponse extends Message {}

/** A capability of the node service. */
export interface CsiNodeServiceCapability extends Message {
  /** At most one of `type` is set. */
  readonly rpc?: CsiNodeServiceCapabilityRPC | undefined;
}

/** A group of supported RPCs. */
export interface CsiNodeServiceCapabilityRPC extends Message {
  readonly type: CsiNodeServiceCapabilityRPCType;
}

/** Mounts a volume once for the whole node. */
export interface CsiNodeStageVolumeRequest extends Message {
  readonly volumeId: string;
  readonly publishContext: Readonly<Record<string, string>>;
  /** An existing directory. */
  readonly stagingTargetPath: string;
  readonly volumeCapability?: CsiVolumeCapability | undefined;
  readonly secrets: Readonly<Record<string, string>>;
  readonly volumeContext: Readonly<Record<string, string>>;
}

/** Empty. */
export interface CsiNodeStageVolumeResponse extends Message {}

/** Reverses NodePublishVolume and removes the target path. */
export interface CsiNodeUnpublishVolumeRequest extends Message {
  readonly volumeId: string;
  readonly targetPath: string;
}

/** Empty. */
export interface CsiNodeUnpublishVolumeResponse extends Message {}

/** Reverses NodeStageVolume. */
export interface CsiNodeUnstageVolumeRequest extends Message {
  readonly volumeId: string;
  readonly stagingTargetPath: string;
}

/** Empty. */
export interface CsiNodeUnstageVolumeResponse extends Message {}

/** A plugin capability. Only service capabilities are used. */
export interface CsiPluginCapability extends Message {
  /** At most one of `type` is set. */
  readonly service?: CsiPluginCapabilityService | undefined;
}

/** A service that the plugin provides. */
export interface CsiPluginCapabilityService extends Message {
  readonly type: CsiPluginCapabilityServiceType;
}

/** Checks whether the plugin is ready. */
export interface CsiProbeRequest extends Message {}

/** An absent `ready` field means that the plugin is ready. */
export interface CsiProbeResponse extends Message {
  readonly ready?: BoolValue | undefined;
}

/** A location, with one value per topology domain, such as a zone. */
export interface CsiTopology extends Message {
  readonly segments: Readonly<Record<string, string>>;
}

/** The locations from which a volume must be accessible. */
export interface CsiTopologyRequirement extends Message {
  /** The volume must be accessible from at least one of these. */
  readonly requisite: readonly CsiTopology[];
  /** In descending order of preference. */
  readonly preferred: readonly CsiTopology[];
}

/** A provisioned volume. */
export interface CsiVolume extends Message {
  /** 0 means unknown. */
  readonly capacityBytes: number;
  readonly volumeId: string;
  readonly volumeContext: Readonly<Record<string, string>>;
  readonly accessibleTopology: readonly CsiTopology[];
}

/** How a volume is used. */
export interface CsiVolumeCapability extends Message {
  /** At most one of `access_type` is set. */
  readonly block?: CsiVolumeCapabilityBlockVolume | undefined;
  /** At most one of `access_type` is set. */
  readonly mount?: CsiVolumeCapabilityMountVolume | undefined;
  readonly accessMode?: CsiVolumeCapabilityAccessMode | undefined;
}

/** The allowed concurrent access. */
export interface CsiVolumeCapabilityAccessMode extends Message {
  readonly mode: CsiVolumeCapabilityAccessModeMode;
}

/** As a block device. */
export interface CsiVolumeCapabilityBlockVolume extends Message {}

/** As a file system. */
export interface CsiVolumeCapabilityMountVolume extends Message {
  readonly fsType: string;
  readonly mountFlags: readonly string[];
}

/** A running task, and the image and process to run beside it. */
export interface DebugTaskRequest extends Message {
  readonly taskId: string;
  readonly process?: OneOffProcess | undefined;
  readonly image: string;
  /** As in a service's pull options. */
  readonly registryAuth: string;
  /** The sidecar to debug. Empty for the main container. */
  readonly container: string;
}

/** What the managers have told a node about a directory that its slot has left. */
export interface Departure extends Message {
  /** The host that has the slot's directory now. */
  readonly hostname: string;
  /** When the leader last changed the directory's record, in Unix milliseconds. */
  readonly recordedAt: number;
  /** The directory's path on that host. */
  readonly path: string;
}

/** Tells the leader how far a deployment is. A deployment without a report for 30 seconds counts as abandoned. */
export interface DeploymentReport extends Message {
  readonly event: DeploymentReportEvent;
  readonly stack: string;
  /** Identifies the desired state. Deployments with the same digest do not supersede each other. */
  readonly digest: string;
  /** For BEGIN and PROGRESS: the names of the objects that remain to be changed after this request. */
  readonly pending: readonly string[];
  /** "deploy", "rollback to NUMBER" or "remove". */
  readonly cause: string;
  /** For BEGIN: how long ago the command started, so that a slow build does not make it the later one. */
  readonly ageMs: number;
}

/** Identifies the attachment to remove. */
export interface DetachNetworkRequest extends Message {
  readonly attachmentId: string;
}

/** An empty response. */
export interface DetachNetworkResponse extends Message {}

/** Empty. */
export interface DisableBackupsRequest extends Message {}

/** Empty. */
export interface DisableBackupsResponse extends Message {}

/** A quantity of a resource whose units have no individual names. */
export interface DiscreteGenericResource extends Message {
  readonly kind: string;
  readonly value: number;
}

/** The dispatcher's settings for agent sessions. */
export interface DispatcherConfig extends Message {
  /** The heartbeat period. A node is marked as down after three periods without a heartbeat. */
  readonly heartbeatPeriod?: Duration | undefined;
}

/** The name and options of a driver plugin. */
export interface Driver extends Message {
  readonly name: string;
  readonly options: Readonly<Record<string, string>>;
}

/** A signed duration. Both fields have the same sign. */
export interface Duration extends Message {
  readonly seconds: number;
  readonly nanos: number;
}

/** Names the repository and its credentials. */
export interface EnableBackupsRequest extends Message {
  /** The environment for restic. Without RESTIC_PASSWORD, the swarm's own password is used. */
  readonly variables: Readonly<Record<string, string>>;
  /** Accepts a repository that has the backups of other swarms. */
  readonly sharesRepository: boolean;
  /** Accepts a repository or a password that a removed administrator could know. */
  readonly exposesKeys: boolean;
}

/** The settings for encrypting manager data at rest. */
export interface EncryptionConfig extends Message {
  /**
   * Enables autolock: a restarted manager needs the unlock key from the user before it can decrypt
   * its data.
   */
  readonly autoLockManagers: boolean;
}

/** An encryption key shared by nodes or managers. Sensitive. */
export interface EncryptionKey extends Message {
  /** The subsystem that uses the key, for example `networking:gossip` or `swarm-manager`. */
  readonly subsystem: string;
  readonly algorithm: EncryptionKeyAlgorithm;
  readonly key: Uint8Array;
  /**
   * A logical timestamp that increases with each key, so that all nodes agree on which key is
   * newest.
   * A 64-bit integer as a decimal string.
   */
  readonly lamportTime: string;
}

/** The ports and virtual IPs allocated to a service. */
export interface Endpoint extends Message {
  readonly spec?: EndpointSpec | undefined;
  readonly ports: readonly PortConfig[];
  readonly virtualIps: readonly EndpointVirtualIP[];
}

/** Defines how clients reach a service. */
export interface EndpointSpec extends Message {
  readonly mode: EndpointSpecResolutionMode;
  readonly ports: readonly PortConfig[];
}

/** A service's virtual IP (VIP) on one network. */
export interface EndpointVirtualIP extends Message {
  readonly networkId: string;
  /** The address in CIDR notation. */
  readonly addr: string;
}

/** Lists new and changed objects in full, and the IDs of removed objects. */
export interface EndpointsMessage extends Message {
  /** Whether this is a full snapshot, which replaces all previous state. */
  readonly isComplete: boolean;
  /** The Raft index of the replica that produced this message. */
  readonly index: number;
  readonly networks: readonly CarriedNetwork[];
  readonly removedNetworkIds: readonly string[];
  readonly endpoints: readonly CarriedEndpoint[];
  readonly removedEndpointIds: readonly string[];
  readonly services: readonly CarriedService[];
  readonly removedServiceIds: readonly string[];
  /** Whether the update continues in the next message. Apply it only after receiving all parts. */
  readonly hasMore: boolean;
  /** Whether the swarm also has Docker Engine nodes, which exchange overlay network state by gossip. */
  readonly hasEngines: boolean;
}

/** One part of an engine's response. */
export interface EngineAnswer extends Message {
  /**
   * Sent only from the node to the leader, as the first message.
   * At most one of `part` is set.
   */
  readonly exchangeId?: string | undefined;
  /** At most one of `part` is set. */
  readonly head?: EngineAnswerHead | undefined;
  /**
   * At most 32 KiB.
   * At most one of `part` is set.
   */
  readonly data?: Uint8Array | undefined;
  /**
   * Sent only from the node to the leader, as the last message, if the request was not sent to the engine or
   * the engine aborted it.
   * At most one of `part` is set.
   */
  readonly refusal?: EngineRefusal | undefined;
}

/** The response status and headers. */
export interface EngineAnswerHead extends Message {
  /** The HTTP status code. 101 for an upgraded connection. */
  readonly status: number;
  /** Header names are lowercase. */
  readonly headers: Readonly<Record<string, string>>;
}

/** Information that a node's container engine reports about itself. */
export interface EngineDescription extends Message {
  readonly engineVersion: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly plugins: readonly PluginDescription[];
}

/** An error that a node sends instead of a response, or in place of the rest of one. */
export interface EngineRefusal extends Message {
  readonly reason: EngineRefusalReason;
  readonly message: string;
}

/** One part of a request to an engine. */
export interface EngineRequest extends Message {
  /** At most one of `part` is set. */
  readonly head?: EngineRequestHead | undefined;
  /**
   * At most 32 KiB.
   * At most one of `part` is set.
   */
  readonly data?: Uint8Array | undefined;
  /** At most one of `part` is set. */
  readonly end?: EngineRequestEnd | undefined;
}

/** Marks the end of the request body or, for an upgraded connection, the end of the input. */
export interface EngineRequestEnd extends Message {}

/** The target node, request line and headers. */
export interface EngineRequestHead extends Message {
  readonly nodeId: string;
  readonly method: string;
  /** Includes the query and, if needed, the API version: /v1.41/containers/json?all=1. */
  readonly path: string;
  /** Header names are lowercase. */
  readonly headers: Readonly<Record<string, string>>;
}

/** Extends docker.swarmkit.v1.InternalRaftRequest. Other implementations ignore the field. */
export interface EntryAuthors extends Message {
  readonly authors: readonly AuthorSpan[];
}

/** Events up to this point may be missing, because they were dropped or never recorded. */
export interface EventGap extends Message {
  /** `objects`, `task-failures` or `tasks`. Each category has its own size limit. */
  readonly category: string;
  readonly version: number;
  readonly timeMs: number;
}

/** Consecutive events of one category. */
export interface EventSegment extends Message {
  readonly firstVersion: number;
  readonly lastVersion: number;
  readonly earliestMs: number;
  readonly latestMs: number;
  /** One JSON array per line, compressed with Zstandard. */
  readonly data: Uint8Array;
}

/** Tells a node to open a stream for an exchange, or to cancel the exchange. */
export interface ExchangeNotice extends Message {
  readonly exchangeId: string;
  /**
   * Whether the exchange was canceled. This is sent out of band, because the exchange's own stream can be
   * blocked by data that the engine does not read.
   */
  readonly isOver: boolean;
}

/** A precondition of a transaction. */
export interface ExpectedVersion extends Message {
  /** A service or a node. */
  readonly id: string;
  readonly index: number;
  /** Compares a service's spec version, which status updates do not change. */
  readonly isOfSpec: boolean;
}

/** Registers a custom resource kind whose payload is opaque to the swarm. */
export interface Extension extends Message {
  readonly id: string;
  readonly meta: Meta;
  readonly annotations: Annotations;
  readonly description: string;
}

/** An external server that signs certificates for the swarm. */
export interface ExternalCA extends Message {
  readonly protocol: ExternalCACAProtocol;
  readonly url: string;
  readonly options: Readonly<Record<string, string>>;
  /**
   * The root CA certificate that this server signs for, in PEM format. If empty, the swarm's
   * current root is assumed.
   */
  readonly caCert: Uint8Array;
}

/** Selects a blob, or the rest of one. */
export interface FetchBlobRequest extends Message {
  readonly digest: string;
  readonly offset: number;
  /** The manifest digest of an image that has the blob. Only workers must set it. */
  readonly imageDigest: string;
}

/** The file through which a container accesses a secret or config. */
export interface FileTarget extends Message {
  readonly name: string;
  readonly uid: string;
  readonly gid: string;
  /** The permission bits, encoded as a plain integer. */
  readonly mode: number;
}

/** At most 256 blobs. */
export interface FindBlobsRequest extends Message {
  readonly digests: readonly string[];
}

/** Has one entry for each digest of the request, in the same order. */
export interface FindBlobsResponse extends Message {
  readonly blobs: readonly BlobState[];
}

/** Selects all pushed images. */
export interface FindMissingImagesRequest extends Message {}

/** The images that must be pushed again. */
export interface FindMissingImagesResponse extends Message {
  /** The digests of their manifests. */
  readonly digests: readonly string[];
}

/** The result of an admission rule or a problem detector. */
export interface Finding extends Message {
  /** A stable identifier, such as "shared-volume". Clients match the code, and never the text. */
  readonly code: string;
  /** "error" or "warning". An error refuses a change. */
  readonly severity: string;
  /** The name of the service, node or other object that the finding is about. */
  readonly subject: string;
  /** What is wrong, and why. */
  readonly reason: string;
  /** What the user can do. May be empty. */
  readonly remedy: string;
  /**
   * Set if the finding is a risk to data that the user must accept: the name under which to do so.
   * At most one of `consent` is set.
   */
  readonly risk?: string | undefined;
  /** The first command of the remedy, if that is complete. */
  readonly action?: RemedyAction | undefined;
}

/** What one candidate says about itself. */
export interface FloatingIpClaim extends Message {
  /** The address from which it runs VRRP. */
  readonly source: string;
  readonly priority: number;
  readonly isHolder: boolean;
  readonly reachesRouter: boolean;
  /** How long ago the sender heard this claim. 0 for its own. */
  readonly ageMs: number;
}

/** A UDP datagram between candidates, with the sender's claim and those that it has heard directly. */
export interface FloatingIpHeartbeat extends Message {
  readonly claims: readonly FloatingIpClaim[];
}

/** The same for all nodes. */
export interface FloatingIpPlan extends Message {
  /** Empty if the swarm has no floating IP. */
  readonly address: string;
  /** The addresses of the nodes that run VRRP. */
  readonly peers: readonly string[];
  /** The peers that the holder is configured with, including itself. Empty without a holder. */
  readonly holderPeers: readonly string[];
  /** Whether a node needs a running proxy to serve clients. */
  readonly hasGateway: boolean;
  /** While several connected nodes hold the address: all of them but one. */
  readonly overruled: readonly string[];
}

/** Subscribes to updates for the calling node's networks. */
export interface FollowEndpointsRequest extends Message {
  /** The index of the latest message received from any manager, or 0 if there was none. */
  readonly index: number;
}

/** Subscribes to the proxy's configuration. */
export interface FollowGatewayRequest extends Message {
  /** The index of the latest message received from any manager, or 0 if there was none. */
  readonly index: number;
}

/** The canaries of a held update that get a fixed share of their service's requests. */
export interface GatewayCanary extends Message {
  readonly serviceId: string;
  /** From 0 to 100. */
  readonly percent: number;
  readonly taskIds: readonly string[];
}

/** A certificate with its private key. */
export interface GatewayCertificate extends Message {
  readonly fingerprint: string;
  readonly chainPem: string;
  readonly keyPem: string;
}

/** The whole configuration, except that a stream carries each certificate only once. */
export interface GatewayMessage extends Message {
  /** The Raft index of the replica that produced this message. */
  readonly index: number;
  readonly networkId: string;
  /** The thumbprint of the ACME account key. Empty if there is no account. */
  readonly thumbprint: string;
  readonly routes: readonly GatewayRoute[];
  /** The certificates to serve, by a digest of each chain. Apply the message only once all of them have arrived. */
  readonly fingerprints: readonly string[];
  readonly certificates: readonly GatewayCertificate[];
  readonly canaries: readonly GatewayCanary[];
  /** All routes of the hosts on which any route has options. A node that does not know the field serves none of them. */
  readonly routesWithOptions: readonly GatewayRoute[];
  /** Likewise, all routes of the hosts that need the feature `extended-routes`. They are in no other field. */
  readonly extendedRoutes: readonly GatewayRoute[];
  /** The host names that have no route in effect, but that no wildcard may serve. */
  readonly reservedHosts: readonly string[];
}

/** A route in effect. The node finds the service's tasks among its endpoints. */
export interface GatewayRoute extends Message {
  readonly host: string;
  readonly path: string;
  readonly port: number;
  readonly serviceId: string;
  /** As in `--route`. */
  readonly options: readonly string[];
  /** `NAME:HASH` for each user. If the route has the option `auth` and no users, nobody is admitted. */
  readonly users: readonly string[];
}

/** A user-defined resource that nodes advertise and tasks request. */
export interface GenericResource extends Message {
  /** At most one of `resource` is set. */
  readonly namedResourceSpec?: NamedGenericResource | undefined;
  /** At most one of `resource` is set. */
  readonly discreteResourceSpec?: DiscreteGenericResource | undefined;
}

/** The runtime spec of a task that is run by a non-container executor. */
export interface GenericRuntimeSpec extends Message {
  /** The name of the executor. It must be at least three characters long. */
  readonly kind: string;
  readonly payload?: Any | undefined;
}

/** Identifies the cluster object to return. */
export interface GetClusterRequest extends Message {
  readonly clusterId: string;
}

/** Returns the requested cluster object. */
export interface GetClusterResponse extends Message {
  readonly cluster?: Cluster | undefined;
}

/** Identifies the config to return. */
export interface GetConfigRequest extends Message {
  readonly configId: string;
}

/** Returns the requested config. */
export interface GetConfigResponse extends Message {
  readonly config?: Config | undefined;
}

/** Identifies the extension to return. */
export interface GetExtensionRequest extends Message {
  readonly extensionId: string;
}

/** Returns the requested extension. */
export interface GetExtensionResponse extends Message {
  readonly extension?: Extension | undefined;
}

/** Empty. */
export interface GetGatewayRequest extends Message {}

/** The state of the gateway. */
export interface GetGatewayResponse extends Message {
  /** Empty if the gateway is disabled. */
  readonly serviceId: string;
  /** Absent if the gateway has never been enabled. */
  readonly acme?: AcmeSettings | undefined;
  readonly routes: readonly RouteStatus[];
  readonly certificates: readonly CertificateStatus[];
  /** Set only while the gateway is disabled, so that enabling it again can restore them. */
  readonly lastSettings?: ProxySettings | undefined;
  /** Absent if there is no DNS provider. */
  readonly dns?: AcmeDnsSettings | undefined;
}

/** Identifies the network to return by ID, or by name if the ID is empty. */
export interface GetNetworkRequest extends Message {
  readonly name: string;
  readonly networkId: string;
}

/** Returns the requested network. */
export interface GetNetworkResponse extends Message {
  readonly network?: Network | undefined;
}

/** Identifies the node to return. */
export interface GetNodeRequest extends Message {
  readonly nodeId: string;
}

/** Returns the requested node. */
export interface GetNodeResponse extends Message {
  readonly node?: Node | undefined;
}

/** Names a stack. */
export interface GetProjectRequest extends Message {
  readonly stack: string;
}

/** A viewer gets no variables, limits or digests. */
export interface GetProjectResponse extends Message {
  readonly variables: readonly ProjectVariable[];
  /** In the order in which they were stored. */
  readonly versions: readonly ProjectVersion[];
  /** The revision whose files were stored last, even if the history no longer has it, or 0 if no files are stored. */
  readonly currentRevision: number;
  /** Whether the history ends with another revision. */
  readonly isOutdated: boolean;
}

/** Empty. */
export interface GetRecoveryKitRequest extends Message {}

/** Identifies the resource to return. */
export interface GetResourceRequest extends Message {
  readonly resourceId: string;
}

/** Returns the requested resource. */
export interface GetResourceResponse extends Message {
  readonly resource?: Resource | undefined;
}

/** An empty request. */
export interface GetRootCACertificateRequest extends Message {}

/** Returns the root CA certificate bundle. */
export interface GetRootCACertificateResponse extends Message {
  /** The exact PEM bytes from which the digest was computed. */
  readonly certificate: Uint8Array;
}

/** Identifies the secret to return. */
export interface GetSecretRequest extends Message {
  readonly secretId: string;
}

/** Returns the requested secret. */
export interface GetSecretResponse extends Message {
  readonly secret?: Secret | undefined;
}

/** Identifies the service to return. */
export interface GetServiceRequest extends Message {
  readonly serviceId: string;
  /** Fills unset spec fields with their default values. */
  readonly insertDefaults: boolean;
}

/** Returns the requested service. */
export interface GetServiceResponse extends Message {
  readonly service?: Service | undefined;
}

/** Selects the tasks, the project and the records of a response. */
export interface GetStackStateRequest extends Message {
  readonly stack: string;
  /** At most 16. */
  readonly recordFilters: readonly ListResourcesRequestFilters[];
}

/** The lists are those of the whole swarm, unless stated otherwise. */
export interface GetStackStateResponse extends Message {
  readonly clusters: readonly Cluster[];
  readonly nodes: readonly Node[];
  readonly services: readonly Service[];
  /** Only those of the stack's services. */
  readonly tasks: readonly Task[];
  readonly networks: readonly Network[];
  readonly secrets: readonly Secret[];
  readonly configs: readonly Config[];
  readonly volumes: readonly Volume[];
  /** Each record that matches any of the filters, once. */
  readonly resources: readonly Resource[];
  /** Absent if the caller may not read it. */
  readonly project?: GetProjectResponse | undefined;
}

/** Identifies the task to return. */
export interface GetTaskRequest extends Message {
  readonly taskId: string;
}

/** Returns the requested task. */
export interface GetTaskResponse extends Message {
  readonly task?: Task | undefined;
}

/** An empty request. */
export interface GetUnlockKeyRequest extends Message {}

/**
 * Returns the unlock key and the version of the cluster object, which lets the client determine
 * which of two keys is newer.
 */
export interface GetUnlockKeyResponse extends Message {
  /** The unlock key. Sensitive. */
  readonly unlockKey: Uint8Array;
  readonly version: Version;
}

/** Selects nodes and tasks, and the kinds of row to return for them. */
export interface GetUsageRequest extends Message {
  /** Full IDs. Empty selects all nodes. */
  readonly nodeIds: readonly string[];
  /** Full IDs. Selects only these services, their tasks, and the nodes that run them. Empty selects all services. */
  readonly serviceIds: readonly string[];
  readonly withNodes: boolean;
  readonly withServices: boolean;
  readonly withTasks: boolean;
  /** How much history to add to each row, up to 3,600. 0 for none. */
  readonly historySeconds: number;
  /**
   * The time between history points. It is rounded up to a multiple of 5, and raised until the nodes send at most
   * 30,000 points in total.
   */
  readonly stepSeconds: number;
}

/** Rows are in no particular order. A task has a row from its second sample until it stops. */
export interface GetUsageResponse extends Message {
  readonly nodes: readonly NodeUsage[];
  readonly services: readonly ServiceUsage[];
  readonly tasks: readonly TaskUsage[];
  /** The selected nodes whose figures are missing from the rows. */
  readonly unavailable: readonly UnavailableUsage[];
  /** The step that was used. 0 without history. */
  readonly stepSeconds: number;
}

/** Identifies the volume to return. */
export interface GetVolumeRequest extends Message {
  readonly volumeId: string;
}

/** Returns the requested volume. */
export interface GetVolumeResponse extends Message {
  readonly volume?: Volume | undefined;
}

/** Runs one task to completion on every eligible node. */
export interface GlobalJob extends Message {}

/** Runs one task on every eligible node. */
export interface GlobalService extends Message {}

/** A member's attachment to a network. */
export interface GossipAttachment extends Message {
  readonly network: string;
  readonly time: number;
  readonly node: string;
  readonly isLeaving: boolean;
}

/** All network attachments known to the sender. */
export interface GossipAttachments extends Message {
  readonly time: number;
  readonly attachments: readonly GossipAttachment[];
  readonly node: string;
}

/** The sender's full state for a set of networks. */
export interface GossipBulk extends Message {
  readonly time: number;
  /** Whether the receiver should reply with its own state. */
  readonly wantsAnswer: boolean;
  readonly node: string;
  readonly networks: readonly string[];
  /** An encoded Envelope that contains Parts. */
  readonly content: Uint8Array;
}

/** An entry in `endpoint_table`, used for service discovery. */
export interface GossipEndpointRecord extends Message {
  readonly name: string;
  readonly serviceName: string;
  readonly serviceId: string;
  readonly virtualIp: string;
  readonly ip: string;
  readonly ports: readonly GossipPort[];
  readonly serviceAliases: readonly string[];
  readonly taskAliases: readonly string[];
  readonly isDisabled: boolean;
}

/** Wraps every message. */
export interface GossipEnvelope extends Message {
  readonly kind: number;
  readonly content: Uint8Array;
}

/** A member joined or left a network. */
export interface GossipNetworkEvent extends Message {
  readonly kind: number;
  readonly time: number;
  readonly node: string;
  readonly network: string;
}

/** A member joined or left. */
export interface GossipNodeEvent extends Message {
  readonly kind: number;
  readonly time: number;
  readonly node: string;
}

/** One message of a compound message. */
export interface GossipPart extends Message {
  readonly envelope: Uint8Array;
}

/** A compound message. */
export interface GossipParts extends Message {
  readonly parts: readonly GossipPart[];
}

/** An entry in `overlay_peer_table`, which describes how to reach an address. */
export interface GossipPeerRecord extends Message {
  /** Includes the prefix length. */
  readonly ip: string;
  readonly mac: string;
  readonly host: string;
}

/** A published port. */
export interface GossipPort extends Message {
  readonly name: string;
  /** 0 is TCP, 1 UDP, 2 SCTP. */
  readonly protocol: number;
  readonly targetPort: number;
  readonly publishedPort: number;
}

/** An entry in a network's table was created, updated or deleted. */
export interface GossipTableEvent extends Message {
  readonly kind: number;
  readonly time: number;
  readonly node: string;
  readonly network: string;
  readonly table: string;
  readonly key: string;
  readonly value: Uint8Array;
  /** The remaining lifetime of a deleted entry's tombstone. */
  readonly secondsLeft: number;
}

/** The permission for a task to run. */
export interface GrantedLease extends Message {
  readonly taskId: string;
  /** Counts from the sending of the request. The task must then stop, and be killed after its stop grace period. */
  readonly durationMs: number;
}

/** Identifies the service to check. */
export interface HealthCheckRequest extends Message {
  /** `Raft` or `ControlAPI`. An empty name checks the server as a whole. */
  readonly service: string;
}

/** Returns the status of the service. */
export interface HealthCheckResponse extends Message {
  readonly status: HealthCheckResponseServingStatus;
}

/** The health check configuration of a container. */
export interface HealthConfig extends Message {
  /**
   * The check to run: `CMD` followed by a command and its arguments, `CMD-SHELL` followed by a
   * shell command, or `NONE` to disable the check. An empty list uses the image's health check.
   */
  readonly test: readonly string[];
  readonly interval?: Duration | undefined;
  readonly timeout?: Duration | undefined;
  /** The number of consecutive failures after which the container is unhealthy. */
  readonly retries: number;
  /** The startup period during which failed checks are not counted. */
  readonly startPeriod?: Duration | undefined;
  /** The interval between checks during the start period. */
  readonly startInterval?: Duration | undefined;
}

/** A heartbeat from an agent. */
export interface HeartbeatRequest extends Message {
  readonly sessionId: string;
}

/** Specifies when the next heartbeat is due. */
export interface HeartbeatResponse extends Message {
  /**
   * The heartbeat period, with a small jitter. The node is marked as down after three periods
   * without a heartbeat.
   */
  readonly period: Duration;
}

/** One address pool of a network. */
export interface IPAMConfig extends Message {
  readonly family: IPAMConfigAddressFamily;
  readonly subnet: string;
  /** The range within the subnet from which addresses are allocated. */
  readonly range: string;
  readonly gateway: string;
  /** Addresses that are excluded from allocation, with the purpose of each. */
  readonly reserved: Readonly<Record<string, string>>;
}

/** The IP address management (IPAM) settings of a network. */
export interface IPAMOptions extends Message {
  readonly driver?: Driver | undefined;
  readonly configs: readonly IPAMConfig[];
}

/** A reference to a container image. */
export interface Image extends Message {
  readonly reference: string;
}

/** The volumes that the images of one task declare. */
export interface ImageVolumes extends Message {
  readonly taskId: string;
  /** As in a mount. */
  readonly targets: readonly string[];
}

/** A custom index key by which the store can look up an object. */
export interface IndexEntry extends Message {
  readonly key: string;
  readonly val: string;
}

/** An optional 64-bit integer. */
export interface Int64Value extends Message {
  readonly value: number;
}

/** One store transaction, which is the payload of one Raft log entry. The maximum size is 1.5 MiB. */
export interface InternalRaftRequest extends Message {
  /**
   * Lets the proposer recognize its own request.
   * A 64-bit integer as a decimal string.
   */
  readonly id: string;
  readonly action: readonly StoreAction[];
}

/** The issuance status of a certificate. */
export interface IssuanceStatus extends Message {
  readonly state: IssuanceStatusState;
  readonly err: string;
}

/** Requests a new or renewed node certificate. */
export interface IssueNodeCertificateRequest extends Message {
  /**
   * Ignored. The role comes from the join token or from the stored node.
   * @deprecated
   */
  readonly role: NodeRole;
  /** The CSR in PEM format. Only its public key is used. */
  readonly csr: Uint8Array;
  /** The join token, which only new nodes need. Sensitive. */
  readonly token: string;
  readonly availability: NodeSpecAvailability;
}

/** Returns the ID of the new or existing node. */
export interface IssueNodeCertificateResponse extends Message {
  readonly nodeId: string;
  readonly nodeMembership: NodeSpecMembership;
}

/** The access that a user or key has issued, directly or through other issued access, and that is still valid. */
export interface IssuedAccess extends Message {
  /** Each item precedes those that were issued through it. */
  readonly items: readonly IssuedItem[];
  /** The number of valid items in the swarm whose creator was not recorded. */
  readonly unattributed: number;
  /** The user's roles. They tell which secrets the user could read. */
  readonly roles: readonly string[];
}

/** One way into the swarm. */
export interface IssuedItem extends Message {
  /**
   * "user", "key", "invitation", "login rule" or "join token". In an Offboarding, also "receiver". An invitation that
   * has been used is a key.
   */
  readonly kind: string;
  /** The name of the user or rule, the user of the key or invitation, or the role of the token. */
  readonly name: string;
  readonly id: string;
  readonly createdBy: string;
  /** The caller's own access depends on it. */
  readonly isInUse: boolean;
}

/** The current iteration of a job. Each update of the job starts a new iteration. */
export interface JobStatus extends Message {
  readonly jobIteration: Version;
  readonly lastExecution?: Timestamp | undefined;
}

/** Requests membership in the Raft group. */
export interface JoinRequest extends Message {
  /**
   * The address at which the caller is reachable. If the host is unspecified, the leader
   * substitutes the source IP of the request.
   */
  readonly addr: string;
}

/** Returns the new member's Raft ID and the member list. */
export interface JoinResponse extends Message {
  /** A 64-bit integer as a decimal string. */
  readonly raftId: string;
  readonly members: readonly RaftMember[];
  /**
   * The Raft IDs of removed members.
   * A 64-bit integer as a decimal string.
   */
  readonly removedMembers: readonly string[];
}

/** A token without its secret. */
export interface JoinTokenStatus extends Message {
  readonly id: string;
  /** "worker" or "manager". */
  readonly role: string;
  /** "active", "used", "revoked" or "expired". */
  readonly state: string;
  readonly expiresAt?: Timestamp | undefined;
  readonly uses: number;
  readonly used: number;
  readonly labels: Readonly<Record<string, string>>;
  /** The node that last joined with the token. */
  readonly nodeId: string;
  /**
   * The user who created the token. Unset if that was not recorded.
   * At most one of `_created_by` is set.
   */
  readonly createdBy?: string | undefined;
}

/** The tokens that a host presents to join as a worker or manager. Sensitive. */
export interface JoinTokens extends Message {
  readonly worker: string;
  readonly manager: string;
}

/** The images that a node wants to remove. */
export interface JudgeImagesRequest extends Message {
  readonly images: readonly PulledImage[];
}

/** The caller must keep all other images. */
export interface JudgeImagesResponse extends Message {
  readonly removableIds: readonly string[];
}

/** The tasks that a node found on its host. */
export interface JudgeLeftoversRequest extends Message {
  readonly tasks: readonly Leftover[];
}

/** The caller must not touch tasks and nodes that appear in neither list. */
export interface JudgeLeftoversResponse extends Message {
  /** Tasks whose node was removed, or is down and has had these tasks replaced. */
  readonly endedTaskIds: readonly string[];
  readonly unknownNodeIds: readonly string[];
}

/** Selects the tokens and keys to rotate. */
export interface KeyRotation extends Message {
  readonly workerJoinToken: boolean;
  readonly managerJoinToken: boolean;
  readonly managerUnlockKey: boolean;
}

/** The data that one task could write to. It shows a restored swarm the changes of mounts that its snapshot lacks. */
export interface LastMounts extends Message {
  /** The service's name. */
  readonly service: string;
  readonly slot: number;
  readonly taskId: string;
  /** When the leader created the task, in Unix milliseconds. */
  readonly createdAt: number;
  /** By volume name or host path, the mount's target. */
  readonly targets: Readonly<Record<string, string>>;
  /** By volume name, the mount's subpath, which may be empty. */
  readonly subpaths: Readonly<Record<string, string>>;
  /** Shows that the node has had a task of this very service. Empty if it was not recorded. */
  readonly serviceId: string;
  /** Set if the task has anonymous volumes that this stack has adopted from Compose. */
  readonly adoptedBy: string;
  /** By host path, where the slot's directory has gone since. */
  readonly departures: Readonly<Record<string, Departure>>;
  /** The task's image. Empty if it was not recorded. */
  readonly image: string;
  /** The version of the service's spec that the task has. 0 if it was not recorded. */
  readonly specIndex: number;
}

/** The copy to hold. */
export interface LeaseCopyRequest extends Message {
  /** Chosen by the caller, which makes the request idempotent. Up to 64 letters, digits and dashes. */
  readonly leaseId: string;
  readonly name: string;
  /** Empty for the copies on all nodes. */
  readonly nodeId: string;
  /** "import" or "removal". */
  readonly operation: string;
}

/** Requests the removal of a member. */
export interface LeaveRequest extends Message {
  /** The member to remove. Only its Raft ID is used. */
  readonly node?: RaftMember | undefined;
}

/** An empty response. */
export interface LeaveResponse extends Message {}

/** Asks a node to leave. */
export interface LeaveSwarmRequest extends Message {
  /** Leave even if the node is a manager, regardless of the effect on quorum. */
  readonly force: boolean;
}

/** The node has left. */
export interface LeaveSwarmResponse extends Message {
  /** The ID under which the swarm still lists the node. Empty if it was the only manager. */
  readonly nodeId: string;
  /** Whether the other managers still count the node as a manager. */
  readonly isManager: boolean;
  /** The stacks whose container names the node no longer reserves against Compose. */
  readonly releasedStacks: readonly string[];
}

/** A task that has resources on the calling node's host. */
export interface Leftover extends Message {
  readonly taskId: string;
  /** The node that started the task. */
  readonly nodeId: string;
}

/** Selects entries. An unset filter matches everything. Times are inclusive, in milliseconds since the Unix epoch. */
export interface ListAuditRequest extends Message {
  readonly sinceMs: number;
  readonly untilMs: number;
  readonly users: readonly string[];
  readonly stacks: readonly string[];
  readonly types: readonly string[];
  readonly kinds: readonly string[];
  /** Reads only the log of the manager that receives the request. */
  readonly isLocal: boolean;
}

/** A page of entries. It never splits the entries of one millisecond. */
export interface ListAuditResponse extends Message {
  /** Oldest first. Entries of the type `lost` match every filter except the times. */
  readonly entries: readonly AuditEntry[];
  /** Whether there are older entries. To read them, set `until_ms` to one less than the time of the first entry. */
  readonly hasMore: boolean;
  /** One for each manager. */
  readonly sources: readonly AuditSource[];
}

/** Selects the backups to list. */
export interface ListBackupsRequest extends Message {
  /** The name of a service, which may have been removed. Empty for all backups. */
  readonly service: string;
  /** Includes foreign backups. */
  readonly all: boolean;
}

/** The backups whose files are all in the repository. */
export interface ListBackupsResponse extends Message {
  readonly backups: readonly BackupEntry[];
}

/** Requests a list of cluster objects, optionally filtered. */
export interface ListClustersRequest extends Message {
  readonly filters?: ListClustersRequestFilters | undefined;
}

/** Filters the cluster objects. A result must match at least one value in every non-empty list. */
export interface ListClustersRequestFilters extends Message {
  readonly names: readonly string[];
  readonly idPrefixes: readonly string[];
  readonly labels: Readonly<Record<string, string>>;
  readonly namePrefixes: readonly string[];
}

/** Returns the matching cluster objects. */
export interface ListClustersResponse extends Message {
  readonly clusters: readonly Cluster[];
}

/** Requests a list of configs, optionally filtered. */
export interface ListConfigsRequest extends Message {
  readonly filters?: ListConfigsRequestFilters | undefined;
}

/**
 * Filters the configs. A result must match at least one of the names, name prefixes or ID
 * prefixes, and all labels.
 */
export interface ListConfigsRequestFilters extends Message {
  readonly names: readonly string[];
  readonly idPrefixes: readonly string[];
  readonly labels: Readonly<Record<string, string>>;
  readonly namePrefixes: readonly string[];
}

/** Returns the matching configs. */
export interface ListConfigsResponse extends Message {
  readonly configs: readonly Config[];
}

/** Selects events. An unset filter matches everything. Times are inclusive, in milliseconds since the Unix epoch. */
export interface ListEventsRequest extends Message {
  readonly sinceMs: number;
  readonly untilMs: number;
  readonly kinds: readonly string[];
  readonly actions: readonly string[];
  /** The full ID or name of a service, which may have been removed. Includes its tasks and autoscaler decisions. */
  readonly service: string;
  /** The full ID or name of a node, which may have been removed. Includes its tasks. */
  readonly node: string;
  /** The `version` of the previous response, from any manager. */
  readonly afterVersion: number;
  /** Returns only this many of the newest matches, at most 1,000. */
  readonly newest: number;
  /** If `service` or `node` is an ID, also selects the services or nodes that had this name. */
  readonly alias: string;
  /** If `service` is an ID, also selects the runs of its schedule or pre-deploy hook, and their tasks. */
  readonly includeRuns: boolean;
}

/** A page of events. */
export interface ListEventsResponse extends Message {
  /** Oldest first. */
  readonly events: readonly SwarmEvent[];
  /** The version up to which the history was searched. */
  readonly version: number;
  /** Whether the history continues after `version`. */
  readonly hasMore: boolean;
  /** The gaps that may hide matching events. */
  readonly gaps: readonly EventGap[];
}

/** Selects all tokens. */
export interface ListJoinTokensRequest extends Message {}

/** The tokens, without the two permanent ones. */
export interface ListJoinTokensResponse extends Message {
  readonly tokens: readonly JoinTokenStatus[];
}

/** Has no parameters. */
export interface ListLoginRulesRequest extends Message {}

/** All rules. */
export interface ListLoginRulesResponse extends Message {
  readonly rules: readonly LoginRule[];
  /** See LoginResponse. */
  readonly audience: string;
}

/** Has no parameters. */
export interface ListManagersRequest extends Message {}

/** The swarm as the responding manager knows it. */
export interface ListManagersResponse extends Message {
  readonly clusterId: string;
  /** The manager that responds. */
  readonly nodeId: string;
  /** False during an election, and while the manager is cut off from the majority. */
  readonly hasLeader: boolean;
  /** In PEM format. */
  readonly rootCertificate: string;
  readonly managers: readonly ManagerAddresses[];
}

/** Requests a list of networks, optionally filtered. */
export interface ListNetworksRequest extends Message {
  readonly filters?: ListNetworksRequestFilters | undefined;
}

/** Filters the networks. A result must match at least one value in every non-empty list. */
export interface ListNetworksRequestFilters extends Message {
  readonly names: readonly string[];
  readonly idPrefixes: readonly string[];
  readonly labels: Readonly<Record<string, string>>;
  readonly namePrefixes: readonly string[];
}

/** Returns the matching networks. */
export interface ListNetworksResponse extends Message {
  readonly networks: readonly Network[];
}

/** Empty. */
export interface ListNodeGroupsRequest extends Message {}

/** The groups. */
export interface ListNodeGroupsResponse extends Message {
  readonly groups: readonly NodeGroupStatus[];
}

/** Requests a list of nodes, optionally filtered. */
export interface ListNodesRequest extends Message {
  readonly filters?: ListNodesRequestFilters | undefined;
}

/** Filters the nodes. A result must match at least one value in every non-empty list. */
export interface ListNodesRequestFilters extends Message {
  /** Node hostnames. */
  readonly names: readonly string[];
  readonly idPrefixes: readonly string[];
  /** Engine labels. An empty value matches any value. */
  readonly labels: Readonly<Record<string, string>>;
  readonly memberships: readonly NodeSpecMembership[];
  readonly roles: readonly NodeRole[];
  readonly namePrefixes: readonly string[];
  /** Node labels. An empty value matches any value. */
  readonly nodeLabels: Readonly<Record<string, string>>;
}

/** Returns the matching nodes. */
export interface ListNodesResponse extends Message {
  readonly nodes: readonly Node[];
}

/** Empty. */
export interface ListProblemsRequest extends Message {}

/** The current problems. */
export interface ListProblemsResponse extends Message {
  /** Errors first. After 1,000 problems, one with the code "list-truncated" stands for the rest. */
  readonly problems: readonly SwarmProblem[];
}

/** Empty. */
export interface ListReceiversRequest extends Message {}

/** The receivers. */
export interface ListReceiversResponse extends Message {
  readonly receivers: readonly ReceiverStatus[];
}

/** Requests a list of resources, optionally filtered. */
export interface ListResourcesRequest extends Message {
  readonly filters?: ListResourcesRequestFilters | undefined;
}

/**
 * Filters the resources. A result must match at least one of the names, name prefixes or ID
 * prefixes, and all labels.
 */
export interface ListResourcesRequestFilters extends Message {
  readonly names: readonly string[];
  readonly idPrefixes: readonly string[];
  readonly labels: Readonly<Record<string, string>>;
  readonly namePrefixes: readonly string[];
  readonly kind: string;
}

/** Returns the matching resources. */
export interface ListResourcesResponse extends Message {
  readonly resources: readonly Resource[];
}

/** Has no parameters. */
export interface ListRootCertificatesRequest extends Message {}

/** The roots under which the server can be verified. */
export interface ListRootCertificatesResponse extends Message {
  /** In PEM format: the current root CA, and then the retired ones, newest first. */
  readonly certificates: readonly string[];
}

/** Requests a list of secrets, optionally filtered. */
export interface ListSecretsRequest extends Message {
  readonly filters?: ListSecretsRequestFilters | undefined;
}

/**
 * Filters the secrets. A result must match at least one of the names, name prefixes or ID
 * prefixes, and all labels.
 */
export interface ListSecretsRequestFilters extends Message {
  readonly names: readonly string[];
  readonly idPrefixes: readonly string[];
  readonly labels: Readonly<Record<string, string>>;
  readonly namePrefixes: readonly string[];
}

/** Returns the matching secrets. */
export interface ListSecretsResponse extends Message {
  readonly secrets: readonly Secret[];
}

/** Requests the task counts of services. */
export interface ListServiceStatusesRequest extends Message {
  /** Service IDs. All counts are zero for an unknown ID. */
  readonly services: readonly string[];
}

/** Returns the task counts of each requested service. */
export interface ListServiceStatusesResponse extends Message {
  readonly statuses: readonly ListServiceStatusesResponseServiceStatus[];
}

/** The task counts of one service. For a job, they cover only the current iteration. */
export interface ListServiceStatusesResponseServiceStatus extends Message {
  readonly serviceId: string;
  readonly desiredTasks: number;
  readonly runningTasks: number;
  readonly completedTasks: number;
}

/** Requests all services. */
export interface ListServicesInPagesRequest extends Message {
  readonly detail: ServiceDetail;
}

/** Requests a list of services, optionally filtered. */
export interface ListServicesRequest extends Message {
  readonly filters?: ListServicesRequestFilters | undefined;
}

/** Filters the services. A result must match at least one value in every non-empty list. */
export interface ListServicesRequestFilters extends Message {
  readonly names: readonly string[];
  readonly idPrefixes: readonly string[];
  readonly labels: Readonly<Record<string, string>>;
  readonly namePrefixes: readonly string[];
  /** Runtime names: `container`, `attachment`, or the `kind` of a generic runtime. */
  readonly runtimes: readonly string[];
}

/** Returns the matching services. */
export interface ListServicesResponse extends Message {
  readonly services: readonly Service[];
}

/** Selects the tasks to list. */
export interface ListTasksInPagesRequest extends Message {
  readonly detail: TaskDetail;
  /** Whether to include stopped and stopping tasks. */
  readonly all: boolean;
}

/** Requests a list of tasks, optionally filtered. */
export interface ListTasksRequest extends Message {
  readonly filters?: ListTasksRequestFilters | undefined;
}

/** Filters the tasks. A result must match at least one value in every non-empty list. */
export interface ListTasksRequestFilters extends Message {
  readonly names: readonly string[];
  readonly idPrefixes: readonly string[];
  /** Service labels. An empty value matches any value. */
  readonly labels: Readonly<Record<string, string>>;
  readonly serviceIds: readonly string[];
  readonly nodeIds: readonly string[];
  readonly desiredStates: readonly TaskState[];
  readonly namePrefixes: readonly string[];
  /** Selects only tasks that match their service's current spec. */
  readonly upToDate: boolean;
  /** Runtime names: `container`, `attachment`, or the `kind` of a generic runtime. */
  readonly runtimes: readonly string[];
}

/** Returns the matching tasks. */
export interface ListTasksResponse extends Message {
  readonly tasks: readonly Task[];
}

/** Selects users. */
export interface ListUsersRequest extends Message {
  /** Empty for all users. */
  readonly name: string;
}

/** Users, sorted by name. */
export interface ListUsersResponse extends Message {
  readonly users: readonly User[];
}

/** Requests a list of volumes, optionally filtered. */
export interface ListVolumesRequest extends Message {
  readonly filters?: ListVolumesRequestFilters | undefined;
}

/** Filters the volumes. A result must match at least one value in every non-empty list. */
export interface ListVolumesRequestFilters extends Message {
  readonly names: readonly string[];
  readonly idPrefixes: readonly string[];
  readonly labels: Readonly<Record<string, string>>;
  readonly namePrefixes: readonly string[];
  readonly groups: readonly string[];
  readonly drivers: readonly string[];
}

/** Returns the matching volumes. */
export interface ListVolumesResponse extends Message {
  readonly volumes: readonly Volume[];
}

/** Empty, because the client certificate identifies the node. */
export interface ListenExchangesRequest extends Message {}

/** An empty request. The client certificate identifies the node. */
export interface ListenSubscriptionsRequest extends Message {}

/** The result of an accepted request. */
export interface LocalDataResponse extends Message {
  readonly findings: readonly Finding[];
  /** The nodes whose copies ChooseCopy has discarded. */
  readonly discardedNodeIds: readonly string[];
}

/** An attribute added by the log driver. */
export interface LogAttr extends Message {
  readonly key: string;
  readonly value: string;
}

/** Identifies the source of a log message. */
export interface LogContext extends Message {
  readonly serviceId: string;
  /** Must be the ID of the node that sends the message. */
  readonly nodeId: string;
  readonly taskId: string;
}

/** Logs that were not searched. */
export interface LogGap extends Message {
  readonly kind: LogGapKind;
  readonly nodeId: string;
  /** For people. Names the node. */
  readonly reason: string;
}

/** The swarm's limits on task logs. */
export interface LogLimits extends Message {
  /** The size at which a container's oldest lines are deleted. 0 turns rotation off. */
  readonly taskBytesMax: number;
  /** The compressed size of a node's logs of removed tasks. 0 keeps none. */
  readonly archiveBytesMax: number;
  /** How long a log is kept after its task was removed. */
  readonly retentionMs: number;
}

/** A chunk of a task's log output. */
export interface LogMessage extends Message {
  readonly context: LogContext;
  readonly timestamp?: Timestamp | undefined;
  readonly stream: LogStream;
  readonly data: Uint8Array;
  readonly attrs: readonly LogAttr[];
}

/** The logs of these services and stacks. */
export interface LogScope extends Message {
  readonly serviceIds: readonly string[];
  readonly stacks: readonly string[];
}

/** Selects the logs of any of the listed services, nodes or tasks. At least one ID is required. */
export interface LogSelector extends Message {
  readonly serviceIds: readonly string[];
  readonly nodeIds: readonly string[];
  readonly taskIds: readonly string[];
}

/** The task that wrote a log. The task and its service may no longer exist. */
export interface LogSource extends Message {
  readonly taskId: string;
  readonly nodeId: string;
  readonly serviceId: string;
  readonly serviceName: string;
  readonly slot: number;
  /** For a cron run or a hook, the ID of the service that it belongs to. */
  readonly ownerId: string;
  readonly stack: string;
  /** Milliseconds since the Unix epoch. */
  readonly createdAtMs: number;
  /** The name of the container, if the task has sidecars or lifecycle hooks. Each container has its own log. */
  readonly container: string;
}

/** Selects which log messages to return. */
export interface LogSubscriptionOptions extends Message {
  /** The streams to include. An empty list selects both. */
  readonly streams: readonly LogStream[];
  /** Keeps streaming new log messages as they are written. */
  readonly follow: boolean;
  /**
   * 0 returns all lines, -1 skips all existing lines, and -1-n returns the last n lines. A positive
   * value is an offset from the start of the log, which the Docker executor does not support.
   */
  readonly tail: number;
  /** Excludes messages older than this time. */
  readonly since?: Timestamp | undefined;
}

/** The result of an authorization request with PKCE. */
export interface LoginCode extends Message {
  /** As in LoginProvider. */
  readonly issuer: string;
  readonly clientId: string;
  readonly code: string;
  readonly codeVerifier: string;
  readonly redirectUri: string;
}

/** An OpenID Connect provider at which people can log in. */
export interface LoginProvider extends Message {
  readonly issuer: string;
  readonly clientId: string;
  /** All scopes to request, including openid. */
  readonly scopes: readonly string[];
  /** See LoginRule. */
  readonly caCertificates: string;
  /**
   * From the client's first rule that has one.
   * At most one of `_redirect` is set.
   */
  readonly redirect?: string | undefined;
  /**
   * If set, only the leader can exchange a code.
   * At most one of `_has_client_secret` is set.
   */
  readonly hasClientSecret?: boolean | undefined;
}

/** At most one token or code. All are secrets. */
export interface LoginRequest extends Message {
  /** An OpenID Connect ID token. Its nonce (people) or audience (CI) must be AUDIENCE:KEY_ID. */
  readonly idToken: string;
  /** From CreateLoginLink. */
  readonly linkToken: string;
  /** The rule to use. By default, the matching rule with the strongest role. Several deployers' rules are combined. */
  readonly rule: string;
  /** For a provider with has_client_secret. The leader exchanges it for an ID token, which must have the same nonce. */
  readonly code?: LoginCode | undefined;
  /**
   * For people: the access token that came with id_token, whose at_hash claim must match it. The leader uses it only to
   * ask the provider's UserInfo endpoint for claims that a rule needs and the ID token lacks.
   * At most one of `_access_token` is set.
   */
  readonly accessToken?: string | undefined;
}

/** Either how to log in, or the result of a login. */
export interface LoginResponse extends Message {
  /** Without a token: the providers for people. */
  readonly providers: readonly LoginProvider[];
  /** Without a token: "swarmkit:" and the cluster's ID, which every manager's certificate also shows. */
  readonly audience: string;
  /** With a token: the caller's name, grant, rule and key. */
  readonly user?: User | undefined;
}

/** Gives a grant to the ID tokens of an issuer that have all the claims. */
export interface LoginRule extends Message {
  readonly name: string;
  /** "people", "github", "gitlab", or "ci" for other CI systems. */
  readonly kind: string;
  readonly issuer: string;
  /** For people: the ID of the client at the provider. */
  readonly clientId: string;
  /** For people: the scopes to request besides openid, email and profile. */
  readonly scopes: readonly string[];
  /** Exact values. A list matches if it contains the value. */
  readonly claims: Readonly<Record<string, string>>;
  /** PEM certificates to trust for the issuer's HTTPS server, instead of the default ones. */
  readonly caCertificates: string;
  /** For CI: also accept a token whose audience names only the swarm and no key, once. */
  readonly allowBearerTokens: boolean;
  readonly grant?: UserGrant | undefined;
  /** Set by the manager. Unless it is 0, UpdateLoginRule returns ABORTED if the rule has another version. */
  readonly version: number;
  /**
   * Set by the manager: the user who added the rule. Unset if that was not recorded.
   * At most one of `_created_by` is set.
   */
  readonly createdBy?: string | undefined;
  /**
   * For people: where swarmctl receives the provider's redirect, "localhost" or "127.0.0.1" with an optional ":PORT".
   * In an update, unset keeps the setting and empty removes it.
   * At most one of `_redirect` is set.
   */
  readonly redirect?: string | undefined;
  /**
   * Set by the manager, if it has a secret for the rule's issuer and client.
   * At most one of `_has_client_secret` is set.
   */
  readonly hasClientSecret?: boolean | undefined;
}

/** A rule as stored. */
export interface LoginRuleResponse extends Message {
  readonly rule?: LoginRule | undefined;
  /** See LoginResponse. */
  readonly audience: string;
}

/** Has no parameters. */
export interface LogoutRequest extends Message {}

/** Has no fields. */
export interface LogoutResponse extends Message {}

/** One machine of a group. */
export interface MachineStatus extends Message {
  readonly name: string;
  /** Empty until the machine has joined. */
  readonly nodeId: string;
  /** "joining", "ready", "maintenance", "down", "draining", "kept" or "deleting". */
  readonly state: string;
  /** Why the group would not remove the machine. */
  readonly note: string;
}

/** A member of the Raft group. */
export interface ManagerAddresses extends Message {
  readonly nodeId: string;
  readonly hostname: string;
  /** The HOST:PORT at which other nodes reach the manager. */
  readonly address: string;
  /** The HOST:PORT of the users' listener. Empty if the listener is off. */
  readonly usersAddress: string;
}

/** The Raft membership status of a manager node. */
export interface ManagerStatus extends Message {
  /** A 64-bit integer as a decimal string. */
  readonly raftId: string;
  readonly addr: string;
  readonly leader: boolean;
  readonly reachability: RaftMemberStatusReachability;
}

/** A marker that the node must write, unless the copy's marker has changed since the report. */
export interface MarkerChange extends Message {
  readonly name: string;
  readonly marker?: CopyMarker | undefined;
  /** The version of the reported marker. */
  readonly basedOn: string;
}

/** An excerpt of a task's log. */
export interface MaskOutputRequest extends Message {
  readonly taskId: string;
  /** Text beyond 8,192 characters may be dropped. A line that the client has truncated must end with "...". */
  readonly text: string;
}

/** The excerpt, with "***" in place of each value. */
export interface MaskOutputResponse extends Message {
  readonly text: string;
}

/** The on-disk format of log entries and snapshots. */
export interface MaybeEncryptedRecord extends Message {
  readonly algorithm: MaybeEncryptedRecordAlgorithm;
  readonly data: Uint8Array;
  /** Empty for algorithms that embed the nonce in the data. */
  readonly nonce: Uint8Array;
}

/** Metadata that the store maintains for each object. */
export interface Meta extends Message {
  readonly version: Version;
  /** The creation time, according to the leader's clock. */
  readonly createdAt?: Timestamp | undefined;
  /** The time of the last update, according to the leader's clock. */
  readonly updatedAt?: Timestamp | undefined;
}

/** A mount in a container's file system. */
export interface Mount extends Message {
  readonly type: MountType;
  /** A host path, a volume name, or `group:` followed by the name of a volume group. */
  readonly source: string;
  readonly target: string;
  readonly readonly: boolean;
  readonly bindOptions?: MountBindOptions | undefined;
  readonly volumeOptions?: MountVolumeOptions | undefined;
  readonly tmpfsOptions?: MountTmpfsOptions | undefined;
  readonly consistency: MountConsistency;
}

/** Options for bind mounts. */
export interface MountBindOptions extends Message {
  readonly propagation: MountBindOptionsPropagation;
  /** Excludes submounts of the source path. */
  readonly nonrecursive: boolean;
  /** Creates the source path if it does not exist on the host. */
  readonly createmountpoint: boolean;
  /** Applies read-only mode to the top-level mount only, leaving submounts unchanged. */
  readonly readonlynonrecursive: boolean;
  /** Makes the mount recursively read-only, and fails if that is not possible. */
  readonly readonlyforcerecursive: boolean;
}

/** Options for tmpfs mounts. */
export interface MountTmpfsOptions extends Message {
  /** The size limit. 0 means unlimited. */
  readonly sizeBytes: number;
  /** The permission bits, encoded as a plain integer. */
  readonly mode: number;
  /** Additional comma-separated mount options, in mount(8) syntax. */
  readonly options: string;
}

/** Options for mounts of engine volumes. */
export interface MountVolumeOptions extends Message {
  /** Prevents a new volume from being populated with the image's files at the target path. */
  readonly nocopy: boolean;
  readonly labels: Readonly<Record<string, string>>;
  readonly driverConfig?: Driver | undefined;
  /** A subdirectory of the volume to mount instead of its root. Available since Docker 26. */
  readonly subpath: string;
}

/** The replica to move, and its target. */
export interface MoveTaskRequest extends Message {
  readonly serviceId: string;
  readonly slot: number;
  readonly nodeId: string;
  /** The task uses the volumes that the target already has, or empty ones. */
  readonly skipsCopy: boolean;
}

/** One individually named unit of a resource, such as a GPU identified by its serial number. */
export interface NamedGenericResource extends Message {
  readonly kind: string;
  readonly value: string;
}

/** A network, with its spec and allocated state. */
export interface Network extends Message {
  readonly id: string;
  readonly meta: Meta;
  readonly spec: NetworkSpec;
  /** The effective driver and options. For overlay networks, the options include the VXLAN IDs. */
  readonly driverState?: Driver | undefined;
  /** The address pools in use. */
  readonly ipam?: IPAMOptions | undefined;
  /** Marks the network for deletion once its tasks have been removed. */
  readonly pendingDelete: boolean;
}

/** An attachment to a network, with the addresses allocated on that network. */
export interface NetworkAttachment extends Message {
  /** A copy of the network object, because agents cannot read the store. */
  readonly network?: Network | undefined;
  /** The addresses in CIDR notation. */
  readonly addresses: readonly string[];
  readonly aliases: readonly string[];
  readonly driverAttachmentOpts: Readonly<Record<string, string>>;
}

/** A request to attach to a network. */
export interface NetworkAttachmentConfig extends Message {
  /** The ID or name of the network. */
  readonly target: string;
  /** Additional DNS names for this attachment on the network. */
  readonly aliases: readonly string[];
  /** The requested IP addresses. Only the first is used. */
  readonly addresses: readonly string[];
  readonly driverAttachmentOpts: Readonly<Record<string, string>>;
}

/** Represents a standalone container, so that a task can reserve its addresses on a network. */
export interface NetworkAttachmentSpec extends Message {
  readonly containerId: string;
}

/** The user-configurable settings of a swarm network. */
export interface NetworkSpec extends Message {
  readonly annotations: Annotations;
  readonly driverConfig?: Driver | undefined;
  readonly ipv6Enabled: boolean;
  /** Disables external connectivity for the network. */
  readonly internal: boolean;
  readonly ipam?: IPAMOptions | undefined;
  /** Allows standalone containers to attach to the network. */
  readonly attachable: boolean;
  /** Marks the ingress network, which the routing mesh uses. A swarm has at most one. */
  readonly ingress: boolean;
  /**
   * The name of a local network on each node that provides the configuration.
   * At most one of `config_from` is set.
   */
  readonly network?: string | undefined;
}

/** A host that is a member of the swarm. */
export interface Node extends Message {
  /** The node ID, which is also the common name (CN) in the node's certificate. */
  readonly id: string;
  readonly meta: Meta;
  readonly spec: NodeSpec;
  readonly description?: NodeDescription | undefined;
  readonly status: NodeStatus;
  /** Populated in API responses only; never stored. */
  readonly managerStatus?: ManagerStatus | undefined;
  /**
   * Superseded by `attachments`.
   * @deprecated
   */
  readonly attachment?: NetworkAttachment | undefined;
  readonly certificate: Certificate;
  /**
   * The role for which the next certificate is issued. It is set to the spec's desired role once
   * the change is safe.
   */
  readonly role: NodeRole;
  /** The node's load balancer address on each network that its tasks use. */
  readonly attachments: readonly NetworkAttachment[];
  /** The UDP port for overlay network traffic. 0 selects the default, 4789. */
  readonly VXLANUDPPort: number;
}

/** Information that one CSI plugin reports about a node. */
export interface NodeCSIInfo extends Message {
  readonly pluginName: string;
  /** The ID that the plugin uses for the node. */
  readonly nodeId: string;
  readonly maxVolumesPerNode: number;
  readonly accessibleTopology?: Topology | undefined;
}

/** Requests the status of a node's certificate. */
export interface NodeCertificateStatusRequest extends Message {
  readonly nodeId: string;
}

/** The issuance status. The client must use the certificate only if the CSR matches its own. */
export interface NodeCertificateStatusResponse extends Message {
  readonly status?: IssuanceStatus | undefined;
  readonly certificate?: Certificate | undefined;
}

/** Information that a node reports when its agent registers. */
export interface NodeDescription extends Message {
  readonly hostname: string;
  readonly platform?: Platform | undefined;
  readonly resources?: Resources | undefined;
  readonly engine?: EngineDescription | undefined;
  readonly tlsInfo?: NodeTLSInfo | undefined;
  /** True if the node runs in FIPS mode, which allows only approved cryptography. */
  readonly fips: boolean;
  readonly csiInfo: readonly NodeCSIInfo[];
}

/** A group and its machines. */
export interface NodeGroupStatus extends Message {
  readonly name: string;
  readonly provider: string;
  readonly min: number;
  readonly max: number;
  /** "stable", "changing", "paused" or "removing". */
  readonly state: string;
  /** What keeps the group from reaching its size, followed by a remedy. */
  readonly error: string;
  /** Names machines that the group leaves to the user, followed by a remedy. */
  readonly warning: string;
  readonly machines: readonly MachineStatus[];
  readonly labels: Readonly<Record<string, string>>;
  readonly options: Readonly<Record<string, string>>;
}

/** The user-configurable settings of a node. */
export interface NodeSpec extends Message {
  readonly annotations: Annotations;
  /**
   * The requested role, which the managers apply asynchronously. `Node.role` holds the current
   * role.
   */
  readonly desiredRole: NodeRole;
  readonly membership: NodeSpecMembership;
  readonly availability: NodeSpecAvailability;
}

/** The liveness status of a node. */
export interface NodeStatus extends Message {
  readonly state: NodeStatusState;
  readonly message: string;
  /** The source IP of the agent's connection. */
  readonly addr: string;
}

/**
 * The root CA that a node trusts and the issuer of its certificate. During a root CA rotation, this
 * shows whether the node has switched to the new root.
 */
export interface NodeTLSInfo extends Message {
  /** The trusted root CA certificates in PEM format. */
  readonly trustRoot: Uint8Array;
  /** The issuer's subject as raw DER bytes. */
  readonly certIssuerSubject: Uint8Array;
  /** The issuer's public key info as raw DER bytes. */
  readonly certIssuerPublicKey: Uint8Array;
}

/** The usage of a whole host, including programs that are not tasks. */
export interface NodeUsage extends Message {
  readonly nodeId: string;
  readonly latest: UsageSample;
  /** Oldest first. Steps without samples are omitted. */
  readonly history: readonly UsageSample[];
  readonly cpuCount: number;
  readonly memoryTotalBytes: number;
  /** Space on the file system that holds the tasks' data. Both are 0 if it is unknown. */
  readonly diskUsedBytes: number;
  readonly diskTotalBytes: number;
}

/** A store object of any kind. */
export interface Object extends Message {
  /** At most one of `Object` is set. */
  readonly node?: Node | undefined;
  /** At most one of `Object` is set. */
  readonly service?: Service | undefined;
  /** At most one of `Object` is set. */
  readonly network?: Network | undefined;
  /** At most one of `Object` is set. */
  readonly task?: Task | undefined;
  /** At most one of `Object` is set. */
  readonly cluster?: Cluster | undefined;
  /** At most one of `Object` is set. */
  readonly secret?: Secret | undefined;
  /** At most one of `Object` is set. */
  readonly resource?: Resource | undefined;
  /** At most one of `Object` is set. */
  readonly extension?: Extension | undefined;
  /** At most one of `Object` is set. */
  readonly config?: Config | undefined;
  /** At most one of `Object` is set. */
  readonly volume?: Volume | undefined;
}

/** The number of objects of one kind. */
export interface ObjectCount extends Message {
  /** The name that `swarmctl` uses, such as "node" or "service". */
  readonly kind: string;
  readonly count: number;
}

/** The state of a person's removal. It has succeeded when every step is done. */
export interface Offboarding extends Message {
  /** The full name. */
  readonly name: string;
  readonly wasAdmin: boolean;
  readonly hasBegun: boolean;
  /** The first items that the person has issued and that are still valid, and the number of all of them. */
  readonly items: readonly OffboardingItem[];
  readonly itemCount: number;
  /** In order. */
  readonly steps: readonly OffboardingStep[];
  readonly advice: readonly OffboardingAdvice[];
}

/** Something that only a person can replace or review, and that the leader cannot check. */
export interface OffboardingAdvice extends Message {
  readonly text: string;
  /** Words in capitals are placeholders. */
  readonly commands: readonly string[];
}

/** Issued access, which the removal revokes unless it is kept. */
export interface OffboardingItem extends Message {
  readonly item?: IssuedItem | undefined;
  readonly isKept: boolean;
}

/** Identifies the person to remove. The swarm remembers the choices, so later calls need only the name. */
export interface OffboardingRequest extends Message {
  /** As in RevokeUserRequest. */
  readonly name: string;
  /** Issued users with their keys, login rules and receivers not to revoke, by name, and keys by a prefix of their ID. */
  readonly keep: readonly string[];
  /** Treat the person as an administrator, even if the swarm knows another role or nobody of that name. */
  readonly wasAdmin: boolean;
}

/** A step whose result the leader checks. */
export interface OffboardingStep extends Message {
  /**
   * OffboardUser does "access" and "join-tokens". The client does "stop-backups", "root-ca", "web" and "new-backups"
   * when they are due. "kept-keys" and "unlock-key" are never due.
   */
  readonly kind: string;
  /** "waiting" for an earlier step, "due", "running", "manual" if it needs a person, or "done". */
  readonly state: string;
  readonly summary: string;
  /** What a running step waits for, or what a manual one needs. */
  readonly detail: string;
  /** For a manual step. Words in capitals are placeholders. */
  readonly commands: readonly string[];
}

/** The process of a one-off task. An empty field keeps the setting of the service or the image. */
export interface OneOffProcess extends Message {
  /** A single empty string removes the entrypoint. */
  readonly entrypoint: readonly string[];
  readonly args: readonly string[];
  /** Variables to add or replace, as NAME=VALUE. */
  readonly env: readonly string[];
  readonly user: string;
  readonly dir: string;
  readonly tty: boolean;
  readonly openStdin: boolean;
}

/** Identifies the job of a one-off task. */
export interface OneOffRequest extends Message {
  readonly serviceId: string;
}

/** The job of a one-off task. */
export interface OneOffResponse extends Message {
  readonly serviceId: string;
}

/** Swarm-wide orchestration settings. */
export interface OrchestrationConfig extends Message {
  /** The number of terminated tasks to retain per slot. A negative value retains all of them. */
  readonly taskHistoryRetentionLimit: number;
}

/** Identifies a service whose update is in progress. */
export interface PauseUpdateRequest extends Message {
  readonly serviceId: string;
}

/** A manager that an agent can connect to. */
export interface Peer extends Message {
  readonly nodeId: string;
  readonly addr: string;
}

/** Names the backup. */
export interface PinBackupRequest extends Message {
  readonly backupId: string;
  readonly unpin: boolean;
}

/** Empty. */
export interface PinBackupResponse extends Message {}

/** The placement constraints and preferences of a task. */
export interface Placement extends Message {
  /** Constraint expressions, such as `node.role==worker`. A node must satisfy all of them. */
  readonly constraints: readonly string[];
  readonly preferences: readonly PlacementPreference[];
  /** The supported platforms. A node must match at least one. An empty list allows any platform. */
  readonly platforms: readonly Platform[];
  /** The maximum number of the service's tasks per node. 0 means unlimited. */
  readonly maxReplicas: number;
}

/** A preference that the scheduler applies when choosing among eligible nodes. */
export interface PlacementPreference extends Message {
  /** At most one of `Preference` is set. */
  readonly spread?: SpreadOver | undefined;
}

/** The changes, in the order in which the client would make them. Their versions are ignored. */
export interface PlanChangesRequest extends Message {
  readonly changes: readonly PlannedChange[];
  /** The services whose tasks are listed as WAIT even if they wait already. */
  readonly serviceIds: readonly string[];
}

/** What would happen to the tasks. */
export interface PlanChangesResponse extends Message {
  /** At most 1,000: those that find no node, and then the others by service and slot. */
  readonly tasks: readonly PlannedTask[];
  /** How many tasks each action applies to, by the action's name. */
  readonly counts: Readonly<Record<string, number>>;
  /** The names of the services whose updates would be held or paused. */
  readonly heldServices: readonly string[];
  /** Why a rebalance would leave a service alone, by its name. */
  readonly skippedServices: Readonly<Record<string, string>>;
  /** True if the manager ran out of time, so that only the first part of the changes is shown. */
  readonly partial: boolean;
  /** What the admission rules say about the changes as a whole. Earlier releases do not set is_reviewed. */
  readonly findings: readonly Finding[];
  readonly isReviewed: boolean;
}

/** A Control API request. */
export interface PlannedChange extends Message {
  /** The ID of the object that the request creates, so that later changes can refer to it. */
  readonly createdId: string;
  /** At most one of `request` is set. */
  readonly createService?: CreateServiceRequest | undefined;
  /** At most one of `request` is set. */
  readonly updateService?: UpdateServiceRequest | undefined;
  /** At most one of `request` is set. */
  readonly removeService?: RemoveServiceRequest | undefined;
  /** At most one of `request` is set. */
  readonly createNetwork?: CreateNetworkRequest | undefined;
  /** At most one of `request` is set. */
  readonly removeNetwork?: RemoveNetworkRequest | undefined;
  /** At most one of `request` is set. */
  readonly createSecret?: CreateSecretRequest | undefined;
  /** At most one of `request` is set. */
  readonly updateSecret?: UpdateSecretRequest | undefined;
  /** At most one of `request` is set. */
  readonly createConfig?: CreateConfigRequest | undefined;
  /** At most one of `request` is set. */
  readonly updateConfig?: UpdateConfigRequest | undefined;
  /** At most one of `request` is set. */
  readonly createVolume?: CreateVolumeRequest | undefined;
  /** At most one of `request` is set. */
  readonly updateVolume?: UpdateVolumeRequest | undefined;
  /**
   * Managers that lack Placements.PlanChanges reject the following ones as invalid.
   * At most one of `request` is set.
   */
  readonly updateNode?: UpdateNodeRequest | undefined;
  /** At most one of `request` is set. */
  readonly removeNode?: RemoveNodeRequest | undefined;
  /** At most one of `request` is set. */
  readonly restoreService?: RestoreServiceRequest | undefined;
  /** At most one of `request` is set. */
  readonly rebalance?: RebalanceRequest | undefined;
  /**
   * Managers that lack Deployments.ApplyChanges reject the following ones as invalid.
   * At most one of `request` is set.
   */
  readonly stageService?: StageServiceRequest | undefined;
  /**
   * Does nothing unless the service is staged and has passed its hook.
   * At most one of `request` is set.
   */
  readonly resumeUpdate?: ResumeUpdateRequest | undefined;
}

/** The change to one slot, or to one node of a global service. */
export interface PlannedTask extends Message {
  readonly action: PlannedAction;
  readonly serviceName: string;
  readonly slot: number;
  /** The names of the nodes before and after. Empty if there is no task. */
  readonly fromNode: string;
  readonly toNode: string;
  /** For WAIT: the status that the task would have, and what the node that comes closest lacks. */
  readonly reason: string;
  readonly shortfall: string;
  /** True for a global service, whose tasks have no slot. */
  readonly global: boolean;
}

/** An operating system and CPU architecture. An empty field matches any value. */
export interface Platform extends Message {
  readonly architecture: string;
  readonly os: string;
}

/** The type and name of a plugin in a node's engine. */
export interface PluginDescription extends Message {
  readonly type: string;
  readonly name: string;
}

/** A permission that the user has granted to the plugin. */
export interface PluginPrivilege extends Message {
  readonly name: string;
  readonly description: string;
  readonly value: readonly string[];
}

/** The plugin to install on each node. */
export interface PluginSpec extends Message {
  readonly name: string;
  readonly remote: string;
  readonly privileges: readonly PluginPrivilege[];
  readonly disabled: boolean;
  readonly env: readonly string[];
}

/** Stored in base64 in the container label `swarmkit.ts.pod`. See docs/inside/executors.md. */
export interface Pod extends Message {
  /** The main container comes first. Sidecars start, and the steps of each container run, in this order. */
  readonly members: readonly PodMember[];
}

/** A container, or a step in a container's lifecycle. */
export interface PodMember extends Message {
  readonly name: string;
  readonly kind: PodMemberKind;
  /** Only the container, resources, log driver and platforms. Unset for the main container. */
  readonly spec?: TaskSpec | undefined;
  /** For a step: the name of its container. */
  readonly parent: string;
  /** For an init container: runs in the service's pre-deploy hook instead of in each task. */
  readonly runsOnce: boolean;
  readonly completion: PodMemberCompletion;
  /** For a sidecar: earlier containers that must be healthy before it starts. */
  readonly afterHealthy: readonly string[];
  /** For a sidecar: earlier containers whose mounts it shares, each as NAME or NAME:ro. */
  readonly volumesFrom: readonly string[];
  /** For the main container of a pre-deploy hook that consists only of init containers: it is created, but not started. */
  readonly isSkipped: boolean;
}

/** A published port of a service. */
export interface PortConfig extends Message {
  readonly name: string;
  readonly protocol: PortConfigProtocol;
  readonly targetPort: number;
  /** The published port. If 0, the allocator assigns one. */
  readonly publishedPort: number;
  readonly publishMode: PortConfigPublishMode;
}

/** The ports that the engine published on the host for one task. */
export interface PortStatus extends Message {
  readonly ports: readonly PortConfig[];
}

/** The security options that extend or restrict a container's privileges. */
export interface Privileges extends Message {
  readonly credentialSpec?: PrivilegesCredentialSpec | undefined;
  readonly selinuxContext?: PrivilegesSELinuxContext | undefined;
  readonly seccomp?: PrivilegesSeccompOpts | undefined;
  readonly apparmor?: PrivilegesAppArmorOpts | undefined;
  readonly noNewPrivileges: boolean;
}

/** The AppArmor settings of a container. */
export interface PrivilegesAppArmorOpts extends Message {
  readonly mode: PrivilegesAppArmorOptsAppArmorMode;
}

/** The source of a Windows container's credential spec. */
export interface PrivilegesCredentialSpec extends Message {
  /** At most one of `source` is set. */
  readonly file?: string | undefined;
  /** At most one of `source` is set. */
  readonly registry?: string | undefined;
  /** At most one of `source` is set. */
  readonly config?: string | undefined;
}

/** The container's SELinux label. */
export interface PrivilegesSELinuxContext extends Message {
  readonly disable: boolean;
  readonly user: string;
  readonly role: string;
  readonly type: string;
  readonly level: string;
}

/** The seccomp settings, which restrict the system calls that a container can make. */
export interface PrivilegesSeccompOpts extends Message {
  readonly mode: PrivilegesSeccompOptsSeccompMode;
  readonly profile: Uint8Array;
}

/** Carries one Raft message. */
export interface ProcessRaftMessageRequest extends Message {
  readonly message?: RaftpbMessage | undefined;
}

/** An empty response. Raft replies are sent as separate messages in the opposite direction. */
export interface ProcessRaftMessageResponse extends Message {}

/** A Compose file, a label file, a config's file or a seccomp profile. */
export interface ProjectFile extends Message {
  readonly path: string;
  readonly data: Uint8Array;
  readonly isExecutable: boolean;
}

/** What a deployment has read from its checkout, apart from variables, secrets and build contexts. */
export interface ProjectFiles extends Message {
  /** The project directory and the user's home directory, on the machine that deployed. */
  readonly directory: string;
  readonly userDirectory: string;
  /** In merge order. These paths and the following ones are relative to the project directory, or "-" for standard input. */
  readonly composeFiles: readonly string[];
  /** Their contents are stored as variables. */
  readonly envFiles: readonly string[];
  readonly files: readonly ProjectFile[];
  /** The values of --profile, --build and --upload-binds. */
  readonly profiles: readonly string[];
  readonly buildsAll: boolean;
  readonly uploadsBinds: boolean;
  readonly images: readonly ProjectImage[];
}

/** An image that the deployment has built. */
export interface ProjectImage extends Message {
  /** The name of the service, or of the pod's container as if it were a service. */
  readonly service: string;
  readonly image: string;
  readonly platforms: readonly Platform[];
}

/** A variable, or a change to one. */
export interface ProjectVariable extends Message {
  readonly name: string;
  /** The env file that a service or an include names, relative to the project directory. Empty for the project's own variables. */
  readonly file: string;
  readonly value: string;
  /** A removal is remembered, because it also affects what the files deploy. */
  readonly isRemoved: boolean;
  /** The leader sets this field and the following ones. */
  readonly author: string;
  readonly updatedAt?: Timestamp | undefined;
  /** Absent if an administrator or the caller wrote the variable. */
  readonly limit?: RightsLimit | undefined;
}

/** Describes the stored files of one revision. */
export interface ProjectVersion extends Message {
  readonly revision: number;
  readonly author: string;
  readonly savedAt?: Timestamp | undefined;
  /** Absent if an administrator or the caller wrote the files. */
  readonly limit?: RightsLimit | undefined;
  /** "sha256:", and the hexadecimal digest of the data's base64 encoding. */
  readonly digest: string;
}

/** Identifies a service whose update is held. */
export interface PromoteUpdateRequest extends Message {
  readonly serviceId: string;
  /** Promotes canaries that have failed or are not running, or continues after a failed pre-deploy hook. */
  readonly force: boolean;
  /** Promotes these services too, or none if any is rejected. Release 0.3.0 ignores them. */
  readonly otherServiceIds: readonly string[];
}

/** What `gateway enable` sets on the gateway's service. */
export interface ProxySettings extends Message {
  readonly image: string;
  readonly constraints: readonly string[];
  readonly httpPort: number;
  readonly httpsPort: number;
  /** Traefik's arguments. Empty if an earlier release has stored the settings; the next fields are then unset too. */
  readonly args: readonly string[];
  /** The connections that one client can keep open, or 0 for no limit. */
  readonly clientConnections: number;
  /** Whether the proxies have IPv6 addresses. */
  readonly ipv6: boolean;
  /** Whether the gateway's network is isolated, which it remains while the gateway is disabled. */
  readonly isolated: boolean;
}

/** A batch of log messages for one subscription. */
export interface PublishLogsMessage extends Message {
  readonly subscriptionId: string;
  readonly messages: readonly LogMessage[];
  /** True if the node has no more logs to send. The other fields may then be empty. */
  readonly close: boolean;
}

/** An empty response. */
export interface PublishLogsResponse extends Message {}

/** An image that the calling node has pulled. */
export interface PulledImage extends Message {
  /** The engine's ID. */
  readonly id: string;
  /** The engine's tags and digests. */
  readonly names: readonly string[];
  /** A reference with a digest, by which the node would pull the image again. */
  readonly source: string;
}

/** Describes an upload. */
export interface PushBlobHead extends Message {
  readonly blob?: BlobReference | undefined;
  readonly offset: number;
}

/** One part of an upload. */
export interface PushBlobRequest extends Message {
  /** At most one of `part` is set. */
  readonly head?: PushBlobHead | undefined;
  /**
   * A part of one Zstandard stream, which holds the blob from the offset on.
   * At most one of `part` is set.
   */
  readonly data?: Uint8Array | undefined;
}

/** Confirms that the blob is on this manager's disk. */
export interface PushBlobResponse extends Message {}

/** The Raft settings of the managers. */
export interface RaftConfig extends Message {
  /** The number of log entries between snapshots. 0 disables snapshots. */
  readonly snapshotInterval: number;
  /** The number of snapshots to retain in addition to the latest one. */
  readonly keepOldSnapshots: number;
  /**
   * The number of log entries to retain after a snapshot, so that a lagging follower can catch up
   * without a snapshot.
   */
  readonly logEntriesForSlowFollowers: number;
  /** The heartbeat interval in ticks. Changes do not affect a running manager. */
  readonly heartbeatTick: number;
  /** The election timeout in ticks. Changes do not affect a running manager. */
  readonly electionTick: number;
}

/** A batch of messages. */
export interface RaftLinkRequest extends Message {
  /** Encoded raftpb.Message values. */
  readonly messages: readonly Uint8Array[];
  /**
   * Identifies the sender's process. Set in the first request, which may have no messages. A manager generates
   * a random ID at each start, to detect hosts that run from copies of the same state directory.
   */
  readonly processId: string;
}

/** The initial acknowledgment. Raft responses use a separate stream in the opposite direction. */
export interface RaftLinkResponse extends Message {
  /** Identifies the node at this address and its process. */
  readonly nodeId: string;
  readonly processId: string;
}

/** A manager's membership record in the Raft group. */
export interface RaftMember extends Message {
  /**
   * The Raft ID. It is never 0, and the ID of a removed member is never reused.
   * A 64-bit integer as a decimal string.
   */
  readonly raftId: string;
  /** The manager's node ID. */
  readonly nodeId: string;
  readonly addr: string;
  readonly status: RaftMemberStatus;
}

/** The status of a manager as observed by its peers. */
export interface RaftMemberStatus extends Message {
  readonly leader: boolean;
  readonly reachability: RaftMemberStatusReachability;
  readonly message: string;
}

/** A configuration change for a single member. */
export interface RaftpbConfChange extends Message {
  /**
   * Lets the proposer recognize its own change.
   * A 64-bit integer as a decimal string.
   */
  readonly id: string;
  readonly type: RaftpbConfChangeType;
  /** A 64-bit integer as a decimal string. */
  readonly nodeId: string;
  /** A docker.swarmkit.v1.RaftMember. May be empty when a member is removed. */
  readonly context: Uint8Array;
}

/** One element of a ConfChangeV2. */
export interface RaftpbConfChangeSingle extends Message {
  readonly type: RaftpbConfChangeType;
  /** A 64-bit integer as a decimal string. */
  readonly nodeId: string;
}

/** A batch of configuration changes. */
export interface RaftpbConfChangeV2 extends Message {
  readonly transition: RaftpbConfChangeTransition;
  readonly changes: readonly RaftpbConfChangeSingle[];
  readonly context: Uint8Array;
}

/** The group's configuration. */
export interface RaftpbConfState extends Message {
  /** A 64-bit integer as a decimal string. */
  readonly voters: readonly string[];
  /** A 64-bit integer as a decimal string. */
  readonly learners: readonly string[];
  /**
   * The outgoing voters of a joint configuration.
   * A 64-bit integer as a decimal string.
   */
  readonly votersOutgoing: readonly string[];
  /** A 64-bit integer as a decimal string. */
  readonly learnersNext: readonly string[];
  /** Whether the leader leaves the joint configuration automatically. */
  readonly autoLeave: boolean;
}

/** A log entry. */
export interface RaftpbEntry extends Message {
  readonly Type: RaftpbEntryType;
  readonly Term: number;
  readonly Index: number;
  /** An InternalRaftRequest or a ConfChange. Empty in a new leader's no-op entry. */
  readonly Data: Uint8Array;
}

/** The state that a member must persist. */
export interface RaftpbHardState extends Message {
  readonly term: number;
  /**
   * The candidate that this member voted for in this term, or 0.
   * A 64-bit integer as a decimal string.
   */
  readonly vote: string;
  readonly commit: number;
}

/** A message between members. */
export interface RaftpbMessage extends Message {
  readonly type: RaftpbMessageType;
  /** A 64-bit integer as a decimal string. */
  readonly to: string;
  /** A 64-bit integer as a decimal string. */
  readonly from: string;
  readonly term: number;
  /** The term of the entry at `index`. */
  readonly logTerm: number;
  /** The index of the entry that precedes `entries`. */
  readonly index: number;
  readonly entries: readonly RaftpbEntry[];
  /** The commit index. */
  readonly commit: number;
  readonly snapshot: RaftpbSnapshot;
  readonly reject: boolean;
  /** The index to retry from after a rejection. */
  readonly rejectHint: number;
  /** Echoed in the response. On a vote request, it can indicate a leadership transfer. */
  readonly context: Uint8Array;
}

/** A snapshot. */
export interface RaftpbSnapshot extends Message {
  /** A docker.swarmkit.v1.Snapshot, or one chunk of it while in transit. */
  readonly data: Uint8Array;
  readonly metadata: RaftpbSnapshotMetadata;
}

/** The last log entry included in a snapshot, and the configuration at that entry. */
export interface RaftpbSnapshotMetadata extends Message {
  readonly confState: RaftpbConfState;
  readonly index: number;
  readonly term: number;
}

/** At most 100 services. */
export interface RebalanceRequest extends Message {
  readonly serviceIds: readonly string[];
}

/** The result of starting a rebalance. */
export interface RebalanceResponse extends Message {
  /** Why a service is left alone, by its ID. */
  readonly skipped: Readonly<Record<string, string>>;
}

/** A receiver's settings and the state of its deliveries. */
export interface ReceiverStatus extends Message {
  readonly name: string;
  readonly format: string;
  /** Absent for a heartbeat. */
  readonly delay?: Duration | undefined;
  /** Present only for a heartbeat. */
  readonly interval?: Duration | undefined;
  /** "new" before the first request, then "ok" or "failing". */
  readonly state: string;
  /** When the state began. */
  readonly since?: Timestamp | undefined;
  /** Why the latest request failed. */
  readonly error: string;
  readonly openProblems: number;
  readonly queuedMessages: number;
  /** The messages that the leader has given up on. */
  readonly droppedMessages: number;
  readonly deployments: boolean;
  readonly swarmName: string;
  readonly logLines: boolean;
  /**
   * The user who added the receiver. Unset if that was not recorded.
   * At most one of `_created_by` is set.
   */
  readonly createdBy?: string | undefined;
}

/** Everything that is needed to read the repository. */
export interface RecoveryKit extends Message {
  readonly variables: Readonly<Record<string, string>>;
}

/** Says what to bring back, and from when. */
export interface RecreateServicesRequest extends Message {
  /** A service or a stack. */
  readonly name: string;
  /** Ignores a service of that name. */
  readonly isStack: boolean;
  /** In Unix milliseconds, or 0 for the latest backups. */
  readonly untilMs: number;
  /** Instead of a time: a backup of one of the services, or of the swarm. */
  readonly backupId: string;
  /** Restores no data. */
  readonly keepsData: boolean;
  /** Accepts lost volumes and images, changed secrets, and other services that write to the data. */
  readonly force: boolean;
  /** These five are as in RestoreBackupRequest. */
  readonly copyName: string;
  readonly nodeId: string;
  readonly command: string;
  readonly volumes: readonly string[];
  readonly acceptedRisks: readonly string[];
}

/** Never has a spec or a secret. */
export interface RecreateServicesResponse extends Message {
  /** The saved services that exist now. */
  readonly serviceIds: readonly string[];
  /** The names of those that the request has created. */
  readonly created: readonly string[];
  /** The keys of the restore records to wait for. */
  readonly restoring: readonly string[];
  readonly notes: readonly string[];
  readonly warnings: readonly string[];
}

/** Why a change would be rejected. */
export interface RefusedChange extends Message {
  /** The zero-based position of the change in the request. */
  readonly index: number;
  /** The message that the Control API would return. */
  readonly message: string;
  /** The invalid part of the spec, such as "task.placement". Empty if unknown. */
  readonly field: string;
}

/** The lease to end, and its copy. */
export interface ReleaseCopyRequest extends Message {
  readonly leaseId: string;
  readonly name: string;
  readonly nodeId: string;
  /** "import" or "removal" if that operation has succeeded. */
  readonly completed: string;
}

/** The service as stored. */
export interface ReleaseResponse extends Message {
  readonly service?: Service | undefined;
}

/** A command as data. A client ignores an action whose kind it does not know, or that has a field that it does not expect. */
export interface RemedyAction extends Message {
  /** Such as "rollback" or "activate". */
  readonly kind: string;
  /** The name or ID of the object to act on. Empty for the swarm. */
  readonly name: string;
  /** The node that has a copy of a volume. */
  readonly node: string;
  /** The revision of a stack. */
  readonly revision: number;
}

/** Names the backups. */
export interface RemoveBackupsRequest extends Message {
  readonly backupIds: readonly string[];
}

/** Empty. */
export interface RemoveBackupsResponse extends Message {}

/** Identifies an uploaded certificate. */
export interface RemoveCertificateRequest extends Message {
  readonly name: string;
}

/** Empty. */
export interface RemoveCertificateResponse extends Message {}

/** Identifies the config to delete. */
export interface RemoveConfigRequest extends Message {
  readonly configId: string;
}

/** An empty response. */
export interface RemoveConfigResponse extends Message {}

/** Identifies the extension to delete. */
export interface RemoveExtensionRequest extends Message {
  readonly extensionId: string;
}

/** An empty response. */
export interface RemoveExtensionResponse extends Message {}

/** Either the name or the digest is set. */
export interface RemoveImageRequest extends Message {
  readonly name: string;
  readonly digest: string;
  /** Removes the image only from this stack. Required for a name that several stacks have. */
  readonly stack: string;
}

/** Confirms the removal. */
export interface RemoveImageResponse extends Message {}

/** Identifies a rule. */
export interface RemoveLoginRuleRequest extends Message {
  readonly name: string;
}

/** Has no fields. */
export interface RemoveLoginRuleResponse extends Message {}

/** Identifies the network to delete by ID, or by name if the ID is empty. */
export interface RemoveNetworkRequest extends Message {
  readonly name: string;
  readonly networkId: string;
}

/** An empty response. */
export interface RemoveNetworkResponse extends Message {}

/** Names the group. */
export interface RemoveNodeGroupRequest extends Message {
  readonly name: string;
  /** Leaves the machines running, as ordinary nodes. */
  readonly keepMachines: boolean;
}

/** Empty. */
export interface RemoveNodeGroupResponse extends Message {}

/** Identifies the node to delete. */
export interface RemoveNodeRequest extends Message {
  readonly nodeId: string;
  /** Removes the node even if it is still up. */
  readonly force: boolean;
}

/** An empty response. */
export interface RemoveNodeResponse extends Message {}

/** Names the receiver. */
export interface RemoveReceiverRequest extends Message {
  readonly name: string;
}

/** Empty. */
export interface RemoveReceiverResponse extends Message {}

/** Identifies the resource to delete. */
export interface RemoveResourceRequest extends Message {
  readonly resourceId: string;
}

/** An empty response. */
export interface RemoveResourceResponse extends Message {}

/** Identifies the secret to delete. */
export interface RemoveSecretRequest extends Message {
  readonly secretId: string;
}

/** An empty response. */
export interface RemoveSecretResponse extends Message {}

/** Identifies the service to delete. */
export interface RemoveServiceRequest extends Message {
  readonly serviceId: string;
}

/** An empty response. */
export interface RemoveServiceResponse extends Message {}

/** Identifies the task to delete. */
export interface RemoveTaskRequest extends Message {
  readonly taskId: string;
}

/** An empty response. */
export interface RemoveTaskResponse extends Message {}

/** Identifies the volume to delete. */
export interface RemoveVolumeRequest extends Message {
  readonly volumeId: string;
  /** Deletes the volume object immediately, without asking the CSI plugin to delete the volume. */
  readonly force: boolean;
}

/** An empty response. */
export interface RemoveVolumeResponse extends Message {}

/** Identifies a routed host. */
export interface RenewCertificateRequest extends Message {
  readonly host: string;
}

/** Empty. */
export interface RenewCertificateResponse extends Message {}

/** The lease to extend. */
export interface RenewCopyLeaseRequest extends Message {
  readonly leaseId: string;
}

/** A request to renew an expired certificate. */
export interface RenewExpiredRequest extends Message {
  /** PEM-encoded, including intermediate certificates. */
  readonly certificate: Uint8Array;
  /** PEM-encoded. */
  readonly csr: Uint8Array;
}

/** Empty, because the node already knows its ID. */
export interface RenewExpiredResponse extends Message {}

/** The calling node's fenced tasks. */
export interface RenewLeasesRequest extends Message {
  /** Tasks that are about to start, running or stopping. Only a task whose desired state is RUNNING can acquire a lease. */
  readonly taskIds: readonly string[];
  /**
   * Tasks that have no processes and will never start any, including those whose request got no response. A task's
   * status releases nothing: without this, its successor waits until the lease expires.
   */
  readonly releasedTaskIds: readonly string[];
}

/** A task that is not listed keeps the deadline that it had. If it has not started, its node asks again. */
export interface RenewLeasesResponse extends Message {
  readonly granted: readonly GrantedLease[];
}

/** At most 256 blobs. */
export interface ReplicateBlobsRequest extends Message {
  readonly blobs: readonly BlobReference[];
}

/** Confirms that the blobs are on this manager's disk. */
export interface ReplicateBlobsResponse extends Message {}

/** Runs a fixed number of tasks to completion. */
export interface ReplicatedJob extends Message {
  /** The maximum number of tasks that run concurrently. */
  readonly maxConcurrent: number;
  /** The number of tasks that must complete successfully. */
  readonly totalCompletions: number;
}

/** Runs a fixed number of tasks, each in its own slot. */
export interface ReplicatedService extends Message {
  readonly replicas: number;
}

/** The current names of one container on one network. */
export interface ReportContainerNamesRequest extends Message {
  readonly taskId: string;
  /** The container name comes first. Empty while the container is not running. */
  readonly names: readonly string[];
}

/** Confirms that the names are stored. */
export interface ReportContainerNamesResponse extends Message {}

/** All named volumes of the calling node. */
export interface ReportCopiesRequest extends Message {
  /** The node may not have described itself yet. */
  readonly hostname: string;
  readonly copies: readonly VolumeCopy[];
  /** By host path, the identity of the directory in which the node's tasks have last had files. */
  readonly directories: Readonly<Record<string, string>>;
  /** The stacks that have replaced a Compose project on this node. */
  readonly stacks: readonly string[];
  /** By host path, whether it is on the node's own disk. Unlike an identity, this is also known of an empty directory. */
  readonly localPaths: Readonly<Record<string, boolean>>;
  /** The volumes and host directories that have no files. The node reports again when a task has written the first one. */
  readonly empty: readonly string[];
  /** The volumes that the images of the node's tasks declare, and that the tasks keep although their specs lack them. */
  readonly imageVolumes: readonly ImageVolumes[];
  /** The data of the last protected task of each slot that has run on the node. */
  readonly lastMounts: readonly LastMounts[];
  /** By host path, the identity of each single file that the node's tasks have mounted. */
  readonly files: Readonly<Record<string, string>>;
  /** By host path, its place on a file server, as `//SERVER/PATH`. */
  readonly exports: Readonly<Record<string, string>>;
  /** By host path of a directory, where its file system is mounted. */
  readonly mountPoints: Readonly<Record<string, string>>;
}

/** The node must report again if there are changes, or if the response is incomplete. */
export interface ReportCopiesResponse extends Message {
  readonly changes: readonly MarkerChange[];
  /** True if only part of the report fitted into one transaction. */
  readonly isIncomplete: boolean;
  /**
   * The volumes that the node must keep from its engine's prune, and those that it must no longer keep. A volume that
   * is in neither list stays as it is, so its protection outlives its service.
   */
  readonly kept: readonly string[];
  readonly released: readonly string[];
  /** Whether each of the request's stacks has a service, or has left an old copy on the node. Older managers leave this empty. */
  readonly stacks: Readonly<Record<string, boolean>>;
  /** The host directories that a replica has left while they had no files, and that the next report must describe. */
  readonly leftPaths: readonly string[];
  /** The request's `last_mounts` that have new departures, which the node must store. */
  readonly departed: readonly LastMounts[];
}

/** Identifies draining tasks. */
export interface ReportDrainedRequest extends Message {
  readonly taskIds: readonly string[];
}

/** Empty. */
export interface ReportDrainedResponse extends Message {}

/** Requests the address of a member. */
export interface ResolveAddressRequest extends Message {
  /** A 64-bit integer as a decimal string. */
  readonly raftId: string;
}

/** Returns the member's address as `host:port`. */
export interface ResolveAddressResponse extends Message {
  readonly addr: string;
}

/** An image reference as the user specified it. */
export interface ResolveImageRequest extends Message {
  readonly image: string;
  /** Optional registry credentials, as in PullOptions. Sensitive. */
  readonly registryAuth: string;
  /** The stack of the service that will run the image. A name that was pushed for a stack resolves only with this. */
  readonly stack: string;
}

/** The resolved image. */
export interface ResolveImageResponse extends Message {
  /** The reference with its digest, for ContainerSpec. Unchanged if no node has an engine to pull it. */
  readonly image: string;
  /** The platforms that the image supports, for Placement. Empty if unknown. */
  readonly platforms: readonly Platform[];
}

/** A custom object whose kind is registered by an extension. */
export interface Resource extends Message {
  readonly id: string;
  readonly meta: Meta;
  readonly annotations: Annotations;
  /** The name of the extension that registered this kind. */
  readonly kind: string;
  readonly payload?: Any | undefined;
}

/** A reference to an object that a task depends on. */
export interface ResourceReference extends Message {
  readonly resourceId: string;
  readonly resourceType: ResourceType;
}

/** A task's resource limits and reservations. */
export interface ResourceRequirements extends Message {
  readonly limits?: Resources | undefined;
  /**
   * The resources that must be available on the node. The scheduler counts reservations but not
   * limits.
   */
  readonly reservations?: Resources | undefined;
  /** The swap limit. -1 means unlimited. If unset, the engine's default applies. */
  readonly swapBytes?: Int64Value | undefined;
  /** The swappiness, from 0 to 100. If unset, the engine's default applies. */
  readonly memorySwappiness?: Int64Value | undefined;
}

/** The resources that a node provides or a task uses. */
export interface Resources extends Message {
  /** CPU in billionths of a CPU. For example, 500,000,000 is half a CPU. */
  readonly nanoCpus: number;
  readonly memoryBytes: number;
  readonly generic: readonly GenericResource[];
}

/** Controls whether and when a terminated task is replaced. */
export interface RestartPolicy extends Message {
  readonly condition: RestartPolicyRestartCondition;
  /** The delay before the replacement task starts. Defaults to 5 seconds. */
  readonly delay?: Duration | undefined;
  /** The maximum number of restart attempts. 0 means unlimited. */
  readonly maxAttempts: number;
  /** The time window in which restart attempts are counted. If unset or zero, all attempts count. */
  readonly window?: Duration | undefined;
}

/** Says which backup to restore, and where. */
export interface RestoreBackupRequest extends Message {
  readonly serviceId: string;
  readonly backupId: string;
  /** Empty to prefer the node that has the data now. */
  readonly nodeId: string;
  /** Overrides the service's restore command. */
  readonly command: string;
  /** If set, the data goes to a new, isolated copy of the service with this name. */
  readonly copyName: string;
  /** For a command's output: the volumes to replace, as named in the spec. Empty for the one that the load changes. */
  readonly volumes: readonly string[];
  /** Accepts a backup that lacks some volumes. With a command's output, those on a lost node start empty. */
  readonly force: boolean;
  /** The names of the risks to which the user has consented. */
  readonly acceptedRisks: readonly string[];
}

/** Identifies the queued restore. */
export interface RestoreBackupResponse extends Message {
  /** The `id` field of the restore's record. */
  readonly restoreId: string;
}

/** An earlier spec of a service. */
export interface RestoreServiceRequest extends Message {
  /** Empty to create the service. */
  readonly serviceId: string;
  readonly serviceVersion?: Version | undefined;
  readonly spec?: ServiceSpec | undefined;
  /** Shown in the service's history. At most 100 characters. */
  readonly cause: string;
}

/** Applies to the restores that have not begun, or have failed. */
export interface ResumeRecoveryRequest extends Message {
  /** The `VOLUME/NODE_ID` or `PATH/NODE_ID` of the copies that keep their present files instead of getting a backup's. */
  readonly keptCopies: readonly string[];
}

/** Empty. */
export interface ResumeRecoveryResponse extends Message {}

/** Identifies a service whose update is paused. */
export interface ResumeUpdateRequest extends Message {
  readonly serviceId: string;
}

/** Selects what to reveal. */
export interface RevealProjectRequest extends Message {
  readonly stack: string;
  /** 0 for the variables. */
  readonly revision: number;
}

/** Has either the variables, or a revision's files. */
export interface RevealProjectResponse extends Message {
  readonly variables: readonly ProjectVariable[];
  readonly version?: ProjectVersion | undefined;
  /** A ProjectFiles message, compressed with gzip. */
  readonly data: Uint8Array;
}

/** Names an old copy, and the data that it replaces. */
export interface Revert extends Message {
  /** A volume's name, or a path of the host. */
  readonly name: string;
  readonly nodeId: string;
  /** A directory in that volume, if only its files are wanted. */
  readonly subpath: string;
  /** A volume or a path that a service mounts. */
  readonly target: string;
}

/** Replaces data of one service, which stops only once. */
export interface RevertCopyRequest extends Message {
  /** The fields of the only Revert. */
  readonly name: string;
  readonly nodeId: string;
  readonly subpath: string;
  readonly target: string;
  /** In place of those fields, so that a leader that can revert only one copy refuses the request. */
  readonly several: readonly Revert[];
}

/** Identifies the queued restore. */
export interface RevertCopyResponse extends Message {
  /** The name of the service, which is the key of the restore's record. */
  readonly service: string;
  /** The `id` field of that record. */
  readonly restoreId: string;
}

/** Names a token by its complete ID. */
export interface RevokeJoinTokenRequest extends Message {
  readonly id: string;
}

/** The token that can no longer be used. */
export interface RevokeJoinTokenResponse extends Message {
  readonly id: string;
}

/** Identifies a user or one of its keys. */
export interface RevokeUserRequest extends Message {
  /** The "#" and the digest may be omitted if the rest is unambiguous. */
  readonly name: string;
  /** A unique prefix of a key's ID. Empty for the user and all its keys. */
  readonly keyId: string;
  /**
   * Also succeed if the user or key is no longer valid, but access that it has issued still is.
   * At most one of `_may_be_revoked` is set.
   */
  readonly mayBeRevoked?: boolean | undefined;
}

/** What was revoked. */
export interface RevokeUserResponse extends Message {
  readonly name: string;
  readonly keyIds: readonly string[];
  /** The rules through which the user had logged in, and can log in again. */
  readonly rules: readonly string[];
  /** Unset if the leader does not record who issues access. */
  readonly issued?: IssuedAccess | undefined;
}

/** Appended to any unary request. The manager serves it as a deployer's, with the rights that the caller and the limit share. */
export interface RightsFields extends Message {
  readonly limit?: RightsLimit | undefined;
}

/** The rights of the deployers who wrote a part of a project. Whoever deploys that part must not use any others. */
export interface RightsLimit extends Message {
  readonly stack: string;
  readonly writers: readonly string[];
  /** As in UserGrant. */
  readonly routes: readonly string[];
  readonly ports: readonly string[];
  readonly workersOnly: boolean;
}

/** The swarm's root CA. */
export interface RootCA extends Message {
  /**
   * The CA's private key in PEM format. Empty if an external CA signs certificates. Sensitive; API
   * responses omit it.
   */
  readonly caKey: Uint8Array;
  /** The CA certificate in PEM format. The digest in the join tokens is computed from these bytes. */
  readonly caCert: Uint8Array;
  /** The certificate's digest: `sha256:` followed by hexadecimal digits. */
  readonly caCertHash: string;
  readonly joinTokens: JoinTokens;
  /** Set while a root CA rotation is in progress. */
  readonly rootRotation?: RootRotation | undefined;
  readonly lastForcedRotation: number;
}

/** The new root CA during a rotation. */
export interface RootRotation extends Message {
  readonly caCert: Uint8Array;
  /** The new CA's private key. Empty if an external CA signs certificates. Sensitive. */
  readonly caKey: Uint8Array;
  /**
   * The new root certificate, cross-signed by the old root. It is distributed as an intermediate
   * until all nodes trust the new root.
   */
  readonly crossSignedCaCert: Uint8Array;
}

/** A route and its backends. */
export interface RouteStatus extends Message {
  readonly host: string;
  /** Empty for the whole host. */
  readonly path: string;
  readonly port: number;
  readonly serviceId: string;
  readonly serviceName: string;
  /** The tasks that receive requests. */
  readonly healthyBackends: number;
  /** The tasks that should be running. */
  readonly backends: number;
  /** The ID of the host's certificate. Empty if it has none and none will be ordered. */
  readonly certificateId: string;
  /** Set if the route is not in effect because another service owns the host and path. */
  readonly ownerName: string;
  /** As in `--route`, such as `allow=10.0.0.0/8`. */
  readonly options: readonly string[];
}

/** Says what to back up. */
export interface RunBackupRequest extends Message {
  /** Empty for the swarm's state and images. */
  readonly serviceId: string;
  /** Saves the data even if most of it has disappeared since the last backup. */
  readonly force: boolean;
  /** Stops the backup that is running, instead of requesting one. */
  readonly cancel: boolean;
}

/** Identifies the queued backup. */
export interface RunBackupResponse extends Message {
  /** The backup has finished when the `served` field of its status record reaches this number. */
  readonly ticket: number;
}

/** Identifies a cron job. */
export interface RunJobRequest extends Message {
  readonly serviceId: string;
}

/** A service, and the process to run with its settings. */
export interface RunOneOffRequest extends Message {
  readonly serviceId: string;
  /** Must have an entrypoint or arguments. */
  readonly process?: OneOffProcess | undefined;
}

/** Marks a config that is used by the engine and is not exposed to the container. */
export interface RuntimeTarget extends Message {}

/** The files of a revision. */
export interface SaveProjectFilesRequest extends Message {
  readonly stack: string;
  readonly revision: number;
  /** As in RevealProjectResponse, and at most 256 KiB. The managers do not read it. */
  readonly data: Uint8Array;
  /**
   * Fails with ABORTED if there are current files, and they neither have base_digest nor equal the new ones. Earlier
   * releases ignore these fields.
   */
  readonly ifUnchanged: boolean;
  readonly baseDigest: string;
}

/** Empty. */
export interface SaveProjectFilesResponse extends Message {}

/** Empty. */
export interface SaveSnapshotRequest extends Message {}

/** A group's new limits. */
export interface ScaleNodeGroupRequest extends Message {
  readonly name: string;
  readonly min: number;
  readonly max: number;
}

/** Empty. */
export interface ScaleNodeGroupResponse extends Message {}

/** Selects the union of its lists. A service includes its cron runs and hooks. */
export interface SearchLogsRequest extends Message {
  readonly serviceIds: readonly string[];
  /** Also selects the removed services that had one of these names. */
  readonly serviceNames: readonly string[];
  readonly stacks: readonly string[];
  /** IDs, or prefixes of IDs. */
  readonly taskIds: readonly string[];
  /** Inclusive. */
  readonly since?: Timestamp | undefined;
  /** Inclusive. */
  readonly until?: Timestamp | undefined;
  /** Literal text that a line must contain: up to 256 characters, without a line break. */
  readonly text: string;
  readonly ignoreCase: boolean;
  /** 0 returns all matching lines, and -1-n the last n of each task. */
  readonly tail: number;
  /** If set, logs outside the scope are not selected. The leader sets it for a deployer. */
  readonly scope?: LogScope | undefined;
}

/** A batch of one task's lines, or a gap. A node that has any selected log sends at least one source, even without lines. */
export interface SearchLogsResponse extends Message {
  readonly source?: LogSource | undefined;
  /** Whole lines, except those over 1 MiB. Their `context` is empty. */
  readonly messages: readonly LogMessage[];
  readonly gap?: LogGap | undefined;
}

/** A stored secret. */
export interface Secret extends Message {
  readonly id: string;
  readonly meta: Meta;
  readonly spec: SecretSpec;
  /** True for secrets that the managers create for internal use. Listings omit them. */
  readonly internal: boolean;
}

/** A reference to a secret that a container uses. Both the ID and the name are required. */
export interface SecretReference extends Message {
  readonly secretId: string;
  readonly secretName: string;
  /** At most one of `target` is set. */
  readonly file?: FileTarget | undefined;
}

/** The definition of a secret. Only its labels can be updated. */
export interface SecretSpec extends Message {
  readonly annotations: Annotations;
  /**
   * The payload, which must be smaller than 500 KiB. Empty if a driver provides the value. API
   * responses omit it.
   */
  readonly data: Uint8Array;
  /** If the driver name is `golang`, the node renders the data as a template. */
  readonly templating?: Driver | undefined;
  /** An optional secret driver that provides the value for each task. */
  readonly driver?: Driver | undefined;
}

/**
 * A filter on objects. A filter that does not apply to the object kind is rejected, whereas Go
 * SwarmKit managers ignore it.
 */
export interface SelectBy extends Message {
  /** At most one of `By` is set. */
  readonly id?: string | undefined;
  /** At most one of `By` is set. */
  readonly idPrefix?: string | undefined;
  /** At most one of `By` is set. */
  readonly name?: string | undefined;
  /** At most one of `By` is set. */
  readonly namePrefix?: string | undefined;
  /** At most one of `By` is set. */
  readonly custom?: SelectByCustom | undefined;
  /** At most one of `By` is set. */
  readonly customPrefix?: SelectByCustom | undefined;
  /** At most one of `By` is set. */
  readonly serviceId?: string | undefined;
  /** At most one of `By` is set. */
  readonly nodeId?: string | undefined;
  /** At most one of `By` is set. */
  readonly slot?: SelectBySlot | undefined;
  /** At most one of `By` is set. */
  readonly desiredState?: TaskState | undefined;
  /** At most one of `By` is set. */
  readonly role?: NodeRole | undefined;
  /** At most one of `By` is set. */
  readonly membership?: NodeSpecMembership | undefined;
  /** At most one of `By` is set. */
  readonly referencedNetworkId?: string | undefined;
  /** At most one of `By` is set. */
  readonly referencedSecretId?: string | undefined;
  /** At most one of `By` is set. */
  readonly kind?: string | undefined;
  /** At most one of `By` is set. */
  readonly referencedConfigId?: string | undefined;
}

/** Selects objects by a custom index that an extension maintains. */
export interface SelectByCustom extends Message {
  readonly kind: string;
  readonly index: string;
  readonly value: string;
}

/** Selects objects by service and slot. */
export interface SelectBySlot extends Message {
  readonly serviceId: string;
  readonly slot: number;
}

/** A service, with its spec and current state. */
export interface Service extends Message {
  readonly id: string;
  readonly meta: Meta;
  readonly spec: ServiceSpec;
  /** The ports and virtual IPs (VIPs) allocated to the service. */
  readonly endpoint?: Endpoint | undefined;
  readonly updateStatus?: UpdateStatus | undefined;
  /** The spec that a rollback restores. */
  readonly previousSpec?: ServiceSpec | undefined;
  /** Marks the service for deletion once its tasks have been removed. */
  readonly pendingDelete: boolean;
  /** The version at which the current spec was set. Used to check whether a task is up to date. */
  readonly specVersion?: Version | undefined;
  readonly previousSpecVersion?: Version | undefined;
  /** Set only for jobs. */
  readonly jobStatus?: JobStatus | undefined;
}

/** At most 500 services. */
export interface ServicePage extends Message {
  readonly services: readonly Service[];
  readonly counts: readonly ServiceTaskCounts[];
  readonly ids: readonly string[];
}

/** A service's address and DNS names on one network. */
export interface ServicePlace extends Message {
  readonly networkId: string;
  /** The VIP, for example 10.0.1.2/24. Empty if the service's names resolve to its task addresses. */
  readonly virtualAddress: string;
  /** DNS names in addition to the service name. */
  readonly aliases: readonly string[];
}

/** The desired state of a service: what to run and how many tasks to run. */
export interface ServiceSpec extends Message {
  readonly annotations: Annotations;
  readonly task: TaskSpec;
  /** At most one of `mode` is set. */
  readonly replicated?: ReplicatedService | undefined;
  /** At most one of `mode` is set. */
  readonly global?: GlobalService | undefined;
  /** The rolling update settings. If unset, the defaults apply. Not supported for jobs. */
  readonly update?: UpdateConfig | undefined;
  /**
   * Superseded by `TaskSpec.networks`. Kept for compatibility with older clients.
   * @deprecated
   */
  readonly networks: readonly NetworkAttachmentConfig[];
  readonly endpoint?: EndpointSpec | undefined;
  /** The settings for rolling back to the previous spec. */
  readonly rollback?: UpdateConfig | undefined;
  /** At most one of `mode` is set. */
  readonly replicatedJob?: ReplicatedJob | undefined;
  /** At most one of `mode` is set. */
  readonly globalJob?: GlobalJob | undefined;
}

/** The task counts of a service. Omitted for a service with no existing or desired tasks. */
export interface ServiceTaskCounts extends Message {
  readonly serviceId: string;
  /** Excludes tasks on nodes that are down, because their status is stale. */
  readonly running: number;
  /** The number of replicas or, for a global service, of nodes that should run a task. */
  readonly wanted: number;
  /** For a job, the number of slots or nodes that have completed in the current iteration. */
  readonly completed: number;
}

/** The sum over a service's tasks on the selected nodes. */
export interface ServiceUsage extends Message {
  readonly serviceId: string;
  readonly latest: UsageSample;
  /** Oldest first. Includes tasks that have stopped since. Steps without samples are omitted. */
  readonly history: readonly UsageSample[];
  /** The number of tasks in `latest`. 0 if only history remains. */
  readonly taskCount: number;
}

/** Extends docker.swarmkit.v1.SessionMessage. Other implementations ignore the field. */
export interface SessionFloatingIp extends Message {
  readonly plan?: FloatingIpPlan | undefined;
}

/** Extends docker.swarmkit.v1.SessionMessage. Other implementations ignore the field. */
export interface SessionLogLimits extends Message {
  readonly limits?: LogLimits | undefined;
}

/** The swarm state that a node needs. Each message contains the full state. */
export interface SessionMessage extends Message {
  readonly sessionId: string;
  /**
   * The agent's own node object, from which the agent detects that its role or certificate must
   * change.
   */
  readonly node?: Node | undefined;
  /** The managers to connect to. The agent discards any manager that is not listed. */
  readonly managers: readonly WeightedPeer[];
  /** The network encryption keys. Sensitive. */
  readonly networkBootstrapKeys: readonly EncryptionKey[];
  /** The trusted root CA certificates in PEM format. */
  readonly RootCA: Uint8Array;
}

/** Opens a new session or resumes an existing one. */
export interface SessionRequest extends Message {
  readonly description?: NodeDescription | undefined;
  /** The ID of the previous session, if any. */
  readonly sessionId: string;
}

/** The top-level payload of a snapshot. */
export interface Snapshot extends Message {
  readonly version: SnapshotVersion;
  readonly membership: ClusterSnapshot;
  readonly store: StoreSnapshot;
}

/** One message of a backup stream. */
export interface SnapshotChunk extends Message {
  /** At most one of `part` is set. */
  readonly info?: SnapshotInfo | undefined;
  /**
   * At most 1 MiB.
   * At most one of `part` is set.
   */
  readonly data?: Uint8Array | undefined;
  /** At most one of `part` is set. */
  readonly end?: SnapshotEnd | undefined;
}

/** The size and checksum for verifying the file. */
export interface SnapshotEnd extends Message {
  readonly bytes: number;
  /** The digest of all `data` chunks. */
  readonly sha256: Uint8Array;
}

/** Describes the contents of a backup. */
export interface SnapshotInfo extends Message {
  readonly clusterId: string;
  /** The index of the last Raft log entry included. */
  readonly index: number;
  readonly createdAt?: Timestamp | undefined;
  /** Whether restoring the backup requires the unlock key. */
  readonly locked: boolean;
  readonly counts: readonly ObjectCount[];
}

/** Spreads tasks evenly across the values of a label. */
export interface SpreadOver extends Message {
  /** The label to spread over, for example `node.labels.zone`. */
  readonly spreadDescriptor: string;
}

/** The services of a stack after a deployment. Clients keep it, compressed with gzip, in the stack's history. */
export interface StackSnapshot extends Message {
  readonly services: readonly ServiceSpec[];
  /** The names of the services' networks, by ID. A deployment can recreate a network with another ID. */
  readonly networkNames: Readonly<Record<string, string>>;
}

/** A new spec of a service. */
export interface StageServiceRequest extends Message {
  /** Empty to create the service. */
  readonly serviceId: string;
  readonly serviceVersion?: Version | undefined;
  readonly spec?: ServiceSpec | undefined;
}

/** One change to the store. It carries the complete object, although a removal requires only the ID. */
export interface StoreAction extends Message {
  readonly action: StoreActionKind;
  /** At most one of `target` is set. */
  readonly node?: Node | undefined;
  /** At most one of `target` is set. */
  readonly service?: Service | undefined;
  /** At most one of `target` is set. */
  readonly task?: Task | undefined;
  /** At most one of `target` is set. */
  readonly network?: Network | undefined;
  /** At most one of `target` is set. */
  readonly cluster?: Cluster | undefined;
  /** At most one of `target` is set. */
  readonly secret?: Secret | undefined;
  /** At most one of `target` is set. */
  readonly resource?: Resource | undefined;
  /** At most one of `target` is set. */
  readonly extension?: Extension | undefined;
  /** At most one of `target` is set. */
  readonly config?: Config | undefined;
  /** At most one of `target` is set. */
  readonly volume?: Volume | undefined;
}

/** All objects in the store. */
export interface StoreSnapshot extends Message {
  readonly nodes: readonly Node[];
  readonly services: readonly Service[];
  readonly networks: readonly Network[];
  readonly tasks: readonly Task[];
  readonly clusters: readonly Cluster[];
  readonly secrets: readonly Secret[];
  readonly resources: readonly Resource[];
  readonly extensions: readonly Extension[];
  readonly configs: readonly Config[];
  readonly volumes: readonly Volume[];
}

/** The history in a Raft snapshot, as field 1000 of docker.swarmkit.v1.Snapshot. Other implementations ignore it. */
export interface StoredEventHistory extends Message {
  readonly logs: readonly StoredEventLog[];
}

/** The events of one category. */
export interface StoredEventLog extends Message {
  readonly category: string;
  /** Oldest first. */
  readonly segments: readonly EventSegment[];
  readonly gap?: EventGap | undefined;
}

/** Carries a Raft message or one chunk of it. */
export interface StreamRaftMessageRequest extends Message {
  readonly message?: RaftpbMessage | undefined;
}

/** An empty response. */
export interface StreamRaftMessageResponse extends Message {}

/** A batch of log messages. */
export interface SubscribeLogsMessage extends Message {
  readonly messages: readonly LogMessage[];
}

/** Specifies the logs to subscribe to. */
export interface SubscribeLogsRequest extends Message {
  readonly selector?: LogSelector | undefined;
  readonly options?: LogSubscriptionOptions | undefined;
}

/** A log subscription that the node must serve. */
export interface SubscriptionMessage extends Message {
  readonly id: string;
  readonly selector?: LogSelector | undefined;
  readonly options?: LogSubscriptionOptions | undefined;
  /** True if the subscription has been closed. */
  readonly close: boolean;
}

/** A summary of a change to one object. */
export interface SwarmEvent extends Message {
  /** The Raft index of the change. The events of one transaction share it. */
  readonly version: number;
  /** By the leader's clock. */
  readonly timeMs: number;
  /** `autoscale`, `backup`, `certificate`, `cluster`, `config`, `network`, `node`, `secret`, `service`, `task` or `volume`. */
  readonly kind: string;
  /** `create`, `update` or `remove`. */
  readonly action: string;
  readonly objectId: string;
  readonly name: string;
  /** The object's new state, for people. It may contain control characters. */
  readonly message: string;
  readonly serviceId: string;
  readonly serviceName: string;
  readonly nodeId: string;
  readonly nodeName: string;
  /** What an update changed in a service or node, under Docker's keys, such as `replicas.old` and `replicas.new`. */
  readonly changes: Readonly<Record<string, string>>;
  /** The order of the event within its transaction. */
  readonly position: number;
  /** For a run and its tasks, the ID of the cron job or of the service with the pre-deploy hook. */
  readonly ownerId: string;
  /** The user who made the change, or `root`. Empty for the swarm's own changes, and under Docker or an earlier release. */
  readonly author: string;
}

/** One problem. */
export interface SwarmProblem extends Message {
  /** Stays the same while the problem lasts. */
  readonly id: string;
  /** What the subject names, such as "service", "node" or "swarm". */
  readonly kind: string;
  /** A sentence, such as "Task web.2 is waiting for a node". */
  readonly title: string;
  /** One for each cause, and at least one. All have the same code, severity and subject. */
  readonly findings: readonly Finding[];
  /** The node if the kind is "node", and otherwise the service. May be empty. */
  readonly objectId: string;
  /** The task that has failed, or else the one that is explained. May be empty. */
  readonly taskId: string;
  /** The last change of the task, update or node in Unix milliseconds, or 0. */
  readonly changedAt: number;
  /** Every code that applies, starting with that of the findings. Empty if the leader is of release 0.5.0. */
  readonly codes: readonly string[];
  /** The masked output of a failed backup, verification or restore. Empty for a viewer. */
  readonly logLines: readonly string[];
}

/** Empty. */
export interface TakeOverRepositoryRequest extends Message {}

/** Identifies the queued backup of the swarm. */
export interface TakeOverRepositoryResponse extends Message {
  readonly ticket: number;
}

/**
 * A single execution of a service in one slot or on one node. A task never runs twice; a restart
 * replaces it with a new task.
 */
export interface Task extends Message {
  readonly id: string;
  readonly meta: Meta;
  /** Copied from the service when the task is created. */
  readonly spec: TaskSpec;
  readonly serviceId: string;
  /**
   * The slot number. Slots start at 1 for replicated services and at 0 for replicated jobs. Global
   * tasks always use 0.
   */
  readonly slot: number;
  /** Empty until the scheduler assigns a node. Tasks of global services have a node from the start. */
  readonly nodeId: string;
  /** The task's own annotations, which are usually empty. */
  readonly annotations: Annotations;
  /** The service's annotations at the time the task was created. */
  readonly serviceAnnotations: Annotations;
  readonly status: TaskStatus;
  /** The target state set by the managers. It only advances to higher states. */
  readonly desiredState: TaskState;
  readonly networks: readonly NetworkAttachment[];
  readonly endpoint?: Endpoint | undefined;
  /** The log driver from the spec, or the swarm's default at the time the task was created. */
  readonly logDriver?: Driver | undefined;
  /**
   * The version of the service spec from which the task was created. If unset, the specs are
   * compared directly.
   */
  readonly specVersion?: Version | undefined;
  readonly assignedGenericResources: readonly GenericResource[];
  /** The job iteration that the task belongs to. */
  readonly jobIteration?: Version | undefined;
  /** The volumes selected for the task's mounts. */
  readonly volumes: readonly VolumeAttachment[];
}

/** Default values for settings that a task spec omits. */
export interface TaskDefaults extends Message {
  readonly logDriver?: Driver | undefined;
}

/** At most 500 tasks. */
export interface TaskPage extends Message {
  readonly tasks: readonly Task[];
  readonly ids: readonly string[];
}

/** Defines a task's workload, resources and placement. */
export interface TaskSpec extends Message {
  /** At most one of `runtime` is set. */
  readonly container?: ContainerSpec | undefined;
  readonly resources?: ResourceRequirements | undefined;
  /** If unset, the task is always restarted after a delay of 5 seconds. */
  readonly restart?: RestartPolicy | undefined;
  readonly placement?: Placement | undefined;
  /** If unset, the swarm's default log driver is used. */
  readonly logDriver?: Driver | undefined;
  readonly networks: readonly NetworkAttachmentConfig[];
  /** At most one of `runtime` is set. */
  readonly attachment?: NetworkAttachmentSpec | undefined;
  /** Changing this counter replaces all tasks, even if nothing else has changed. */
  readonly forceUpdate: number;
  /** At most one of `runtime` is set. */
  readonly generic?: GenericRuntimeSpec | undefined;
  /** Objects that the task needs in addition to those that its container spec references. */
  readonly resourceReferences: readonly ResourceReference[];
}

/** The last observed status of a task. */
export interface TaskStatus extends Message {
  /** The time of the observation, according to the clock of the node that made it. */
  readonly timestamp?: Timestamp | undefined;
  readonly state: TaskState;
  readonly message: string;
  /** The error message, if the task failed. */
  readonly err: string;
  /** At most one of `runtime_status` is set. */
  readonly container?: ContainerStatus | undefined;
  readonly portStatus?: PortStatus | undefined;
  /** The leader that wrote this status to the store. */
  readonly appliedBy: string;
  /**
   * The time at which the status was stored, according to the leader's clock. Unlike `timestamp`,
   * it can be compared across tasks.
   */
  readonly appliedAt?: Timestamp | undefined;
}

/** The usage of a running task. */
export interface TaskUsage extends Message {
  readonly taskId: string;
  readonly latest: UsageSample;
  /** Oldest first. Steps without samples are omitted. */
  readonly history: readonly UsageSample[];
  readonly serviceId: string;
  readonly nodeId: string;
  /** The average over the last 30 s. */
  readonly recentCpuCores: number;
  /** False if the task's traffic cannot be measured, as on the host's network. The network rates are then 0. */
  readonly hasNetwork: boolean;
  /** False if the kernel does not account for the task's disk I/O. The disk rates are then 0. */
  readonly hasDisk: boolean;
  /** The parts of `latest`, if the task has sidecars or lifecycle hooks. */
  readonly containers: readonly ContainerUsage[];
}

/** The full list of the node's tasks. */
export interface TasksMessage extends Message {
  readonly tasks: readonly Task[];
}

/** Opens the task stream for a session. */
export interface TasksRequest extends Message {
  readonly sessionId: string;
}

/** Names the receiver. */
export interface TestReceiverRequest extends Message {
  readonly name: string;
}

/** Empty. */
export interface TestReceiverResponse extends Message {}

/** A point in time: seconds since the Unix epoch, and nanoseconds from 0 to 999,999,999. */
export interface Timestamp extends Message {
  readonly seconds: number;
  readonly nanos: number;
}

/** A location in terms defined by the CSI plugin, such as a zone and a rack. */
export interface Topology extends Message {
  readonly segments: Readonly<Record<string, string>>;
}

/** The required and preferred topologies from which a volume is accessible. */
export interface TopologyRequirement extends Message {
  readonly requisite: readonly Topology[];
  readonly preferred: readonly Topology[];
}

/** A node that did not report. */
export interface UnavailableUsage extends Message {
  readonly nodeId: string;
  /** A message for users that names the node. */
  readonly reason: string;
}

/** Specifies an update to a cluster object. */
export interface UpdateClusterRequest extends Message {
  readonly clusterId: string;
  /** The version on which the update is based. The request fails if it is not the current version. */
  readonly clusterVersion?: Version | undefined;
  readonly spec?: ClusterSpec | undefined;
  readonly rotation: KeyRotation;
}

/** Returns the updated cluster object. */
export interface UpdateClusterResponse extends Message {
  readonly cluster?: Cluster | undefined;
}

/** The settings for a rolling update or rollback of a service. */
export interface UpdateConfig extends Message {
  /** The number of slots to update at a time. 0 updates all slots at once. */
  readonly parallelism: number;
  /** The delay between batches. */
  readonly delay: Duration;
  readonly failureAction: UpdateConfigFailureAction;
  /**
   * How long each new task is monitored after it starts. A failure in this period counts against
   * the update. Defaults to 5 seconds.
   */
  readonly monitor?: Duration | undefined;
  /** The tolerated fraction of failed tasks, from 0 to 1. Exceeding it triggers the failure action. */
  readonly maxFailureRatio: number;
  readonly order: UpdateConfigUpdateOrder;
}

/** Specifies an update to a config. */
export interface UpdateConfigRequest extends Message {
  readonly configId: string;
  /** The version on which the update is based. The request fails if it is not the current version. */
  readonly configVersion?: Version | undefined;
  readonly spec?: ConfigSpec | undefined;
}

/** Returns the updated config. */
export interface UpdateConfigResponse extends Message {
  readonly config?: Config | undefined;
}

/** The replacement for the rule of the same name. */
export interface UpdateLoginRuleRequest extends Message {
  readonly rule?: LoginRule | undefined;
  /**
   * The secret of the rule's issuer and client, which all rules with both share. No response contains it. Unset keeps the
   * secret, and empty removes it.
   * At most one of `_client_secret` is set.
   */
  readonly clientSecret?: string | undefined;
}

/** Specifies an update to a node. */
export interface UpdateNodeRequest extends Message {
  readonly nodeId: string;
  /** The version on which the update is based. The request fails if it is not the current version. */
  readonly nodeVersion?: Version | undefined;
  readonly spec?: NodeSpec | undefined;
}

/** Returns the updated node. */
export interface UpdateNodeResponse extends Message {
  readonly node?: Node | undefined;
}

/** Specifies an update to a resource. */
export interface UpdateResourceRequest extends Message {
  readonly resourceId: string;
  /** The version on which the update is based. The request fails if it is not the current version. */
  readonly resourceVersion?: Version | undefined;
  readonly annotations?: Annotations | undefined;
  readonly payload?: Any | undefined;
}

/** Returns the updated resource. */
export interface UpdateResourceResponse extends Message {
  readonly resource?: Resource | undefined;
}

/** Specifies an update to a secret. */
export interface UpdateSecretRequest extends Message {
  readonly secretId: string;
  /** The version on which the update is based. The request fails if it is not the current version. */
  readonly secretVersion?: Version | undefined;
  readonly spec?: SecretSpec | undefined;
}

/** Returns the updated secret. */
export interface UpdateSecretResponse extends Message {
  readonly secret?: Secret | undefined;
}

/** Specifies an update to a service. */
export interface UpdateServiceRequest extends Message {
  readonly serviceId: string;
  /** The version on which the update is based. The request fails if it is not the current version. */
  readonly serviceVersion?: Version | undefined;
  /** The new spec. It is validated even when the request is a rollback. */
  readonly spec?: ServiceSpec | undefined;
  readonly rollback: UpdateServiceRequestRollback;
}

/** Returns the updated service. */
export interface UpdateServiceResponse extends Message {
  readonly service?: Service | undefined;
}

/** The progress of a service's update or rollback. */
export interface UpdateStatus extends Message {
  readonly state: UpdateStatusUpdateState;
  readonly startedAt?: Timestamp | undefined;
  readonly completedAt?: Timestamp | undefined;
  readonly message: string;
}

/** A batch of task status updates. */
export interface UpdateTaskStatusRequest extends Message {
  readonly sessionId: string;
  readonly updates: readonly UpdateTaskStatusRequestTaskStatusUpdate[];
}

/** The new status of one task. */
export interface UpdateTaskStatusRequestTaskStatusUpdate extends Message {
  readonly taskId: string;
  readonly status?: TaskStatus | undefined;
}

/** An empty acknowledgment, sent before the updates are written to the store. */
export interface UpdateTaskStatusResponse extends Message {}

/** The new grant of an added user. */
export interface UpdateUserRequest extends Message {
  readonly name: string;
  readonly grant?: UserGrant | undefined;
  /** Unless it is 0, the call returns ABORTED if the user has another version. */
  readonly version: number;
}

/** Changes to variables. */
export interface UpdateVariablesRequest extends Message {
  readonly stack: string;
  readonly variables: readonly ProjectVariable[];
  /** The values may come from a stale checkout, so the admission rules judge them. */
  readonly isDeployment: boolean;
  /** Removes every variable first. An administrator's request also forgets the replaced values and secrets. */
  readonly removesAll: boolean;
  /**
   * The values are those from before the caller's deployment, which has failed. Each variable that nobody has changed
   * since becomes what it was, with its author. The others are ignored.
   */
  readonly isUndo: boolean;
  /**
   * Fails with ABORTED unless each variable still has the given updated_at, which is absent for a new one. Earlier
   * releases ignore this field.
   */
  readonly ifUnchanged: boolean;
}

/** Empty. */
export interface UpdateVariablesResponse extends Message {}

/** Specifies an update to a volume. */
export interface UpdateVolumeRequest extends Message {
  readonly volumeId: string;
  /** The version on which the update is based. The request fails if it is not the current version. */
  readonly volumeVersion?: Version | undefined;
  readonly spec?: VolumeSpec | undefined;
}

/** Returns the updated volume. */
export interface UpdateVolumeResponse extends Message {
  readonly volume?: Volume | undefined;
}

/** A batch of volume status updates from a node. */
export interface UpdateVolumeStatusRequest extends Message {
  readonly sessionId: string;
  readonly updates: readonly UpdateVolumeStatusRequestVolumeStatusUpdate[];
}

/** The new status of one volume. */
export interface UpdateVolumeStatusRequestVolumeStatusUpdate extends Message {
  readonly id: string;
  /** True if the node no longer uses the volume. */
  readonly unpublished: boolean;
}

/** An empty acknowledgment, sent before the updates are written to the store. */
export interface UpdateVolumeStatusResponse extends Message {}

/** Usage averaged over one sampling interval or one history step. */
export interface UsageSample extends Message {
  /** The end of the interval on the leader's clock, in milliseconds since the Unix epoch. Set only in a history. */
  readonly timeMs: number;
  /** 1.5 means one and a half cores, which `docker stats` shows as 150%. */
  readonly cpuCores: number;
  /** Excludes reclaimable page cache. */
  readonly memoryBytes: number;
  readonly diskReadBytesPerSecond: number;
  readonly diskWriteBytesPerSecond: number;
  readonly networkReceiveBytesPerSecond: number;
  readonly networkTransmitBytesPerSecond: number;
}

/** An added user, or a person or pipeline that has logged in. */
export interface User extends Message {
  /** After a login, a readable name, "#" and a digest of the issuer and the subject. "root" on the control socket. */
  readonly name: string;
  readonly grant?: UserGrant | undefined;
  /**
   * The login rule that gives the grant. Empty for an added user. WhoAmI and Login separate several rules by commas, and
   * return the union of their grants.
   */
  readonly rule: string;
  /** Oldest first. WhoAmI and Login return only the caller's key. */
  readonly keys: readonly UserKey[];
  /** Changes with the grant. */
  readonly version: number;
  /**
   * The user who added this one. Unset if that was not recorded.
   * At most one of `_created_by` is set.
   */
  readonly createdBy?: string | undefined;
}

/** What a user may do. Only a deployer has the fields other than the role. */
export interface UserGrant extends Message {
  /** "viewer", "deployer" or "admin". */
  readonly role: string;
  readonly stacks: readonly string[];
  readonly exec: boolean;
  /** HOST, HOST/PATH or *.DOMAIN, in lowercase. */
  readonly routes: readonly string[];
  /** PORT or FIRST-LAST. */
  readonly ports: readonly string[];
  readonly workersOnly: boolean;
}

/** A key that has not been revoked. */
export interface UserKey extends Message {
  readonly id: string;
  /** "added", "login", "link", or "unused-link" for an invitation that nobody has used yet. */
  readonly origin: string;
  readonly createdAt?: Timestamp | undefined;
  /** Unset if the key does not expire. */
  readonly expiresAt?: Timestamp | undefined;
  readonly isExpired: boolean;
  /**
   * The user who added the key or issued the invitation. Unset if that was not recorded.
   * At most one of `_created_by` is set.
   */
  readonly createdBy?: string | undefined;
}

/** A user as stored. */
export interface UserResponse extends Message {
  readonly user?: User | undefined;
}

/** Says which backup to verify. */
export interface VerifyBackupRequest extends Message {
  /** Empty for the swarm's state and images. */
  readonly serviceId: string;
  /** One of that service's backups. Empty for the latest. */
  readonly backupId: string;
  /** Stops the verification that is running or requested. */
  readonly cancel: boolean;
}

/** Identifies the queued verification. */
export interface VerifyBackupResponse extends Message {
  /** The `ticket` field of the service's verification record. */
  readonly ticket: number;
}

/** The version of an object. An update must specify the version that it modifies. */
export interface Version extends Message {
  /**
   * The Raft index at the start of the transaction. All objects written by one transaction have the
   * same index.
   */
  readonly index: number;
}

/** A cluster volume, which a CSI plugin provides. */
export interface Volume extends Message {
  readonly id: string;
  readonly meta: Meta;
  readonly spec: VolumeSpec;
  /** One entry for each node on which the volume is published, being published or being unpublished. */
  readonly publishStatus: readonly VolumePublishStatus[];
  /** Unset until the CSI plugin has created the volume. */
  readonly volumeInfo?: VolumeInfo | undefined;
  /** Marks the object for deletion once the CSI plugin has deleted the volume. */
  readonly pendingDelete: boolean;
}

/** Defines how a cluster volume can be accessed. */
export interface VolumeAccessMode extends Message {
  readonly scope: VolumeAccessModeScope;
  readonly sharing: VolumeAccessModeSharing;
  /** At most one of `access_type` is set. */
  readonly block?: VolumeAccessModeBlockVolume | undefined;
  /** At most one of `access_type` is set. */
  readonly mount?: VolumeAccessModeMountVolume | undefined;
}

/** Exposes the volume as a block device. */
export interface VolumeAccessModeBlockVolume extends Message {}

/** Exposes the volume as a mounted file system. */
export interface VolumeAccessModeMountVolume extends Message {
  readonly fsType: string;
  readonly mountFlags: readonly string[];
}

/** A volume assigned to an agent, with all the data that the CSI plugin on that node needs. */
export interface VolumeAssignment extends Message {
  readonly id: string;
  readonly volumeId: string;
  readonly driver?: Driver | undefined;
  readonly volumeContext: Readonly<Record<string, string>>;
  readonly publishContext: Readonly<Record<string, string>>;
  readonly accessMode?: VolumeAccessMode | undefined;
  readonly secrets: readonly VolumeSecret[];
}

/** The volume that the scheduler selected for one of a task's mounts. */
export interface VolumeAttachment extends Message {
  readonly id: string;
  readonly source: string;
  readonly target: string;
}

/** The capability of a volume, in the format that the CSI specification defines. */
export interface VolumeCapability extends Message {
  /** At most one of `access_type` is set. */
  readonly block?: VolumeCapabilityBlockVolume | undefined;
  /** At most one of `access_type` is set. */
  readonly mount?: VolumeCapabilityMountVolume | undefined;
  readonly accessMode?: VolumeCapabilityAccessMode | undefined;
}

/** Controls concurrent read and write access to the volume. */
export interface VolumeCapabilityAccessMode extends Message {
  readonly mode: VolumeCapabilityAccessModeMode;
}

/** Exposes the volume as a block device. */
export interface VolumeCapabilityBlockVolume extends Message {}

/** Exposes the volume as a mounted file system. */
export interface VolumeCapabilityMountVolume extends Message {
  readonly fsType: string;
  readonly mountFlags: readonly string[];
}

/** A named volume on the calling node. */
export interface VolumeCopy extends Message {
  readonly name: string;
  readonly marker?: CopyMarker | undefined;
}

/** Information that the CSI plugin reports about a volume after creating it. */
export interface VolumeInfo extends Message {
  readonly capacityBytes: number;
  readonly volumeContext: Readonly<Record<string, string>>;
  /** The ID that the plugin uses for the volume. Empty until the volume is created. */
  readonly volumeId: string;
  readonly accessibleTopology: readonly Topology[];
}

/** The publish status of a volume on one node. */
export interface VolumePublishStatus extends Message {
  readonly nodeId: string;
  readonly state: VolumePublishStatusState;
  /** Opaque data that the CSI controller returns for the plugin on the node. */
  readonly publishContext: Readonly<Record<string, string>>;
  readonly message: string;
}

/** A secret that is passed to a CSI plugin under the key that the plugin expects. */
export interface VolumeSecret extends Message {
  readonly key: string;
  /** The ID or name of a swarm secret. */
  readonly secret: string;
}

/** The definition of a cluster volume, which a CSI plugin provides. */
export interface VolumeSpec extends Message {
  readonly annotations: Annotations;
  /** The volume's group. A mount can reference a group instead of a specific volume. */
  readonly group: string;
  readonly driver?: Driver | undefined;
  readonly accessMode?: VolumeAccessMode | undefined;
  readonly secrets: readonly VolumeSecret[];
  readonly AccessibilityRequirements?: TopologyRequirement | undefined;
  readonly capacityRange?: CapacityRange | undefined;
  readonly availability: VolumeSpecVolumeAvailability;
}

/** Extends docker.swarmkit.v1.WatchMessage.Event. Other implementations ignore the field. */
export interface WatchAuthor extends Message {
  readonly author: string;
}

/** The changes made by one transaction. */
export interface WatchMessage extends Message {
  readonly events: readonly WatchMessageEvent[];
  /** The version from which to resume the watch. Unset if unknown. */
  readonly version?: Version | undefined;
}

/** A change to one object. */
export interface WatchMessageEvent extends Message {
  readonly action: WatchActionKind;
  readonly object?: Object | undefined;
  /**
   * The previous state of the object. Set only for updates, only if requested, and never for
   * events replayed from the log.
   */
  readonly oldObject?: Object | undefined;
}

/** Specifies the changes to watch and the version to start from. */
export interface WatchRequest extends Message {
  readonly entries: readonly WatchRequestWatchEntry[];
  /**
   * Starts the watch after this version instead of at the current one. The request fails if the
   * Raft log no longer contains that version.
   */
  readonly resumeFrom?: Version | undefined;
  /** Includes the previous state of the object in each update event. */
  readonly includeOldObject: boolean;
}

/**
 * An object kind and a list of filters, all of which must match. A change is sent if it matches
 * any entry.
 */
export interface WatchRequestWatchEntry extends Message {
  /**
   * The object kind in lowercase, such as `node`, `service` or `task`. Any name that is not a
   * built-in kind selects resources of that kind.
   */
  readonly kind: string;
  /** A bitmask of the actions to watch. */
  readonly action: number;
  readonly filters: readonly SelectBy[];
}

/** A manager and its relative weight, which determines how often it is selected. */
export interface WeightedPeer extends Message {
  readonly peer?: Peer | undefined;
  readonly weight: number;
}

/** Has no parameters. */
export interface WhoAmIRequest extends Message {}

/** All message types, by name. */
export interface MessageTypes {
  readonly AcceptancePolicy: AcceptancePolicy;
  readonly AcceptancePolicyRoleAdmissionPolicy: AcceptancePolicyRoleAdmissionPolicy;
  readonly AcceptancePolicyRoleAdmissionPolicySecret: AcceptancePolicyRoleAdmissionPolicySecret;
  readonly AcmeDnsSettings: AcmeDnsSettings;
  readonly AcmeSettings: AcmeSettings;
  readonly AddCertificateRequest: AddCertificateRequest;
  readonly AddCertificateResponse: AddCertificateResponse;
  readonly AddLoginRuleRequest: AddLoginRuleRequest;
  readonly AddReceiverRequest: AddReceiverRequest;
  readonly AddReceiverResponse: AddReceiverResponse;
  readonly AddUserKeyRequest: AddUserKeyRequest;
  readonly AddUserRequest: AddUserRequest;
  readonly AdmissionFields: AdmissionFields;
  readonly Annotations: Annotations;
  readonly AnnounceChangesRequest: AnnounceChangesRequest;
  readonly AnnounceChangesResponse: AnnounceChangesResponse;
  readonly AnnounceShutdownRequest: AnnounceShutdownRequest;
  readonly AnnounceShutdownResponse: AnnounceShutdownResponse;
  readonly Any: Any;
  readonly ApplyChangesRequest: ApplyChangesRequest;
  readonly ApplyChangesResponse: ApplyChangesResponse;
  readonly ApplyRequest: ApplyRequest;
  readonly ApplyResponse: ApplyResponse;
  readonly Assignment: Assignment;
  readonly AssignmentChange: AssignmentChange;
  readonly AssignmentsMessage: AssignmentsMessage;
  readonly AssignmentsRequest: AssignmentsRequest;
  readonly AttachContainerRequest: AttachContainerRequest;
  readonly AttachContainerResponse: AttachContainerResponse;
  readonly AttachNetworkRequest: AttachNetworkRequest;
  readonly AttachNetworkResponse: AttachNetworkResponse;
  readonly AuditEntry: AuditEntry;
  readonly AuditSource: AuditSource;
  readonly AuthorSpan: AuthorSpan;
  readonly AwaitDrainedRequest: AwaitDrainedRequest;
  readonly AwaitDrainedResponse: AwaitDrainedResponse;
  readonly BackupEntry: BackupEntry;
  readonly BackupFile: BackupFile;
  readonly BackupTree: BackupTree;
  readonly BackupWarning: BackupWarning;
  readonly BlacklistedCertificate: BlacklistedCertificate;
  readonly BlobData: BlobData;
  readonly BlobReference: BlobReference;
  readonly BlobState: BlobState;
  readonly BoolValue: BoolValue;
  readonly CAConfig: CAConfig;
  readonly CancelMoveRequest: CancelMoveRequest;
  readonly CancelRestoreRequest: CancelRestoreRequest;
  readonly CancelRestoreResponse: CancelRestoreResponse;
  readonly CapacityRange: CapacityRange;
  readonly CarriedEndpoint: CarriedEndpoint;
  readonly CarriedNetwork: CarriedNetwork;
  readonly CarriedService: CarriedService;
  readonly CarriedSubnet: CarriedSubnet;
  readonly Certificate: Certificate;
  readonly CertificateStatus: CertificateStatus;
  readonly ChangeIntent: ChangeIntent;
  readonly CheckBackupsRequest: CheckBackupsRequest;
  readonly CheckBackupsResponse: CheckBackupsResponse;
  readonly CheckChangesRequest: CheckChangesRequest;
  readonly CheckChangesResponse: CheckChangesResponse;
  readonly CheckImagesRequest: CheckImagesRequest;
  readonly CheckImagesResponse: CheckImagesResponse;
  readonly CheckRecoveryRequest: CheckRecoveryRequest;
  readonly CheckRecoveryResponse: CheckRecoveryResponse;
  readonly CheckVariablesRequest: CheckVariablesRequest;
  readonly CheckVariablesResponse: CheckVariablesResponse;
  readonly CheckedImage: CheckedImage;
  readonly ChooseCopyRequest: ChooseCopyRequest;
  readonly ClearMovesRequest: ClearMovesRequest;
  readonly Cluster: Cluster;
  readonly ClusterSnapshot: ClusterSnapshot;
  readonly ClusterSpec: ClusterSpec;
  readonly CommitImageRequest: CommitImageRequest;
  readonly CommitImageResponse: CommitImageResponse;
  readonly Config: Config;
  readonly ConfigReference: ConfigReference;
  readonly ConfigSpec: ConfigSpec;
  readonly ConfigureAcmeDnsRequest: ConfigureAcmeDnsRequest;
  readonly ConfigureAcmeDnsResponse: ConfigureAcmeDnsResponse;
  readonly ConfigureAcmeRequest: ConfigureAcmeRequest;
  readonly ConfigureAcmeResponse: ConfigureAcmeResponse;
  readonly ContainerSpec: ContainerSpec;
  readonly ContainerSpecDNSConfig: ContainerSpecDNSConfig;
  readonly ContainerSpecPullOptions: ContainerSpecPullOptions;
  readonly ContainerSpecUlimit: ContainerSpecUlimit;
  readonly ContainerStatus: ContainerStatus;
  readonly ContainerUsage: ContainerUsage;
  readonly ContainerdPlugin: ContainerdPlugin;
  readonly ContainerdPluginsRequest: ContainerdPluginsRequest;
  readonly ContainerdPluginsResponse: ContainerdPluginsResponse;
  readonly CopyMarker: CopyMarker;
  readonly CountTasksRequest: CountTasksRequest;
  readonly CountTasksResponse: CountTasksResponse;
  readonly CreateConfigRequest: CreateConfigRequest;
  readonly CreateConfigResponse: CreateConfigResponse;
  readonly CreateExtensionRequest: CreateExtensionRequest;
  readonly CreateExtensionResponse: CreateExtensionResponse;
  readonly CreateJoinTokenRequest: CreateJoinTokenRequest;
  readonly CreateJoinTokenResponse: CreateJoinTokenResponse;
  readonly CreateLoginLinkRequest: CreateLoginLinkRequest;
  readonly CreateLoginLinkResponse: CreateLoginLinkResponse;
  readonly CreateNetworkRequest: CreateNetworkRequest;
  readonly CreateNetworkResponse: CreateNetworkResponse;
  readonly CreateNodeGroupRequest: CreateNodeGroupRequest;
  readonly CreateNodeGroupResponse: CreateNodeGroupResponse;
  readonly CreateResourceRequest: CreateResourceRequest;
  readonly CreateResourceResponse: CreateResourceResponse;
  readonly CreateSecretRequest: CreateSecretRequest;
  readonly CreateSecretResponse: CreateSecretResponse;
  readonly CreateServiceRequest: CreateServiceRequest;
  readonly CreateServiceResponse: CreateServiceResponse;
  readonly CreateVolumeRequest: CreateVolumeRequest;
  readonly CreateVolumeResponse: CreateVolumeResponse;
  readonly CsiCapacityRange: CsiCapacityRange;
  readonly CsiControllerGetCapabilitiesRequest: CsiControllerGetCapabilitiesRequest;
  readonly CsiControllerGetCapabilitiesResponse: CsiControllerGetCapabilitiesResponse;
  readonly CsiControllerPublishVolumeRequest: CsiControllerPublishVolumeRequest;
  readonly CsiControllerPublishVolumeResponse: CsiControllerPublishVolumeResponse;
  readonly CsiControllerServiceCapability: CsiControllerServiceCapability;
  readonly CsiControllerServiceCapabilityRPC: CsiControllerServiceCapabilityRPC;
  readonly CsiControllerUnpublishVolumeRequest: CsiControllerUnpublishVolumeRequest;
  readonly CsiControllerUnpublishVolumeResponse: CsiControllerUnpublishVolumeResponse;
  readonly CsiCreateVolumeRequest: CsiCreateVolumeRequest;
  readonly CsiCreateVolumeResponse: CsiCreateVolumeResponse;
  readonly CsiDeleteVolumeRequest: CsiDeleteVolumeRequest;
  readonly CsiDeleteVolumeResponse: CsiDeleteVolumeResponse;
  readonly CsiGetPluginCapabilitiesRequest: CsiGetPluginCapabilitiesRequest;
  readonly CsiGetPluginCapabilitiesResponse: CsiGetPluginCapabilitiesResponse;
  readonly CsiNodeGetCapabilitiesRequest: CsiNodeGetCapabilitiesRequest;
  readonly CsiNodeGetCapabilitiesResponse: CsiNodeGetCapabilitiesResponse;
  readonly CsiNodeGetInfoRequest: CsiNodeGetInfoRequest;
  readonly CsiNodeGetInfoResponse: CsiNodeGetInfoResponse;
  readonly CsiNodePublishVolumeRequest: CsiNodePublishVolumeRequest;
  readonly CsiNodePublishVolumeResponse: CsiNodePublishVolumeResponse;
  readonly CsiNodeServiceCapability: CsiNodeServiceCapability;
  readonly CsiNodeServiceCapabilityRPC: CsiNodeServiceCapabilityRPC;
  readonly CsiNodeStageVolumeRequest: CsiNodeStageVolumeRequest;
  readonly CsiNodeStageVolumeResponse: CsiNodeStageVolumeResponse;
  readonly CsiNodeUnpublishVolumeRequest: CsiNodeUnpublishVolumeRequest;
  readonly CsiNodeUnpublishVolumeResponse: CsiNodeUnpublishVolumeResponse;
  readonly CsiNodeUnstageVolumeRequest: CsiNodeUnstageVolumeRequest;
  readonly CsiNodeUnstageVolumeResponse: CsiNodeUnstageVolumeResponse;
  readonly CsiPluginCapability: CsiPluginCapability;
  readonly CsiPluginCapabilityService: CsiPluginCapabilityService;
  readonly CsiProbeRequest: CsiProbeRequest;
  readonly CsiProbeResponse: CsiProbeResponse;
  readonly CsiTopology: CsiTopology;
  readonly CsiTopologyRequirement: CsiTopologyRequirement;
  readonly CsiVolume: CsiVolume;
  readonly CsiVolumeCapability: CsiVolumeCapability;
  readonly CsiVolumeCapabilityAccessMode: CsiVolumeCapabilityAccessMode;
  readonly CsiVolumeCapabilityBlockVolume: CsiVolumeCapabilityBlockVolume;
  readonly CsiVolumeCapabilityMountVolume: CsiVolumeCapabilityMountVolume;
  readonly DebugTaskRequest: DebugTaskRequest;
  readonly Departure: Departure;
  readonly DeploymentReport: DeploymentReport;
  readonly DetachNetworkRequest: DetachNetworkRequest;
  readonly DetachNetworkResponse: DetachNetworkResponse;
  readonly DisableBackupsRequest: DisableBackupsRequest;
  readonly DisableBackupsResponse: DisableBackupsResponse;
  readonly DiscreteGenericResource: DiscreteGenericResource;
  readonly DispatcherConfig: DispatcherConfig;
  readonly Driver: Driver;
  readonly Duration: Duration;
  readonly EnableBackupsRequest: EnableBackupsRequest;
  readonly EncryptionConfig: EncryptionConfig;
  readonly EncryptionKey: EncryptionKey;
  readonly Endpoint: Endpoint;
  readonly EndpointSpec: EndpointSpec;
  readonly EndpointVirtualIP: EndpointVirtualIP;
  readonly EndpointsMessage: EndpointsMessage;
  readonly EngineAnswer: EngineAnswer;
  readonly EngineAnswerHead: EngineAnswerHead;
  readonly EngineDescription: EngineDescription;
  readonly EngineRefusal: EngineRefusal;
  readonly EngineRequest: EngineRequest;
  readonly EngineRequestEnd: EngineRequestEnd;
  readonly EngineRequestHead: EngineRequestHead;
  readonly EntryAuthors: EntryAuthors;
  readonly EventGap: EventGap;
  readonly EventSegment: EventSegment;
  readonly ExchangeNotice: ExchangeNotice;
  readonly ExpectedVersion: ExpectedVersion;
  readonly Extension: Extension;
  readonly ExternalCA: ExternalCA;
  readonly FetchBlobRequest: FetchBlobRequest;
  readonly FileTarget: FileTarget;
  readonly FindBlobsRequest: FindBlobsRequest;
  readonly FindBlobsResponse: FindBlobsResponse;
  readonly FindMissingImagesRequest: FindMissingImagesRequest;
  readonly FindMissingImagesResponse: FindMissingImagesResponse;
  readonly Finding: Finding;
  readonly FloatingIpClaim: FloatingIpClaim;
  readonly FloatingIpHeartbeat: FloatingIpHeartbeat;
  readonly FloatingIpPlan: FloatingIpPlan;
  readonly FollowEndpointsRequest: FollowEndpointsRequest;
  readonly FollowGatewayRequest: FollowGatewayRequest;
  readonly GatewayCanary: GatewayCanary;
  readonly GatewayCertificate: GatewayCertificate;
  readonly GatewayMessage: GatewayMessage;
  readonly GatewayRoute: GatewayRoute;
  readonly GenericResource: GenericResource;
  readonly GenericRuntimeSpec: GenericRuntimeSpec;
  readonly GetClusterRequest: GetClusterRequest;
  readonly GetClusterResponse: GetClusterResponse;
  readonly GetConfigRequest: GetConfigRequest;
  readonly GetConfigResponse: GetConfigResponse;
  readonly GetExtensionRequest: GetExtensionRequest;
  readonly GetExtensionResponse: GetExtensionResponse;
  readonly GetGatewayRequest: GetGatewayRequest;
  readonly GetGatewayResponse: GetGatewayResponse;
  readonly GetNetworkRequest: GetNetworkRequest;
  readonly GetNetworkResponse: GetNetworkResponse;
  readonly GetNodeRequest: GetNodeRequest;
  readonly GetNodeResponse: GetNodeResponse;
  readonly GetProjectRequest: GetProjectRequest;
  readonly GetProjectResponse: GetProjectResponse;
  readonly GetRecoveryKitRequest: GetRecoveryKitRequest;
  readonly GetResourceRequest: GetResourceRequest;
  readonly GetResourceResponse: GetResourceResponse;
  readonly GetRootCACertificateRequest: GetRootCACertificateRequest;
  readonly GetRootCACertificateResponse: GetRootCACertificateResponse;
  readonly GetSecretRequest: GetSecretRequest;
  readonly GetSecretResponse: GetSecretResponse;
  readonly GetServiceRequest: GetServiceRequest;
  readonly GetServiceResponse: GetServiceResponse;
  readonly GetStackStateRequest: GetStackStateRequest;
  readonly GetStackStateResponse: GetStackStateResponse;
  readonly GetTaskRequest: GetTaskRequest;
  readonly GetTaskResponse: GetTaskResponse;
  readonly GetUnlockKeyRequest: GetUnlockKeyRequest;
  readonly GetUnlockKeyResponse: GetUnlockKeyResponse;
  readonly GetUsageRequest: GetUsageRequest;
  readonly GetUsageResponse: GetUsageResponse;
  readonly GetVolumeRequest: GetVolumeRequest;
  readonly GetVolumeResponse: GetVolumeResponse;
  readonly GlobalJob: GlobalJob;
  readonly GlobalService: GlobalService;
  readonly GossipAttachment: GossipAttachment;
  readonly GossipAttachments: GossipAttachments;
  readonly GossipBulk: GossipBulk;
  readonly GossipEndpointRecord: GossipEndpointRecord;
  readonly GossipEnvelope: GossipEnvelope;
  readonly GossipNetworkEvent: GossipNetworkEvent;
  readonly GossipNodeEvent: GossipNodeEvent;
  readonly GossipPart: GossipPart;
  readonly GossipParts: GossipParts;
  readonly GossipPeerRecord: GossipPeerRecord;
  readonly GossipPort: GossipPort;
  readonly GossipTableEvent: GossipTableEvent;
  readonly GrantedLease: GrantedLease;
  readonly HealthCheckRequest: HealthCheckRequest;
  readonly HealthCheckResponse: HealthCheckResponse;
  readonly HealthConfig: HealthConfig;
  readonly HeartbeatRequest: HeartbeatRequest;
  readonly HeartbeatResponse: HeartbeatResponse;
  readonly IPAMConfig: IPAMConfig;
  readonly IPAMOptions: IPAMOptions;
  readonly Image: Image;
  readonly ImageVolumes: ImageVolumes;
  readonly IndexEntry: IndexEntry;
  readonly Int64Value: Int64Value;
  readonly InternalRaftRequest: InternalRaftRequest;
  readonly IssuanceStatus: IssuanceStatus;
  readonly IssueNodeCertificateRequest: IssueNodeCertificateRequest;
  readonly IssueNodeCertificateResponse: IssueNodeCertificateResponse;
  readonly IssuedAccess: IssuedAccess;
  readonly IssuedItem: IssuedItem;
  readonly JobStatus: JobStatus;
  readonly JoinRequest: JoinRequest;
  readonly JoinResponse: JoinResponse;
  readonly JoinTokenStatus: JoinTokenStatus;
  readonly JoinTokens: JoinTokens;
  readonly JudgeImagesRequest: JudgeImagesRequest;
  readonly JudgeImagesResponse: JudgeImagesResponse;
  readonly JudgeLeftoversRequest: JudgeLeftoversRequest;
  readonly JudgeLeftoversResponse: JudgeLeftoversResponse;
  readonly KeyRotation: KeyRotation;
  readonly LastMounts: LastMounts;
  readonly LeaseCopyRequest: LeaseCopyRequest;
  readonly LeaveRequest: LeaveRequest;
  readonly LeaveResponse: LeaveResponse;
  readonly LeaveSwarmRequest: LeaveSwarmRequest;
  readonly LeaveSwarmResponse: LeaveSwarmResponse;
  readonly Leftover: Leftover;
  readonly ListAuditRequest: ListAuditRequest;
  readonly ListAuditResponse: ListAuditResponse;
  readonly ListBackupsRequest: ListBackupsRequest;
  readonly ListBackupsResponse: ListBackupsResponse;
  readonly ListClustersRequest: ListClustersRequest;
  readonly ListClustersRequestFilters: ListClustersRequestFilters;
  readonly ListClustersResponse: ListClustersResponse;
  readonly ListConfigsRequest: ListConfigsRequest;
  readonly ListConfigsRequestFilters: ListConfigsRequestFilters;
  readonly ListConfigsResponse: ListConfigsResponse;
  readonly ListEventsRequest: ListEventsRequest;
  readonly ListEventsResponse: ListEventsResponse;
  readonly ListJoinTokensRequest: ListJoinTokensRequest;
  readonly ListJoinTokensResponse: ListJoinTokensResponse;
  readonly ListLoginRulesRequest: ListLoginRulesRequest;
  readonly ListLoginRulesResponse: ListLoginRulesResponse;
  readonly ListManagersRequest: ListManagersRequest;
  readonly ListManagersResponse: ListManagersResponse;
  readonly ListNetworksRequest: ListNetworksRequest;
  readonly ListNetworksRequestFilters: ListNetworksRequestFilters;
  readonly ListNetworksResponse: ListNetworksResponse;
  readonly ListNodeGroupsRequest: ListNodeGroupsRequest;
  readonly ListNodeGroupsResponse: ListNodeGroupsResponse;
  readonly ListNodesRequest: ListNodesRequest;
  readonly ListNodesRequestFilters: ListNodesRequestFilters;
  readonly ListNodesResponse: ListNodesResponse;
  readonly ListProblemsRequest: ListProblemsRequest;
  readonly ListProblemsResponse: ListProblemsResponse;
  readonly ListReceiversRequest: ListReceiversRequest;
  readonly ListReceiversResponse: ListReceiversResponse;
  readonly ListResourcesRequest: ListResourcesRequest;
  readonly ListResourcesRequestFilters: ListResourcesRequestFilters;
  readonly ListResourcesResponse: ListResourcesResponse;
  readonly ListRootCertificatesRequest: ListRootCertificatesRequest;
  readonly ListRootCertificatesResponse: ListRootCertificatesResponse;
  readonly ListSecretsRequest: ListSecretsRequest;
  readonly ListSecretsRequestFilters: ListSecretsRequestFilters;
  readonly ListSecretsResponse: ListSecretsResponse;
  readonly ListServiceStatusesRequest: ListServiceStatusesRequest;
  readonly ListServiceStatusesResponse: ListServiceStatusesResponse;
  readonly ListServiceStatusesResponseServiceStatus: ListServiceStatusesResponseServiceStatus;
  readonly ListServicesInPagesRequest: ListServicesInPagesRequest;
  readonly ListServicesRequest: ListServicesRequest;
  readonly ListServicesRequestFilters: ListServicesRequestFilters;
  readonly ListServicesResponse: ListServicesResponse;
  readonly ListTasksInPagesRequest: ListTasksInPagesRequest;
  readonly ListTasksRequest: ListTasksRequest;
  readonly ListTasksRequestFilters: ListTasksRequestFilters;
  readonly ListTasksResponse: ListTasksResponse;
  readonly ListUsersRequest: ListUsersRequest;
  readonly ListUsersResponse: ListUsersResponse;
  readonly ListVolumesRequest: ListVolumesRequest;
  readonly ListVolumesRequestFilters: ListVolumesRequestFilters;
  readonly ListVolumesResponse: ListVolumesResponse;
  readonly ListenExchangesRequest: ListenExchangesRequest;
  readonly ListenSubscriptionsRequest: ListenSubscriptionsRequest;
  readonly LocalDataResponse: LocalDataResponse;
  readonly LogAttr: LogAttr;
  readonly LogContext: LogContext;
  readonly LogGap: LogGap;
  readonly LogLimits: LogLimits;
  readonly LogMessage: LogMessage;
  readonly LogScope: LogScope;
  readonly LogSelector: LogSelector;
  readonly LogSource: LogSource;
  readonly LogSubscriptionOptions: LogSubscriptionOptions;
  readonly LoginCode: LoginCode;
  readonly LoginProvider: LoginProvider;
  readonly LoginRequest: LoginRequest;
  readonly LoginResponse: LoginResponse;
  readonly LoginRule: LoginRule;
  readonly LoginRuleResponse: LoginRuleResponse;
  readonly LogoutRequest: LogoutRequest;
  readonly LogoutResponse: LogoutResponse;
  readonly MachineStatus: MachineStatus;
  readonly ManagerAddresses: ManagerAddresses;
  readonly ManagerStatus: ManagerStatus;
  readonly MarkerChange: MarkerChange;
  readonly MaskOutputRequest: MaskOutputRequest;
  readonly MaskOutputResponse: MaskOutputResponse;
  readonly MaybeEncryptedRecord: MaybeEncryptedRecord;
  readonly Meta: Meta;
  readonly Mount: Mount;
  readonly MountBindOptions: MountBindOptions;
  readonly MountTmpfsOptions: MountTmpfsOptions;
  readonly MountVolumeOptions: MountVolumeOptions;
  readonly MoveTaskRequest: MoveTaskRequest;
  readonly NamedGenericResource: NamedGenericResource;
  readonly Network: Network;
  readonly NetworkAttachment: NetworkAttachment;
  readonly NetworkAttachmentConfig: NetworkAttachmentConfig;
  readonly NetworkAttachmentSpec: NetworkAttachmentSpec;
  readonly NetworkSpec: NetworkSpec;
  readonly Node: Node;
  readonly NodeCSIInfo: NodeCSIInfo;
  readonly NodeCertificateStatusRequest: NodeCertificateStatusRequest;
  readonly NodeCertificateStatusResponse: NodeCertificateStatusResponse;
  readonly NodeDescription: NodeDescription;
  readonly NodeGroupStatus: NodeGroupStatus;
  readonly NodeSpec: NodeSpec;
  readonly NodeStatus: NodeStatus;
  readonly NodeTLSInfo: NodeTLSInfo;
  readonly NodeUsage: NodeUsage;
  readonly Object: Object;
  readonly ObjectCount: ObjectCount;
  readonly Offboarding: Offboarding;
  readonly OffboardingAdvice: OffboardingAdvice;
  readonly OffboardingItem: OffboardingItem;
  readonly OffboardingRequest: OffboardingRequest;
  readonly OffboardingStep: OffboardingStep;
  readonly OneOffProcess: OneOffProcess;
  readonly OneOffRequest: OneOffRequest;
  readonly OneOffResponse: OneOffResponse;
  readonly OrchestrationConfig: OrchestrationConfig;
  readonly PauseUpdateRequest: PauseUpdateRequest;
  readonly Peer: Peer;
  readonly PinBackupRequest: PinBackupRequest;
  readonly PinBackupResponse: PinBackupResponse;
  readonly Placement: Placement;
  readonly PlacementPreference: PlacementPreference;
  readonly PlanChangesRequest: PlanChangesRequest;
  readonly PlanChangesResponse: PlanChangesResponse;
  readonly PlannedChange: PlannedChange;
  readonly PlannedTask: PlannedTask;
  readonly Platform: Platform;
  readonly PluginDescription: PluginDescription;
  readonly PluginPrivilege: PluginPrivilege;
  readonly PluginSpec: PluginSpec;
  readonly Pod: Pod;
  readonly PodMember: PodMember;
  readonly PortConfig: PortConfig;
  readonly PortStatus: PortStatus;
  readonly Privileges: Privileges;
  readonly PrivilegesAppArmorOpts: PrivilegesAppArmorOpts;
  readonly PrivilegesCredentialSpec: PrivilegesCredentialSpec;
  readonly PrivilegesSELinuxContext: PrivilegesSELinuxContext;
  readonly PrivilegesSeccompOpts: PrivilegesSeccompOpts;
  readonly ProcessRaftMessageRequest: ProcessRaftMessageRequest;
  readonly ProcessRaftMessageResponse: ProcessRaftMessageResponse;
  readonly ProjectFile: ProjectFile;
  readonly ProjectFiles: ProjectFiles;
  readonly ProjectImage: ProjectImage;
  readonly ProjectVariable: ProjectVariable;
  readonly ProjectVersion: ProjectVersion;
  readonly PromoteUpdateRequest: PromoteUpdateRequest;
  readonly ProxySettings: ProxySettings;
  readonly PublishLogsMessage: PublishLogsMessage;
  readonly PublishLogsResponse: PublishLogsResponse;
  readonly PulledImage: PulledImage;
  readonly PushBlobHead: PushBlobHead;
  readonly PushBlobRequest: PushBlobRequest;
  readonly PushBlobResponse: PushBlobResponse;
  readonly RaftConfig: RaftConfig;
  readonly RaftLinkRequest: RaftLinkRequest;
  readonly RaftLinkResponse: RaftLinkResponse;
  readonly RaftMember: RaftMember;
  readonly RaftMemberStatus: RaftMemberStatus;
  readonly RaftpbConfChange: RaftpbConfChange;
  readonly RaftpbConfChangeSingle: RaftpbConfChangeSingle;
  readonly RaftpbConfChangeV2: RaftpbConfChangeV2;
  readonly RaftpbConfState: RaftpbConfState;
  readonly RaftpbEntry: RaftpbEntry;
  readonly RaftpbHardState: RaftpbHardState;
  readonly RaftpbMessage: RaftpbMessage;
  readonly RaftpbSnapshot: RaftpbSnapshot;
  readonly RaftpbSnapshotMetadata: RaftpbSnapshotMetadata;
  readonly RebalanceRequest: RebalanceRequest;
  readonly RebalanceResponse: RebalanceResponse;
  readonly ReceiverStatus: ReceiverStatus;
  readonly RecoveryKit: RecoveryKit;
  readonly RecreateServicesRequest: RecreateServicesRequest;
  readonly RecreateServicesResponse: RecreateServicesResponse;
  readonly RefusedChange: RefusedChange;
  readonly ReleaseCopyRequest: ReleaseCopyRequest;
  readonly ReleaseResponse: ReleaseResponse;
  readonly RemedyAction: RemedyAction;
  readonly RemoveBackupsRequest: RemoveBackupsRequest;
  readonly RemoveBackupsResponse: RemoveBackupsResponse;
  readonly RemoveCertificateRequest: RemoveCertificateRequest;
  readonly RemoveCertificateResponse: RemoveCertificateResponse;
  readonly RemoveConfigRequest: RemoveConfigRequest;
  readonly RemoveConfigResponse: RemoveConfigResponse;
  readonly RemoveExtensionRequest: RemoveExtensionRequest;
  readonly RemoveExtensionResponse: RemoveExtensionResponse;
  readonly RemoveImageRequest: RemoveImageRequest;
  readonly RemoveImageResponse: RemoveImageResponse;
  readonly RemoveLoginRuleRequest: RemoveLoginRuleRequest;
  readonly RemoveLoginRuleResponse: RemoveLoginRuleResponse;
  readonly RemoveNetworkRequest: RemoveNetworkRequest;
  readonly RemoveNetworkResponse: RemoveNetworkResponse;
  readonly RemoveNodeGroupRequest: RemoveNodeGroupRequest;
  readonly RemoveNodeGroupResponse: RemoveNodeGroupResponse;
  readonly RemoveNodeRequest: RemoveNodeRequest;
  readonly RemoveNodeResponse: RemoveNodeResponse;
  readonly RemoveReceiverRequest: RemoveReceiverRequest;
  readonly RemoveReceiverResponse: RemoveReceiverResponse;
  readonly RemoveResourceRequest: RemoveResourceRequest;
  readonly RemoveResourceResponse: RemoveResourceResponse;
  readonly RemoveSecretRequest: RemoveSecretRequest;
  readonly RemoveSecretResponse: RemoveSecretResponse;
  readonly RemoveServiceRequest: RemoveServiceRequest;
  readonly RemoveServiceResponse: RemoveServiceResponse;
  readonly RemoveTaskRequest: RemoveTaskRequest;
  readonly RemoveTaskResponse: RemoveTaskResponse;
  readonly RemoveVolumeRequest: RemoveVolumeRequest;
  readonly RemoveVolumeResponse: RemoveVolumeResponse;
  readonly RenewCertificateRequest: RenewCertificateRequest;
  readonly RenewCertificateResponse: RenewCertificateResponse;
  readonly RenewCopyLeaseRequest: RenewCopyLeaseRequest;
  readonly RenewExpiredRequest: RenewExpiredRequest;
  readonly RenewExpiredResponse: RenewExpiredResponse;
  readonly RenewLeasesRequest: RenewLeasesRequest;
  readonly RenewLeasesResponse: RenewLeasesResponse;
  readonly ReplicateBlobsRequest: ReplicateBlobsRequest;
  readonly ReplicateBlobsResponse: ReplicateBlobsResponse;
  readonly ReplicatedJob: ReplicatedJob;
  readonly ReplicatedService: ReplicatedService;
  readonly ReportContainerNamesRequest: ReportContainerNamesRequest;
  readonly ReportContainerNamesResponse: ReportContainerNamesResponse;
  readonly ReportCopiesRequest: ReportCopiesRequest;
  readonly ReportCopiesResponse: ReportCopiesResponse;
  readonly ReportDrainedRequest: ReportDrainedRequest;
  readonly ReportDrainedResponse: ReportDrainedResponse;
  readonly ResolveAddressRequest: ResolveAddressRequest;
  readonly ResolveAddressResponse: ResolveAddressResponse;
  readonly ResolveImageRequest: ResolveImageRequest;
  readonly ResolveImageResponse: ResolveImageResponse;
  readonly Resource: Resource;
  readonly ResourceReference: ResourceReference;
  readonly ResourceRequirements: ResourceRequirements;
  readonly Resources: Resources;
  readonly RestartPolicy: RestartPolicy;
  readonly RestoreBackupRequest: RestoreBackupRequest;
  readonly RestoreBackupResponse: RestoreBackupResponse;
  readonly RestoreServiceRequest: RestoreServiceRequest;
  readonly ResumeRecoveryRequest: ResumeRecoveryRequest;
  readonly ResumeRecoveryResponse: ResumeRecoveryResponse;
  readonly ResumeUpdateRequest: ResumeUpdateRequest;
  readonly RevealProjectRequest: RevealProjectRequest;
  readonly RevealProjectResponse: RevealProjectResponse;
  readonly Revert: Revert;
  readonly RevertCopyRequest: RevertCopyRequest;
  readonly RevertCopyResponse: RevertCopyResponse;
  readonly RevokeJoinTokenRequest: RevokeJoinTokenRequest;
  readonly RevokeJoinTokenResponse: RevokeJoinTokenResponse;
  readonly RevokeUserRequest: RevokeUserRequest;
  readonly RevokeUserResponse: RevokeUserResponse;
  readonly RightsFields: RightsFields;
  readonly RightsLimit: RightsLimit;
  readonly RootCA: RootCA;
  readonly RootRotation: RootRotation;
  readonly RouteStatus: RouteStatus;
  readonly RunBackupRequest: RunBackupRequest;
  readonly RunBackupResponse: RunBackupResponse;
  readonly RunJobRequest: RunJobRequest;
  readonly RunOneOffRequest: RunOneOffRequest;
  readonly RuntimeTarget: RuntimeTarget;
  readonly SaveProjectFilesRequest: SaveProjectFilesRequest;
  readonly SaveProjectFilesResponse: SaveProjectFilesResponse;
  readonly SaveSnapshotRequest: SaveSnapshotRequest;
  readonly ScaleNodeGroupRequest: ScaleNodeGroupRequest;
  readonly ScaleNodeGroupResponse: ScaleNodeGroupResponse;
  readonly SearchLogsRequest: SearchLogsRequest;
  readonly SearchLogsResponse: SearchLogsResponse;
  readonly Secret: Secret;
  readonly SecretReference: SecretReference;
  readonly SecretSpec: SecretSpec;
  readonly SelectBy: SelectBy;
  readonly SelectByCustom: SelectByCustom;
  readonly SelectBySlot: SelectBySlot;
  readonly Service: Service;
  readonly ServicePage: ServicePage;
  readonly ServicePlace: ServicePlace;
  readonly ServiceSpec: ServiceSpec;
  readonly ServiceTaskCounts: ServiceTaskCounts;
  readonly ServiceUsage: ServiceUsage;
  readonly SessionFloatingIp: SessionFloatingIp;
  readonly SessionLogLimits: SessionLogLimits;
  readonly SessionMessage: SessionMessage;
  readonly SessionRequest: SessionRequest;
  readonly Snapshot: Snapshot;
  readonly SnapshotChunk: SnapshotChunk;
  readonly SnapshotEnd: SnapshotEnd;
  readonly SnapshotInfo: SnapshotInfo;
  readonly SpreadOver: SpreadOver;
  readonly StackSnapshot: StackSnapshot;
  readonly StageServiceRequest: StageServiceRequest;
  readonly StoreAction: StoreAction;
  readonly StoreSnapshot: StoreSnapshot;
  readonly StoredEventHistory: StoredEventHistory;
  readonly StoredEventLog: StoredEventLog;
  readonly StreamRaftMessageRequest: StreamRaftMessageRequest;
  readonly StreamRaftMessageResponse: StreamRaftMessageResponse;
  readonly SubscribeLogsMessage: SubscribeLogsMessage;
  readonly SubscribeLogsRequest: SubscribeLogsRequest;
  readonly SubscriptionMessage: SubscriptionMessage;
  readonly SwarmEvent: SwarmEvent;
  readonly SwarmProblem: SwarmProblem;
  readonly TakeOverRepositoryRequest: TakeOverRepositoryRequest;
  readonly TakeOverRepositoryResponse: TakeOverRepositoryResponse;
  readonly Task: Task;
  readonly TaskDefaults: TaskDefaults;
  readonly TaskPage: TaskPage;
  readonly TaskSpec: TaskSpec;
  readonly TaskStatus: TaskStatus;
  readonly TaskUsage: TaskUsage;
  readonly TasksMessage: TasksMessage;
  readonly TasksRequest: TasksRequest;
  readonly TestReceiverRequest: TestReceiverRequest;
  readonly TestReceiverResponse: TestReceiverResponse;
  readonly Timestamp: Timestamp;
  readonly Topology: Topology;
  readonly TopologyRequirement: TopologyRequirement;
  readonly UnavailableUsage: UnavailableUsage;
  readonly UpdateClusterRequest: UpdateClusterRequest;
  readonly UpdateClusterResponse: UpdateClusterResponse;
  readonly UpdateConfig: UpdateConfig;
  readonly UpdateConfigRequest: UpdateConfigRequest;
  readonly UpdateConfigResponse: UpdateConfigResponse;
  readonly UpdateLoginRuleRequest: UpdateLoginRuleRequest;
  readonly UpdateNodeRequest: UpdateNodeRequest;
  readonly UpdateNodeResponse: UpdateNodeResponse;
  readonly UpdateResourceRequest: UpdateResourceRequest;
  readonly UpdateResourceResponse: UpdateResourceResponse;
  readonly UpdateSecretRequest: UpdateSecretRequest;
  readonly UpdateSecretResponse: UpdateSecretResponse;
  readonly UpdateServiceRequest: UpdateServiceRequest;
  readonly UpdateServiceResponse: UpdateServiceResponse;
  readonly UpdateStatus: UpdateStatus;
  readonly UpdateTaskStatusRequest: UpdateTaskStatusRequest;
  readonly UpdateTaskStatusRequestTaskStatusUpdate: UpdateTaskStatusRequestTaskStatusUpdate;
  readonly UpdateTaskStatusResponse: UpdateTaskStatusResponse;
  readonly UpdateUserRequest: UpdateUserRequest;
  readonly UpdateVariablesRequest: UpdateVariablesRequest;
  readonly UpdateVariablesResponse: UpdateVariablesResponse;
  readonly UpdateVolumeRequest: UpdateVolumeRequest;
  readonly UpdateVolumeResponse: UpdateVolumeResponse;
  readonly UpdateVolumeStatusRequest: UpdateVolumeStatusRequest;
  readonly UpdateVolumeStatusRequestVolumeStatusUpdate: UpdateVolumeStatusRequestVolumeStatusUpdate;
  readonly UpdateVolumeStatusResponse: UpdateVolumeStatusResponse;
  readonly UsageSample: UsageSample;
  readonly User: User;
  readonly UserGrant: UserGrant;
  readonly UserKey: UserKey;
  readonly UserResponse: UserResponse;
  readonly VerifyBackupRequest: VerifyBackupRequest;
  readonly VerifyBackupResponse: VerifyBackupResponse;
  readonly Version: Version;
  readonly Volume: Volume;
  readonly VolumeAccessMode: VolumeAccessMode;
  readonly VolumeAccessModeBlockVolume: VolumeAccessModeBlockVolume;
  readonly VolumeAccessModeMountVolume: VolumeAccessModeMountVolume;
  readonly VolumeAssignment: VolumeAssignment;
  readonly VolumeAttachment: VolumeAttachment;
  readonly VolumeCapability: VolumeCapability;
  readonly VolumeCapabilityAccessMode: VolumeCapabilityAccessMode;
  readonly VolumeCapabilityBlockVolume: VolumeCapabilityBlockVolume;
  readonly VolumeCapabilityMountVolume: VolumeCapabilityMountVolume;
  readonly VolumeCopy: VolumeCopy;
  readonly VolumeInfo: VolumeInfo;
  readonly VolumePublishStatus: VolumePublishStatus;
  readonly VolumeSecret: VolumeSecret;
  readonly VolumeSpec: VolumeSpec;
  readonly WatchAuthor: WatchAuthor;
  readonly WatchMessage: WatchMessage;
  readonly WatchMessageEvent: WatchMessageEvent;
  readonly WatchRequest: WatchRequest;
  readonly WatchRequestWatchEntry: WatchRequestWatchEntry;
  readonly WeightedPeer: WeightedPeer;
  readonly WhoAmIRequest: WhoAmIRequest;
}

/** The name of a message. */
export type MessageName = keyof MessageTypes;

/** All enum types, by name. */
export interface EnumTypes {
  readonly AssignmentChangeAssignmentAction: AssignmentChangeAssignmentAction;
  readonly AssignmentsMessageType: AssignmentsMessageType;
  readonly CertificateState: CertificateState;
  readonly ContainerSpecIsolation: ContainerSpecIsolation;
  readonly CsiControllerServiceCapabilityRPCType: CsiControllerServiceCapabilityRPCType;
  readonly CsiNodeServiceCapabilityRPCType: CsiNodeServiceCapabilityRPCType;
  readonly CsiPluginCapabilityServiceType: CsiPluginCapabilityServiceType;
  readonly CsiVolumeCapabilityAccessModeMode: CsiVolumeCapabilityAccessModeMode;
  readonly DeploymentReportEvent: DeploymentReportEvent;
  readonly EncryptionKeyAlgorithm: EncryptionKeyAlgorithm;
  readonly EndpointSpecResolutionMode: EndpointSpecResolutionMode;
  readonly EndpointState: EndpointState;
  readonly EngineRefusalReason: EngineRefusalReason;
  readonly ExternalCACAProtocol: ExternalCACAProtocol;
  readonly HealthCheckResponseServingStatus: HealthCheckResponseServingStatus;
  readonly IPAMConfigAddressFamily: IPAMConfigAddressFamily;
  readonly IssuanceStatusState: IssuanceStatusState;
  readonly LogGapKind: LogGapKind;
  readonly LogStream: LogStream;
  readonly MaybeEncryptedRecordAlgorithm: MaybeEncryptedRecordAlgorithm;
  readonly MountBindOptionsPropagation: MountBindOptionsPropagation;
  readonly MountConsistency: MountConsistency;
  readonly MountType: MountType;
  readonly NodeRole: NodeRole;
  readonly NodeSpecAvailability: NodeSpecAvailability;
  readonly NodeSpecMembership: NodeSpecMembership;
  readonly NodeStatusState: NodeStatusState;
  readonly PlannedAction: PlannedAction;
  readonly PodMemberCompletion: PodMemberCompletion;
  readonly PodMemberKind: PodMemberKind;
  readonly PortConfigProtocol: PortConfigProtocol;
  readonly PortConfigPublishMode: PortConfigPublishMode;
  readonly PrivilegesAppArmorOptsAppArmorMode: PrivilegesAppArmorOptsAppArmorMode;
  readonly PrivilegesSeccompOptsSeccompMode: PrivilegesSeccompOptsSeccompMode;
  readonly RaftMemberStatusReachability: RaftMemberStatusReachability;
  readonly RaftpbConfChangeTransition: RaftpbConfChangeTransition;
  readonly RaftpbConfChangeType: RaftpbConfChangeType;
  readonly RaftpbEntryType: RaftpbEntryType;
  readonly RaftpbMessageType: RaftpbMessageType;
  readonly ResourceType: ResourceType;
  readonly RestartPolicyRestartCondition: RestartPolicyRestartCondition;
  readonly ServiceDetail: ServiceDetail;
  readonly SnapshotVersion: SnapshotVersion;
  readonly StoreActionKind: StoreActionKind;
  readonly TaskDetail: TaskDetail;
  readonly TaskState: TaskState;
  readonly UpdateConfigFailureAction: UpdateConfigFailureAction;
  readonly UpdateConfigUpdateOrder: UpdateConfigUpdateOrder;
  readonly UpdateServiceRequestRollback: UpdateServiceRequestRollback;
  readonly UpdateStatusUpdateState: UpdateStatusUpdateState;
  readonly VolumeAccessModeScope: VolumeAccessModeScope;
  readonly VolumeAccessModeSharing: VolumeAccessModeSharing;
  readonly VolumeCapabilityAccessModeMode: VolumeCapabilityAccessModeMode;
  readonly VolumePublishStatusState: VolumePublishStatusState;
  readonly VolumeSpecVolumeAvailability: VolumeSpecVolumeAvailability;
  readonly WatchActionKind: WatchActionKind;
}

/** The name of an enum. */
export type EnumName = keyof EnumTypes;
