// Creates, changes and tests one listener, backend or hook server.

import { Autocomplete, Button, Checkbox, Select, TextInput } from "@mantine/core";
import { useState } from "react";
import { callOwn } from "../../api";
import { useServerText, useText } from "../../i18n";
import { Form, Note } from "../../parts/basics";
import type { ConfigChange, ConfigRow } from "../../types";
import {
  type Family,
  FIELDS,
  type Group,
  groupsOf,
  inDefaultZone,
  kindOf,
  newGroupName,
  ordersWith,
  type Values,
} from "./groups";
import { useOutcome } from "./outcome";

const fullKey = (group: string, field: string) => (field ? `${group}.${field}` : group);

/** The keys of any group of this kind, for their descriptions. */
function knownFields(all: ConfigRow[], group: string): Map<string, ConfigRow> {
  const [family] = group.split(".");
  const pattern = new RegExp(`^${family}\\.${kindOf(group)}${family === "auth" ? "" : "\\.[^.]+"}(?:\\.|$)`);
  return new Map(
    all.filter(({ key }) => pattern.test(key)).map((row) => [row.key.replace(pattern, ""), row]),
  );
}

function Fields({
  all,
  group,
  examples,
  values,
  onChange,
}: {
  all: ConfigRow[];
  group: string;
  examples: Values;
  values: Values;
  onChange: (field: string, value: string) => void;
}) {
  const t = useText();
  const serverText = useServerText();
  const [other, setOther] = useState("");
  const known = knownFields(all, group);
  const shown = Object.keys({ ...examples, ...values }).filter((field) => field !== "enable");
  const add = () => {
    onChange(other.trim(), values[other.trim()] ?? "");
    setOther("");
  };
  return (
    <>
      {shown.map((field) => (
        <TextInput
          key={field}
          label={field || t("listeners.address")}
          description={serverText(known.get(field)?.help ?? "")}
          placeholder={known.get(field)?.default || examples[field]}
          type={/(password|secret)$/.test(field) ? "password" : "text"}
          autoComplete="new-password"
          value={values[field] ?? ""}
          onChange={(event) => onChange(field, event.currentTarget.value)}
        />
      ))}
      <div className="fields">
        <Autocomplete
          className="grow"
          label={t("policy.otherKey")}
          data={[...known.keys()].filter((field) => field !== "enable" && !shown.includes(field))}
          value={other}
          onChange={setOther}
        />
        <Button variant="default" disabled={!other.trim()} onClick={add}>
          {t("common.add")}
        </Button>
      </div>
    </>
  );
}

export function GroupForm({
  family,
  all,
  existing,
  close,
}: {
  family: Family;
  all: ConfigRow[];
  existing?: Group;
  close: () => void;
}) {
  const t = useText();
  const kinds = Object.keys(FIELDS[family]);
  const [taken] = useState(groupsOf(family, all).map(({ name }) => name));
  const [kind, setKind] = useState(existing ? kindOf(existing.name) : (kinds[0] ?? ""));
  const [name, setName] = useState("");
  const [edits, setEdits] = useState<Values>({});
  const [login, setLogin] = useState({ username: "", password: "" });
  const [closes, setCloses] = useState(!existing);
  const { notes, busy, save, test } = useOutcome();
  const group = existing?.name ?? newGroupName(family, kind, name, taken);
  const saved: Values = Object.fromEntries(
    (existing?.rows ?? []).map(({ key, value }) => [key.slice(group.length + 1), value]),
  );
  const values = { ...saved, ...edits };
  const anonymous = inDefaultZone(all, "allow_anonymous");
  const authenticates =
    ["jwt", "ldap"].includes(kind) ||
    Object.entries(values).some(([field, value]) => field.startsWith("auth_") && value);
  const staysOpen = family === "backend" && authenticates && anonymous?.value === "true";
  const changes: Values = {
    ...Object.fromEntries(Object.entries(edits).map(([field, value]) => [fullKey(group, field), value])),
    ...(existing ? {} : { [`${group}.enable`]: "true" }),
    ...(existing || family !== "backend" ? {} : ordersWith(all, group.slice("auth.".length))),
    ...(staysOpen && closes ? { [anonymous.key]: "false" } : {}),
  };
  const isTaken = !existing && taken.includes(group);
  const isComplete =
    (existing || family === "backend" || /^[\w-]+$/.test(name)) && (family !== "listener" || values[""]);
  return (
    <Form
      submit={t("common.save")}
      busy={busy}
      disabled={isTaken || !isComplete || Object.keys(changes).length === 0}
      onSubmit={() => void save(() => callOwn<ConfigChange[]>("POST", "configs/apply", { changes }), close)}
    >
      {!existing && kinds.length > 1 && (
        <Select
          label={t("policy.kind")}
          data={kinds}
          allowDeselect={false}
          value={kind}
          onChange={(next) => {
            setKind(next ?? kind);
            setEdits({});
          }}
        />
      )}
      {!existing && family !== "backend" && (
        <TextInput
          label={t("common.name")}
          description={t("policy.nameHelp")}
          value={name}
          onChange={(event) => setName(event.currentTarget.value)}
        />
      )}
      {isTaken && <Note tone="warn">{t("policy.taken", { group })}</Note>}
      <Fields
        all={all}
        group={group}
        examples={FIELDS[family][kind] ?? {}}
        values={values}
        onChange={(field, value) => setEdits({ ...edits, [field]: value })}
      />
      {staysOpen && (
        <Checkbox
          label={t("policy.close")}
          checked={closes}
          onChange={(event) => setCloses(event.currentTarget.checked)}
        />
      )}
      <div className="fields">
        {family === "backend" &&
          (["username", "password"] as const).map((field) => (
            <TextInput
              key={field}
              label={t(`policy.test.${field}`)}
              type={field === "password" ? field : "text"}
              autoComplete="new-password"
              value={login[field]}
              onChange={(event) => setLogin({ ...login, [field]: event.currentTarget.value })}
            />
          ))}
        <Button
          variant="default"
          disabled={busy || !isComplete}
          onClick={() => void test({ group, changes: { ...changes, [`${group}.enable`]: "true" }, ...login })}
        >
          {t("policy.test")}
        </Button>
      </div>
      {notes}
    </Form>
  );
}
