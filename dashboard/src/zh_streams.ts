export const zhStreams = {
  "nav.streams": "消息流",
  "streams.add": "新建消息流",
  "streams.empty": "暂无消息流。消息流会保存某个主题过滤器的近期消息。",
  "streams.readers": "读取者",
  "streams.deleteHelp": "删除 {name} 及其消息，并断开其读取者？",
  "streams.keep": "保存历史",
  "streams.keepHelp":
    "将 {filter} 在磁盘上保存 7 天，最多 256 MB。此后消息确认需等待写盘。可在“消息流”页面修改或删除。",
  "streams.history": "历史",
  "streams.historyIn": "消息流 {name} 中的历史",
  "streams.all": "全部",
  "streams.total": "已存消息：{n}",
  "streams.newest": "已存消息：{n}，仅显示最新的 {shown} 条",
  "streams.older": "显示更早的消息",
  "streams.chart": "历史数值",
  "streams.field": "JSON 字段",
  "streams.value": "数值",
};
