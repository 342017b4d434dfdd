// The live tree of topics: the retained messages, and what is published while the page is open.

import "./tree.css";
import { Button, TextInput } from "@mantine/core";
import { useDebouncedValue, useForceUpdate } from "@mantine/hooks";
import { ArrowDown, ChevronsUpDown } from "lucide-react";
import { useRef, useState } from "react";
import { count } from "../../format";
import { useText } from "../../i18n";
import { Card, ErrorNote, Note, Page } from "../../parts/basics";
import { Mono } from "../../parts/links";
import { TapNotes } from "../../parts/tap_notes";
import { useRetained, useTap } from "../../tap";
import { Details } from "./details";
import { TopicTree } from "./model";
import { Rows } from "./rows";

const RETAINED_MAX = 150_000;

function LiveTree({
  filter,
  search,
  watch,
}: {
  filter: string;
  search: string;
  watch: (filter: string) => void;
}) {
  const t = useText();
  const changed = useForceUpdate();
  const [tree] = useState(() => new TopicTree());
  const status = useTap(filter, "topic", (messages, seconds) => {
    tree.addLive(messages, seconds);
    changed();
  });
  const retained = useRetained(filter, status, RETAINED_MAX, (messages) => {
    tree.addRetained(messages);
    changed();
  });
  const details = useRef<HTMLDivElement>(null);
  // On a narrow screen, the details are below the tree.
  const revealDetails = () => {
    const element = details.current;
    if (element && element.offsetWidth === element.parentElement?.offsetWidth)
      requestAnimationFrame(() => element.scrollIntoView());
  };
  const SortIcon = tree.sortsByRate ? ArrowDown : ChevronsUpDown;
  if (!status.open && status.error) return <ErrorNote error={status.error} />;
  const total = t(retained.state === "loading" ? "tree.loading" : "tree.total", {
    n: count(tree.root.topics),
  });
  return (
    <>
      <TapNotes status={status} />
      {!!retained.error && <ErrorNote error={retained.error} />}
      {(tree.full || retained.state === "truncated") && <Note tone="warn">{t("tree.full")}</Note>}
      <div className="grid-tree">
        <Card flush title={<Mono>{filter}</Mono>} hint={total}>
          <div className="tree-head">
            <span aria-hidden>{t("tree.columns")}</span>
            <span aria-hidden className="tree-figure">
              {t("nav.topics")}
            </span>
            <button
              type="button"
              className="tree-figure tree-sort"
              aria-label={t("tree.sortByRate")}
              aria-pressed={tree.sortsByRate}
              onClick={() => {
                tree.toggleOrder();
                changed();
              }}
            >
              {t("tree.rate")}
              <SortIcon size={12} aria-hidden />
            </button>
          </div>
          <Rows key={search} tree={tree} search={search} changed={changed} topicClicked={revealDetails} />
        </Card>
        <div ref={details} className="tree-details">
          <Details tree={tree} filter={filter} watch={watch} />
        </div>
      </div>
    </>
  );
}

export function TopicTreePage() {
  const t = useText();
  const [typed, setTyped] = useState("#");
  const [watched, setWatched] = useState({ filter: "#", run: 0 });
  const [search, setSearch] = useState("");
  const [settledSearch] = useDebouncedValue(search, 200);
  const watch = (filter: string) => {
    setTyped(filter);
    setWatched({ filter, run: watched.run + 1 });
  };
  return (
    <Page title={t("nav.tree")}>
      <div className="card grid-tree">
        <form
          className="fields"
          onSubmit={(event) => {
            event.preventDefault();
            watch(typed || "#");
          }}
        >
          <TextInput
            className="grow"
            label={t("subs.filter")}
            value={typed}
            onChange={(event) => setTyped(event.currentTarget.value)}
          />
          <Button type="submit">{t("tree.watch")}</Button>
        </form>
        <TextInput
          label={t("tree.search")}
          value={search}
          onChange={(event) => setSearch(event.currentTarget.value)}
        />
      </div>
      <LiveTree key={watched.run} filter={watched.filter} search={settledSearch} watch={watch} />
    </Page>
  );
}
