// usage: backups.mjs SCENE
//
// SCENE is JSON: see tests/e2e/browser/test_dashboard_backups.py.

import { execFileSync } from "node:child_process";
import { run } from "./run.mjs";

await run({
  async "shows the age of the last backup"({ page, browser, hand, scene }) {
    await page.goto(scene.url);
    await hand.logIn("admin", scene.password);
    await page.getByRole("button", { name: "Warnings and advice" }).waitFor();
    await browser.go("/backups");
    await page.getByText("never been backed up").waitFor();
    execFileSync(scene.ctl[0], [...scene.ctl.slice(1), "data", "backup", scene.backup], { stdio: "pipe" });
    await page.reload();
    await page.getByText(/The last full backup was taken .* ago/).waitFor();
  },

  async "previews an import, and only adds"({ page, browser, hand }) {
    await hand.button("Import", hand.row(".json")).click();
    await hand.dialog().getByText("Replace in auth_mnesia (1): username leaked").waitFor();
    await hand.dialog().getByText("Add in auth_mnesia (1): username needed").waitFor();
    await browser.picture("preview");
    await browser.axe("preview");
    await page.getByLabel("Only add missing entries").check();
    await hand.dialog().getByText("Keep in auth_mnesia (1): username leaked").waitFor();
    await hand.confirm("Import");
    await page.getByText("Imported from").waitFor();
  },
});
