// Whether hosts reach the managers, before there is anything that listens: a refusal comes from the other host, too.
import type { Obstacle } from "./find-obstacles.ts";
import type { SurveyedHost } from "./survey.ts";

const port = 4242;
/** Seconds after which no answer will come. */
const patience = 5;

/** All addresses at once; without `bash`, whose redirections can connect, it tells nothing. */
export function reachScript(addresses: readonly string[]): string {
  return `command -v bash >/dev/null && command -v timeout >/dev/null || exit 0
for address in ${addresses.map((address) => `'${address.replaceAll("'", "")}'`).join(" ")}; do
  (
    answer=$(LC_ALL=C timeout ${patience} bash -c 'exec 3<>"/dev/tcp/$1/${port}"' bash "$address" 2>&1) && exit 0
    case $answer in
      *refused*) ;;
      *"No route"*|*nreachable*) echo "unreached $address no way leads there" ;;
      *) echo "unreached $address no answer came in ${patience} seconds" ;;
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
      what: `it does not reach ${name} at ${address}, port ${port}/tcp`,
      why,
      remedy: `open that port on ${name}, or say another address of it in the inventory`,
    };
  });
}
