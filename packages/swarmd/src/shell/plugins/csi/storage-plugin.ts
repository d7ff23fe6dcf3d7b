/** A controller plugin manages volumes for the swarm. A node plugin mounts them on its node. */
export type StorageRole = "controller" | "node";

/** A directory's path as seen by the plugin and by the host. They differ if the plugin has its own root file system. */
export interface PluginDir {
  readonly ofPlugin: string;
  readonly ofHost: string;
}

/** A Container Storage Interface (CSI) plugin on this host. */
export interface StoragePlugin {
  /** The driver name that volumes refer to. */
  readonly name: string;
  readonly roles: readonly StorageRole[];
  readonly socketPath: string;
  /** The directory in which volumes are staged. */
  readonly staging: PluginDir;
  /** The directory in which volumes are published for tasks. */
  readonly publishing: PluginDir;
}
