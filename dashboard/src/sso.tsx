// The login through an identity provider. The node sends the browser back with the outcome in `#sso=`.

import { Button } from "@mantine/core";
import { useMutation, useQuery } from "@tanstack/react-query";
import { useEffect } from "react";
import { ApiError, callV5 } from "./api";
import { type TextKey, useErrorText, useText } from "./i18n";
import { Note } from "./parts/basics";
import { setSession } from "./session";
import type { Role } from "./types";

const PAGE_KEY = "meshmq.sso.page";
const REFUSALS = new Map<unknown, TextKey>([
  ["SSO_DENIED", "login.ssoDenied"],
  ["SSO_INVALID", "login.ssoInvalid"],
  ["SSO_FAILED", "login.ssoFailed"],
  ["SSO_OVERLOADED", "login.ssoOverloaded"],
]);

const post = <T,>(target: string) => callV5<T>("POST", `sso/${target}`, { token: "", cookies: true });

async function start(mayMove: boolean): Promise<void> {
  const { url, dashboard_addr } = await post<{ url: string; dashboard_addr: string }>("login/oidc");
  const home = new URL(dashboard_addr);
  // The callback gets only a cookie that was set at its own address.
  const isElsewhere = home.hostname !== location.hostname || home.protocol !== location.protocol;
  sessionStorage.setItem(PAGE_KEY, location.hash);
  location.assign(isElsewhere && mayMove ? `${dashboard_addr}#sso=start` : url);
}

async function finish(): Promise<void> {
  type Issued = { token: string; username: string; role: Role; expires_in: number };
  const { token, username, role, expires_in } = await post<Issued>("oidc/token");
  setSession({ token, username, role, until: Date.now() + expires_in * 1000, sso: true });
}

/** Replaces the outcome in the address with the page that the user had asked for. */
function takeOutcome(): string | undefined {
  const outcome = /^#sso=(\w+)$/.exec(location.hash)?.[1];
  if (outcome) history.replaceState(null, "", sessionStorage.getItem(PAGE_KEY) || "#/");
  return outcome;
}

/** Without an outcome, the user has pressed the button. */
async function proceed(outcome?: string): Promise<void> {
  if (outcome === undefined || outcome === "start") return start(outcome === undefined);
  if (outcome === "done") return finish();
  throw new Error(REFUSALS.has(outcome) ? outcome : "SSO_INVALID");
}

async function isOffered(): Promise<boolean> {
  const response = await fetch("login_methods.json");
  return response.ok && (await response.json()).oidc;
}

export function SingleSignOn() {
  const t = useText();
  const errorText = useErrorText();
  const offered = useQuery({ queryKey: ["login_methods"], queryFn: isOffered });
  const { mutate, error, isPending } = useMutation({ mutationFn: proceed });
  useEffect(() => {
    const outcome = takeOutcome();
    if (outcome) mutate(outcome);
  }, [mutate]);
  if (!offered.data && !error) return null;
  const refusal = REFUSALS.get(error instanceof ApiError ? error.code : error?.message);
  return (
    <div style={{ display: "grid", gap: 14, marginTop: 14 }}>
      {offered.data && (
        <Button variant="default" loading={isPending} onClick={() => mutate(undefined)}>
          {t("login.sso")}
        </Button>
      )}
      {error && <Note tone="bad">{refusal ? t(refusal) : errorText(error)}</Note>}
    </div>
  );
}
