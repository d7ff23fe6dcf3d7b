// What a project is in a swarm: specs of its services and of all that they use.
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
  /** Those that a storage plug-in provides; all others are made by the nodes. */
  readonly volumes: readonly DeepPartial<VolumeSpec>[];
  /** Every volume that the files declare, of either kind. */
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
  /** In the files. */
  readonly key: string;
  /** In the swarm. */
  readonly name: string;
  /** Undefined for one that exists, and that nobody here describes. */
  readonly spec: DeepPartial<NetworkSpec> | undefined;
  readonly place: Place | undefined;
}

/** A secret or config. Its data is read by whoever can read files. */
export interface StackData<Spec> {
  readonly key: string;
  readonly name: string;
  /** The files give the name: it stays, whatever the data. */
  readonly isNamed: boolean;
  readonly spec: DeepPartial<Spec> | undefined;
  readonly source: DataSource;
  readonly place: Place | undefined;
}

export type DataSource =
  | { readonly kind: "file"; readonly path: string }
  | { readonly kind: "text"; readonly text: string }
  /** A driver has it, or the swarm. */
  | { readonly kind: "elsewhere" };

export interface StackService {
  readonly key: string;
  readonly name: string;
  /** Networks, secrets and configs are named in it, and have no ids yet. */
  readonly spec: DeepPartial<ServiceSpec>;
  /** By the names of other services. */
  readonly dependencies: ReadonlyMap<string, StackDependency>;
  /** A file with rules for system calls, as its privileges ask for. */
  readonly seccompPath: string | undefined;
  /** Others wait until it has done its work. */
  readonly isAwaited: boolean;
  /** The tag is looked up at each deploy, whatever the user says of images. */
  readonly isAlwaysPulled: boolean;
  /** Folders and files of the node that its containers see. */
  readonly bindSources: readonly BindSource[];
  readonly place: Place | undefined;
  /** Where its keys are, such as `ports` and `deploy.placement`. */
  readonly keyPlaces: ReadonlyMap<string, Place>;
}

export interface BindSource {
  /** Absolute. */
  readonly path: string;
  /** As the file has it: relative to it, or not. */
  readonly written: string;
  readonly place: Place | undefined;
}

export interface StackDependency {
  readonly condition: "started" | "healthy" | "completed";
  readonly isRequired: boolean;
  /** Its tasks are replaced when the other service is changed. */
  readonly restarts: boolean;
}

/** A service that is to be converted. */
export interface ServiceInput {
  readonly key: string;
  readonly service: ComposeService;
  /** Others wait until it has done its work. */
  readonly isJob: boolean;
  readonly project: ComposeProject;
  /** Where relative paths of the project begin. */
  readonly folder: string;
  readonly problems: Problems;
}
