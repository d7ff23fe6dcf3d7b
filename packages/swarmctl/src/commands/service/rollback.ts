import { type AnyCommand, defineCommand } from "../../define-command.ts";
import { findService } from "../find-object.ts";
import { rollBack } from "./roll-back.ts";
import { type WaitFlags, waitFlags } from "./wait-flags.ts";

export const serviceRollback: AnyCommand = defineCommand<WaitFlags>({
  summary: "Revert a service to its previous configuration",
  argument: { name: "service", completes: "service" },
  flags: waitFlags,
  async run(context, { names: [wanted], flags }) {
    await rollBack(context, await findService(context, wanted), flags);
  },
});
