// The intended differences between the containers of swarmd and those of Docker's swarm mode.
// A tidy test checks that docs/reference/differences-from-docker.md has the same list.
import type { Difference } from "./container-differences.ts";

export interface Reason {
  readonly what: string;
  readonly why: string;
  /** Matches the name of the setting. */
  readonly setting: RegExp;
  /** Matches the value in our container, as JSON. */
  readonly ours?: RegExp;
}

export const reasons: readonly Reason[] = [
  {
    what: "Stop grace period",
    why: "`swarmd` also sets it as the container's stop timeout. The container therefore gets the same grace period when you run `docker stop` on its host.",
    setting: /^Config\.StopTimeout$/,
  },
  {
    what: "Secrets and configs",
    why: "They are bind mounts of in-memory files on the host. Docker uses an internal mechanism that its API does not expose.",
    setting: /^(HostConfig\.)?Mounts\b/,
    ours: /"\/dev\/shm\/swarmkit-<node>\/<task>\//,
  },
  {
    what: "Anonymous volumes",
    why: "They are named `swarmkit.<node>.<task>.<attempt>-<number>`, including those that the image declares, so that `swarmd` can remove them even after an engine crash.",
    setting: /^(HostConfig\.)?Mounts\b/,
    ours: /\bswarmkit\.<node>\.<task>\./,
  },
  {
    what: "Volumes that the image declares",
    why: "The engine reports the mode `z`, because `swarmd` requests them explicitly. They get an SELinux label in both cases.",
    setting: /^Mounts\[.*\]\.Mode$/,
    ours: /^"z"$/,
  },
  {
    what: "Named tmpfs options, such as `exec`",
    why: "They take effect and appear in `HostConfig.Tmpfs`. Docker ignores them.",
    setting: /^(HostConfig\.Tmpfs|(HostConfig\.)?Mounts\[\/programs\])$/,
  },
  {
    what: "Bind mount consistency",
    why: "It is passed to the engine. Docker ignores it.",
    setting: /^HostConfig\.Mounts\[.*\]\.Consistency$/,
  },
  {
    what: "Several host ports for one container port",
    why: "All of them are published. Docker 20.10 publishes only the last.",
    setting: /^(HostConfig\.PortBindings|NetworkSettings\.Ports)\./,
  },
  {
    what: "Swap limit and swappiness",
    why: "Both take effect. Docker 20.10 ignores them.",
    setting: /^HostConfig\.MemorySwap(piness)?$/,
  },
  {
    what: "Log rotation",
    why: "A `json-file` log without a size limit gets the swarm's `--log-max-size`, so that it cannot fill the disk.",
    setting: /^HostConfig\.LogConfig\.Config\.max-(file|size)$/,
    ours: /^"(5|20971520)"$/,
  },
  {
    what: "Node-local networks",
    why: "The container's network mode is its first network, and aliases take effect. Docker ignores aliases on these networks.",
    setting: /^(HostConfig\.NetworkMode|NetworkSettings\.Networks\.[^.]+\.(Aliases|DNSNames))$/,
    ours: /on-each-node|"other"/,
  },
];

/** Returns the first reason that explains a difference. `left` must be Docker's value. */
export function findReason({ setting, right }: Difference): Reason | undefined {
  const text = JSON.stringify(right) ?? "";
  return reasons.find(
    (reason) => reason.setting.test(setting) && (reason.ours?.test(text) ?? true),
  );
}
