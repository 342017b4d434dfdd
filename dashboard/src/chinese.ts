// All of Chinese: loaded when somebody wants it.

import { serverTexts } from "./server_text";
import { zhFindings } from "./zh_findings";
import { zhIntegration } from "./zh_integration";
import { zhCodes, zhRefusals } from "./zh_refusals";
import { zhSettings } from "./zh_settings";

export { zh as texts } from "./zh";
export const codes = zhCodes;
export const serverText = serverTexts({ ...zhIntegration, ...zhSettings, ...zhRefusals, ...zhFindings });
