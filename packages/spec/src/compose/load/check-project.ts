// Checks a project for consistency, for example that every referenced object is declared.
import { suggest } from "../../parse/index.ts";
import type { ComposeProject } from "../model/file.ts";
import type { ComposeService } from "../model/service.ts";
import { placeOf } from "../shape/origin.ts";
import type { Place } from "../source/place.ts";
import type { Problems } from "../source/problems.ts";
import { formatCycle } from "./format-cycle.ts";

export function checkProject(project: ComposeProject, problems: Problems): void {
  if (project.services.size === 0 && problems.count("error") === 0) {
    const why = "the files define no services";
    problems.refuse(undefined, {
      what: "there is nothing to run",
      why,
      remedy: "specify a Compose file that defines a service",
    });
  }
  for (const [name, service] of project.services) {
    const checker = new ServiceChecker(project, problems, { name, service });
    checker.check();
  }
  for (const section of ["secrets", "configs"] as const) {
    for (const [key, data] of project[section]) {
      const { file, environment, content, driver, external } = data;
      const sources = [file, environment, content, driver, external || undefined];
      if (sources.some((source) => source !== undefined)) continue;
      problems.refuse(placeOf(project[section], key), {
        what: `${section}.${key} cannot be used`,
        why: "it has no data source",
        remedy: "add file, environment or content, or set external: true if it already exists",
      });
    }
  }
  checkCycles(project, problems);
}

interface CheckedService {
  readonly name: string;
  readonly service: ComposeService;
}

class ServiceChecker {
  readonly #project: ComposeProject;
  readonly #problems: Problems;
  readonly #name: string;
  readonly #service: ComposeService;

  constructor(project: ComposeProject, problems: Problems, { name, service }: CheckedService) {
    this.#project = project;
    this.#problems = problems;
    this.#name = name;
    this.#service = service;
  }

  check(): void {
    this.#checkImage();
    this.#checkNames();
    this.#checkTwice();
    this.#checkTargets();
  }

  #refuse(place: Place | undefined, what: string, why: string, remedy: string): void {
    const path = `services.${this.#name}${what === "" ? "" : `.${what}`}`;
    const whole = placeOf(this.#project.services, this.#name);
    this.#problems.refuse(place ?? whole, { what: `${path} cannot be used`, why, remedy });
  }

  #checkImage(): void {
    const { image = "", build, provider, network_mode, networks } = this.#service;
    if (image === "" && build === undefined && provider === undefined) {
      this.#refuse(undefined, "", "it has no image", "add image: NAME");
    }
    if (network_mode !== undefined && networks !== undefined) {
      const place = placeOf(this.#service, "network_mode");
      const why = "network_mode and networks are mutually exclusive";
      this.#refuse(place, "network_mode", why, "remove one of the two");
    }
  }

  /** Checks the service's references to other sections of the project. */
  #checkNames(): void {
    const { networks, secrets = [], configs = [], volumes = [], depends_on } = this.#service;
    const project = this.#project;
    for (const network of networks?.keys() ?? []) {
      const place = placeOf(networks, network) ?? placeOf(this.#service, "networks");
      this.#checkName("networks", network, place);
    }
    for (const [key, references] of [
      ["secrets", secrets],
      ["configs", configs],
    ] as const) {
      for (const [index, { source }] of references.entries()) {
        this.#checkName(key, source, placeOf(references, index));
      }
    }
    for (const [index, { type, source }] of volumes.entries()) {
      if (type === "volume" && source !== undefined) {
        this.#checkName("volumes", source, placeOf(volumes, index));
      }
    }
    for (const [other, { required }] of depends_on ?? []) {
      if (project.services.has(other) || !required) continue;
      const why = `service ${other} is not defined`;
      this.#refuse(
        placeOf(depends_on, other),
        "depends_on",
        why,
        `define ${other}, or remove the dependency`,
      );
    }
  }

  #checkName(
    section: "networks" | "volumes" | "secrets" | "configs",
    name: string,
    place: Place | undefined,
  ): void {
    if (this.#project[section].has(name)) return;
    const why = `"${name}" is not declared in the top-level ${section} section`;
    // Suggest a similar name first: declaring a mistyped name would create an empty volume or a separate network.
    const similar = suggest(name, [...this.#project[section].keys()]);
    const declare =
      similar === undefined ? `add ${name} under ${section}:` : `did you mean ${similar}?`;
    // A path that does not start with a dot is parsed as a volume name.
    const remedy = name.includes("/") ? `use ./${name} to mount a directory` : declare;
    this.#refuse(place, section, why, remedy);
  }

  /** Rejects conflicts between legacy service-level settings and their equivalents under `deploy`. */
  #checkTwice(): void {
    const { deploy, scale, cpus, mem_limit, mem_reservation, pids_limit } = this.#service;
    const { limits, reservations } = deploy?.resources ?? {};
    const both = [
      ["scale", scale, deploy?.replicas, "deploy.replicas"],
      ["cpus", cpus, limits?.cpus, "deploy.resources.limits.cpus"],
      ["mem_limit", mem_limit, limits?.memory, "deploy.resources.limits.memory"],
      [
        "mem_reservation",
        mem_reservation,
        reservations?.memory,
        "deploy.resources.reservations.memory",
      ],
      ["pids_limit", pids_limit, limits?.pids, "deploy.resources.limits.pids"],
    ] as const;
    for (const [key, old, present, path] of both) {
      if (old === undefined || present === undefined || old === present) continue;
      const why = `it is ${old}, but ${path} is ${present}`;
      this.#refuse(placeOf(this.#service, key), key, why, "remove one of the two");
    }
  }

  #checkTargets(): void {
    const { volumes = [], tmpfs = [] } = this.#service;
    const known = new Set(volumes.map(({ target }) => target));
    for (const [index, mount] of tmpfs.entries()) {
      const [target = ""] = mount.split(":");
      if (known.has(target)) {
        const why = `another mount already uses ${target}`;
        this.#refuse(placeOf(tmpfs, index), "tmpfs", why, "choose another path");
      }
      known.add(target);
    }
  }
}

/** Depth-first search with an explicit stack, because a dependency chain can include every service. */
function checkCycles({ services }: ComposeProject, problems: Problems): void {
  const chain: string[] = [];
  /** The unvisited dependencies of each service in the chain. The first iterator covers all services. */
  const left: Iterator<string>[] = [services.keys()];
  /** Each visited service's index in the chain, or "done". */
  const states = new Map<string, number | "done">();
  while (left.length > 0) {
    const name: string | undefined = left.at(-1)?.next().value;
    if (name === undefined) {
      left.pop();
      states.set(chain.pop() ?? "", "done");
      continue;
    }
    const state = states.get(name);
    if (state === undefined) {
      states.set(name, chain.length);
      chain.push(name);
      left.push((services.get(name)?.depends_on ?? new Map()).keys());
    } else if (state !== "done") {
      problems.refuse(placeOf(services.get(name)?.depends_on, chain[state + 1] ?? name), {
        what: `services.${name}.depends_on cannot be used`,
        why: `the services form a dependency cycle: ${formatCycle(chain, state)}`,
        remedy: "remove one of these dependencies",
      });
    }
  }
}
