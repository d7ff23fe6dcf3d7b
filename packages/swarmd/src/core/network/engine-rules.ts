// Decides whether Docker Engine has lost its own firewall rules, which it writes only when it starts. Which rules it
// should have depends on its version and on settings that its API omits, so they are compared with what it had before.

/** Rules that no container or network takes with it. swarmd restores the jump to DOCKER-USER, so that proves nothing. */
const landmarks: Readonly<Record<string, RegExp>> = {
  forward: /^-A FORWARD -j DOCKER-(FORWARD|ISOLATION-STAGE-1)$/m,
  ports: /^-A PREROUTING .*-j DOCKER$/m,
  masquerade: /^-A POSTROUTING .*! -o docker0 -j MASQUERADE$/m,
  nftables: /^table ip docker-bridges$/m,
};

export interface EngineRules {
  /** Changes when the engine restarts, possibly with other settings. */
  readonly instance: string;
  readonly landmarks: readonly string[];
}

/** `listing` is the output of `iptables -S` and `nft list tables`. */
export function findLandmarks(listing: string): readonly string[] {
  return Object.entries(landmarks).flatMap(([name, rule]) => (rule.test(listing) ? [name] : []));
}

/** `expected` is every rule that this instance of the engine has had. Pass it to the next call. */
export function judgeEngineRules(
  before: EngineRules | undefined,
  found: EngineRules,
): { readonly expected: EngineRules; readonly isLost: boolean } {
  const had = before?.instance === found.instance ? before.landmarks : [];
  const all = Object.keys(landmarks).filter(
    (it) => had.includes(it) || found.landmarks.includes(it),
  );
  return { expected: { ...found, landmarks: all }, isLost: all.length > found.landmarks.length };
}
