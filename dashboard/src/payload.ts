// Payloads for display. The API sends them in Base64, and may truncate them.

import { bytes } from "./format";
import type { Translate } from "./i18n";

const FIELDS = { count: 50, depth: 4 };
const INDENT_MAX = 16;

export interface Payload {
  payload?: string;
  payload_size: number;
}

export function decode(base64: string): Uint8Array {
  return Uint8Array.from(atob(base64), (char) => char.charCodeAt(0));
}

export function hex(content: Uint8Array): string {
  return Array.from(content, (byte) => byte.toString(16).padStart(2, "0")).join(" ");
}

export const isTruncated = ({ payload = "", payload_size }: Payload) => atob(payload).length < payload_size;

/** As text if it is UTF-8 without control characters, otherwise in hexadecimal. */
export function payloadText(message: Payload, t: Translate): string {
  if (message.payload_size === 0) return t("tap.emptyPayload");
  if (message.payload === undefined) return t("tap.hiddenPayload", { size: bytes(message.payload_size) });
  const content = decode(message.payload);
  const truncated = content.length < message.payload_size;
  const text = new TextDecoder().decode(content, { stream: truncated });
  return (/\ufffd|[^\P{Cc}\s]/u.test(text) ? `0x ${hex(content)}` : text) + (truncated ? "…" : "");
}

function parsedJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

/** The numbers in a payload, by the path of their JSON field; the empty path is the whole payload. */
export function numbersIn(text: string): Map<string, number> {
  const numbers = new Map<string, number>();
  const visit = (value: unknown, keys: string[]) => {
    if (numbers.size >= FIELDS.count || keys.length > FIELDS.depth) return;
    if (typeof value === "number" && Number.isFinite(value)) numbers.set(keys.join("."), value);
    if (typeof value !== "object" || value === null) return;
    for (const [key, member] of Object.entries(value)) visit(member, [...keys, key]);
  };
  // JSON does not allow leading zeros, which meters send.
  visit(/^-?\d+(\.\d+)?\s*$/.test(text) ? Number(text) : parsedJson(text), []);
  return numbers;
}

/** Indents JSON, and returns other text as it is. Only white space changes: JSON.stringify would round long IDs. */
export function indented(text: string): string {
  if (typeof parsedJson(text) !== "object") return text;
  let depth = 0;
  const newLine = () => `\n${"  ".repeat(Math.min(depth, INDENT_MAX))}`;
  return text.replace(/"(?:[^"\\]|\\.)*"|\{\s*\}|\[\s*\]|[{}[\],:]|\s+/g, (token) => {
    if (token === "{" || token === "[") depth += 1;
    if (token === "{" || token === "[" || token === ",") return token + newLine();
    if (token !== "}" && token !== "]") return token === ":" ? ": " : token.trim();
    depth -= 1;
    return newLine() + token;
  });
}
