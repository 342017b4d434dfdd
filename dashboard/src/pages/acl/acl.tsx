// The ACL rules that the cluster stores, by whom they apply to.

import { Tabs } from "@mantine/core";
import { useText } from "../../i18n";
import { Note, Page, Refresh } from "../../parts/basics";
import { useHistoryState } from "../../parts/history_state";
import { ACL_KEYS, SCOPES } from "./common";
import { OrderedLists } from "./ordered_lists";
import { SingleRules } from "./single_rules";

export function Acl() {
  const t = useText();
  const [tab, setTab] = useHistoryState<string | null>("acl.tab", "clientid");
  return (
    <Page title={t("nav.acl")} aside={<Refresh keys={ACL_KEYS} />}>
      <Note>{t("acl.order")}</Note>
      <Tabs value={tab} onChange={setTab} keepMounted={false}>
        <Tabs.List mb="md">
          {SCOPES.map((scope) => (
            <Tabs.Tab key={scope} value={scope}>
              {t(`acl.${scope}`)}
            </Tabs.Tab>
          ))}
        </Tabs.List>
        {SCOPES.map((scope) => (
          <Tabs.Panel key={scope} value={scope}>
            <div className="stack">
              <SingleRules scope={scope} />
              <OrderedLists scope={scope} />
            </div>
          </Tabs.Panel>
        ))}
      </Tabs>
    </Page>
  );
}
