// Reads the OpenAPI document from stdin and prints the TypeScript types of its schemas.

import { text } from "node:stream/consumers";
import openapiTS, { astToString } from "openapi-typescript";

// Descriptions are left out, so that rewording one does not change the generated file.
const withoutDescriptions = (key, value) => (key === "description" && typeof value === "string" ? undefined : value);
const { openapi, info, components } = JSON.parse(await text(process.stdin), withoutDescriptions);
// The dashboard uses /api/v5 only for queues, streams, backlogs and blocking records.
const isUsed = ([name]) => !/^V5(?!Queue|Stream|Backlog|Blocking)/.test(name);
const schemas = Object.fromEntries(Object.entries(components.schemas).filter(isUsed));
const types = await openapiTS({ openapi, info, components: { schemas } });

console.log("// Generated from the OpenAPI document by `tools/checks/check_api_types.py --update`. Do not edit.\n");
process.stdout.write(astToString(types));
