// Generated from packages/proto/proto by scripts/generate.ts. Do not edit: change the .proto
// files, then run `pnpm generate`.

/** The value names and numbers of every enum. */
export const enums: Readonly<Record<string, Readonly<Record<string, number>>>> = {
  AssignmentChangeAssignmentAction: {
    UPDATE: 0,
    REMOVE: 1,
  },
  AssignmentsMessageType: {
    COMPLETE: 0,
    INCREMENTAL: 1,
  },
  CertificateState: {
    PENDING: 0,
    VALID: 1,
    EXPIRING: 2,
    EXPIRED: 3,
  },
  ContainerSpecIsolation: {
    ISOLATION_DEFAULT: 0,
    ISOLATION_PROCESS: 1,
    ISOLATION_HYPERV: 2,
  },
  CsiControllerServiceCapabilityRPCType: {
    UNKNOWN: 0,
    CREATE_DELETE_VOLUME: 1,
    PUBLISH_UNPUBLISH_VOLUME: 2,
  },
  CsiNodeServiceCapabilityRPCType: {
    UNKNOWN: 0,
    STAGE_UNSTAGE_VOLUME: 1,
  },
  CsiPluginCapabilityServiceType: {
    UNKNOWN: 0,
    CONTROLLER_SERVICE: 1,
    VOLUME_ACCESSIBILITY_CONSTRAINTS: 2,
  },
  CsiVolumeCapabilityAccessModeMode: {
    UNKNOWN: 0,
    SINGLE_NODE_WRITER: 1,
    SINGLE_NODE_READER_ONLY: 2,
    MULTI_NODE_READER_ONLY: 3,
    MULTI_NODE_SINGLE_WRITER: 4,
    MULTI_NODE_MULTI_WRITER: 5,
  },
  DeploymentReportEvent: {
    RENEW: 0,
    BEGIN: 1,
    PROGRESS: 2,
    END: 3,
    FAIL: 4,
    ABANDON: 5,
  },
  EncryptionKeyAlgorithm: {
    AES_128_GCM: 0,
  },
  EndpointSpecResolutionMode: {
    VIP: 0,
    DNSRR: 1,
  },
  EndpointState: {
    REACHABLE: 0,
    ACTIVE: 1,
    DRAINING: 2,
  },
  EngineRefusalReason: {
    ENGINE_AWAY: 0,
    NOT_LET_THROUGH: 1,
    NODE_BUSY: 2,
  },
  ExternalCACAProtocol: {
    CFSSL: 0,
  },
  HealthCheckResponseServingStatus: {
    UNKNOWN: 0,
    SERVING: 1,
    NOT_SERVING: 2,
  },
  IPAMConfigAddressFamily: {
    UNKNOWN: 0,
    IPV4: 4,
    IPV6: 6,
  },
  IssuanceStatusState: {
    UNKNOWN: 0,
    RENEW: 1,
    PENDING: 2,
    ISSUED: 3,
    FAILED: 4,
    ROTATE: 5,
  },
  LogGapKind: {
    UNREADABLE: 0,
    UNANSWERED: 1,
    NOT_RETAINED: 2,
  },
  LogStream: {
    LOG_STREAM_UNKNOWN: 0,
    LOG_STREAM_STDOUT: 1,
    LOG_STREAM_STDERR: 2,
  },
  MaybeEncryptedRecordAlgorithm: {
    NONE: 0,
    SECRETBOX_SALSA20_POLY1305: 1,
    FERNET_AES_128_CBC: 2,
  },
  MountBindOptionsPropagation: {
    RPRIVATE: 0,
    PRIVATE: 1,
    RSHARED: 2,
    SHARED: 3,
    RSLAVE: 4,
    SLAVE: 5,
  },
  MountConsistency: {
    DEFAULT: 0,
    CONSISTENT: 1,
    CACHED: 2,
    DELEGATED: 3,
  },
  MountType: {
    BIND: 0,
    VOLUME: 1,
    TMPFS: 2,
    NPIPE: 3,
    CLUSTER: 4,
  },
  NodeRole: {
    WORKER: 0,
    MANAGER: 1,
  },
  NodeSpecAvailability: {
    ACTIVE: 0,
    PAUSE: 1,
    DRAIN: 2,
  },
  NodeSpecMembership: {
    PENDING: 0,
    ACCEPTED: 1,
  },
  NodeStatusState: {
    UNKNOWN: 0,
    DOWN: 1,
    READY: 2,
    DISCONNECTED: 3,
  },
  PlannedAction: {
    START: 0,
    STOP: 1,
    REPLACE: 2,
    MOVE: 3,
    WAIT: 4,
  },
  PodMemberCompletion: {
    UNEXPECTED: 0,
    ALLOWED: 1,
    AWAITED: 2,
  },
  PodMemberKind: {
    MAIN: 0,
    SIDECAR: 1,
    PRE_START: 2,
    POST_START: 3,
    PRE_STOP: 4,
  },
  PortConfigProtocol: {
    TCP: 0,
    UDP: 1,
    SCTP: 2,
  },
  PortConfigPublishMode: {
    INGRESS: 0,
    HOST: 1,
  },
  PrivilegesAppArmorOptsAppArmorMode: {
    DEFAULT: 0,
    DISABLED: 1,
  },
  PrivilegesSeccompOptsSeccompMode: {
    DEFAULT: 0,
    UNCONFINED: 1,
    CUSTOM: 2,
  },
  RaftMemberStatusReachability: {
    UNKNOWN: 0,
    UNREACHABLE: 1,
    REACHABLE: 2,
  },
  RaftpbConfChangeTransition: {
    ConfChangeTransitionAuto: 0,
    ConfChangeTransitionJointImplicit: 1,
    ConfChangeTransitionJointExplicit: 2,
  },
  RaftpbConfChangeType: {
    ConfChangeAddNode: 0,
    ConfChangeRemoveNode: 1,
    ConfChangeUpdateNode: 2,
    ConfChangeAddLearnerNode: 3,
  },
  RaftpbEntryType: {
    EntryNormal: 0,
    EntryConfChange: 1,
    EntryConfChangeV2: 2,
  },
  RaftpbMessageType: {
    MsgHup: 0,
    MsgBeat: 1,
    MsgProp: 2,
    MsgApp: 3,
    MsgAppResp: 4,
    MsgVote: 5,
    MsgVoteResp: 6,
    MsgSnap: 7,
    MsgHeartbeat: 8,
    MsgHeartbeatResp: 9,
    MsgUnreachable: 10,
    MsgSnapStatus: 11,
    MsgCheckQuorum: 12,
    MsgTransferLeader: 13,
    MsgTimeoutNow: 14,
    MsgReadIndex: 15,
    MsgReadIndexResp: 16,
    MsgPreVote: 17,
    MsgPreVoteResp: 18,
  },
  ResourceType: {
    TASK: 0,
    SECRET: 1,
    CONFIG: 2,
    VOLUME: 3,
  },
  RestartPolicyRestartCondition: {
    NONE: 0,
    ON_FAILURE: 1,
    ANY: 2,
  },
  ServiceDetail: {
    SERVICE_OUTLINE: 0,
    SERVICE_ID: 1,
  },
  SnapshotVersion: {
    V0: 0,
  },
  StoreActionKind: {
    UNKNOWN: 0,
    STORE_ACTION_CREATE: 1,
    STORE_ACTION_UPDATE: 2,
    STORE_ACTION_REMOVE: 3,
  },
  TaskDetail: {
    TASK_WHOLE: 0,
    TASK_OUTLINE: 1,
    TASK_ID: 2,
  },
  TaskState: {
    NEW: 0,
    PENDING: 64,
    ASSIGNED: 192,
    ACCEPTED: 256,
    PREPARING: 320,
    READY: 384,
    STARTING: 448,
    RUNNING: 512,
    COMPLETE: 576,
    SHUTDOWN: 640,
    FAILED: 704,
    REJECTED: 768,
    REMOVE: 800,
    ORPHANED: 832,
  },
  UpdateConfigFailureAction: {
    PAUSE: 0,
    CONTINUE: 1,
    ROLLBACK: 2,
  },
  UpdateConfigUpdateOrder: {
    STOP_FIRST: 0,
    START_FIRST: 1,
  },
  UpdateServiceRequestRollback: {
    NONE: 0,
    PREVIOUS: 1,
  },
  UpdateStatusUpdateState: {
    UNKNOWN: 0,
    UPDATING: 1,
    PAUSED: 2,
    COMPLETED: 3,
    ROLLBACK_STARTED: 4,
    ROLLBACK_PAUSED: 5,
    ROLLBACK_COMPLETED: 6,
  },
  VolumeAccessModeScope: {
    SINGLE_NODE: 0,
    MULTI_NODE: 1,
  },
  VolumeAccessModeSharing: {
    NONE: 0,
    READ_ONLY: 1,
    ONE_WRITER: 2,
    ALL: 3,
  },
  VolumeCapabilityAccessModeMode: {
    UNKNOWN: 0,
    SINGLE_NODE_WRITER: 1,
    SINGLE_NODE_READER_ONLY: 2,
    MULTI_NODE_READER_ONLY: 3,
    MULTI_NODE_SINGLE_WRITER: 4,
    MULTI_NODE_MULTI_WRITER: 5,
  },
  VolumePublishStatusState: {
    PENDING_PUBLISH: 0,
    PUBLISHED: 1,
    PENDING_NODE_UNPUBLISH: 2,
    PENDING_UNPUBLISH: 3,
  },
  VolumeSpecVolumeAvailability: {
    ACTIVE: 0,
    PAUSE: 1,
    DRAIN: 2,
  },
  WatchActionKind: {
    WATCH_ACTION_UNKNOWN: 0,
    WATCH_ACTION_CREATE: 1,
    WATCH_ACTION_UPDATE: 2,
    WATCH_ACTION_REMOVE: 4,
  },
};

/**
 * Each message is its full name, followed by one line per field, sorted by field number:
 * number, name, type, then any of
 * - `repeated`, `unpacked` (repeated, one tag each), `map` (from string to the type),
 * - `non-nullable` (always written), `decimal` (a decimal string), `bits` (an enum as a number),
 * - `oneof=name`, `deprecated`.
 */
export const messages: Readonly<Record<string, string>> = {
  AcceptancePolicy: `docker.swarmkit.v1.AcceptancePolicy
1 policies AcceptancePolicyRoleAdmissionPolicy repeated`,
  AcceptancePolicyRoleAdmissionPolicy: `docker.swarmkit.v1.AcceptancePolicy.RoleAdmissionPolicy
1 role NodeRole
2 autoaccept bool
3 secret AcceptancePolicyRoleAdmissionPolicySecret`,
  AcceptancePolicyRoleAdmissionPolicySecret: `docker.swarmkit.v1.AcceptancePolicy.RoleAdmissionPolicy.Secret
1 data bytes
2 alg string`,
  AcmeDnsSettings: `swarmkit.extension.v1.AcmeDnsSettings
1 provider string
2 domains string repeated
3 resolvers string repeated
4 server string
5 timeout_ms uint32`,
  AcmeSettings: `swarmkit.extension.v1.AcmeSettings
1 directory_url string
2 email string
3 roots_pem string`,
  AddCertificateRequest: `swarmkit.extension.v1.AddCertificateRequest
1 name string
2 chain_pem string
3 key_pem string`,
  AddCertificateResponse: `swarmkit.extension.v1.AddCertificateResponse
1 certificate CertificateStatus
2 warnings string repeated`,
  AddLoginRuleRequest: `swarmkit.extension.v1.AddLoginRuleRequest
1 rule LoginRule
2 client_secret string oneof=_client_secret`,
  AddReceiverRequest: `swarmkit.extension.v1.AddReceiverRequest
1 name string
2 format string
3 url string
4 delay Duration
5 interval Duration
6 deployments bool
7 swarm_name string
8 log_lines bool`,
  AddReceiverResponse: `swarmkit.extension.v1.AddReceiverResponse`,
  AddUserKeyRequest: `swarmkit.extension.v1.AddUserKeyRequest
1 name string
2 key_id string
3 expires_at Timestamp`,
  AddUserRequest: `swarmkit.extension.v1.AddUserRequest
1 name string
2 grant UserGrant
3 key_id string
4 expires_at Timestamp`,
  AdmissionFields: `swarmkit.extension.v1.AdmissionFields
1001 intent ChangeIntent
1002 findings Finding repeated`,
  Annotations: `docker.swarmkit.v1.Annotations
1 name string
2 labels string map
4 indices IndexEntry repeated`,
  AnnounceChangesRequest: `swarmkit.extension.v1.AnnounceChangesRequest
1 stack string
2 changes PlannedChange repeated`,
  AnnounceChangesResponse: `swarmkit.extension.v1.AnnounceChangesResponse`,
  AnnounceShutdownRequest: `swarmkit.extension.v1.AnnounceShutdownRequest
1 reason string`,
  AnnounceShutdownResponse: `swarmkit.extension.v1.AnnounceShutdownResponse
1 withdrawn_task_ids string repeated`,
  Any: `google.protobuf.Any
1 type_url string
2 value bytes`,
  ApplyChangesRequest: `swarmkit.extension.v1.ApplyChangesRequest
1 changes PlannedChange repeated
2 versions ExpectedVersion repeated
3 deployment DeploymentReport`,
  ApplyChangesResponse: `swarmkit.extension.v1.ApplyChangesResponse
1 services Service repeated`,
  ApplyRequest: `swarmkit.extension.v1.ApplyRequest
1 csr bytes
2 node_id string
3 wants_manager bool`,
  ApplyResponse: `swarmkit.extension.v1.ApplyResponse
1 node_id string`,
  Assignment: `docker.swarmkit.v1.Assignment
1 task Task oneof=item
2 secret Secret oneof=item
3 config Config oneof=item
4 volume VolumeAssignment oneof=item`,
  AssignmentChange: `docker.swarmkit.v1.AssignmentChange
1 assignment Assignment
2 action AssignmentChangeAssignmentAction`,
  AssignmentsMessage: `docker.swarmkit.v1.AssignmentsMessage
1 type AssignmentsMessageType
2 applies_to string
3 results_in string
4 changes AssignmentChange repeated`,
  AssignmentsRequest: `docker.swarmkit.v1.AssignmentsRequest
1 session_id string`,
  AttachContainerRequest: `swarmkit.extension.v1.AttachContainerRequest
1 node_id string
2 container_id string
3 network_id string
4 address string`,
  AttachContainerResponse: `swarmkit.extension.v1.AttachContainerResponse
1 task_id string`,
  AttachNetworkRequest: `docker.swarmkit.v1.AttachNetworkRequest
1 config NetworkAttachmentConfig
2 container_id string`,
  AttachNetworkResponse: `docker.swarmkit.v1.AttachNetworkResponse
1 attachment_id string`,
  AuditEntry: `swarmkit.extension.v1.AuditEntry
1 time_ms double
2 type string
3 user string
4 key_id string
5 address string
6 request string
7 kind string
8 name string
9 stack string
10 result string
11 fields string repeated
12 count uint32
13 manager string`,
  AuditSource: `swarmkit.extension.v1.AuditSource
1 manager string
2 problem string
3 successes_since_ms double
4 failures_since_ms double`,
  AuthorSpan: `swarmkit.extension.v1.AuthorSpan
1 start uint32
2 end uint32
3 author string`,
  AwaitDrainedRequest: `swarmkit.extension.v1.AwaitDrainedRequest
1 task_id string`,
  AwaitDrainedResponse: `swarmkit.extension.v1.AwaitDrainedResponse`,
  BackupEntry: `swarmkit.extension.v1.BackupEntry
1 id string
2 service string
3 time_ms uint64
4 method string
5 files BackupFile repeated
6 epoch uint64
7 lineage string
8 generation uint64
9 rule string
10 is_unscheduled bool
11 bytes uint64
12 is_foreign bool
13 is_pinned bool
14 is_lost bool
15 stack string
16 other_swarm_id string`,
  BackupFile: `swarmkit.extension.v1.BackupFile
1 snapshot_id string
2 path string
3 slot uint64
4 source string
5 hostname string
6 id_shift string
7 tree BackupTree
8 warning BackupWarning
9 target string`,
  BackupTree: `swarmkit.extension.v1.BackupTree
1 snapshot_id string
2 bytes uint64`,
  BackupWarning: `swarmkit.extension.v1.BackupWarning
1 snapshot_id string
2 text string`,
  BlacklistedCertificate: `docker.swarmkit.v1.BlacklistedCertificate
1 expiry Timestamp`,
  BlobData: `swarmkit.extension.v1.BlobData
1 data bytes`,
  BlobReference: `swarmkit.extension.v1.BlobReference
1 digest string
2 size uint64`,
  BlobState: `swarmkit.extension.v1.BlobState
1 is_complete bool
2 received_bytes uint64`,
  BoolValue: `google.protobuf.BoolValue
1 value bool`,
  CAConfig: `docker.swarmkit.v1.CAConfig
1 node_cert_expiry Duration
2 external_cas ExternalCA repeated
3 signing_ca_cert bytes
4 signing_ca_key bytes
5 force_rotate uint64`,
  CancelMoveRequest: `swarmkit.extension.v1.CancelMoveRequest
1 service_id string
2 slot uint64`,
  CancelRestoreRequest: `swarmkit.extension.v1.CancelRestoreRequest
1 service_id string`,
  CancelRestoreResponse: `swarmkit.extension.v1.CancelRestoreResponse`,
  CapacityRange: `docker.swarmkit.v1.CapacityRange
1 required_bytes int64
2 limit_bytes int64`,
  CarriedEndpoint: `swarmkit.extension.v1.CarriedEndpoint
1 id string
2 network_id string
3 address string
4 node_id string
5 node_address string
6 task_id string
7 service_id string
8 task_name string
9 state EndpointState
10 takes_callers bool
11 tunnel_key string
12 mac string
13 aliases string repeated
14 by_gossip bool
15 target_ports uint32 map
16 unrouted bool
17 private_address string
18 last_resort bool`,
  CarriedNetwork: `swarmkit.extension.v1.CarriedNetwork
1 id string
2 name string
3 subnets CarriedSubnet repeated
4 options string map
5 internal bool
6 ingress bool
7 version6_subnet string
8 attachable bool
9 isolated bool`,
  CarriedService: `swarmkit.extension.v1.CarriedService
1 id string
2 name string
3 places ServicePlace repeated
4 ports PortConfig repeated
5 host_ports PortConfig repeated
6 sticky bool
7 stack string
8 is_member bool`,
  CarriedSubnet: `swarmkit.extension.v1.CarriedSubnet
1 subnet string
2 gateway string
3 vxlan_id uint32`,
  Certificate: `docker.swarmkit.v1.Certificate
1 role NodeRole
2 csr bytes
3 status IssuanceStatus non-nullable
4 certificate bytes
5 cn string`,
  CertificateStatus: `swarmkit.extension.v1.CertificateStatus
1 id string
2 name string
3 uploaded bool
4 hosts string repeated
5 state CertificateState
6 fingerprint string
7 issuer string
8 not_before Timestamp
9 not_after Timestamp
10 next_attempt Timestamp
11 attempts uint32
12 problem string
13 in_use bool
14 explanation_url string`,
  ChangeIntent: `swarmkit.extension.v1.ChangeIntent
1 accepted_codes string repeated
2 is_reviewed bool
3 stack string
4 is_rollback bool
5 orphans string repeated
6 is_atomic bool
7 home string map
8 accepted_risks string repeated
9 explains_risks bool
10 has_compared_copies bool
11 is_redeployment bool`,
  CheckBackupsRequest: `swarmkit.extension.v1.CheckBackupsRequest
1 read_data bool
2 repair bool
3 force bool
4 cancel bool`,
  CheckBackupsResponse: `swarmkit.extension.v1.CheckBackupsResponse`,
  CheckChangesRequest: `swarmkit.extension.v1.CheckChangesRequest
1 changes PlannedChange repeated`,
  CheckChangesResponse: `swarmkit.extension.v1.CheckChangesResponse
1 refusals RefusedChange repeated
2 findings Finding repeated
3 is_reviewed bool`,
  CheckImagesRequest: `swarmkit.extension.v1.CheckImagesRequest
1 service_ids string repeated
2 checks_platforms bool`,
  CheckImagesResponse: `swarmkit.extension.v1.CheckImagesResponse
1 images CheckedImage repeated`,
  CheckRecoveryRequest: `swarmkit.extension.v1.CheckRecoveryRequest
1 keep_data bool`,
  CheckRecoveryResponse: `swarmkit.extension.v1.CheckRecoveryResponse
1 findings Finding repeated
2 kept_copies string repeated`,
  CheckVariablesRequest: `swarmkit.extension.v1.CheckVariablesRequest
1 stack string
2 variables ProjectVariable repeated`,
  CheckVariablesResponse: `swarmkit.extension.v1.CheckVariablesResponse
1 findings Finding repeated`,
  CheckedImage: `swarmkit.extension.v1.CheckedImage
1 service_id string
2 container string
3 image string
4 state string
5 latest string
6 reason string`,
  ChooseCopyRequest: `swarmkit.extension.v1.ChooseCopyRequest
1 name string
2 node_id string
3 force bool
4 contents string`,
  ClearMovesRequest: `swarmkit.extension.v1.ClearMovesRequest
1 node_id string`,
  Cluster: `docker.swarmkit.v1.Cluster
1 id string
2 meta Meta non-nullable
3 spec ClusterSpec non-nullable
4 root_ca RootCA non-nullable
5 network_bootstrap_keys EncryptionKey repeated
6 encryption_key_lamport_clock uint64 decimal
8 blacklisted_certificates BlacklistedCertificate map
9 unlock_keys EncryptionKey repeated
10 fips bool
11 defaultAddressPool string repeated
12 subnetSize uint32
13 VXLANUDPPort uint32`,
  ClusterSnapshot: `docker.swarmkit.v1.ClusterSnapshot
1 members RaftMember repeated
2 removed uint64 unpacked decimal`,
  ClusterSpec: `docker.swarmkit.v1.ClusterSpec
1 annotations Annotations non-nullable
2 acceptance_policy AcceptancePolicy non-nullable deprecated
3 orchestration OrchestrationConfig non-nullable
4 raft RaftConfig non-nullable
5 dispatcher DispatcherConfig non-nullable
6 ca_config CAConfig non-nullable
7 task_defaults TaskDefaults non-nullable
8 encryption_config EncryptionConfig non-nullable`,
  CommitImageRequest: `swarmkit.extension.v1.CommitImageRequest
1 name string
2 manifest BlobReference
3 stack string
4 is_shared bool
5 is_build bool
6 proofs string map`,
  CommitImageResponse: `swarmkit.extension.v1.CommitImageResponse
1 image string
2 needs_proofs bool`,
  Config: `docker.swarmkit.v1.Config
1 id string
2 meta Meta non-nullable
3 spec ConfigSpec non-nullable`,
  ConfigReference: `docker.swarmkit.v1.ConfigReference
1 config_id string
2 config_name string
3 file FileTarget oneof=target
4 runtime RuntimeTarget oneof=target`,
  ConfigSpec: `docker.swarmkit.v1.ConfigSpec
1 annotations Annotations non-nullable
2 data bytes
3 templating Driver`,
  ConfigureAcmeDnsRequest: `swarmkit.extension.v1.ConfigureAcmeDnsRequest
1 dns AcmeDnsSettings
2 credentials string`,
  ConfigureAcmeDnsResponse: `swarmkit.extension.v1.ConfigureAcmeDnsResponse`,
  ConfigureAcmeRequest: `swarmkit.extension.v1.ConfigureAcmeRequest
1 acme AcmeSettings`,
  ConfigureAcmeResponse: `swarmkit.extension.v1.ConfigureAcmeResponse`,
  ContainerSpec: `docker.swarmkit.v1.ContainerSpec
1 image string
2 labels string map
3 command string repeated
4 args string repeated
5 env string repeated
6 dir string
7 user string
8 mounts Mount repeated
9 stop_grace_period Duration
10 pull_options ContainerSpecPullOptions
11 groups string repeated
12 secrets SecretReference repeated
13 tty bool
14 hostname string
15 dns_config ContainerSpecDNSConfig
16 healthcheck HealthConfig
17 hosts string repeated
18 open_stdin bool
19 read_only bool
20 stop_signal string
21 configs ConfigReference repeated
22 privileges Privileges
23 init BoolValue
24 isolation ContainerSpecIsolation
25 pidsLimit int64
26 sysctls string map
27 capability_add string repeated
28 capability_drop string repeated
29 ulimits ContainerSpecUlimit repeated
30 oom_score_adj int64`,
  ContainerSpecDNSConfig: `docker.swarmkit.v1.ContainerSpec.DNSConfig
1 nameservers string repeated
2 search string repeated
3 options string repeated`,
  ContainerSpecPullOptions: `docker.swarmkit.v1.ContainerSpec.PullOptions
64 registry_auth string`,
  ContainerSpecUlimit: `docker.swarmkit.v1.ContainerSpec.Ulimit
1 name string
2 soft int64
3 hard int64`,
  ContainerStatus: `docker.swarmkit.v1.ContainerStatus
1 container_id string
2 pid int32
3 exit_code int32`,
  ContainerUsage: `swarmkit.extension.v1.ContainerUsage
1 name string
2 latest UsageSample non-nullable
3 recent_cpu_cores double`,
  ContainerdPlugin: `containerd.Plugin
5 exports string map`,
  ContainerdPluginsRequest: `containerd.PluginsRequest
1 filters string repeated`,
  ContainerdPluginsResponse: `containerd.PluginsResponse
1 plugins ContainerdPlugin repeated`,
  CopyMarker: `swarmkit.extension.v1.CopyMarker
1 data_id string
2 generation uint32
3 state string
4 move_id string
5 successor string
6 replaces string
7 diverged_from string
8 divergence uint32
9 is_per_node bool
10 writer string
11 service_id string
12 used_by string
13 used_at double`,
  CountTasksRequest: `swarmkit.extension.v1.CountTasksRequest`,
  CountTasksResponse: `swarmkit.extension.v1.CountTasksResponse
1 counts ServiceTaskCounts repeated`,
  CreateConfigRequest: `docker.swarmkit.v1.CreateConfigRequest
1 spec ConfigSpec`,
  CreateConfigResponse: `docker.swarmkit.v1.CreateConfigResponse
1 config Config`,
  CreateExtensionRequest: `docker.swarmkit.v1.CreateExtensionRequest
1 annotations Annotations
2 description string`,
  CreateExtensionResponse: `docker.swarmkit.v1.CreateExtensionResponse
1 extension Extension`,
  CreateJoinTokenRequest: `swarmkit.extension.v1.CreateJoinTokenRequest
1 role string
2 ttl Duration
3 uses uint32
4 labels string map`,
  CreateJoinTokenResponse: `swarmkit.extension.v1.CreateJoinTokenResponse
1 id string
2 token string`,
  CreateLoginLinkRequest: `swarmkit.extension.v1.CreateLoginLinkRequest
1 name string
2 is_invitation bool oneof=_is_invitation`,
  CreateLoginLinkResponse: `swarmkit.extension.v1.CreateLoginLinkResponse
1 token string
2 name string
3 expires_at Timestamp
4 web_origin string
5 is_invitation bool oneof=_is_invitation`,
  CreateNetworkRequest: `docker.swarmkit.v1.CreateNetworkRequest
1 spec NetworkSpec`,
  CreateNetworkResponse: `docker.swarmkit.v1.CreateNetworkResponse
1 network Network`,
  CreateNodeGroupRequest: `swarmkit.extension.v1.CreateNodeGroupRequest
1 name string
2 provider string
3 min uint32
4 max uint32
5 labels string map
6 options string map
7 package_url string
8 package_sha256 string
9 settings string repeated
10 replace_after Duration
11 join_timeout Duration
12 shrink_after Duration`,
  CreateNodeGroupResponse: `swarmkit.extension.v1.CreateNodeGroupResponse`,
  CreateResourceRequest: `docker.swarmkit.v1.CreateResourceRequest
1 annotations Annotations
2 kind string
3 payload Any`,
  CreateResourceResponse: `docker.swarmkit.v1.CreateResourceResponse
1 resource Resource`,
  CreateSecretRequest: `docker.swarmkit.v1.CreateSecretRequest
1 spec SecretSpec`,
  CreateSecretResponse: `docker.swarmkit.v1.CreateSecretResponse
1 secret Secret`,
  CreateServiceRequest: `docker.swarmkit.v1.CreateServiceRequest
1 spec ServiceSpec`,
  CreateServiceResponse: `docker.swarmkit.v1.CreateServiceResponse
1 service Service`,
  CreateVolumeRequest: `docker.swarmkit.v1.CreateVolumeRequest
1 spec VolumeSpec`,
  CreateVolumeResponse: `docker.swarmkit.v1.CreateVolumeResponse
1 volume Volume`,
  CsiCapacityRange: `csi.v1.CapacityRange
1 required_bytes int64
2 limit_bytes int64`,
  CsiControllerGetCapabilitiesRequest: `csi.v1.ControllerGetCapabilitiesRequest`,
  CsiControllerGetCapabilitiesResponse: `csi.v1.ControllerGetCapabilitiesResponse
1 capabilities CsiControllerServiceCapability repeated`,
  CsiControllerPublishVolumeRequest: `csi.v1.ControllerPublishVolumeRequest
1 volume_id string
2 node_id string
3 volume_capability CsiVolumeCapability
4 readonly bool
5 secrets string map
6 volume_context string map`,
  CsiControllerPublishVolumeResponse: `csi.v1.ControllerPublishVolumeResponse
1 publish_context string map`,
  CsiControllerServiceCapability: `csi.v1.ControllerServiceCapability
1 rpc CsiControllerServiceCapabilityRPC oneof=type`,
  CsiControllerServiceCapabilityRPC: `csi.v1.ControllerServiceCapability.RPC
1 type CsiControllerServiceCapabilityRPCType`,
  CsiControllerUnpublishVolumeRequest: `csi.v1.ControllerUnpublishVolumeRequest
1 volume_id string
2 node_id string
3 secrets string map`,
  CsiControllerUnpublishVolumeResponse: `csi.v1.ControllerUnpublishVolumeResponse`,
  CsiCreateVolumeRequest: `csi.v1.CreateVolumeRequest
1 name string
2 capacity_range CsiCapacityRange
3 volume_capabilities CsiVolumeCapability repeated
4 parameters string map
5 secrets string map
7 accessibility_requirements CsiTopologyRequirement`,
  CsiCreateVolumeResponse: `csi.v1.CreateVolumeResponse
1 volume CsiVolume`,
  CsiDeleteVolumeRequest: `csi.v1.DeleteVolumeRequest
1 volume_id string
2 secrets string map`,
  CsiDeleteVolumeResponse: `csi.v1.DeleteVolumeResponse`,
  CsiGetPluginCapabilitiesRequest: `csi.v1.GetPluginCapabilitiesRequest`,
  CsiGetPluginCapabilitiesResponse: `csi.v1.GetPluginCapabilitiesResponse
1 capabilities CsiPluginCapability repeated`,
  CsiNodeGetCapabilitiesRequest: `csi.v1.NodeGetCapabilitiesRequest`,
  CsiNodeGetCapabilitiesResponse: `csi.v1.NodeGetCapabilitiesResponse
1 capabilities CsiNodeServiceCapability repeated`,
  CsiNodeGetInfoRequest: `csi.v1.NodeGetInfoRequest`,
  CsiNodeGetInfoResponse: `csi.v1.NodeGetInfoResponse
1 node_id string
2 max_volumes_per_node int64
3 accessible_topology CsiTopology`,
  CsiNodePublishVolumeRequest: `csi.v1.NodePublishVolumeRequest
1 volume_id string
2 publish_context string map
3 staging_target_path string
4 target_path string
5 volume_capability CsiVolumeCapability
6 readonly bool
7 secrets string map
8 volume_context string map`,
  CsiNodePublishVolumeResponse: `csi.v1.NodePublishVolumeResponse`,
  CsiNodeServiceCapability: `csi.v1.NodeServiceCapability
1 rpc CsiNodeServiceCapabilityRPC oneof=type`,
  CsiNodeServiceCapabilityRPC: `csi.v1.NodeServiceCapability.RPC
1 type CsiNodeServiceCapabilityRPCType`,
  CsiNodeStageVolumeRequest: `csi.v1.NodeStageVolumeRequest
1 volume_id string
2 publish_context string map
3 staging_target_path string
4 volume_capability CsiVolumeCapability
5 secrets string map
6 volume_context string map`,
  CsiNodeStageVolumeResponse: `csi.v1.NodeStageVolumeResponse`,
  CsiNodeUnpublishVolumeRequest: `csi.v1.NodeUnpublishVolumeRequest
1 volume_id string
2 target_path string`,
  CsiNodeUnpublishVolumeResponse: `csi.v1.NodeUnpublishVolumeResponse`,
  CsiNodeUnstageVolumeRequest: `csi.v1.NodeUnstageVolumeRequest
1 volume_id string
2 staging_target_path string`,
  CsiNodeUnstageVolumeResponse: `csi.v1.NodeUnstageVolumeResponse`,
  CsiPluginCapability: `csi.v1.PluginCapability
1 service CsiPluginCapabilityService oneof=type`,
  CsiPluginCapabilityService: `csi.v1.PluginCapability.Service
1 type CsiPluginCapabilityServiceType`,
  CsiProbeRequest: `csi.v1.ProbeRequest`,
  CsiProbeResponse: `csi.v1.ProbeResponse
1 ready BoolValue`,
  CsiTopology: `csi.v1.Topology
1 segments string map`,
  CsiTopologyRequirement: `csi.v1.TopologyRequirement
1 requisite CsiTopology repeated
2 preferred CsiTopology repeated`,
  CsiVolume: `csi.v1.Volume
1 capacity_bytes int64
2 volume_id string
3 volume_context string map
5 accessible_topology CsiTopology repeated`,
  CsiVolumeCapability: `csi.v1.VolumeCapability
1 block CsiVolumeCapabilityBlockVolume oneof=access_type
2 mount CsiVolumeCapabilityMountVolume oneof=access_type
3 access_mode CsiVolumeCapabilityAccessMode`,
  CsiVolumeCapabilityAccessMode: `csi.v1.VolumeCapability.AccessMode
1 mode CsiVolumeCapabilityAccessModeMode`,
  CsiVolumeCapabilityBlockVolume: `csi.v1.VolumeCapability.BlockVolume`,
  CsiVolumeCapabilityMountVolume: `csi.v1.VolumeCapability.MountVolume
1 fs_type string
2 mount_flags string repeated`,
  DebugTaskRequest: `swarmkit.extension.v1.DebugTaskRequest
1 task_id string
2 process OneOffProcess
3 image string
4 registry_auth string
5 container string`,
  Departure: `swarmkit.extension.v1.Departure
1 hostname string
2 recorded_at double
3 path string`,
  DeploymentReport: `swarmkit.extension.v1.DeploymentReport
1 event DeploymentReportEvent
2 stack string
3 digest string
4 pending string repeated
5 cause string
6 age_ms uint64`,
  DetachNetworkRequest: `docker.swarmkit.v1.DetachNetworkRequest
1 attachment_id string`,
  DetachNetworkResponse: `docker.swarmkit.v1.DetachNetworkResponse`,
  DisableBackupsRequest: `swarmkit.extension.v1.DisableBackupsRequest`,
  DisableBackupsResponse: `swarmkit.extension.v1.DisableBackupsResponse`,
  DiscreteGenericResource: `docker.swarmkit.v1.DiscreteGenericResource
1 kind string
2 value int64`,
  DispatcherConfig: `docker.swarmkit.v1.DispatcherConfig
1 heartbeat_period Duration`,
  Driver: `docker.swarmkit.v1.Driver
1 name string
2 options string map`,
  Duration: `google.protobuf.Duration
1 seconds int64
2 nanos int32`,
  EnableBackupsRequest: `swarmkit.extension.v1.EnableBackupsRequest
1 variables string map
2 shares_repository bool
3 exposes_keys bool`,
  EncryptionConfig: `docker.swarmkit.v1.EncryptionConfig
1 auto_lock_managers bool`,
  EncryptionKey: `docker.swarmkit.v1.EncryptionKey
1 subsystem string
2 algorithm EncryptionKeyAlgorithm
3 key bytes
4 lamport_time uint64 decimal`,
  Endpoint: `docker.swarmkit.v1.Endpoint
1 spec EndpointSpec
2 ports PortConfig repeated
3 virtual_ips EndpointVirtualIP repeated`,
  EndpointSpec: `docker.swarmkit.v1.EndpointSpec
1 mode EndpointSpecResolutionMode
2 ports PortConfig repeated`,
  EndpointVirtualIP: `docker.swarmkit.v1.Endpoint.VirtualIP
1 network_id string
2 addr string`,
  EndpointsMessage: `swarmkit.extension.v1.EndpointsMessage
1 is_complete bool
2 index uint64
3 networks CarriedNetwork repeated
4 removed_network_ids string repeated
5 endpoints CarriedEndpoint repeated
6 removed_endpoint_ids string repeated
7 services CarriedService repeated
8 removed_service_ids string repeated
9 has_more bool
10 has_engines bool`,
  EngineAnswer: `swarmkit.extension.v1.EngineAnswer
1 exchange_id string oneof=part
2 head EngineAnswerHead oneof=part
3 data bytes oneof=part
4 refusal EngineRefusal oneof=part`,
  EngineAnswerHead: `swarmkit.extension.v1.EngineAnswerHead
1 status uint32
2 headers string map`,
  EngineDescription: `docker.swarmkit.v1.EngineDescription
1 engine_version string
2 labels string map
3 plugins PluginDescription repeated`,
  EngineRefusal: `swarmkit.extension.v1.EngineRefusal
1 reason EngineRefusalReason
2 message string`,
  EngineRequest: `swarmkit.extension.v1.EngineRequest
1 head EngineRequestHead oneof=part
2 data bytes oneof=part
3 end EngineRequestEnd oneof=part`,
  EngineRequestEnd: `swarmkit.extension.v1.EngineRequestEnd`,
  EngineRequestHead: `swarmkit.extension.v1.EngineRequestHead
1 node_id string
2 method string
3 path string
4 headers string map`,
  EntryAuthors: `swarmkit.extension.v1.EntryAuthors
1000 authors AuthorSpan repeated`,
  EventGap: `swarmkit.extension.v1.EventGap
1 category string
2 version uint64
3 time_ms double`,
  EventSegment: `swarmkit.extension.v1.EventSegment
1 first_version uint64
2 last_version uint64
3 earliest_ms double
4 latest_ms double
5 data bytes`,
  ExchangeNotice: `swarmkit.extension.v1.ExchangeNotice
1 exchange_id string
2 is_over bool`,
  ExpectedVersion: `swarmkit.extension.v1.ExpectedVersion
1 id string
2 index uint64
3 is_of_spec bool`,
  Extension: `docker.swarmkit.v1.Extension
1 id string
2 meta Meta non-nullable
3 annotations Annotations non-nullable
4 description string`,
  ExternalCA: `docker.swarmkit.v1.ExternalCA
1 protocol ExternalCACAProtocol
2 url string
3 options string map
4 ca_cert bytes`,
  FetchBlobRequest: `swarmkit.extension.v1.FetchBlobRequest
1 digest string
2 offset uint64
3 image_digest string`,
  FileTarget: `docker.swarmkit.v1.FileTarget
1 name string
2 uid string
3 gid string
4 mode uint32`,
  FindBlobsRequest: `swarmkit.extension.v1.FindBlobsRequest
1 digests string repeated`,
  FindBlobsResponse: `swarmkit.extension.v1.FindBlobsResponse
1 blobs BlobState repeated`,
  FindMissingImagesRequest: `swarmkit.extension.v1.FindMissingImagesRequest`,
  FindMissingImagesResponse: `swarmkit.extension.v1.FindMissingImagesResponse
1 digests string repeated`,
  Finding: `swarmkit.extension.v1.Finding
1 code string
2 severity string
3 subject string
4 reason string
5 remedy string
6 risk string oneof=consent
7 action RemedyAction`,
  FloatingIpClaim: `swarmkit.extension.v1.FloatingIpClaim
1 source string
2 priority uint32
3 is_holder bool
4 reaches_router bool
5 age_ms uint32`,
  FloatingIpHeartbeat: `swarmkit.extension.v1.FloatingIpHeartbeat
1 claims FloatingIpClaim repeated`,
  FloatingIpPlan: `swarmkit.extension.v1.FloatingIpPlan
1 address string
2 peers string repeated
3 holder_peers string repeated
4 has_gateway bool
5 overruled string repeated`,
  FollowEndpointsRequest: `swarmkit.extension.v1.FollowEndpointsRequest
1 index uint64`,
  FollowGatewayRequest: `swarmkit.extension.v1.FollowGatewayRequest
1 index uint64`,
  GatewayCanary: `swarmkit.extension.v1.GatewayCanary
1 service_id string
2 percent uint32
3 task_ids string repeated`,
  GatewayCertificate: `swarmkit.extension.v1.GatewayCertificate
1 fingerprint string
2 chain_pem string
3 key_pem string`,
  GatewayMessage: `swarmkit.extension.v1.GatewayMessage
1 index uint64
2 network_id string
3 thumbprint string
4 routes GatewayRoute repeated
5 fingerprints string repeated
6 certificates GatewayCertificate repeated
7 canaries GatewayCanary repeated
8 routes_with_options GatewayRoute repeated
9 extended_routes GatewayRoute repeated
10 reserved_hosts string repeated`,
  GatewayRoute: `swarmkit.extension.v1.GatewayRoute
1 host string
2 path string
3 port uint32
4 service_id string
5 options string repeated
6 users string repeated`,
  GenericResource: `docker.swarmkit.v1.GenericResource
1 named_resource_spec NamedGenericResource oneof=resource
2 discrete_resource_spec DiscreteGenericResource oneof=resource`,
  GenericRuntimeSpec: `docker.swarmkit.v1.GenericRuntimeSpec
1 kind string
2 payload Any`,
  GetClusterRequest: `docker.swarmkit.v1.GetClusterRequest
1 cluster_id string`,
  GetClusterResponse: `docker.swarmkit.v1.GetClusterResponse
1 cluster Cluster`,
  GetConfigRequest: `docker.swarmkit.v1.GetConfigRequest
1 config_id string`,
  GetConfigResponse: `docker.swarmkit.v1.GetConfigResponse
1 config Config`,
  GetExtensionRequest: `docker.swarmkit.v1.GetExtensionRequest
1 extension_id string`,
  GetExtensionResponse: `docker.swarmkit.v1.GetExtensionResponse
1 extension Extension`,
  GetGatewayRequest: `swarmkit.extension.v1.GetGatewayRequest`,
  GetGatewayResponse: `swarmkit.extension.v1.GetGatewayResponse
1 service_id string
2 acme AcmeSettings
3 routes RouteStatus repeated
4 certificates CertificateStatus repeated
5 last_settings ProxySettings
6 dns AcmeDnsSettings`,
  GetNetworkRequest: `docker.swarmkit.v1.GetNetworkRequest
1 name string
2 network_id string`,
  GetNetworkResponse: `docker.swarmkit.v1.GetNetworkResponse
1 network Network`,
  GetNodeRequest: `docker.swarmkit.v1.GetNodeRequest
1 node_id string`,
  GetNodeResponse: `docker.swarmkit.v1.GetNodeResponse
1 node Node`,
  GetProjectRequest: `swarmkit.extension.v1.GetProjectRequest
1 stack string`,
  GetProjectResponse: `swarmkit.extension.v1.GetProjectResponse
1 variables ProjectVariable repeated
2 versions ProjectVersion repeated
3 current_revision uint32
4 is_outdated bool`,
  GetRecoveryKitRequest: `swarmkit.extension.v1.GetRecoveryKitRequest`,
  GetResourceRequest: `docker.swarmkit.v1.GetResourceRequest
1 resource_id string`,
  GetResourceResponse: `docker.swarmkit.v1.GetResourceResponse
1 resource Resource`,
  GetRootCACertificateRequest: `docker.swarmkit.v1.GetRootCACertificateRequest`,
  GetRootCACertificateResponse: `docker.swarmkit.v1.GetRootCACertificateResponse
1 certificate bytes`,
  GetSecretRequest: `docker.swarmkit.v1.GetSecretRequest
1 secret_id string`,
  GetSecretResponse: `docker.swarmkit.v1.GetSecretResponse
1 secret Secret`,
  GetServiceRequest: `docker.swarmkit.v1.GetServiceRequest
1 service_id string
2 insert_defaults bool`,
  GetServiceResponse: `docker.swarmkit.v1.GetServiceResponse
1 service Service`,
  GetStackStateRequest: `swarmkit.extension.v1.GetStackStateRequest
1 stack string
2 record_filters ListResourcesRequestFilters repeated`,
  GetStackStateResponse: `swarmkit.extension.v1.GetStackStateResponse
1 clusters Cluster repeated
2 nodes Node repeated
3 services Service repeated
4 tasks Task repeated
5 networks Network repeated
6 secrets Secret repeated
7 configs Config repeated
8 volumes Volume repeated
9 resources Resource repeated
10 project GetProjectResponse`,
  GetTaskRequest: `docker.swarmkit.v1.GetTaskRequest
1 task_id string`,
  GetTaskResponse: `docker.swarmkit.v1.GetTaskResponse
1 task Task`,
  GetUnlockKeyRequest: `docker.swarmkit.v1.GetUnlockKeyRequest`,
  GetUnlockKeyResponse: `docker.swarmkit.v1.GetUnlockKeyResponse
1 unlock_key bytes
2 version Version non-nullable`,
  GetUsageRequest: `swarmkit.extension.v1.GetUsageRequest
1 node_ids string repeated
2 service_ids string repeated
3 with_nodes bool
4 with_services bool
5 with_tasks bool
6 history_seconds uint32
7 step_seconds uint32`,
  GetUsageResponse: `swarmkit.extension.v1.GetUsageResponse
1 nodes NodeUsage repeated
2 services ServiceUsage repeated
3 tasks TaskUsage repeated
4 unavailable UnavailableUsage repeated
5 step_seconds uint32`,
  GetVolumeRequest: `docker.swarmkit.v1.GetVolumeRequest
1 volume_id string`,
  GetVolumeResponse: `docker.swarmkit.v1.GetVolumeResponse
1 volume Volume`,
  GlobalJob: `docker.swarmkit.v1.GlobalJob`,
  GlobalService: `docker.swarmkit.v1.GlobalService`,
  GossipAttachment: `gossip.Attachment
1 network string
2 time uint64
3 node string
4 is_leaving bool`,
  GossipAttachments: `gossip.Attachments
1 time uint64
2 attachments GossipAttachment repeated
3 node string`,
  GossipBulk: `gossip.Bulk
1 time uint64
2 wants_answer bool
3 node string
4 networks string repeated
5 content bytes`,
  GossipEndpointRecord: `gossip.EndpointRecord
1 name string
2 service_name string
3 service_id string
4 virtual_ip string
5 ip string
6 ports GossipPort repeated
7 service_aliases string repeated
8 task_aliases string repeated
9 is_disabled bool`,
  GossipEnvelope: `gossip.Envelope
1 kind int32
2 content bytes`,
  GossipNetworkEvent: `gossip.NetworkEvent
1 kind int32
2 time uint64
3 node string
4 network string`,
  GossipNodeEvent: `gossip.NodeEvent
1 kind int32
2 time uint64
3 node string`,
  GossipPart: `gossip.Part
1 envelope bytes`,
  GossipParts: `gossip.Parts
1 parts GossipPart repeated`,
  GossipPeerRecord: `gossip.PeerRecord
1 ip string
2 mac string
3 host string`,
  GossipPort: `gossip.Port
1 name string
2 protocol int32
3 target_port uint32
4 published_port uint32`,
  GossipTableEvent: `gossip.TableEvent
1 kind int32
2 time uint64
3 node string
4 network string
5 table string
6 key string
7 value bytes
8 seconds_left int32`,
  GrantedLease: `swarmkit.extension.v1.GrantedLease
1 task_id string
2 duration_ms uint32`,
  HealthCheckRequest: `docker.swarmkit.v1.HealthCheckRequest
1 service string`,
  HealthCheckResponse: `docker.swarmkit.v1.HealthCheckResponse
1 status HealthCheckResponseServingStatus`,
  HealthConfig: `docker.swarmkit.v1.HealthConfig
1 test string repeated
2 interval Duration
3 timeout Duration
4 retries int32
5 start_period Duration
6 start_interval Duration`,
  HeartbeatRequest: `docker.swarmkit.v1.HeartbeatRequest
1 session_id string`,
  HeartbeatResponse: `docker.swarmkit.v1.HeartbeatResponse
1 period Duration non-nullable`,
  IPAMConfig: `docker.swarmkit.v1.IPAMConfig
1 family IPAMConfigAddressFamily
2 subnet string
3 range string
4 gateway string
5 reserved string map`,
  IPAMOptions: `docker.swarmkit.v1.IPAMOptions
1 driver Driver
3 configs IPAMConfig repeated`,
  Image: `docker.swarmkit.v1.Image
1 reference string`,
  ImageVolumes: `swarmkit.extension.v1.ImageVolumes
1 task_id string
2 targets string repeated`,
  IndexEntry: `docker.swarmkit.v1.IndexEntry
1 key string
2 val string`,
  Int64Value: `google.protobuf.Int64Value
1 value int64`,
  InternalRaftRequest: `docker.swarmkit.v1.InternalRaftRequest
1 id uint64 decimal
2 action StoreAction repeated`,
  IssuanceStatus: `docker.swarmkit.v1.IssuanceStatus
1 state IssuanceStatusState
2 err string`,
  IssueNodeCertificateRequest: `docker.swarmkit.v1.IssueNodeCertificateRequest
1 role NodeRole deprecated
2 csr bytes
3 token string
4 availability NodeSpecAvailability`,
  IssueNodeCertificateResponse: `docker.swarmkit.v1.IssueNodeCertificateResponse
1 node_id string
2 node_membership NodeSpecMembership`,
  IssuedAccess: `swarmkit.extension.v1.IssuedAccess
1 items IssuedItem repeated
2 unattributed uint32
3 roles string repeated`,
  IssuedItem: `swarmkit.extension.v1.IssuedItem
1 kind string
2 name string
3 id string
4 created_by string
5 is_in_use bool`,
  JobStatus: `docker.swarmkit.v1.JobStatus
1 job_iteration Version non-nullable
2 last_execution Timestamp`,
  JoinRequest: `docker.swarmkit.v1.JoinRequest
1 addr string`,
  JoinResponse: `docker.swarmkit.v1.JoinResponse
1 raft_id uint64 decimal
2 members RaftMember repeated
3 removed_members uint64 unpacked decimal`,
  JoinTokenStatus: `swarmkit.extension.v1.JoinTokenStatus
1 id string
2 role string
3 state string
4 expires_at Timestamp
5 uses uint32
6 used uint32
7 labels string map
8 node_id string
9 created_by string oneof=_created_by`,
  JoinTokens: `docker.swarmkit.v1.JoinTokens
1 worker string
2 manager string`,
  JudgeImagesRequest: `swarmkit.extension.v1.JudgeImagesRequest
1 images PulledImage repeated`,
  JudgeImagesResponse: `swarmkit.extension.v1.JudgeImagesResponse
1 removable_ids string repeated`,
  JudgeLeftoversRequest: `swarmkit.extension.v1.JudgeLeftoversRequest
1 tasks Leftover repeated`,
  JudgeLeftoversResponse: `swarmkit.extension.v1.JudgeLeftoversResponse
1 ended_task_ids string repeated
2 unknown_node_ids string repeated`,
  KeyRotation: `docker.swarmkit.v1.KeyRotation
1 worker_join_token bool
2 manager_join_token bool
3 manager_unlock_key bool`,
  LastMounts: `swarmkit.extension.v1.LastMounts
1 service string
2 slot uint32
3 task_id string
4 created_at double
5 targets string map
6 subpaths string map
7 service_id string
8 adopted_by string
9 departures Departure map
10 image string
11 spec_index uint64`,
  LeaseCopyRequest: `swarmkit.extension.v1.LeaseCopyRequest
1 lease_id string
2 name string
3 node_id string
4 operation string`,
  LeaveRequest: `docker.swarmkit.v1.LeaveRequest
1 node RaftMember`,
  LeaveResponse: `docker.swarmkit.v1.LeaveResponse`,
  LeaveSwarmRequest: `swarmkit.extension.v1.LeaveSwarmRequest
1 force bool`,
  LeaveSwarmResponse: `swarmkit.extension.v1.LeaveSwarmResponse
1 node_id string
2 is_manager bool
3 released_stacks string repeated`,
  Leftover: `swarmkit.extension.v1.Leftover
1 task_id string
2 node_id string`,
  ListAuditRequest: `swarmkit.extension.v1.ListAuditRequest
1 since_ms double
2 until_ms double
3 users string repeated
4 stacks string repeated
5 types string repeated
6 kinds string repeated
7 is_local bool`,
  ListAuditResponse: `swarmkit.extension.v1.ListAuditResponse
1 entries AuditEntry repeated
2 has_more bool
3 sources AuditSource repeated`,
  ListBackupsRequest: `swarmkit.extension.v1.ListBackupsRequest
1 service string
2 all bool`,
  ListBackupsResponse: `swarmkit.extension.v1.ListBackupsResponse
1 backups BackupEntry repeated`,
  ListClustersRequest: `docker.swarmkit.v1.ListClustersRequest
1 filters ListClustersRequestFilters`,
  ListClustersRequestFilters: `docker.swarmkit.v1.ListClustersRequest.Filters
1 names string repeated
2 id_prefixes string repeated
3 labels string map
4 name_prefixes string repeated`,
  ListClustersResponse: `docker.swarmkit.v1.ListClustersResponse
1 clusters Cluster repeated`,
  ListConfigsRequest: `docker.swarmkit.v1.ListConfigsRequest
1 filters ListConfigsRequestFilters`,
  ListConfigsRequestFilters: `docker.swarmkit.v1.ListConfigsRequest.Filters
1 names string repeated
2 id_prefixes string repeated
3 labels string map
4 name_prefixes string repeated`,
  ListConfigsResponse: `docker.swarmkit.v1.ListConfigsResponse
1 configs Config repeated`,
  ListEventsRequest: `swarmkit.extension.v1.ListEventsRequest
1 since_ms double
2 until_ms double
3 kinds string repeated
4 actions string repeated
5 service string
6 node string
7 after_version uint64
8 newest uint32
9 alias string
10 include_runs bool`,
  ListEventsResponse: `swarmkit.extension.v1.ListEventsResponse
1 events SwarmEvent repeated
2 version uint64
3 has_more bool
4 gaps EventGap repeated`,
  ListJoinTokensRequest: `swarmkit.extension.v1.ListJoinTokensRequest`,
  ListJoinTokensResponse: `swarmkit.extension.v1.ListJoinTokensResponse
1 tokens JoinTokenStatus repeated`,
  ListLoginRulesRequest: `swarmkit.extension.v1.ListLoginRulesRequest`,
  ListLoginRulesResponse: `swarmkit.extension.v1.ListLoginRulesResponse
1 rules LoginRule repeated
2 audience string`,
  ListManagersRequest: `swarmkit.extension.v1.ListManagersRequest`,
  ListManagersResponse: `swarmkit.extension.v1.ListManagersResponse
1 cluster_id string
2 node_id string
3 has_leader bool
4 root_certificate string
5 managers ManagerAddresses repeated`,
  ListNetworksRequest: `docker.swarmkit.v1.ListNetworksRequest
1 filters ListNetworksRequestFilters`,
  ListNetworksRequestFilters: `docker.swarmkit.v1.ListNetworksRequest.Filters
1 names string repeated
2 id_prefixes string repeated
3 labels string map
4 name_prefixes string repeated`,
  ListNetworksResponse: `docker.swarmkit.v1.ListNetworksResponse
1 networks Network repeated`,
  ListNodeGroupsRequest: `swarmkit.extension.v1.ListNodeGroupsRequest`,
  ListNodeGroupsResponse: `swarmkit.extension.v1.ListNodeGroupsResponse
1 groups NodeGroupStatus repeated`,
  ListNodesRequest: `docker.swarmkit.v1.ListNodesRequest
1 filters ListNodesRequestFilters`,
  ListNodesRequestFilters: `docker.swarmkit.v1.ListNodesRequest.Filters
1 names string repeated
2 id_prefixes string repeated
3 labels string map
4 memberships NodeSpecMembership unpacked
5 roles NodeRole unpacked
6 name_prefixes string repeated
7 node_labels string map`,
  ListNodesResponse: `docker.swarmkit.v1.ListNodesResponse
1 nodes Node repeated`,
  ListProblemsRequest: `swarmkit.extension.v1.ListProblemsRequest`,
  ListProblemsResponse: `swarmkit.extension.v1.ListProblemsResponse
1 problems SwarmProblem repeated`,
  ListReceiversRequest: `swarmkit.extension.v1.ListReceiversRequest`,
  ListReceiversResponse: `swarmkit.extension.v1.ListReceiversResponse
1 receivers ReceiverStatus repeated`,
  ListResourcesRequest: `docker.swarmkit.v1.ListResourcesRequest
1 filters ListResourcesRequestFilters`,
  ListResourcesRequestFilters: `docker.swarmkit.v1.ListResourcesRequest.Filters
1 names string repeated
2 id_prefixes string repeated
3 labels string map
4 name_prefixes string repeated
5 kind string`,
  ListResourcesResponse: `docker.swarmkit.v1.ListResourcesResponse
1 resources Resource repeated`,
  ListRootCertificatesRequest: `swarmkit.extension.v1.ListRootCertificatesRequest`,
  ListRootCertificatesResponse: `swarmkit.extension.v1.ListRootCertificatesResponse
1 certificates string repeated`,
  ListSecretsRequest: `docker.swarmkit.v1.ListSecretsRequest
1 filters ListSecretsRequestFilters`,
  ListSecretsRequestFilters: `docker.swarmkit.v1.ListSecretsRequest.Filters
1 names string repeated
2 id_prefixes string repeated
3 labels string map
4 name_prefixes string repeated`,
  ListSecretsResponse: `docker.swarmkit.v1.ListSecretsResponse
1 secrets Secret repeated`,
  ListServiceStatusesRequest: `docker.swarmkit.v1.ListServiceStatusesRequest
1 services string repeated`,
  ListServiceStatusesResponse: `docker.swarmkit.v1.ListServiceStatusesResponse
1 statuses ListServiceStatusesResponseServiceStatus repeated`,
  ListServiceStatusesResponseServiceStatus: `docker.swarmkit.v1.ListServiceStatusesResponse.ServiceStatus
1 service_id string
2 desired_tasks uint64
3 running_tasks uint64
4 completed_tasks uint64`,
  ListServicesInPagesRequest: `swarmkit.extension.v1.ListServicesInPagesRequest
1 detail ServiceDetail`,
  ListServicesRequest: `docker.swarmkit.v1.ListServicesRequest
1 filters ListServicesRequestFilters`,
  ListServicesRequestFilters: `docker.swarmkit.v1.ListServicesRequest.Filters
1 names string repeated
2 id_prefixes string repeated
3 labels string map
4 name_prefixes string repeated
5 runtimes string repeated`,
  ListServicesResponse: `docker.swarmkit.v1.ListServicesResponse
1 services Service repeated`,
  ListTasksInPagesRequest: `swarmkit.extension.v1.ListTasksInPagesRequest
1 detail TaskDetail
2 all bool`,
  ListTasksRequest: `docker.swarmkit.v1.ListTasksRequest
1 filters ListTasksRequestFilters`,
  ListTasksRequestFilters: `docker.swarmkit.v1.ListTasksRequest.Filters
1 names string repeated
2 id_prefixes string repeated
3 labels string map
4 service_ids string repeated
5 node_ids string repeated
6 desired_states TaskState unpacked
7 name_prefixes string repeated
8 up_to_date bool
9 runtimes string repeated`,
  ListTasksResponse: `docker.swarmkit.v1.ListTasksResponse
1 tasks Task repeated`,
  ListUsersRequest: `swarmkit.extension.v1.ListUsersRequest
1 name string`,
  ListUsersResponse: `swarmkit.extension.v1.ListUsersResponse
1 users User repeated`,
  ListVolumesRequest: `docker.swarmkit.v1.ListVolumesRequest
1 filters ListVolumesRequestFilters`,
  ListVolumesRequestFilters: `docker.swarmkit.v1.ListVolumesRequest.Filters
1 names string repeated
2 id_prefixes string repeated
3 labels string map
4 name_prefixes string repeated
5 groups string repeated
6 drivers string repeated`,
  ListVolumesResponse: `docker.swarmkit.v1.ListVolumesResponse
1 volumes Volume repeated`,
  ListenExchangesRequest: `swarmkit.extension.v1.ListenExchangesRequest`,
  ListenSubscriptionsRequest: `docker.swarmkit.v1.ListenSubscriptionsRequest`,
  LocalDataResponse: `swarmkit.extension.v1.LocalDataResponse
1 findings Finding repeated
2 discarded_node_ids string repeated`,
  LogAttr: `docker.swarmkit.v1.LogAttr
1 key string
2 value string`,
  LogContext: `docker.swarmkit.v1.LogContext
1 service_id string
2 node_id string
3 task_id string`,
  LogGap: `swarmkit.extension.v1.LogGap
1 kind LogGapKind
2 node_id string
3 reason string`,
  LogLimits: `swarmkit.extension.v1.LogLimits
1 task_bytes_max uint64
2 archive_bytes_max uint64
3 retention_ms uint64`,
  LogMessage: `docker.swarmkit.v1.LogMessage
1 context LogContext non-nullable
2 timestamp Timestamp
3 stream LogStream
4 data bytes
5 attrs LogAttr repeated`,
  LogScope: `swarmkit.extension.v1.LogScope
1 service_ids string repeated
2 stacks string repeated`,
  LogSelector: `docker.swarmkit.v1.LogSelector
1 service_ids string repeated
2 node_ids string repeated
3 task_ids string repeated`,
  LogSource: `swarmkit.extension.v1.LogSource
1 task_id string
2 node_id string
3 service_id string
4 service_name string
5 slot uint64
6 owner_id string
7 stack string
8 created_at_ms int64
9 container string`,
  LogSubscriptionOptions: `docker.swarmkit.v1.LogSubscriptionOptions
1 streams LogStream unpacked
2 follow bool
3 tail int64
4 since Timestamp`,
  LoginCode: `swarmkit.extension.v1.LoginCode
1 issuer string
2 client_id string
3 code string
4 code_verifier string
5 redirect_uri string`,
  LoginProvider: `swarmkit.extension.v1.LoginProvider
1 issuer string
2 client_id string
3 scopes string repeated
4 ca_certificates string
5 redirect string oneof=_redirect
6 has_client_secret bool oneof=_has_client_secret`,
  LoginRequest: `swarmkit.extension.v1.LoginRequest
1 id_token string
2 link_token string
3 rule string
4 code LoginCode
5 access_token string oneof=_access_token`,
  LoginResponse: `swarmkit.extension.v1.LoginResponse
1 providers LoginProvider repeated
2 audience string
3 user User`,
  LoginRule: `swarmkit.extension.v1.LoginRule
1 name string
2 kind string
3 issuer string
4 client_id string
5 scopes string repeated
6 claims string map
7 ca_certificates string
8 allow_bearer_tokens bool
9 grant UserGrant
10 version uint64
11 created_by string oneof=_created_by
12 redirect string oneof=_redirect
13 has_client_secret bool oneof=_has_client_secret`,
  LoginRuleResponse: `swarmkit.extension.v1.LoginRuleResponse
1 rule LoginRule
2 audience string`,
  LogoutRequest: `swarmkit.extension.v1.LogoutRequest`,
  LogoutResponse: `swarmkit.extension.v1.LogoutResponse`,
  MachineStatus: `swarmkit.extension.v1.MachineStatus
1 name string
2 node_id string
3 state string
4 note string`,
  ManagerAddresses: `swarmkit.extension.v1.ManagerAddresses
1 node_id string
2 hostname string
3 address string
4 users_address string`,
  ManagerStatus: `docker.swarmkit.v1.ManagerStatus
1 raft_id uint64 decimal
2 addr string
3 leader bool
4 reachability RaftMemberStatusReachability`,
  MarkerChange: `swarmkit.extension.v1.MarkerChange
1 name string
2 marker CopyMarker
3 based_on string`,
  MaskOutputRequest: `swarmkit.extension.v1.MaskOutputRequest
1 task_id string
2 text string`,
  MaskOutputResponse: `swarmkit.extension.v1.MaskOutputResponse
1 text string`,
  MaybeEncryptedRecord: `docker.swarmkit.v1.MaybeEncryptedRecord
1 algorithm MaybeEncryptedRecordAlgorithm
2 data bytes
3 nonce bytes`,
  Meta: `docker.swarmkit.v1.Meta
1 version Version non-nullable
2 created_at Timestamp
3 updated_at Timestamp`,
  Mount: `docker.swarmkit.v1.Mount
1 type MountType
2 source string
3 target string
4 readonly bool
5 bind_options MountBindOptions
6 volume_options MountVolumeOptions
7 tmpfs_options MountTmpfsOptions
8 consistency MountConsistency`,
  MountBindOptions: `docker.swarmkit.v1.Mount.BindOptions
1 propagation MountBindOptionsPropagation
2 nonrecursive bool
3 createmountpoint bool
4 readonlynonrecursive bool
5 readonlyforcerecursive bool`,
  MountTmpfsOptions: `docker.swarmkit.v1.Mount.TmpfsOptions
1 size_bytes int64
2 mode uint32
3 options string`,
  MountVolumeOptions: `docker.swarmkit.v1.Mount.VolumeOptions
1 nocopy bool
2 labels string map
3 driver_config Driver
4 subpath string`,
  MoveTaskRequest: `swarmkit.extension.v1.MoveTaskRequest
1 service_id string
2 slot uint64
3 node_id string
4 skips_copy bool`,
  NamedGenericResource: `docker.swarmkit.v1.NamedGenericResource
1 kind string
2 value string`,
  Network: `docker.swarmkit.v1.Network
1 id string
2 meta Meta non-nullable
3 spec NetworkSpec non-nullable
4 driver_state Driver
5 ipam IPAMOptions
6 pending_delete bool`,
  NetworkAttachment: `docker.swarmkit.v1.NetworkAttachment
1 network Network
2 addresses string repeated
3 aliases string repeated
4 driver_attachment_opts string map`,
  NetworkAttachmentConfig: `docker.swarmkit.v1.NetworkAttachmentConfig
1 target string
2 aliases string repeated
3 addresses string repeated
4 driver_attachment_opts string map`,
  NetworkAttachmentSpec: `docker.swarmkit.v1.NetworkAttachmentSpec
1 container_id string`,
  NetworkSpec: `docker.swarmkit.v1.NetworkSpec
1 annotations Annotations non-nullable
2 driver_config Driver
3 ipv6_enabled bool
4 internal bool
5 ipam IPAMOptions
6 attachable bool
7 ingress bool
8 network string oneof=config_from`,
  Node: `docker.swarmkit.v1.Node
1 id string
2 meta Meta non-nullable
3 spec NodeSpec non-nullable
4 description NodeDescription
5 status NodeStatus non-nullable
6 manager_status ManagerStatus
7 attachment NetworkAttachment deprecated
8 certificate Certificate non-nullable
9 role NodeRole
10 attachments NetworkAttachment repeated
11 VXLANUDPPort uint32`,
  NodeCSIInfo: `docker.swarmkit.v1.NodeCSIInfo
1 plugin_name string
2 node_id string
3 max_volumes_per_node int64
4 accessible_topology Topology`,
  NodeCertificateStatusRequest: `docker.swarmkit.v1.NodeCertificateStatusRequest
1 node_id string`,
  NodeCertificateStatusResponse: `docker.swarmkit.v1.NodeCertificateStatusResponse
1 status IssuanceStatus
2 certificate Certificate`,
  NodeDescription: `docker.swarmkit.v1.NodeDescription
1 hostname string
2 platform Platform
3 resources Resources
4 engine EngineDescription
5 tls_info NodeTLSInfo
6 fips bool
7 csi_info NodeCSIInfo repeated`,
  NodeGroupStatus: `swarmkit.extension.v1.NodeGroupStatus
1 name string
2 provider string
3 min uint32
4 max uint32
5 state string
6 error string
7 warning string
8 machines MachineStatus repeated
9 labels string map
10 options string map`,
  NodeSpec: `docker.swarmkit.v1.NodeSpec
1 annotations Annotations non-nullable
2 desired_role NodeRole
3 membership NodeSpecMembership
4 availability NodeSpecAvailability`,
  NodeStatus: `docker.swarmkit.v1.NodeStatus
1 state NodeStatusState
2 message string
3 addr string`,
  NodeTLSInfo: `docker.swarmkit.v1.NodeTLSInfo
1 trust_root bytes
2 cert_issuer_subject bytes
3 cert_issuer_public_key bytes`,
  NodeUsage: `swarmkit.extension.v1.NodeUsage
1 node_id string
2 latest UsageSample non-nullable
3 history UsageSample repeated
4 cpu_count uint32
5 memory_total_bytes uint64
6 disk_used_bytes uint64
7 disk_total_bytes uint64`,
  Object: `docker.swarmkit.v1.Object
1 node Node oneof=Object
2 service Service oneof=Object
3 network Network oneof=Object
4 task Task oneof=Object
5 cluster Cluster oneof=Object
6 secret Secret oneof=Object
7 resource Resource oneof=Object
8 extension Extension oneof=Object
9 config Config oneof=Object
10 volume Volume oneof=Object`,
  ObjectCount: `swarmkit.extension.v1.ObjectCount
1 kind string
2 count uint64`,
  Offboarding: `swarmkit.extension.v1.Offboarding
1 name string
2 was_admin bool
3 has_begun bool
4 items OffboardingItem repeated
5 item_count uint32
6 steps OffboardingStep repeated
7 advice OffboardingAdvice repeated`,
  OffboardingAdvice: `swarmkit.extension.v1.OffboardingAdvice
1 text string
2 commands string repeated`,
  OffboardingItem: `swarmkit.extension.v1.OffboardingItem
1 item IssuedItem
2 is_kept bool`,
  OffboardingRequest: `swarmkit.extension.v1.OffboardingRequest
1 name string
2 keep string repeated
3 was_admin bool`,
  OffboardingStep: `swarmkit.extension.v1.OffboardingStep
1 kind string
2 state string
3 summary string
4 detail string
5 commands string repeated`,
  OneOffProcess: `swarmkit.extension.v1.OneOffProcess
1 entrypoint string repeated
2 args string repeated
3 env string repeated
4 user string
5 dir string
6 tty bool
7 open_stdin bool`,
  OneOffRequest: `swarmkit.extension.v1.OneOffRequest
1 service_id string`,
  OneOffResponse: `swarmkit.extension.v1.OneOffResponse
1 service_id string`,
  OrchestrationConfig: `docker.swarmkit.v1.OrchestrationConfig
1 task_history_retention_limit int64`,
  PauseUpdateRequest: `swarmkit.extension.v1.PauseUpdateRequest
1 service_id string`,
  Peer: `docker.swarmkit.v1.Peer
1 node_id string
2 addr string`,
  PinBackupRequest: `swarmkit.extension.v1.PinBackupRequest
1 backup_id string
2 unpin bool`,
  PinBackupResponse: `swarmkit.extension.v1.PinBackupResponse`,
  Placement: `docker.swarmkit.v1.Placement
1 constraints string repeated
2 preferences PlacementPreference repeated
3 platforms Platform repeated
4 max_replicas uint64`,
  PlacementPreference: `docker.swarmkit.v1.PlacementPreference
1 spread SpreadOver oneof=Preference`,
  PlanChangesRequest: `swarmkit.extension.v1.PlanChangesRequest
1 changes PlannedChange repeated
2 service_ids string repeated`,
  PlanChangesResponse: `swarmkit.extension.v1.PlanChangesResponse
1 tasks PlannedTask repeated
2 counts uint32 map
3 held_services string repeated
4 skipped_services string map
5 partial bool
6 findings Finding repeated
7 is_reviewed bool`,
  PlannedChange: `swarmkit.extension.v1.PlannedChange
1 created_id string
2 create_service CreateServiceRequest oneof=request
3 update_service UpdateServiceRequest oneof=request
4 remove_service RemoveServiceRequest oneof=request
5 create_network CreateNetworkRequest oneof=request
6 remove_network RemoveNetworkRequest oneof=request
7 create_secret CreateSecretRequest oneof=request
8 update_secret UpdateSecretRequest oneof=request
9 create_config CreateConfigRequest oneof=request
10 update_config UpdateConfigRequest oneof=request
11 create_volume CreateVolumeRequest oneof=request
12 update_volume UpdateVolumeRequest oneof=request
13 update_node UpdateNodeRequest oneof=request
14 remove_node RemoveNodeRequest oneof=request
15 restore_service RestoreServiceRequest oneof=request
16 rebalance RebalanceRequest oneof=request
17 stage_service StageServiceRequest oneof=request
18 resume_update ResumeUpdateRequest oneof=request`,
  PlannedTask: `swarmkit.extension.v1.PlannedTask
1 action PlannedAction
2 service_name string
3 slot uint64
4 from_node string
5 to_node string
6 reason string
7 shortfall string
8 global bool`,
  Platform: `docker.swarmkit.v1.Platform
1 architecture string
2 os string`,
  PluginDescription: `docker.swarmkit.v1.PluginDescription
1 type string
2 name string`,
  PluginPrivilege: `plugin.Privilege
1 name string
2 description string
3 value string repeated`,
  PluginSpec: `plugin.Spec
1 name string
2 remote string
3 privileges PluginPrivilege repeated
4 disabled bool
5 env string repeated`,
  Pod: `swarmkit.extension.v1.Pod
1 members PodMember repeated`,
  PodMember: `swarmkit.extension.v1.PodMember
1 name string
2 kind PodMemberKind
3 spec TaskSpec
4 parent string
5 runs_once bool
6 completion PodMemberCompletion
7 after_healthy string repeated
8 volumes_from string repeated
9 is_skipped bool`,
  PortConfig: `docker.swarmkit.v1.PortConfig
1 name string
2 protocol PortConfigProtocol
3 target_port uint32
4 published_port uint32
5 publish_mode PortConfigPublishMode`,
  PortStatus: `docker.swarmkit.v1.PortStatus
1 ports PortConfig repeated`,
  Privileges: `docker.swarmkit.v1.Privileges
1 credential_spec PrivilegesCredentialSpec
2 selinux_context PrivilegesSELinuxContext
3 seccomp PrivilegesSeccompOpts
4 apparmor PrivilegesAppArmorOpts
5 no_new_privileges bool`,
  PrivilegesAppArmorOpts: `docker.swarmkit.v1.Privileges.AppArmorOpts
1 mode PrivilegesAppArmorOptsAppArmorMode`,
  PrivilegesCredentialSpec: `docker.swarmkit.v1.Privileges.CredentialSpec
1 file string oneof=source
2 registry string oneof=source
3 config string oneof=source`,
  PrivilegesSELinuxContext: `docker.swarmkit.v1.Privileges.SELinuxContext
1 disable bool
2 user string
3 role string
4 type string
5 level string`,
  PrivilegesSeccompOpts: `docker.swarmkit.v1.Privileges.SeccompOpts
1 mode PrivilegesSeccompOptsSeccompMode
2 profile bytes`,
  ProcessRaftMessageRequest: `docker.swarmkit.v1.ProcessRaftMessageRequest
1 message RaftpbMessage`,
  ProcessRaftMessageResponse: `docker.swarmkit.v1.ProcessRaftMessageResponse`,
  ProjectFile: `swarmkit.extension.v1.ProjectFile
1 path string
2 data bytes
3 is_executable bool`,
  ProjectFiles: `swarmkit.extension.v1.ProjectFiles
1 directory string
2 user_directory string
3 compose_files string repeated
4 env_files string repeated
5 files ProjectFile repeated
6 profiles string repeated
7 builds_all bool
8 uploads_binds bool
9 images ProjectImage repeated`,
  ProjectImage: `swarmkit.extension.v1.ProjectImage
1 service string
2 image string
3 platforms Platform repeated`,
  ProjectVariable: `swarmkit.extension.v1.ProjectVariable
1 name string
2 file string
3 value string
4 is_removed bool
5 author string
6 updated_at Timestamp
7 limit RightsLimit`,
  ProjectVersion: `swarmkit.extension.v1.ProjectVersion
1 revision uint32
2 author string
3 saved_at Timestamp
4 limit RightsLimit
5 digest string`,
  PromoteUpdateRequest: `swarmkit.extension.v1.PromoteUpdateRequest
1 service_id string
2 force bool
3 other_service_ids string repeated`,
  ProxySettings: `swarmkit.extension.v1.ProxySettings
1 image string
2 constraints string repeated
3 http_port uint32
4 https_port uint32
5 args string repeated
6 client_connections uint32
7 ipv6 bool
8 isolated bool`,
  PublishLogsMessage: `docker.swarmkit.v1.PublishLogsMessage
1 subscription_id string
2 messages LogMessage repeated
3 close bool`,
  PublishLogsResponse: `docker.swarmkit.v1.PublishLogsResponse`,
  PulledImage: `swarmkit.extension.v1.PulledImage
1 id string
2 names string repeated
3 source string`,
  PushBlobHead: `swarmkit.extension.v1.PushBlobHead
1 blob BlobReference
2 offset uint64`,
  PushBlobRequest: `swarmkit.extension.v1.PushBlobRequest
1 head PushBlobHead oneof=part
2 data bytes oneof=part`,
  PushBlobResponse: `swarmkit.extension.v1.PushBlobResponse`,
  RaftConfig: `docker.swarmkit.v1.RaftConfig
1 snapshot_interval uint64
2 keep_old_snapshots uint64
3 log_entries_for_slow_followers uint64
4 heartbeat_tick uint32
5 election_tick uint32`,
  RaftLinkRequest: `swarmkit.extension.v1.RaftLinkRequest
1 messages bytes repeated
2 process_id string`,
  RaftLinkResponse: `swarmkit.extension.v1.RaftLinkResponse
1 node_id string
2 process_id string`,
  RaftMember: `docker.swarmkit.v1.RaftMember
1 raft_id uint64 decimal
2 node_id string
3 addr string
4 status RaftMemberStatus non-nullable`,
  RaftMemberStatus: `docker.swarmkit.v1.RaftMemberStatus
1 leader bool
2 reachability RaftMemberStatusReachability
3 message string`,
  RaftpbConfChange: `raftpb.ConfChange
1 id uint64 non-nullable decimal
2 type RaftpbConfChangeType non-nullable
3 node_id uint64 non-nullable decimal
4 context bytes`,
  RaftpbConfChangeSingle: `raftpb.ConfChangeSingle
1 type RaftpbConfChangeType non-nullable
2 node_id uint64 non-nullable decimal`,
  RaftpbConfChangeV2: `raftpb.ConfChangeV2
1 transition RaftpbConfChangeTransition non-nullable
2 changes RaftpbConfChangeSingle repeated
3 context bytes`,
  RaftpbConfState: `raftpb.ConfState
1 voters uint64 unpacked decimal
2 learners uint64 unpacked decimal
3 voters_outgoing uint64 unpacked decimal
4 learners_next uint64 unpacked decimal
5 auto_leave bool non-nullable`,
  RaftpbEntry: `raftpb.Entry
1 Type RaftpbEntryType non-nullable
2 Term uint64 non-nullable
3 Index uint64 non-nullable
4 Data bytes`,
  RaftpbHardState: `raftpb.HardState
1 term uint64 non-nullable
2 vote uint64 non-nullable decimal
3 commit uint64 non-nullable`,
  RaftpbMessage: `raftpb.Message
1 type RaftpbMessageType non-nullable
2 to uint64 non-nullable decimal
3 from uint64 non-nullable decimal
4 term uint64 non-nullable
5 logTerm uint64 non-nullable
6 index uint64 non-nullable
7 entries RaftpbEntry repeated
8 commit uint64 non-nullable
9 snapshot RaftpbSnapshot non-nullable
10 reject bool non-nullable
11 rejectHint uint64 non-nullable
12 context bytes`,
  RaftpbSnapshot: `raftpb.Snapshot
1 data bytes
2 metadata RaftpbSnapshotMetadata non-nullable`,
  RaftpbSnapshotMetadata: `raftpb.SnapshotMetadata
1 conf_state RaftpbConfState non-nullable
2 index uint64 non-nullable
3 term uint64 non-nullable`,
  RebalanceRequest: `swarmkit.extension.v1.RebalanceRequest
1 service_ids string repeated`,
  RebalanceResponse: `swarmkit.extension.v1.RebalanceResponse
1 skipped string map`,
  ReceiverStatus: `swarmkit.extension.v1.ReceiverStatus
1 name string
2 format string
3 delay Duration
4 interval Duration
5 state string
6 since Timestamp
7 error string
8 open_problems uint32
9 queued_messages uint32
10 dropped_messages uint32
11 deployments bool
12 swarm_name string
13 log_lines bool
14 created_by string oneof=_created_by`,
  RecoveryKit: `swarmkit.extension.v1.RecoveryKit
1 variables string map`,
  RecreateServicesRequest: `swarmkit.extension.v1.RecreateServicesRequest
1 name string
2 is_stack bool
3 until_ms uint64
4 backup_id string
5 keeps_data bool
6 force bool
7 copy_name string
8 node_id string
9 command string
10 volumes string repeated
11 accepted_risks string repeated`,
  RecreateServicesResponse: `swarmkit.extension.v1.RecreateServicesResponse
1 service_ids string repeated
2 created string repeated
3 restoring string repeated
4 notes string repeated
5 warnings string repeated`,
  RefusedChange: `swarmkit.extension.v1.RefusedChange
1 index uint32
2 message string
3 field string`,
  ReleaseCopyRequest: `swarmkit.extension.v1.ReleaseCopyRequest
1 lease_id string
2 name string
3 node_id string
4 completed string`,
  ReleaseResponse: `swarmkit.extension.v1.ReleaseResponse
1 service Service`,
  RemedyAction: `swarmkit.extension.v1.RemedyAction
1 kind string
2 name string
3 node string
4 revision uint32`,
  RemoveBackupsRequest: `swarmkit.extension.v1.RemoveBackupsRequest
1 backup_ids string repeated`,
  RemoveBackupsResponse: `swarmkit.extension.v1.RemoveBackupsResponse`,
  RemoveCertificateRequest: `swarmkit.extension.v1.RemoveCertificateRequest
1 name string`,
  RemoveCertificateResponse: `swarmkit.extension.v1.RemoveCertificateResponse`,
  RemoveConfigRequest: `docker.swarmkit.v1.RemoveConfigRequest
1 config_id string`,
  RemoveConfigResponse: `docker.swarmkit.v1.RemoveConfigResponse`,
  RemoveExtensionRequest: `docker.swarmkit.v1.RemoveExtensionRequest
1 extension_id string`,
  RemoveExtensionResponse: `docker.swarmkit.v1.RemoveExtensionResponse`,
  RemoveImageRequest: `swarmkit.extension.v1.RemoveImageRequest
1 name string
2 digest string
3 stack string`,
  RemoveImageResponse: `swarmkit.extension.v1.RemoveImageResponse`,
  RemoveLoginRuleRequest: `swarmkit.extension.v1.RemoveLoginRuleRequest
1 name string`,
  RemoveLoginRuleResponse: `swarmkit.extension.v1.RemoveLoginRuleResponse`,
  RemoveNetworkRequest: `docker.swarmkit.v1.RemoveNetworkRequest
1 name string
2 network_id string`,
  RemoveNetworkResponse: `docker.swarmkit.v1.RemoveNetworkResponse`,
  RemoveNodeGroupRequest: `swarmkit.extension.v1.RemoveNodeGroupRequest
1 name string
2 keep_machines bool`,
  RemoveNodeGroupResponse: `swarmkit.extension.v1.RemoveNodeGroupResponse`,
  RemoveNodeRequest: `docker.swarmkit.v1.RemoveNodeRequest
1 node_id string
2 force bool`,
  RemoveNodeResponse: `docker.swarmkit.v1.RemoveNodeResponse`,
  RemoveReceiverRequest: `swarmkit.extension.v1.RemoveReceiverRequest
1 name string`,
  RemoveReceiverResponse: `swarmkit.extension.v1.RemoveReceiverResponse`,
  RemoveResourceRequest: `docker.swarmkit.v1.RemoveResourceRequest
1 resource_id string`,
  RemoveResourceResponse: `docker.swarmkit.v1.RemoveResourceResponse`,
  RemoveSecretRequest: `docker.swarmkit.v1.RemoveSecretRequest
1 secret_id string`,
  RemoveSecretResponse: `docker.swarmkit.v1.RemoveSecretResponse`,
  RemoveServiceRequest: `docker.swarmkit.v1.RemoveServiceRequest
1 service_id string`,
  RemoveServiceResponse: `docker.swarmkit.v1.RemoveServiceResponse`,
  RemoveTaskRequest: `docker.swarmkit.v1.RemoveTaskRequest
1 task_id string`,
  RemoveTaskResponse: `docker.swarmkit.v1.RemoveTaskResponse`,
  RemoveVolumeRequest: `docker.swarmkit.v1.RemoveVolumeRequest
1 volume_id string
2 force bool`,
  RemoveVolumeResponse: `docker.swarmkit.v1.RemoveVolumeResponse`,
  RenewCertificateRequest: `swarmkit.extension.v1.RenewCertificateRequest
1 host string`,
  RenewCertificateResponse: `swarmkit.extension.v1.RenewCertificateResponse`,
  RenewCopyLeaseRequest: `swarmkit.extension.v1.RenewCopyLeaseRequest
1 lease_id string`,
  RenewExpiredRequest: `swarmkit.extension.v1.RenewExpiredRequest
1 certificate bytes
2 csr bytes`,
  RenewExpiredResponse: `swarmkit.extension.v1.RenewExpiredResponse`,
  RenewLeasesRequest: `swarmkit.extension.v1.RenewLeasesRequest
1 task_ids string repeated
2 released_task_ids string repeated`,
  RenewLeasesResponse: `swarmkit.extension.v1.RenewLeasesResponse
1 granted GrantedLease repeated`,
  ReplicateBlobsRequest: `swarmkit.extension.v1.ReplicateBlobsRequest
1 blobs BlobReference repeated`,
  ReplicateBlobsResponse: `swarmkit.extension.v1.ReplicateBlobsResponse`,
  ReplicatedJob: `docker.swarmkit.v1.ReplicatedJob
1 max_concurrent uint64
2 total_completions uint64`,
  ReplicatedService: `docker.swarmkit.v1.ReplicatedService
1 replicas uint64`,
  ReportContainerNamesRequest: `swarmkit.extension.v1.ReportContainerNamesRequest
1 task_id string
2 names string repeated`,
  ReportContainerNamesResponse: `swarmkit.extension.v1.ReportContainerNamesResponse`,
  ReportCopiesRequest: `swarmkit.extension.v1.ReportCopiesRequest
1 hostname string
2 copies VolumeCopy repeated
3 directories string map
4 stacks string repeated
5 local_paths bool map
6 empty string repeated
10 image_volumes ImageVolumes repeated
11 last_mounts LastMounts repeated
12 files string map
14 exports string map
15 mount_points string map`,
  ReportCopiesResponse: `swarmkit.extension.v1.ReportCopiesResponse
1 changes MarkerChange repeated
2 is_incomplete bool
3 kept string repeated
4 released string repeated
5 stacks bool map
6 left_paths string repeated
7 departed LastMounts repeated`,
  ReportDrainedRequest: `swarmkit.extension.v1.ReportDrainedRequest
1 task_ids string repeated`,
  ReportDrainedResponse: `swarmkit.extension.v1.ReportDrainedResponse`,
  ResolveAddressRequest: `docker.swarmkit.v1.ResolveAddressRequest
1 raft_id uint64 decimal`,
  ResolveAddressResponse: `docker.swarmkit.v1.ResolveAddressResponse
1 addr string`,
  ResolveImageRequest: `swarmkit.extension.v1.ResolveImageRequest
1 image string
2 registry_auth string
3 stack string`,
  ResolveImageResponse: `swarmkit.extension.v1.ResolveImageResponse
1 image string
2 platforms Platform repeated`,
  Resource: `docker.swarmkit.v1.Resource
1 id string
2 meta Meta non-nullable
3 annotations Annotations non-nullable
4 kind string
5 payload Any`,
  ResourceReference: `docker.swarmkit.v1.ResourceReference
1 resource_id string
2 resource_type ResourceType`,
  ResourceRequirements: `docker.swarmkit.v1.ResourceRequirements
1 limits Resources
2 reservations Resources
3 swap_bytes Int64Value
4 memory_swappiness Int64Value`,
  Resources: `docker.swarmkit.v1.Resources
1 nano_cpus int64
2 memory_bytes int64
3 generic GenericResource repeated`,
  RestartPolicy: `docker.swarmkit.v1.RestartPolicy
1 condition RestartPolicyRestartCondition
2 delay Duration
3 max_attempts uint64
4 window Duration`,
  RestoreBackupRequest: `swarmkit.extension.v1.RestoreBackupRequest
1 service_id string
2 backup_id string
3 node_id string
4 command string
5 copy_name string
6 volumes string repeated
7 force bool
8 accepted_risks string repeated`,
  RestoreBackupResponse: `swarmkit.extension.v1.RestoreBackupResponse
1 restore_id string`,
  RestoreServiceRequest: `swarmkit.extension.v1.RestoreServiceRequest
1 service_id string
2 service_version Version
3 spec ServiceSpec
4 cause string`,
  ResumeRecoveryRequest: `swarmkit.extension.v1.ResumeRecoveryRequest
1 kept_copies string repeated`,
  ResumeRecoveryResponse: `swarmkit.extension.v1.ResumeRecoveryResponse`,
  ResumeUpdateRequest: `swarmkit.extension.v1.ResumeUpdateRequest
1 service_id string`,
  RevealProjectRequest: `swarmkit.extension.v1.RevealProjectRequest
1 stack string
2 revision uint32`,
  RevealProjectResponse: `swarmkit.extension.v1.RevealProjectResponse
1 variables ProjectVariable repeated
2 version ProjectVersion
3 data bytes`,
  Revert: `swarmkit.extension.v1.Revert
1 name string
2 node_id string
3 subpath string
4 target string`,
  RevertCopyRequest: `swarmkit.extension.v1.RevertCopyRequest
1 name string
2 node_id string
3 subpath string
4 target string
5 several Revert repeated`,
  RevertCopyResponse: `swarmkit.extension.v1.RevertCopyResponse
1 service string
2 restore_id string`,
  RevokeJoinTokenRequest: `swarmkit.extension.v1.RevokeJoinTokenRequest
1 id string`,
  RevokeJoinTokenResponse: `swarmkit.extension.v1.RevokeJoinTokenResponse
1 id string`,
  RevokeUserRequest: `swarmkit.extension.v1.RevokeUserRequest
1 name string
2 key_id string
3 may_be_revoked bool oneof=_may_be_revoked`,
  RevokeUserResponse: `swarmkit.extension.v1.RevokeUserResponse
1 name string
2 key_ids string repeated
3 rules string repeated
4 issued IssuedAccess`,
  RightsFields: `swarmkit.extension.v1.RightsFields
1003 limit RightsLimit`,
  RightsLimit: `swarmkit.extension.v1.RightsLimit
1 stack string
2 writers string repeated
3 routes string repeated
4 ports string repeated
5 workers_only bool`,
  RootCA: `docker.swarmkit.v1.RootCA
1 ca_key bytes
2 ca_cert bytes
3 ca_cert_hash string
4 join_tokens JoinTokens non-nullable
5 root_rotation RootRotation
6 last_forced_rotation uint64`,
  RootRotation: `docker.swarmkit.v1.RootRotation
1 ca_cert bytes
2 ca_key bytes
3 cross_signed_ca_cert bytes`,
  RouteStatus: `swarmkit.extension.v1.RouteStatus
1 host string
2 path string
3 port uint32
4 service_id string
5 service_name string
6 healthy_backends uint32
7 backends uint32
8 certificate_id string
9 owner_name string
10 options string repeated`,
  RunBackupRequest: `swarmkit.extension.v1.RunBackupRequest
1 service_id string
2 force bool
3 cancel bool`,
  RunBackupResponse: `swarmkit.extension.v1.RunBackupResponse
1 ticket uint64`,
  RunJobRequest: `swarmkit.extension.v1.RunJobRequest
1 service_id string`,
  RunOneOffRequest: `swarmkit.extension.v1.RunOneOffRequest
1 service_id string
2 process OneOffProcess`,
  RuntimeTarget: `docker.swarmkit.v1.RuntimeTarget`,
  SaveProjectFilesRequest: `swarmkit.extension.v1.SaveProjectFilesRequest
1 stack string
2 revision uint32
3 data bytes
4 if_unchanged bool
5 base_digest string`,
  SaveProjectFilesResponse: `swarmkit.extension.v1.SaveProjectFilesResponse`,
  SaveSnapshotRequest: `swarmkit.extension.v1.SaveSnapshotRequest`,
  ScaleNodeGroupRequest: `swarmkit.extension.v1.ScaleNodeGroupRequest
1 name string
2 min uint32
3 max uint32`,
  ScaleNodeGroupResponse: `swarmkit.extension.v1.ScaleNodeGroupResponse`,
  SearchLogsRequest: `swarmkit.extension.v1.SearchLogsRequest
1 service_ids string repeated
2 service_names string repeated
3 stacks string repeated
4 task_ids string repeated
5 since Timestamp
6 until Timestamp
7 text string
8 ignore_case bool
9 tail int64
10 scope LogScope`,
  SearchLogsResponse: `swarmkit.extension.v1.SearchLogsResponse
1 source LogSource
2 messages LogMessage repeated
3 gap LogGap`,
  Secret: `docker.swarmkit.v1.Secret
1 id string
2 meta Meta non-nullable
3 spec SecretSpec non-nullable
4 internal bool`,
  SecretReference: `docker.swarmkit.v1.SecretReference
1 secret_id string
2 secret_name string
3 file FileTarget oneof=target`,
  SecretSpec: `docker.swarmkit.v1.SecretSpec
1 annotations Annotations non-nullable
2 data bytes
3 templating Driver
4 driver Driver`,
  SelectBy: `docker.swarmkit.v1.SelectBy
1 id string oneof=By
2 id_prefix string oneof=By
3 name string oneof=By
4 name_prefix string oneof=By
5 custom SelectByCustom oneof=By
6 custom_prefix SelectByCustom oneof=By
7 service_id string oneof=By
8 node_id string oneof=By
9 slot SelectBySlot oneof=By
10 desired_state TaskState oneof=By
11 role NodeRole oneof=By
12 membership NodeSpecMembership oneof=By
13 referenced_network_id string oneof=By
14 referenced_secret_id string oneof=By
15 kind string oneof=By
16 referenced_config_id string oneof=By`,
  SelectByCustom: `docker.swarmkit.v1.SelectByCustom
1 kind string
2 index string
3 value string`,
  SelectBySlot: `docker.swarmkit.v1.SelectBySlot
1 service_id string
2 slot uint64`,
  Service: `docker.swarmkit.v1.Service
1 id string
2 meta Meta non-nullable
3 spec ServiceSpec non-nullable
4 endpoint Endpoint
5 update_status UpdateStatus
6 previous_spec ServiceSpec
7 pending_delete bool
10 spec_version Version
11 previous_spec_version Version
12 job_status JobStatus`,
  ServicePage: `swarmkit.extension.v1.ServicePage
1 services Service repeated
2 counts ServiceTaskCounts repeated
3 ids string repeated`,
  ServicePlace: `swarmkit.extension.v1.ServicePlace
1 network_id string
2 virtual_address string
3 aliases string repeated`,
  ServiceSpec: `docker.swarmkit.v1.ServiceSpec
1 annotations Annotations non-nullable
2 task TaskSpec non-nullable
3 replicated ReplicatedService oneof=mode
4 global GlobalService oneof=mode
6 update UpdateConfig
7 networks NetworkAttachmentConfig repeated deprecated
8 endpoint EndpointSpec
9 rollback UpdateConfig
10 replicated_job ReplicatedJob oneof=mode
11 global_job GlobalJob oneof=mode`,
  ServiceTaskCounts: `swarmkit.extension.v1.ServiceTaskCounts
1 service_id string
2 running uint64
3 wanted uint64
4 completed uint64`,
  ServiceUsage: `swarmkit.extension.v1.ServiceUsage
1 service_id string
2 latest UsageSample non-nullable
3 history UsageSample repeated
4 task_count uint32`,
  SessionFloatingIp: `swarmkit.extension.v1.SessionFloatingIp
1001 plan FloatingIpPlan`,
  SessionLogLimits: `swarmkit.extension.v1.SessionLogLimits
1000 limits LogLimits`,
  SessionMessage: `docker.swarmkit.v1.SessionMessage
1 session_id string
2 node Node
3 managers WeightedPeer repeated
4 network_bootstrap_keys EncryptionKey repeated
5 RootCA bytes`,
  SessionRequest: `docker.swarmkit.v1.SessionRequest
1 description NodeDescription
2 session_id string`,
  Snapshot: `docker.swarmkit.v1.Snapshot
1 version SnapshotVersion
2 membership ClusterSnapshot non-nullable
3 store StoreSnapshot non-nullable`,
  SnapshotChunk: `swarmkit.extension.v1.SnapshotChunk
1 info SnapshotInfo oneof=part
2 data bytes oneof=part
3 end SnapshotEnd oneof=part`,
  SnapshotEnd: `swarmkit.extension.v1.SnapshotEnd
1 bytes uint64
2 sha256 bytes`,
  SnapshotInfo: `swarmkit.extension.v1.SnapshotInfo
1 cluster_id string
2 index uint64
3 created_at Timestamp
4 locked bool
5 counts ObjectCount repeated`,
  SpreadOver: `docker.swarmkit.v1.SpreadOver
1 spread_descriptor string`,
  StackSnapshot: `swarmkit.extension.v1.StackSnapshot
1 services ServiceSpec repeated
2 network_names string map`,
  StageServiceRequest: `swarmkit.extension.v1.StageServiceRequest
1 service_id string
2 service_version Version
3 spec ServiceSpec`,
  StoreAction: `docker.swarmkit.v1.StoreAction
1 action StoreActionKind
2 node Node oneof=target
3 service Service oneof=target
4 task Task oneof=target
5 network Network oneof=target
6 cluster Cluster oneof=target
7 secret Secret oneof=target
8 resource Resource oneof=target
9 extension Extension oneof=target
10 config Config oneof=target
11 volume Volume oneof=target`,
  StoreSnapshot: `docker.swarmkit.v1.StoreSnapshot
1 nodes Node repeated
2 services Service repeated
3 networks Network repeated
4 tasks Task repeated
5 clusters Cluster repeated
6 secrets Secret repeated
7 resources Resource repeated
8 extensions Extension repeated
9 configs Config repeated
10 volumes Volume repeated`,
  StoredEventHistory: `swarmkit.extension.v1.StoredEventHistory
1 logs StoredEventLog repeated`,
  StoredEventLog: `swarmkit.extension.v1.StoredEventLog
1 category string
2 segments EventSegment repeated
3 gap EventGap`,
  StreamRaftMessageRequest: `docker.swarmkit.v1.StreamRaftMessageRequest
1 message RaftpbMessage`,
  StreamRaftMessageResponse: `docker.swarmkit.v1.StreamRaftMessageResponse`,
  SubscribeLogsMessage: `docker.swarmkit.v1.SubscribeLogsMessage
1 messages LogMessage repeated`,
  SubscribeLogsRequest: `docker.swarmkit.v1.SubscribeLogsRequest
1 selector LogSelector
2 options LogSubscriptionOptions`,
  SubscriptionMessage: `docker.swarmkit.v1.SubscriptionMessage
1 id string
2 selector LogSelector
3 options LogSubscriptionOptions
4 close bool`,
  SwarmEvent: `swarmkit.extension.v1.SwarmEvent
1 version uint64
2 time_ms double
3 kind string
4 action string
5 object_id string
6 name string
7 message string
8 service_id string
9 service_name string
10 node_id string
11 node_name string
12 changes string map
13 position uint32
14 owner_id string
15 author string`,
  SwarmProblem: `swarmkit.extension.v1.SwarmProblem
1 id string
2 kind string
3 title string
4 findings Finding repeated
5 object_id string
6 task_id string
7 changed_at int64
8 codes string repeated
9 log_lines string repeated`,
  TakeOverRepositoryRequest: `swarmkit.extension.v1.TakeOverRepositoryRequest`,
  TakeOverRepositoryResponse: `swarmkit.extension.v1.TakeOverRepositoryResponse
1 ticket uint64`,
  Task: `docker.swarmkit.v1.Task
1 id string
2 meta Meta non-nullable
3 spec TaskSpec non-nullable
4 service_id string
5 slot uint64
6 node_id string
7 annotations Annotations non-nullable
8 service_annotations Annotations non-nullable
9 status TaskStatus non-nullable
10 desired_state TaskState
11 networks NetworkAttachment repeated
12 endpoint Endpoint
13 log_driver Driver
14 spec_version Version
15 assigned_generic_resources GenericResource repeated
16 job_iteration Version
17 volumes VolumeAttachment repeated`,
  TaskDefaults: `docker.swarmkit.v1.TaskDefaults
1 log_driver Driver`,
  TaskPage: `swarmkit.extension.v1.TaskPage
1 tasks Task repeated
2 ids string repeated`,
  TaskSpec: `docker.swarmkit.v1.TaskSpec
1 container ContainerSpec oneof=runtime
2 resources ResourceRequirements
4 restart RestartPolicy
5 placement Placement
6 log_driver Driver
7 networks NetworkAttachmentConfig repeated
8 attachment NetworkAttachmentSpec oneof=runtime
9 force_update uint64
10 generic GenericRuntimeSpec oneof=runtime
11 resource_references ResourceReference repeated`,
  TaskStatus: `docker.swarmkit.v1.TaskStatus
1 timestamp Timestamp
2 state TaskState
3 message string
4 err string
5 container ContainerStatus oneof=runtime_status
6 port_status PortStatus
7 applied_by string
8 applied_at Timestamp`,
  TaskUsage: `swarmkit.extension.v1.TaskUsage
1 task_id string
2 latest UsageSample non-nullable
3 history UsageSample repeated
4 service_id string
5 node_id string
6 recent_cpu_cores double
7 has_network bool
8 has_disk bool
9 containers ContainerUsage repeated`,
  TasksMessage: `docker.swarmkit.v1.TasksMessage
1 tasks Task repeated`,
  TasksRequest: `docker.swarmkit.v1.TasksRequest
1 session_id string`,
  TestReceiverRequest: `swarmkit.extension.v1.TestReceiverRequest
1 name string`,
  TestReceiverResponse: `swarmkit.extension.v1.TestReceiverResponse`,
  Timestamp: `google.protobuf.Timestamp
1 seconds int64
2 nanos int32`,
  Topology: `docker.swarmkit.v1.Topology
1 segments string map`,
  TopologyRequirement: `docker.swarmkit.v1.TopologyRequirement
1 requisite Topology repeated
2 preferred Topology repeated`,
  UnavailableUsage: `swarmkit.extension.v1.UnavailableUsage
1 node_id string
2 reason string`,
  UpdateClusterRequest: `docker.swarmkit.v1.UpdateClusterRequest
1 cluster_id string
2 cluster_version Version
3 spec ClusterSpec
4 rotation KeyRotation non-nullable`,
  UpdateClusterResponse: `docker.swarmkit.v1.UpdateClusterResponse
1 cluster Cluster`,
  UpdateConfig: `docker.swarmkit.v1.UpdateConfig
1 parallelism uint64
2 delay Duration non-nullable
3 failure_action UpdateConfigFailureAction
4 monitor Duration
5 max_failure_ratio float
6 order UpdateConfigUpdateOrder`,
  UpdateConfigRequest: `docker.swarmkit.v1.UpdateConfigRequest
1 config_id string
2 config_version Version
3 spec ConfigSpec`,
  UpdateConfigResponse: `docker.swarmkit.v1.UpdateConfigResponse
1 config Config`,
  UpdateLoginRuleRequest: `swarmkit.extension.v1.UpdateLoginRuleRequest
1 rule LoginRule
2 client_secret string oneof=_client_secret`,
  UpdateNodeRequest: `docker.swarmkit.v1.UpdateNodeRequest
1 node_id string
2 node_version Version
3 spec NodeSpec`,
  UpdateNodeResponse: `docker.swarmkit.v1.UpdateNodeResponse
1 node Node`,
  UpdateResourceRequest: `docker.swarmkit.v1.UpdateResourceRequest
1 resource_id string
2 resource_version Version
3 annotations Annotations
4 payload Any`,
  UpdateResourceResponse: `docker.swarmkit.v1.UpdateResourceResponse
1 resource Resource`,
  UpdateSecretRequest: `docker.swarmkit.v1.UpdateSecretRequest
1 secret_id string
2 secret_version Version
3 spec SecretSpec`,
  UpdateSecretResponse: `docker.swarmkit.v1.UpdateSecretResponse
1 secret Secret`,
  UpdateServiceRequest: `docker.swarmkit.v1.UpdateServiceRequest
1 service_id string
2 service_version Version
3 spec ServiceSpec
4 rollback UpdateServiceRequestRollback`,
  UpdateServiceResponse: `docker.swarmkit.v1.UpdateServiceResponse
1 service Service`,
  UpdateStatus: `docker.swarmkit.v1.UpdateStatus
1 state UpdateStatusUpdateState
2 started_at Timestamp
3 completed_at Timestamp
4 message string`,
  UpdateTaskStatusRequest: `docker.swarmkit.v1.UpdateTaskStatusRequest
1 session_id string
3 updates UpdateTaskStatusRequestTaskStatusUpdate repeated`,
  UpdateTaskStatusRequestTaskStatusUpdate: `docker.swarmkit.v1.UpdateTaskStatusRequest.TaskStatusUpdate
1 task_id string
2 status TaskStatus`,
  UpdateTaskStatusResponse: `docker.swarmkit.v1.UpdateTaskStatusResponse`,
  UpdateUserRequest: `swarmkit.extension.v1.UpdateUserRequest
1 name string
2 grant UserGrant
3 version uint64`,
  UpdateVariablesRequest: `swarmkit.extension.v1.UpdateVariablesRequest
1 stack string
2 variables ProjectVariable repeated
3 is_deployment bool
4 removes_all bool
5 is_undo bool
6 if_unchanged bool`,
  UpdateVariablesResponse: `swarmkit.extension.v1.UpdateVariablesResponse`,
  UpdateVolumeRequest: `docker.swarmkit.v1.UpdateVolumeRequest
1 volume_id string
2 volume_version Version
3 spec VolumeSpec`,
  UpdateVolumeResponse: `docker.swarmkit.v1.UpdateVolumeResponse
1 volume Volume`,
  UpdateVolumeStatusRequest: `docker.swarmkit.v1.UpdateVolumeStatusRequest
1 session_id string
2 updates UpdateVolumeStatusRequestVolumeStatusUpdate repeated`,
  UpdateVolumeStatusRequestVolumeStatusUpdate: `docker.swarmkit.v1.UpdateVolumeStatusRequest.VolumeStatusUpdate
1 id string
2 unpublished bool`,
  UpdateVolumeStatusResponse: `docker.swarmkit.v1.UpdateVolumeStatusResponse`,
  UsageSample: `swarmkit.extension.v1.UsageSample
1 time_ms int64
2 cpu_cores double
3 memory_bytes uint64
4 disk_read_bytes_per_second uint64
5 disk_write_bytes_per_second uint64
6 network_receive_bytes_per_second uint64
7 network_transmit_bytes_per_second uint64`,
  User: `swarmkit.extension.v1.User
1 name string
2 grant UserGrant
3 rule string
4 keys UserKey repeated
5 version uint64
6 created_by string oneof=_created_by`,
  UserGrant: `swarmkit.extension.v1.UserGrant
1 role string
2 stacks string repeated
3 exec bool
4 routes string repeated
5 ports string repeated
6 workers_only bool`,
  UserKey: `swarmkit.extension.v1.UserKey
1 id string
2 origin string
3 created_at Timestamp
4 expires_at Timestamp
5 is_expired bool
6 created_by string oneof=_created_by`,
  UserResponse: `swarmkit.extension.v1.UserResponse
1 user User`,
  VerifyBackupRequest: `swarmkit.extension.v1.VerifyBackupRequest
1 service_id string
2 backup_id string
3 cancel bool`,
  VerifyBackupResponse: `swarmkit.extension.v1.VerifyBackupResponse
1 ticket uint64`,
  Version: `docker.swarmkit.v1.Version
1 index uint64`,
  Volume: `docker.swarmkit.v1.Volume
1 id string
2 meta Meta non-nullable
3 spec VolumeSpec non-nullable
4 publish_status VolumePublishStatus repeated
5 volume_info VolumeInfo
6 pending_delete bool`,
  VolumeAccessMode: `docker.swarmkit.v1.VolumeAccessMode
1 scope VolumeAccessModeScope
2 sharing VolumeAccessModeSharing
3 block VolumeAccessModeBlockVolume oneof=access_type
4 mount VolumeAccessModeMountVolume oneof=access_type`,
  VolumeAccessModeBlockVolume: `docker.swarmkit.v1.VolumeAccessMode.BlockVolume`,
  VolumeAccessModeMountVolume: `docker.swarmkit.v1.VolumeAccessMode.MountVolume
1 fs_type string
2 mount_flags string repeated`,
  VolumeAssignment: `docker.swarmkit.v1.VolumeAssignment
1 id string
2 volume_id string
3 driver Driver
4 volume_context string map
5 publish_context string map
6 access_mode VolumeAccessMode
7 secrets VolumeSecret repeated`,
  VolumeAttachment: `docker.swarmkit.v1.VolumeAttachment
1 id string
2 source string
3 target string`,
  VolumeCapability: `docker.swarmkit.v1.VolumeCapability
1 block VolumeCapabilityBlockVolume oneof=access_type
2 mount VolumeCapabilityMountVolume oneof=access_type
3 access_mode VolumeCapabilityAccessMode`,
  VolumeCapabilityAccessMode: `docker.swarmkit.v1.VolumeCapability.AccessMode
1 mode VolumeCapabilityAccessModeMode`,
  VolumeCapabilityBlockVolume: `docker.swarmkit.v1.VolumeCapability.BlockVolume`,
  VolumeCapabilityMountVolume: `docker.swarmkit.v1.VolumeCapability.MountVolume
1 fs_type string
2 mount_flags string repeated`,
  VolumeCopy: `swarmkit.extension.v1.VolumeCopy
1 name string
2 marker CopyMarker`,
  VolumeInfo: `docker.swarmkit.v1.VolumeInfo
1 capacity_bytes int64
2 volume_context string map
3 volume_id string
4 accessible_topology Topology repeated`,
  VolumePublishStatus: `docker.swarmkit.v1.VolumePublishStatus
1 node_id string
2 state VolumePublishStatusState
3 publish_context string map
5 message string`,
  VolumeSecret: `docker.swarmkit.v1.VolumeSecret
1 key string
2 secret string`,
  VolumeSpec: `docker.swarmkit.v1.VolumeSpec
1 annotations Annotations non-nullable
2 group string
3 driver Driver
4 access_mode VolumeAccessMode
5 secrets VolumeSecret repeated
6 AccessibilityRequirements TopologyRequirement
7 capacity_range CapacityRange
8 availability VolumeSpecVolumeAvailability`,
  WatchAuthor: `swarmkit.extension.v1.WatchAuthor
1000 author string`,
  WatchMessage: `docker.swarmkit.v1.WatchMessage
1 events WatchMessageEvent repeated
2 version Version`,
  WatchMessageEvent: `docker.swarmkit.v1.WatchMessage.Event
1 action WatchActionKind
2 object Object
3 old_object Object`,
  WatchRequest: `docker.swarmkit.v1.WatchRequest
1 entries WatchRequestWatchEntry repeated
2 resume_from Version
3 include_old_object bool`,
  WatchRequestWatchEntry: `docker.swarmkit.v1.WatchRequest.WatchEntry
1 kind string
2 action WatchActionKind bits
3 filters SelectBy repeated`,
  WeightedPeer: `docker.swarmkit.v1.WeightedPeer
1 peer Peer
2 weight int64`,
  WhoAmIRequest: `swarmkit.extension.v1.WhoAmIRequest`,
};
