// How a terminal groups long lists of options and subcommands. The first group has the common ones.

/** The names under each heading, separated by spaces. */
export type Groups = Readonly<Record<string, string>>;

const deploy: Groups = {
  "Common options": "file env-file profile build prune dry-run yes detach quiet",
  "Compose files": "compose-file project-name project-directory stored strict lenient",
  Images: "pull resolve-image no-resolve-image with-registry-auth",
  Data: "upload-binds home adopt",
};

/** The settings of a service have their own groups, which these extend. */
const service: Groups = {
  "Common options":
    "name mode replicas image e env-add env-rm publish publish-add publish-rm route network network-add network-rm mount mount-add mount-rm secret secret-add secret-rm limit-cpu limit-memory force rollback container message dry-run exit-code detach quiet",
  Container: "pull keep-digest auto-update",
  "Ports and networks": "session-affinity loopback-ports network-mode",
  Storage: "protect-data sticky-volumes mount-role",
  "Secrets and configs": "pin",
  "Health checks": "health-grace health-action health-restart-after",
  Placement: "affinity strategy zone-max auto-rebalance autoscale",
  Restarts: "restart-max-delay depends-on",
  "Safe releases":
    "safe-updates pre-deploy pre-deploy-timeout update-canary update-canary-weight update-promote-after",
  "High availability": "max-unavailable replace-after stop-after cluster keep-identity",
  "Cron jobs": "cron cron-zone cron-overlap cron-tasks cron-timeout cron-window cron-history",
  Backups:
    "backup backup-method backup-command restore-command backup-exclude backup-keep backup-timeout backup-may-shrink backup-may-lag backup-verify verify-command",
  "Host access": "device privileged cgroupns ipc pid userns uts",
};

const loginRule: Groups = {
  "Common options": "kind role claim claim-add claim-rm stack stack-add stack-rm",
  "Identity provider":
    "issuer client-id client-secret-file redirect scope issuer-ca allow-bearer-tokens",
  "Further rights": "exec route route-add route-rm port port-add port-rm workers-only",
};

/** By command. An option that is not named keeps its own group, or is listed under "Other options". */
export const optionGroups: Readonly<Record<string, Groups>> = {
  "cluster update": {
    "Common options": "defaults sticky-volumes autolock floating-ip rotate-join-token dry-run",
    "Nodes and tasks":
      "auto-accept strategy restart-max-delay task-history-limit dispatcher-heartbeat remove-down-nodes-after allow-mixed-managers",
    Networks: "encrypt-networks default-addr-pool default-addr-pool-mask-length",
    Images: "check-images keep-images signature-keys allow-unsigned-pushes",
    Logs: "log-driver log-opt log-max-size log-retention log-archive-size",
    "Snapshots and Raft":
      "backup-dir backup-interval backup-keep max-snapshots snapshot-interval log-entries-for-slow-followers",
    "Certificates and keys":
      "cert-expiry cert-expiry-grace ca-cert ca-key external-ca rotate-ca rotate-unlock-key",
  },
  deploy,
  "gateway enable": {
    "Common options": "email http-port https-port constraint detach quiet",
    Certificates: "acme-directory acme-roots",
    Traffic: "isolate trusted-proxy proxy-protocol ipv6 access-log read-timeout client-connections",
  },
  "login-rule add": loginRule,
  "login-rule update": loginRule,
  "network create": {
    "Common options": "name driver opt label attachable internal",
    Addresses: "subnet gateway ip-range aux-address ipv6 ipam-driver ipam-opt",
  },
  "service create": service,
  "service update": service,
  "stack deploy": deploy,
  "stack diff": deploy,
  up: {
    "Common options": "local inventory managers role upgrade dry-run",
    Settings:
      "defaults sticky-volumes setting setting-rm default-addr-pool default-addr-pool-mask-length",
    Recovery: "restore at drill keep-data",
  },
  "volume create": {
    "Common options": "name driver opt label",
    Access: "scope sharing type fs-type mount-flags secret availability",
    "Size and placement": "required-bytes limit-bytes group topology-required topology-preferred",
  },
};

/** By noun, for those with many subcommands. */
export const commonCommands: Readonly<Record<string, string>> = {
  backup: "enable status ls run restore",
  cluster: "inspect update join-token",
  node: "ls ps inspect drain activate remove",
  service: "ls ps logs create update scale rollback remove",
  stack: "deploy ps logs diff history rollback ls remove",
};
