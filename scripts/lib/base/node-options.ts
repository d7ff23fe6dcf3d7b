/**
 * Node options for swarmd. In a large swarm, much of what a manager allocates is long-lived and is copied whenever V8's
 * young generation fills up. This semi-space size reduces the time spent on that by a fifth.
 */
export const swarmdOptions: readonly string[] = ["--max-semi-space-size=64"];

/** Short commands exit before they allocate this much, so they spend no time on garbage collection. */
export const swarmctlOptions: readonly string[] = ["--min-semi-space-size=3"];

/**
 * Returns shell code that enables Node's compile cache. Without the cache, a short command spends most of its time
 * compiling. Root uses /var/cache, so that `sudo` does not write to the invoking user's home directory.
 */
export function keepCompiled(name: string): string {
  return [
    "cache=/var/cache",
    `[ -w "$cache" ] || cache=\${XDG_CACHE_HOME:-$HOME/.cache}`,
    `export NODE_COMPILE_CACHE="\${NODE_COMPILE_CACHE-$cache/${name}}"`,
  ].join("; ");
}
