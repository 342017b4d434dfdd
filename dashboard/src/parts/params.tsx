// The form of an action's or a resource's parameters, made from the broker's description of them.

import { PasswordInput, Select, Textarea, TextInput } from "@mantine/core";
import type { ReactNode } from "react";
import { type Translate, useServerText, useText } from "../i18n";
import type { ParamSpec, Params } from "../types";

/** What the API shows instead of a secret. Sent back, it keeps the stored value. */
const HIDDEN = "******";
/** Parameters that hold a statement or a template, which may have several lines. */
const MULTILINE = /sql|body|payload|tmpl|template/;

export const CODE_INPUT = {
  spellCheck: false,
  styles: { input: { fontFamily: "var(--mantine-font-family-monospace)", fontSize: 13 } },
};

function textOf(value: unknown): string {
  if (value === undefined || value === null) return "";
  return typeof value === "string" ? value : JSON.stringify(value);
}

export function parseJson(name: string, text: string, t: Translate): unknown {
  try {
    return JSON.parse(text);
  } catch {
    throw new Error(t("params.notJson", { name }));
  }
}

/** The form holds what was typed as text; this is it in the API's types. Throws for malformed JSON. */
export function typedParams(values: Params, specs: Record<string, ParamSpec>, t: Translate): Params {
  const typed = (name: string, value: unknown) => {
    const type = specs[name]?.type;
    if (typeof value !== "string" || value === HIDDEN || value.trim() === "") return value;
    if (type === "object" || (type === "array" && /^\s*\[/.test(value))) return parseJson(name, value, t);
    if (type === "file" && /^\s*(\{|-----BEGIN)/.test(value))
      return /^\s*\{/.test(value) ? parseJson(name, value, t) : { filename: `${name}.pem`, file: value };
    if (type === "boolean" && ["true", "false"].includes(value)) return value === "true";
    return type === "number" && Number.isFinite(Number(value)) ? Number(value) : value;
  };
  return Object.fromEntries(Object.entries(values).map(([name, value]) => [name, typed(name, value)]));
}

function ParamField({
  name,
  spec,
  text,
  onChange,
}: {
  name: string;
  spec: ParamSpec;
  text: string;
  onChange: (text: string) => void;
}) {
  const t = useText();
  const serverText = useServerText();
  const { type } = spec;
  const structured = type === "object" || type === "array" || type === "file";
  const common = {
    label: name,
    description: serverText(spec.description.en),
    placeholder: textOf(spec.default) || (structured ? t(`params.${type}`) : ""),
    required: spec.required && spec.default === undefined,
  };
  const choices = spec.enum ?? (type === "boolean" ? ["true", "false"] : undefined);
  if (choices) {
    const data = text === "" || choices.includes(text) ? choices : [...choices, text];
    return <Select {...common} data={data} value={text || null} onChange={(next) => onChange(next ?? "")} />;
  }
  const input = {
    ...common,
    value: text,
    onChange: (event: { currentTarget: { value: string } }) => onChange(event.currentTarget.value),
  };
  if (structured || MULTILINE.test(name) || text.includes("\n"))
    return <Textarea {...input} {...CODE_INPUT} autosize maxRows={10} />;
  return spec.secret ? <PasswordInput {...input} autoComplete="new-password" /> : <TextInput {...input} />;
}

/** An empty field is left out, so that its default applies. */
export function ParamFields({
  specs,
  values,
  onChange,
}: {
  specs: Record<string, ParamSpec>;
  values: Params;
  onChange: (values: Params) => void;
}) {
  const set = (name: string, text: string) => {
    const { [name]: _, ...others } = values;
    onChange(text === "" ? others : { ...values, [name]: text });
  };
  return (
    <div className="grid-params">
      {Object.entries(specs)
        .sort(([, a], [, b]) => a.order - b.order)
        .map(([name, spec]) => (
          <ParamField
            key={name}
            name={name}
            spec={spec}
            text={textOf(values[name])}
            onChange={(text) => set(name, text)}
          />
        ))}
    </div>
  );
}

/** Disables all inputs and buttons inside it if `readOnly`. */
export function Inputs({ readOnly, children }: { readOnly: boolean; children: ReactNode }) {
  return (
    <fieldset className="stack inputs" disabled={readOnly}>
      {children}
    </fieldset>
  );
}
