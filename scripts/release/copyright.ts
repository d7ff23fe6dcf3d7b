import { readFileSync } from "node:fs";
import type { BundledPackage } from "./bundled-packages.ts";

/** Concatenates the licenses of this project, the bundled packages, and Node and its components. */
export function makeCopyright(packages: readonly BundledPackage[], nodeLicense: string): string {
  const parts = [
    ["SwarmKit in TypeScript", readFileSync("LICENSE", "utf8")],
    ...packages.map(({ name, version, license, licenseText }) => [
      `${name} ${version} (${license})`,
      licenseText,
    ]),
    ...(nodeLicense === "" ? [] : [["Node", nodeLicense]]),
  ];
  return parts.map(([title, text = ""]) => `==== ${title}\n\n${text.trim()}\n`).join("\n");
}
