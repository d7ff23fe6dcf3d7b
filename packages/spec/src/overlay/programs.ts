// The programs that a node needs for overlay networks.

/** The Debian package that provides each program. Other distributions use similar names. */
export const networkPackages = {
  ip: "iproute2",
  bridge: "iproute2",
  ss: "iproute2",
  nft: "nftables",
  conntrack: "conntrack",
  nsenter: "util-linux",
  /** Only earlier releases need it. */
  sysctl: "procps",
  wg: "wireguard-tools",
  "wireguard-go": "wireguard-go",
} as const;

export type NetworkProgram = keyof typeof networkPackages;

/** Overlay networks are unavailable if any of these is missing. */
export const neededPrograms: readonly NetworkProgram[] = ["ip", "bridge", "ss", "nft", "nsenter"];

/** Returns the packages that provide the programs, without duplicates. */
export function packagesOf(programs: readonly NetworkProgram[]): readonly string[] {
  return [...new Set(programs.map((program) => networkPackages[program]))];
}
