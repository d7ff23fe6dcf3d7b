// The warning about overlay traffic that crosses a public network unencrypted, for `up` and `doctor`.
import type { PublicPath } from "@swarmkit/spec/overlay";
import type { Reason } from "@swarmkit/spec/problems";
import { nameSome } from "../names.ts";

export interface NamedPath extends PublicPath {
  readonly name: string;
}

export function explainPublicPaths(paths: readonly NamedPath[]): Reason | undefined {
  if (paths.length === 0) return undefined;
  const exposed = nameSome(paths.map(({ address, name }) => `${address} of ${name}`));
  const settings = paths.flatMap(({ name, privateAddress }) =>
    privateAddress === undefined ? [] : `${privateAddress} on ${name}`,
  );
  // A node that has only a public address could not reach those that move to a private one.
  const alternative =
    settings.length < paths.length
      ? ""
      : `; or, if all nodes share a private network, set data-path-addr to ${nameSome(settings)}`;
  return {
    why: `overlay traffic crosses a public network unencrypted: it uses the public address ${exposed}, so others on the path can read and forge it`,
    remedy: `run 'swarmctl cluster update --encrypt-networks'${alternative}`,
  };
}
