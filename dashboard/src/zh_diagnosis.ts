export const zhDiagnosis = {
  "findings.title": "健康检查",
  "findings.none": "没有严重问题",
  "findings.others": "警告与建议（{count}）",
  "findings.serious": "严重",
  "findings.warning": "警告",
  "findings.advice": "建议",
  "findings.bundle": "下载诊断包",
  "connections.title": "最近的连接",
  "connections.ended": "结束时间",
  "connections.lasted": "持续时间",
  "connections.from": "地址",
};
