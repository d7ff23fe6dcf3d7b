import type { CertificateStatus } from "@swarmkit/proto/types";
import { type FilterKeys, filterObjects, prefixKey } from "../../cli/filters/filter-key.ts";
import { type ListFlags, listFlags, writeList } from "../../cli/print/output-flags.ts";
import { toCertificateTable } from "../../format/networks/gateway.ts";
import { type AnyCommand, defineCommand } from "../../operations/command/define-command.ts";

const keys: FilterKeys<CertificateStatus> = { name: prefixKey(({ name }) => name) };

export const certificateLs: AnyCommand = defineCommand<ListFlags>({
  summary: "List the gateway's certificates",
  flags: listFlags(keys),
  async run(context, { flags }) {
    const { certificates: all } = await context.client.call("GetGateway", {});
    const certificates = filterObjects(keys, flags.filter, all);
    await writeList(context, flags, {
      objects: certificates,
      makeTable: () => toCertificateTable(certificates, context.nowMs),
    });
  },
});
