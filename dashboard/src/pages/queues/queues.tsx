import { keepPreviousData, useQuery } from "@tanstack/react-query";
import { useState } from "react";
import { type Answer, callV5, path } from "../../api";
import { count, duration } from "../../format";
import { useText } from "../../i18n";
import { ActButton, ConfirmButton, FormButton, Page, Tag, useAct } from "../../parts/basics";
import { Mono } from "../../parts/links";
import { ParkedKeysTable } from "../../parts/parked_keys";
import { type Column, DataTable } from "../../parts/table";
import type { Queue } from "../../types";
import { BacklogTable } from "./backlog";
import { QueueForm } from "./queue_form";

const SMALL = { variant: "default", size: "xs" } as const;

function BacklogButton({ queue, dead }: { queue: string; dead?: boolean }) {
  const t = useText();
  const { act } = useAct([["queues"]]);
  const name = dead ? `${queue}.dead` : queue;
  const owner = path("queue", name);
  const actions = (id: string) => (
    <div className="row actions">
      <ActButton {...SMALL} onClick={() => act(() => callV5("POST", `${owner}/requeue`, { query: { id } }))}>
        {t("queues.retry")}
      </ActButton>
      <ConfirmButton
        label={t("common.delete")}
        help={t("queues.dropHelp")}
        onConfirm={() => act(() => callV5("DELETE", `${owner}/messages`, { query: { id } }))}
      />
    </div>
  );
  return (
    <FormButton
      {...SMALL}
      label={t(dead ? "queues.dead_letters" : "queues.backlog")}
      title={name}
      dialogSize="60rem"
    >
      {() => (
        <BacklogTable owner={owner} actions={dead ? actions : undefined}>
          {dead && (
            <ConfirmButton
              label={t("queues.requeue")}
              help={t("queues.requeueHelp", { name: queue })}
              onConfirm={() => act(() => callV5("POST", `${owner}/requeue`))}
            />
          )}
          <ConfirmButton
            label={t("queues.purge")}
            help={t("queues.purgeHelp", { name })}
            onConfirm={() => act(() => callV5("DELETE", `${owner}/messages`))}
          />
        </BacklogTable>
      )}
    </FormButton>
  );
}

function Actions({ queue }: { queue: Queue }) {
  const t = useText();
  const { act } = useAct([["queues"]]);
  const { name, configured } = queue;
  return (
    <div className="row">
      <BacklogButton queue={name} />
      <BacklogButton queue={name} dead />
      {!!queue.stats?.parked?.keys && (
        <FormButton {...SMALL} label={t("parked.title")} title={name} dialogSize="60rem">
          {() => <ParkedKeysTable parked={queue.stats?.parked} />}
        </FormButton>
      )}
      {!configured && (
        <>
          <FormButton {...SMALL} label={t("queues.edit")}>
            {(close) => <QueueForm queue={queue} done={close} />}
          </FormButton>
          <ConfirmButton
            label={t("common.delete")}
            help={t("queues.deleteHelp", { name })}
            onConfirm={() => act(() => callV5("DELETE", path("queue", name)))}
          />
        </>
      )}
    </div>
  );
}

export function Queues() {
  const t = useText();
  const [query, setQuery] = useState({ page: 1, limit: 20 });
  const found = useQuery({
    queryKey: ["queues", query],
    queryFn: () => callV5<Answer<Queue[]>>("GET", "queues", { query }),
    placeholderData: keepPreviousData,
    refetchInterval: 2000,
  });
  const figures = (["messages", "inflight", "consumers", "dead_letters"] as const).map(
    (figure): Column<Queue> => ({
      title: t(`queues.${figure}`),
      sort: ({ stats }) => stats?.[figure] ?? 0,
      cell: ({ stats }) => stats && count(stats[figure]),
    }),
  );
  return (
    <Page
      title={t("nav.queues")}
      aside={<FormButton label={t("queues.add")}>{(close) => <QueueForm done={close} />}</FormButton>}
    >
      <DataTable
        label={t("nav.queues")}
        rows={found.data?.data}
        error={found.error}
        meta={found.data?.meta}
        paging={{ ...query, set: (page, limit) => setQuery({ page, limit }) }}
        rowKey={(row) => row.name}
        empty={t("queues.empty")}
        columns={[
          {
            title: t("queues.name"),
            sort: (row) => row.name,
            cell: ({ name, stats }) => (
              <>
                <Mono>{name}</Mono>{" "}
                {(!stats || stats.full) && (
                  <Tag tone="bad">{t(stats ? "queues.full" : "queues.unavailable")}</Tag>
                )}
              </>
            ),
          },
          { title: t("queues.topic_filter"), cell: (row) => <Mono>{row.topic_filter}</Mono> },
          ...figures,
          {
            title: t("queues.oldest"),
            cell: ({ stats }) => (stats?.messages ? duration(Math.round(stats.oldest_age_ms / 1000)) : ""),
          },
          { title: t("common.actions"), kind: "acts", cell: (row) => <Actions queue={row} /> },
        ]}
      />
    </Page>
  );
}
