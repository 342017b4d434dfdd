// The chain of backends, and the dashboard as a viewer sees it.

export async function logInAs({ page, hand }, from, to, password) {
  await hand.button(from).click();
  await page.getByRole("menuitem", { name: "Log out" }).click();
  await hand.logIn(to, password);
  await hand.button(to).waitFor();
}

export const access = {
  async "shows the chain, and tries passwords"({ page, browser, hand, scene }) {
    hand.ctl(scene.ctl[0], "user", "add", "ann", "her-password");
    await browser.go("/access");
    await page.getByRole("heading", { name: "1. Built-in database" }).waitFor();
    const http = page.locator(".backends .card").filter({ hasText: "2. http" });
    await http.getByText("Last error").waitFor();
    const attempt = async (username, password, outcome) => {
      await hand.field("Username").fill(username);
      await hand.password(0, password);
      await hand.button("Test").click();
      await page.getByText(outcome).waitFor();
    };
    await attempt("ann", "wrong", "This client is refused");
    await attempt("ann", "her-password", "This client is accepted.");
    await attempt("bob", "any", "accepted as anonymous");
    await page.locator(".answers li").filter({ hasText: "http" }).getByText("No response", { exact: true }).waitFor();
    await http.getByText(/^[\d.]+\/s/).first().waitFor();
    await browser.inspect("access");
    await hand.button("Clear cache").click();
    await hand.confirm("Clear cache");
    hand.ctl(scene.ctl[0], "user", "del", "ann");
  },

  async "lets a viewer look and no more"(walk) {
    const { page, browser, hand, scene } = walk;
    hand.ctl(scene.ctl[0], "admins", "add", "vera", "her-password");
    await browser.go("/users");
    await hand.pressUntil(hand.button("Refresh"), hand.row("vera"));
    await hand.choose("Role vera", "Viewer");
    await hand.ctlSays(scene.ctl[1], ["admins", "list"], (said) => said.includes("role: viewer"));
    await logInAs(walk, "admin", "vera", "her-password");
    await page.getByText("You are a viewer").waitFor();
    await hand.row("vera").waitFor();
    await browser.picture("viewer");
    if (await page.getByRole("link", { name: "Backups" }).count()) browser.note("a viewer is offered back-ups");
    // A page that asked for what is not a viewer's would leave a 403 in the console.
    for (const to of ["/users", "/nodes", "/clients/far", "/listeners", "/access", "/settings", "/trace"]) {
      await browser.go(to);
      const offered = await page.locator("main .mantine-Button-root:enabled").allTextContents();
      const acts = offered.filter((text) => !["Refresh", "Compare tables"].includes(text));
      if (acts.length > 0) browser.note(`${to} offers a viewer ${acts}`);
    }
    await browser.go("/");
    await logInAs(walk, "vera", "admin", scene.password);
  },
};
