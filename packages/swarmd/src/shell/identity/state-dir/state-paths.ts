import { join } from "node:path";

/** The layout of the state directory. It matches SwarmKit's, so either implementation can use the same directory. */
export interface StatePaths {
  readonly root: string;
  /** A JSON array of the known managers. */
  readonly stateFile: string;
  readonly certificates: string;
  readonly rootCertificate: string;
  readonly nodeCertificate: string;
  /** The private key, with the data encryption key in its headers. */
  readonly nodeKey: string;
  /** The join request, including the private key, of a node that is waiting to be accepted. */
  readonly joinRequest: string;
  /** The key of an unfinished join with a token. */
  readonly joinKey: string;
  readonly raft: string;
  readonly wal: string;
  readonly snapshots: string;
  /** The agent's state. */
  readonly worker: string;
  /** A manager's audit logs, in one directory for each swarm. They outlive the node's role and membership. */
  readonly audit: string;
  /** The default directory for scheduled backups. */
  readonly backups: string;
  /** A manager's blobs of pushed images. */
  readonly blobs: string;
  /** restic's cache, and pushed images while they are being restored. */
  readonly restic: string;
}

/** The paths below `root`. */
export function statePaths(root: string): StatePaths {
  const certificates = join(root, "certificates");
  const raft = join(root, "raft");
  return {
    root,
    stateFile: join(root, "state.json"),
    certificates,
    rootCertificate: join(certificates, "swarm-root-ca.crt"),
    nodeCertificate: join(certificates, "swarm-node.crt"),
    nodeKey: join(certificates, "swarm-node.key"),
    joinKey: join(certificates, "join-key.json"),
    joinRequest: join(certificates, "join-request.json"),
    raft,
    wal: join(raft, "wal-v3-encrypted"),
    snapshots: join(raft, "snap-v3-encrypted"),
    worker: join(root, "worker"),
    audit: join(root, "audit"),
    backups: join(root, "backups"),
    blobs: join(root, "blobs"),
    restic: join(root, "restic"),
  };
}
