// One resource: its figures on each node, and its settings.

import { Select, TextInput } from "@mantine/core";
import { useMutation } from "@tanstack/react-query";
import { useState } from "react";
import { Link, useLocation } from "wouter";
import { rulePage } from "../../address";
import { call, path, post, put } from "../../api";
import { useServerText, useText } from "../../i18n";
import { ActButton, Card, ErrorNote, Loading, Note, Page, Refresh, useAct } from "../../parts/basics";
import { NodeLink } from "../../parts/links";
import { Inputs, ParamFields, typedParams } from "../../parts/params";
import { ParkedKeysTable } from "../../parts/parked_keys";
import { DataTable } from "../../parts/table";
import { useLeaveGuard } from "../../parts/unsaved";
import { useViewer } from "../../session";
import type { Resource, ResourceType, SinkNode } from "../../types";
import { BlockingRecords } from "./blocking_records";
import { KEYS, NEW, useFixedList, useStored } from "./common";
import { DeadLetters } from "./dead_letters";
import { groupParams, presets, usesUnverifiedTls } from "./form_layouts";
import { counterColumn, useFigureColumns, useSinks } from "./sinks";

function SinkNodes({ id }: { id: string }) {
  const t = useText();
  const sinks = useSinks();
  const viewer = useViewer();
  const figures = useFigureColumns();
  const sink = sinks.data?.data.find((one) => one.id === id);
  return (
    <>
      <DataTable<SinkNode>
        label={t("nav.nodes")}
        rows={sinks.data && (sink?.nodes ?? [])}
        error={sinks.error}
        meta={sinks.data?.meta}
        rowKey={(row) => row.node}
        columns={[
          { title: t("common.node"), sort: (row) => row.node, cell: (row) => <NodeLink node={row.node} /> },
          ...figures,
          ...(["retried", "dropped", "received"] as const).map((name) =>
            counterColumn(t(`sinks.${name}`), name),
          ),
        ]}
      />
      {sink && sink.rules.length > 0 && (
        <div className="row">
          <span className="hint">{t("nav.rules")}</span>
          {sink.rules.map((rule) => (
            <Link key={rule} to={rulePage(rule)} className="link mono">
              {rule}
            </Link>
          ))}
        </div>
      )}
      {!viewer && !!sink?.backlog && <BlockingRecords sink={id} />}
      <ParkedKeysTable parked={sink?.parked} />
      {!viewer && !!sink?.dead_letters && <DeadLetters sink={id} total={sink.dead_letters} />}
    </>
  );
}

function ResourceForm({ stored, types }: { stored: Resource | undefined; types: ResourceType[] }) {
  const t = useText();
  const serverText = useServerText();
  const viewer = useViewer();
  const [, navigate] = useLocation();
  const { attempt } = useAct(KEYS);
  const typeNamed = (name: string) => types.find((one) => one.name === name);
  const [resource, setResource] = useState({
    id: stored?.id ?? "",
    type: stored?.type ?? "web_hook",
    description: stored?.description ?? "",
    config: stored?.config ?? presets(typeNamed("web_hook")),
  });
  const allowLeaving = useLeaveGuard(resource);
  const type = typeNamed(resource.type);
  const send = useMutation({
    mutationFn: async (purpose: "test" | "save") => {
      const body = { ...resource, config: typedParams(resource.config, type?.params ?? {}, t) };
      // With an ID, the test uses the secrets that are stored under it.
      if (purpose === "test")
        return call("POST", "resources", { query: { test: true }, body: { ...body, id: stored?.id } });
      await attempt(() => (stored ? put(path("resources", stored.id), body) : post("resources", body)));
      allowLeaving();
      navigate("/sinks");
    },
    gcTime: 0,
    networkMode: "always",
  });
  const change = (part: Partial<typeof resource>) => {
    setResource({ ...resource, ...part });
    send.reset();
  };
  const running = send.isPending ? send.variables : undefined;
  return (
    <form
      autoComplete="off"
      onSubmit={(event) => {
        event.preventDefault();
        send.mutate("save");
      }}
    >
      <Inputs readOnly={viewer || stored?.configured === true}>
        {stored?.configured && <Note>{t("rules.configured")}</Note>}
        <Card>
          <div className="grid-params">
            <Select
              label={t("sinks.type")}
              allowDeselect={false}
              readOnly={stored !== undefined}
              data={types.map(({ name, title }) => ({ value: name, label: serverText(title.en) }))}
              value={resource.type}
              onChange={(name) => name && change({ type: name, config: presets(typeNamed(name)) })}
            />
            <TextInput
              label="ID"
              placeholder={t("rules.generated")}
              readOnly={stored !== undefined}
              value={resource.id}
              onChange={(event) => change({ id: event.currentTarget.value })}
            />
            <TextInput
              label={t("rules.description")}
              value={resource.description}
              onChange={(event) => change({ description: event.currentTarget.value })}
            />
          </div>
        </Card>
        <Card title={t("nav.settings")} hint={t("params.defaults")}>
          <ParamFields
            key={resource.type}
            groups={groupParams(resource.type, type?.params ?? {})}
            values={resource.config}
            onChange={(config) => change({ config })}
          />
        </Card>
        {type && usesUnverifiedTls(type, resource.config) && <Note tone="warn">{t("sinks.unverified")}</Note>}
        {resource.type === "bridge_mqtt" && !stored?.configured && <Note>{t("sinks.bridgeHelp")}</Note>}
        {send.error && <ErrorNote error={send.error} />}
        {send.isSuccess && send.variables === "test" && <Note tone="good">{t("sinks.reachable")}</Note>}
        <div className="row" style={{ justifyContent: "flex-end" }}>
          <ActButton variant="default" loading={running === "test"} onClick={() => send.mutate("test")}>
            {t("sinks.test")}
          </ActButton>
          <ActButton type="submit" loading={running === "save"}>
            {t("common.save")}
          </ActButton>
        </div>
      </Inputs>
    </form>
  );
}

export function SinkEditor({ id }: { id: string }) {
  const t = useText();
  const stored = useStored<Resource>("resources", id);
  const types = useFixedList<ResourceType>("resource_types");
  const error = stored.error ?? types.error;
  return (
    <Page title={id === NEW ? t("sinks.new") : id} aside={stored.data && <Refresh keys={KEYS} />}>
      {stored.data && <SinkNodes id={id} />}
      {types.data && (stored.data || id === NEW) ? (
        <ResourceForm key={id} stored={stored.data?.data} types={types.data.data} />
      ) : error ? (
        <ErrorNote error={error} />
      ) : (
        <Loading />
      )}
    </Page>
  );
}
