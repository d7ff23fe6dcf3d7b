import { isUpdatePaused } from "@swarmkit/spec";
import {
  formatFlags,
  type ListFlags,
  showsTable,
  writeList,
} from "../../cli/print/output-flags.ts";
import { serviceName } from "../../format/names.ts";
import { toPrintable } from "../../format/printable.ts";
import { listProjectRows, toProjectTable } from "../../format/project-table.ts";
import { type AnyCommand, defineCommand } from "../../operations/command/define-command.ts";
import { type ProjectFlags, projectFlags } from "../../stack/project/find-project.ts";
import { findMembers, listServices, servicesArgument, toKey } from "./find-services.ts";

interface Flags extends ProjectFlags, Omit<ListFlags, "filter"> {
  readonly all: boolean;
  readonly services: boolean;
}

export const projectPs: AnyCommand = defineCommand<Flags>({
  summary: "Show what the project runs now, with its health and ports",
  examples: [
    ["Show the project in this directory", "swarmctl ps"],
    ["Show another stack, with its earlier tasks", "swarmctl ps -a -p shop"],
  ],
  moreArguments: [servicesArgument],
  flags: {
    all: { kind: "switch", short: "a", summary: "also show the tasks that were replaced" },
    quiet: { kind: "switch", short: "q", summary: "print only task IDs" },
    services: { kind: "switch", summary: "print only service names" },
    ...formatFlags,
    ...projectFlags,
  },
  async run(context, { more, flags }) {
    const { client, nowMs } = context;
    const { members, stack } = await findMembers(context, flags, more);
    const services = listServices(members);
    const nameOf = stack ? toKey : serviceName;
    if (flags.services === true)
      return context.write(services.map((it) => `${nameOf(it)}\n`).join(""));
    const [{ tasks }, { nodes }] = await Promise.all([
      client.call("ListTasks", { filters: { serviceIds: services.map(({ id }) => id) } }),
      client.call("ListNodes", {}),
    ]);
    const rows = listProjectRows(services, tasks, flags.all === true);
    await writeList(context, flags, {
      objects: rows.flatMap(({ task }) => task ?? []),
      makeTable: () => toProjectTable(rows, { nameOf, nodes, nowMs }),
    });
    for (const service of showsTable(flags) ? services.filter(isUpdatePaused) : [])
      context.tell(
        `Note: ${toPrintable(`the update of ${nameOf(service)} waits: ${service.updateStatus?.message}`)}\n`,
      );
  },
});
