// The rows of the topic tree. Only those in view are in the document.

import { ChevronDown, ChevronRight } from "lucide-react";
import { type KeyboardEvent, useState } from "react";
import { compact, count } from "../../format";
import { useText } from "../../i18n";
import { Exact } from "../../parts/basics";
import { payloadText } from "../../payload";
import type { TopicNode, TopicTree } from "./model";

const ROW_PX = 28;
const IN_VIEW = 20;
const MARGIN = 10;

interface Props {
  tree: TopicTree;
  search: string;
  changed: () => void;
  topicClicked: () => void;
}

function Row({
  tree,
  search,
  changed,
  topicClicked,
  node,
  index,
}: Props & { node: TopicNode; index: number }) {
  const t = useText();
  const foldable = node.isBranch && !search;
  const level = search ? 1 : node.depth;
  const Chevron = node.expanded ? ChevronDown : ChevronRight;
  const rate = tree.rate(node);
  return (
    // biome-ignore lint/a11y: the tree has the focus and handles the keys
    <div
      id={`topic-${index}`}
      className="tree-row"
      role="treeitem"
      title={node.topic}
      aria-level={level}
      aria-selected={node === tree.selected}
      aria-expanded={foldable ? node.expanded : undefined}
      style={{ top: index * ROW_PX, height: ROW_PX, paddingLeft: `min(${level * 14 - 4}px, 40%)` }}
      onClick={() => {
        tree.select(node);
        if (foldable) tree.toggle(node);
        else topicClicked();
        changed();
      }}
    >
      <Chevron size={14} aria-hidden visibility={foldable ? "visible" : "hidden"} />
      <span className="tree-name">
        <Exact>{search ? node.topic : node.name || t("tree.emptyLevel")}</Exact>
      </span>
      <span className="tree-value mono">{node.last && payloadText(node.last, t).slice(0, 200)}</span>
      <span className="tree-figure">{node.isBranch && count(node.topics)}</span>
      <span className="tree-figure">{rate > 0 && `${compact(rate)}/s`}</span>
    </div>
  );
}

/** The keys of WAI-ARIA's tree pattern. False: another key. */
function navigate({ tree, search }: Props, key: string): boolean {
  const rows = tree.rows(search);
  const node = tree.selected;
  const at = node ? rows.indexOf(node) : -1;
  const targets: Record<string, TopicNode | undefined> = {
    ArrowDown: rows[at + 1],
    ArrowUp: rows[at - 1],
    ArrowRight: node?.isBranch ? rows[at + 1] : node,
    ArrowLeft: search ? node : node?.parent,
    Home: rows[0],
    End: rows.at(-1),
  };
  if (node?.isBranch && !search && key === (node.expanded ? "ArrowLeft" : "ArrowRight")) tree.toggle(node);
  else tree.select(targets[key]);
  return key in targets;
}

export function Rows(props: Props) {
  const t = useText();
  const { tree, search, changed } = props;
  const [top, setTop] = useState(0);
  const rows = tree.rows(search);
  const first = Math.max(0, Math.min(top, rows.length - IN_VIEW) - MARGIN);
  const shown = rows.slice(first, first + IN_VIEW + 2 * MARGIN);
  const active = shown.indexOf(tree.selected ?? tree.root);
  const onKeyDown = (event: KeyboardEvent) => {
    if (event.altKey || !navigate(props, event.key)) return;
    event.preventDefault();
    const view = event.currentTarget;
    const y = tree.rows(search).indexOf(tree.selected ?? tree.root) * ROW_PX;
    view.scrollTop = Math.min(y, Math.max(view.scrollTop, y + ROW_PX - view.clientHeight));
    changed();
  };
  if (rows.length === 0)
    return <p className="hint tree-empty">{t(search ? "common.noMatch" : "tree.empty")}</p>;
  return (
    <div
      className="tree"
      role="tree"
      tabIndex={0}
      aria-label={t("nav.tree")}
      aria-activedescendant={active < 0 ? undefined : `topic-${first + active}`}
      style={{ maxHeight: `min(${IN_VIEW * ROW_PX}px, 62vh)` }}
      onScroll={(event) => setTop(Math.floor(event.currentTarget.scrollTop / ROW_PX))}
      onKeyDown={onKeyDown}
    >
      <div style={{ height: rows.length * ROW_PX }} />
      {shown.map((node, index) => (
        <Row key={node.topic} {...props} node={node} index={first + index} />
      ))}
    </div>
  );
}
