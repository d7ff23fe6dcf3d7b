import { formatManagerLock, formatUnlockKey } from "../../format/unlock-key.ts";
import { changeCluster } from "../../operations/change-cluster.ts";
import { type AnyCommand, defineCommand } from "../../operations/command/define-command.ts";
import { findCluster } from "../../operations/find-object.ts";

interface Flags {
  readonly quiet: boolean;
  readonly rotate: boolean;
}

export const clusterUnlockKey: AnyCommand = defineCommand<Flags>({
  summary: "Show or rotate the key that unlocks managers",
  moreArguments: [{ name: "cluster", completes: "cluster" }],
  flags: {
    quiet: {
      kind: "switch",
      short: "q",
      summary: "print only the key, or nothing if autolock is off",
    },
    rotate: { kind: "switch", summary: "rotate the key first" },
  },
  async run(context, { more: [wanted], flags }) {
    const cluster = await findCluster(context, wanted);
    if (flags.rotate === true)
      await changeCluster(context, cluster, { rotation: { managerUnlockKey: true } });
    const { unlockKey } = await context.client.call("GetUnlockKey", {});
    if (flags.quiet !== true) context.write(formatManagerLock(unlockKey));
    else if (unlockKey.length > 0) context.write(`${formatUnlockKey(unlockKey)}\n`);
  },
});
