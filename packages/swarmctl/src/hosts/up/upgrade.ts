// Replaces the release on hosts that have one: workers first, a manager at a time, and the leader last.
import type { Node } from "@swarmkit/proto/types";
import type { HostPlan, UpPlan } from "./plan.ts";
import { beginScript, noteScript, type Release, type Step, unpackScript } from "./steps.ts";

/** Workers whose swarmd starts anew together. Their tasks run on, but for that moment no manager hears of them. */
const workersAtOnceMax = 8;

/** Hosts to upgrade, in groups that go one after the other; the first worker is alone, to see whether all is well. */
export function planUpgrade(
  { hosts }: UpPlan,
  nodes: readonly Node[],
  digests: ReadonlyMap<string, string>,
): readonly (readonly HostPlan[])[] {
  const isOld = ({ host, installs }: HostPlan): boolean =>
    !installs && host.release !== digests.get(host.facts.architecture ?? "");
  const old = hosts.filter(isOld);
  const leads = ({ host }: HostPlan): boolean =>
    nodes.find(({ id }) => id === host.facts.certificate?.nodeId)?.managerStatus?.leader === true;
  const workers = old.filter(({ role }) => role === "worker");
  const managers = old.filter(({ role }) => role === "manager");
  const groups = [workers.slice(0, 1)];
  for (let index = 1; index < workers.length; index += workersAtOnceMax) {
    groups.push(workers.slice(index, index + workersAtOnceMax));
  }
  const sorted = managers.toSorted((left, right) => Number(leads(left)) - Number(leads(right)));
  return [...groups, ...sorted.map((plan) => [plan])].filter((group) => group.length > 0);
}

/**
 * Keeps the old files beside the new ones until swarmd has started with these. If it does not, the host puts them back
 * itself, whether or not anybody still reaches it.
 */
export function upgradeStep(release: Release): Step {
  // A package of Debian's is in /usr, and what is in /usr/local would hide it.
  const tidy =
    release.format === "deb" ? '[ "$prefix" = /usr ] || xargs rm -f <lib/swarmkit/files.txt\n' : "";
  const script = `${beginScript}trap '' HUP PIPE
prefix=$(readlink -f "$(command -v swarmd)")
prefix=\${prefix%/bin/swarmd}
old=$prefix/lib/swarmkit.old
cd "$prefix"
# Programs that somebody has copied there have no list.
list_files() {
  cat lib/swarmkit/files.txt 2>/dev/null || ls -d bin/swarmd bin/swarmctl bin/swarmctl-*.mjs 2>/dev/null
}
if [ ! -e "$old" ]; then
  rm -rf "$old.making"
  mkdir "$old.making"
  list_files | xargs cp -al --parents -t "$old.making"
  mv "$old.making" "$old"
fi
put_back() {
  trap - EXIT
  if [ -e lib/swarmkit/files.txt ]; then xargs rm -f <lib/swarmkit/files.txt; fi
  cp -a "$old/." "$prefix"
  systemctl daemon-reload
  if systemctl restart swarmd.service 2>/dev/null; then rm -rf "$old"; fi
  echo "\${why:-the new release could not be unpacked}; the old one runs again" >&2
  exit 1
}
trap put_back EXIT
${unpackScript(release, '"$prefix"')}${tidy}systemctl daemon-reload
systemctl reenable swarmd.service >&2
# Older releases do not have this command.
"$prefix/bin/swarmd" prepare-upgrade >/dev/null 2>&1 || true
if ! answer=$(systemctl restart swarmd.service 2>&1); then
  why=$(journalctl --unit=swarmd.service --lines=100 --output=cat --no-pager --quiet | grep 'swarmd: error: ' | tail -n 1)
  why=\${why:-$(echo "$answer" | head -n 1)}
  exit 1
fi
trap - EXIT
${noteScript(release)}rm -rf "$old"
`;
  return { script, input: release.bytes };
}
