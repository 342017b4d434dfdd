// What the broker says in its answers: refusals, errors, alarms, explanations. {text} is a text of the broker itself,
// other words in braces are names and numbers.

/** By the codes of the API, for messages that stand in no table. */
export const zhCodes: Record<number, string> = {
  101: "节点没有应答",
  102: "操作未完成",
  103: "密码错误",
  104: "用户名或密码为空",
  105: "没有这个用户",
  106: "不能删除该管理员",
  107: "缺少参数",
  108: "参数无效",
  109: "请求不是有效的 JSON",
  112: "客户端不在线",
  113: "用户已存在",
  115: "主题无效",
};

export const zhRefusals: Record<string, string> = {
  "SQL Not Match": "SQL 不匹配",
  "Not Found": "未找到",
  // --- requests
  "Bad Request: {why}": "请求无效：{why}",
  "no users were imported: {text}": "未导入任何用户：{text}",
  "line {line}: {text}": "第 {line} 行：{text}",
  "entry {n}: {text}": "第 {n} 项：{text}",
  "rule {n}: {text}": "规则 {n}：{text}",
  "invalid JSON: {reason}": "JSON 无效：{reason}",
  "not UTF-8; save the file as CSV UTF-8": "不是 UTF-8 编码；请将文件另存为 CSV UTF-8",
  "a quote is not closed": "引号未闭合",
  "two columns have the same name": "有两列名称相同",
  "more cells than the first row has; put a cell with a separator in quotes":
    "单元格比第一行多；含分隔符的单元格须加引号",
  "the first row must name the columns, such as {columns}": "第一行必须是列名，例如 {columns}",
  "expected a JSON list of users": "应为用户的 JSON 列表",
  "user_id must be 1 to 65535 bytes long": "user_id 的长度须为 1 到 65535 字节",
  "password is missing; for hashes, use the type `hash`": "缺少 password；导入哈希请使用 hash 类型",
  "password_hash is missing; for plain-text passwords, use the type `plain`":
    "缺少 password_hash；导入明文密码请使用 plain 类型",
  "{n} passwords are more than auth.mnesia.bulk_threshold ({limit}), and were stored as salted SHA-256 instead of Argon2id":
    "{n} 个密码超过了 auth.mnesia.bulk_threshold（{limit}），已使用加盐 SHA-256 而非 Argon2id 存储",
  "type must be plain or hash": "type 必须是 plain 或 hash",
  "hash_format requires the type hash": "hash_format 仅适用于 hash 类型",
  "hash_format: expected {text}": "哈希格式不符合要求：{text}",
  "file must be base64 without line breaks": "file 必须是不含换行的 base64",
  "give only one of clientid, username and all": "clientid、username 和 all 只能指定一个",
  "all must be $all": "all 必须是 $all",
  "topic must be a valid topic filter": "主题必须是有效的主题过滤器",
  "action must be pub, sub or pubsub": "action 必须是 pub、sub 或 pubsub",
  "access must be allow or deny": "access 必须是 allow 或 deny",
  "qos must be one or more of 0, 1 and 2": "QoS 必须是 0、1、2 中的一个或多个",
  "this ACL list already exists": "此 ACL 列表已存在",
  "{n} rules are more than acl_list_max_rules ({limit})": "{n} 条规则超过了 acl_list_max_rules（{limit}）",
  "{node} does not support ACL lists: upgrade it first": "{node} 不支持 ACL 列表，请先升级该节点",
  "span must be 1h, 6h, 24h or 7d": "span 必须是 1h、6h、24h 或 7d",
  "the body must be a JSON object": "请求正文必须是 JSON 对象",
  "the body must be a list": "请求正文必须是列表",
  "{name} is missing": "缺少 {name}",
  "{name} must be a string": "{name} 必须是字符串",
  "{name} must be true or false": "{name} 必须是 true 或 false",
  "{name} must be an integer from {min} to {max}": "{name} 必须是 {min} 到 {max} 之间的整数",
  "{name} must be a positive integer": "{name} 必须是不小于 1 的整数",
  "{name} is not a valid regular expression: {value}": "{name} 不是正则表达式：{value}",
  "payload is not valid {encoding}": "载荷不是 {encoding} 编码",
  "the name must be 1 to 65535 bytes long": "名称长度须为 1 到 65535 字节",
  "{name} must be at most 65535 bytes long": "{name} 不能超过 65535 字节",
  channel_not_found: "客户端不在线",
  "send this request to the node that has the file": "请将此请求发送到存有该文件的节点",
  bad_topic: "主题无效",
  not_found: "不存在",
  existed: "已存在",
  noexisted: "不存在",
  "already existed": "已存在",
  "file must be a JSON object": "文件内容不是对象",
  "topic is missing": "缺少主题",
  "topic not found": "没有统计该主题",
  "_match_topic must be a topic name or a topic filter": "既不是主题也不是主题过滤器",
  "unsupported request": "没有这个查询",
  "no response": "没有应答",
  "{node} is not responding": "{node} 没有应答",
  "{node} is not running": "{node} 没有运行",
  "{node} went down": "{node} 已停止",
  "the response of {node} is malformed": "无法解读 {node} 的应答",
  "the node does not support this request": "该节点不支持此查询",
  "this node does not support the request": "该节点不支持此查询",
  "unknown request type": "未知类型的查询",
  "truncated request": "查询不完整",
  "malformed response": "无法解读的应答",
  "Cross-origin requests are not allowed.": "其他网站的页面不能执行此操作。",
  "{host} is not an allowed host name: add it to dashboard.hosts":
    "{host} 不是该节点的已知名称：请将其加入 dashboard.hosts",
  "Not found.": "不存在。",

  // --- users, keys, bans
  "Too many failed login attempts.": "错误凭据的尝试次数过多。",
  "Password Error": "用户名或密码错误",
  "Username or password undefined": "未填写用户名或密码",
  "This operation requires the administrator role.": "查看者不能执行此操作：需要管理员角色。",
  "{name} is {key} and must remain an administrator": "{name} 是 {key}，必须保留全部权限",
  "{name} is the last administrator: add another one first": "{name} 是最后一位管理员：请先指定另一位",
  "the body must contain at least one limit": "请求体中没有指定任何限制",
  "Username Not Found": "没有这个用户",
  "Username Already Exist": "用户名已存在",
  "The default password must be changed first.": "当前密码是众所周知的默认密码，请先修改。",
  "the new password must differ from the current and the default password": "请设置另一个密码",
  "tags or password is missing": "缺少备注或密码",
  "Cannot delete {name}": "不能删除 {name}",
  "the ID must be 1 to 65535 bytes long": "ID 的长度应为 1 到 65535 字节",
  "as must be clientid, username, peerhost, clientid_re, username_re or peerhost_net":
    "类型必须是客户端 ID、用户名、地址、正则表达式或网段",
  "with peerhost, who must be an IP address": "必须是有效的 IP 地址",

  // --- the cluster
  "Failed to join the cluster: {text}": "加入集群失败：{text}",
  "Failed to leave the cluster: {text}": "离开集群失败：{text}",
  "Failed to remove the node from cluster: {text}": "移出集群失败：{text}",
  "Ignore. This is {node} itself. If another node has this name too, give each its own node.name.":
    "已忽略：{node} 就是本节点。如果另一个节点也叫这个名字，请为每个节点设置各自的 node.name。",
  "Ignore. This is {node} itself: use `cluster leave`.": "已忽略：{node} 就是本节点，请使用“离开”。",
  "a node cannot join itself": "节点不能加入自己",
  "another join is in progress: {node}": "正在加入另一个节点：{node}",
  "{already_in_cluster,'{node}'}": "已与 {node} 在同一集群中",
  node_not_in_cluster: "节点不在集群中",
  "There is no partition to heal.": "没有被隔开的节点。",
  "Not started: {text}": "未启动：{text}",
  "this node is being evacuated": "本节点正在疏散",
  "the cluster is being rebalanced": "集群正在再平衡",
  "no other node is running": "没有其他节点在运行",
  "This node is not being evacuated.": "本节点没有在疏散。",
  "The cluster is not being rebalanced.": "集群没有在再平衡。",

  // --- settings
  "this node has no configuration": "本节点没有配置",
  "changes must be a non-empty JSON object": "changes 不是含有成员的对象",
  "unknown key {key}; did you mean {near}?": "未知的键 {key}；是否指 {near}？",
  "unknown key {key}": "未知的键 {key}",
  "unknown key": "未知的键",
  "unknown key{text}": "未知的键{text}",
  "; did you mean {near}?": "；是否指 {near}？",
  "{node}: {key} = {value}: expected {text}": "{node}：{key} = {value} 不符合要求：{text}",
  "{key} = {value}: expected {text}": "{key} = {value} 不符合要求：{text}",
  "takes effect after a restart of the node": "节点重启后生效",
  unchanged: "没有变化",
  "takes effect for new connections": "对此后连接的客户端生效",
  "this key can only be set in the configuration file, because other programs read it there":
    "此项必须写在配置文件中，因为其他程序也从那里读取",
  "the value must be a single line and must not contain a comment (#)":
    "值无法写成文件中的一行：多于一行，或其中一部分像注释",
  "the key is set by {origin}, which takes precedence": "{origin} 也设置了此项，优先于此处的设置",
  "not applied because another key in the request was rejected": "其中另一项被拒绝",
  "the node is unreachable": "节点已离线，上线后生效",
  "the node is not responding: {text}": "节点暂时没有应答：{text}",
  "the node does not support this command": "该节点不支持此命令",
  changed: "已修改",
  restart: "重启后生效",
  refused: "被拒绝",
  later: "稍后生效",
  default: "默认",
  "conf set": "conf set（本节点）",
  "conf set --cluster": "conf set --cluster（整个集群）",

  // --- listeners, files, traces
  "no such listener {id}": "没有监听器 {id}",
  "no such listener": "没有这个监听器",
  "No such listener {id}": "没有监听器 {id}",
  "the listener is already running": "已在运行",
  "HTTP listeners cannot be started, stopped or restarted through the API":
    "HTTP 监听器不能通过 HTTP 启动、停止或重启",
  "Failed to stop {id} listener on {address}: {text}": "停止 {address} 上的监听器 {id} 失败：{text}",
  "Failed to start {id} listener: {text}": "启动监听器 {id} 失败：{text}",
  "Failed to restart {id} listener: {text}": "重启监听器 {id} 失败：{text}",
  "this node has no backup directory": "本节点不保存文件",
  "no such export file: {name}": "没有导出文件 {name}",
  "The data import failed: {text}": "导入失败：{text}",
  "The data export failed: {text}": "导出失败：{text}",
  "{path} has {size} bytes, more than management.max_import_size ({limit})":
    "{path} 有 {size} 字节，超过了 management.max_import_size（{limit}）",
  "the file is not a JSON object": "不是 JSON 对象",
  "Unsupported version.": "不支持的版本。",
  "settings, {key}: skipped, {text}": "设置 {key}：已略过，{text}",
  "There is no such trace.": "没有这个跟踪。",
  "There is no running trace with this name.": "没有这个正在运行的跟踪。",
  "a trace named {name} already exists": "已有名为 {name} 的跟踪",
  "the client ID, topic or address to trace must be 1 to 65535 bytes long": "没有指定跟踪对象",
  "a tap cannot join a shared subscription or queue: use its topic filter":
    "实时视图不能加入共享订阅或队列：请使用其主题过滤器",
  "per must be topic or message": "per 必须是 topic 或 message",
  "invalid topic filter: {filter}": "不是主题过滤器：{filter}",
  "invalid topic name: {topic}": "不是主题名：{topic}",
  "type must be clientid, topic or ip_address": "类型必须是 clientid、topic 或 ip_address",
  "{level} is not a valid level; expected debug or info": "{level} 不是日志级别",

  // --- alarms
  "{usage}% cpu usage": "CPU 使用率 {usage}%",
  "{node} is unreachable from {self} and did not shut down gracefully": "{self} 无法连接未正常关闭的 {node}",
  "the link from {self} to {node} is congested (cluster.link_high_watermark): its QoS 0 messages are dropped, and its other publishers are slowed":
    "从 {self} 到 {node} 的链路拥塞（cluster.link_high_watermark）：其 QoS 0 消息被丢弃，其他发布者被减速",
  "a disk write is stalled": "磁盘迟迟没有完成写入",
  "the store {path} is damaged: {why}": "数据库 {path} 已损坏：{why}",
  "the store {path} is missing, although {node} has used this data directory":
    "{node} 曾在此运行，但数据库 {path} 不见了",
  "{count} rows of users, ACL rules, bans, accounts, settings or sessions on disk were written by a later version and cannot be read":
    "磁盘上有 {count} 行用户、规则、黑名单、账户、设置或会话由更高版本写入，无法读取",
  "the change is in effect but was not written to disk, and is lost if this node stops (alarm store_failing)":
    "现已生效，但磁盘没有写入：节点一旦停止就会丢失（告警 store_failing）",
  "System memory usage is higher than {limit}%": "系统内存使用率高于 {limit}%",
  "{usage}% of {text}": "{text}{usage}%",
  "system memory is used by the process": "本进程占用的系统内存：",
  "the file descriptor limit is in use (ulimit -n)": "已打开的文件描述符占上限（ulimit -n）：",
  "the listener's connection limit is in use (max_connections)": "监听器的连接数占上限（max_connections）：",
  "flapping is detected": "检测到连接抖动",
  "flapping detector": "抖动检测",

  // --- why a client gets a message
  "delivered: to '{client}' or another member of its group": "已投递：给 '{client}' 或其共享组中的另一个成员",
  "delivered: '{client}' receives it on {node}": "已投递：'{client}' 在 {node} 上收到",
  "delivered later: queued on {node} for '{client}'": "稍后投递：消息在 {node} 上等待 '{client}'",
  "not delivered: {step} on {node}: {text}": "未投递：{node} 上的 {step}：{text}",
  "the node cannot explain this delivery": "该节点无法解释",
  "no running node has a session for '{client}'": "没有运行中的节点持有 '{client}' 的会话",
  "no running node has a session for '{client}'{text}": "没有运行中的节点持有 '{client}' 的会话{text}",
  "; {node} is not responding": "；{node} 没有应答",
  "; the session may be on {node}, which is down": "；{node} 没有运行，会话可能在那里",
  "; it is banned by {who}: {why}": "；它已被 {who} 封禁：{why}",
  "'{topic}' is not a valid topic name": "'{topic}' 不是主题名",
  "'{topic}' is not $delayed/<seconds>/<topic> (module.delayed)":
    "'{topic}' 没有给出延迟时间和目标主题（module.delayed）",
  "delayed by {seconds} s (module.delayed)": "延迟 {seconds} 秒（module.delayed）",
  "topic with more levels than mqtt.max_topic_levels": "主题层数超过 mqtt.max_topic_levels",
  "topic is too long with zone.*.mountpoint": "加上 zone.*.mountpoint 后主题过长",
  "QoS above mqtt.max_qos_allowed": "QoS 高于 mqtt.max_qos_allowed",
  "'{client}' {text} publish to '{topic}' ({why})": "'{client}' {text}发布到 '{topic}'（{why}）",
  may: "可以",
  "may not": "不可以",
  "'{client}' is not connected to this node: its ACL is not checked":
    "'{client}' 没有连接到此节点：不检查其规则",
  "durable sessions have {n} of {wanted} replicas on other nodes (cluster.session_copies)":
    "持久会话在其他节点上应有 {wanted} 个副本，现有 {n} 个（cluster.session_copies）",
  "'{topic}' becomes '{other}' (module.rewrite.pub.rule)":
    "'{topic}' 被重写为 '{other}'（module.rewrite.pub.rule）",
  "'{filter}' is routed to {node}": "'{filter}' 通往 {node}",
  "'{group}' has {online} of {members} members online on {node}":
    "'{group}' 在 {node} 上有 {members} 个成员，其中 {online} 个在线",
  "'{filter}' is routed to {node}, which is unreachable: {text}":
    "'{filter}' 通往 {node}，但它已离线：{text}",
  "the message is buffered (cluster.forward_keep)": "消息为它保留（cluster.forward_keep）",
  "QoS 0 messages are dropped": "QoS 0 的消息丢失",
  "no route for '{topic}' to {node}: that node has no matching subscription, or the route has not been replicated yet (cluster verify; cluster.suback_wait)":
    "'{topic}' 没有通往 {node} 的路由：那里无人订阅，或本节点尚未得知（cluster verify；cluster.suback_wait）",
  "the cluster is partitioned: see `cluster status` (cluster.autoheal)":
    "集群已分裂：参见 `cluster status`（cluster.autoheal）",
  "{node} is unreachable: QoS 1 and 2 messages are buffered, within cluster.forward_keep_bytes and cluster.forward_keep ({bytes} bytes now)":
    "{node} 已离线：QoS 1 和 QoS 2 消息为它等待，上限为 cluster.forward_keep_bytes 和 cluster.forward_keep（现有 {bytes} 字节）",
  "connected to {node}, {bytes} bytes queued (cluster.link_high_watermark = {limit})":
    "已连接到 {node}，等待发送 {bytes} 字节（cluster.link_high_watermark = {limit}）",
  "connecting to {node}, {bytes} bytes queued (cluster.link_high_watermark = {limit})":
    "正在连接 {node}，等待发送 {bytes} 字节（cluster.link_high_watermark = {limit}）",
  "published at QoS {published}, subscribed at QoS {subscribed}: delivered at QoS {delivered}":
    "以 QoS {published} 发布，以 QoS {subscribed} 订阅：以 QoS {delivered} 投递",
  "connected from {address}, MQTT {version}": "已连接，来自 {address}，MQTT {version}",
  "offline; its session does not expire": "离线；会话永不过期",
  "offline; its session expires in {seconds} s (zone.*.session_expiry_interval, or the client's Session Expiry Interval)":
    "离线；会话在 {seconds} 秒后过期（zone.*.session_expiry_interval，或由客户端指定）",
  "the session is moving to another node; new messages are forwarded to it":
    "会话正在移往另一个节点：发给它的消息会随后送去",
  "the session has just moved here; messages in transit from the previous node are delivered first":
    "会话刚从另一个节点移来：那里尚在途中的消息先到",
  "none of its {n} subscriptions matches '{topic}'": "它的 {n} 个订阅都不匹配 '{topic}'",
  "none of its {n} subscriptions matches '{topic}'{text}": "它的 {n} 个订阅都不匹配 '{topic}'{text}",
  "; they are prefixed with '{mountpoint}' (zone.*.mountpoint)":
    "；它们位于 '{mountpoint}' 之下（zone.*.mountpoint）",
  "{filters} matches": "{filters} 匹配",
  "{filters} match": "{filters} 匹配",
  "the client is the publisher and does not receive its own messages (No Local, bridge mode or mqtt.ignore_loop_deliver)":
    "它就是发布者，且已要求不接收自己的消息（No Local；桥接，或 mqtt.ignore_loop_deliver）",
  "one member of '{group}' receives it, not necessarily this client: {online} of {members} members on this worker are online (broker.shared_subscription_strategy)":
    "由 '{group}' 的一个成员接收，也可能是另一个：此工作线程上 {members} 个成员中 {online} 个在线（broker.shared_subscription_strategy）",
  "expected exactly one of username, clientid or all": "需要且只能提供 username、clientid、all 之一",
  "these nodes did not respond and may still have cached results: {nodes}":
    "以下节点没有应答，可能仍保留缓存：{nodes}",
  "no listener uses the zone '{zone}'": "没有监听器使用区域 '{zone}'",
  "peerhost must be an IP address": "peerhost 不是 IP 地址",
  "it may subscribe to '{filter}' ({why})": "它可以订阅 '{filter}'（{why}）",
  "the ACL now denies subscribing to '{filter}' ({why}), but the existing subscription stays in effect":
    "按现在的规则它不能订阅 '{filter}'，但已订阅（{why}）：该订阅继续有效",
  "the client accepts packets of up to {bytes} bytes; larger ones are dropped (Maximum Packet Size)":
    "客户端最大接收 {bytes} 字节的报文：更大的会被丢弃（Maximum Packet Size）",
  "the client reads too slowly: more than {bytes} bytes are buffered (listener.*.high_watermark) and its queue takes no more QoS 0 (zone.*.max_mqueue_bytes, zone.*.mqueue_store_qos0)":
    "它读取太慢：等待发送的数据超过 {bytes} 字节（listener.*.high_watermark），且其队列不再接收 QoS 0 消息（zone.*.max_mqueue_bytes、zone.*.mqueue_store_qos0）",
  "the client is offline, and QoS 0 messages are not queued (zone.*.mqueue_store_qos0 = false)":
    "它已离线，且 QoS 0 消息不保留（zone.*.mqueue_store_qos0 = false）",
  "{n} of {limit} in-flight slots are in use (zone.*.max_inflight, Receive Maximum)":
    "{limit} 条中有 {n} 条消息等待确认（zone.*.max_inflight、Receive Maximum）",
  "sent immediately": "立即发送",
  "queued behind {n} messages; {text} (zone.*.max_mqueue_len = {limit})":
    "前面有 {n} 条消息等待；{text}（zone.*.max_mqueue_len = {limit}）",
  "queued behind {n} messages, {bytes} bytes; backpressure begins at {limit} bytes (zone.*.max_mqueue_bytes)":
    "前面有 {n} 条消息（{bytes} 字节）等待；超过 {limit} 字节时发布者会等待它（zone.*.max_mqueue_bytes）",
  "the queue is full, so the oldest message is dropped": "队列已满：为它丢弃最旧的消息",
  "the queue is not full": "队列未满",
};
