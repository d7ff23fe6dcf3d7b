// The configuration of swarmd's own keepalived, and the firewall rules that let its peers reach it.
import { floatingIpLabel } from "@swarmkit/spec/floating-ip";
import { type Link, silencePenalty } from "./election.ts";
import { heartbeatPort } from "./peer-claims.ts";

export interface VrrpInstance extends Link {
  readonly address: string;
  readonly routerId: number;
  readonly peers: readonly string[];
  /** Whether the holder sends no periodic announcements. */
  readonly isQuiet?: boolean;
}

/**
 * swarmd keeps creating two heartbeat files, and each check consumes one. After 15 misses a holder lowers its priority.
 * A standby withdraws, because it would not learn that it has stopped being a peer.
 *
 * The holder announces the address every second, because it cannot hear a second holder that is isolated.
 *
 * A standby takes over after 1.5 s. With a loss of 2%, three advertisements in a row are lost every few hours, so that time
 * has five of them if keepalived allows it.
 *
 * Without a peer, keepalived falls back to multicast, and drops the address when it gets one. The floating IP stands in.
 */
export function toKeepalivedConfig(
  { address, device, isQuiet, peers, routerId, source }: VrrpInstance,
  directory: string,
  hasDownTimer: boolean,
): string {
  const others = peers.filter((peer) => peer !== source);
  const check = (name: string, command: string): string =>
    `vrrp_script ${name} {\n  script "${command}"\n  interval 2\n  fall 15\n}`;
  return `global_defs {
  vrrp_version 3
  vrrp_priority -20
  vrrp_no_swap
  vrrp_check_unicast_src
  vrrp_higher_prio_send_advert true
  vrrp_garp_master_delay 1
  vrrp_garp_master_refresh ${isQuiet ? 0 : 1}
  script_user root
  enable_script_security
}
${check("alive", `/bin/rm ${directory}/alive`)}
${check("informed", `/bin/sh -c 'rm ${directory}/informed || ip -o address show to ${address} | grep -q .'`)}
track_file priority {
  file ${directory}/priority
}
track_file abstains {
  file ${directory}/abstains
}
vrrp_instance swarmkit {
  interface ${device}
  virtual_router_id ${routerId}
  priority 1
  ${hasDownTimer ? "advert_int 0.3\n  down_timer_adverts 5" : "advert_int 0.5"}
  unicast_src_ip ${source}
  unicast_peer {
    ${others.join("\n    ") || address}
  }
  virtual_ipaddress {
    ${address}/32 label ${floatingIpLabel}
  }
  track_file {
    priority weight 1
    abstains weight 0
  }
  track_script {
    alive weight -${silencePenalty}
    informed
  }
  notify_master "/bin/touch ${directory}/elected"
  notify_master_rx_lower_pri "/bin/touch ${directory}/contested"
}
`;
}

/** Returns an `iptables-restore` transaction for the listed INPUT chain; empty if it is correct. */
export function allowPeers(listed: readonly string[], peers: readonly string[]): readonly string[] {
  const suffix = `-m comment --comment ${floatingIpLabel} -j ACCEPT`;
  const own = listed.filter((line) => line.replaceAll('"', "").endsWith(suffix));
  const wanted = peers.flatMap((peer) => [
    { peer, isUdp: false, match: "-p 112" },
    { peer, isUdp: true, match: `-p udp --dport ${heartbeatPort}` },
  ]);
  const isSame = (line: string, { isUdp, peer }: (typeof wanted)[number]): boolean =>
    line.includes(` -s ${peer}/32 `) && line.includes(" --dport ") === isUdp;
  const stale = own.filter((line) => !wanted.some((rule) => isSame(line, rule)));
  const missing = wanted.filter((rule) => !own.some((line) => isSame(line, rule)));
  const lines = [
    ...stale.map((line) => line.replace("-A", "-D")),
    ...missing.map(({ match, peer }) => `-I INPUT -s ${peer}/32 ${match} ${suffix}`),
  ];
  // Nothing is listed on a host without iptables.
  return listed.length === 0 || lines.length === 0 ? [] : ["*filter", ...lines, "COMMIT"];
}
