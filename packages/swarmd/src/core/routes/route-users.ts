// Finds the users of a route with basic authentication. They are in one of the service's own secrets, so that removal
// checks, rotation and rollback treat them like any other secret.
import type { ServiceSpec } from "@swarmkit/proto/types";
import { splitMark } from "@swarmkit/spec/pods";
import { type Outcome, refuse } from "../lib/outcome.ts";
import { findUserSecret } from "../records/internal-secrets.ts";
import type { ReadView } from "../store/types.ts";
import { parseUsers } from "./htpasswd.ts";

/** `name` is the secret's file name in the container, which stays the same for all versions. The first spec that has it counts. */
export function findRouteUsers(
  view: ReadView,
  name: string,
  specs: readonly ServiceSpec[],
): Outcome<readonly string[]> {
  const reference = specs
    .flatMap(({ task }) => task.container?.secrets ?? [])
    .find(
      ({ file }) =>
        splitMark(file?.name ?? "")[1]
          .split("/")
          .at(-1) === name,
    );
  const spec = reference && findUserSecret(view, reference.secretId)?.spec;
  if (spec === undefined) {
    const remedy = `give it the secret, with ${name} as the target`;
    return refuse("invalid-argument", `the service has no secret file ${name}: ${remedy}`);
  }
  const what = `secret ${spec.annotations.name} cannot be used`;
  if (spec.driver?.name || spec.templating?.name)
    return refuse("invalid-argument", `${what}: it has a driver or a template`);
  const users = parseUsers(spec.data);
  if (users.ok) return users;
  const remedy = "create each line with 'htpasswd -nB NAME'";
  return refuse("invalid-argument", `${what}: ${users.message}; ${remedy}`);
}
