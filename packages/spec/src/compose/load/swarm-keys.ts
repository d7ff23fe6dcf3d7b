// The keys whose values only reach the swarm, where the leader checks them. Any other key may make swarmctl read a
// file, a variable or a build context of the machine that it runs on, so a key that is not listed counts as one of those.

const serviceKeys: ReadonlySet<string> = new Set([
  ...["command", "entrypoint", "environment", "healthcheck", "image", "user", "working_dir"],
  ...["annotations", "container_name", "deploy", "labels", "logging", "restart", "scale"],
  ...["dns", "dns_search", "domainname", "expose", "extra_hosts", "hostname", "networks", "ports"],
  ...["cpus", "mem_limit", "mem_reservation", "pids_limit", "shm_size", "ulimits"],
  ...["read_only", "stop_grace_period", "stop_signal", "tmpfs"],
]);

/** `keys` leads from the top of a file to the value `text`, with `[]` for an item of a list. */
export function staysInSwarm(
  [section = "", , key = "", item]: readonly string[],
  text: string,
): boolean {
  switch (section) {
    case "services":
      // An item without a value takes the user's variable of that name.
      if (key === "environment" && item === "[]") return /^[^$=]+=/.test(text);
      return serviceKeys.has(key);
    case "configs":
    case "secrets":
      return key === "content";
    case "networks":
    case "volumes":
      return true;
    default:
      // An alias is checked where it is used.
      return section.startsWith("x-") && section !== "x-upload-binds";
  }
}
