// The parts of a spec that a viewer cannot see. A viewer's plan hides the same parts of the files, and compares the rest.
import type { Annotations, Driver, Mount, ServiceSpec, TaskSpec } from "@swarmkit/proto/types";
import type { Labels } from "../labels.ts";
import { mapMembers } from "../pods/members.ts";

export const hiddenText = "***";

/** Matches the last part of a name, since a router or an application may be called `passbolt` or `tokens`. */
const sensitiveLabel =
  /(?:pass|passw(?:or)?d|passphrase|pwd|secret|token|credentials?|key|auth|authorization|auth\.users|command|cmd|args|pre-deploy)$|basic_?auth\./i;

/** Removes what the read-only socket hides too: variables, registry credentials and driver options. */
export function withoutValues(task: TaskSpec): TaskSpec {
  return mapMembers(task, ({ spec }) => ({
    ...spec,
    logDriver: spec.logDriver && withoutOptions(spec.logDriver),
    // A plugin's settings include its environment variables.
    generic: spec.generic && { ...spec.generic, payload: undefined },
    container: spec.container && {
      ...spec.container,
      env: [],
      pullOptions: undefined,
      mounts: spec.container.mounts.map(hideInMount),
    },
  }));
}

function hideInMount(mount: Mount): Mount {
  const { volumeOptions } = mount;
  const driverConfig = volumeOptions?.driverConfig && withoutOptions(volumeOptions.driverConfig);
  return { ...mount, volumeOptions: volumeOptions && { ...volumeOptions, driverConfig } };
}

/** Volume and log driver options can contain passwords. */
export function withoutOptions(driver: Driver): Driver {
  return { ...driver, options: {} };
}

export function maskServiceSpec(spec: ServiceSpec): ServiceSpec {
  return { ...spec, annotations: maskAnnotations(spec.annotations), task: maskTaskSpec(spec.task) };
}

/** Masks whole commands, because any word can be a password. */
export function maskTaskSpec(task: TaskSpec): TaskSpec {
  return mapMembers(task, ({ spec }) => {
    if (spec.container === undefined) return spec;
    const { args, command, healthcheck, labels } = spec.container;
    const test = healthcheck?.test ?? [];
    const container = {
      ...spec.container,
      command: maskWords(command),
      args: maskWords(args),
      // The first word is the kind of the check.
      healthcheck: healthcheck && {
        ...healthcheck,
        test: [...test.slice(0, 1), ...maskWords(test.slice(1))],
      },
      labels: maskLabels(labels),
    };
    return { ...spec, container };
  });
}

export function maskAnnotations(annotations: Annotations): Annotations {
  return { ...annotations, labels: maskLabels(annotations.labels) };
}

/** Masks the labels that are named like a command or a credential, and the passwords in URLs. */
export function maskLabels(labels: Labels): Labels {
  const mask = (name: string, value: string): string =>
    value !== "" && sensitiveLabel.test(name)
      ? hiddenText
      : value
          .replace(/(?<=:\/\/)[^\s/]+@/g, `${hiddenText}@`)
          .replace(/(?<=[?&;])([\w.-]+)=[^&;\s]+/g, maskParameter);
  return Object.fromEntries(
    Object.entries(labels).map(([name, value]) => [name, mask(name, value)]),
  );
}

function maskParameter(whole: string, name: string): string {
  return sensitiveLabel.test(name) || /sig(?:nature)?$/i.test(name)
    ? `${name}=${hiddenText}`
    : whole;
}

function maskWords(words: readonly string[]): readonly string[] {
  return words.length === 0 ? words : [hiddenText];
}
