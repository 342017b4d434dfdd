// The ACL rules that the cluster stores, by whom they apply to.

import { Tabs } from "@mantine/core";
import { useText } from "../../i18n";
import { Note, Page, Refresh } from "../../parts/basics";
import { useHistoryState } from "../../parts/history_state";
import { useViewer } from "../../session";
import { Review } from "../policy/review";
import { AclFile } from "./acl_file";
import { ACL_KEYS, SCOPES } from "./common";
import { DYNSEC_KEYS, DynamicSecurity, useDynsec } from "./dynamic_security";
import { OrderedLists } from "./ordered_lists";
import { SingleRules } from "./single_rules";

export function Acl() {
  const t = useText();
  const viewer = useViewer();
  const dynsec = useDynsec();
  const [tab, setTab] = useHistoryState<string | null>("acl.tab", "clientid");
  return (
    <Page title={t("nav.acl")} aside={<Refresh keys={[...ACL_KEYS, ...DYNSEC_KEYS]} />}>
      <Note>{t("acl.order")}</Note>
      <Review />
      <Tabs value={tab} onChange={setTab} keepMounted={false}>
        <Tabs.List mb="md">
          {SCOPES.map((scope) => (
            <Tabs.Tab key={scope} value={scope}>
              {t(`acl.${scope}`)}
            </Tabs.Tab>
          ))}
          {!viewer && <Tabs.Tab value="file">{t("policy.file")}</Tabs.Tab>}
          {dynsec && <Tabs.Tab value="dynsec">{t("dynsec.title")}</Tabs.Tab>}
        </Tabs.List>
        <Tabs.Panel value="dynsec">{dynsec && <DynamicSecurity state={dynsec} />}</Tabs.Panel>
        <Tabs.Panel value="file">
          <AclFile />
        </Tabs.Panel>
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
