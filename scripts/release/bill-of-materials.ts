// Generates the software bill of materials (SBOM) in CycloneDX format.

import { windowsNode } from "../lib/base/windows-node.ts";
import type { BundledPackage } from "./bundled-packages.ts";
import type { Manifest } from "./manifest.ts";
import { macosNodes } from "./pinned-node.ts";

/** Lists the release's version and date, the bundled packages, and the Node runtime of each platform. */
export function makeBillOfMaterials(
  { version, license, toolchain }: Manifest,
  packages: readonly BundledPackage[],
  timeSeconds: number,
): string {
  const libraries = packages.map((item) => ({
    type: "library",
    name: item.name,
    version: item.version,
    purl: `pkg:npm/${item.name.replace("@", "%40")}@${item.version}`,
    licenses: describeLicense(item.license),
  }));
  const releases = [toolchain.node, ...Object.values(macosNodes), windowsNode.version];
  const nodes = [...new Set(releases)].map((release) => ({
    type: "platform",
    name: "node",
    version: release,
    purl: `pkg:generic/node@${release}`,
    licenses: describeLicense("MIT"),
  }));
  const content = {
    bomFormat: "CycloneDX",
    specVersion: "1.6",
    version: 1,
    metadata: {
      timestamp: new Date(timeSeconds * 1000).toISOString(),
      component: {
        type: "application",
        name: "swarmkit",
        version,
        licenses: describeLicense(license),
      },
    },
    components: [...nodes, ...libraries],
  };
  return `${JSON.stringify(content, undefined, 2)}\n`;
}

/** CycloneDX uses an ID for a single license and an SPDX expression for a combination. */
function describeLicense(license: string): readonly object[] {
  return /[ ()]/.test(license) ? [{ expression: license }] : [{ license: { id: license } }];
}
