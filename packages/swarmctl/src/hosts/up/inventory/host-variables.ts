// The host variables that swarmctl uses, and how the others are reported.
import type { Problems, Tree } from "@swarmkit/spec/compose";
import { suggest } from "@swarmkit/spec/parse";
import type { NamedHost } from "./precedence.ts";

/**
 * Maps our names to Ansible's. If a host has two synonyms, Ansible uses the later one in the list, wherever each is
 * set.
 */
const ansibleNames = {
  host: ["ansible_host", "ansible_ssh_host"],
  user: ["ansible_user", "ansible_ssh_user"],
  port: ["ansible_port", "ansible_ssh_port"],
  address: ["swarmkit_address"],
  role: ["swarmkit_role"],
  zone: ["swarmkit_zone"],
  labels: ["swarmkit_labels"],
  settings: ["swarmkit_settings"],
  connection: ["ansible_connection"],
} as const;

export type Key = keyof typeof ansibleNames;

const knownOwn: readonly string[] = Object.keys(ansibleNames).filter((key) => key !== "connection");
const knownAnsible: readonly string[] = Object.values(ansibleNames).flat();

/** Variables that change how Ansible logs in or becomes root, each with a reason and an alternative. */
const ignored: readonly (readonly [pattern: RegExp, why: string, remedy: string])[] = [
  [
    /^ansible_(?:ssh_|paramiko_)?(?:private_key(?:_file)?|pass(?:word)?|host_key_checking|proxy_command|pkcs11_provider)$|^ansible_ssh_(?:(?:common_|extra_)?args|executable)$|^ansible_paramiko_(?:host|port|user)$/,
    "swarmctl takes this setting only from your SSH configuration",
    "set it in ~/.ssh/config",
  ],
  [
    /^ansible_(?:become|sudo|su)_(?:pass(?:word)?|exe|flags)$|^ansible_become_method$/,
    "commands run as root or through sudo without a password",
    "log in as root, or allow sudo without a password",
  ],
];

export interface Variable {
  readonly name: string;
  /** Every value assigned to the variable. Later ones take precedence. */
  readonly trees: readonly Tree[];
}

/** Reports unknown and ignored variables. Returns a function that looks up a variable by our name for it. */
export function collectVariables(
  host: NamedHost,
  isOwn: boolean,
  problems: Problems,
): (key: Key) => Variable {
  const known = isOwn ? knownOwn : knownAnsible;
  const found = new Map<string, Tree[]>();
  for (const layer of host.layers) {
    for (const [name, tree] of layer) {
      if (known.includes(name)) found.set(name, [...(found.get(name) ?? []), tree]);
      else if (isOwn || name.startsWith("swarmkit_")) refuseName(name, known, tree, problems);
      else {
        const [, why, remedy] = ignored.find(([pattern]) => pattern.test(name)) ?? [];
        if (why === undefined || remedy === undefined) continue;
        problems.warn(tree.place, { what: `${name} of ${host.name} is ignored`, why, remedy });
      }
    }
  }
  return (key) => {
    const names: readonly string[] = isOwn ? [key] : ansibleNames[key];
    const name = names.findLast((one) => found.has(one)) ?? names[0] ?? key;
    return { name, trees: found.get(name) ?? [] };
  };
}

function refuseName(
  name: string,
  known: readonly string[],
  { place }: Tree,
  problems: Problems,
): void {
  const best = suggest(name, known);
  problems.refuse(place, {
    what: `unknown variable "${name}"`,
    why: "it is not a supported host variable",
    remedy: best === undefined ? `use one of ${known.join(", ")}` : `did you mean ${best}?`,
  });
}
