// Checks that hosts can reach the managers before anything listens: a refused connection also proves reachability.
import type { Obstacle } from "./preflight.ts";
import type { SurveyedHost } from "./survey.ts";

const port = 4242;
/** The connection timeout in seconds. */
const timeoutSeconds = 5;

/** Probes all addresses in parallel using bash's /dev/tcp. Without `bash`, the script reports nothing. */
export function reachScript(addresses: readonly string[]): string {
  return `command -v bash >/dev/null && command -v timeout >/dev/null || exit 0
for address in ${addresses.map((address) => `'${address.replaceAll("'", "")}'`).join(" ")}; do
  (
    answer=$(LC_ALL=C timeout ${timeoutSeconds} bash -c 'exec 3<>"/dev/tcp/$1/${port}"' bash "$address" 2>&1) && exit 0
    case $answer in
      *refused*) ;;
      *"No route"*|*nreachable*) echo "unreached $address there is no route to it" ;;
      *) echo "unreached $address the connection timed out after ${timeoutSeconds} seconds" ;;
    esac
  ) &
done
wait
`;
}

export interface ManagerAddress {
  readonly name: string;
  readonly address: string;
}

export function readReach(
  host: SurveyedHost,
  managers: readonly ManagerAddress[],
  output: string,
): readonly Obstacle[] {
  const lines = [...output.matchAll(/^unreached (\S+) (.+)$/gm)];
  return lines.map(([, address = "", why = ""]) => {
    const name = managers.find((manager) => manager.address === address)?.name ?? address;
    return {
      host: host.wanted.name,
      what: `it cannot reach ${name} at ${address}, port ${port}/tcp`,
      why,
      remedy: `open that port and 4789/udp on ${name} to ${host.address}, or set a different address for it in the inventory`,
    };
  });
}
