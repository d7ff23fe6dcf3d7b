import { stackOf } from "@swarmkit/spec/stack";
import { type ListFlags, listFlags, writeList } from "../../cli/print/output-flags.ts";
import {
  type AnyCommand,
  defineCommand,
  type FlagRecords,
} from "../../operations/command/define-command.ts";
import { listComposeRisks } from "../../stack/adopt/compose-risks.ts";

interface Flags extends Omit<ListFlags, "filter"> {
  readonly composeRisks: boolean;
}

const { filter, ...flagRecords } = listFlags<never>({});

export const stackLs: AnyCommand = defineCommand<Flags>({
  summary: "List stacks",
  flags: {
    ...(flagRecords as FlagRecords<Omit<ListFlags, "filter">>),
    // `down` runs this on a manager.
    composeRisks: { kind: "switch", summary: "list what Compose would lack", isHidden: true },
  },
  async run(context, { flags }) {
    if (flags.composeRisks === true)
      return context.write(`${JSON.stringify(await listComposeRisks(context))}\n`);
    const { services } = await context.client.call("ListServices", {});
    const counts = new Map<string, number>();
    for (const service of services) {
      const stack = stackOf(service);
      if (stack !== undefined) counts.set(stack, (counts.get(stack) ?? 0) + 1);
    }
    const stacks = [...counts].sort(([left], [right]) =>
      left.localeCompare(right, "en", { numeric: true }),
    );
    await writeList(context, flags, {
      objects: stacks.map(([name, count]) => ({ id: name, name, services: count })),
      makeTable: () => ({
        columns: ["Name", "Services"],
        rows: stacks.map(([name, count]) => [name, String(count)]),
      }),
      makeRows: async () => ({
        headings: { Name: "NAME", Services: "SERVICES", Orchestrator: "ORCHESTRATOR" },
        rows: stacks.map(([name, count]) => ({
          values: { Name: name, Services: String(count), Orchestrator: "Swarm" },
        })),
      }),
    });
  },
});
