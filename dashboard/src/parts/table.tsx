// A table of rows that the server has in pages, or that are all here.

import { ActionIcon, Select } from "@mantine/core";
import { ArrowDown, ArrowUp, ChevronLeft, ChevronRight, ChevronsUpDown } from "lucide-react";
import type { ReactNode } from "react";
import type { Meta } from "../api";
import { count } from "../format";
import { useText } from "../i18n";
import { ErrorNote, Loading, Note } from "./basics";
import { useHistoryState } from "./history_state";

type SortValue = string | number | boolean | undefined;

export interface Column<Row> {
  title: string;
  cell: (row: Row) => ReactNode;
  /** The value to sort by. Without it the column is not sortable. */
  sort?: (row: Row) => SortValue;
  /** num: numbers to the right; acts: buttons; wrap: sentences. */
  kind?: "num" | "acts" | "wrap";
}

export interface Paging {
  page: number;
  limit: number;
  set: (page: number, limit: number) => void;
  /** The table gets all rows and cuts the page out itself, so that sorting covers every page. */
  local?: boolean;
}

interface Order {
  column: number;
  descending: boolean;
}

const collator = new Intl.Collator(undefined, { numeric: true });

function compare(a: SortValue, b: SortValue): number {
  if (typeof a === "number" && typeof b === "number") return a - b;
  return collator.compare(String(a ?? ""), String(b ?? ""));
}

function sorted<Row>(rows: Row[], columns: Column<Row>[], order: Order | null): Row[] {
  const value = order && columns[order.column]?.sort;
  if (!order || !value) return rows;
  return [...rows].sort((a, b) => compare(value(a), value(b)) * (order.descending ? -1 : 1));
}

/** A click cycles through ascending, descending and the server's order. */
function Heading<Row>({
  column,
  index,
  order,
  setOrder,
}: {
  column: Column<Row>;
  index: number;
  order: Order | null;
  setOrder: (order: Order | null) => void;
}) {
  if (!column.sort) {
    return (
      <th className={column.kind} scope="col">
        {column.title}
      </th>
    );
  }
  const direction = order?.column !== index ? "none" : order.descending ? "descending" : "ascending";
  const Icon = { none: ChevronsUpDown, ascending: ArrowUp, descending: ArrowDown }[direction];
  const next = direction === "descending" ? null : { column: index, descending: direction === "ascending" };
  return (
    <th className={column.kind} scope="col" aria-sort={direction}>
      <button type="button" className="sort" onClick={() => setOrder(next)}>
        {column.title}
        <Icon size={12} aria-hidden />
      </button>
    </th>
  );
}

export function DataTable<Row>({
  label,
  columns,
  rows,
  rowKey,
  error,
  meta,
  paging,
  empty,
}: {
  label: string;
  columns: Column<Row>[];
  rows: Row[] | undefined;
  rowKey: (row: Row, index: number) => string;
  error?: unknown;
  meta?: Meta | undefined;
  paging?: Paging;
  empty?: string;
}) {
  const t = useText();
  const [order, setOrder] = useHistoryState<Order | null>(`${label}.order`, null);
  const all = sorted(rows ?? [], columns, order);
  const shown = paging?.local ? all.slice((paging.page - 1) * paging.limit, paging.page * paging.limit) : all;
  const hasActions = columns.some((column) => column.kind === "acts");
  return (
    <section className="card flush" aria-label={label}>
      {error ? (
        <div style={{ padding: 16 }}>
          <ErrorNote error={error} />
        </div>
      ) : rows === undefined ? (
        <Loading />
      ) : rows.length === 0 ? (
        <div className="empty">{empty ?? t("common.none")}</div>
      ) : (
        <div className="scroller" role="group" aria-label={label} tabIndex={0}>
          <table className={hasActions ? "data with-actions" : "data"}>
            <thead>
              <tr>
                {columns.map((column, index) => (
                  // biome-ignore lint/suspicious/noArrayIndexKey: columns stay where they are
                  <Heading key={index} column={column} index={index} order={order} setOrder={setOrder} />
                ))}
              </tr>
            </thead>
            <tbody>
              {shown.map((row, index) => (
                <tr key={rowKey(row, index)}>
                  {columns.map((column, at) => (
                    // biome-ignore lint/suspicious/noArrayIndexKey: columns stay where they are
                    <td key={at} className={column.kind} data-label={column.title}>
                      {column.cell(row)}
                    </td>
                  ))}
                </tr>
              ))}
            </tbody>
          </table>
        </div>
      )}
      {meta?.unanswered && (
        <div style={{ padding: 12 }}>
          <Note tone="warn">{t("common.unanswered", { nodes: meta.unanswered.join(", ") })}</Note>
        </div>
      )}
      {paging && rows !== undefined && !error && (
        <Pager paging={paging} meta={meta ?? {}} shown={shown.length} isSorted={order !== null} />
      )}
    </section>
  );
}

function Pager({
  paging,
  meta,
  shown,
  isSorted,
}: {
  paging: Paging;
  meta: Meta;
  shown: number;
  isSorted: boolean;
}) {
  const t = useText();
  const { page, limit, set } = paging;
  const known = meta.count !== undefined && meta.count >= 0;
  const more = meta.hasnext ?? (known ? page * limit < (meta.count ?? 0) : shown === limit);
  return (
    <div className="table-foot">
      <span>{known && t("common.total", { n: count(meta.count ?? 0) })}</span>
      {isSorted && !paging.local && (page > 1 || more) && <span>{t("common.sortedPage")}</span>}
      <div className="row">
        <Select
          size="xs"
          w={80}
          aria-label={t("common.rows")}
          data={["20", "50", "100", "500"]}
          value={String(limit)}
          allowDeselect={false}
          onChange={(value) => set(1, Number(value))}
        />
        <ActionIcon
          variant="default"
          aria-label={t("common.previous")}
          disabled={page <= 1}
          onClick={() => set(page - 1, limit)}
        >
          <ChevronLeft size={16} />
        </ActionIcon>
        <span>{t("common.page", { n: page })}</span>
        <ActionIcon
          variant="default"
          aria-label={t("common.next")}
          disabled={!more}
          onClick={() => set(page + 1, limit)}
        >
          <ChevronRight size={16} />
        </ActionIcon>
      </div>
    </div>
  );
}
