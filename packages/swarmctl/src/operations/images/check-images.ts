// Asks the leader which services have newer images in their registries.
import type { CheckedImage, Service } from "@swarmkit/proto/types";
import { stackOf } from "@swarmkit/spec/stack";
import { CliError, usageError } from "../../base/errors.ts";
import { ignoring } from "../../client/rpc-error.ts";
import type { CommandContext } from "../command/context.ts";
import { findService } from "../find-object.ts";

export interface Selection {
  readonly names: readonly string[];
  readonly stack: string | undefined;
}

export interface CheckedService {
  readonly service: Service;
  readonly images: readonly CheckedImage[];
}

/** Without names or a stack, checks all services that the user can see. The result is sorted by name. */
export async function checkImages(
  context: CommandContext,
  selection: Selection,
  checksPlatforms = false,
): Promise<readonly CheckedService[]> {
  const services = new Map((await selectServices(context, selection)).map((it) => [it.id, it]));
  const response = await context.client
    .call("CheckImages", { serviceIds: [...services.keys()], checksPlatforms })
    .catch(ignoring("UNIMPLEMENTED"));
  if (response === undefined) {
    throw new CliError("failed", {
      what: "cannot check for newer images",
      why: "this manager or the leader runs Docker or an older swarmd",
      remedy: "upgrade the managers",
    });
  }
  const images = Map.groupBy(response.images, ({ serviceId }) => serviceId);
  return [...services.values()]
    .sort((left, right) => (left.spec.annotations.name < right.spec.annotations.name ? -1 : 1))
    .map((service) => ({ service, images: images.get(service.id) ?? [] }));
}

async function selectServices(
  context: CommandContext,
  { names, stack }: Selection,
): Promise<readonly Service[]> {
  if (names.length > 0 && stack !== undefined)
    throw usageError(
      "--stack cannot be used with services",
      "both select services",
      "use only one of them",
    );
  if (names.length > 0) return await Promise.all(names.map((name) => findService(context, name)));
  const { services } = await context.client.call("ListServices", {});
  const selected = services.filter((it) => stack === undefined || stackOf(it) === stack);
  if (stack === undefined || selected.length > 0) return selected;
  throw new CliError("not-found", {
    what: `stack ${stack} not found`,
    why: "no service belongs to it",
    remedy: "run 'swarmctl stack ls' to list the stacks",
  });
}
