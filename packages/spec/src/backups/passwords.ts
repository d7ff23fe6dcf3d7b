// The official database images copy these passwords into the data when they initialize it, and never read them again.
import type { ServiceSpec } from "@swarmkit/proto/types";
import { listMembers } from "../pods/members.ts";

const passwordEntry = /^((?:POSTGRES|(?:MARIADB|MYSQL)(?:_ROOT)?)_PASSWORD(_FILE)?)=(.+)$/s;

/** Returns the names of the variables that both specs set differently. A `_FILE` variable counts as the secret that it names. */
export function listChangedPasswords(one: ServiceSpec, other: ServiceSpec): readonly string[] {
  const others = readPasswords(other);
  return [...readPasswords(one)].flatMap(([name, value]) =>
    (others.get(name) ?? value) === value ? [] : name,
  );
}

function readPasswords({ task }: ServiceSpec): ReadonlyMap<string, string> {
  const passwords = new Map<string, string>();
  const [main] = listMembers(task);
  const { env = [], secrets = [] } = main.spec.container ?? {};
  for (const entry of env) {
    const [, name, fileSuffix, value = ""] = passwordEntry.exec(entry) ?? [];
    if (name === undefined) continue;
    const secret = secrets.find(({ file }) =>
      [file?.name, `/run/secrets/${file?.name}`].includes(value),
    );
    passwords.set(name, fileSuffix && secret ? secret.secretId : value);
  }
  return passwords;
}
