// Why our containers differ from Docker's where they do. docs/reference/containers.md has the same, and a tidy test holds it to that.
import type { Difference } from "./container-differences.ts";

export interface Reason {
  readonly what: string;
  readonly why: string;
  /** Which differences it explains: by the setting's name, */
  readonly setting: RegExp;
  /** and by what our container has there, as JSON. */
  readonly ours?: RegExp;
}

export const reasons: readonly Reason[] = [
  {
    what: "Grace period",
    why: "The engine knows it too, for `docker stop` and for a swarmd that has lost the task.",
    setting: /^Config\.StopTimeout$/,
  },
  {
    what: "Secrets and configs",
    why: "They are binds of files in the host's memory. Docker mounts them in a way that its API does not offer.",
    setting: /^(HostConfig\.)?Mounts\b/,
    ours: /"\/dev\/shm\/swarmkit-<node>\/<task>\//,
  },
  {
    what: "Volumes without a name",
    why: "They get one, `swarmkit.<node>.<task>.<attempt>-<number>`, also those that an image declares.",
    setting: /^(HostConfig\.)?Mounts\b/,
    ours: /\bswarmkit\.<node>\.<task>\./,
  },
  {
    what: "Volumes of an image",
    why: "The engine notes `z` for a volume that it was asked for. Either kind gets its SELinux label.",
    setting: /^Mounts\[.*\]\.Mode$/,
    ours: /^"z"$/,
  },
  {
    what: "Options of a tmpfs, in words",
    why: "They count, for which they have to be in `HostConfig.Tmpfs`. Docker drops them.",
    setting: /^(HostConfig\.Tmpfs|(HostConfig\.)?Mounts\[\/programs\])$/,
  },
  {
    what: "Consistency of a bind",
    why: "The engine hears of it. Docker drops it.",
    setting: /^HostConfig\.Mounts\[.*\]\.Consistency$/,
  },
  {
    what: "Several host ports for one of the container's",
    why: "All of them are published. Docker 20.10 publishes the last.",
    setting: /^(HostConfig\.PortBindings|NetworkSettings\.Ports)\./,
  },
  {
    what: "Swap",
    why: "Its limit and the swappiness count. Docker 20.10 drops them.",
    setting: /^HostConfig\.MemorySwap(piness)?$/,
  },
  {
    what: "Networks of the nodes' own",
    why: "The container's settings name the first, and aliases count. Docker drops them there.",
    setting: /^(HostConfig\.NetworkMode|NetworkSettings\.Networks\.[^.]+\.(Aliases|DNSNames))$/,
    ours: /on-each-node|"other"/,
  },
];

/** The first reason that explains a difference, with Docker's container on the left. */
export function findReason({ setting, right }: Difference): Reason | undefined {
  const text = JSON.stringify(right) ?? "";
  return reasons.find(
    (reason) => reason.setting.test(setting) && (reason.ours?.test(text) ?? true),
  );
}
