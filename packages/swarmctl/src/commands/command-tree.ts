// The tree of all commands. A command's module is loaded only if its name appears on the command line.
import type { AnyCommand } from "../operations/command/define-command.ts";

export interface Verb {
  readonly name: string;
  readonly aliases: readonly string[];
  readonly load: () => Promise<AnyCommand>;
}

export interface Noun {
  readonly name: string;
  readonly aliases: readonly string[];
  readonly summary: string;
  readonly verbs: readonly Verb[];
  /** Nested command groups, such as `cluster snapshot`. */
  readonly nouns?: readonly Noun[];
}

export const nouns: readonly Noun[] = [
  {
    name: "backup",
    aliases: [],
    summary: "Back up and restore data, images and the swarm",
    verbs: [
      verb("check", async () => (await import("./backup/check.ts")).backupCheck),
      verb("disable", async () => (await import("./backup/disable.ts")).backupDisable),
      verb("enable", async () => (await import("./backup/enable.ts")).backupEnable),
      verb("kit", async () => (await import("./backup/kit.ts")).backupKit),
      verb("ls", async () => (await import("./backup/ls.ts")).backupLs, "list"),
      verb("pin", async () => (await import("./backup/pin.ts")).backupPin),
      verb("recover", async () => (await import("./backup/recover.ts")).backupRecover),
      verb("repair", async () => (await import("./backup/repair.ts")).backupRepair),
      verb("restore", async () => (await import("./backup/restore.ts")).backupRestore),
      verb("rm", async () => (await import("./backup/rm.ts")).backupRm, "remove"),
      verb("run", async () => (await import("./backup/run.ts")).backupRun),
      verb("status", async () => (await import("./backup/status.ts")).backupStatus),
      verb("take-over", async () => (await import("./backup/take-over.ts")).backupTakeOver),
      verb("unpin", async () => (await import("./backup/pin.ts")).backupUnpin),
      verb("verify", async () => (await import("./backup/verify.ts")).backupVerify),
    ],
  },
  {
    name: "cluster",
    aliases: ["swarm"],
    summary: "Manage the swarm",
    verbs: [
      verb("ca", async () => (await import("./cluster/ca.ts")).clusterCa),
      verb("init", async () => (await import("./cluster/init.ts")).clusterInit),
      verb("inspect", async () => (await import("./cluster/inspect.ts")).clusterInspect),
      verb("join", async () => (await import("./cluster/join.ts")).clusterJoin),
      verb("join-token", async () => (await import("./cluster/join-token.ts")).clusterJoinToken),
      verb("leave", async () => (await import("./cluster/leave.ts")).clusterLeave),
      verb("ls", async () => (await import("./cluster/ls.ts")).clusterLs, "list"),
      verb("unlock", async () => (await import("./cluster/unlock.ts")).clusterUnlock),
      verb("unlock-key", async () => (await import("./cluster/unlock-key.ts")).clusterUnlockKey),
      verb("update", async () => (await import("./cluster/update.ts")).clusterUpdate),
    ],
    nouns: [
      {
        name: "snapshot",
        aliases: [],
        summary: "Back up the swarm",
        verbs: [
          verb(
            "save",
            async () => (await import("./cluster/snapshot/save.ts")).clusterSnapshotSave,
          ),
        ],
      },
      {
        name: "token",
        aliases: [],
        summary: "Manage expiring join tokens",
        verbs: [
          verb("ls", async () => (await import("./cluster/token-ls.ts")).clusterTokenLs, "list"),
          verb(
            "revoke",
            async () => (await import("./cluster/token-revoke.ts")).clusterTokenRevoke,
          ),
        ],
      },
    ],
  },
  {
    name: "config",
    aliases: [],
    summary: "Manage configs",
    verbs: [
      verb("create", async () => (await import("./config/create.ts")).configCreate),
      verb("inspect", async () => (await import("./config/inspect.ts")).configInspect),
      verb("ls", async () => (await import("./config/ls.ts")).configLs, "list"),
      verb("remove", async () => (await import("./config/remove.ts")).configRemove, "rm"),
      verb("update", async () => (await import("./config/update.ts")).configUpdate),
    ],
  },
  {
    name: "context",
    aliases: [],
    summary: "Manage contexts (named connections to managers)",
    verbs: [
      verb("create", async () => (await import("./context/create.ts")).contextCreate),
      verb("export", async () => (await import("./context/export.ts")).contextExport),
      verb("inspect", async () => (await import("./context/inspect.ts")).contextInspect),
      verb("ls", async () => (await import("./context/ls.ts")).contextLs, "list"),
      verb("remove", async () => (await import("./context/remove.ts")).contextRemove, "rm"),
      verb("show", async () => (await import("./context/show.ts")).contextShow),
      verb("update", async () => (await import("./context/update.ts")).contextUpdate),
      verb("use", async () => (await import("./context/use.ts")).contextUse),
    ],
  },
  {
    name: "gateway",
    aliases: [],
    summary: "Manage the gateway, which serves HTTPS by host name",
    verbs: [
      verb("disable", async () => (await import("./gateway/disable.ts")).gatewayDisable),
      verb("enable", async () => (await import("./gateway/enable.ts")).gatewayEnable),
      verb("status", async () => (await import("./gateway/status.ts")).gatewayStatus),
    ],
  },
  {
    name: "route",
    aliases: [],
    summary: "Show the gateway's routes",
    verbs: [verb("ls", async () => (await import("./route/ls.ts")).routeLs, "list")],
  },
  {
    name: "certificate",
    aliases: ["cert"],
    summary: "Manage the gateway's certificates",
    verbs: [
      verb("add", async () => (await import("./certificate/add.ts")).certificateAdd),
      verb("ls", async () => (await import("./certificate/ls.ts")).certificateLs, "list"),
      verb("remove", async () => (await import("./certificate/remove.ts")).certificateRemove, "rm"),
      verb("renew", async () => (await import("./certificate/renew.ts")).certificateRenew),
    ],
  },
  {
    name: "image",
    aliases: [],
    summary: "Find newer images, and manage those that are stored in the swarm",
    verbs: [
      verb("ls", async () => (await import("./image/ls.ts")).imageLs, "list"),
      verb("outdated", async () => (await import("./image/outdated.ts")).imageOutdated),
      verb("prune", async () => (await import("./image/prune.ts")).imagePrune),
      verb("push", async () => (await import("./image/push.ts")).imagePush),
      verb("remove", async () => (await import("./image/remove.ts")).imageRemove, "rm"),
      verb("update", async () => (await import("./image/update.ts")).imageUpdate),
    ],
  },
  {
    name: "job",
    aliases: [],
    summary: "Manage cron jobs and other jobs",
    verbs: [
      verb("logs", async () => (await import("./job/logs.ts")).jobLogs, "log"),
      verb("ls", async () => (await import("./job/ls.ts")).jobLs, "list"),
      verb("run", async () => (await import("./job/run.ts")).jobRun),
      verb("wait", async () => (await import("./job/wait.ts")).jobWait),
    ],
  },
  {
    name: "login-rule",
    aliases: [],
    summary: "Manage who may log in with single sign-on or from CI",
    verbs: [
      verb("add", async () => (await import("./login-rule/add.ts")).loginRuleAdd),
      verb("ls", async () => (await import("./login-rule/ls.ts")).loginRuleLs, "list"),
      verb("remove", async () => (await import("./login-rule/remove.ts")).loginRuleRemove, "rm"),
      verb("update", async () => (await import("./login-rule/update.ts")).loginRuleUpdate),
    ],
  },
  {
    name: "network",
    aliases: [],
    summary: "Manage networks",
    verbs: [
      verb("create", async () => (await import("./network/create.ts")).networkCreate),
      verb("doctor", async () => (await import("./network/doctor.ts")).networkDoctor),
      verb("inspect", async () => (await import("./network/inspect.ts")).networkInspect),
      verb("ls", async () => (await import("./network/ls.ts")).networkLs, "list"),
      verb("remove", async () => (await import("./network/remove.ts")).networkRemove, "rm"),
    ],
  },
  {
    name: "node",
    aliases: [],
    summary: "Manage nodes",
    verbs: [
      verb("accept", async () => (await import("./node/accept.ts")).nodeAccept),
      verb("activate", async () => (await import("./node/activate.ts")).nodeActivate),
      verb("demote", async () => (await import("./node/demote.ts")).nodeDemote),
      verb("df", async () => (await import("./node/df.ts")).nodeDf),
      verb("drain", async () => (await import("./node/drain.ts")).nodeDrain),
      verb("inspect", async () => (await import("./node/inspect.ts")).nodeInspect),
      verb("ls", async () => (await import("./node/ls.ts")).nodeLs, "list"),
      verb("pause", async () => (await import("./node/pause.ts")).nodePause),
      verb("promote", async () => (await import("./node/promote.ts")).nodePromote),
      verb("prune", async () => (await import("./node/prune.ts")).nodePrune),
      verb("ps", async () => (await import("./node/ps.ts")).nodePs),
      verb("reject", async () => (await import("./node/reject.ts")).nodeReject),
      verb("remove", async () => (await import("./node/remove.ts")).nodeRemove, "rm"),
      verb("update", async () => (await import("./node/update.ts")).nodeUpdate),
    ],
  },
  {
    name: "node-group",
    aliases: [],
    summary: "Manage groups of workers that heal and scale",
    verbs: [
      verb("create", async () => (await import("./node-group/create.ts")).nodeGroupCreate),
      verb("ls", async () => (await import("./node-group/ls.ts")).nodeGroupLs, "list"),
      verb("remove", async () => (await import("./node-group/remove.ts")).nodeGroupRemove, "rm"),
      verb("scale", async () => (await import("./node-group/scale.ts")).nodeGroupScale),
    ],
  },
  {
    name: "notify",
    aliases: [],
    summary: "Manage notifications of problems",
    verbs: [
      verb("add", async () => (await import("./notify/add.ts")).notifyAdd),
      verb("ls", async () => (await import("./notify/ls.ts")).notifyLs, "list"),
      verb("remove", async () => (await import("./notify/remove.ts")).notifyRemove, "rm"),
      verb("test", async () => (await import("./notify/send-sample.ts")).notifyTest),
    ],
  },
  {
    name: "secret",
    aliases: [],
    summary: "Manage secrets",
    verbs: [
      verb("create", async () => (await import("./secret/create.ts")).secretCreate),
      verb("inspect", async () => (await import("./secret/inspect.ts")).secretInspect),
      verb("ls", async () => (await import("./secret/ls.ts")).secretLs, "list"),
      verb("remove", async () => (await import("./secret/remove.ts")).secretRemove, "rm"),
      verb("update", async () => (await import("./secret/update.ts")).secretUpdate),
    ],
  },
  {
    name: "service",
    aliases: ["svc"],
    summary: "Manage services",
    verbs: [
      verb("create", async () => (await import("./service/create.ts")).serviceCreate),
      verb("history", async () => (await import("./service/history.ts")).serviceHistory),
      verb("inspect", async () => (await import("./service/inspect.ts")).serviceInspect),
      verb("logs", async () => (await import("./service/logs.ts")).serviceLogs, "log"),
      verb("ls", async () => (await import("./service/ls.ts")).serviceLs, "list"),
      verb("move", async () => (await import("./service/move.ts")).serviceMove),
      verb("pause", async () => (await import("./service/pause.ts")).servicePause),
      verb("promote", async () => (await import("./service/promote.ts")).servicePromote),
      verb("ps", async () => (await import("./service/ps.ts")).servicePs),
      verb(
        "rebalance",
        async () => (await import("./service/rebalance.ts")).serviceRebalance,
        "balance",
      ),
      verb("remove", async () => (await import("./service/remove.ts")).serviceRemove, "rm"),
      verb("resume", async () => (await import("./service/resume.ts")).serviceResume, "continue"),
      verb("rollback", async () => (await import("./service/rollback.ts")).serviceRollback),
      verb("run", async () => (await import("./service/run.ts")).serviceRun),
      verb("scale", async () => (await import("./service/scale.ts")).serviceScale),
      verb("update", async () => (await import("./service/update.ts")).serviceUpdate),
    ],
  },
  {
    name: "stack",
    aliases: [],
    summary: "Manage stacks (applications defined in Compose files)",
    verbs: [
      verb("config", async () => (await import("./stack/config.ts")).stackConfig),
      verb("deploy", async () => (await import("./stack/deploy.ts")).stackDeploy, "up"),
      verb("diff", async () => (await import("./stack/diff.ts")).stackDiff),
      verb("history", async () => (await import("./stack/history.ts")).stackHistory),
      verb("lend", async () => (await import("./stack/ownership.ts")).stackLend),
      verb("logs", async () => (await import("./stack/logs.ts")).stackLogs, "log"),
      verb("ls", async () => (await import("./stack/ls.ts")).stackLs, "list"),
      verb("promote", async () => (await import("./stack/promote.ts")).stackPromote),
      verb("ps", async () => (await import("./stack/ps.ts")).stackPs),
      verb("release", async () => (await import("./stack/ownership.ts")).stackRelease),
      verb("remove", async () => (await import("./stack/remove.ts")).stackRemove, "rm", "down"),
      verb("resources", async () => (await import("./stack/ownership.ts")).stackResources),
      verb("rollback", async () => (await import("./stack/rollback.ts")).stackRollback),
      verb("services", async () => (await import("./stack/services.ts")).stackServices),
    ],
    nouns: [
      {
        name: "env",
        aliases: [],
        summary: "Manage the variables that the swarm stores for a stack",
        verbs: [
          verb("ls", async () => (await import("./stack/env.ts")).stackEnvLs, "list"),
          verb("rm", async () => (await import("./stack/env.ts")).stackEnvRm, "remove"),
          verb("set", async () => (await import("./stack/env.ts")).stackEnvSet),
        ],
      },
      {
        name: "files",
        aliases: [],
        summary: "Show the files that the swarm stores for a stack",
        verbs: [
          verb("diff", async () => (await import("./stack/files.ts")).stackFilesDiff),
          verb("ls", async () => (await import("./stack/files.ts")).stackFilesLs, "list"),
          verb("show", async () => (await import("./stack/files.ts")).stackFilesShow),
        ],
      },
    ],
  },
  {
    name: "task",
    aliases: [],
    summary: "Manage tasks",
    verbs: [
      verb("cp", async () => (await import("./task/cp.ts")).taskCp),
      verb("debug", async () => (await import("./task/debug.ts")).taskDebug),
      verb("exec", async () => (await import("./task/exec.ts")).taskExec),
      verb("inspect", async () => (await import("./task/inspect.ts")).taskInspect),
      verb("logs", async () => (await import("./task/logs.ts")).taskLogs, "log"),
      verb("ls", async () => (await import("./task/ls.ts")).taskLs, "list"),
      verb("remove", async () => (await import("./task/remove.ts")).taskRemove, "rm"),
      verb("stats", async () => (await import("./task/stats.ts")).taskStats),
      verb("why", async () => (await import("./task/why.ts")).taskWhy),
    ],
  },
  {
    name: "user",
    aliases: [],
    summary: "Manage users and their keys",
    verbs: [
      verb("add", async () => (await import("./user/add.ts")).userAdd),
      verb("add-key", async () => (await import("./user/add-key.ts")).userAddKey),
      verb("ls", async () => (await import("./user/ls.ts")).userLs, "list"),
      verb("offboard", async () => (await import("./user/offboard.ts")).userOffboard),
      verb("revoke", async () => (await import("./user/revoke.ts")).userRevoke, "rm"),
      verb("update", async () => (await import("./user/update.ts")).userUpdate),
    ],
  },
  {
    name: "volume",
    aliases: [],
    summary: "Manage volumes",
    verbs: [
      verb("choose", async () => (await import("./volume/choose.ts")).volumeChoose),
      verb("revert", async () => (await import("./volume/revert.ts")).volumeRevert),
      verb("create", async () => (await import("./volume/create.ts")).volumeCreate),
      verb("export", async () => (await import("./volume/export.ts")).volumeExport),
      verb("import", async () => (await import("./volume/import.ts")).volumeImport),
      verb("inspect", async () => (await import("./volume/inspect.ts")).volumeInspect),
      verb("ls", async () => (await import("./volume/ls.ts")).volumeLs, "list"),
      verb("remove", async () => (await import("./volume/remove.ts")).volumeRemove, "rm"),
      verb("update", async () => (await import("./volume/update.ts")).volumeUpdate),
    ],
  },
  {
    name: "web",
    aliases: [],
    summary: "Run a web UI for the team, with logins",
    verbs: [
      verb("disable", async () => (await import("./web/disable.ts")).webDisable),
      verb("enable", async () => (await import("./web/enable.ts")).webEnable),
      verb("link", async () => (await import("./web/link.ts")).webLink),
      verb("serve", async () => (await import("./web/serve.ts")).webServe),
    ],
  },
];

/** The top-level commands that act on the Compose project in the working directory. */
export const projectVerbs: readonly Verb[] = [
  verb("deploy", async () => (await import("./project/deploy.ts")).projectDeploy),
  verb("exec", async () => (await import("./project/exec.ts")).projectExec),
  verb("logs", async () => (await import("./project/logs.ts")).projectLogs),
  verb("ps", async () => (await import("./project/ps.ts")).projectPs),
  verb("restart", async () => (await import("./project/restart.ts")).projectRestart),
  verb("rollback", async () => (await import("./project/rollback.ts")).projectRollback),
  verb("run", async () => (await import("./project/run.ts")).projectRun),
  verb("start", async () => (await import("./project/start.ts")).projectStart),
  verb("stop", async () => (await import("./project/stop.ts")).projectStop),
];

/** Top-level commands. If a group has the same name, the command runs unless one of the group's verbs follows. */
export const topLevelVerbs: readonly Verb[] = [
  ...projectVerbs,
  verb("audit", async () => (await import("./audit.ts")).auditCommand),
  verb("completion", async () => (await import("./completion.ts")).completionCommand),
  verb("doctor", async () => (await import("./doctor.ts")).doctorCommand),
  verb("down", async () => (await import("./down.ts")).downCommand),
  verb("events", async () => (await import("./events.ts")).eventsCommand),
  verb("login", async () => (await import("./login/login.ts")).loginCommand),
  verb("logout", async () => (await import("./login/logout.ts")).logoutCommand),
  verb("port-forward", async () => (await import("./port-forward.ts")).portForwardCommand),
  verb("status", async () => (await import("./status.ts")).statusCommand),
  verb("top", async () => (await import("./top.ts")).topCommand),
  verb("up", async () => (await import("./up.ts")).upCommand),
  verb("version", async () => (await import("./version.ts")).versionCommand),
  verb("web", async () => (await import("./web.ts")).webCommand),
  verb("whoami", async () => (await import("./whoami.ts")).whoamiCommand),
];

/** Whether `word` is the name or an alias of the noun or verb. */
export function isCalled(entry: Noun | Verb, word: string | undefined): boolean {
  return word !== undefined && (entry.name === word || entry.aliases.includes(word));
}

/** Returns the group that has the same name as a top-level command, if there is one. */
export function findNamesake(command: Verb): Noun | undefined {
  return topLevelVerbs.includes(command)
    ? nouns.find(({ name }) => name === command.name)
    : undefined;
}

function verb(name: string, load: () => Promise<AnyCommand>, ...aliases: readonly string[]): Verb {
  return { name, aliases, load };
}
