#pragma once
// Registers the destinations: the folders beside this file, in the order of their resource types' names.
// docs/architecture.md describes what a folder contains.

// clang-format off
#define MESHMQ_DESTINATIONS(each) \
  each(mongo) \
  each(mysql) \
  each(pgsql) \
  each(redis) \
  each(kafka) \
  each(mqtt) \
  each(influxdb) \
  each(web_hook)
// clang-format on
