import type { NetworkUse } from "@swarmkit/spec/problems";
import type { Table } from "./table.ts";

export function toMemberTable({ members }: NetworkUse): Table {
  const rows = members.map(({ kind, name, address, version6Address, node, state }) => [
    kind,
    name,
    version6Address ? `${address}, ${version6Address}` : address,
    node,
    state,
  ]);
  return { columns: ["Kind", "Name", "Address", "Node", "State"], rows };
}
