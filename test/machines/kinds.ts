// The machines that `pnpm machines` can run.
import type { Architecture } from "../../scripts/release/install-tree.ts";

export interface MachineKind {
  readonly architecture: Architecture;
  /** In addition to the base system with its kernel, systemd, sshd and Docker Engine. */
  readonly packages: readonly string[];
  /** Shell commands that run once in the new root. */
  readonly setup: string;
  readonly kernelFlags?: string;
  /** Shell commands that succeed only on a machine of this kind, while a task is running. */
  readonly proof: string;
}

const useNetworkd = `printf '[Match]\\nName=en*\\n[Network]\\nDHCP=ipv4\\n' > /etc/systemd/network/uplink.network
systemctl enable systemd-networkd`;
const hasAppArmor = "grep -q '^docker-default (enforce)' /proc/$(pgrep -o httpd)/attr/current";

export const machineKinds: Readonly<Record<string, MachineKind>> = {
  debian: {
    architecture: "amd64",
    packages: ["apparmor", "needrestart"],
    setup: useNetworkd,
    proof: hasAppArmor,
  },
  firewalld: {
    architecture: "amd64",
    packages: ["apparmor", "firewalld", "network-manager"],
    setup: "",
    proof: `${hasAppArmor}; firewall-cmd --state; nmcli --terse device | grep '^en.*:connected'`,
  },
  arm64: {
    architecture: "arm64",
    packages: ["apparmor"],
    setup: useNetworkd,
    proof: `${hasAppArmor}; [ "$(uname -m)" = aarch64 ]`,
  },
  selinux: {
    architecture: "amd64",
    packages: ["selinux-basics", "selinux-policy-default", "auditd"],
    setup: `${useNetworkd}
mkdir -p /etc/docker && echo '{"selinux-enabled": true}' > /etc/docker/daemon.json
setfiles -F -e /proc -e /sys -e /dev /etc/selinux/default/contexts/files/file_contexts /`,
    kernelFlags: "security=selinux enforcing=1",
    proof: `[ "$(getenforce)" = Enforcing ]; grep -q :container_t: /proc/$(pgrep -o httpd)/attr/current`,
  },
};

/** The machines that must pass. */
export const defaultKinds: readonly string[] = ["debian", "firewalld", "arm64"];
