// The order in which the services of a stack are deployed.
import type { Service } from "@swarmkit/proto/types";
import type { StackService } from "@swarmkit/spec/compose";

/** Orders each service after its dependencies. Otherwise, services that hand over a published port come first. */
export function orderServices(
  services: readonly StackService[],
  present: ReadonlyMap<string, Service>,
): readonly StackService[] {
  const publishers = new Map(
    services.flatMap(({ name, spec }) =>
      (spec.endpoint?.ports ?? []).map(({ publishedPort }) => [publishedPort, name] as const),
    ),
  );
  const handsOver = ({ name }: StackService): boolean =>
    (present.get(name)?.endpoint?.ports ?? []).some(
      ({ publishedPort }) => (publishers.get(publishedPort) ?? name) !== name,
    );
  return inDependencyOrder([...services.filter(handsOver), ...services]);
}

/** Cycles were rejected when the files were loaded. Iterative, because a chain can have thousands of services. */
function inDependencyOrder(services: readonly StackService[]): readonly StackService[] {
  const known = new Map(services.map((service) => [service.name, service]));
  const visited = new Set<StackService>();
  const ordered: StackService[] = [];
  const path: { service: StackService; dependencies: Iterator<string> }[] = [];
  const visit = (service: StackService | undefined): void => {
    if (service === undefined || visited.has(service)) return;
    visited.add(service);
    path.push({ service, dependencies: service.dependencies.keys() });
  };
  for (const service of services) {
    visit(service);
    for (let top = path.at(-1); top !== undefined; top = path.at(-1)) {
      const next = top.dependencies.next();
      if (next.done !== true) visit(known.get(next.value));
      else {
        ordered.push(top.service);
        path.pop();
      }
    }
  }
  return ordered;
}
