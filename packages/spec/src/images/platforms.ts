// Decides whether the nodes can run a pushed image.
import type { Node, Platform } from "@swarmkit/proto/types";
import { isPlatform, toArchitecture } from "../platform.ts";
import { hasFeature } from "../policies/node-features.ts";
import type { Layer } from "./manifest.ts";

/** The first engine that can unpack Zstandard layers. */
const zstdEngineMin = 23;

/** Returns the reason and a remedy, or undefined if the image suits the swarm. */
export function findUnrunnable(
  platform: Platform,
  layers: readonly Layer[],
  nodes: readonly Node[],
): { readonly why: string; readonly remedy: string } | undefined {
  const capable = nodes
    .filter((node) => hasFeature(node, "pushed-images"))
    .flatMap(({ description }) => description ?? []);
  if (capable.length === 0) {
    return {
      why: "no node can run pushed images",
      remedy: "run a current swarmd with the docker executor on a node",
    };
  }
  const suitable = capable.filter(
    (node) =>
      node.platform !== undefined && isPlatform(toPlacementPlatform(platform), node.platform),
  );
  if (suitable.length === 0) {
    const names = [
      ...new Set(capable.flatMap((node) => (node.platform ? [formatPlatform(node.platform)] : []))),
    ].sort();
    return {
      why: `the image is for ${formatPlatform(platform)}, but the nodes run ${names.join(" and ")}`,
      remedy: `build or pull it with --platform ${names[0]}`,
    };
  }
  const old = suitable.find(
    ({ engine }) => Number.parseInt(engine?.engineVersion ?? "", 10) < zstdEngineMin,
  );
  if (old === undefined || layers.every(({ compression }) => compression !== "zstd"))
    return undefined;
  return {
    why: `the image has Zstandard layers, which the Docker Engine on ${old.hostname} cannot unpack`,
    remedy: `build it with gzip compression, or upgrade the engine to ${zstdEngineMin} or later`,
  };
}

/** Formats a platform as Docker's --platform flag takes it. */
export function formatPlatform({ architecture, os }: Platform): string {
  return `${os}/${toArchitecture(architecture).replace(/^arm(v\d).*/, "arm/$1")}`;
}

/** Nodes report `arm` with its variant, such as `armv7l`, which schedulers do not match. Docker also leaves it unconstrained. */
export function toPlacementPlatform(platform: Platform): Platform {
  return platform.architecture.toLowerCase() === "arm"
    ? { ...platform, architecture: "" }
    : platform;
}
