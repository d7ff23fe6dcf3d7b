// Which slow tests cover which part of the tree, for `npm run test:full -- --changed`. Code outside every area is
// common to all of them, and selects the gate's tests. A tidy test checks that every swarm test has an area.

export interface Area {
  /** Path prefixes or globs. */
  readonly sources: readonly string[];
  /** Globs for the names of test files, without directory and extension. */
  readonly tests: readonly string[];
}

const words = (text: string): readonly string[] => text.trim().split(/\s+/);
const below =
  (parent: string) =>
  (names: string): readonly string[] =>
    words(names).map((name) => `${parent}/${name}/`);
const core = below("packages/swarmd/src/core");
const shell = below("packages/swarmd/src/shell");
const spec = below("packages/spec/src");
const swarmctl = below("packages/swarmctl/src");

function area(tests: string, ...sources: readonly (readonly string[])[]): Area {
  return { tests: words(tests), sources: sources.flat() };
}

export const areas: Readonly<Record<string, Area>> = {
  managers: area(
    `*manager* control-socket-tls copied-* damaged-log event-history go-recovery go-state-dir node-removal operations*
     restore swarmd-roles`,
    ["packages/raft/", "packages/swarmd/src/shell/manager/*.ts"],
    core("manager replica restore role-manager store"),
    shell("grpc manager/snapshots manager/cluster manager/membership manager/raft manager/store"),
    shell("manager/transport"),
    swarmctl("commands/cluster"),
  ),
  "nodes and certificates": area(
    `control-socket-tls copied-* exit-codes external-ca host-shutdown leave-swarm managers-lock node-removal restart* root-rotation
     secrets-at-rest swarmd-*`,
    core("ca node"),
    shell("grpc identity manager/ca node tls"),
    spec("swarmd-settings"),
  ),
  orchestration: area(
    `application bad-releases control-api cron-times in-force service-* shop* stack-failures stack-release
     external-scheduler task-why`,
    core("access control dispatcher leader log-broker orchestrator plan releases scheduler"),
    shell("manager/api manager/leader manager/services"),
    spec("checks cron placement policies releases"),
    swarmctl("commands/job commands/service operations operations/rollout cli/service-settings"),
    ["examples/", "test/stacks/"],
  ),
  executors: area(
    `container-* docker-copy-up docker-databases docker-executor docker-meddling docker-networks host-access host-chaos leftovers-docker process-*
     masked-values node-faults one-off-tasks pod* port-forward restart* service-* task-exec`,
    core("agent container engine-exchange log-search"),
    shell("log-search worker/agent worker/docker worker/executor worker/logs worker/process"),
    spec("cdi pods"),
    swarmctl("commands/task"),
  ),
  networks: area(
    `dockerd-networks engine-overlays fixed-addresses host-firewall host-networking kept-identity kernel-* nat* overlay-*
     redis-cluster rented-hosts restarts steady-calls`,
    core("allocator endpoints network"),
    shell("base/native worker/network"),
    spec("addresses clusters overlay"),
    swarmctl("commands/network"),
    ["examples/apps/redis-cluster/"],
  ),
  DNS: area(
    "dns-* host-networking name-resolution own-hostname rented-hosts shop",
    ["packages/swarmd/src/core/network/dns-"],
    core("zone"),
    shell("dns worker/network/dns"),
  ),
  fencing: area("fencing watchdog", [
    "packages/spec/src/fencing.ts",
    "packages/swarmd/src/shell/worker/docker/watchdog",
  ]),
  "floating IP": area("floating-ip", core("floating-ip"), shell("node/floating-ip")),
  gossip: area("dockerd-networks engine-*", core("gossip"), shell("gossip")),
  gateway: area(
    "acme-client gateway* routes shop",
    core("gateway routes"),
    shell("manager/gateway worker/network/gateway"),
    spec("gateway"),
    swarmctl("commands/certificate commands/gateway commands/route operations/gateway"),
  ),
  volumes: area(
    "*volumes compose-data move-faults move-routes old-util-linux shop* stateful-mixed",
    core("csi local-data orchestrator/local-data records"),
    shell("manager/local-data plugins worker/local-data"),
    spec("local-data records"),
    swarmctl("commands/volume operations/local-data"),
  ),
  backups: area(
    "backup* restore-releases retention",
    core("backups restore"),
    shell("manager/backups worker/local-data"),
    spec("backups"),
    swarmctl("commands/backup operations/backups"),
  ),
  images: area(
    "cosign-verdicts image-collection images-docker multi-platform-push pods-mixed pushed-images shop stack-release signed-*",
    core("image-updates images pull-ahead"),
    ["packages/swarmd/src/shell/worker/agent/pull-ahead-"],
    ["packages/swarmd/src/core/model/pull", "packages/swarmd/src/shell/manager/api/image-"],
    shell("manager/images manager/registry worker/docker/images"),
    spec("images"),
    swarmctl("commands/image operations/images"),
  ),
  "Docker compatibility": area(
    "control-api docker-api* docker-client-flags docker-manual docker-objects dockerd-* joins-dockerd",
    ["packages/proto/"],
    core("docker-api"),
    shell("docker-api"),
    spec("docker template"),
    swarmctl("cli/filters cli/flags format"),
  ),
  stacks: area(
    "adopt application ci-workflows compose-data dockerd-stacks large-stack plans.property shop stack-*",
    core("deployments"),
    spec("admission compose stack"),
    swarmctl("commands/stack operations/diff operations/history stack commands/rotation"),
  ),
  monitoring: area(
    "event-history monitoring usage view-session web* gateway-web *metrics",
    core("audit autoscale events usage watch"),
    shell("base/debug base/metrics manager/audit manager/usage worker/usage"),
    spec("autoscale events"),
    swarmctl("commands/web ui view-model"),
  ),
  nodeGroups: area(
    "node-groups node-group-hosts",
    core("node-groups"),
    shell("manager/node-groups"),
    swarmctl("commands/node-group"),
  ),
  notifications: area(
    "notifications",
    core("notify problems"),
    shell("manager/notify"),
    spec("problems"),
    swarmctl("commands/notify"),
  ),
  logins: area(
    "ci-workflows single-sign-on user-roles users-login",
    core("access deployments offboarding users"),
    shell("manager/login"),
    spec("access"),
    swarmctl(
      "client/oidc commands/login commands/login-rule commands/user operations/users ui/session/team",
    ),
  ),
  client: area(
    "bsdtar exit-codes input-limits shell-completion swarmctl-* users-listener*",
    swarmctl("operations/command commands/program client"),
  ),
  Windows: area("windows", spec("compose"), swarmctl("client stack"), [
    "packages/swarmctl/src/local/windows-",
    "scripts/release/npm-",
    "scripts/wine.ts",
  ]),
  installation: area(
    "ansible-inventory debian-* host-shutdown image move-from-compose npm-* quickstart release up*",
    shell("base/native"),
    ["packages/swarmd/src/shell/base/native-problem"],
    swarmctl("client/ssh hosts"),
    ["Dockerfile", "scripts/build", "scripts/quickstart", "scripts/release"],
    ["install.sh", "scripts/start/"],
  ),
};
