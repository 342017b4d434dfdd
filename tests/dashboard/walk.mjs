// usage: walk.mjs SCENE
//
// Walks through the dashboard of a cluster as an operator does. SCENE is JSON: see tests/e2e/test_dashboard.py, which
// has made the cluster. Ends with 1 and says why if something is not as it should be.

import { access } from "./access.mjs";
import { coming } from "./coming.mjs";
import { diagnosis } from "./diagnosis.mjs";
import { leaving } from "./leaving.mjs";
import { managing } from "./managing.mjs";
import { messages } from "./messages.mjs";
import { run } from "./run.mjs";
import { trouble } from "./trouble.mjs";

await run({ ...coming, ...messages, ...managing, ...diagnosis, ...access, ...trouble, ...leaving });
