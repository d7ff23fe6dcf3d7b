// The words for a network without a free address, which the allocator, the scheduler and the nodes all report.

export function formatFullNetworks(names: readonly string[]): string {
  const subject =
    names.length > 1 ? `networks ${names.join(" and ")} have` : `network ${names[0]} has`;
  return `${subject} no free address`;
}

export function fullNetworksIn(message: string): readonly string[] {
  return (
    /networks? (\S+(?: and \S+)*) ha(?:s|ve) no free address/.exec(message)?.[1]?.split(" and ") ??
    []
  );
}

export function adviseOnFullNetwork(name: string): string {
  return `run fewer tasks on the network, or move to one with a larger --subnet; each service, task and node uses one address (see 'swarmctl network inspect ${name}')`;
}
