/**
 * What Node is told when it runs swarmd. Much of what a manager of a large swarm takes in stays for good, and is copied
 * each time that the space for new things is full: with this one a fifth less of its time goes into that.
 */
export const swarmdOptions: readonly string[] = ["--max-semi-space-size=64"];

/** Short commands end before so much is new: none of their time goes into collecting it. */
export const swarmctlOptions: readonly string[] = ["--min-semi-space-size=3"];

/**
 * A line of shell, after which Node and the program keep what has been compiled: most of a short command's time would go
 * into that again. Root's is not in the home of whoever has used `sudo`.
 */
export function keepCompiled(name: string): string {
  return [
    "cache=/var/cache",
    `[ -w "$cache" ] || cache=\${XDG_CACHE_HOME:-$HOME/.cache}`,
    `export NODE_COMPILE_CACHE="\${NODE_COMPILE_CACHE-$cache/${name}}"`,
  ].join("; ");
}
