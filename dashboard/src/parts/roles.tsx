// Roles of users and API keys.

import { Select, type SelectProps } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { useEffect } from "react";
import { get } from "../api";
import { useText } from "../i18n";
import { setSession, useLocalUsername, useSession, useViewer } from "../session";
import type { Administrator, Role } from "../types";

const ROLES: Role[] = ["administrator", "viewer"];
const KEY_ROLES = [...ROLES, "publisher"] as const;

export function RoleSelect({
  onChange,
  forKey,
  ...select
}: { onChange: (role: string) => void; forKey?: boolean } & Pick<
  SelectProps,
  "value" | "label" | "description" | "aria-label" | "size" | "w"
>) {
  const t = useText();
  const viewer = useViewer();
  return (
    <Select
      {...select}
      readOnly={viewer}
      allowDeselect={false}
      data={(forKey ? KEY_ROLES : ROLES).map((value) => ({ value, label: t(`role.${value}`) }))}
      onChange={(role) => role && onChange(role)}
    />
  );
}

/** The users of the dashboard. The login takes its role from the list: somebody may have changed it. */
export function useAdministrators() {
  const session = useSession();
  const me = useLocalUsername();
  const found = useQuery({ queryKey: ["users"], queryFn: () => get<Administrator[]>("users") });
  const role = found.data?.data.find((user) => user.username === me)?.role;
  useEffect(() => {
    if (session && role && role !== session.role) setSession({ ...session, role });
  }, [session, role]);
  return found;
}
