import type {
  ApplyChangesRequest,
  Driver,
  PlannedChange,
  RootCA,
  ServiceSpec,
  UpdateClusterRequest,
  Version,
} from "@swarmkit/proto/types";
import type { HeldPort, MovedRoute, PathAnswer } from "@swarmkit/spec/admission";
import type { IdSource } from "../lib/ids.ts";
import type { Outcome, Refusal } from "../lib/outcome.ts";
import type { Millis } from "../lib/time.ts";
import type { ClusterMember } from "../model/cluster-member.ts";
import type { Principal } from "../model/principal.ts";
import type { FoundSignatures } from "./image-signatures.ts";
import type { CheckRoot } from "./root-change.ts";

export type { ClusterMember };

/** Returns `length` cryptographically secure random bytes. */
export type RandomBytes = (length: number) => Uint8Array;

/** The dependencies of the Control API other than the store. */
export interface ControlContext {
  readonly now: Millis;
  readonly principal?: Principal;
  readonly ids: IdSource;
  readonly randomBytes: RandomBytes;
  readonly members: readonly ClusterMember[];
  /** Returns the expiry time of a PEM certificate, or undefined if it cannot be parsed. */
  readonly findCertificateExpiry: (certificatePem: Uint8Array) => Millis | undefined;
  readonly checkRoot: CheckRoot;
  /** The result of carrying out this update's root CA plan. Undefined if there was nothing to do. */
  readonly preparedRoot?: Outcome<RootCA> | undefined;
  /** The error from checking a new secret's driver. Undefined if the driver is usable or the secret has none. */
  readonly driverRefusal?: Refusal | undefined;
  /** The signatures of a service's image. Undefined if none were required. */
  readonly signatures?: Outcome<FoundSignatures> | undefined;
  /** The digests of the pushed images whose data no manager has. Only a rollback has them. */
  readonly missingImages?: readonly string[] | undefined;
  /** The nodes that have not answered when asked whether their unused mounts are still empty. */
  readonly silentNodeIds?: readonly string[] | undefined;
  /** What the nodes have at the paths that services gain. */
  readonly pathAnswers?: readonly PathAnswer[] | undefined;
  /** The new host ports that containers outside the swarm hold. */
  readonly heldPorts?: readonly HeldPort[] | undefined;
  /** The routes whose new ports the running tasks refuse. */
  readonly closedRoutes?: readonly MovedRoute[] | undefined;
  /** What was prepared for each change of a transaction. */
  readonly steps?: readonly Prepared[] | undefined;
  /**
   * The service's version before a transaction that may update it twice. The transaction's own version cannot become a
   * spec version, because the next update would get the same one.
   */
  readonly specVersion?: Version | undefined;
  /** The cause in the history of a service that the leader updates by itself. */
  readonly cause?: string;
}

export function isByDeployer({ principal }: Pick<ControlContext, "principal">): boolean {
  return principal?.kind === "user" && principal.role !== "admin";
}

/** The context of one request. */
export interface RequestContext extends ControlContext {
  readonly principal: Principal;
  /** The node as which the caller acts. Empty for a user. */
  readonly nodeId: string;
}

/** Work that must be done before a request's transaction, because it is too slow to run inside one. */
export type Need =
  /** Check that the driver of a new secret is usable. */
  | { readonly kind: "driver"; readonly driver: Driver }
  /** Fetch and verify the signatures of a service's image, if the swarm requires them. */
  | { readonly kind: "signatures"; readonly spec: ServiceSpec; readonly serviceId: string }
  /** The same, and find out what the admission rules must know beyond the store. */
  | { readonly kind: "change"; readonly change: Partial<PlannedChange> }
  /** Do what each change of a transaction needs. */
  | { readonly kind: "steps"; readonly request: ApplyChangesRequest }
  /** Carry out the plan for the swarm's root CA. */
  | { readonly kind: "root"; readonly request: UpdateClusterRequest };

/** The result of the work described by a `Need`. */
export type Prepared = Pick<
  ControlContext,
  | "preparedRoot"
  | "driverRefusal"
  | "signatures"
  | "missingImages"
  | "closedRoutes"
  | "heldPorts"
  | "pathAnswers"
  | "silentNodeIds"
  | "steps"
>;
