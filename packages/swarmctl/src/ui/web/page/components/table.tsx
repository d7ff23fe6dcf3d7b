// A sortable table that renders only the visible rows.
import { useVirtualizer } from "@tanstack/react-virtual";
import { memo, type ReactNode, useMemo, useRef, useState } from "react";
import { compareText } from "../data/order.ts";

export interface Column<Row> {
  readonly title: string;
  readonly cell: (row: Row) => ReactNode;
  readonly sortBy?: (row: Row) => string | number;
  /** Columns without a width share the remaining space. */
  readonly width?: number | string;
  /** The narrowest table that shows this column. */
  readonly from?: "medium" | "wide";
}

interface TableProps<Row> {
  readonly label: string;
  readonly columns: readonly Column<Row>[];
  readonly rows: readonly Row[];
  readonly empty: ReactNode;
}

interface Order {
  readonly title: string;
  readonly direction: "ascending" | "descending";
}

const rowHeightPx = 42;

export function Table<Row extends { readonly id: string }>({
  label,
  columns,
  rows,
  empty,
}: TableProps<Row>) {
  const [order, setOrder] = useState<Order>();
  const sorted = useMemo(() => sortRows(rows, columns, order), [rows, columns, order]);
  const scroller = useRef<HTMLElement>(null);
  const virtualizer = useVirtualizer({
    count: rows.length,
    getScrollElement: () => scroller.current,
    estimateSize: () => rowHeightPx,
    overscan: 3,
  });
  if (rows.length === 0) return empty;
  const items = virtualizer.getVirtualItems();
  const above = items[0]?.start ?? 0;
  const below = virtualizer.getTotalSize() - (items.at(-1)?.end ?? 0);
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: keyboard users must be able to scroll the table.
    <section className="table" ref={scroller} aria-label={`${label} table`} tabIndex={0}>
      <table aria-label={label} aria-rowcount={rows.length + 1}>
        <thead>
          <tr aria-rowindex={1}>
            {columns.map((column) => (
              <Header key={column.title} column={column} order={order} onSort={setOrder} />
            ))}
          </tr>
        </thead>
        <tbody style={{ paddingTop: above, paddingBottom: below }}>
          {items.map(({ index }) => {
            const row = sorted[index];
            return (
              row && (
                <tr key={row.id} aria-rowindex={index + 2} style={{ height: rowHeightPx }}>
                  <Cells row={row} columns={columns} />{" "}
                </tr>
              )
            );
          })}
        </tbody>
      </table>
    </section>
  );
}

function sizeOf(width: Column<unknown>["width"]) {
  return width === undefined ? { flex: "var(--share, 1)" } : { flex: "none", width };
}

function RowCells<Row>({ row, columns }: { row: Row; columns: readonly Column<Row>[] }): ReactNode {
  return columns.map(({ title, width, from, cell }) => {
    const content = cell(row);
    return (
      <td
        key={title}
        style={sizeOf(width)}
        data-from={from}
        title={typeof content === "string" ? content : undefined}
      >
        {content}
      </td>
    );
  });
}

/** Rows keep their identity until they change, so most updates render few cells. */
const Cells = memo(RowCells) as typeof RowCells;

function Header<Row>({
  column,
  order,
  onSort,
}: {
  column: Column<Row>;
  order: Order | undefined;
  onSort: (order: Order) => void;
}) {
  const { title, width, from, sortBy } = column;
  const current = order?.title === title ? order.direction : undefined;
  const direction = current === "ascending" ? "descending" : "ascending";
  return (
    <th scope="col" style={sizeOf(width)} data-from={from} aria-sort={current}>
      {sortBy === undefined ? (
        title
      ) : (
        <button type="button" onClick={() => onSort({ title, direction })}>
          {title}
        </button>
      )}
    </th>
  );
}

function sortRows<Row>(
  rows: readonly Row[],
  columns: readonly Column<Row>[],
  order: Order | undefined,
): readonly Row[] {
  const sortBy = columns.find(({ title }) => title === order?.title)?.sortBy;
  if (sortBy === undefined) return rows;
  const sign = order?.direction === "ascending" ? 1 : -1;
  return rows.toSorted((left, right) => {
    const [a, b] = [sortBy(left), sortBy(right)];
    return (
      sign *
      (typeof a === "number" && typeof b === "number" ? a - b : compareText(String(a), String(b)))
    );
  });
}
