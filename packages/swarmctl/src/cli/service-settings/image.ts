// Settings for a service's image, its digest and registry credentials.

import { getCodec } from "@swarmkit/proto";
import type { ServiceSpec } from "@swarmkit/proto/types";
import { formatImageName, parseImageName } from "@swarmkit/spec";
import { autoUpdatePolicy, isPushedImage } from "@swarmkit/spec/images";
import { readPolicy } from "@swarmkit/spec/policies";
import { stackOf } from "@swarmkit/spec/stack";
import { detail } from "../../format/details.ts";
import { changeContainer } from "../../operations/service/change-spec.ts";
import { findImageChange } from "../../operations/service/find-image-change.ts";
import { textFlag, toggle } from "../flags/flag-records.ts";
import { labels } from "./service.ts";
import { type Setting, spell } from "./setting.ts";

export const image: Setting = {
  field: "task.container.image",
  isCommon: true,
  isSlow: true,
  spellings: spell("image", textFlag("image", "container image")),
  shown: {
    place: "container",
    toDetails: ({ spec }, depth) => detail(depth, "Image", spec.task.container?.image ?? ""),
  },
  findChange: async (context, values, before) => {
    const keys = ["image", "noResolveImage", "withRegistryAuth"];
    if (keys.every((key) => values[key] === undefined)) return undefined;
    // The same command can put the service in a stack. The labels' own setting has printed its notes already.
    const relabel = await labels.findChange(context, { ...values, quiet: true }, before);
    const spec = before ?? getCodec("ServiceSpec").create({});
    const stack = stackOf({ spec: relabel?.(spec) ?? spec });
    const change = await findImageChange(context, { ...values, stack }, before?.task.container);
    context.report(change.warnings);
    const isPinned = String(values["image"]).includes("@");
    const follows =
      values[autoUpdatePolicy.flag] ?? readPolicy(autoUpdatePolicy, relabel?.(spec) ?? spec);
    return isPinned && follows === true ? (given) => withoutTag(change.apply(given)) : change.apply;
  },
};

/** Automatic updates would take a tag with a digest for a resolved tag, and move the service off the user's digest. */
function withoutTag(spec: ServiceSpec): ServiceSpec {
  const name = parseImageName(spec.task.container?.image ?? "");
  if (name?.digest === undefined || isPushedImage(formatImageName(name))) return spec;
  return changeContainer(spec, { image: formatImageName({ ...name, tag: undefined }) });
}

export const noResolveImage: Setting = {
  field: "task.container.image, task.placement.platforms",
  spellings: spell<boolean>("noResolveImage", toggle("do not resolve the image's tag to a digest")),
  // Handled by the `image` setting.
  findChange: async () => undefined,
};

export const withRegistryAuth: Setting = {
  field: "task.container.pullOptions.registryAuth",
  spellings: spell<boolean>(
    "withRegistryAuth",
    toggle("send your 'docker login' credentials to the nodes"),
  ),
  findChange: async () => undefined,
};
