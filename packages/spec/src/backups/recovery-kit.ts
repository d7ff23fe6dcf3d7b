// The recovery kit: the environment that restic needs, as a shell script, so that it also works without swarmkit.
// Errors never quote a value, because any of them may be a secret.
import { accept, type Parsed, refuse } from "../parse/parsed.ts";
import { formatShellLine } from "../parse/shell-line.ts";
import { parseShellWords } from "../parse/shell-words.ts";

/**
 * `SWARM_SSH_KEY`, `SWARM_SSH_KNOWN_HOSTS` and `SWARM_CA_CERT` hold files in base64. `SWARM_APPEND_ONLY`, `SWARM_DRILL`
 * and `SWARM_RESTORE_AT` are options, which a release that lacks them refuses instead of ignoring them.
 */
export type KitVariables = Readonly<Record<string, string>>;

/** The variables that each of restic's backends reads. */
const credentials: Readonly<Record<string, RegExp>> = {
  local: /^$/,
  sftp: /^$/,
  s3: /^AWS_(ACCESS_KEY_ID|SECRET_ACCESS_KEY|SESSION_TOKEN|DEFAULT_REGION)$/,
  rest: /^RESTIC_REST_(USERNAME|PASSWORD)$/,
  b2: /^B2_ACCOUNT_(ID|KEY)$/,
  azure: /^AZURE_(ACCOUNT_\w+|ENDPOINT_SUFFIX|CLIENT_ID|CLIENT_SECRET|TENANT_ID)$/,
  gs: /^GOOGLE_(PROJECT_ID|APPLICATION_CREDENTIALS)$/,
  swift: /^(OS|ST)_\w+$/,
  rclone: /^RCLONE_CONFIG\w*$/,
};
const commonName =
  /^(RESTIC_(REPOSITORY|PASSWORD)|SWARM_(ID|CA_CERT|SSH_KEY|SSH_KNOWN_HOSTS|APPEND_ONLY|DRILL|RESTORE_AT))$/;
const charactersMax = 256 * 1024;
const copyAgain = "use the file that 'swarmctl backup enable' wrote";

export const resticDownloadAdvice =
  "install the latest release from https://github.com/restic/restic/releases as /usr/local/bin/restic";

/** Picks the repository's password and its backend's variables from an environment. */
export function selectCredentials(
  location: string,
  environment: Readonly<Record<string, string | undefined>>,
): KitVariables {
  const entries = Object.entries(environment).flatMap(([name, value]) =>
    value && (name === "RESTIC_PASSWORD" || findBackend(location)?.test(name))
      ? [[name, value] as const]
      : [],
  );
  return { RESTIC_REPOSITORY: location, ...Object.fromEntries(entries) };
}

export function checkVariables(variables: KitVariables): Parsed<KitVariables> {
  const location = variables["RESTIC_REPOSITORY"] ?? "";
  const backend = findBackend(location);
  if (backend === undefined) {
    const examples = "s3:https://HOST/BUCKET, sftp:USER@HOST:/PATH or an absolute path";
    return refuse("the location is not a restic repository", `use ${examples}`);
  }
  if (JSON.stringify(variables).length > charactersMax)
    return refuse("the credentials are too large", `use at most ${charactersMax / 1024} KiB`);
  for (const [name, value] of Object.entries(variables)) {
    if (!commonName.test(name) && !backend.test(name))
      return refuse(`variable ${name} does not apply to this location`, "remove it");
    if (/^SWARM_(APPEND_ONLY|DRILL)$/.test(name) && !/^(true|false)$/.test(value))
      return refuse(`variable ${name} is invalid`, "set it to true or false");
    if (/\p{Cc}/u.test(value))
      return refuse(`variable ${name} has a line break or a control character`, "remove that");
  }
  // restic would fall back to the host's own identity, which new hosts do not have.
  const hasKey = "AWS_ACCESS_KEY_ID" in variables && "AWS_SECRET_ACCESS_KEY" in variables;
  if (location.startsWith("s3:") && !hasKey)
    return refuse("it has no credentials", "set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY");
  if (location.startsWith("sftp:") && !("SWARM_SSH_KEY" in variables))
    return refuse("it has no credentials", "add --ssh-key with a key that has no passphrase");
  return accept(variables);
}

export function isAppendOnly(kit: KitVariables): boolean {
  return kit["SWARM_APPEND_ONLY"] === "true";
}

export function redactLocation(location: string): string {
  return location.replace(/(\/\/[^/:@]*):.*@/, "$1:***@");
}

export function formatKit(variables: KitVariables): string {
  const lines = Object.entries(variables)
    .map(([name, value]) => `export ${name}=${formatShellLine([value])}\n`)
    .sort();
  return `# SwarmKit recovery kit. Anyone who has this file can read all backups, including the swarm's secrets.
# Without it, nobody can. Keep it outside the swarm, for example in a password manager.
#
# Rebuild the swarm:        swarmctl up HOST... --restore recovery-kit.txt
# Rehearse that:            swarmctl up HOST... --restore recovery-kit.txt --drill
# Read backups with restic: . ./recovery-kit.txt && restic snapshots
${lines.join("")}`;
}

export function parseKit(text: string): Parsed<KitVariables> {
  const variables = new Map<string, string>();
  for (const [index, given] of text.split(/\r\n|\r|\n/).entries()) {
    // `trim` also removes a byte order mark.
    const line = given.trim();
    if (line === "" || line.startsWith("#")) continue;
    const words = parseShellWords(line.replace(/^export\s+/, ""), { hasComments: true });
    const [word = "", ...more] = words.ok ? words.value : [];
    const [, name, value = ""] = /^([A-Z][A-Z\d_]{0,99})=(.*)$/s.exec(word) ?? [];
    if (name === undefined || more.length > 0)
      return refuse(`line ${index + 1} is not of the form NAME=VALUE`, copyAgain);
    variables.set(name, value);
  }
  const required = ["RESTIC_REPOSITORY", "RESTIC_PASSWORD", "SWARM_ID"];
  const missing = required.find((name) => !variables.get(name));
  if (missing !== undefined) return refuse(`it has no ${missing}`, copyAgain);
  return checkVariables(Object.fromEntries(variables));
}

function findBackend(location: string): RegExp | undefined {
  const scheme = /^(local:)?\//.test(location) ? "local" : /^(?!local:)(\w+):./.exec(location)?.[1];
  return scheme !== undefined && Object.hasOwn(credentials, scheme)
    ? credentials[scheme]
    : undefined;
}
