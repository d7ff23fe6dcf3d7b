import { isDeepStrictEqual } from "node:util";
import { getCodec } from "@swarmkit/proto";
import type {
  AcceptancePolicy,
  Cluster,
  ClusterSpec,
  Driver,
  Duration,
} from "@swarmkit/proto/types";
import { nameRisk } from "@swarmkit/spec/admission";
import { canKeepVolumes } from "@swarmkit/spec/data-model";
import { floatingIpPolicy } from "@swarmkit/spec/floating-ip";
import {
  clusterPolicies,
  defaultStickyVolumesPolicy,
  defaultsPolicy,
  readPolicy,
} from "@swarmkit/spec/policies";
import { CliError, usageError } from "../../base/errors.ts";
import { parseChoice } from "../../base/parse/choice.ts";
import { countFlag, durationFlag, textFlag } from "../../cli/flags/flag-records.ts";
import { keyValueFlag } from "../../cli/flags/key-value-flag.ts";
import { readPolicyFiles } from "../../cli/flags/policy-files.ts";
import { applyPolicyFlags, policyFlags } from "../../cli/flags/policy-flags.ts";
import { readSwarm } from "../../client/load-state.ts";
import { describeOverride, describeSwitch, type NodeAnswers } from "../../format/defaults.ts";
import { nodeName, serviceName } from "../../format/names.ts";
import { formatManagerLock } from "../../format/unlock-key.ts";
import { changeCluster } from "../../operations/change-cluster.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import {
  type AnyCommand,
  defineCommand,
  type FlagRecords,
  type FlagValues,
} from "../../operations/command/define-command.ts";
import { findCluster } from "../../operations/find-object.ts";
import { sampleImageVolumes } from "../../operations/local-data/check-image-volumes.ts";
import { toTarget } from "../../operations/local-data/discarded-volumes.ts";
import { confirmRisks, type Risk, showRisks } from "../../operations/risks.ts";
import { type AuthorityFlags, authorityFlags, readAuthorityFlags } from "./authority-flags.ts";
import { awaitFloatingIp } from "./await-floating-ip.ts";
import { writeJoinToken } from "./join-token.ts";

interface SpecFlags {
  readonly autoAccept: "worker" | "none";
  readonly autolock: boolean;
  readonly certExpiry: Duration;
  readonly dispatcherHeartbeat: Duration;
  readonly maxSnapshots: number;
  readonly logDriver: string;
  readonly logEntriesForSlowFollowers: number;
  readonly logOpt: Readonly<Record<string, string>>;
  readonly snapshotInterval: number;
  readonly taskHistoryLimit: number;
}

interface Flags extends SpecFlags, AuthorityFlags {
  readonly rotateJoinToken: "worker" | "manager";
  readonly rotateUnlockKey: boolean;
  readonly dryRun: boolean;
}

const specFlags: FlagRecords<SpecFlags> = {
  autoAccept: {
    kind: "value",
    placeholder: "role",
    summary: "set to worker to let any host join as a worker without a token, or none to disable",
    choices: ["worker", "none"],
    parse: parseChoice({ worker: "worker", none: "none" }),
  },
  autolock: { kind: "switch", summary: "require an unlock key to restart a manager" },
  certExpiry: {
    ...durationFlag("validity period of node certificates (minimum 1h)"),
    otherNames: ["certexpiry"],
  },
  dispatcherHeartbeat: {
    ...durationFlag("interval between node heartbeats"),
    otherNames: ["heartbeatperiod"],
  },
  maxSnapshots: {
    ...countFlag("number of old Raft snapshots to keep"),
    otherNames: ["keepOldSnapshots"],
  },
  logDriver: textFlag("driver", "default log driver for services that do not set one"),
  logEntriesForSlowFollowers: countFlag(
    "number of log entries to keep after a snapshot, for slow followers",
  ),
  logOpt: keyValueFlag("options of the default log driver; replaces all existing options"),
  snapshotInterval: countFlag("number of log entries between Raft snapshots (0 = no snapshots)"),
  taskHistoryLimit: {
    ...countFlag("number of tasks to keep per replica, including the current one"),
    otherNames: ["taskhistory"],
  },
};

export const clusterUpdate: AnyCommand = defineCommand<Flags>({
  summary: "Update the swarm's settings",
  examples: [
    ["See what safe defaults would change", "swarmctl cluster update --defaults safe --dry-run"],
  ],
  moreArguments: [{ name: "cluster", completes: "cluster" }],
  flags: {
    ...specFlags,
    ...policyFlags(clusterPolicies),
    ...authorityFlags,
    rotateJoinToken: {
      kind: "value",
      placeholder: "role",
      summary: "rotate the worker or manager join token",
      choices: ["worker", "manager"],
      parse: parseChoice({ worker: "worker", manager: "manager" }),
    },
    rotateUnlockKey: { kind: "switch", summary: "rotate the managers' unlock key" },
    dryRun: { kind: "switch", summary: "show what --defaults would change, and change nothing" },
  },
  async run(context, { more: [wanted], flags }) {
    const cluster = await findCluster(context, wanted);
    const values = await readPolicyFiles(context, clusterPolicies, flags);
    const setsDefaults = values[defaultsPolicy.flag] !== undefined;
    if (flags.dryRun === true && !setsDefaults)
      throw usageError(
        "--dry-run cannot be used",
        "it applies only to --defaults",
        "add that flag",
      );
    const changeCa = await readAuthorityFlags(flags, context);
    const change = (old: ClusterSpec): ClusterSpec => {
      const changed = applyPolicyFlags(applyFlags(old, flags), clusterPolicies, values);
      return { ...changed, caConfig: changeCa(changed.caConfig) };
    };
    const spec = change(cluster.spec);
    const rotation = {
      workerJoinToken: flags.rotateJoinToken === "worker",
      managerJoinToken: flags.rotateJoinToken === "manager",
      managerUnlockKey: flags.rotateUnlockKey === true,
    };
    const { autoLockManagers } = spec.encryptionConfig;
    const isRotation = Object.values(rotation).includes(true);
    const setsAddress = values[floatingIpPolicy.flag] !== undefined;
    if (setsDefaults || values[defaultStickyVolumesPolicy.flag] !== undefined)
      context.tell(describeOverride(spec));
    const defaults = readPolicy(defaultsPolicy, spec);
    if (!isRotation && !setsAddress && isSame(spec, cluster.spec)) {
      if (!setsDefaults) throw noChanges(cluster);
      return context.tell(`The swarm already has --defaults ${defaults}\n`);
    }
    const isToSafe = defaults === "safe" && readPolicy(defaultsPolicy, cluster.spec) !== "safe";
    const answers = isToSafe ? await askForVolumes(context) : undefined;
    const effects = await readSwarm(context.client, (it) =>
      describeSwitch(it, cluster, defaults, answers),
    );
    if (flags.dryRun === true) {
      showRisks(context, answers?.risks ?? []);
      return context.write(effects);
    }
    await confirmRisks(context, answers?.risks ?? []);
    const updated = await changeCluster(context, cluster, { change, rotation });
    context.tell(effects);
    context.write(`${updated.id}\n`);
    const { rotateJoinToken: role } = flags;
    if (role !== undefined) await writeJoinToken(context, updated, role);
    const isLocking = autoLockManagers && !cluster.spec.encryptionConfig.autoLockManagers;
    if (isLocking || rotation.managerUnlockKey) {
      const { unlockKey } = await context.client.call("GetUnlockKey", {});
      context.write(formatManagerLock(unlockKey));
    }
    if (setsAddress) await awaitFloatingIp(context, cluster, updated);
  },
});

/** Until its node has reported an image's VOLUME, a replica would fail over without it. */
async function askForVolumes(
  context: CommandContext,
): Promise<NodeAnswers & { readonly risks: readonly Risk[] }> {
  const { services } = await context.client.call("ListServices", {});
  const { unasked, volumes } = await sampleImageVolumes(context, services.map(serviceName));
  const { nodes } = await context.client.call("ListNodes", {});
  const silent = nodes.filter(canKeepVolumes).flatMap((node) => {
    const tasks = unasked.filter(({ nodeId, slot }) => nodeId === node.id && slot > 0);
    return tasks.map(({ serviceAnnotations: { name } }) => ({
      reason: `node ${nodeName(node)} did not answer, so ${name} may fail over without the files in a VOLUME, if its image has one`,
      remedy: "try again when that node is back",
      risk: nameRisk("drop", name, "/"),
    }));
  });
  return {
    risks: [...new Map(silent.map((it) => [it.risk, it])).values()],
    volumes: volumes.map((it) => ({ serviceId: it.task.serviceId, target: toTarget(it) })),
    isComplete: unasked.length === 0,
  };
}

function applyFlags(spec: ClusterSpec, flags: FlagValues<Flags>): ClusterSpec {
  const { caConfig, dispatcher, encryptionConfig, orchestration, raft, taskDefaults } = spec;
  return {
    ...spec,
    acceptancePolicy: applyAutoAccept(spec.acceptancePolicy, flags.autoAccept),
    caConfig: { ...caConfig, nodeCertExpiry: flags.certExpiry ?? caConfig.nodeCertExpiry },
    dispatcher: {
      ...dispatcher,
      heartbeatPeriod: flags.dispatcherHeartbeat ?? dispatcher.heartbeatPeriod,
    },
    encryptionConfig: {
      ...encryptionConfig,
      autoLockManagers: flags.autolock ?? encryptionConfig.autoLockManagers,
    },
    orchestration: {
      ...orchestration,
      taskHistoryRetentionLimit: flags.taskHistoryLimit ?? orchestration.taskHistoryRetentionLimit,
    },
    raft: {
      ...raft,
      snapshotInterval: flags.snapshotInterval ?? raft.snapshotInterval,
      keepOldSnapshots: flags.maxSnapshots ?? raft.keepOldSnapshots,
      logEntriesForSlowFollowers:
        flags.logEntriesForSlowFollowers ?? raft.logEntriesForSlowFollowers,
    },
    taskDefaults: { ...taskDefaults, logDriver: applyLogFlags(taskDefaults.logDriver, flags) },
  };
}

/** Uses the acceptance policy field, which dates from before SwarmKit had join tokens. */
function applyAutoAccept(
  policy: AcceptancePolicy,
  choice: "worker" | "none" | undefined,
): AcceptancePolicy {
  if (choice === undefined) return policy;
  return { policies: choice === "none" ? [] : [{ role: "WORKER", autoaccept: true }] };
}

function applyLogFlags(driver: Driver | undefined, flags: FlagValues<Flags>): Driver | undefined {
  const { logDriver: name, logOpt: options } = flags;
  if (name !== undefined) return { name, options: options ?? {} };
  if (options === undefined) return driver;
  if (driver === undefined) {
    const why = "the swarm has no default log driver";
    throw usageError("--log-opt cannot be used", why, "set one with --log-driver");
  }
  return { ...driver, options };
}

function isSame(left: ClusterSpec, right: ClusterSpec): boolean {
  const codec = getCodec("ClusterSpec");
  return isDeepStrictEqual(codec.create(left), codec.create(right));
}

function noChanges({ spec }: Cluster): CliError {
  return new CliError("failed", {
    what: "no changes detected",
    why: `cluster ${spec.annotations.name} already has these settings`,
    remedy: "run 'swarmctl cluster inspect default' to see the current settings",
  });
}
