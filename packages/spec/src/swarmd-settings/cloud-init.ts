// Formats cloud-init user data that installs swarmd on a new host and joins it to a swarm.
import { formatShellLine } from "../parse/shell-line.ts";
import { findSettingsConflict, findValueFault, swarmdSettings } from "./definitions.ts";
import { parseSettings } from "./parse-settings.ts";

export interface HostSetup {
  /** The URL of the Debian package or the archive. */
  readonly packageUrl: string;
  readonly packageSha256: string;
  /** Additional swarmd settings, each as `NAME=VALUE`. */
  readonly settings: readonly string[];
}

export interface CloudInit extends HostSetup {
  readonly token: string;
  /** The `host:port` of every manager. */
  readonly managers: readonly string[];
}

/** Settings that the user data sets itself, or that only apply to a new or recovered swarm. */
const reservedSettings: ReadonlySet<string> = new Set([
  "join-addr",
  "join-token",
  "ca-hash",
  "force-new-cluster",
  "restore",
  "autolock",
  "auto-accept",
  "external-ca",
]);

/** Includes every character that YAML rejects or reads as a line break. */
const unprintable = /[\p{C}\p{Zl}\p{Zp}]/u;

/** Returns why no host could use the setup. Messages never include a value, which may be a secret. */
export function findHostSetupFault(setup: HostSetup): string | undefined {
  if (!/^https?:\/\/(?![/?#])[\x21-\x7e]+$/.test(setup.packageUrl))
    return "the package URL must start with https:// or http://, and spaces and non-ASCII characters in it must be percent-encoded";
  if (!/^[\da-f]{64}$/i.test(setup.packageSha256))
    return "the package's SHA-256 must be 64 hexadecimal digits, as printed by sha256sum";
  const values = new Map<string, readonly string[]>();
  for (const line of setup.settings) {
    if (unprintable.test(line)) return "a setting contains a line break or an invisible character";
    const parsed = parseSettings(line, swarmdSettings);
    if (!parsed.ok) return parsed.why;
    if (parsed.settings[0] === undefined) return "a setting must have the form NAME=VALUE";
    const { name, value } = parsed.settings[0];
    if (reservedSettings.has(name))
      return `${name} cannot be set in the user data of a joining host`;
    const fault = findValueFault(name, value);
    if (fault !== undefined) return fault;
    values.set(name, [...(values.get(name) ?? []), value]);
  }
  return findSettingsConflict(values);
}

/** A shell test for the library that Node.js needs and minimal systems omit. It fails if it cannot tell. */
export const lacksLibatomicTest =
  "{ ldconfig -p >/dev/null && ! ldconfig -p | grep -qF libatomic.so.1; }";

const installScript = `fail() { echo "swarmkit: $*" >&2; exit 1; }
umask 022
directory=$(mktemp -d)
trap 'rm -rf "$directory"' EXIT
file=$directory/package
if command -v curl >/dev/null; then
  curl --fail --silent --show-error --location --globoff --connect-timeout 30 --speed-time 60 \\
    --retry 6 --retry-connrefused --output "$file" "$url"
elif command -v wget >/dev/null; then
  wget --quiet --timeout 60 --tries 7 --retry-connrefused --output-document "$file" "$url"
else
  fail "cannot download the package: add curl or wget to the image"
fi || fail "cannot download the package: check that this host can reach the package URL"
actual=$(sha256sum <"$file" | cut -c 1-64)
[ "$actual" = "$sha256" ] || fail "the package was not installed: its SHA-256 is $actual, not $sha256"
if ${lacksLibatomicTest}; then
  if command -v apt-get >/dev/null; then
    apt-get update || true
    DEBIAN_FRONTEND=noninteractive apt-get -o DPkg::Lock::Timeout=600 install --yes libatomic1
  elif command -v zypper >/dev/null; then
    zypper --non-interactive install libatomic1
  else
    dnf install --assumeyes libatomic
  fi || fail "cannot install libatomic, which Node.js needs: add it to the image"
fi
if [ "$(head -c 7 "$file" | tr -cd a-z)" = arch ]; then
  mv "$file" "$file.deb"
  DEBIAN_FRONTEND=noninteractive apt-get -o DPkg::Lock::Timeout=600 install --yes \\
    --allow-downgrades --no-install-recommends "$file.deb"
else
  tar -xzf "$file" -C /usr/local --no-same-owner
fi || fail "cannot install the package: use the .deb or .tar.gz for this host's architecture"
systemctl daemon-reload
systemctl enable --now swarmd || {
  journalctl --unit swarmd --lines 20 --output cat --no-pager >&2 || true
  fail "swarmd did not start: see journalctl --unit swarmd"
}`;

/** The setup must have passed `findHostSetupFault`. */
export function formatCloudInit(init: CloudInit): string {
  // Managers choose their own addresses, so these are not trusted to be one line of text.
  const managers = init.managers.filter((address) => /^[\w.:%[\]-]+$/.test(address));
  const settings = [
    `join-addr = ${managers.join(",")}`,
    `join-token = ${init.token}`,
    ...init.settings.map((line) => line.trim().replace(/\s*=\s*/, " = ")),
  ];
  const script = [
    `url=${formatShellLine([init.packageUrl])}`,
    `sha256=${init.packageSha256.toLowerCase()}`,
    ...installScript.split("\n"),
  ];
  const block = (lines: readonly string[]): string => ["|", ...lines].join("\n      ");
  return `#cloud-config
write_files:
  - path: /etc/swarmkit/swarmd.conf
    permissions: "0600"
    content: ${block(settings)}
runcmd:
  - - sh
    - -ec
    - ${block(script)}
`;
}
