// The form of an action's or a resource's parameters, made from the broker's description of them.

import { Checkbox, PasswordInput, Select, Textarea, TextInput, VisuallyHidden } from "@mantine/core";
import type { ReactNode } from "react";
import { type Translate, textKeysBelow, useServerText, useText } from "../i18n";
import type { ParamSpec, Params } from "../types";

/** What the API shows instead of a secret. Sent back, it keeps the stored value. */
const HIDDEN = "******";
/** Parameters that hold a statement or a template, which may have several lines. */
const MULTILINE = /sql|body|payload|tmpl|template|cmd|syntax/;
/** Parameters for which the empty text is a value other than the default. */
const MAY_BE_EMPTY = ["mountpoint"];
const LABELS = new Map(textKeysBelow("param."));
const FOLDED = ["tls", "backlog", "advanced"] as const;

export type ParamGroups = Record<"main" | (typeof FOLDED)[number], [string, ParamSpec][]>;

export const CODE_INPUT = {
  spellCheck: false,
  styles: { input: { fontFamily: "var(--mantine-font-family-monospace)", fontSize: 13 } },
};

function textOf(value: unknown): string {
  if (value === undefined || value === null) return "";
  return typeof value === "string" ? value : JSON.stringify(value);
}

/** As the broker reads a boolean. */
export function isOn(value: unknown): boolean {
  return ["true", "on", "1"].includes(textOf(value));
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

/** The key is shown too, because errors and the manual use it. It is also the accessible name, by which browser
 *  scripts find the field in any language; screen readers get the label with the description. */
function useCaption(name: string, spec: ParamSpec) {
  const t = useText();
  const help = useServerText()(spec.description.en);
  const label = LABELS.get(name);
  if (!label) return { label: name, description: help };
  return {
    "aria-label": name,
    label: (
      <>
        {t(label)} <code className="param-key">{name}</code>
      </>
    ),
    description: (
      <>
        <VisuallyHidden>{t(label)}. </VisuallyHidden>
        {help}
      </>
    ),
  };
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
  const caption = useCaption(name, spec);
  const { type } = spec;
  if (type === "boolean")
    return (
      <Checkbox
        {...caption}
        checked={isOn(text || spec.default)}
        onChange={(event) => onChange(String(event.currentTarget.checked))}
      />
    );
  const fallback = MAY_BE_EMPTY.includes(name) ? t("params.none") : textOf(spec.default);
  const structured = type === "object" || type === "array" || type === "file";
  const common = {
    ...caption,
    placeholder: fallback || (structured ? t(`params.${type}`) : ""),
    required: spec.required && spec.default === undefined,
  };
  const choices = spec.enum;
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
  groups,
  values,
  onChange,
}: {
  groups: ParamGroups;
  values: Params;
  onChange: (values: Params) => void;
}) {
  const t = useText();
  const set = (name: string, text: string) => {
    const { [name]: _, ...others } = values;
    onChange(text === "" && !MAY_BE_EMPTY.includes(name) ? others : { ...values, [name]: text });
  };
  const fields = (group: keyof ParamGroups) => (
    <div className="grid-params">
      {groups[group].map(([name, spec]) => (
        <ParamField
          key={name}
          name={name}
          spec={spec}
          text={textOf(values[name] ?? (MAY_BE_EMPTY.includes(name) ? spec.default : ""))}
          onChange={(text) => set(name, text)}
        />
      ))}
    </div>
  );
  return (
    <div className="stack">
      {fields("main")}
      {FOLDED.filter((group) => groups[group].length > 0).map((group) => {
        const n = groups[group].filter(([name]) => textOf(values[name]) !== "").length;
        return (
          <details key={group} className="folded">
            <summary>
              {t(`params.${group}`)} {n > 0 && <span className="hint">{t("params.set", { n })}</span>}
            </summary>
            {fields(group)}
          </details>
        );
      })}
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
