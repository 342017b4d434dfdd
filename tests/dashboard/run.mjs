// Runs steps in a browser. The scene is the program's argument, as JSON. Exits with 1 and says why if a step fails.

import { Browser } from "./browser.mjs";
import { Hand } from "./hand.mjs";

export async function run(steps) {
  const scene = JSON.parse(process.argv[2]);
  const browser = await Browser.open(scene);
  const hand = new Hand(browser.page);
  const walk = { scene, browser, hand, page: browser.page };

  let failure;
  for (const [name, step] of Object.entries(steps)) {
    const begun = Date.now();
    try {
      await step(walk);
      console.log(`${name}: ${Date.now() - begun} ms`);
    } catch (error) {
      failure = `${name}: ${error.stack ?? error}`;
      await browser.picture("failure");
      break;
    }
  }
  await browser.close();
  for (const problem of [failure, ...browser.problems].filter(Boolean)) console.log(`PROBLEM ${problem}`);
  process.exit(failure || browser.problems.length > 0 ? 1 : 0);
}
