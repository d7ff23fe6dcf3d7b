// What users may choose about the packets of an overlay network.

type Options = Readonly<Record<string, string>>;

interface NumberOption {
  readonly name: string;
  readonly min: number;
  readonly max: number;
}

const mtu: NumberOption = { name: "com.docker.network.driver.mtu", min: 68, max: 65_535 };
/** As `docker swarm init` calls it, which sets it for all networks. */
const port: NumberOption = { name: "data-path-port", min: 1024, max: 65_535 };
const olderPort: NumberOption = { ...port, name: "swarmkit.vxlan-port" };

/** The IP version of the nodes' data-path addresses. */
export interface Underlay {
  readonly isVersion6: boolean;
}

const ethernetMtu = 1500;
/** UDP port by which nodes reach each other's WireGuard. */
export const tunnelPort = 51_821;
/** UDP port of VXLAN, Docker's and IANA's. */
export const defaultPort = 4789;
/** The same for encrypted networks, within the tunnel. No network can ask for one so low. */
export const encryptedPort = 789;

/** As Docker has it, the option counts by its name alone. */
export function isEncrypted(options: Options): boolean {
  return Object.hasOwn(options, "encrypted");
}

/** Docker's, of a network that is IPv6 only. */
export const version4Option = "com.docker.network.enable_ipv4";

export function hasVersion4(options: Options): boolean {
  return !(Object.hasOwn(options, version4Option) && options[version4Option] === "false");
}

/** Of the tasks' packets. */
export function overlayMtu(options: Options, underlay: Underlay = { isVersion6: false }): number {
  return read(options, mtu) ?? mtuOnPath(ethernetMtu, options, underlay);
}

/** The largest packet of a task that fits through a path between hosts with this MTU. */
export function mtuOnPath(pathMtu: number, options: Options, underlay: Underlay): number {
  const wireGuardBytes = isEncrypted(options) ? ipHeaderBytes(underlay) + 40 : 0;
  return pathMtu - vxlanBytes(underlay) - wireGuardBytes;
}

/** The headers that VXLAN adds: IP, UDP, its own, and Ethernet. */
export function vxlanBytes(underlay: Underlay): number {
  return ipHeaderBytes(underlay) + 30;
}

function ipHeaderBytes({ isVersion6 }: Underlay): number {
  return isVersion6 ? 40 : 20;
}

/** The UDP port by which nodes send each other what tasks send. `swarmPort`: that of networks without one of their own. */
export function overlayPort(options: Options, swarmPort: number = defaultPort): number {
  if (isEncrypted(options)) return encryptedPort;
  return read(options, port) ?? read(options, olderPort) ?? swarmPort;
}

/** What is wrong with an option, and what to do. */
export function findOptionFault(options: Options): string | undefined {
  const wrong = [mtu, port, olderPort].find(
    (option) => Object.hasOwn(options, option.name) && read(options, option) === undefined,
  );
  if (wrong === undefined) return undefined;
  const { max, min, name } = wrong;
  return `option ${name} cannot be "${options[name]}": give a number from ${min} to ${max}`;
}

function read(options: Options, { max, min, name }: NumberOption): number | undefined {
  const text = Object.hasOwn(options, name) ? (options[name] ?? "") : "";
  const number = /^\d+$/.test(text) ? Number(text) : 0;
  return min <= number && number <= max ? number : undefined;
}
