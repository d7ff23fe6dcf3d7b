// What `up` has to know of a host before it changes anything: the facts of any host, and how far an earlier run came.
import { readFactLines } from "../fact-lines.ts";
import { type HostFacts, hostFactsScript, readHostFacts } from "../host-facts.ts";
import { chooseAddress } from "./choose-address.ts";
import type { WantedHost } from "./wanted-host.ts";

/** There while a package is being unpacked: what is left of one is no installation. */
export const unfinishedMark = "/etc/swarmkit/unfinished";
/** Has the digest of the release that `up` has installed. */
export const releaseFile = "/etc/swarmkit/release";
export const settingsFile = "/etc/swarmkit/swarmd.conf";

/** Tells no token: the lines by which a host joins stay there. */
export const surveyScript: string = `${hostFactsScript}
tell up-connection "\${SSH_CONNECTION:-}"
[ -e ${unfinishedMark} ] && tell up-unfinished yes
unit=$(systemctl cat swarmd.service 2>/dev/null) &&
  case $unit in *${settingsFile}*) ;; *) tell up-own-unit yes ;; esac
tell_file up-release ${releaseFile}
if [ -r ${settingsFile} ]; then
  tell up-settings yes
  grep -v '^join-' ${settingsFile} | tell_lines up-setting
  grep -q '^join-' ${settingsFile} && tell up-joining yes
fi
true
`;

export interface SurveyedHost {
  readonly wanted: WantedHost;
  readonly facts: HostFacts;
  /** At which the other hosts reach it. */
  readonly address: string;
  /** Undefined where there is no file of settings. */
  readonly settings: readonly string[] | undefined;
  /** Whether the file still says how to join. */
  readonly hasJoinSettings: boolean;
  readonly isUnfinished: boolean;
  /** Whether swarmd's unit is its user's, with flags of its own: it does not read the file of settings. */
  readonly hasOwnUnit: boolean;
  /** The digest of the release that it has; undefined where `up` has not installed it. */
  readonly release: string | undefined;
  /** How far its clock is before ours. */
  readonly clockAheadMs: number | undefined;
}

/** From what the script has written; `nowMs` is when it had. */
export function readSurvey(wanted: WantedHost, output: string, nowMs: number): SurveyedHost {
  const all = readFactLines(output);
  const facts = readHostFacts(output);
  const chosen = chooseAddress({
    addresses: facts.addresses ?? [],
    connection: all("up-connection")[0] ?? "",
    settings: all("up-setting"),
  });
  return {
    wanted,
    facts,
    address: wanted.address ?? chosen ?? wanted.target.host,
    settings: all("up-settings").length === 0 ? undefined : all("up-setting"),
    hasJoinSettings: all("up-joining").length > 0,
    isUnfinished: all("up-unfinished").length > 0,
    hasOwnUnit: all("up-own-unit").length > 0,
    release: all("up-release")[0],
    clockAheadMs: facts.clockMs === undefined ? undefined : facts.clockMs - nowMs,
  };
}
