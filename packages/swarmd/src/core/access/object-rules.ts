// The allow list for a deployer's networks, secrets and configs.
import type {
  Annotations,
  ConfigSpec,
  Driver,
  IPAMOptions,
  NetworkSpec,
  SecretSpec,
} from "@swarmkit/proto/types";
import { overlayDriver } from "@swarmkit/spec";
import { otherMarkers } from "@swarmkit/spec/labels";
import { seriesOf } from "@swarmkit/spec/stack";
import { listFiles, listObjectClaims, listVersions } from "../records/claims.ts";
import {
  adminOnly,
  allowed,
  checkInStack,
  type FieldRule,
  fields,
  keysOf,
  labels,
  oneOf,
  ownName,
} from "./field-rules.ts";
import { ownsService, ownsStack } from "./ownership.ts";
import type { Problems, Scope } from "./scope.ts";

const network = fields<NetworkSpec>({
  annotations: fields<Annotations>({
    name: ownName,
    labels: labels(new Map()),
    indices: adminOnly("an index"),
  }),
  driverConfig: fields<Driver>({
    name: oneOf(["", overlayDriver], "a driver other than overlay"),
    // A chosen VXLAN ID could join another network.
    options: keysOf(["encrypted", "com.docker.network.driver.mtu"]),
  }),
  ipam: fields<IPAMOptions>({
    driver: fields<Driver>({
      name: oneOf(["", "default"], "an IPAM driver"),
      options: adminOnly("an IPAM option"),
    }),
    configs: allowed,
  }),
  ingress: adminOnly("the ingress network"),
  network: adminOnly("a configuration from another network"),
  attachable: allowed,
  internal: allowed,
  ipv6Enabled: allowed,
});

const dataAnnotations = fields<Annotations>({
  name: ownName,
  labels: labels(
    new Map<string, FieldRule<string>>([
      // A name stands for the newest version of its series.
      [otherMarkers.series, ownName],
      [otherMarkers.seriesNumber, allowed],
      [otherMarkers.content, allowed],
    ]),
  ),
  indices: adminOnly("an index"),
});

/** A template can read only the secrets and configs of its own task. */
const secret = fields<SecretSpec>({
  annotations: dataAnnotations,
  data: allowed,
  templating: allowed,
  driver: adminOnly("a secret driver"),
});
const config = fields<ConfigSpec>({
  annotations: dataAnnotations,
  data: allowed,
  templating: allowed,
});

export function checkNetworkAccess(spec: NetworkSpec | undefined, scope: Scope): Problems {
  return checkInStack("network", spec, scope, network);
}

export function checkSecretAccess(spec: SecretSpec | undefined, scope: Scope): Problems {
  return [...checkInStack("secret", spec, scope, secret), ...checkSeries("secret", spec, scope)];
}

export function checkConfigAccess(spec: ConfigSpec | undefined, scope: Scope): Problems {
  return [...checkInStack("config", spec, scope, config), ...checkSeries("config", spec, scope)];
}

/** A numbered version would reach the other users of a lent series with their next deployment. */
function checkSeries(
  kind: "config" | "secret",
  spec: ConfigSpec | undefined,
  scope: Scope,
): Problems {
  const given = spec?.annotations.labels ?? {};
  if (!spec || !(otherMarkers.series in given || otherMarkers.seriesNumber in given)) return [];
  const { view } = scope;
  const versions = listVersions(view, kind, { spec });
  const loans = versions
    .flatMap((it) => listObjectClaims(view, kind, it))
    .filter((it) => it.isLent);
  const isUsedByOthers = view
    .find("service", { by: "all" })
    .filter((service) => !ownsService(scope, service))
    .flatMap((service) => listFiles(service.spec, ""))
    .some(
      (file) => file.kind === kind && versions.some((it) => it.spec.annotations.name === file.name),
    );
  return loans.some(({ stack }) => isUsedByOthers || !ownsStack(scope, stack))
    ? [`another stack uses ${kind} ${seriesOf({ spec })}, so updating it needs the admin role`]
    : [];
}
