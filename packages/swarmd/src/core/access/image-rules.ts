// The pushed images that a user may see, push, remove and run.
import type { Resource } from "@swarmkit/proto/types";
import { isPushedImage } from "@swarmkit/spec/images";
import type { Problems, RpcRules, Scope } from "./scope.ts";

export const imageRules: RpcRules = {
  ResolveImage: { deployer: {} },
};

/** Returns the reasons why a service of the stack may not run the image. */
export function checkImageUse(image: string, _stack: string, _scope: Scope): Problems {
  return isPushedImage(image) ? ["a pushed image needs the admin role"] : [];
}

/** Returns an image or tag record as a viewer or a deployer may see it. */
export function showImageRecord(resource: Resource, { user }: Scope): Resource | undefined {
  return user.role === "viewer" ? resource : undefined;
}
