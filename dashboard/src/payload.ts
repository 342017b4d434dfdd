// Payloads for display. The API sends them in Base64, and may truncate them.

import { bytes } from "./format";
import type { Translate } from "./i18n";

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
