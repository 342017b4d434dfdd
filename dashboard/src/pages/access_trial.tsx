// A name and a password, tried: what each backend says, and what a client would be told.

import { Button, PasswordInput, TextInput } from "@mantine/core";
import { useMutation } from "@tanstack/react-query";
import { post } from "../api";
import { useServerText, useText } from "../i18n";
import { useHere } from "../live";
import { Card, ErrorNote, Note, Tag } from "../parts/basics";
import type { AccessTrial } from "../types";

const tones = { allow: "good", anonymous: "warn", unknown: "plain", deny: "bad", failed: "warn" } as const;

function Outcome({ trial }: { trial: AccessTrial }) {
  const t = useText();
  const serverText = useServerText();
  const code = `0x${trial.reason_code.toString(16).toUpperCase().padStart(2, "0")}`;
  return (
    <>
      <Note tone={tones[trial.result]}>
        {t(`access.result.${trial.result}`, { code })} {serverText(trial.why)}
      </Note>
      <ol className="answers stack">
        {trial.backends.map((one) => (
          <li key={one.name}>
            <div className="row">
              <strong>{one.name}</strong>
              <Tag tone={tones[one.says]}>{t(`access.${one.says}`)}</Tag>
              {one.name === trial.backend && <Tag tone="accent">{t("access.decides")}</Tag>}
              {one.superuser && <Tag tone="warn">{t("access.superuser")}</Tag>}
              <span className="hint">{one.ms} ms</span>
            </div>
            <div>{serverText(one.why)}</div>
            <div className="mono hint">{one.question}</div>
            <div className="mono">{one.rules.join("\n")}</div>
          </li>
        ))}
      </ol>
    </>
  );
}

export function Trial({ zone }: { zone: string }) {
  const t = useText();
  const here = useHere();
  const trial = useMutation({
    // An empty field is one that the client does not send.
    mutationFn: (form: FormData) =>
      post<AccessTrial>("access/try", {
        ...Object.fromEntries([...form].filter(([, value]) => value)),
        zone,
      }),
    gcTime: 0,
    networkMode: "always",
  });
  return (
    <Card title={t("access.tryTitle")} hint={here}>
      <div className="stack">
        <span className="hint">{t("access.tryHelp")}</span>
        <form
          className="fields"
          autoComplete="off"
          onSubmit={(event) => {
            event.preventDefault();
            trial.mutate(new FormData(event.currentTarget));
          }}
        >
          <TextInput className="grow" name="username" label={t("login.username")} />
          <PasswordInput
            className="grow"
            name="password"
            autoComplete="new-password"
            label={t("login.password")}
          />
          <TextInput className="grow" name="clientid" label={t("clients.clientid")} />
          <TextInput className="grow" name="peerhost" label={t("access.address")} />
          <Button type="submit" loading={trial.isPending}>
            {t("access.try")}
          </Button>
        </form>
        {trial.error && <ErrorNote error={trial.error} />}
        {trial.data && <Outcome trial={trial.data.data} />}
      </div>
    </Card>
  );
}
