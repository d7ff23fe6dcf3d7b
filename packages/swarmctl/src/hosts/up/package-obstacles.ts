import type { Obstacle } from "./find-obstacles.ts";
import type { PackageFormat } from "./steps.ts";
import type { SurveyedHost } from "./survey.ts";

/** What the release's Node is linked against: 2.28. */
const glibcMinorMin = 28;

/** Why a release in this format could not be installed on the host, or would not run there. */
export function findPackageObstacles(
  host: SurveyedHost,
  format: PackageFormat,
): readonly Obstacle[] {
  const { facts, libc, missingUnpackers, wanted } = host;
  const faults: Pick<Obstacle, "why" | "remedy">[] = [];
  if (format === "deb" && facts.hasDpkg === false) {
    faults.push({
      why: "the package is a .deb, and the host has no dpkg",
      remedy: "give the release's .tar.gz with --package",
    });
  }
  if (format === "tar.gz" && missingUnpackers.length > 0) {
    const names = missingUnpackers.join(" and ");
    faults.push({ why: `the host lacks ${names}`, remedy: `install ${names} there` });
  }
  const isMusl = libc.includes("musl");
  if (isMusl || Number(/^glibc 2\.(\d+)/.exec(libc)?.[1]) < glibcMinorMin) {
    faults.push({
      why: `it needs glibc 2.${glibcMinorMin} or later, and the host has ${isMusl ? "musl" : libc}`,
      remedy: "use a newer distribution with glibc",
    });
  }
  return faults.map((fault) => ({
    host: wanted.name,
    what: "swarmd cannot be installed",
    ...fault,
  }));
}
