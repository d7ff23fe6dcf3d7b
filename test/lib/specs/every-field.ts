// A container spec that sets nearly every field to a non-default value.
import type { ContainerSpec, DeepPartial } from "../../../packages/proto/gen/types.ts";

const second = { seconds: 1, nanos: 0 };

/** Fields that can be combined in one container and need nothing but the engine. */
export type ContainerField = Exclude<
  keyof ContainerSpec,
  `$${string}` | "pullOptions" | "isolation"
>;

export const everyField: Required<Pick<DeepPartial<ContainerSpec>, ContainerField>> = {
  image: "swarmkit-test:latest",
  labels: { tier: "front" },
  command: ["sh", "-c"],
  args: ["trap 'exit 143' TERM; sleep 1000 & wait"],
  env: ["COLOUR=red", "EMPTY="],
  dir: "/tmp",
  user: "1000:33",
  mounts: [
    {
      type: "BIND",
      source: "/etc",
      target: "/bind",
      readonly: true,
      bindOptions: { propagation: "PRIVATE", nonrecursive: true },
    },
    {
      type: "VOLUME",
      source: "fields-of-a-driver",
      target: "/volume",
      volumeOptions: {
        nocopy: true,
        labels: { kept: "no" },
        driverConfig: { name: "local", options: { type: "tmpfs", device: "tmpfs" } },
      },
    },
    { type: "VOLUME", target: "/anonymous" },
    { type: "TMPFS", target: "/memory", tmpfsOptions: { sizeBytes: 2 ** 20, mode: 0o700 } },
    { type: "TMPFS", target: "/programs", tmpfsOptions: { options: "exec" } },
  ],
  stopGracePeriod: { seconds: 3, nanos: 0 },
  groups: ["1001"],
  secrets: [{ secretId: "s1", secretName: "key", file: { name: "key" } }],
  tty: true,
  hostname: "box",
  dnsConfig: { nameservers: ["192.0.2.53"], search: ["example.org"], options: ["ndots:3"] },
  healthcheck: {
    test: ["CMD", "true"],
    interval: second,
    timeout: { seconds: 2, nanos: 0 },
    retries: 4,
    startPeriod: { seconds: 5, nanos: 0 },
  },
  hosts: ["192.0.2.1 db db-alias", "2001:db8::1 six"],
  openStdin: true,
  readOnly: true,
  stopSignal: "SIGINT",
  configs: [{ configId: "c1", configName: "site", file: { name: "/etc/site.conf" } }],
  privileges: {
    noNewPrivileges: true,
    seccomp: { mode: "CUSTOM", profile: Buffer.from('{"defaultAction":"SCMP_ACT_ALLOW"}') },
    apparmor: { mode: "DISABLED" },
    selinuxContext: { disable: true },
  },
  init: { value: true },
  pidsLimit: 50,
  sysctls: { "net.ipv4.ip_forward": "0" },
  capabilityAdd: ["CAP_NET_ADMIN"],
  capabilityDrop: ["CAP_CHOWN"],
  ulimits: [{ name: "nofile", soft: 100, hard: 200 }],
  oomScoreAdj: 500,
};
