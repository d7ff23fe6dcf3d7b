// Locates a container's configs and secrets in its file system.

import type { ContainerSpec } from "@swarmkit/proto/types";
import { splitMark } from "./members.ts";

export interface FileReference {
  readonly kind: "config" | "secret";
  readonly id: string;
  readonly name: string;
  /** Empty for the main container. */
  readonly member: string;
  readonly path: string;
}

export function listTaskFiles(container: ContainerSpec | undefined): readonly FileReference[] {
  const { configs = [], secrets = [] } = container ?? {};
  return [
    ...configs.map((it) => ["config", it.configId, it.configName, it.file] as const),
    ...secrets.map((it) => ["secret", it.secretId, it.secretName, it.file] as const),
  ].flatMap(([kind, id, name, file]) => {
    if (file === undefined) return [];
    const [member, target] = splitMark(file.name);
    const path = resolvePath(kind === "secret" ? "/run/secrets" : "", target);
    return { kind, id, name, member, path };
  });
}

export function resolvePath(directory: string, name: string): string {
  const steps: string[] = [];
  for (const step of (name.startsWith("/") ? name : `${directory}/${name}`).split("/")) {
    if (step === "..") steps.pop();
    else if (step !== "" && step !== ".") steps.push(step);
  }
  return `/${steps.join("/")}`;
}
