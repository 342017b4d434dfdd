// usage: node check_search.mjs DIRECTORY
//
// Asks the search worker of the built site a beginner's questions. One of the first three pages must have the answer.

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { runInThisContext } from "node:vm";

/** The query, the page below docs/, and words of the answer, which a matching section must contain. */
const QUESTIONS = [
  ["duplicate client id", "operate/troubleshooting", "its own ID"],
  ["session expiry", "get-started/concepts", "two hours"],
  ["forgot password", "operate/troubleshooting", "admins passwd"],
  ["uninstall", "operate/administration", "apt purge"],
  ["tasmota", "get-started/applications", "cmnd/"],
  ["how do I add a user", "secure/authentication", "user add"],
  ["enable tls", "secure/tls", "listener.ssl.external"],
  ["which ports to open in the firewall", "deploy/ports", "1883"],
  ["messages lost while offline", "operate/troubleshooting", "persistent"],
  ["report a bug", "operate/troubleshooting", "support-bundle"],
];
const SETUP = 0;
const QUERY = 2;

/** Starts the worker as the site's pages do, and returns a function from a query to the pages found. */
async function openSearch(site) {
  const read = (path) => readFileSync(join(site, path), "utf8");
  const home = read("index.html");
  const config = JSON.parse(/<script id="__config"[^>]*>(.*?)<\/script>/s.exec(home)[1]);
  let receive;
  let response;
  globalThis.self = globalThis;
  self.addEventListener = (_, listener) => (receive = listener);
  self.postMessage = (message) => (response = message.data);
  runInThisContext(read(config.search));
  // Only Material 8 has the pipeline in the page, and lets the page transform queries.
  const pipeline = config.translations["search.config.pipeline"]?.split(/\s*,\s*/);
  const transform = pipeline ? runInThisContext(`${/var __search = .*/.exec(home)[0]}; __search.transform`) : String;
  const index = JSON.parse(read("search/search_index.json"));
  const texts = new Map(index.docs.map(({ location, text }) => [location, text]));
  await receive({ data: { type: SETUP, data: { ...index, options: { pipeline } } } });
  return async (query) => {
    await receive({ data: { type: QUERY, data: transform(query) } });
    return response.items.map((sections) => ({
      page: sections[0].location.split("#")[0],
      text: sections.map(({ location }) => texts.get(location)).join(" "),
    }));
  };
}

const search = await openSearch(process.argv[2]);
const problems = [];
for (const [query, expected, answer] of QUESTIONS) {
  const first = (await search(query)).slice(0, 3);
  const found = first.map(({ page }) => page).join(", ") || "nothing";
  if (!first.some(({ page, text }) => page === `docs/${expected}.html` && text.includes(answer)))
    problems.push(`"${query}" must find "${answer}" in docs/${expected}.md, but finds ${found}`);
}
// A design record has these words in its title.
const [{ page: best }] = await search("home worker");
if (best.includes("/adr/")) problems.push(`${best} ranks above the pages for users`);
console.log(problems.join("\n") || `the search answers all ${QUESTIONS.length} questions`);
process.exitCode = problems.length > 0 ? 1 : 0;
