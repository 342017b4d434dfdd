export const enStreams = {
  "nav.streams": "Streams",
  "streams.add": "New stream",
  "streams.empty": "No streams. A stream keeps the recent messages of a topic filter.",
  "streams.readers": "Readers",
  "streams.deleteHelp": "Delete {name} and its messages, and disconnect its readers?",
  "streams.keep": "Keep history",
  "streams.keepHelp":
    "Stores {filter} on disk for 7 days, up to 256 MB. Acknowledgements then wait for the disk. Change or delete it under Streams.",
  "streams.history": "History",
  "streams.historyIn": "History in the stream {name}",
  "streams.all": "Everything stored",
  "streams.total": "Stored messages: {n}",
  "streams.newest": "Stored messages: {n}, of which the newest {shown} are shown",
  "streams.older": "Show older messages",
  "streams.chart": "Past values",
  "streams.field": "JSON field",
  "streams.value": "Value",
};
