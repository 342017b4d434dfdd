export const enDiagnosis = {
  "findings.title": "Checkup",
  "findings.none": "No serious findings",
  "findings.others": "Warnings and advice ({count})",
  "findings.serious": "Serious",
  "findings.warning": "Warning",
  "findings.advice": "Advice",
  "findings.bundle": "Download support bundle",
  "connections.title": "Recent connections",
  "connections.ended": "Ended",
  "connections.lasted": "Duration",
  "connections.from": "Address",
};
