// Every rule about the validity or the safety of a change. Run `pnpm generate` to update the manual's list.

import type { NetworkSpec, Node, Service, UserGrant } from "@swarmkit/proto/types";
import {
  findExpiringCredentials,
  findLostCredentials,
  findRevertedPasswords,
} from "./credential-rules.ts";
import {
  findDroppedBackups,
  findUnfinishedRestore,
  findUnsavedVolumes,
  findUnusableBackups,
} from "./data/backup-rules.ts";
import { compareData, findStagedWriters } from "./data/compare-data.ts";
import { findLeftByDrain, findLeftByRemoval, findWaitingMembers } from "./data/drain-rules.ts";
import { findFailedHandovers } from "./data/handovers.ts";
import {
  findOutdatedDirectory,
  findSwappedDirectories,
  findWritersAtOldHome,
} from "./data/home-rules.ts";
import { findVolumesOfRuns } from "./data/lost-anonymous.ts";
import { findHalfSharedVolumes } from "./data/member-rules.ts";
import { findLaterImages } from "./data/restored-specs.ts";
import { findDroppedByPlan, findLeftByPlan, type PlannedService } from "./data/task-rules.ts";
import {
  findDoubledSidecars,
  findRenamedService,
  findSplitVolumes,
  findUnprotectedVolumes,
} from "./data/volume-rules.ts";
import { findOutdatedByStack, findOutdatedFiles } from "./file-rules.ts";
import { findUnsavedAutoUpdate, findUnusableAutoUpdate } from "./image-rules.ts";
import { findPathsBelowLoans } from "./loan-rules.ts";
import type {
  Objections,
  Proposal,
  ProposedNode,
  ProposedService,
  ProposedVariable,
} from "./proposal.ts";
import {
  findDowngrade,
  findEarlyRelease,
  findLostDependencies,
  findLostImage,
  findLostPeers,
  findPartialRelease,
  findRemovalBeforeHook,
  findUnreleasedRevision,
  findWaitingUpdate,
} from "./release-rules.ts";
import {
  findBypassedRestrictions,
  findLiftedByRemoval,
  findLiftedRestrictions,
  findLostAuthenticators,
  findMissingAuthenticators,
} from "./restriction-rules.ts";
import { findClosedRoutes } from "./route-ports.ts";
import {
  findForeignRoutes,
  findOpenedRoutes,
  findProxiesLeft,
  findStaleProxies,
} from "./route-rules.ts";
import {
  findIgnoredCount,
  findInvalidNode,
  findInvalidService,
  findLimitedFencing,
  findLimitedManager,
  findRiskyNetwork,
  findUnsupportedNode,
  findUnsupportedService,
} from "./setting-rules.ts";
import { findWanderingSocket } from "./socket-rules.ts";
import {
  findClearedEnvironment,
  findClearedVariable,
  findRevertedSecrets,
  findRevertedVariable,
} from "./stale-rules.ts";
import { findIgnoredLabels } from "./traefik-rules.ts";

/** What a rule can ask to be given. */
export interface RuleInputs {
  readonly service: ProposedService;
  readonly removedService: Service;
  readonly node: ProposedNode;
  readonly removedNode: Node;
  readonly network: NetworkSpec;
  readonly grant: UserGrant;
  readonly variable: ProposedVariable;
  /** The name of a stack, in the dry run of its deployment or rollback. */
  readonly stack: string;
  /** One service's part of a plan. */
  readonly tasks: PlannedService;
}

type Checks = {
  readonly [Kind in keyof RuleInputs]?: (input: RuleInputs[Kind], proposal: Proposal) => Objections;
};

export interface AdmissionRule extends Checks {
  readonly summary: string;
  /**
   * `unless-accepted` refuses a client that states its intent without accepting the code. Any other client has no way to
   * accept it, and gets a warning. `unless-reviewed` refuses every client, but not the steps of what a dry run has judged.
   * `risks` refuses every client for each risk that it has not accepted by name, and otherwise warns. Without this
   * property, the rule only warns.
   */
  readonly refuses?: "always" | "unless-reviewed" | "unless-accepted" | "risks";
  /** `stack deploy --lenient` accepts the finding. */
  readonly isLenient?: true;
  /** The UIs ask for a stronger confirmation. */
  readonly losesData?: true;
  /** The key of a Compose service at which to report a finding. */
  readonly key?: string;
}

/** The rules that always refuse come first, and end the review. */
export const admissionRules: Readonly<Record<string, AdmissionRule>> = {
  "invalid-setting": {
    summary: "A setting is malformed, or conflicts with another",
    refuses: "always",
    service: findInvalidService,
    node: findInvalidNode,
  },
  "unsupported-feature": {
    summary: "A manager would ignore a protection if it became the leader",
    refuses: "always",
    service: findUnsupportedService,
    node: findUnsupportedNode,
  },
  "unusable-auto-update": {
    summary: "A service asks for automatic updates that would never happen",
    refuses: "always",
    key: "image",
    service: findUnusableAutoUpdate,
  },
  "unfinished-restore": {
    summary: "A service is removed while a restore has replaced only a part of its data",
    refuses: "always",
    removedService: findUnfinishedRestore,
  },
  "path-below-loan": {
    summary: "A service would use a path below a writable directory that is lent to a stack",
    refuses: "always",
    key: "volumes",
    service: findPathsBelowLoans,
  },
  "swapped-directory": {
    summary:
      "A service would write to another checkout, or to a former home, instead of its stack's home",
    refuses: "unless-reviewed",
    key: "volumes",
    service: findSwappedDirectories,
  },
  "outdated-directory": {
    summary: "A service would return to a copy of a project's directory that its data has left",
    refuses: "unless-reviewed",
    isLenient: true,
    key: "volumes",
    service: findOutdatedDirectory,
  },
  "manual-scaling": {
    summary: "The replica count of an autoscaled service is set by hand",
    refuses: "unless-accepted",
    service: findIgnoredCount,
  },
  "staged-service": {
    summary: "A service is released ahead of its stack's deployment",
    refuses: "unless-accepted",
    service: findEarlyRelease,
  },
  "partial-release": {
    summary: "Canaries are promoted although another part of the deployment was rolled back",
    refuses: "unless-accepted",
    service: findPartialRelease,
  },
  "lost-image": {
    summary: "A rollback needs a pushed image that the swarm no longer has",
    refuses: "unless-accepted",
    service: findLostImage,
  },
  "unreleased-revision": {
    summary: "A rollback skips the hook or the canaries that a revision never passed",
    refuses: "unless-accepted",
    service: findUnreleasedRevision,
  },
  "removed-before-hook": {
    summary: "A service is recreated before its pre-deploy hook has run",
    refuses: "unless-accepted",
    isLenient: true,
    service: findRemovalBeforeHook,
  },
  "lost-dependency": {
    summary: "A held version can no longer reach a service that it depends on",
    refuses: "unless-accepted",
    isLenient: true,
    service: findLostDependencies,
  },
  "opened-route": {
    summary: "A restricted route is served without its restriction while it moves",
    refuses: "unless-accepted",
    isLenient: true,
    stack: findOpenedRoutes,
  },
  "closed-route": {
    summary: "With safe updates, a route gets a port on which its running tasks do not listen",
    refuses: "unless-reviewed",
    service: findClosedRoutes,
  },
  "failed-handover": {
    summary: "A container that joins or leaves a pod would not find its data, or would run twice",
    refuses: "unless-accepted",
    stack: findFailedHandovers,
  },
  "renamed-service": {
    summary:
      "A renamed service would run beside the old one, which is fenced or writes to the same volume",
    refuses: "unless-accepted",
    key: "volumes",
    service: findRenamedService,
  },
  "second-writer": {
    summary: "Another replica or service writes to the same data",
    refuses: "risks",
    key: "volumes",
    service: (...input) => [
      ...compareData("second-writer")(...input),
      ...findDoubledSidecars(...input),
    ],
    stack: (...input) => [...findStagedWriters(...input), ...findWritersAtOldHome(...input)],
  },
  "shared-directory": {
    summary: "Two stacks write to one project's directory",
    refuses: "risks",
    key: "volumes",
    service: compareData("shared-directory"),
  },
  "member-volume": {
    summary: "A service mounts a volume of which each member of a cluster has its own",
    refuses: "unless-accepted",
    isLenient: true,
    key: "volumes",
    service: findHalfSharedVolumes,
  },
  "split-volume": {
    summary: "Services that share a local volume may run on different nodes",
    key: "volumes",
    service: findSplitVolumes,
  },
  "arbitrary-engine": {
    summary: "A replicated service mounts the engine's socket, and can run on several nodes",
    key: "volumes",
    service: findWanderingSocket,
  },
  "unprotected-volume": {
    summary: "A task could start on another node without its local volume",
    key: "volumes",
    service: (...input) => [...findUnprotectedVolumes(...input), ...findVolumesOfRuns(...input)],
  },
  "dropped-volume": {
    summary: "New tasks lack a volume that the old ones have",
    losesData: true,
    refuses: "risks",
    key: "volumes",
    service: compareData("dropped-volume"),
    tasks: findDroppedByPlan,
  },
  "dropped-directory": {
    summary: "New tasks lack a host directory that the old ones write to",
    losesData: true,
    refuses: "risks",
    key: "volumes",
    service: compareData("dropped-directory"),
  },
  "data-left-behind": {
    summary: "Local data stays on a node that its tasks leave",
    losesData: true,
    node: findLeftByDrain,
    removedNode: findLeftByRemoval,
    tasks: findLeftByPlan,
  },
  "member-waits": {
    summary: "A drain stops a member of a cluster, because every other host already has one",
    node: findWaitingMembers,
  },
  "empty-start": {
    summary:
      "A service starts with an empty volume whose data is in a backup, has disappeared or may belong to a renamed service, or has a mount whose template can change its source",
    refuses: "risks",
    key: "volumes",
    service: compareData("empty-start"),
  },
  "downgraded-data": {
    summary:
      "A rollback, or a change after a snapshot's restore, gives data to an earlier image than the one that has run on it",
    refuses: "risks",
    service: (change, proposal) =>
      [findDowngrade(change, proposal) ?? [], findLaterImages(change, proposal)].flat(),
  },
  "reverted-value": {
    summary: "A deployment brings back a secret or a variable that was replaced",
    refuses: "risks",
    key: "secrets",
    service: findRevertedSecrets,
    variable: findRevertedVariable,
  },
  "reverted-password": {
    summary: "A rollback returns to a password that the database may no longer accept",
    refuses: "risks",
    service: findRevertedPasswords,
  },
  "cleared-variable": {
    summary: "A deployment empties a variable that is set",
    refuses: "risks",
    key: "environment",
    service: findClearedEnvironment,
    variable: findClearedVariable,
  },
  "update-waits": {
    summary: "A dry run finds that an update would wait, because too many replicas are down",
    service: findWaitingUpdate,
  },
  "unusable-backup": {
    summary: "Backups are scheduled, but will not run or cannot be restored",
    service: findUnusableBackups,
  },
  "dropped-backup": {
    summary: "A service or a volume is no longer backed up",
    service: findDroppedBackups,
    removedService: findUnsavedVolumes,
  },
  "unsaved-auto-update": {
    summary: "A service with data is updated automatically, and has no backup schedule",
    key: "image",
    service: findUnsavedAutoUpdate,
  },
  "expiring-credentials": {
    summary: "Registry credentials expire soon, after which nodes cannot pull the image",
    key: "image",
    service: findExpiringCredentials,
  },
  "lost-credentials": {
    summary: "A rollback recreates a service without its registry credentials",
    service: findLostCredentials,
  },
  "outdated-data": {
    summary: "A service keeps an earlier version of a secret or config from outside its stack",
    service: findOutdatedFiles,
    stack: findOutdatedByStack,
  },
  "lost-peer": {
    summary: "A held version no longer shares a network with another service",
    service: findLostPeers,
  },
  "lifted-restriction": {
    summary: "A route loses its allow, auth or forward-auth",
    service: findLiftedRestrictions,
    removedService: findLiftedByRemoval,
  },
  "bypassed-restriction": {
    summary: "A route with strip-path lacks the restriction of another route to its port",
    service: findBypassedRestrictions,
  },
  "missing-authenticator": {
    summary: "A route would admit nobody, because its forward-auth names no usable route",
    stack: findMissingAuthenticators,
    removedService: findLostAuthenticators,
  },
  "stale-proxy": {
    summary: "A proxy on a node that is down may still serve the earlier routes",
    service: findStaleProxies,
    removedService: findProxiesLeft,
  },
  "ignored-labels": {
    summary: "A service has Traefik's labels, which no Traefik reads",
    key: "labels",
    service: findIgnoredLabels,
  },
  "limited-fencing": {
    summary: "A service with --stop-after cannot fail over, or has an unfenced task on a lost node",
    service: findLimitedFencing,
  },
  "limited-manager": {
    summary: "A promoted node lacks a feature that is in use",
    node: findLimitedManager,
  },
  "risky-network": {
    summary: "A network is valid, but its addresses are likely to conflict",
    network: findRiskyNetwork,
  },
  "foreign-route": {
    summary: "A route grant covers a host that another stack uses",
    grant: findForeignRoutes,
  },
};
