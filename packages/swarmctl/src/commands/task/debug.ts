import { getCodec } from "@swarmkit/proto";
import { readLabel } from "@swarmkit/spec/labels";
import { stackLabel } from "@swarmkit/spec/stack";
import { usageError } from "../../base/errors.ts";
import { textFlag, toggle } from "../../cli/flags/flag-records.ts";
import { type ContainerFlags, containerFlags, oneOffFlags } from "../../cli/flags/process-flags.ts";
import { type AnyCommand, defineCommand } from "../../operations/command/define-command.ts";
import { findImageChange } from "../../operations/service/find-image-change.ts";
import { findRunning } from "../../operations/task/find-running.ts";
import { type OneOffOptions, runOneOff } from "../../operations/task/one-off.ts";

interface DebugFlags extends OneOffOptions, ContainerFlags {
  readonly image: string;
  readonly noResolveImage: boolean;
  readonly withRegistryAuth: boolean;
}

export const taskDebug: AnyCommand = defineCommand<DebugFlags>({
  summary: "Run a temporary container in a task's PID and network namespaces",
  argument: { name: "task", completes: "task" },
  moreArguments: [{ name: "command", isVariadic: true, endsFlags: true }],
  flags: {
    image: textFlag("image", "image with the debugging tools (required)"),
    ...containerFlags,
    ...oneOffFlags,
    noResolveImage: toggle("do not resolve the image's tag to a digest"),
    withRegistryAuth: toggle("send your 'docker login' credentials to the node"),
  },
  async run(context, { names: [name], more: args, flags: options }) {
    if (!options.image) {
      const remedy = "name one that has your tools, as in '--image busybox'";
      throw usageError("--image is missing", "the debug container needs an image", remedy);
    }
    const { container = "" } = options;
    const { task } = await findRunning(context, name, container);
    const labels = { ...task.spec.container?.labels, ...task.serviceAnnotations.labels };
    const stack = readLabel(labels, stackLabel);
    const { image: wanted, noResolveImage = false, withRegistryAuth = false } = options;
    const lookup = { image: wanted, noResolveImage, withRegistryAuth, stack };
    const { apply, warnings } = await findImageChange(context, lookup);
    context.report(warnings);
    const { image = "", pullOptions } =
      apply(getCodec("ServiceSpec").create({ task: { container: {} } })).task.container ?? {};
    const request = { taskId: task.id, image, registryAuth: pullOptions?.registryAuth ?? "" };
    await runOneOff(context, { args, options }, (process) =>
      context.client.call("DebugTask", { ...request, container, process }),
    );
  },
});
