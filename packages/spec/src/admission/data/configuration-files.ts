// Compose files often mount a configuration file without :ro, which makes it data. Some programs do write to theirs, so
// only a read-only successor shows that the file is not.

import type { ServiceSpec } from "@swarmkit/proto/types";
import { isOfFile } from "../../local-data/directories.ts";
import { listTaskFiles } from "../../pods/file-targets.ts";
import { splitMark } from "../../pods/members.ts";
import type { DataChange } from "../risks.ts";
import { mountsOf, targetOf } from "./mounted-data.ts";
import type { OwnedData } from "./owned-data.ts";

const configurationPath = /^(\/usr\/local)?\/etc\/.*(\.(cfg|cnf|conf|ini|toml|ya?ml)|Caddyfile)$/;

/** Returns the loss, or a warning in its place. */
export function judgeConfiguration(
  loss: DataChange,
  { binding, mount }: OwnedData,
  after: ServiceSpec,
): DataChange {
  const [[member], path] = [splitMark(mount.target), targetOf(mount)];
  const { identity = "", isFile = false } = binding?.directory ?? {};
  if (!(isFile || isOfFile(identity)) || !configurationPath.test(path)) return loss;
  const next = mountsOf(after).find((it) => it.target === mount.target);
  if (next?.source === mount.source) return loss;
  const isConfig = listTaskFiles(after.task.container).some(
    (it) => it.member === member && it.path === path,
  );
  if (isConfig || next?.readonly)
    return { ...loss, kind: undefined, remedy: "the earlier file stays on its host" };
  const hint = "if the program does not write to this file, mount the new one with :ro";
  return next ? { ...loss, remedy: `${hint}; otherwise, ${loss.remedy}` } : loss;
}
