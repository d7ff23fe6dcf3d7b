// The features that managers need not share, because whoever uses one checks the node first and can do without it. A
// feature whose absence on a leader does harm belongs in feature-table.ts. The manual is generated from these rows.
import type { NodeFeature, Permission } from "../policies/node-features.ts";

export interface NodeFeatureRow {
  /** The first release that reports the feature. */
  readonly since: string;
  /** What happens while a node lacks the feature. */
  readonly fallback: string;
}

/** The values of the `features` engine label, other than the leader features. */
export const negotiatedFeatureTable: Readonly<Record<string, NodeFeatureRow>> = {
  usage: { since: "0.3.0", fallback: "it reports no usage" },
  "log-search": { since: "0.4.0", fallback: "its logs are neither rotated nor archived" },
  admission: { since: "0.5.0", fallback: "while it leads, only swarmctl checks changes" },
  deployments: {
    since: "0.5.0",
    fallback: "while it is a manager, a service and its replacement change in separate requests",
  },
  "backup-trees": {
    since: "0.5.0",
    fallback: "while it is a manager, large volumes are saved as archives",
  },
  "repeatable-activation": {
    since: "0.6.0",
    fallback: "a new leader loads the data of an interrupted restore again",
  },
};

/** The features that have an engine label of their own. A permission is the owner's choice in every release. */
export const nodeFeatureTable: Readonly<Record<Exclude<NodeFeature, Permission>, NodeFeatureRow>> =
  {
    "container-options": {
      since: "0.3.0",
      fallback: "it gets no tasks with container options that Docker's swarm mode lacks",
    },
    gateway: { since: "0.3.0", fallback: "it runs no proxy" },
    "pushed-images": { since: "0.3.0", fallback: "it runs no pushed images" },
    "config-networks": {
      since: "0.4.0",
      fallback: "a task fails if its config-only network or IPAM driver is missing",
    },
    "one-offs": { since: "0.4.0", fallback: "it runs no one-off or debug tasks" },
    pods: { since: "0.4.0", fallback: "it gets no tasks with sidecars or lifecycle hooks" },
    readiness: { since: "0.4.0", fallback: "it gets no tasks that set --health-action" },
    "volume-markers": {
      since: "0.4.0",
      fallback:
        "the swarm knows only the volumes that its tasks have written to, and detects no outdated copy after a restore",
    },
    fencing: { since: "0.5.0", fallback: "it gets no fenced tasks" },
    "host-paths": {
      since: "0.5.0",
      fallback:
        "backups omit its directories, and an empty directory is accepted in place of one that had files",
    },
    "pull-ahead": { since: "0.6.0", fallback: "it pulls an image only when it gets the task" },
  };
