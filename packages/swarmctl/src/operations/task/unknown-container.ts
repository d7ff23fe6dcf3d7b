import { CliError } from "../../base/errors.ts";

/** `names` are the containers that `--container` could have named. */
export function unknownContainer(wanted: string, owner: string, names: Iterable<string>): CliError {
  const known = [...new Set(names)].filter((name) => name !== "").join(", ");
  return new CliError("not-found", {
    what: `container ${wanted} not found in ${owner}`,
    why: known ? `its containers are ${known}` : "it has no sidecars or init containers",
    remedy: known ? "specify one of them" : "omit --container",
  });
}
