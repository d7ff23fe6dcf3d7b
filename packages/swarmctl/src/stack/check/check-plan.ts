// Checks a stack against the current state of the swarm.

import { getCodec } from "@swarmkit/proto";
import type { PortConfig, Service } from "@swarmkit/proto/types";
import { isUpdatePaused } from "@swarmkit/spec";
import { doBlocksOverlap, parseAddressBlock } from "@swarmkit/spec/addresses";
import type { Problems, Stack } from "@swarmkit/spec/compose";
import { isPushedImage } from "@swarmkit/spec/images";
import { listParts, splitService } from "@swarmkit/spec/pods";
import { findHoldReason } from "@swarmkit/spec/releases";
import { imageLabel, stackLabel, stackOf } from "@swarmkit/spec/stack";
import type { NetworkStep } from "../plan/network-plan.ts";
import type { PlanInput, StackPlan } from "../plan/plan.ts";
import { byName, nameOf, type Present } from "../present.ts";

type Noting = Pick<Problems, "refuse" | "cannot" | "warn">;

export function checkPlan(
  { networks, data, services }: StackPlan,
  { name: stack, secrets, configs }: Stack,
  present: Present,
  problems: Noting,
  isDeployer = false,
): void {
  const missing = (path: string, kind: string, name: string, file = "") => {
    const label = isDeployer ? `--label ${stackLabel}=${stack} ` : "";
    return {
      what: `${path} cannot be used`,
      why: `${kind} ${name} does not exist in ${isDeployer ? "your stacks" : "the swarm"}`,
      remedy:
        isDeployer && !name.startsWith(`${stack}_`)
          ? `define the ${kind} in this stack, or ask an administrator to run 'swarmctl stack lend ${stack} ${kind}/${name}'`
          : `create it: swarmctl ${kind} create ${label}${name}${file}`,
    };
  };
  warnOfPausedUpdates(services, problems);
  checkDroppedBuilds(services, problems);
  for (const step of networks) {
    if (step.kind === "conflict") refuseNetwork(step, stack, problems);
    if (step.kind !== "missing") continue;
    const { key, name, place } = step.wanted;
    const problem = missing(`networks.${key}`, "network", name);
    // An overlay network cannot take the name of a host's own network.
    const bridge =
      "; if a host has a bridge network of that name, use another name, or, to reach the containers on it, add --driver bridge and constrain the services to that host";
    problems.refuse(place, isDeployer ? problem : { ...problem, remedy: problem.remedy + bridge });
  }
  for (const [kind, all, objects] of [
    ["secret", secrets, present.secrets],
    ["config", configs, present.configs],
  ] as const) {
    const names = new Set<string>(objects.map(nameOf));
    for (const { key, name, spec, place } of all) {
      if (spec !== undefined || names.has(name)) continue;
      problems.refuse(place, missing(`${kind}s.${key}`, kind, name, " FILE"));
    }
    for (const step of data) {
      if (step.wanted.kind !== kind) continue;
      const { name } = step.wanted;
      const place = all.find((one) => one.name === name)?.place;
      if (step.kind === "compare") {
        problems.warn(place, {
          what: `secret ${name} may have changed`,
          why: "this manager can check the secret's data for changes only during a deployment",
          remedy: "deploying creates a new version if the data has changed",
        });
      }
      if (step.kind !== "conflict") continue;
      problems.refuse(place, {
        what: `${kind} ${name} cannot be changed`,
        why: `it already exists with different data, and a ${kind}'s data is immutable`,
        remedy: "remove its 'name' field, so that each version gets a generated name",
      });
    }
  }
}

function refuseNetwork(
  { wanted, network, fields }: Extract<NetworkStep, { kind: "conflict" }>,
  stack: string,
  problems: Noting,
): void {
  const rename = `give it a new name ('name: ${wanted.name}-2'), which moves the services to the new network in a rolling update`;
  const remove = `run 'swarmctl stack rm ${stack}' first, which keeps the volumes`;
  const [old = [], next = []] = [network.ipam, wanted.spec?.ipam].map((ipam) =>
    ipam?.configs?.flatMap(({ subnet = "" }) => parseAddressBlock(subnet) ?? []),
  );
  // A renamed network exists beside the old one, so their subnets must differ.
  const overlaps = old.some((block) => next.some((other) => doBlocksOverlap(block, other)));
  const ifOwn = overlaps ? remove : `${rename}, or ${remove}`;
  const ifForeign = overlaps ? `change its subnet and ${rename}` : rename;
  problems.refuse(wanted.place, {
    what: `networks.${wanted.key} cannot be changed`,
    why: `network ${wanted.name} already exists with different settings (${fields.join(", ")}), and a network cannot be updated`,
    remedy: stackOf(network) === stack ? ifOwn : ifForeign,
  });
}

/** Without this warning, an empty plan would suggest that the stack is healthy. */
function warnOfPausedUpdates(services: StackPlan["services"], problems: Noting): void {
  for (const step of services) {
    if (
      step.kind === "update" &&
      step.changes.replacesTasks &&
      findHoldReason(step.service) === "paused"
    ) {
      problems.warn(undefined, {
        what: `this deployment ends the pause of service ${step.wanted.name}`,
        why: `it has a newer version (${step.changes.fields.join(", ")})`,
        remedy: `run 'swarmctl service pause ${step.wanted.name}' to pause that update too`,
      });
    }
    if (step.kind !== "keep" || !isUpdatePaused(step.service)) continue;
    const { name } = step.wanted;
    const reason = findHoldReason(step.service);
    const isHeld = reason !== undefined;
    problems.warn(undefined, {
      what: `the update of service ${name} is ${reason === "hook" || reason === "promotion" ? "held" : "paused"}`,
      why: isHeld ? (step.service.updateStatus?.message ?? "") : "its new tasks have failed",
      remedy: `run 'swarmctl service ps ${name}' to see ${isHeld ? "its tasks" : "them"}`,
    });
  }
}

/** Without `--build`, the same files replace a built image with the registry's, which may be older or may not exist. */
function checkDroppedBuilds(services: StackPlan["services"], problems: Noting): void {
  const parts = services.flatMap((step) => {
    if (step.kind !== "update" && step.kind !== "replace") return [];
    const [earlier, next] = [splitService(step.service.spec), splitService(step.spec)];
    return listParts(step.wanted).flatMap(({ role, service: wanted }, index) => {
      const before = earlier.find((one) => index === 0 || one.role.name === role.name)?.spec;
      const spec = next[index]?.spec;
      return before && spec ? [{ before, spec, wanted }] : [];
    });
  });
  for (const { before, spec, wanted } of parts) {
    const [old, image] = [before.task.container?.image ?? "", spec.task.container?.image ?? ""];
    const written = spec.annotations.labels[imageLabel];
    if (
      !isPushedImage(old) ||
      isPushedImage(image) ||
      before.annotations.labels[imageLabel] !== written
    )
      continue;
    const place = wanted.keyPlaces.get("image") ?? wanted.place;
    const what = `services.${wanted.key} switches from a built image to ${written} from its registry`;
    const remedy = "use --build or set pull_policy: build to keep building it";
    if (image.includes("@"))
      problems.warn(place, { what, why: "this deployment does not build it", remedy });
    else
      problems.cannot(place, {
        what,
        why: "that image could not be resolved",
        remedy: `${remedy}, or use --lenient if the nodes can pull it`,
      });
  }
}

/** Rejects two services that publish the same port. The second would stay pending forever. */
export function checkPorts(
  { stack, present, prunes }: Pick<PlanInput, "stack" | "present" | "prunes">,
  problems: Noting,
): void {
  const wanted = new Set(stack.services.map(({ name }) => name));
  const taken = new Map<string, string>();
  const leftovers = new Set<string>();
  for (const service of present.services) {
    const name = nameOf(service);
    if (stackOf(service) === stack.name) {
      if (prunes || wanted.has(name)) continue;
      leftovers.add(name);
    }
    for (const port of service.endpoint?.ports ?? []) taken.set(keyOf(port), name);
  }
  for (const { key, name, spec, place, keyPlaces } of stack.services) {
    const { ports } = getCodec("EndpointSpec").create(spec.endpoint ?? {});
    for (const port of ports) {
      if (port.publishedPort === 0 || port.publishMode !== "INGRESS") continue;
      const other = taken.get(keyOf(port));
      if (other !== undefined) {
        const what = `services.${key}.ports cannot be used`;
        const why = `service ${other} already publishes port ${port.publishedPort}`;
        const remedy = leftovers.has(other)
          ? `add --prune to remove ${other}, which is no longer in the files`
          : "choose another port for one of them";
        problems.refuse(keyPlaces.get("ports") ?? place, { what, why, remedy });
      }
      taken.set(keyOf(port), name);
    }
  }
}

function keyOf({ protocol, publishedPort, publishMode }: PortConfig): string {
  return `${publishMode} ${publishedPort}/${protocol}`;
}

/** On a network shared by stacks, a client outside both stacks resolves a common alias to both services. */
export function checkAliases(
  { name: stack, services }: Stack,
  present: Present,
  problems: Noting,
): void {
  const external = new Map(
    present.networks
      .filter((network) => stackOf(network) !== stack)
      .map((network) => [nameOf(network), network.id] as const),
  );
  const others = present.services.filter((service) => stackOf(service) !== stack);
  const deployed = byName(present.services);
  for (const { key, name, spec, place } of services) {
    const before = deployed.get(name);
    for (const { target = "", aliases = [] } of spec.task?.networks ?? []) {
      const id = external.get(target);
      // The remedy is up to the clients, so no later deployment could tell that it was followed.
      const added = aliases.filter((one) => before === undefined || !isCalled(before, one, id));
      const alias = added.find((one) => others.some((other) => isCalled(other, one, id)));
      if (id === undefined || alias === undefined) continue;
      const owner = others.find((other) => isCalled(other, alias, id));
      problems.warn(place, {
        what: `"${alias}" resolves to two services on network ${target}`,
        why: `${owner === undefined ? "another service" : nameOf(owner)} has the same alias`,
        remedy: `clients should use the name ${spec.annotations?.name} to reach services.${key}`,
      });
    }
  }
}

function isCalled({ spec }: Service, alias: string, networkId: string | undefined): boolean {
  return spec.task.networks.some(
    ({ target, aliases }) => target === networkId && aliases.includes(alias),
  );
}
