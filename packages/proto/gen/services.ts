// Generated from packages/proto/proto by scripts/generate.ts. Do not edit: change the .proto
// files, then run `pnpm generate`.

import type { Method } from "../src/method.ts";

/** All services, by name. */
export interface Services {
  /** For hosts without a valid certificate. The service is unauthenticated, so its resource use is limited. */
  readonly Admission: {
    /**
     * Requests to join the swarm. Idempotent: each CSR corresponds to one node, which stays PENDING until an
     * operator accepts it. NodeCA.NodeCertificateStatus returns the certificate once it is issued, or NOT_FOUND
     * if the request was rejected or evicted. In that case, call Apply again: it returns PERMISSION_DENIED for a
     * rejected request. Returns RESOURCE_EXHAUSTED if too many requests are pending.
     */
    readonly Apply: Method<"ApplyRequest", "ApplyResponse", false, false>;
    /**
     * Renews an expired certificate for the same key. The CSR's signature proves that the client holds the key.
     * NodeCA.NodeCertificateStatus returns the new certificate once it is issued. Returns NOT_FOUND if the node
     * was removed, FAILED_PRECONDITION if the certificate expired too long ago, and PERMISSION_DENIED if it is
     * not the node's latest certificate or belongs to another swarm.
     */
    readonly RenewExpired: Method<"RenewExpiredRequest", "RenewExpiredResponse", false, false>;
  };
  /** A client API for administrators. Each manager logs the requests that it handles. */
  readonly Audit: {
    /** Returns the newest entries that match all filters, from the logs of all managers. It works without a quorum. */
    readonly ListAudit: Method<"ListAuditRequest", "ListAuditResponse", false, false>;
  };
  /** Exports the swarm's state, including keys and secrets. Restricted to managers and the control socket. */
  readonly Backup: {
    /**
     * Streams a backup file. The backup is linearizable: it includes every write acknowledged before the call.
     * The first chunk has `info`, the following chunks have `data`, and the last has `end`. A stream without
     * `end` is incomplete.
     */
    readonly SaveSnapshot: Method<"SaveSnapshotRequest", "SnapshotChunk", false, true>;
  };
  /** Backs up volumes, images and the swarm's state to a restic repository. Progress and results are in store resources. */
  readonly BackupRepository: {
    /** Initializes the repository if necessary, checks that it can be written and read, and then starts to use it. */
    readonly EnableBackups: Method<"EnableBackupsRequest", "RecoveryKit", false, false>;
    /** Forgets the repository and its credentials. The backups stay in it. */
    readonly DisableBackups: Method<"DisableBackupsRequest", "DisableBackupsResponse", false, false>;
    /** Returns the kit of the repository that is in use. */
    readonly GetRecoveryKit: Method<"GetRecoveryKitRequest", "RecoveryKit", false, false>;
    /** Reads this swarm's complete backups from the repository, oldest first. */
    readonly ListBackups: Method<"ListBackupsRequest", "ListBackupsResponse", false, false>;
    /** Exempts a backup from retention, or ends that. */
    readonly PinBackup: Method<"PinBackupRequest", "PinBackupResponse", false, false>;
    /** Removes backups from the repository. Removes none if one is unknown, pinned or needed by a restore. */
    readonly RemoveBackups: Method<"RemoveBackupsRequest", "RemoveBackupsResponse", false, false>;
    /** Makes this swarm the repository's writer, and queues the backups that tell the other swarms so. */
    readonly TakeOverRepository: Method<"TakeOverRepositoryRequest", "TakeOverRepositoryResponse", false, false>;
    /** Queues a check or a repair of the repository. It has finished when the `phase` of its record is `idle`. */
    readonly CheckBackups: Method<"CheckBackupsRequest", "CheckBackupsResponse", false, false>;
    /** Queues a backup. */
    readonly RunBackup: Method<"RunBackupRequest", "RunBackupResponse", false, false>;
    /** Queues a test restore into scratch volumes. A service has at most one request at a time. */
    readonly VerifyBackup: Method<"VerifyBackupRequest", "VerifyBackupResponse", false, false>;
    /** Queues a restore. A service has at most one at a time. */
    readonly RestoreBackup: Method<"RestoreBackupRequest", "RestoreBackupResponse", false, false>;
    /** Queues a restore whose data comes from an old copy. It needs no repository. */
    readonly RevertCopy: Method<"RevertCopyRequest", "RevertCopyResponse", false, false>;
    /**
     * Creates what is missing of a service or a stack from the swarm's backups, and queues the restores of its data.
     * Repeating the request is harmless.
     */
    readonly RecreateServices: Method<"RecreateServicesRequest", "RecreateServicesResponse", false, false>;
    /** Returns what RecreateServices would, without changing anything. */
    readonly PlanRecreation: Method<"RecreateServicesRequest", "RecreateServicesResponse", false, false>;
    /** Gives up a restore that has failed or has not replaced anything yet, and lets the service start. */
    readonly CancelRestore: Method<"CancelRestoreRequest", "CancelRestoreResponse", false, false>;
    /** Asks the nodes which data has survived that ResumeRecovery would replace. Changes nothing. */
    readonly CheckRecovery: Method<"CheckRecoveryRequest", "CheckRecoveryResponse", false, false>;
    /**
     * Continues a disaster recovery once all hosts have joined, and repeats whatever has failed. Refuses to replace
     * protected data unless the request's ChangeIntent accepts that risk.
     */
    readonly ResumeRecovery: Method<"ResumeRecoveryRequest", "ResumeRecoveryResponse", false, false>;
  };
  /** Transfers blobs. Every manager serves this locally. */
  readonly Blobs: {
    /** Reports how much of each blob this manager has, and protects the blobs from garbage collection for an hour. */
    readonly FindBlobs: Method<"FindBlobsRequest", "FindBlobsResponse", false, false>;
    /**
     * Lists the pushed images with a blob that no manager has, as after a restore. Lists none if a manager that may have
     * the blob does not respond.
     */
    readonly FindMissingImages: Method<"FindMissingImagesRequest", "FindMissingImagesResponse", false, false>;
    /**
     * Uploads a blob, or the rest of one. The first message has `head`, and the others have `data`. Returns ABORTED if
     * the offset is not what this manager has, DATA_LOSS if the data does not match the digest, and
     * FAILED_PRECONDITION if the disk is too full.
     */
    readonly PushBlob: Method<"PushBlobRequest", "PushBlobResponse", true, false>;
    /** Makes this manager copy the blobs that it lacks from other managers. Returns when it has all of them on disk. */
    readonly ReplicateBlobs: Method<"ReplicateBlobsRequest", "ReplicateBlobsResponse", false, false>;
    /**
     * Downloads a blob. Returns NOT_FOUND if this manager lacks it, and PERMISSION_DENIED to a worker that has no task
     * with the image, unless this manager is the leader and has asked the worker to pull it.
     */
    readonly FetchBlob: Method<"FetchBlobRequest", "BlobData", false, true>;
  };
  /** Serves the root CA certificate to joining nodes and the unlock key to managers. */
  readonly CA: {
    /** Returns the root CA certificate. The client verifies it against the digest in its join token. */
    readonly GetRootCACertificate: Method<"GetRootCACertificateRequest", "GetRootCACertificateResponse", false, false>;
    /**
     * Returns the key with which a manager encrypts its own keys. The key is empty unless autolock is
     * enabled.
     */
    readonly GetUnlockKey: Method<"GetUnlockKeyRequest", "GetUnlockKeyResponse", false, false>;
  };
  /** Lets a node publish the DNS names of its attached containers. */
  readonly ContainerNames: {
    /**
     * Returns NOT_FOUND unless AttachContainer created the task for the calling node, and INVALID_ARGUMENT for more than
     * 64 names.
     */
    readonly ReportContainerNames: Method<"ReportContainerNamesRequest", "ReportContainerNamesResponse", false, false>;
  };
  /** A client API, served by the leader. */
  readonly Containers: {
    /**
     * Creates a task without a service that reserves the container's address until the task is removed or the container
     * no longer exists. The network need not be attachable. Repeating the request returns the same task. Returns
     * RESOURCE_EXHAUSTED if the node already has 1,000 attachments.
     */
    readonly AttachContainer: Method<"AttachContainerRequest", "AttachContainerResponse", false, false>;
  };
  /**
   * Manages the swarm and its objects. A manager forwards requests from its control socket to the
   * leader. It serves TCP requests from its local store, and only the leader accepts writes.
   */
  readonly Control: {
    /** Returns a node, including its Raft membership status. */
    readonly GetNode: Method<"GetNodeRequest", "GetNodeResponse", false, false>;
    /** Lists the nodes that match the filters, including their Raft membership status. */
    readonly ListNodes: Method<"ListNodesRequest", "ListNodesResponse", false, false>;
    /**
     * Replaces a node's spec. Fails if the update would demote the last manager or cause a loss of
     * quorum.
     */
    readonly UpdateNode: Method<"UpdateNodeRequest", "UpdateNodeResponse", false, false>;
    /**
     * Permanently removes a node and rejects its certificate from then on. A manager must be demoted
     * first. Removing a node that is still up requires `force`.
     */
    readonly RemoveNode: Method<"RemoveNodeRequest", "RemoveNodeResponse", false, false>;
    /** Returns a task by ID. */
    readonly GetTask: Method<"GetTaskRequest", "GetTaskResponse", false, false>;
    /** Lists the tasks that match the filters. */
    readonly ListTasks: Method<"ListTasksRequest", "ListTasksResponse", false, false>;
    /** Deletes a task immediately, even if it is running. */
    readonly RemoveTask: Method<"RemoveTaskRequest", "RemoveTaskResponse", false, false>;
    /** Returns a service by ID. */
    readonly GetService: Method<"GetServiceRequest", "GetServiceResponse", false, false>;
    /** Lists the services that match the filters. */
    readonly ListServices: Method<"ListServicesRequest", "ListServicesResponse", false, false>;
    /** Creates a service. Its tasks are created asynchronously. */
    readonly CreateService: Method<"CreateServiceRequest", "CreateServiceResponse", false, false>;
    /**
     * Replaces a service's spec and saves the current spec for rollback. The name and mode are
     * immutable.
     */
    readonly UpdateService: Method<"UpdateServiceRequest", "UpdateServiceResponse", false, false>;
    /** Deletes a service. Its tasks are removed asynchronously. */
    readonly RemoveService: Method<"RemoveServiceRequest", "RemoveServiceResponse", false, false>;
    /** Returns the number of desired, running and completed tasks for each service. */
    readonly ListServiceStatuses: Method<"ListServiceStatusesRequest", "ListServiceStatusesResponse", false, false>;
    /** Returns a network by ID or name. */
    readonly GetNetwork: Method<"GetNetworkRequest", "GetNetworkResponse", false, false>;
    /** Lists the networks that match the filters. */
    readonly ListNetworks: Method<"ListNetworksRequest", "ListNetworksResponse", false, false>;
    /** Creates a network. Networks are immutable. */
    readonly CreateNetwork: Method<"CreateNetworkRequest", "CreateNetworkResponse", false, false>;
    /** Deletes a network. Fails if the network is in use. */
    readonly RemoveNetwork: Method<"RemoveNetworkRequest", "RemoveNetworkResponse", false, false>;
    /** Returns the cluster object. Sensitive fields are redacted, except for the join tokens. */
    readonly GetCluster: Method<"GetClusterRequest", "GetClusterResponse", false, false>;
    /**
     * Lists the cluster objects that match the filters. Sensitive fields are redacted, except for the
     * join tokens.
     */
    readonly ListClusters: Method<"ListClustersRequest", "ListClustersResponse", false, false>;
    /**
     * Replaces the cluster spec and rotates the requested tokens and keys. Changing the CA
     * configuration can start a root CA rotation.
     */
    readonly UpdateCluster: Method<"UpdateClusterRequest", "UpdateClusterResponse", false, false>;
    /** Returns a secret with its data redacted. */
    readonly GetSecret: Method<"GetSecretRequest", "GetSecretResponse", false, false>;
    /** Updates a secret's labels. Any other change is rejected. */
    readonly UpdateSecret: Method<"UpdateSecretRequest", "UpdateSecretResponse", false, false>;
    /** Lists the secrets that match the filters, with their data redacted. */
    readonly ListSecrets: Method<"ListSecretsRequest", "ListSecretsResponse", false, false>;
    /** Creates a secret. The response omits the secret's data. */
    readonly CreateSecret: Method<"CreateSecretRequest", "CreateSecretResponse", false, false>;
    /** Deletes a secret. Fails if a service uses it. */
    readonly RemoveSecret: Method<"RemoveSecretRequest", "RemoveSecretResponse", false, false>;
    /** Returns a config, including its data. */
    readonly GetConfig: Method<"GetConfigRequest", "GetConfigResponse", false, false>;
    /** Updates a config's labels. Any other change is rejected. */
    readonly UpdateConfig: Method<"UpdateConfigRequest", "UpdateConfigResponse", false, false>;
    /** Lists the configs that match the filters, including their data. */
    readonly ListConfigs: Method<"ListConfigsRequest", "ListConfigsResponse", false, false>;
    /** Creates a config. */
    readonly CreateConfig: Method<"CreateConfigRequest", "CreateConfigResponse", false, false>;
    /** Deletes a config. Fails if a service uses it. */
    readonly RemoveConfig: Method<"RemoveConfigRequest", "RemoveConfigResponse", false, false>;
    /** Returns an extension by ID. */
    readonly GetExtension: Method<"GetExtensionRequest", "GetExtensionResponse", false, false>;
    /** Creates an extension, which registers a resource kind. */
    readonly CreateExtension: Method<"CreateExtensionRequest", "CreateExtensionResponse", false, false>;
    /** Deletes an extension. Fails if a resource uses it. */
    readonly RemoveExtension: Method<"RemoveExtensionRequest", "RemoveExtensionResponse", false, false>;
    /** Returns a resource by ID. */
    readonly GetResource: Method<"GetResourceRequest", "GetResourceResponse", false, false>;
    /** Replaces a resource's annotations or payload. The name is immutable. */
    readonly UpdateResource: Method<"UpdateResourceRequest", "UpdateResourceResponse", false, false>;
    /** Lists the resources that match the filters. */
    readonly ListResources: Method<"ListResourcesRequest", "ListResourcesResponse", false, false>;
    /** Creates a resource. An extension must have registered its kind. */
    readonly CreateResource: Method<"CreateResourceRequest", "CreateResourceResponse", false, false>;
    /** Deletes a resource. */
    readonly RemoveResource: Method<"RemoveResourceRequest", "RemoveResourceResponse", false, false>;
    /** Creates a volume object. The CSI plugin provisions the volume asynchronously. */
    readonly CreateVolume: Method<"CreateVolumeRequest", "CreateVolumeResponse", false, false>;
    /** Returns a volume by ID. */
    readonly GetVolume: Method<"GetVolumeRequest", "GetVolumeResponse", false, false>;
    /** Updates a volume's labels and availability. Any other change is rejected. */
    readonly UpdateVolume: Method<"UpdateVolumeRequest", "UpdateVolumeResponse", false, false>;
    /** Lists the volumes that match the filters. */
    readonly ListVolumes: Method<"ListVolumesRequest", "ListVolumesResponse", false, false>;
    /**
     * Deletes a volume that no node is using. With `force`, deletes the object immediately without
     * calling the CSI plugin.
     */
    readonly RemoveVolume: Method<"RemoveVolumeRequest", "RemoveVolumeResponse", false, false>;
  };
  /** A client API, served by the leader. */
  readonly Deployments: {
    /**
     * Applies all of the changes or none. Each is authorized, validated and audited like its own RPC, against the state
     * that the earlier ones leave. Returns ABORTED if a version does not match or a later deployment has started, and
     * UNIMPLEMENTED if a manager could start a service beside the one whose data it takes over.
     */
    readonly ApplyChanges: Method<"ApplyChangesRequest", "ApplyChangesResponse", false, false>;
    /**
     * Names the services that a running deployment will write later, so that nodes can pull their images meanwhile. Each
     * change is authorized like its own RPC, and an invalid one is ignored. Nothing is stored. The announcement replaces
     * the stack's previous one, and ends with the deployment or a leader change.
     */
    readonly AnnounceChanges: Method<"AnnounceChangesRequest", "AnnounceChangesResponse", false, false>;
    /**
     * Returns what a deployment plans with, all from one state of the swarm. Each part is authorized and redacted like the
     * response of its own RPC.
     */
    readonly GetStackState: Method<"GetStackStateRequest", "GetStackStateResponse", false, false>;
  };
  /** A client API. Each manager answers from its own state, without waiting for a leader. */
  readonly Discovery: {
    /** Returns the managers and the current root CA. Every valid key may call it. */
    readonly ListManagers: Method<"ListManagersRequest", "ListManagersResponse", false, false>;
    /**
     * Returns public certificates, so it needs no key. A client that knows only the hash of a root CA finds the
     * certificate here, and must then verify the server with it.
     */
    readonly ListRootCertificates: Method<"ListRootCertificatesRequest", "ListRootCertificatesResponse", false, false>;
  };
  /** Connects agents to the leader. Every RPC except Session requires a session ID. */
  readonly Dispatcher: {
    /**
     * Registers an agent and streams the swarm state that the agent needs, resending it in full on
     * every change. The session is closed when the stream closes.
     */
    readonly Session: Method<"SessionRequest", "SessionMessage", false, true>;
    /** Reports to the leader that the node is alive. */
    readonly Heartbeat: Method<"HeartbeatRequest", "HeartbeatResponse", false, false>;
    /** Reports task statuses. The whole request is rejected if it includes a task of another node. */
    readonly UpdateTaskStatus: Method<"UpdateTaskStatusRequest", "UpdateTaskStatusResponse", false, false>;
    /** Reports that the node has unpublished volumes. */
    readonly UpdateVolumeStatus: Method<"UpdateVolumeStatusRequest", "UpdateVolumeStatusResponse", false, false>;
    /**
     * Streams the node's full task list in each message. Used by older agents that do not support
     * Assignments.
     */
    readonly Tasks: Method<"TasksRequest", "TasksMessage", false, true>;
    /** Streams the node's assignments: first the complete set, then incremental changes. */
    readonly Assignments: Method<"AssignmentsRequest", "AssignmentsMessage", false, true>;
  };
  /**
   * Tracks when a stopping task no longer receives new connections and can safely be stopped. Requests are
   * forwarded to the leader, because nodes on the same network may be connected to different managers.
   */
  readonly Drains: {
    /** Reports that the calling node no longer routes new connections to these tasks. */
    readonly ReportDrained: Method<"ReportDrainedRequest", "ReportDrainedResponse", false, false>;
    /**
     * Returns once no node routes new connections to the task. Returns NOT_FOUND if the task belongs to another
     * node, or is neither being stopped nor on a node that is shutting down.
     */
    readonly AwaitDrained: Method<"AwaitDrainedRequest", "AwaitDrainedResponse", false, false>;
  };
  /** A client API, served by the leader. */
  readonly DryRun: {
    /**
     * Applies the changes in order to a scratch copy of the store, with the Control API's validation. Each change
     * sees the accepted changes before it. Versions in the requests are ignored. Returns INVALID_ARGUMENT for
     * more than 20,000 changes.
     */
    readonly CheckChanges: Method<"CheckChangesRequest", "CheckChangesResponse", false, false>;
  };
  /** Served by every manager from its local replica of the store. */
  readonly Endpoints: {
    /**
     * Streams the state of the networks that the calling node is attached to: a full snapshot, then incremental
     * updates. Waits for the manager's replica to reach the requested index, and returns UNAVAILABLE on timeout.
     */
    readonly FollowEndpoints: Method<"FollowEndpointsRequest", "EndpointsMessage", false, true>;
  };
  /** Called by nodes and served by the leader. */
  readonly EngineExchanges: {
    /** Notifies a node of each exchange addressed to it. The node opens a separate stream for each one. */
    readonly ListenExchanges: Method<"ListenExchangesRequest", "ExchangeNotice", false, true>;
    /**
     * Carries one exchange between the leader and the node. The node's first message has `exchange_id`, and
     * closing its side of the stream ends the response. Returns NOT_FOUND if the exchange has finished or belongs
     * to another node.
     */
    readonly AnswerExchange: Method<"EngineAnswer", "EngineRequest", true, true>;
  };
  /** Forwards a client's request from a manager to the leader, which pairs it with the node's stream. */
  readonly EngineRelay: {
    /** Same as Engines.CallEngine. */
    readonly RequestExchange: Method<"EngineRequest", "EngineAnswer", true, true>;
  };
  /** A client API, available on any manager. */
  readonly Engines: {
    /**
     * Sends one HTTP request to a node's engine. The first message has `head`, the following messages have
     * `data`, and the last has `end`. A stream that closes without `end` cancels the request. The response has
     * the same form, but ends with the call instead of an `end` message.
     * 
     * Returns NOT_FOUND for an unknown node, FAILED_PRECONDITION if the node has no engine that can be proxied,
     * UNAVAILABLE if the node is down or disconnects, PERMISSION_DENIED for a request that nodes do not allow,
     * and RESOURCE_EXHAUSTED if too many exchanges are in progress.
     */
    readonly CallEngine: Method<"EngineRequest", "EngineAnswer", true, true>;
  };
  /** A client API. Each manager serves it from its own replica, so it works without a quorum. */
  readonly Events: {
    /** Returns one page of the events that match all filters. */
    readonly ListEvents: Method<"ListEventsRequest", "ListEventsResponse", false, false>;
  };
  /** Served by the leader, which stores only a hash of each token. */
  readonly ExpiringTokens: {
    /** Creates a token. Returns RESOURCE_EXHAUSTED if 1,000 tokens are active. */
    readonly CreateJoinToken: Method<"CreateJoinTokenRequest", "CreateJoinTokenResponse", false, false>;
    /** Lists the tokens in order of expiry. A token is deleted a day after it expires. */
    readonly ListJoinTokens: Method<"ListJoinTokensRequest", "ListJoinTokensResponse", false, false>;
    /** Revokes a token. Idempotent, and does not affect nodes that have joined. */
    readonly RevokeJoinToken: Method<"RevokeJoinTokenRequest", "RevokeJoinTokenResponse", false, false>;
  };
  /** Independent of sessions, so that neither a long heartbeat period nor a reconnection backoff stops a task. */
  readonly Fencing: {
    /**
     * Releases, acquires and renews leases for the calling node's tasks. Forwarded to the leader, which responds once a
     * quorum has confirmed its leadership. Idempotent. Returns INVALID_ARGUMENT for more than 1,000 tasks in a list.
     */
    readonly RenewLeases: Method<"RenewLeasesRequest", "RenewLeasesResponse", false, false>;
  };
  /** Served by the leader. No response contains a private key. */
  readonly Gateway: {
    /** Returns the ACME settings, the routes and the certificates. */
    readonly GetGateway: Method<"GetGatewayRequest", "GetGatewayResponse", false, false>;
    /** Replaces the ACME settings. The first call creates the account key, which never changes. */
    readonly ConfigureAcme: Method<"ConfigureAcmeRequest", "ConfigureAcmeResponse", false, false>;
    /**
     * Replaces the settings for DNS-01 challenges, which ConfigureAcme leaves alone. Returns FAILED_PRECONDITION if the
     * leader cannot run the provider.
     */
    readonly ConfigureAcmeDns: Method<"ConfigureAcmeDnsRequest", "ConfigureAcmeDnsResponse", false, false>;
    /**
     * Stores a certificate, or replaces the uploaded certificate with the same name. Returns INVALID_ARGUMENT if the
     * proxy could not serve it.
     */
    readonly AddCertificate: Method<"AddCertificateRequest", "AddCertificateResponse", false, false>;
    /** Deletes an uploaded certificate and its key. */
    readonly RemoveCertificate: Method<"RemoveCertificateRequest", "RemoveCertificateResponse", false, false>;
    /** Orders a host's certificate now, regardless of its age and of any back-off. */
    readonly RenewCertificate: Method<"RenewCertificateRequest", "RenewCertificateResponse", false, false>;
  };
  /** Served by every manager from its local replica of the store. */
  readonly GatewayNodes: {
    /**
     * Streams the proxy's configuration, including private keys. Returns NOT_FOUND unless the calling node has a
     * gateway task. Waits for the manager's replica to reach the requested index, and returns UNAVAILABLE on timeout.
     */
    readonly FollowGateway: Method<"FollowGatewayRequest", "GatewayMessage", false, true>;
  };
  /** Reports whether a manager's service is available. */
  readonly Health: {
    /** Returns the current status immediately. Fails with NOT_FOUND for an unknown service name. */
    readonly Check: Method<"HealthCheckRequest", "HealthCheckResponse", false, false>;
  };
  /** Finds newer images for services. The leader serves this, because it keeps track of the registries' rate limits. */
  readonly ImageChecks: {
    /**
     * Compares the images of services with what their tags point to now, using the services' stored credentials. A
     * lookup that fails is reported in its row.
     */
    readonly CheckImages: Method<"CheckImagesRequest", "CheckImagesResponse", false, false>;
  };
  /** Queries registries on behalf of clients. Every manager serves this locally. */
  readonly Images: {
    /**
     * Resolves a reference to its current digest, so that all nodes run the same image even if the tag moves.
     * Returns INVALID_ARGUMENT for an invalid reference, NOT_FOUND if the registry has no such image,
     * FAILED_PRECONDITION if it requires different credentials, and UNAVAILABLE if it gives no usable response.
     */
    readonly ResolveImage: Method<"ResolveImageRequest", "ResolveImageResponse", false, false>;
  };
  /** Lets a node ask about tasks that other nodes started on the same host, and about images that its own tasks left. */
  readonly Leftovers: {
    /**
     * Returns the tasks that must be stopped, and the nodes that are unknown because they belong to another swarm
     * or were removed long ago. Returns INVALID_ARGUMENT for more than 1,000 tasks.
     */
    readonly JudgeLeftovers: Method<"JudgeLeftoversRequest", "JudgeLeftoversResponse", false, false>;
    /**
     * Returns the images that no task, service or rollback needs, except pushed images that the leader cannot serve again.
     * Returns none if the swarm has --keep-images, and INVALID_ARGUMENT for more than 1,000 images or 16 names each.
     */
    readonly JudgeImages: Method<"JudgeImagesRequest", "JudgeImagesResponse", false, false>;
  };
  /** A client API, served by the leader. */
  readonly Lists: {
    /** Counts the tasks of every service. */
    readonly CountTasks: Method<"CountTasksRequest", "CountTasksResponse", false, false>;
    /** Lists services sorted by name. */
    readonly ListServicesInPages: Method<"ListServicesInPagesRequest", "ServicePage", false, true>;
    /** Lists tasks in display order: by service name, then by slot, then newest first. */
    readonly ListTasksInPages: Method<"ListTasksInPagesRequest", "TaskPage", false, true>;
  };
  /** A request for a volume that another operation holds returns FAILED_PRECONDITION, and names that operation. */
  readonly LocalData: {
    /**
     * Requests a move, whose progress and result are in the slot's move record. Returns ALREADY_EXISTS if the slot is
     * already being moved. A move waits for a running backup.
     */
    readonly MoveTask: Method<"MoveTaskRequest", "LocalDataResponse", false, false>;
    /** Aborts the slot's move, if it has one. Returns FAILED_PRECONDITION once the last copy has begun. */
    readonly CancelMove: Method<"CancelMoveRequest", "LocalDataResponse", false, false>;
    /** Removes the records of the finished moves from a node, so that its drain repeats those that have failed. */
    readonly ClearMoves: Method<"ClearMovesRequest", "LocalDataResponse", false, false>;
    /** Makes one node's copy of a volume the current one, and discards the copies that compete with it. */
    readonly ChooseCopy: Method<"ChooseCopyRequest", "LocalDataResponse", false, false>;
    /** Holds a copy while the caller imports or removes it through its node. The lease expires after 60 seconds. */
    readonly LeaseCopy: Method<"LeaseCopyRequest", "LocalDataResponse", false, false>;
    /** Restarts a lease's 60 seconds. Returns NOT_FOUND if it has expired. */
    readonly RenewCopyLease: Method<"RenewCopyLeaseRequest", "LocalDataResponse", false, false>;
    /** Ends a lease, and records the operation's result in the index of copies, even if the lease has expired. */
    readonly ReleaseCopy: Method<"ReleaseCopyRequest", "LocalDataResponse", false, false>;
  };
  /** Served by every node, including workers, and only on a Unix socket next to the control socket. */
  readonly LocalNode: {
    /**
     * Leaves the swarm: stops the node's tasks and deletes the swarm's data from the state directory. swarmd then
     * responds and exits. Returns FAILED_PRECONDITION for a manager without `force`, or if the node is already
     * leaving.
     */
    readonly LeaveSwarm: Method<"LeaveSwarmRequest", "LeaveSwarmResponse", false, false>;
  };
  /** Distributes log subscriptions to agents and receives their logs. */
  readonly LogBroker: {
    /**
     * Streams the existing and new subscriptions that apply to the node. A subscription is sent again
     * when it is closed.
     */
    readonly ListenSubscriptions: Method<"ListenSubscriptionsRequest", "SubscriptionMessage", false, true>;
    /** Receives the logs for one subscription. */
    readonly PublishLogs: Method<"PublishLogsMessage", "PublishLogsResponse", true, false>;
  };
  /** A client API, available on any manager and served by the leader. */
  readonly LogSearch: {
    /**
     * Streams the matching lines, task by task. A node that fails does not fail the call: it is reported as a gap.
     * 
     * Returns INVALID_ARGUMENT if nothing is selected or the filter is invalid, and RESOURCE_EXHAUSTED if too many
     * searches are in progress.
     */
    readonly SearchLogs: Method<"SearchLogsRequest", "SearchLogsResponse", false, true>;
  };
  /** Serves task logs to clients. */
  readonly Logs: {
    /**
     * Streams logs until all nodes have finished, or indefinitely if `follow` is set. If some logs
     * could not be retrieved, the stream closes with an error that reports them.
     */
    readonly SubscribeLogs: Method<"SubscribeLogsRequest", "SubscribeLogsMessage", false, true>;
  };
  /** Issues node certificates. */
  readonly NodeCA: {
    /**
     * Accepts a certificate signing request (CSR) and returns immediately; the certificate is issued
     * asynchronously. A client that presents a certificate renews it. Otherwise, the join token
     * admits the client as a new node.
     */
    readonly IssueNodeCertificate: Method<"IssueNodeCertificateRequest", "IssueNodeCertificateResponse", false, false>;
    /** Blocks until the certificate has been issued or the request has been rejected. */
    readonly NodeCertificateStatus: Method<"NodeCertificateStatusRequest", "NodeCertificateStatusResponse", false, false>;
  };
  /** Served by the leader. Changes take effect in the background, and ListNodeGroups shows their progress. */
  readonly NodeGroups: {
    /** Returns FAILED_PRECONDITION unless the provider can list the group's machines on the leader. */
    readonly CreateNodeGroup: Method<"CreateNodeGroupRequest", "CreateNodeGroupResponse", false, false>;
    /** Sets a group's size. Also resumes a paused group, cancels a removal, and retries a failure at once. */
    readonly ScaleNodeGroup: Method<"ScaleNodeGroupRequest", "ScaleNodeGroupResponse", false, false>;
    /** Lists the groups by name. */
    readonly ListNodeGroups: Method<"ListNodeGroupsRequest", "ListNodeGroupsResponse", false, false>;
    /** Drains and deletes a group's machines. The group stays listed until the provider has none left. */
    readonly RemoveNodeGroup: Method<"RemoveNodeGroupRequest", "RemoveNodeGroupResponse", false, false>;
  };
  /** Served by the leader. No response or error contains any part of a URL. */
  readonly Notifications: {
    /** Adds a receiver without contacting it. Returns ALREADY_EXISTS if the name is taken. */
    readonly AddReceiver: Method<"AddReceiverRequest", "AddReceiverResponse", false, false>;
    /** Lists the receivers by name. */
    readonly ListReceivers: Method<"ListReceiversRequest", "ListReceiversResponse", false, false>;
    /** Deletes a receiver with its URL and its undelivered messages. */
    readonly RemoveReceiver: Method<"RemoveReceiverRequest", "RemoveReceiverResponse", false, false>;
    /** Sends a sample once. Returns FAILED_PRECONDITION unless the receiver accepts it. */
    readonly TestReceiver: Method<"TestReceiverRequest", "TestReceiverResponse", false, false>;
  };
  /**
   * A client API, served by the leader. A one-off task belongs to a job of its own. Its node creates the container and
   * reports STARTING, but starts the container only when a client attaches to it by name, through `Engines.CallEngine`.
   * The leader removes the job when its lease has not been renewed for 30 seconds.
   */
  readonly OneOffs: {
    /** Creates a task with the settings of a service, but without its ports, aliases, routes and health check. */
    readonly RunOneOff: Method<"RunOneOffRequest", "OneOffResponse", false, false>;
    /** Creates a task in the PID and network namespaces of a running task. */
    readonly DebugTask: Method<"DebugTaskRequest", "OneOffResponse", false, false>;
    /** Renews the lease. Returns NOT_FOUND if the job has been removed. */
    readonly RenewOneOff: Method<"OneOffRequest", "OneOffResponse", false, false>;
    /** Removes the job, which stops its task. Returns NOT_FOUND if the job has been removed. */
    readonly EndOneOff: Method<"OneOffRequest", "OneOffResponse", false, false>;
  };
  /** A client API, served by the leader. */
  readonly Placements: {
    /** Starts to move tasks to better nodes. A resource of kind swarmkit.ts.rebalance has each service's progress. */
    readonly Rebalance: Method<"RebalanceRequest", "RebalanceResponse", false, false>;
    /**
     * Applies the changes to a copy of the store, and runs the leader's components on it as if every task started.
     * Returns the error of the first change that would be rejected, and RESOURCE_EXHAUSTED if too many plans are running.
     */
    readonly PlanChanges: Method<"PlanChangesRequest", "PlanChangesResponse", false, false>;
  };
  /** Served by the leader. */
  readonly Problems: {
    /**
     * Examines a state that a quorum has confirmed, and fails without one. The result is derived only from what the
     * caller's role may read.
     */
    readonly ListProblems: Method<"ListProblemsRequest", "ListProblemsResponse", false, false>;
  };
  /** A client API, served by the leader. */
  readonly Projects: {
    /** Describes the project, without values or contents. It is empty if nothing is stored. */
    readonly GetProject: Method<"GetProjectRequest", "GetProjectResponse", false, false>;
    /** Returns the values of the variables, or the files of one revision. */
    readonly RevealProject: Method<"RevealProjectRequest", "RevealProjectResponse", false, false>;
    /** A dry run of UpdateVariables, for a deployment. */
    readonly CheckVariables: Method<"CheckVariablesRequest", "CheckVariablesResponse", false, false>;
    /** Sets and removes variables. The others stay as they are. */
    readonly UpdateVariables: Method<"UpdateVariablesRequest", "UpdateVariablesResponse", false, false>;
    /** Stores the files of a revision in the stack's history, and makes them the current ones. They are removed with it. */
    readonly SaveProjectFiles: Method<"SaveProjectFilesRequest", "SaveProjectFilesResponse", false, false>;
  };
  /** Changes the set of pushed images. Served by the leader. */
  readonly PushedImages: {
    /**
     * Names an image whose blobs have been uploaded to any manager. Responds once, after a majority of the managers has
     * the blobs. Returns FAILED_PRECONDITION if they cannot get them, or if no node can run the image.
     */
    readonly CommitImage: Method<"CommitImageRequest", "CommitImageResponse", false, true>;
    /**
     * Removes a name, and its image unless it has another name. With only a digest, removes all names of the image.
     * Returns FAILED_PRECONDITION if a service runs the image or would roll back to it.
     */
    readonly RemoveImage: Method<"RemoveImageRequest", "RemoveImageResponse", false, false>;
  };
  /** Transports Raft messages between members. Requests are never forwarded to another manager. */
  readonly Raft: {
    /** Receives one Raft message. */
    readonly ProcessRaftMessage: Method<"ProcessRaftMessageRequest", "ProcessRaftMessageResponse", false, false>;
    /**
     * Receives one Raft message, which may be split into chunks that differ only in their snapshot
     * data. Peers open a new stream for each message.
     */
    readonly StreamRaftMessage: Method<"StreamRaftMessageRequest", "StreamRaftMessageResponse", true, false>;
    /** Returns a member's address. Used by a manager that receives a message from an unknown member. */
    readonly ResolveAddress: Method<"ResolveAddressRequest", "ResolveAddressResponse", false, false>;
  };
  /** Receives messages from another member. Never forwarded to another manager. */
  readonly RaftLink: {
    /**
     * Streams messages from one member to another, in order. The server responds once at the start to confirm
     * that it accepts messages. Returns NOT_FOUND with SwarmKit's error text if the sender was removed, and
     * ALREADY_EXISTS if another host is running as the same member. Snapshots are sent separately so that they do
     * not block other messages.
     */
    readonly Link: Method<"RaftLinkRequest", "RaftLinkResponse", true, true>;
  };
  /** Adds managers to the Raft group and removes them. Only the leader can handle these requests. */
  readonly RaftMembership: {
    /**
     * Adds the caller as a member and returns once the change is committed. From then on, the member
     * counts toward the quorum.
     */
    readonly Join: Method<"JoinRequest", "JoinResponse", false, false>;
    /** Removes a member, provided that the remaining members still have a quorum. */
    readonly Leave: Method<"LeaveRequest", "LeaveResponse", false, false>;
  };
  /** A client API, served by the leader. A request that does not fit the service's state returns FAILED_PRECONDITION. */
  readonly Releases: {
    /** Stops replacing tasks. Until the update is resumed, new tasks use the previous spec. */
    readonly PauseUpdate: Method<"PauseUpdateRequest", "ReleaseResponse", false, false>;
    /** Continues an update that the user or a failed task has paused, or that StageService holds. It does not promote canaries. */
    readonly ResumeUpdate: Method<"ResumeUpdateRequest", "ReleaseResponse", false, false>;
    /** Lets an update continue beyond its canaries. */
    readonly PromoteUpdate: Method<"PromoteUpdateRequest", "ReleaseResponse", false, false>;
    /** Like UpdateService or CreateService, but skips the pre-deploy hook and the canaries, and does not run a job again. */
    readonly RestoreService: Method<"RestoreServiceRequest", "ReleaseResponse", false, false>;
    /**
     * Like UpdateService or CreateService, but an update that has a pre-deploy hook stays held after the hook has succeeded,
     * until ResumeUpdate. A stack's services go on together in this way, or not at all.
     */
    readonly StageService: Method<"StageServiceRequest", "ReleaseResponse", false, false>;
    /** Starts a run of a cron job now, and returns the run. */
    readonly RunJob: Method<"RunJobRequest", "ReleaseResponse", false, false>;
    /**
     * Masks a task's secrets and environment values in an excerpt of its log, which a client prints when a release fails.
     * Returns FAILED_PRECONDITION if a secret was removed or comes from a driver.
     */
    readonly MaskOutput: Method<"MaskOutputRequest", "MaskOutputResponse", false, false>;
  };
  /** Allocates network attachments for standalone containers. */
  readonly ResourceAllocator: {
    /** Creates a network attachment on the caller's node. The network must be attachable. */
    readonly AttachNetwork: Method<"AttachNetworkRequest", "AttachNetworkResponse", false, false>;
    /** Removes a network attachment from the caller's node. */
    readonly DetachNetwork: Method<"DetachNetworkRequest", "DetachNetworkResponse", false, false>;
  };
  /** A client API, available on any manager and served by the leader. */
  readonly Usage: {
    /**
     * Returns the latest usage and, on request, its history. A node that fails or is slow does not fail the call:
     * it is listed in `unavailable` after at most 3 s, or 6 s with history. Unknown IDs match nothing.
     * 
     * Returns INVALID_ARGUMENT for more than an hour of history, and RESOURCE_EXHAUSTED if the response would have
     * more than 20,000 rows or too many history requests are in progress.
     */
    readonly GetUsage: Method<"GetUsageRequest", "GetUsageResponse", false, false>;
  };
  /**
   * A client API, served by the leader. A key's ID is the SHA-256 digest of its SubjectPublicKeyInfo, in lowercase
   * hexadecimal. Calls that give access return FAILED_PRECONDITION while a manager does not support users.
   */
  readonly Users: {
    /** Adds a user with one key. */
    readonly AddUser: Method<"AddUserRequest", "UserResponse", false, false>;
    /** Replaces a user's grant. The user's keys stay valid. */
    readonly UpdateUser: Method<"UpdateUserRequest", "UserResponse", false, false>;
    /** Gives a user another key. */
    readonly AddUserKey: Method<"AddUserKeyRequest", "UserResponse", false, false>;
    /** Lists the added users, and the people and pipelines that are logged in. */
    readonly ListUsers: Method<"ListUsersRequest", "ListUsersResponse", false, false>;
    /** Removes a user and revokes its keys, or revokes one key. */
    readonly RevokeUser: Method<"RevokeUserRequest", "RevokeUserResponse", false, false>;
    /** Shows the steps of a person's removal and their states, without changing anything. */
    readonly PlanOffboarding: Method<"OffboardingRequest", "Offboarding", false, false>;
    /**
     * Begins or continues a person's removal, and is idempotent. Call it after each step, until no step is due or running.
     * Returns FAILED_PRECONDITION if the caller's own access depends on the person.
     */
    readonly OffboardUser: Method<"OffboardingRequest", "Offboarding", false, false>;
    /** Describes the caller. Every valid key may call it. */
    readonly WhoAmI: Method<"WhoAmIRequest", "UserResponse", false, false>;
    /**
     * Adds a rule that gives a grant to matching ID tokens. Returns INVALID_ARGUMENT if the issuer's discovery document names
     * another issuer, and a warning if the leader cannot read the document.
     */
    readonly AddLoginRule: Method<"AddLoginRuleRequest", "LoginRuleResponse", false, false>;
    /**
     * Replaces a rule. A new grant applies to the rule's keys at once, and a change to what the rule matches revokes them.
     * A new issuer or CA is checked as in AddLoginRule.
     */
    readonly UpdateLoginRule: Method<"UpdateLoginRuleRequest", "LoginRuleResponse", false, false>;
    /** Lists the rules by name. */
    readonly ListLoginRules: Method<"ListLoginRulesRequest", "ListLoginRulesResponse", false, false>;
    /** Removes a rule, which revokes its keys. */
    readonly RemoveLoginRule: Method<"RemoveLoginRuleRequest", "RemoveLoginRuleResponse", false, false>;
    /**
     * Creates a token that Login accepts once, within 10 minutes. Every valid key may call it, unless it came from a link.
     * An invitation has other rules, see CreateLoginLinkRequest.
     */
    readonly CreateLoginLink: Method<"CreateLoginLinkRequest", "CreateLoginLinkResponse", false, false>;
    /**
     * Registers the key of the caller's TLS connection, which must be new to the swarm. Without a token, it only describes
     * how to log in. It is the only call that an unknown key may make. A rejected token returns PERMISSION_DENIED, and too
     * many of them from one address return RESOURCE_EXHAUSTED.
     */
    readonly Login: Method<"LoginRequest", "LoginResponse", false, false>;
    /** Revokes the caller's key, if it came from a login or a link. Every valid key may call it. */
    readonly Logout: Method<"LogoutRequest", "LogoutResponse", false, false>;
  };
  /** Lets a node report its local volumes. */
  readonly VolumeCopies: {
    /**
     * Replaces what the managers know about the calling node's volumes. A node that has volumes calls this before it
     * opens a session, and after every change. Returns INVALID_ARGUMENT for more than 5,000 volumes.
     */
    readonly ReportCopies: Method<"ReportCopiesRequest", "ReportCopiesResponse", false, false>;
    /**
     * Tells the managers that the calling node is stopping cleanly, so that its tasks with local data wait for it.
     * The announcement lasts until the node registers again.
     */
    readonly AnnounceShutdown: Method<"AnnounceShutdownRequest", "AnnounceShutdownResponse", false, false>;
  };
  /** Streams changes to the store. */
  readonly Watch: {
    /**
     * Sends an empty message once the watch is established, then one message for each transaction
     * that contains matching changes.
     */
    readonly Watch: Method<"WatchRequest", "WatchMessage", false, true>;
  };
}

/** The methods of all services, by name. */
export interface Rpcs {
  readonly Apply: Services["Admission"]["Apply"];
  readonly RenewExpired: Services["Admission"]["RenewExpired"];
  readonly ListAudit: Services["Audit"]["ListAudit"];
  readonly SaveSnapshot: Services["Backup"]["SaveSnapshot"];
  readonly EnableBackups: Services["BackupRepository"]["EnableBackups"];
  readonly DisableBackups: Services["BackupRepository"]["DisableBackups"];
  readonly GetRecoveryKit: Services["BackupRepository"]["GetRecoveryKit"];
  readonly ListBackups: Services["BackupRepository"]["ListBackups"];
  readonly PinBackup: Services["BackupRepository"]["PinBackup"];
  readonly RemoveBackups: Services["BackupRepository"]["RemoveBackups"];
  readonly TakeOverRepository: Services["BackupRepository"]["TakeOverRepository"];
  readonly CheckBackups: Services["BackupRepository"]["CheckBackups"];
  readonly RunBackup: Services["BackupRepository"]["RunBackup"];
  readonly VerifyBackup: Services["BackupRepository"]["VerifyBackup"];
  readonly RestoreBackup: Services["BackupRepository"]["RestoreBackup"];
  readonly RevertCopy: Services["BackupRepository"]["RevertCopy"];
  readonly RecreateServices: Services["BackupRepository"]["RecreateServices"];
  readonly PlanRecreation: Services["BackupRepository"]["PlanRecreation"];
  readonly CancelRestore: Services["BackupRepository"]["CancelRestore"];
  readonly CheckRecovery: Services["BackupRepository"]["CheckRecovery"];
  readonly ResumeRecovery: Services["BackupRepository"]["ResumeRecovery"];
  readonly FindBlobs: Services["Blobs"]["FindBlobs"];
  readonly FindMissingImages: Services["Blobs"]["FindMissingImages"];
  readonly PushBlob: Services["Blobs"]["PushBlob"];
  readonly ReplicateBlobs: Services["Blobs"]["ReplicateBlobs"];
  readonly FetchBlob: Services["Blobs"]["FetchBlob"];
  readonly GetRootCACertificate: Services["CA"]["GetRootCACertificate"];
  readonly GetUnlockKey: Services["CA"]["GetUnlockKey"];
  readonly ReportContainerNames: Services["ContainerNames"]["ReportContainerNames"];
  readonly AttachContainer: Services["Containers"]["AttachContainer"];
  readonly GetNode: Services["Control"]["GetNode"];
  readonly ListNodes: Services["Control"]["ListNodes"];
  readonly UpdateNode: Services["Control"]["UpdateNode"];
  readonly RemoveNode: Services["Control"]["RemoveNode"];
  readonly GetTask: Services["Control"]["GetTask"];
  readonly ListTasks: Services["Control"]["ListTasks"];
  readonly RemoveTask: Services["Control"]["RemoveTask"];
  readonly GetService: Services["Control"]["GetService"];
  readonly ListServices: Services["Control"]["ListServices"];
  readonly CreateService: Services["Control"]["CreateService"];
  readonly UpdateService: Services["Control"]["UpdateService"];
  readonly RemoveService: Services["Control"]["RemoveService"];
  readonly ListServiceStatuses: Services["Control"]["ListServiceStatuses"];
  readonly GetNetwork: Services["Control"]["GetNetwork"];
  readonly ListNetworks: Services["Control"]["ListNetworks"];
  readonly CreateNetwork: Services["Control"]["CreateNetwork"];
  readonly RemoveNetwork: Services["Control"]["RemoveNetwork"];
  readonly GetCluster: Services["Control"]["GetCluster"];
  readonly ListClusters: Services["Control"]["ListClusters"];
  readonly UpdateCluster: Services["Control"]["UpdateCluster"];
  readonly GetSecret: Services["Control"]["GetSecret"];
  readonly UpdateSecret: Services["Control"]["UpdateSecret"];
  readonly ListSecrets: Services["Control"]["ListSecrets"];
  readonly CreateSecret: Services["Control"]["CreateSecret"];
  readonly RemoveSecret: Services["Control"]["RemoveSecret"];
  readonly GetConfig: Services["Control"]["GetConfig"];
  readonly UpdateConfig: Services["Control"]["UpdateConfig"];
  readonly ListConfigs: Services["Control"]["ListConfigs"];
  readonly CreateConfig: Services["Control"]["CreateConfig"];
  readonly RemoveConfig: Services["Control"]["RemoveConfig"];
  readonly GetExtension: Services["Control"]["GetExtension"];
  readonly CreateExtension: Services["Control"]["CreateExtension"];
  readonly RemoveExtension: Services["Control"]["RemoveExtension"];
  readonly GetResource: Services["Control"]["GetResource"];
  readonly UpdateResource: Services["Control"]["UpdateResource"];
  readonly ListResources: Services["Control"]["ListResources"];
  readonly CreateResource: Services["Control"]["CreateResource"];
  readonly RemoveResource: Services["Control"]["RemoveResource"];
  readonly CreateVolume: Services["Control"]["CreateVolume"];
  readonly GetVolume: Services["Control"]["GetVolume"];
  readonly UpdateVolume: Services["Control"]["UpdateVolume"];
  readonly ListVolumes: Services["Control"]["ListVolumes"];
  readonly RemoveVolume: Services["Control"]["RemoveVolume"];
  readonly ApplyChanges: Services["Deployments"]["ApplyChanges"];
  readonly AnnounceChanges: Services["Deployments"]["AnnounceChanges"];
  readonly GetStackState: Services["Deployments"]["GetStackState"];
  readonly ListManagers: Services["Discovery"]["ListManagers"];
  readonly ListRootCertificates: Services["Discovery"]["ListRootCertificates"];
  readonly Session: Services["Dispatcher"]["Session"];
  readonly Heartbeat: Services["Dispatcher"]["Heartbeat"];
  readonly UpdateTaskStatus: Services["Dispatcher"]["UpdateTaskStatus"];
  readonly UpdateVolumeStatus: Services["Dispatcher"]["UpdateVolumeStatus"];
  readonly Tasks: Services["Dispatcher"]["Tasks"];
  readonly Assignments: Services["Dispatcher"]["Assignments"];
  readonly ReportDrained: Services["Drains"]["ReportDrained"];
  readonly AwaitDrained: Services["Drains"]["AwaitDrained"];
  readonly CheckChanges: Services["DryRun"]["CheckChanges"];
  readonly FollowEndpoints: Services["Endpoints"]["FollowEndpoints"];
  readonly ListenExchanges: Services["EngineExchanges"]["ListenExchanges"];
  readonly AnswerExchange: Services["EngineExchanges"]["AnswerExchange"];
  readonly RequestExchange: Services["EngineRelay"]["RequestExchange"];
  readonly CallEngine: Services["Engines"]["CallEngine"];
  readonly ListEvents: Services["Events"]["ListEvents"];
  readonly CreateJoinToken: Services["ExpiringTokens"]["CreateJoinToken"];
  readonly ListJoinTokens: Services["ExpiringTokens"]["ListJoinTokens"];
  readonly RevokeJoinToken: Services["ExpiringTokens"]["RevokeJoinToken"];
  readonly RenewLeases: Services["Fencing"]["RenewLeases"];
  readonly GetGateway: Services["Gateway"]["GetGateway"];
  readonly ConfigureAcme: Services["Gateway"]["ConfigureAcme"];
  readonly ConfigureAcmeDns: Services["Gateway"]["ConfigureAcmeDns"];
  readonly AddCertificate: Services["Gateway"]["AddCertificate"];
  readonly RemoveCertificate: Services["Gateway"]["RemoveCertificate"];
  readonly RenewCertificate: Services["Gateway"]["RenewCertificate"];
  readonly FollowGateway: Services["GatewayNodes"]["FollowGateway"];
  readonly Check: Services["Health"]["Check"];
  readonly CheckImages: Services["ImageChecks"]["CheckImages"];
  readonly ResolveImage: Services["Images"]["ResolveImage"];
  readonly JudgeLeftovers: Services["Leftovers"]["JudgeLeftovers"];
  readonly JudgeImages: Services["Leftovers"]["JudgeImages"];
  readonly CountTasks: Services["Lists"]["CountTasks"];
  readonly ListServicesInPages: Services["Lists"]["ListServicesInPages"];
  readonly ListTasksInPages: Services["Lists"]["ListTasksInPages"];
  readonly MoveTask: Services["LocalData"]["MoveTask"];
  readonly CancelMove: Services["LocalData"]["CancelMove"];
  readonly ClearMoves: Services["LocalData"]["ClearMoves"];
  readonly ChooseCopy: Services["LocalData"]["ChooseCopy"];
  readonly LeaseCopy: Services["LocalData"]["LeaseCopy"];
  readonly RenewCopyLease: Services["LocalData"]["RenewCopyLease"];
  readonly ReleaseCopy: Services["LocalData"]["ReleaseCopy"];
  readonly LeaveSwarm: Services["LocalNode"]["LeaveSwarm"];
  readonly ListenSubscriptions: Services["LogBroker"]["ListenSubscriptions"];
  readonly PublishLogs: Services["LogBroker"]["PublishLogs"];
  readonly SearchLogs: Services["LogSearch"]["SearchLogs"];
  readonly SubscribeLogs: Services["Logs"]["SubscribeLogs"];
  readonly IssueNodeCertificate: Services["NodeCA"]["IssueNodeCertificate"];
  readonly NodeCertificateStatus: Services["NodeCA"]["NodeCertificateStatus"];
  readonly CreateNodeGroup: Services["NodeGroups"]["CreateNodeGroup"];
  readonly ScaleNodeGroup: Services["NodeGroups"]["ScaleNodeGroup"];
  readonly ListNodeGroups: Services["NodeGroups"]["ListNodeGroups"];
  readonly RemoveNodeGroup: Services["NodeGroups"]["RemoveNodeGroup"];
  readonly AddReceiver: Services["Notifications"]["AddReceiver"];
  readonly ListReceivers: Services["Notifications"]["ListReceivers"];
  readonly RemoveReceiver: Services["Notifications"]["RemoveReceiver"];
  readonly TestReceiver: Services["Notifications"]["TestReceiver"];
  readonly RunOneOff: Services["OneOffs"]["RunOneOff"];
  readonly DebugTask: Services["OneOffs"]["DebugTask"];
  readonly RenewOneOff: Services["OneOffs"]["RenewOneOff"];
  readonly EndOneOff: Services["OneOffs"]["EndOneOff"];
  readonly Rebalance: Services["Placements"]["Rebalance"];
  readonly PlanChanges: Services["Placements"]["PlanChanges"];
  readonly ListProblems: Services["Problems"]["ListProblems"];
  readonly GetProject: Services["Projects"]["GetProject"];
  readonly RevealProject: Services["Projects"]["RevealProject"];
  readonly CheckVariables: Services["Projects"]["CheckVariables"];
  readonly UpdateVariables: Services["Projects"]["UpdateVariables"];
  readonly SaveProjectFiles: Services["Projects"]["SaveProjectFiles"];
  readonly CommitImage: Services["PushedImages"]["CommitImage"];
  readonly RemoveImage: Services["PushedImages"]["RemoveImage"];
  readonly ProcessRaftMessage: Services["Raft"]["ProcessRaftMessage"];
  readonly StreamRaftMessage: Services["Raft"]["StreamRaftMessage"];
  readonly ResolveAddress: Services["Raft"]["ResolveAddress"];
  readonly Link: Services["RaftLink"]["Link"];
  readonly Join: Services["RaftMembership"]["Join"];
  readonly Leave: Services["RaftMembership"]["Leave"];
  readonly PauseUpdate: Services["Releases"]["PauseUpdate"];
  readonly ResumeUpdate: Services["Releases"]["ResumeUpdate"];
  readonly PromoteUpdate: Services["Releases"]["PromoteUpdate"];
  readonly RestoreService: Services["Releases"]["RestoreService"];
  readonly StageService: Services["Releases"]["StageService"];
  readonly RunJob: Services["Releases"]["RunJob"];
  readonly MaskOutput: Services["Releases"]["MaskOutput"];
  readonly AttachNetwork: Services["ResourceAllocator"]["AttachNetwork"];
  readonly DetachNetwork: Services["ResourceAllocator"]["DetachNetwork"];
  readonly GetUsage: Services["Usage"]["GetUsage"];
  readonly AddUser: Services["Users"]["AddUser"];
  readonly UpdateUser: Services["Users"]["UpdateUser"];
  readonly AddUserKey: Services["Users"]["AddUserKey"];
  readonly ListUsers: Services["Users"]["ListUsers"];
  readonly RevokeUser: Services["Users"]["RevokeUser"];
  readonly PlanOffboarding: Services["Users"]["PlanOffboarding"];
  readonly OffboardUser: Services["Users"]["OffboardUser"];
  readonly WhoAmI: Services["Users"]["WhoAmI"];
  readonly AddLoginRule: Services["Users"]["AddLoginRule"];
  readonly UpdateLoginRule: Services["Users"]["UpdateLoginRule"];
  readonly ListLoginRules: Services["Users"]["ListLoginRules"];
  readonly RemoveLoginRule: Services["Users"]["RemoveLoginRule"];
  readonly CreateLoginLink: Services["Users"]["CreateLoginLink"];
  readonly Login: Services["Users"]["Login"];
  readonly Logout: Services["Users"]["Logout"];
  readonly ReportCopies: Services["VolumeCopies"]["ReportCopies"];
  readonly AnnounceShutdown: Services["VolumeCopies"]["AnnounceShutdown"];
  readonly Watch: Services["Watch"]["Watch"];
}

/** The path, message types, streaming mode and authorization rule of every method. */
export const services: Services = {
  Admission: {
    Apply: {
      path: "/swarmkit.extension.v1.Admission/Apply",
      request: "ApplyRequest",
      response: "ApplyResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: [],
        insecure: true,
      },
    },
    RenewExpired: {
      path: "/swarmkit.extension.v1.Admission/RenewExpired",
      request: "RenewExpiredRequest",
      response: "RenewExpiredResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: [],
        insecure: true,
      },
    },
  },
  Audit: {
    ListAudit: {
      path: "/swarmkit.extension.v1.Audit/ListAudit",
      request: "ListAuditRequest",
      response: "ListAuditResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
  },
  Backup: {
    SaveSnapshot: {
      path: "/swarmkit.extension.v1.Backup/SaveSnapshot",
      request: "SaveSnapshotRequest",
      response: "SnapshotChunk",
      clientStreaming: false,
      serverStreaming: true,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
  },
  BackupRepository: {
    EnableBackups: {
      path: "/swarmkit.extension.v1.BackupRepository/EnableBackups",
      request: "EnableBackupsRequest",
      response: "RecoveryKit",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
    DisableBackups: {
      path: "/swarmkit.extension.v1.BackupRepository/DisableBackups",
      request: "DisableBackupsRequest",
      response: "DisableBackupsResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
    GetRecoveryKit: {
      path: "/swarmkit.extension.v1.BackupRepository/GetRecoveryKit",
      request: "GetRecoveryKitRequest",
      response: "RecoveryKit",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
    ListBackups: {
      path: "/swarmkit.extension.v1.BackupRepository/ListBackups",
      request: "ListBackupsRequest",
      response: "ListBackupsResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
    PinBackup: {
      path: "/swarmkit.extension.v1.BackupRepository/PinBackup",
      request: "PinBackupRequest",
      response: "PinBackupResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
    RemoveBackups: {
      path: "/swarmkit.extension.v1.BackupRepository/RemoveBackups",
      request: "RemoveBackupsRequest",
      response: "RemoveBackupsResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
    TakeOverRepository: {
      path: "/swarmkit.extension.v1.BackupRepository/TakeOverRepository",
      request: "TakeOverRepositoryRequest",
      response: "TakeOverRepositoryResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
    CheckBackups: {
      path: "/swarmkit.extension.v1.BackupRepository/CheckBackups",
      request: "CheckBackupsRequest",
      response: "CheckBackupsResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
    RunBackup: {
      path: "/swarmkit.extension.v1.BackupRepository/RunBackup",
      request: "RunBackupRequest",
      response: "RunBackupResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
    VerifyBackup: {
      path: "/swarmkit.extension.v1.BackupRepository/VerifyBackup",
      request: "VerifyBackupRequest",
      response: "VerifyBackupResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
    RestoreBackup: {
      path: "/swarmkit.extension.v1.BackupRepository/RestoreBackup",
      request: "RestoreBackupRequest",
      response: "RestoreBackupResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
    RevertCopy: {
      path: "/swarmkit.extension.v1.BackupRepository/RevertCopy",
      request: "RevertCopyRequest",
      response: "RevertCopyResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
    RecreateServices: {
      path: "/swarmkit.extension.v1.BackupRepository/RecreateServices",
      request: "RecreateServicesRequest",
      response: "RecreateServicesResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
    PlanRecreation: {
      path: "/swarmkit.extension.v1.BackupRepository/PlanRecreation",
      request: "RecreateServicesRequest",
      response: "RecreateServicesResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
    CancelRestore: {
      path: "/swarmkit.extension.v1.BackupRepository/CancelRestore",
      request: "CancelRestoreRequest",
      response: "CancelRestoreResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
    CheckRecovery: {
      path: "/swarmkit.extension.v1.BackupRepository/CheckRecovery",
      request: "CheckRecoveryRequest",
      response: "CheckRecoveryResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
    ResumeRecovery: {
      path: "/swarmkit.extension.v1.BackupRepository/ResumeRecovery",
      request: "ResumeRecoveryRequest",
      response: "ResumeRecoveryResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
  },
  Blobs: {
    FindBlobs: {
      path: "/swarmkit.extension.v1.Blobs/FindBlobs",
      request: "FindBlobsRequest",
      response: "FindBlobsResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
    FindMissingImages: {
      path: "/swarmkit.extension.v1.Blobs/FindMissingImages",
      request: "FindMissingImagesRequest",
      response: "FindMissingImagesResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
    PushBlob: {
      path: "/swarmkit.extension.v1.Blobs/PushBlob",
      request: "PushBlobRequest",
      response: "PushBlobResponse",
      clientStreaming: true,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
    ReplicateBlobs: {
      path: "/swarmkit.extension.v1.Blobs/ReplicateBlobs",
      request: "ReplicateBlobsRequest",
      response: "ReplicateBlobsResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
    FetchBlob: {
      path: "/swarmkit.extension.v1.Blobs/FetchBlob",
      request: "FetchBlobRequest",
      response: "BlobData",
      clientStreaming: false,
      serverStreaming: true,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-worker","swarm-manager"],
        insecure: false,
      },
    },
  },
  CA: {
    GetRootCACertificate: {
      path: "/docker.swarmkit.v1.CA/GetRootCACertificate",
      request: "GetRootCACertificateRequest",
      response: "GetRootCACertificateResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: [],
        insecure: true,
      },
    },
    GetUnlockKey: {
      path: "/docker.swarmkit.v1.CA/GetUnlockKey",
      request: "GetUnlockKeyRequest",
      response: "GetUnlockKeyResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
  },
  ContainerNames: {
    ReportContainerNames: {
      path: "/swarmkit.extension.v1.ContainerNames/ReportContainerNames",
      request: "ReportContainerNamesRequest",
      response: "ReportContainerNamesResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-worker","swarm-manager"],
        insecure: false,
      },
    },
  },
  Containers: {
    AttachContainer: {
      path: "/swarmkit.extension.v1.Containers/AttachContainer",
      request: "AttachContainerRequest",
      response: "AttachContainerResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
  },
  Control: {
    GetNode: {
      path: "/docker.swarmkit.v1.Control/GetNode",
      request: "GetNodeRequest",
      response: "GetNodeResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
    ListNodes: {
      path: "/docker.swarmkit.v1.Control/ListNodes",
      request: "ListNodesRequest",
      response: "ListNodesResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
    UpdateNode: {
      path: "/docker.swarmkit.v1.Control/UpdateNode",
      request: "UpdateNodeRequest",
      response: "UpdateNodeResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
    RemoveNode: {
      path: "/docker.swarmkit.v1.Control/RemoveNode",
      request: "RemoveNodeRequest",
      response: "RemoveNodeResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
    GetTask: {
      path: "/docker.swarmkit.v1.Control/GetTask",
      request: "GetTaskRequest",
      response: "GetTaskResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
    ListTasks: {
      path: "/docker.swarmkit.v1.Control/ListTasks",
      request: "ListTasksRequest",
      response: "ListTasksResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
    RemoveTask: {
      path: "/docker.swarmkit.v1.Control/RemoveTask",
      request: "RemoveTaskRequest",
      response: "RemoveTaskResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
    GetService: {
      path: "/docker.swarmkit.v1.Control/GetService",
      request: "GetServiceRequest",
      response: "GetServiceResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
    ListServices: {
      path: "/docker.swarmkit.v1.Control/ListServices",
      request: "ListServicesRequest",
      response: "ListServicesResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
    CreateService: {
      path: "/docker.swarmkit.v1.Control/CreateService",
      request: "CreateServiceRequest",
      response: "CreateServiceResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
    UpdateService: {
      path: "/docker.swarmkit.v1.Control/UpdateService",
      request: "UpdateServiceRequest",
      response: "UpdateServiceResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
    RemoveService: {
      path: "/docker.swarmkit.v1.Control/RemoveService",
      request: "RemoveServiceRequest",
      response: "RemoveServiceResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
    ListServiceStatuses: {
      path: "/docker.swarmkit.v1.Control/ListServiceStatuses",
      request: "ListServiceStatusesRequest",
      response: "ListServiceStatusesResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
    GetNetwork: {
      path: "/docker.swarmkit.v1.Control/GetNetwork",
      request: "GetNetworkRequest",
      response: "GetNetworkResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
    ListNetworks: {
      path: "/docker.swarmkit.v1.Control/ListNetworks",
      request: "ListNetworksRequest",
      response: "ListNetworksResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
    CreateNetwork: {
      path: "/docker.swarmkit.v1.Control/CreateNetwork",
      request: "CreateNetworkRequest",
      response: "CreateNetworkResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
    RemoveNetwork: {
      path: "/docker.swarmkit.v1.Control/RemoveNetwork",
      request: "RemoveNetworkRequest",
      response: "RemoveNetworkResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
    GetCluster: {
      path: "/docker.swarmkit.v1.Control/GetCluster",
      request: "GetClusterRequest",
      response: "GetClusterResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
    ListClusters: {
      path: "/docker.swarmkit.v1.Control/ListClusters",
      request: "ListClustersRequest",
      response: "ListClustersResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
    UpdateCluster: {
      path: "/docker.swarmkit.v1.Control/UpdateCluster",
      request: "UpdateClusterRequest",
      response: "UpdateClusterResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
    GetSecret: {
      path: "/docker.swarmkit.v1.Control/GetSecret",
      request: "GetSecretRequest",
      response: "GetSecretResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
    UpdateSecret: {
      path: "/docker.swarmkit.v1.Control/UpdateSecret",
      request: "UpdateSecretRequest",
      response: "UpdateSecretResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
    ListSecrets: {
      path: "/docker.swarmkit.v1.Control/ListSecrets",
      request: "ListSecretsRequest",
      response: "ListSecretsResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
    CreateSecret: {
      path: "/docker.swarmkit.v1.Control/CreateSecret",
      request: "CreateSecretRequest",
      response: "CreateSecretResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
    RemoveSecret: {
      path: "/docker.swarmkit.v1.Control/RemoveSecret",
      request: "RemoveSecretRequest",
      response: "RemoveSecretResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
    GetConfig: {
      path: "/docker.swarmkit.v1.Control/GetConfig",
      request: "GetConfigRequest",
      response: "GetConfigResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
    UpdateConfig: {
      path: "/docker.swarmkit.v1.Control/UpdateConfig",
      request: "UpdateConfigRequest",
      response: "UpdateConfigResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
    ListConfigs: {
      path: "/docker.swarmkit.v1.Control/ListConfigs",
      request: "ListConfigsRequest",
      response: "ListConfigsResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
    CreateConfig: {
      path: "/docker.swarmkit.v1.Control/CreateConfig",
      request: "CreateConfigRequest",
      response: "CreateConfigResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
    RemoveConfig: {
      path: "/docker.swarmkit.v1.Control/RemoveConfig",
      request: "RemoveConfigRequest",
      response: "RemoveConfigResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
    GetExtension: {
      path: "/docker.swarmkit.v1.Control/GetExtension",
      request: "GetExtensionRequest",
      response: "GetExtensionResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
    CreateExtension: {
      path: "/docker.swarmkit.v1.Control/CreateExtension",
      request: "CreateExtensionRequest",
      response: "CreateExtensionResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
    RemoveExtension: {
      path: "/docker.swarmkit.v1.Control/RemoveExtension",
      request: "RemoveExtensionRequest",
      response: "RemoveExtensionResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
    GetResource: {
      path: "/docker.swarmkit.v1.Control/GetResource",
      request: "GetResourceRequest",
      response: "GetResourceResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
    UpdateResource: {
      path: "/docker.swarmkit.v1.Control/UpdateResource",
      request: "UpdateResourceRequest",
      response: "UpdateResourceResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
    ListResources: {
      path: "/docker.swarmkit.v1.Control/ListResources",
      request: "ListResourcesRequest",
      response: "ListResourcesResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
    CreateResource: {
      path: "/docker.swarmkit.v1.Control/CreateResource",
      request: "CreateResourceRequest",
      response: "CreateResourceResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
    RemoveResource: {
      path: "/docker.swarmkit.v1.Control/RemoveResource",
      request: "RemoveResourceRequest",
      response: "RemoveResourceResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
    CreateVolume: {
      path: "/docker.swarmkit.v1.Control/CreateVolume",
      request: "CreateVolumeRequest",
      response: "CreateVolumeResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
    GetVolume: {
      path: "/docker.swarmkit.v1.Control/GetVolume",
      request: "GetVolumeRequest",
      response: "GetVolumeResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
    UpdateVolume: {
      path: "/docker.swarmkit.v1.Control/UpdateVolume",
      request: "UpdateVolumeRequest",
      response: "UpdateVolumeResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
    ListVolumes: {
      path: "/docker.swarmkit.v1.Control/ListVolumes",
      request: "ListVolumesRequest",
      response: "ListVolumesResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
    RemoveVolume: {
      path: "/docker.swarmkit.v1.Control/RemoveVolume",
      request: "RemoveVolumeRequest",
      response: "RemoveVolumeResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
  },
  Deployments: {
    ApplyChanges: {
      path: "/swarmkit.extension.v1.Deployments/ApplyChanges",
      request: "ApplyChangesRequest",
      response: "ApplyChangesResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
    AnnounceChanges: {
      path: "/swarmkit.extension.v1.Deployments/AnnounceChanges",
      request: "AnnounceChangesRequest",
      response: "AnnounceChangesResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
    GetStackState: {
      path: "/swarmkit.extension.v1.Deployments/GetStackState",
      request: "GetStackStateRequest",
      response: "GetStackStateResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
  },
  Discovery: {
    ListManagers: {
      path: "/swarmkit.extension.v1.Discovery/ListManagers",
      request: "ListManagersRequest",
      response: "ListManagersResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
    ListRootCertificates: {
      path: "/swarmkit.extension.v1.Discovery/ListRootCertificates",
      request: "ListRootCertificatesRequest",
      response: "ListRootCertificatesResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
  },
  Dispatcher: {
    Session: {
      path: "/docker.swarmkit.v1.Dispatcher/Session",
      request: "SessionRequest",
      response: "SessionMessage",
      clientStreaming: false,
      serverStreaming: true,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-worker","swarm-manager"],
        insecure: false,
      },
    },
    Heartbeat: {
      path: "/docker.swarmkit.v1.Dispatcher/Heartbeat",
      request: "HeartbeatRequest",
      response: "HeartbeatResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-worker","swarm-manager"],
        insecure: false,
      },
    },
    UpdateTaskStatus: {
      path: "/docker.swarmkit.v1.Dispatcher/UpdateTaskStatus",
      request: "UpdateTaskStatusRequest",
      response: "UpdateTaskStatusResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-worker","swarm-manager"],
        insecure: false,
      },
    },
    UpdateVolumeStatus: {
      path: "/docker.swarmkit.v1.Dispatcher/UpdateVolumeStatus",
      request: "UpdateVolumeStatusRequest",
      response: "UpdateVolumeStatusResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-worker","swarm-manager"],
        insecure: false,
      },
    },
    Tasks: {
      path: "/docker.swarmkit.v1.Dispatcher/Tasks",
      request: "TasksRequest",
      response: "TasksMessage",
      clientStreaming: false,
      serverStreaming: true,
      isDeprecated: true,
      authorization: {
        roles: ["swarm-worker","swarm-manager"],
        insecure: false,
      },
    },
    Assignments: {
      path: "/docker.swarmkit.v1.Dispatcher/Assignments",
      request: "AssignmentsRequest",
      response: "AssignmentsMessage",
      clientStreaming: false,
      serverStreaming: true,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-worker","swarm-manager"],
        insecure: false,
      },
    },
  },
  Drains: {
    ReportDrained: {
      path: "/swarmkit.extension.v1.Drains/ReportDrained",
      request: "ReportDrainedRequest",
      response: "ReportDrainedResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-worker","swarm-manager"],
        insecure: false,
      },
    },
    AwaitDrained: {
      path: "/swarmkit.extension.v1.Drains/AwaitDrained",
      request: "AwaitDrainedRequest",
      response: "AwaitDrainedResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-worker","swarm-manager"],
        insecure: false,
      },
    },
  },
  DryRun: {
    CheckChanges: {
      path: "/swarmkit.extension.v1.DryRun/CheckChanges",
      request: "CheckChangesRequest",
      response: "CheckChangesResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
  },
  Endpoints: {
    FollowEndpoints: {
      path: "/swarmkit.extension.v1.Endpoints/FollowEndpoints",
      request: "FollowEndpointsRequest",
      response: "EndpointsMessage",
      clientStreaming: false,
      serverStreaming: true,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-worker","swarm-manager"],
        insecure: false,
      },
    },
  },
  EngineExchanges: {
    ListenExchanges: {
      path: "/swarmkit.extension.v1.EngineExchanges/ListenExchanges",
      request: "ListenExchangesRequest",
      response: "ExchangeNotice",
      clientStreaming: false,
      serverStreaming: true,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-worker","swarm-manager"],
        insecure: false,
      },
    },
    AnswerExchange: {
      path: "/swarmkit.extension.v1.EngineExchanges/AnswerExchange",
      request: "EngineAnswer",
      response: "EngineRequest",
      clientStreaming: true,
      serverStreaming: true,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-worker","swarm-manager"],
        insecure: false,
      },
    },
  },
  EngineRelay: {
    RequestExchange: {
      path: "/swarmkit.extension.v1.EngineRelay/RequestExchange",
      request: "EngineRequest",
      response: "EngineAnswer",
      clientStreaming: true,
      serverStreaming: true,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
  },
  Engines: {
    CallEngine: {
      path: "/swarmkit.extension.v1.Engines/CallEngine",
      request: "EngineRequest",
      response: "EngineAnswer",
      clientStreaming: true,
      serverStreaming: true,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
  },
  Events: {
    ListEvents: {
      path: "/swarmkit.extension.v1.Events/ListEvents",
      request: "ListEventsRequest",
      response: "ListEventsResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
  },
  ExpiringTokens: {
    CreateJoinToken: {
      path: "/swarmkit.extension.v1.ExpiringTokens/CreateJoinToken",
      request: "CreateJoinTokenRequest",
      response: "CreateJoinTokenResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
    ListJoinTokens: {
      path: "/swarmkit.extension.v1.ExpiringTokens/ListJoinTokens",
      request: "ListJoinTokensRequest",
      response: "ListJoinTokensResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
    RevokeJoinToken: {
      path: "/swarmkit.extension.v1.ExpiringTokens/RevokeJoinToken",
      request: "RevokeJoinTokenRequest",
      response: "RevokeJoinTokenResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
  },
  Fencing: {
    RenewLeases: {
      path: "/swarmkit.extension.v1.Fencing/RenewLeases",
      request: "RenewLeasesRequest",
      response: "RenewLeasesResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-worker","swarm-manager"],
        insecure: false,
      },
    },
  },
  Gateway: {
    GetGateway: {
      path: "/swarmkit.extension.v1.Gateway/GetGateway",
      request: "GetGatewayRequest",
      response: "GetGatewayResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
    ConfigureAcme: {
      path: "/swarmkit.extension.v1.Gateway/ConfigureAcme",
      request: "ConfigureAcmeRequest",
      response: "ConfigureAcmeResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
    ConfigureAcmeDns: {
      path: "/swarmkit.extension.v1.Gateway/ConfigureAcmeDns",
      request: "ConfigureAcmeDnsRequest",
      response: "ConfigureAcmeDnsResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
    AddCertificate: {
      path: "/swarmkit.extension.v1.Gateway/AddCertificate",
      request: "AddCertificateRequest",
      response: "AddCertificateResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
    RemoveCertificate: {
      path: "/swarmkit.extension.v1.Gateway/RemoveCertificate",
      request: "RemoveCertificateRequest",
      response: "RemoveCertificateResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
    RenewCertificate: {
      path: "/swarmkit.extension.v1.Gateway/RenewCertificate",
      request: "RenewCertificateRequest",
      response: "RenewCertificateResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
  },
  GatewayNodes: {
    FollowGateway: {
      path: "/swarmkit.extension.v1.GatewayNodes/FollowGateway",
      request: "FollowGatewayRequest",
      response: "GatewayMessage",
      clientStreaming: false,
      serverStreaming: true,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-worker","swarm-manager"],
        insecure: false,
      },
    },
  },
  Health: {
    Check: {
      path: "/docker.swarmkit.v1.Health/Check",
      request: "HealthCheckRequest",
      response: "HealthCheckResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
  },
  ImageChecks: {
    CheckImages: {
      path: "/swarmkit.extension.v1.ImageChecks/CheckImages",
      request: "CheckImagesRequest",
      response: "CheckImagesResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
  },
  Images: {
    ResolveImage: {
      path: "/swarmkit.extension.v1.Images/ResolveImage",
      request: "ResolveImageRequest",
      response: "ResolveImageResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
  },
  Leftovers: {
    JudgeLeftovers: {
      path: "/swarmkit.extension.v1.Leftovers/JudgeLeftovers",
      request: "JudgeLeftoversRequest",
      response: "JudgeLeftoversResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-worker","swarm-manager"],
        insecure: false,
      },
    },
    JudgeImages: {
      path: "/swarmkit.extension.v1.Leftovers/JudgeImages",
      request: "JudgeImagesRequest",
      response: "JudgeImagesResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-worker","swarm-manager"],
        insecure: false,
      },
    },
  },
  Lists: {
    CountTasks: {
      path: "/swarmkit.extension.v1.Lists/CountTasks",
      request: "CountTasksRequest",
      response: "CountTasksResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
    ListServicesInPages: {
      path: "/swarmkit.extension.v1.Lists/ListServicesInPages",
      request: "ListServicesInPagesRequest",
      response: "ServicePage",
      clientStreaming: false,
      serverStreaming: true,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
    ListTasksInPages: {
      path: "/swarmkit.extension.v1.Lists/ListTasksInPages",
      request: "ListTasksInPagesRequest",
      response: "TaskPage",
      clientStreaming: false,
      serverStreaming: true,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
  },
  LocalData: {
    MoveTask: {
      path: "/swarmkit.extension.v1.LocalData/MoveTask",
      request: "MoveTaskRequest",
      response: "LocalDataResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
    CancelMove: {
      path: "/swarmkit.extension.v1.LocalData/CancelMove",
      request: "CancelMoveRequest",
      response: "LocalDataResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
    ClearMoves: {
      path: "/swarmkit.extension.v1.LocalData/ClearMoves",
      request: "ClearMovesRequest",
      response: "LocalDataResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
    ChooseCopy: {
      path: "/swarmkit.extension.v1.LocalData/ChooseCopy",
      request: "ChooseCopyRequest",
      response: "LocalDataResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
    LeaseCopy: {
      path: "/swarmkit.extension.v1.LocalData/LeaseCopy",
      request: "LeaseCopyRequest",
      response: "LocalDataResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
    RenewCopyLease: {
      path: "/swarmkit.extension.v1.LocalData/RenewCopyLease",
      request: "RenewCopyLeaseRequest",
      response: "LocalDataResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
    ReleaseCopy: {
      path: "/swarmkit.extension.v1.LocalData/ReleaseCopy",
      request: "ReleaseCopyRequest",
      response: "LocalDataResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
  },
  LocalNode: {
    LeaveSwarm: {
      path: "/swarmkit.extension.v1.LocalNode/LeaveSwarm",
      request: "LeaveSwarmRequest",
      response: "LeaveSwarmResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
  },
  LogBroker: {
    ListenSubscriptions: {
      path: "/docker.swarmkit.v1.LogBroker/ListenSubscriptions",
      request: "ListenSubscriptionsRequest",
      response: "SubscriptionMessage",
      clientStreaming: false,
      serverStreaming: true,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-worker","swarm-manager"],
        insecure: false,
      },
    },
    PublishLogs: {
      path: "/docker.swarmkit.v1.LogBroker/PublishLogs",
      request: "PublishLogsMessage",
      response: "PublishLogsResponse",
      clientStreaming: true,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-worker","swarm-manager"],
        insecure: false,
      },
    },
  },
  LogSearch: {
    SearchLogs: {
      path: "/swarmkit.extension.v1.LogSearch/SearchLogs",
      request: "SearchLogsRequest",
      response: "SearchLogsResponse",
      clientStreaming: false,
      serverStreaming: true,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
  },
  Logs: {
    SubscribeLogs: {
      path: "/docker.swarmkit.v1.Logs/SubscribeLogs",
      request: "SubscribeLogsRequest",
      response: "SubscribeLogsMessage",
      clientStreaming: false,
      serverStreaming: true,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
  },
  NodeCA: {
    IssueNodeCertificate: {
      path: "/docker.swarmkit.v1.NodeCA/IssueNodeCertificate",
      request: "IssueNodeCertificateRequest",
      response: "IssueNodeCertificateResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: [],
        insecure: true,
      },
    },
    NodeCertificateStatus: {
      path: "/docker.swarmkit.v1.NodeCA/NodeCertificateStatus",
      request: "NodeCertificateStatusRequest",
      response: "NodeCertificateStatusResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: [],
        insecure: true,
      },
    },
  },
  NodeGroups: {
    CreateNodeGroup: {
      path: "/swarmkit.extension.v1.NodeGroups/CreateNodeGroup",
      request: "CreateNodeGroupRequest",
      response: "CreateNodeGroupResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
    ScaleNodeGroup: {
      path: "/swarmkit.extension.v1.NodeGroups/ScaleNodeGroup",
      request: "ScaleNodeGroupRequest",
      response: "ScaleNodeGroupResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
    ListNodeGroups: {
      path: "/swarmkit.extension.v1.NodeGroups/ListNodeGroups",
      request: "ListNodeGroupsRequest",
      response: "ListNodeGroupsResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
    RemoveNodeGroup: {
      path: "/swarmkit.extension.v1.NodeGroups/RemoveNodeGroup",
      request: "RemoveNodeGroupRequest",
      response: "RemoveNodeGroupResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
  },
  Notifications: {
    AddReceiver: {
      path: "/swarmkit.extension.v1.Notifications/AddReceiver",
      request: "AddReceiverRequest",
      response: "AddReceiverResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
    ListReceivers: {
      path: "/swarmkit.extension.v1.Notifications/ListReceivers",
      request: "ListReceiversRequest",
      response: "ListReceiversResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
    RemoveReceiver: {
      path: "/swarmkit.extension.v1.Notifications/RemoveReceiver",
      request: "RemoveReceiverRequest",
      response: "RemoveReceiverResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
    TestReceiver: {
      path: "/swarmkit.extension.v1.Notifications/TestReceiver",
      request: "TestReceiverRequest",
      response: "TestReceiverResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
  },
  OneOffs: {
    RunOneOff: {
      path: "/swarmkit.extension.v1.OneOffs/RunOneOff",
      request: "RunOneOffRequest",
      response: "OneOffResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
    DebugTask: {
      path: "/swarmkit.extension.v1.OneOffs/DebugTask",
      request: "DebugTaskRequest",
      response: "OneOffResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
    RenewOneOff: {
      path: "/swarmkit.extension.v1.OneOffs/RenewOneOff",
      request: "OneOffRequest",
      response: "OneOffResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
    EndOneOff: {
      path: "/swarmkit.extension.v1.OneOffs/EndOneOff",
      request: "OneOffRequest",
      response: "OneOffResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
  },
  Placements: {
    Rebalance: {
      path: "/swarmkit.extension.v1.Placements/Rebalance",
      request: "RebalanceRequest",
      response: "RebalanceResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
    PlanChanges: {
      path: "/swarmkit.extension.v1.Placements/PlanChanges",
      request: "PlanChangesRequest",
      response: "PlanChangesResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
  },
  Problems: {
    ListProblems: {
      path: "/swarmkit.extension.v1.Problems/ListProblems",
      request: "ListProblemsRequest",
      response: "ListProblemsResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
  },
  Projects: {
    GetProject: {
      path: "/swarmkit.extension.v1.Projects/GetProject",
      request: "GetProjectRequest",
      response: "GetProjectResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
    RevealProject: {
      path: "/swarmkit.extension.v1.Projects/RevealProject",
      request: "RevealProjectRequest",
      response: "RevealProjectResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
    CheckVariables: {
      path: "/swarmkit.extension.v1.Projects/CheckVariables",
      request: "CheckVariablesRequest",
      response: "CheckVariablesResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
    UpdateVariables: {
      path: "/swarmkit.extension.v1.Projects/UpdateVariables",
      request: "UpdateVariablesRequest",
      response: "UpdateVariablesResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
    SaveProjectFiles: {
      path: "/swarmkit.extension.v1.Projects/SaveProjectFiles",
      request: "SaveProjectFilesRequest",
      response: "SaveProjectFilesResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
  },
  PushedImages: {
    CommitImage: {
      path: "/swarmkit.extension.v1.PushedImages/CommitImage",
      request: "CommitImageRequest",
      response: "CommitImageResponse",
      clientStreaming: false,
      serverStreaming: true,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
    RemoveImage: {
      path: "/swarmkit.extension.v1.PushedImages/RemoveImage",
      request: "RemoveImageRequest",
      response: "RemoveImageResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
  },
  Raft: {
    ProcessRaftMessage: {
      path: "/docker.swarmkit.v1.Raft/ProcessRaftMessage",
      request: "ProcessRaftMessageRequest",
      response: "ProcessRaftMessageResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
    StreamRaftMessage: {
      path: "/docker.swarmkit.v1.Raft/StreamRaftMessage",
      request: "StreamRaftMessageRequest",
      response: "StreamRaftMessageResponse",
      clientStreaming: true,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
    ResolveAddress: {
      path: "/docker.swarmkit.v1.Raft/ResolveAddress",
      request: "ResolveAddressRequest",
      response: "ResolveAddressResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
  },
  RaftLink: {
    Link: {
      path: "/swarmkit.extension.v1.RaftLink/Link",
      request: "RaftLinkRequest",
      response: "RaftLinkResponse",
      clientStreaming: true,
      serverStreaming: true,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
  },
  RaftMembership: {
    Join: {
      path: "/docker.swarmkit.v1.RaftMembership/Join",
      request: "JoinRequest",
      response: "JoinResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
    Leave: {
      path: "/docker.swarmkit.v1.RaftMembership/Leave",
      request: "LeaveRequest",
      response: "LeaveResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
  },
  Releases: {
    PauseUpdate: {
      path: "/swarmkit.extension.v1.Releases/PauseUpdate",
      request: "PauseUpdateRequest",
      response: "ReleaseResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
    ResumeUpdate: {
      path: "/swarmkit.extension.v1.Releases/ResumeUpdate",
      request: "ResumeUpdateRequest",
      response: "ReleaseResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
    PromoteUpdate: {
      path: "/swarmkit.extension.v1.Releases/PromoteUpdate",
      request: "PromoteUpdateRequest",
      response: "ReleaseResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
    RestoreService: {
      path: "/swarmkit.extension.v1.Releases/RestoreService",
      request: "RestoreServiceRequest",
      response: "ReleaseResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
    StageService: {
      path: "/swarmkit.extension.v1.Releases/StageService",
      request: "StageServiceRequest",
      response: "ReleaseResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
    RunJob: {
      path: "/swarmkit.extension.v1.Releases/RunJob",
      request: "RunJobRequest",
      response: "ReleaseResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
    MaskOutput: {
      path: "/swarmkit.extension.v1.Releases/MaskOutput",
      request: "MaskOutputRequest",
      response: "MaskOutputResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
  },
  ResourceAllocator: {
    AttachNetwork: {
      path: "/docker.swarmkit.v1.ResourceAllocator/AttachNetwork",
      request: "AttachNetworkRequest",
      response: "AttachNetworkResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-worker","swarm-manager"],
        insecure: false,
      },
    },
    DetachNetwork: {
      path: "/docker.swarmkit.v1.ResourceAllocator/DetachNetwork",
      request: "DetachNetworkRequest",
      response: "DetachNetworkResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-worker","swarm-manager"],
        insecure: false,
      },
    },
  },
  Usage: {
    GetUsage: {
      path: "/swarmkit.extension.v1.Usage/GetUsage",
      request: "GetUsageRequest",
      response: "GetUsageResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
  },
  Users: {
    AddUser: {
      path: "/swarmkit.extension.v1.Users/AddUser",
      request: "AddUserRequest",
      response: "UserResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
    UpdateUser: {
      path: "/swarmkit.extension.v1.Users/UpdateUser",
      request: "UpdateUserRequest",
      response: "UserResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
    AddUserKey: {
      path: "/swarmkit.extension.v1.Users/AddUserKey",
      request: "AddUserKeyRequest",
      response: "UserResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
    ListUsers: {
      path: "/swarmkit.extension.v1.Users/ListUsers",
      request: "ListUsersRequest",
      response: "ListUsersResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
    RevokeUser: {
      path: "/swarmkit.extension.v1.Users/RevokeUser",
      request: "RevokeUserRequest",
      response: "RevokeUserResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
    PlanOffboarding: {
      path: "/swarmkit.extension.v1.Users/PlanOffboarding",
      request: "OffboardingRequest",
      response: "Offboarding",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
    OffboardUser: {
      path: "/swarmkit.extension.v1.Users/OffboardUser",
      request: "OffboardingRequest",
      response: "Offboarding",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
    WhoAmI: {
      path: "/swarmkit.extension.v1.Users/WhoAmI",
      request: "WhoAmIRequest",
      response: "UserResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
    AddLoginRule: {
      path: "/swarmkit.extension.v1.Users/AddLoginRule",
      request: "AddLoginRuleRequest",
      response: "LoginRuleResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
    UpdateLoginRule: {
      path: "/swarmkit.extension.v1.Users/UpdateLoginRule",
      request: "UpdateLoginRuleRequest",
      response: "LoginRuleResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
    ListLoginRules: {
      path: "/swarmkit.extension.v1.Users/ListLoginRules",
      request: "ListLoginRulesRequest",
      response: "ListLoginRulesResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
    RemoveLoginRule: {
      path: "/swarmkit.extension.v1.Users/RemoveLoginRule",
      request: "RemoveLoginRuleRequest",
      response: "RemoveLoginRuleResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
    CreateLoginLink: {
      path: "/swarmkit.extension.v1.Users/CreateLoginLink",
      request: "CreateLoginLinkRequest",
      response: "CreateLoginLinkResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
    Login: {
      path: "/swarmkit.extension.v1.Users/Login",
      request: "LoginRequest",
      response: "LoginResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
    Logout: {
      path: "/swarmkit.extension.v1.Users/Logout",
      request: "LogoutRequest",
      response: "LogoutResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
  },
  VolumeCopies: {
    ReportCopies: {
      path: "/swarmkit.extension.v1.VolumeCopies/ReportCopies",
      request: "ReportCopiesRequest",
      response: "ReportCopiesResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-worker","swarm-manager"],
        insecure: false,
      },
    },
    AnnounceShutdown: {
      path: "/swarmkit.extension.v1.VolumeCopies/AnnounceShutdown",
      request: "AnnounceShutdownRequest",
      response: "AnnounceShutdownResponse",
      clientStreaming: false,
      serverStreaming: false,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-worker","swarm-manager"],
        insecure: false,
      },
    },
  },
  Watch: {
    Watch: {
      path: "/docker.swarmkit.v1.Watch/Watch",
      request: "WatchRequest",
      response: "WatchMessage",
      clientStreaming: false,
      serverStreaming: true,
      isDeprecated: false,
      authorization: {
        roles: ["swarm-manager"],
        insecure: false,
      },
    },
  },
};
