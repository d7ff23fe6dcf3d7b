// A Compose project as a stack: the specs of its services and of the objects that they use.

import type {
  ConfigSpec,
  DeepPartial,
  NetworkSpec,
  SecretSpec,
  ServiceSpec,
  VolumeSpec,
} from "@swarmkit/proto/types";
import type { MemberRole } from "../../pods/members.ts";
import type { UpdateSetting } from "../../releases/update-rules.ts";
import type { LoadedProject } from "../load/project.ts";
import type { ComposeProject } from "../model/file.ts";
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
  /** Set if the user has selected only these of the services in the files. */
  readonly isPartial?: boolean;
}

export interface StackVolume {
  readonly key: string;
  readonly name: string;
  readonly isExternal: boolean;
  /** With `o: bind`, the device as written in the file. */
  readonly writtenDevice?: string | undefined;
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
  /** Whether the ports are in host mode only because the service uses the node's bridge network. */
  readonly impliesHostPorts?: boolean | undefined;
  /** The update settings that the files leave to the swarm, although `spec` may have a value for them. */
  readonly unstated?: readonly UpdateSetting[] | undefined;
  /** Whether the tag is resolved on every deploy, regardless of the user's image resolution option. */
  readonly isAlwaysPulled: boolean;
  /** The tag is also resolved if the service has not been updated for this long. Infinity if there is no such period. */
  readonly refreshAfterMs: number;
  /** Set if the deployment builds the image. */
  readonly build?: StackBuild | undefined;
  /** The source paths of the service's bind mounts. */
  readonly bindSources: readonly BindSource[];
  /** Whether the files ask for the read-only bind mounts of relative paths to be uploaded. */
  readonly uploadsBinds?: boolean | undefined;
  readonly place: Place | undefined;
  /** The position of each key in the file, such as `ports` and `deploy.placement`. */
  readonly keyPlaces: ReadonlyMap<string, Place>;
  /** For a pod: its containers and steps, the main one first. `spec` covers all of them, the other fields only the first. */
  readonly parts?: readonly StackPart[];
}

export interface StackPart {
  readonly role: MemberRole;
  readonly service: StackService;
}

export interface StackBuild {
  /** The name of the result on this machine. */
  readonly image: string;
  /** Its name in the swarm. `image` may be a registry's, which a build must not hide from later deployments. */
  readonly pushedName: string;
  /** The arguments of `docker build`, without the platform. */
  readonly words: readonly string[];
  readonly paths: BuildPaths;
  /** Equal for builds from one context and Dockerfile, whatever their targets and arguments. */
  readonly source: string;
  /** For standard input: an inline Dockerfile. */
  readonly input: string;
  /** Environment variables with the values of build secrets. */
  readonly variables: Readonly<Record<string, string>>;
  /** Undefined to build for the nodes. */
  readonly platform: string | undefined;
  /** The keys of the services whose images the build uses. */
  readonly needs: readonly string[];
}

/** What Docker opens on this machine for a build. */
export interface BuildPaths {
  /** The main context comes first, if it is local. */
  readonly contexts: readonly string[];
  readonly dockerfile?: string | undefined;
  /** Secrets, SSH keys and caches. */
  readonly files: readonly string[];
}

export interface BindSource {
  /** The absolute path. */
  readonly path: string;
  /** The path as written in the file, possibly relative. */
  readonly written: string;
  readonly target: string;
  readonly isReadOnly: boolean;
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
  /** Whether to build the image even if the service names one. */
  readonly buildsAll: boolean;
  readonly lookupAt: LoadedProject["lookupAt"];
  readonly problems: Problems;
}
