/** Formats an unlock key as SwarmKit's prefix followed by unpadded base64. */
export function formatUnlockKey(key: Uint8Array): string {
  return `SWMKEY-1-${Buffer.from(key).toString("base64").replaceAll("=", "")}`;
}

/** Describes the autolock state. An empty key means that autolock is off. */
export function formatManagerLock(key: Uint8Array): string {
  if (key.length === 0) {
    return "Managers not auto-locked\n\nRun 'swarmctl cluster update default --autolock' to lock them.\n";
  }
  const text = formatUnlockKey(key);
  return (
    // This line matches Go SwarmKit's output.
    `Managers auto-locked.  Unlock key: ${text}\n\n` +
    "A manager needs this key to restart:\n\n" +
    `    swarmd --unlock-key ${text}\n\n` +
    "Store the key outside the swarm's hosts. If you lose it and no manager is running, the swarm\n" +
    "cannot be recovered.\n"
  );
}
