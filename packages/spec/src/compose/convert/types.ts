// A Compose project as a stack: the specs of its services and of the objects that they use.
import type {
  ConfigSpec,
  DeepPartial,
  NetworkSpec,
  SecretSpec,
  ServiceSpec,
  VolumeSpec,
} from "@swarmkit/proto/types";
import type { ComposeProject } from "../load/project.ts";
import type { ComposeService } from "../model/service.ts";
import type { Place } from "../source/place.ts";
import type { Problems } from "../source/problems.ts";

export interface Stack {
  readonly name: string;
  readonly networks: readonly StackNetwork[];
  readonly secrets: readonly StackData<SecretSpec>[];
  readonly configs: readonly StackData<ConfigSpec>[];
  /** Cluster volumes, provided by a CSI plugin. Nodes create all other volumes locally. */
  readonly volumes: readonly DeepPartial<VolumeSpec>[];
  /** Every declared volume, whether cluster or local. */
  readonly declaredVolumes: readonly StackVolume[];
  readonly services: readonly StackService[];
}

export interface StackVolume {
  readonly key: string;
  readonly name: string;
  readonly isExternal: boolean;
  readonly place: Place | undefined;
}

export interface StackNetwork {
  /** The key in the Compose file. */
  readonly key: string;
  /** The name in the swarm. */
  readonly name: string;
  /** Undefined for an external network. */
  readonly spec: DeepPartial<NetworkSpec> | undefined;
  readonly place: Place | undefined;
}

/** A secret or config. The caller reads its data, because this package does no I/O. */
export interface StackData<Spec> {
  readonly key: string;
  readonly name: string;
  /** Whether the file sets the name explicitly. Such a name stays the same when the data changes. */
  readonly isNamed: boolean;
  readonly spec: DeepPartial<Spec> | undefined;
  readonly source: DataSource;
  readonly place: Place | undefined;
}

export type DataSource =
  | { readonly kind: "file"; readonly path: string }
  | { readonly kind: "text"; readonly text: string }
  /** The data comes from a driver, or already exists in the swarm. */
  | { readonly kind: "elsewhere" };

export interface StackService {
  readonly key: string;
  readonly name: string;
  /** Refers to networks, secrets and configs by name; their IDs are not resolved yet. */
  readonly spec: DeepPartial<ServiceSpec>;
  /** Keyed by service name. */
  readonly dependencies: ReadonlyMap<string, StackDependency>;
  /** The path of the seccomp profile, if `security_opt` sets one. */
  readonly seccompPath: string | undefined;
  /** Whether other services wait for this one to complete. */
  readonly isAwaited: boolean;
  /** Whether the tag is resolved on every deploy, regardless of the user's image resolution option. */
  readonly isAlwaysPulled: boolean;
  /** The source paths of the service's bind mounts. */
  readonly bindSources: readonly BindSource[];
  readonly place: Place | undefined;
  /** The position of each key in the file, such as `ports` and `deploy.placement`. */
  readonly keyPlaces: ReadonlyMap<string, Place>;
}

export interface BindSource {
  /** The absolute path. */
  readonly path: string;
  /** The path as written in the file, possibly relative. */
  readonly written: string;
  readonly place: Place | undefined;
}

export interface StackDependency {
  readonly condition: "started" | "healthy" | "completed";
  readonly isRequired: boolean;
  /** Whether the service's tasks are replaced when the dependency is updated. */
  readonly restarts: boolean;
}

/** The input for converting one service. */
export interface ServiceInput {
  readonly key: string;
  readonly service: ComposeService;
  /** Whether other services wait for this one to complete. */
  readonly isJob: boolean;
  readonly project: ComposeProject;
  /** The base directory for the project's relative paths. */
  readonly folder: string;
  readonly problems: Problems;
}
