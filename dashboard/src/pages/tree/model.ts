// The topics that a page has seen, with their last messages, and the counts and rates of every branch.

import { WINDOW_S } from "../../rate_window";
import type { Message } from "../../tap";

/** In entries; one with a long topic counts as several. */
const SIZE_MAX = 500_000;
/** Deeper levels are shown as one. */
const DEPTH_MAX = 16;
/** A larger tree keeps only this many Base64 characters of each payload. */
const PREVIEW = { above: 10_000, length: 172 };
const HISTORY_MAX = 300;

export class TopicNode {
  readonly depth: number;
  expanded = false;
  last: Message | undefined;
  // These include all levels below.
  topics = 0;
  messages = 0;
  messagesInWindow = 0;

  private byName: Map<string, TopicNode> | undefined;
  private sorted: TopicNode[] | undefined;
  private sortKey = "";

  constructor(
    readonly name: string,
    readonly topic: string,
    readonly parent?: TopicNode,
  ) {
    this.depth = parent ? parent.depth + 1 : 0;
  }

  get isBranch(): boolean {
    return this.byName !== undefined;
  }

  child(name: string): TopicNode | undefined {
    return this.byName?.get(name);
  }

  addChild(name: string): TopicNode {
    const child = new TopicNode(name, this.parent ? `${this.topic}/${name}` : name, this);
    this.byName ??= new Map();
    this.byName.set(name, child);
    return child;
  }

  /** With 2 before 10. Only new children need much sorting, and Intl.Collator is too slow for 100,000. */
  children(): TopicNode[] {
    const known = this.sorted ?? [];
    if (!this.byName || known.length === this.byName.size) return known;
    const added = [...this.byName.values()].slice(known.length);
    for (const one of added)
      one.sortKey = one.name.toLowerCase().replace(/\d+/g, (digits) => digits.padStart(12, "0"));
    this.sorted = known
      .concat(added)
      .sort((a, b) => (a.sortKey < b.sortKey ? -1 : Number(a.sortKey > b.sortKey)));
    return this.sorted;
  }

  increase(figure: "topics" | "messages" | "messagesInWindow", by: number): void {
    this[figure] += by;
    this.parent?.increase(figure, by);
  }
}

/** Most topics of a large tree are silent, so only the others are sorted. */
function busiestFirst(nodes: TopicNode[]): TopicNode[] {
  return nodes
    .filter((node) => node.messagesInWindow > 0)
    .sort((a, b) => b.messagesInWindow - a.messagesInWindow)
    .concat(nodes.filter((node) => node.messagesInWindow <= 0));
}

export class TopicTree {
  readonly root = new TopicNode("", "");
  /** New topics are then counted for their nearest branch. */
  full = false;
  selected: TopicNode | undefined;
  /** Of the selected topic, oldest first. */
  history: Message[] = [];

  sortsByRate = false;

  private size = 0;
  private window: { seconds: number; counts: [TopicNode, number][] }[] = [];
  private windowSeconds = 0;
  private listed: { search: string; rows: TopicNode[] } | undefined;

  /** What was published in the last `seconds`. */
  addLive(messages: Message[], seconds: number): void {
    const counts = messages.map((message): [TopicNode, number] => [this.store(message), message.count]);
    for (const [node, count] of counts) {
      node.increase("messages", count);
      node.increase("messagesInWindow", count);
    }
    this.window.push({ seconds, counts });
    this.windowSeconds += seconds;
    while (this.window[0] && this.windowSeconds - this.window[0].seconds > WINDOW_S - 0.5) {
      for (const [node, count] of this.window[0].counts) node.increase("messagesInWindow", -count);
      this.windowSeconds -= this.window[0].seconds;
      this.window.shift();
    }
    if (this.sortsByRate) this.listed = undefined;
  }

  addRetained(messages: Message[]): void {
    for (const message of messages) this.store(message);
  }

  rate(node: TopicNode): number {
    return this.windowSeconds > 0 ? node.messagesInWindow / this.windowSeconds : 0;
  }

  select(node: TopicNode | undefined): void {
    if (!node?.parent || node === this.selected) return;
    this.selected = node;
    this.history = node.last ? [node.last] : [];
  }

  toggle(node: TopicNode): void {
    node.expanded = !node.expanded;
    this.listed = undefined;
  }

  toggleOrder(): void {
    this.sortsByRate = !this.sortsByRate;
    this.listed = undefined;
  }

  /** The expanded part of the tree, or all topics that contain `search`. */
  rows(search: string): TopicNode[] {
    if (this.listed?.search === search) return this.listed.rows;
    const wanted = search.toLowerCase();
    const rows: TopicNode[] = [];
    const ordered = (nodes: TopicNode[]) => (this.sortsByRate ? busiestFirst(nodes) : nodes);
    const visit = (node: TopicNode) => {
      if (!search || node.last?.topic.toLowerCase().includes(wanted)) rows.push(node);
      if (node.isBranch && (search || node.expanded)) ordered(node.children()).forEach(visit);
    };
    ordered(this.root.children()).forEach(visit);
    this.listed = { search, rows: search ? ordered(rows) : rows };
    return this.listed.rows;
  }

  /** Returns the node that the message counts for. */
  private store(message: Message): TopicNode {
    const levels = message.topic.split("/");
    if (levels.length > DEPTH_MAX) levels.push(levels.splice(DEPTH_MAX - 1).join("/"));
    let node = this.root;
    for (const level of levels) {
      const child = node.child(level);
      if (!child) {
        this.size += 1 + (message.topic.length >> 8);
        this.full = this.size > SIZE_MAX;
        if (this.full) return node;
      }
      node = child ?? node.addChild(level);
    }
    // A live message is newer than a page of the retained table.
    if (message.at !== undefined || !node.last) this.setLast(node, message);
    return node;
  }

  private setLast(node: TopicNode, message: Message): void {
    if (!node.last) {
      node.increase("topics", 1);
      this.listed = undefined;
    }
    node.last = message;
    if (node === this.selected) this.history = [...this.history.slice(1 - HISTORY_MAX), message];
    else if (this.size > PREVIEW.above && message.payload && message.payload.length > PREVIEW.length)
      // A mere slice would keep the whole string alive.
      message.payload = btoa(atob(message.payload.slice(0, PREVIEW.length)));
  }
}
