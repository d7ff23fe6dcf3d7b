// The vocabulary of access rules: what a request does, and to what.
import type { MessageName } from "@swarmkit/proto/types";

export type Verb =
  /** Reads data from which secrets can be removed. */
  | "read"
  /** Reads data that is secret or cannot be redacted, or that would confirm a guessed secret. */
  | "reveal"
  | "create"
  | "update"
  | "delete"
  /** Sends arbitrary requests to a node's engine, including those that run commands. */
  | "exec"
  /** Tells the caller about itself and the managers, or continues its own session. Every valid key may do this. */
  | "identify"
  /** Exchanges a token for a key. It is the only verb that an unknown key may use. */
  | "login"
  /** Takes part in the swarm as a node. No user may do this, because the handlers trust the caller's node ID. */
  | "participate";

export type ResourceType =
  | "audit"
  | "backup"
  | "cluster"
  | "config"
  | "container"
  /** A node's Docker Engine as a whole. */
  | "engine"
  | "event"
  | "gateway"
  | "image"
  | "join-token"
  | "log"
  | "network"
  | "node"
  | "node-group"
  /** A stack's stored files and variables. */
  | "project"
  /** A receiver of notifications. */
  | "receiver"
  /** The store's `Resource` objects, and the extensions that define their kinds. */
  | "record"
  | "registry"
  | "secret"
  | "service"
  | "task"
  | "unlock-key"
  | "usage"
  /** Users, their keys and login rules. */
  | "user"
  | "volume";

export interface Action {
  readonly verb: Verb;
  readonly resource: ResourceType;
  /** Names the request in a refusal. */
  readonly name: string;
  /** The message that an RPC returns. Undefined for an HTTP request, whose handler applies the redaction. */
  readonly response?: MessageName;
  /** The method and path pattern of a Docker API route, such as `GET /services/{id}`. */
  readonly route?: string;
}
