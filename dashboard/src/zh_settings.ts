// The meaning of the keys, which the broker gives in English: its text, and what it says in Chinese. {text} is such a
// text again, other words in braces are names and numbers. `tidy.dashboard_texts` holds this beside the schema.

export const zhSettings: Record<string, string> = {
  "Do not run rules for messages under $SYS": "不对 $SYS 下的消息执行规则",
  "Comma-separated, percent-encoded IDs of bridge resources that send only what rules give them, whatever their `forwards`":
    "忽略 `forwards`、只发送规则所交消息的桥接资源 ID，以逗号分隔，使用百分号编码",
  "Apply mqtt.strict_mode and mqtt.max_topic_levels also to messages of the API, rules and bridges":
    "对来自 API、规则和桥接的消息同样应用 mqtt.strict_mode 和 mqtt.max_topic_levels",
  "Also publish this event as JSON to $events/<event>: off, on, or on with a QoS such as `on, qos1`":
    "同时将此事件以 JSON 发布到 $events/<event>：off、on，或带 QoS 的 on，例如 `on, qos1`",
  "host:port of the remote broker; several are separated by commas":
    "远程 broker 的 host:port；多个地址以逗号分隔",
  "auto (if unset): the bridge runs; paused: it only queues messages; manual: it does neither":
    "auto（默认）：桥接运行；paused：只将消息排队；manual：两者都不做",
  "Comma-separated topic filters that the bridge sends": "桥接发送的主题过滤器，以逗号分隔",
  "Prefix for the topics that the bridge sends or receives, where `add` is not set":
    "未设置 `add` 时，桥接发送或接收的主题的前缀",
  "Topic filter that the bridge sends, or subscribes to at the remote broker":
    "桥接发送的或在远程 broker 上订阅的主题过滤器",
  "Maximum QoS on the bridge; if unset, 2 for a forward and 0 for a subscription":
    "桥接上的最大 QoS；转发默认为 2，订阅默认为 0",
  "Prefix that is removed from the topic as it crosses the bridge": "消息经过桥接时从主题中去掉的前缀",
  "Prefix that is added to the topic as it crosses the bridge": "消息经过桥接时加到主题上的前缀",
  "Do not publish the messages, but give them to the rules that select from $bridges/mqtt:<this name>":
    "不发布这些消息，而是交给从 $bridges/mqtt:<此名称> 选择的规则",
  "Another setting of the bridge: see the page MQTT bridges": "桥接的其他设置：参见 MQTT bridges 页面",
  "Timeout of a call to a hook server": "调用钩子服务器的超时时间",
  "What happens if a hook server fails to authenticate or authorize. deny: the client is refused; ignore: the server is skipped":
    "钩子服务器认证或授权失败时的处理。deny：拒绝客户端；ignore：跳过该服务器",
  "What happens if the hook message.publish fails. ignore: the message is published unchanged; refuse: it is not published or acknowledged":
    "message.publish 钩子失败时的处理。ignore：原样发布消息；refuse：既不发布也不确认",
  "Interval between attempts to load a hook server, at most 1s whatever is set; false: a server that is down at the start is given up":
    "尝试加载钩子服务器的间隔，无论如何设置都不超过 1s；false：放弃启动时不可用的服务器",
  "Above 0, hook servers are queried before the other backends, unless auth_order or acl_order names exhook":
    "大于 0 时，先于其他后端查询钩子服务器，除非 auth_order 或 acl_order 中列出了 exhook",
  "Value of the variable zone in preconditions; empty: the zone's name":
    "前置条件中变量 zone 的值；留空表示使用区域名称",
  "Zone whose settings apply where this zone has none": "本区域未设置的项沿用该区域的设置",
  "Address of the hook server: `http://host:port`, or `https://host:port` for TLS":
    "钩子服务器的地址：`http://host:port`，使用 TLS 时为 `https://host:port`",
  "Call this hook server": "调用此钩子服务器",
  "Hook servers are called by ascending order, then by name": "钩子服务器按 order 升序调用，相同时按名称排序",
  "Overrides exhook.request_timeout for this server": "为此服务器覆盖 exhook.request_timeout",
  "Overrides exhook.request_failed_action for this server": "为此服务器覆盖 exhook.request_failed_action",
  "Overrides exhook.publish_failed_action for this server": "为此服务器覆盖 exhook.publish_failed_action",
  "Overrides exhook.auto_reconnect for this server": "为此服务器覆盖 exhook.auto_reconnect",
  "Overrides exhook.pool_size for this server": "为此服务器覆盖 exhook.pool_size",
  "Number of connections from each node to a hook server; the calls of one client share a connection":
    "每个节点到钩子服务器的连接数；同一客户端的调用使用同一连接",
  "Also call the hook message.publish for messages that rules republish and that bridges receive":
    "对规则重新发布的消息和桥接收到的消息也调用 message.publish 钩子",
  "Send allow_anonymous instead of false as the `result` of client.authenticate to version 1 servers, as EMQ X 4.3 does":
    "与 EMQ X 4.3 一样，向版本 1 的服务器发送 allow_anonymous 而非 false 作为 client.authenticate 的 `result`",
  "Sender that rules and hooks see for an API message without a clientid; always_http_api also ignores a clientid, as EMQX 5 does":
    "API 消息没有 clientid 时，规则和钩子看到的发送者；always_http_api 还会像 EMQX 5 那样忽略 clientid",
  "Whether the latest of two conflicting Sparkplug births on one topic ends the other, or each client keeps its own":
    "同一主题上两条 Sparkplug 出生消息冲突时，是由较新的取代较旧的，还是各客户端保留自己的",
  "How long a sink retries a parked record before it can become a dead letter, unless its resource has give_up_after":
    "资源未设置 give_up_after 时，暂停的记录重试多久后可转为死信",
  "Send a rebirth request to a Sparkplug edge node whose metrics a rule cannot resolve":
    "规则无法解析 Sparkplug 边缘节点的指标时，向其发送 Rebirth 请求",
  "Maximum total size of the Sparkplug births that the cluster stores":
    "集群存储的 Sparkplug Birth 消息的总大小上限",
  "CA certificates (PEM) for verifying the hook server; if unset, the system trust store is used":
    "用于验证钩子服务器的 CA 证书（PEM）；未设置时使用系统信任库",
  "Client certificate (PEM) that the node presents to the hook server":
    "节点向钩子服务器出示的客户端证书（PEM）",
  "Private key (PEM) of the client certificate for the hook server": "用于钩子服务器的客户端证书私钥（PEM）",
  "Verify the TLS certificate of the hook server": "验证钩子服务器的 TLS 证书",
  "Host name that the hook server's certificate must match, if it differs from the URL; `disable` accepts any name":
    "钩子服务器证书须匹配的主机名（与 URL 不同时设置）；`disable` 接受任何名称",
  "Enable TCP keepalive on the connection to the hook server": "在到钩子服务器的连接上启用 TCP keepalive",
  "Set TCP_NODELAY on the connection to the hook server": "在到钩子服务器的连接上设置 TCP_NODELAY",
  "Receive buffer of the connection to the hook server; if unset, the kernel decides":
    "到钩子服务器的连接的接收缓冲区；未设置时由内核决定",
  "Send buffer of the connection to the hook server; if unset, the kernel decides":
    "到钩子服务器的连接的发送缓冲区；未设置时由内核决定",
  "SQL statement of the rule": "规则的 SQL 语句",
  "SQL dialect: that of EMQ X 4.3 (if unset) or of EMQX 5": "SQL 方言：EMQ X 4.3（默认）或 EMQX 5",
  "Whether the remaining actions run after one has failed; continue if unset":
    "某个动作失败后是否继续执行其余动作；默认为 continue",
  "Name of the rule's action with this number": "规则中此编号动作的名称",
  "A parameter or a fallback of this action": "此动作的参数或备选动作",
  "Enable this definition; on if unset": "启用此定义；默认为 on",
  "Description of this definition": "此定义的描述",
  "Type of this resource or shared action": "此资源或共享动作的类型",
  "A parameter of this resource or shared action": "此资源或共享动作的参数",
  "URL that the webhook posts events to": "Webhook 发送事件的 URL",
  "A header of the webhook's requests": "Webhook 请求的一个请求头",
  "Encoding of the payload in the webhook's requests": "Webhook 请求中消息内容的编码",
  "Maximum number of concurrent webhook requests from each node": "每个节点的 Webhook 最大并发请求数",
  "CA certificates for the webhook's server": "用于验证 Webhook 服务器的 CA 证书",
  "Client certificate of the webhook": "Webhook 的客户端证书",
  "Private key of the webhook's client certificate": "Webhook 客户端证书的私钥",
  "Verify the certificate of the webhook's server": "验证 Webhook 服务器的证书",
  "Name that the certificate of the webhook's server must have, or disable":
    "Webhook 服务器证书必须包含的名称，或 disable",
  "An event that the webhook posts, with an optional topic filter; the value is JSON":
    "Webhook 发送的事件，可带主题过滤器；值为 JSON",
  "Node name, as name@host; other nodes connect to the host part": "节点名。其他节点通过 @ 后面的主机访问它",
  "Shared secret that authenticates the nodes of a cluster; it is never sent over the network":
    "集群所有节点共用的密钥；只做校验，从不发送",
  "Directory for the node's persistent data": "存放重启后仍需保留的数据的目录",
  "When writes are fsynced. on: before they are acknowledged; interval: every node.store_sync_interval; off: when the kernel decides. A process crash without power loss loses nothing in any mode":
    "写入该目录的数据何时能经受断电：on：在答复已保存之前；interval、off：稍后。仅进程崩溃时，任何设置都不会丢失数据",
  "How long QoS 1 and retained messages of occasional publishers wait to share an fsync; 0ms: no wait":
    "低频发布者的 QoS 1 消息和保留消息为共用一次 fsync 而等待的时间；0ms：不等待",
  "Interval between fsyncs with node.store_sync = interval": "使用 interval 时延后多久写盘",
  "Number of worker threads; 0: one per CPU core, within the CPU quota":
    "工作线程数；0：每个 CPU 核一个，不超过 CPU 配额",
  "Batch socket reads and writes with io_uring, if the kernel allows it":
    "内核允许 io_uring 时，多个小的读写共用一次系统调用",
  "Coalesce worker wake-ups under load: saves CPU time, adds up to 0.2 ms of latency":
    "繁忙的客户端共用工作线程的唤醒：CPU 时间更少，延迟最多增加 0.2 毫秒",
  "Messages queued for one worker before backpressure is applied to publishers":
    "等待同一个工作线程处理的消息数，超过后发布者会被减速",
  "Bytes queued for one worker before backpressure is applied to publishers":
    "等待同一个工作线程处理的字节数，超过后发布者会被减速",
  "Memory usage at which overload protection rejects and throttles the heaviest clients; 0: 70% of the machine's or cgroup's memory":
    "内存用量达到此值时，占用最多的客户端会被拒绝和减速；0：机器或控制组内存的 70%",
  "First port of the range for inter-node connections; 0: any free port":
    "节点间连接尝试的第一个端口；0：任意空闲端口",
  "Last port of the range for inter-node connections": "节点间连接尝试的最后一个端口",
  "Failure detection timeout: a node that sends nothing for this long is considered down":
    "节点静默超过此时间即视为已停止",
  "Timeout for connecting to another node, including the handshake": "连接其他节点的时限，包括握手",
  "File with the TLS options for inter-node connections (certificates and trusted CAs), as an Erlang term":
    "节点间 TLS 的配置文件，写成 Erlang 项：证书以及信任哪些 CA",
  "Register with the host's EPMD, or run a built-in EPMD if there is none; off: all nodes must listen on node.dist_listen_min":
    "在主机的 EPMD 注册，没有 EPMD 时由本节点提供。off：节点仅凭 node.dist_listen_min 互相找到",
  "Transport between nodes: IPv4 or IPv6, with or without TLS; must be the same on all nodes":
    "节点间使用 IPv4 还是 IPv6，以及是否使用 TLS；集群中所有节点必须一致",
  "Timeout of `meshmq_ctl cluster join`": "`cluster join` 尝试加入的最长时间",
  "Maximum time that a starting node waits for the routes of the reachable members before it accepts clients":
    "节点启动后，先与可达的成员会合并取得它们的路由，再接受客户端；最多等待此时间",
  "After a restart of all nodes, how long clients whose session cannot be found are refused while a member that may have it is missing; 0: they get a new session":
    "所有节点重启后，若可能持有会话的成员尚未返回，在此时间内拒绝找不到会话的客户端；0：为它们新建会话",
  "Heal a network partition automatically when connectivity returns; off: run `meshmq_ctl cluster heal`":
    "集群分裂后的各部分重新相遇时自动合并；off：需执行 `cluster heal`",
  "Remove a member that has been unreachable for this long; it rejoins when it returns; 0: never":
    "成员失联超过此时间后会被移除，直到它回来；0：从不",
  "Maximum time that CONNACK waits for all nodes to learn the session's location":
    "CONNACK 最多等待多久，直到所有节点都知道会话在哪里",
  "Maximum time that SUBACK and UNSUBACK wait for routes to reach all nodes; also limits the wait for administrative changes to replicate":
    "SUBACK 和 UNSUBACK 最多等待多久，直到所有节点都知道路由的变化；管理操作最多等待多久，直到所有节点都有了写入的内容",
  "Send PUBACK and PUBREC only after the other nodes have received the forwarded message":
    "PUBACK 和 PUBREC 等到其他节点收到消息后才发送",
  "Maximum time that PUBACK and PUBREC wait for other nodes to confirm a forwarded message":
    "PUBACK 和 PUBREC 等待其他节点确认转发消息的最长时间",
  "Maximum duration of a trace": "跟踪的最长运行时间",
  "PEM file with the server certificate for this SNI host name": "PEM 文件：该 SNI 主机名的服务器证书",
  "PEM file with the private key for this SNI host name": "PEM 文件：该 SNI 主机名的私钥",
  "Password of the private key file for this SNI host name": "该 SNI 主机名的私钥文件的密码",
  "DER file with the OCSP response for this SNI host name": "DER 文件：该 SNI 主机名的 OCSP 响应",
  "Topic prefix for the clients of this listener; see zone.*.mountpoint":
    "该监听器客户端的主题前缀；参见 zone.*.mountpoint",
  "Number of other nodes that hold a replica of this node's durable sessions, for failover":
    "保存本节点持久会话副本的其他节点数；用于故障转移",
  "Minimum number of session replicas; with fewer, publishes to durable sessions are not acknowledged until a replica is available":
    "副本数少于此值时，向持久会话发布消息的客户端等待",
  "Maximum size of the messages queued on disk for this node's durable sessions; above 90%, publishes to the longest queues are rejected; 0: unlimited":
    "本节点持久会话中等待的消息的最大字节数；达到 90% 后拒绝向最长队列发布的消息；0：不限",
  "How long QoS 1 and 2 messages are buffered for an unreachable node, unless a durable session may need them":
    "为离线节点保留 QoS 1 和 QoS 2 消息的时间；持久会话可能需要的消息不受此限",
  "Maximum bytes that each worker buffers for one unreachable node; further messages are refused if a durable session may need them, and dropped otherwise":
    "每个工作线程为每个离线节点最多保留的字节数；超出的消息若持久会话可能需要则被拒绝，否则被丢弃",
  "Time that a disk write may hang before the node disconnects its clients and lets its durable sessions fail over; 0: never":
    "磁盘写入挂起超过此时间后，节点断开客户端并让持久会话故障转移；0：从不",
  "Maximum time that a stopping node spends handing its sessions over to other nodes; the remaining sessions stay on its disk":
    "节点停止时向运行中的节点移交会话的最长时间；其余会话保存在磁盘上",
  "Maximum number of sessions handed over per second": "每秒最多移交的会话数",
  "Default number of clients per second that `cluster evacuate` and `cluster rebalance` disconnect from a node":
    "`cluster evacuate` 和 `cluster rebalance` 每秒从一个节点送走的客户端数，命令中另有指定时除外",
  "Percentage by which a node's client count may exceed the cluster average before `cluster rebalance` moves clients":
    "节点的客户端数超过所有节点平均值的百分比达到此值时，`cluster rebalance` 才会送走一部分",
  "Server Reference sent to MQTT 5 clients that are redirected to other nodes, such as `a.example.com:1883 b.example.com:1883`":
    "送往其他节点的 MQTT 5 客户端收到的 Server Reference，例如 `a.example.com:1883 b.example.com:1883`",
  "How long a node must be unreachable before its clients' will messages are published; 0: only when the node is known to be down":
    "节点静默超过此时间即视为已死亡，其客户端的遗嘱消息将被发布；0：仅在确定它已死亡时发布",
  "Maximum size of a node's will messages replicated to the other nodes":
    "其他节点为一个节点的客户端保存的遗嘱消息的总大小上限，以备该节点死亡",
  "Bytes queued for another node before backpressure is applied to publishers":
    "等待发往一个节点的字节数，超过后发布者会被减速",
  "Maximum time that sessions wait for buffered messages after a restart or failover; their clients wait too, and messages that take longer can arrive out of order":
    "重启或故障转移后，会话等待缓冲消息的最长时间；其客户端也随之等待，更晚到达的消息可能乱序",
  "Initial delay before reconnecting to an unreachable node": "成员失联后首次重新连接前的等待时间",
  "Maximum delay before reconnecting to an unreachable node": "重新连接失联成员前的最长等待时间",
  "Number of replication log entries kept for reconnecting nodes; a node that missed more receives a snapshot":
    "为重新连接的节点保留的变更条数；错过更多变更的节点会得到快照",
  "Log destination; syslog writes to syslogd or journald. `meshmq foreground` and `meshmq console` log to the console":
    "日志输出到哪里；syslog：输出到 syslogd 或 journald；`foreground` 和 `console` 方式运行时输出到控制台",
  "Minimum severity of logged messages": "所保留日志的最低级别",
  "Minimum severity applied before messages reach the console, file or syslog handler; if unset, log.level":
    "日志交给控制台、文件或 syslog 之前的最低级别；未设置时同 log.level",
  "Log format; json writes one object per line, with client, peer and topic fields":
    "日志行的格式；json：每行一个对象，包含客户端、对端地址和主题",
  "Directory of the log files, relative to node.data_dir unless absolute":
    "日志文件目录；相对路径以 node.data_dir 为起点",
  "Name of the log file": "日志文件名",
  "Rotate the log file when it reaches log.rotation.size": "日志文件写满后另起新文件",
  "Size at which the log file is rotated": "日志文件达到此大小即为写满",
  "Number of log files to keep, including the current one": "保留的日志文件个数，包括当前文件",
  "Load balancing strategy for shared subscriptions; hash is an alias of hash_clientid":
    "共享订阅中由哪个成员接收消息；hash 即 hash_clientid",
  "How long QoS 1 messages of a shared subscription stay queued for a connected member while another is idle; false: no limit":
    "有其他成员空闲时，共享订阅的 QoS 1 消息在某个在线成员的队列中最多等待多久；false：不限",
  "How long a member of a shared subscription can be offline before its unacknowledged QoS 1 messages go to other members; false: until its session ends":
    "共享订阅的成员离线多久后，其未确认的 QoS 1 消息转给其他成员；false：直到其会话结束",
  "How long a member of a shared subscription may take for one QoS 1 message while another is idle, before it is disconnected and its messages go to other members; false: no limit":
    "有其他成员空闲时，共享订阅的成员处理一条 QoS 1 消息的最长时间，超时后断开其连接并将消息转给其他成员；false：不限",
  "Prefer members of a shared subscription that can receive a QoS 1 or 2 message immediately to members that would queue it":
    "QoS 1 和 QoS 2 消息优先发给能立即接收的成员，而不是放入队列",
  "Maximum number of retained messages; 0: unlimited": "保留消息的最大数量；0：不限",
  "Maximum payload size of a retained message; if unset, it rises with the largest max_packet_size":
    "可以保留的消息的最大载荷；未设置时随最大的 max_packet_size 增大",
  "Lifetime of retained messages published without a Message Expiry Interval; 0: they never expire":
    "发布者未指定时保留消息的有效期；0：直到被替换或删除",
  "Do not deliver the empty message that deletes a retained message to subscribers (deviates from the MQTT specification)":
    "用于删除保留消息的空消息是否不再投递给订阅者；true 不符合规范",
  "Storage of retained messages: disc and disc_only survive a restart, ram (EMQ X 4.3's default) does not":
    "保留消息在节点重启后是否仍在：ram：否；disc 和 disc_only：是（EMQ X 4.3 默认为 ram）",
  "Publish client connect and disconnect events under $SYS/brokers/<node>/clients":
    "是否在 $SYS/brokers/<node>/clients 下发布客户端上线和下线事件",
  "QoS of the client connect and disconnect events under $SYS": "上下线事件消息的 QoS",
  "Enable delayed publishing through $delayed/<seconds>/<topic>":
    "发布到 $delayed/<秒数>/<主题> 的消息是否延迟后再发布到该主题",
  "Maximum number of delayed messages in the cluster; 0: unlimited": "集群中延迟消息的最大数量；0：不限",
  "Topic rewrite rule for publish and subscribe: <filter> <regular expression> <target>":
    "主题重写规则，对发布和订阅都生效：<主题过滤器> <正则表达式> <目标主题>",
  "Topic rewrite rule for publish only: <filter> <regular expression> <target>":
    "主题重写规则，仅对发布生效：<主题过滤器> <正则表达式> <目标主题>",
  "Topic rewrite rule for subscribe only: <filter> <regular expression> <target>":
    "主题重写规则，仅对订阅生效：<主题过滤器> <正则表达式> <目标主题>",
  "Topic filter that every client is subscribed to automatically; %c is the client ID, %u the username":
    "为每个客户端自动订阅的主题过滤器；%c 为客户端 ID，%u 为用户名",
  "Maximum number of declared queues in the cluster": "集群中可声明的队列数上限",
  "Maximum number of streams in the cluster": "集群中的消息流数量上限",
  "Declares a stream that keeps the recent messages that match this filter. Removing the key does not delete the stream":
    "声明一个消息流，保存与此过滤器匹配的近期消息。移除此配置项不会删除消息流",
  "Age at which this stream drops a message, or infinity; 7d if unset":
    "此消息流保留消息的时长，或 infinity；默认为 7d",
  "Number of messages above which this stream drops its oldest; infinity if unset":
    "消息数超过此值时，此消息流丢弃最早的消息；默认为 infinity",
  "Size above which this stream drops its oldest messages, or infinity; 256MB if unset":
    "大小超过此值时，此消息流丢弃最早的消息，或 infinity；默认为 256MB",
  "How often a queue's message may return after a clean disconnect before that counts as a failed delivery":
    "队列消息因正常断开而退回多少次后开始计为投递失败",
  "Overrides mq.clean_returns for this queue": "为此队列覆盖 mq.clean_returns",
  "Declares a queue that stores the messages that match this filter. Removing the key does not delete the queue":
    "声明一个队列，保存匹配此过滤器的消息。移除此配置项不会删除队列",
  "How this queue chooses a consumer; the hash strategies keep the order of each publisher or topic; random if unset":
    "此队列选择消费者的方式；哈希策略保持每个发布者或主题的顺序；默认为 random",
  "How long a consumer of this queue may take for one message before it is disconnected, or infinity; 5m if unset":
    "此队列的消费者处理一条消息的时限，超时即断开连接，或 infinity；默认为 5m",
  "Failed deliveries after which a message of this queue becomes a dead letter; 0: no limit; 10 if unset":
    "此队列的消息投递失败多少次后转为死信；0：不限；默认为 10",
  "Delay before this queue delivers a failed message again; it doubles with each failure, up to 30s; 100ms if unset":
    "此队列重新投递失败消息前的延迟；每次失败后加倍，最长 30s；默认为 100ms",
  "Age at which this queue drops a message, or infinity; 7d if unset":
    "此队列保留消息的时长，或 infinity；默认为 7d",
  "Number of messages at which this queue is full; infinity if unset": "此队列的消息数上限；默认为 infinity",
  "Size at which this queue is full, or infinity; 4GB if unset": "此队列的容量上限，或 infinity；默认为 4GB",
  "Whether this queue refuses publishers or drops its oldest messages when it is full; refuse if unset":
    "此队列已满时拒绝发布者还是丢弃最早的消息；默认为 refuse",
  "Whether failed messages stay in this queue or replace its oldest dead letters when those are at their limit; drop_oldest if unset":
    "死信达到上限时，失败的消息留在此队列中还是替换最早的死信；默认为 drop_oldest",
  "QoS of this automatic subscription; 0 if unset": "自动订阅的 QoS，未设置时为 0",
  "No Local option of this automatic subscription; 1: the client does not receive its own messages":
    "1：不接收客户端自己发布的消息",
  "Retain As Published option of this automatic subscription; 1: the retain flag is preserved":
    "1：保持消息发布时的保留标志",
  "Retain Handling option of this automatic subscription: send retained messages 0 on every connect, 1 only for a new subscription, 2 never":
    "何时发送保留消息：0 每次连接时，1 仅新订阅时，2 从不",
  "Interval for publishing version, nodes, statistics and metrics under $SYS":
    "在 $SYS 下发布版本、节点、统计和指标的间隔",
  "Interval for publishing uptime and the current time under $SYS": "在 $SYS 下发布运行时间和当前时间的间隔",
  "Also publish mosquitto's common topics under $SYS/broker":
    "同时在 $SYS/broker 下发布 mosquitto 的常用主题",
  "Actions when an alarm is activated or deactivated: log it, publish it under $SYS, both or none":
    "告警开始或结束时执行的动作",
  "Maximum number of deactivated alarms in the history; 0: unlimited": "保留的已结束告警数；0：不限",
  "How long deactivated alarms stay in the history": "已结束告警的保留时间",
  "Interval between CPU usage checks": "检查 CPU 使用率的间隔",
  "CPU usage above which the alarm high_cpu_usage is activated":
    "CPU 使用率超过此值时产生告警 high_cpu_usage",
  "CPU usage below which the alarm high_cpu_usage is deactivated":
    "CPU 使用率低于此值时解除告警 high_cpu_usage",
  "Interval between memory usage checks": "检查内存使用率的间隔",
  "System memory usage above which the alarm high_system_memory_usage is activated":
    "系统内存使用率超过此值时产生告警 high_system_memory_usage",
  "Share of system memory used by the process above which the alarm high_process_memory_usage is activated":
    "本进程占系统内存的比例超过此值时产生告警 high_process_memory_usage",
  "Share of the file descriptor limit above which the alarm too_many_descriptors is activated":
    "本进程使用的文件描述符占上限的比例超过此值时产生告警 too_many_descriptors",
  "How long before a certificate expires the alarm certificate_expiry is activated":
    "在证书到期前多长时间产生告警 certificate_expiry",
  "Comma-separated keys that may differ between nodes without the alarm config_drift; * matches one level, ** the rest":
    "允许在节点之间不同而不产生告警 config_drift 的配置项，以逗号分隔；* 匹配一级，** 匹配其余各级",
  "A second cookie that is accepted, and tried when a peer rejects node.cookie; for changing the cookie by a rolling restart":
    "同样被接受的第二个 cookie，对端拒绝 node.cookie 时会改用它；用于通过滚动重启更换 cookie",
  "Rack or availability zone of this node; session replicas go to another one where there is one":
    "本节点所在的机架或可用区；如有其他机架，会话副本会放到其他机架",
  "With TLS between nodes, also link with nodes that do not use TLS; for turning TLS on or off by a rolling restart":
    "节点间启用 TLS 时，也与未启用 TLS 的节点建立连接；用于通过滚动重启开启或关闭 TLS",
  "Share of a listener's max_connections above which the alarm listener_full/<id> is activated":
    "监听器的连接数占 max_connections 的比例超过此值时产生告警 listener_full/<id>",
  "Track the slowest subscribers": "是否列出最慢的订阅者",
  "Delivery latency at which a subscriber is listed as slow": "投递耗时达到此值即为慢订阅",
  "How long an entry stays in the list of slow subscribers": "订阅者在慢订阅列表中保留的时间",
  "Number of slow subscribers listed per worker, and by the API for the cluster":
    "每个工作线程列出的条数，也是集群 API 列出的条数",
  "Latency measured for slow subscribers. whole: from publish to acknowledgement (to sending at QoS 0); internal: from publish to sending; response: from sending to acknowledgement":
    "统计哪段耗时：whole：从发布到确认（QoS 0 到发送为止）；internal：从发布到发送；response：从发送到确认",
  "Maximum number of traces": "同时存在的跟踪的最大数量",
  "Default duration of a trace": "未指定时一个跟踪的运行时间",
  "Maximum size of a trace's file on each node": "一个节点为一个跟踪最多写入的字节数",
  "Maximum number of topics with per-topic metrics": "可以单独统计的主题的最大数量",
  "Record administrative actions in the audit log": "是否记录管理操作的审计日志",
  "Name of the audit log file in log.dir; it is rotated like the main log":
    "审计日志的文件，位于 log.dir 下；与日志一样滚动",
  "Number of recent audit log entries that a node lists; older ones are only in the file":
    "节点列出的审计记录条数；文件中更多",
  "UDP address of the StatsD server; if unset, metrics are not pushed":
    "接收指标的 StatsD 地址，使用 UDP；未设置：不推送",
  "Interval for pushing metrics to StatsD": "推送指标的间隔",
  "Prefix of the StatsD metric names": "指标名的前缀",
  "DogStatsD tags added to every metric, such as `env:prod,site:1`":
    "附加到每个指标的标签，DogStatsD 格式：`env:prod,site:1`",
  "HTTP address of the dashboard, the management API, `/metrics` and `/status`, or `off`; the bundled configuration sets 127.0.0.1:18083":
    "管理 API、`/metrics` 和 `/status` 的监听地址；默认为 127.0.0.1:18083，设为 `off` 则关闭",
  "Maximum number of concurrent connections on this listener": "最大并发连接数",
  "Additional HTTP address of the management API, `/metrics` and `/status`; EMQ X 4.3 uses 8081":
    "管理 API 的另一个监听地址；EMQ X 4.3 使用 8081",
  "HTTPS address of this dashboard or management listener; EMQ X 4.3 uses 18084 and 8081":
    "使用 TLS 的监听地址；EMQ X 4.3 使用 18084 和 8081",
  "PEM file with the server certificate, followed by any intermediate certificates":
    "PEM 文件：监听器的证书，其后是中间证书",
  "PEM file with the private key of the server certificate": "PEM 文件：该证书的私钥",
  "Password of the private key file, if it is encrypted": "私钥文件的密码（如已加密）",
  "PEM file with the CA certificates for verifying client certificates": "PEM 文件：签发客户端证书的可信 CA",
  "CA certificates for verifying client certificates: a PEM file, or a directory prepared by `openssl rehash`":
    "PEM 文件，或由 `openssl rehash` 处理过的目录：签发客户端证书的可信 CA",
  "verify_peer requests and verifies a client certificate (mutual TLS); verify_none does not request one":
    "是否请求并验证客户端证书（双向 TLS）",
  "With verify_peer: reject clients that present no certificate":
    "是否拒绝没有证书的客户端；与 verify_peer 一起使用",
  "Maximum number of intermediate certificates in a client's certificate chain":
    "客户端证书与其 CA 之间最多的中间证书数",
  "Enabled TLS versions": "支持的 TLS 版本",
  "Cipher suites in OpenSSL notation, in order of preference; if unset, OpenSSL's defaults":
    "密码套件，使用 OpenSSL 的名称，优先的在前；默认由 OpenSSL 选择",
  "Prefer the server's cipher order to the client's": "是否以监听器的密码套件顺序为准，而不是客户端的",
  "PEM file with Diffie-Hellman parameters; if unset, they are chosen to match the certificate":
    "PEM 文件：Diffie-Hellman 参数；默认选用与证书相称的参数",
  "Enable TLS session resumption": "客户端是否可以用简短握手恢复 TLS 会话",
  "Accepted for compatibility; TLS renegotiation is always disabled": "无作用：任何重新协商都不允许",
  "Serve the web dashboard on the dashboard listeners; off: only the API, `/metrics` and `/status`":
    "dashboard 监听器是否提供控制台页面；off：只有 API、`/metrics` 和 `/status`",
  "Directory of the dashboard's static files; if unset, share/meshmq/dashboard in the installation prefix":
    "控制台页面文件的目录；默认为程序 bin 目录旁的 share/meshmq/dashboard",
  "ID of the default API application (the username for HTTP Basic authentication)":
    "可以使用 API 的应用：HTTP Basic 认证的用户名",
  "Secret of the default API application (the password for HTTP Basic authentication)":
    "默认 API 应用的密钥（HTTP Basic 认证的密码）",
  "Password for etcd": "etcd 的密码",
  "Password of this static user or client": "该静态用户或客户端的密码",
  "Username of the default dashboard user": "默认管理员：在该用户另设密码之前可以登录，见 POST /api/v4/auth",
  "File with the secret of the default API application, relative to node.data_dir; generated and printed at first start if missing. management.default_application.secret overrides it":
    "保存该密码的文件（上一项未设置密码时使用）；若文件不存在，则在首次启动时生成并打印；相对于 node.data_dir",
  "Additional host names accepted in requests to the dashboard and API, comma-separated: mqtt.example.com, *.example.com, or * for any":
    "浏览器访问控制台和 API 时可以使用的其他主机名，以逗号分隔：mqtt.example.com、*.example.com，或用 * 表示全部",
  "Initial password of the default dashboard user; the password `public` must be changed at first login":
    "默认管理员的密码；若为 `public`，则登录后只能先修改密码",
  "Lifetime of a dashboard login token": "登录的有效时间",
  "Offer dashboard login through an OpenID Connect provider": "允许通过 OpenID Connect 身份提供方登录控制台",
  "Issuer URL of the OpenID provider; HTTPS is required except on loopback":
    "OpenID 身份提供方的 Issuer URL；除回环地址外必须使用 HTTPS",
  "Client ID of the dashboard at the OpenID provider": "控制台在 OpenID 身份提供方的客户端 ID",
  "Client secret of the dashboard at the OpenID provider; unset for a public client":
    "控制台在 OpenID 身份提供方的客户端密钥；公共客户端无需设置",
  "Comma-separated scopes to request from the OpenID provider; openid is always included":
    "向 OpenID 身份提供方请求的 scope，以逗号分隔；始终包含 openid",
  "Template over an OpenID user's claims for the name in the dashboard and the audit log":
    "基于 OpenID 用户声明的模板，生成控制台和审计日志中显示的名称",
  "Expression over an OpenID user's claims that gives administrator or viewer; any other result refuses the login":
    "基于 OpenID 用户声明的表达式，结果为 administrator 或 viewer；其他结果将拒绝登录",
  "URL at which browsers open the dashboard; the OpenID redirect URI is this URL followed by /api/v5/sso/oidc/callback":
    "浏览器访问控制台的 URL；OpenID 重定向 URI 为该 URL 加上 /api/v5/sso/oidc/callback",
  "PEM file with the CA certificates for verifying the OpenID provider; if unset, the system's":
    "用于验证 OpenID 身份提供方的 CA 证书 PEM 文件；未设置时使用系统证书",
  "Maximum number of rows per page in API responses": "列表每页的最大行数",
  "Maximum size of an imported file; in a MeshMQ export, of each entry":
    "导入文件的最大字节数；对于 MeshMQ 导出文件，指每个条目的最大字节数",
  "Maximum size of an API request body": "请求正文的最大字节数",
  "Use EMQ X's metric names in /metrics, for existing Grafana dashboards":
    "/metrics 是否使用 EMQ X 的指标名，以便沿用已有的仪表盘",
  "Require API credentials for Prometheus metrics": "Prometheus 指标是否需要 API 的认证",
  "Cluster name; separates clusters that share a network or a discovery service":
    "集群名，用于区分同一网络或同一目录中的多个集群",
  "Node discovery method; with manual, nodes are added by `meshmq_ctl cluster join`":
    "节点互相发现的方式：manual 即手动执行 `meshmq_ctl cluster join`",
  "Interval between discovery queries": "两次查询其他节点位置之间的间隔",
  "Comma-separated names of the seed nodes for static discovery": "节点名列表，以逗号分隔",
  "Multicast group for discovery, IPv4 or IPv6": "组播地址，IPv4 或 IPv6",
  "UDP ports for multicast discovery; the node binds the first free one and sends to all":
    "UDP 端口：使用第一个空闲的端口，向所有端口发送",
  "Interface for multicast discovery: a local IPv4 address, or an interface name for an IPv6 group":
    "组播使用的网络接口：本机的 IPv4 地址；IPv6 组播则为接口名",
  "TTL (hop limit) of multicast discovery datagrams": "数据报可以经过的路由器数",
  "Deliver multicast discovery datagrams to nodes on the same host too": "是否也发给本机上的其他节点",
  "Send buffer size of the multicast discovery socket": "发送缓冲区",
  "Receive buffer size of the multicast discovery socket": "接收缓冲区",
  "DNS name whose records list the nodes": "其 DNS 记录即为各节点的域名",
  "Part before the @ in the names of nodes discovered by DNS; if unset, taken from node.name":
    "节点名中 @ 之前的部分；未设置：同 node.name",
  "DNS record type for discovery: a (IPv4), aaaa (IPv6) or srv":
    "DNS 记录类型：IPv4 地址、IPv6 地址或服务目标",
  "DNS servers for discovery, as a comma-separated list of address:port; if unset, the system resolvers":
    "要查询的 DNS 服务器，以逗号分隔：地址:端口；未设置：使用系统的服务器",
  "Comma-separated URLs of the etcd servers": "etcd 的 URL，以逗号分隔",
  "etcd API version; auto uses v3 with etcd 3.4 or later, otherwise v2":
    "etcd 的 API 版本；auto：etcd 3.4 及以上用 v3，更早用 v2",
  "Use an etcd lock so that nodes starting together join one at a time; not required for correctness":
    "同时启动的节点依次加入；并非必需，因为所有节点都按同一顺序加入",
  "What a node does while it cannot reach a majority of the members: keep serving, or disconnect its clients and acknowledge nothing; set it alike on all nodes":
    "节点无法连通多数成员时的行为：继续服务，或断开其客户端且不再确认任何消息；所有节点应设置相同的值",
  "Prefix of the etcd keys, followed by cluster.name": "键的前缀；其后是 cluster.name",
  "TTL of a node's registration in etcd; a node that does not renew it is removed":
    "节点超过此时间未续约其键即被移除",
  "Username for etcd": "etcd 的用户名",
  "CA certificates (PEM) for verifying https etcd servers; if unset, the system trust store is used":
    "签发 https 服务器证书的 CA；未设置：系统信任的 CA",
  "Client certificate (PEM) that the node presents to etcd": "本节点的证书",
  "Private key (PEM) of the client certificate for etcd": "该证书的私钥",
  "Comma-separated URLs of the Kubernetes API servers; if unset, taken from the pod's environment":
    "Kubernetes API 服务器的 URL，以逗号分隔；未设置：Pod 内的默认位置",
  "Kubernetes service whose pods are the cluster's nodes": "其 Pod 即为各节点的 Service",
  "Kubernetes namespace of the service": "该 Service 所在的命名空间",
  "Host part of the node names on Kubernetes. ip: the pod's address; dns: the address with dashes, plus suffix; hostname: the pod's host name, plus suffix":
    "节点名中 @ 之后的部分：地址、带连字符的地址加后缀，或主机名加后缀",
  "Part before the @ in the names of nodes discovered on Kubernetes; if unset, taken from node.name":
    "节点名中 @ 之前的部分；未设置时同 node.name",
  "DNS suffix of the node names on Kubernetes, after the namespace: pod.cluster.local or svc.cluster.local":
    "服务名和命名空间之后（或仅命名空间之后）的后缀：pod.cluster.local、svc.cluster.local",
  "File with the service account token for the Kubernetes API": "本节点访问 API 服务器所用的令牌文件",
  "CA certificates (PEM) for verifying the Kubernetes API server; if the file does not exist, the system trust store is used":
    "签发 API 服务器证书的 CA；文件不存在：系统信任的 CA",
  "Maximum size of an MQTT packet from a client": "允许的最大 MQTT 报文",
  "Maximum length of a client ID, in bytes": "客户端 ID 的最大长度，以字节计",
  "Maximum number of levels in a topic or topic filter; 0: unlimited":
    "主题或主题过滤器的最大层级数；0：不限",
  "Maximum QoS that clients may publish with": "PUBLISH 允许的最高 QoS",
  "Maximum number of topic aliases that an MQTT 5 client may use; 0: disabled":
    "客户端可以使用的 MQTT 5 主题别名数；0：不允许",
  "Allow retained messages": "是否支持保留消息",
  "Allow subscriptions with the wildcards + and #": "主题过滤器是否可以包含 + 和 #",
  "Allow shared subscriptions: $share/<group>/<filter> and $queue/<filter>":
    "是否可以订阅 $share/<group>/<filter> 和 $queue/<filter>",
  "Allow exclusive subscriptions, $exclusive/<filter>, which only one client can hold at a time":
    "是否可以订阅 $exclusive/<filter>，同一时间仅一个客户端",
  "Maximum number of topic aliases that the broker uses when sending to an MQTT 5 client; 0: disabled":
    "向支持主题别名的 MQTT 5 客户端发送时使用的别名数；0：不使用",
  "Allow MQTT 5 subscription identifiers": "MQTT 5 客户端是否可以使用订阅标识符",
  "Close the connection on any violation of the MQTT specification; false tolerates harmless violations":
    "任何违反规范的行为是否都会断开连接。false：放过无害的行为；参见 docs/reference/mqtt.md",
  "Do not deliver an MQTT 3 client's own messages back to it, like No Local in MQTT 5":
    "MQTT 3 客户端是否不接收自己发布的消息，相当于 MQTT 5 的 No Local",
  "Disconnect a client whose message has a control character or a Unicode noncharacter in a property":
    "消息属性中含有控制字符或 Unicode 非字符时断开客户端",
  "Reject payloads that are declared as UTF-8 (Payload Format Indicator) but are not valid UTF-8":
    "是否检查发送者声明为 UTF-8 的载荷",
  "Response Information returned in CONNACK to MQTT 5 clients that request it":
    "回复给请求响应信息的 MQTT 5 客户端的内容",
  "Timeout for receiving CONNECT on a new connection": "从建立连接到收到 CONNECT 的时限",
  "Server Keep Alive in seconds; overrides the keepalive of MQTT 5 clients":
    "要求 MQTT 5 客户端使用的保活时间，以秒计",
  "Keepalive tolerance: a client is disconnected after keepalive * backoff * 2 without a packet":
    "客户端在保活时间乘以此系数再乘以 2 的时间内没有任何报文，即被断开",
  "Maximum number of subscriptions per client; 0: unlimited": "单个客户端的最大订阅数；0：不限",
  "Maximum number of unacknowledged QoS 1 and 2 messages in flight to one client":
    "飞行窗口：正在发往一个客户端且未确认的 QoS 1 和 QoS 2 消息数",
  "Interval for retransmitting unacknowledged messages to MQTT 3 clients; 0: only on reconnect":
    "MQTT 3：未确认的消息经过此时间后重发；0：仅在客户端重新连接时重发",
  "Maximum number of QoS 2 messages from one client that are awaiting PUBREL":
    "一个客户端等待 PUBREL 的 QoS 2 消息数",
  "Timeout for receiving the PUBREL of a QoS 2 message": "等待 PUBREL 的最长时间",
  "How long the persistent session of an offline MQTT 3 client is kept; MQTT 5 clients set their own interval":
    "持久会话在断开连接后的保留时间（MQTT 3；MQTT 5 客户端自行指定）",
  "Maximum Session Expiry Interval granted to MQTT 5 clients; if unset, unlimited":
    "MQTT 5 客户端可以要求的最长会话过期时间，并会告知客户端。未设置：不限",
  "Deliver messages at the subscription's QoS even if they were published with a lower one (deviates from the MQTT specification)":
    "订阅的 QoS 高于消息的 QoS 时是否提升消息的 QoS；true 不符合规范",
  "Use the username, if there is one, as the client ID": "客户端有用户名时是否以用户名作为客户端 ID",
  "Maximum number of messages queued for an offline client; 0: unlimited, which also disables max_mqueue_bytes. Unless it is set, durable sessions keep QoS 1 and 2 messages beyond it":
    "客户端离线时一个会话的消息队列的最大长度；0：不限，字节数也不限。未设置时，持久会话会保留超出此长度的 QoS 1 和 2 消息",
  "Maximum bytes queued in one session; above it, backpressure is applied to publishers while the client is connected":
    "一个会话的消息队列的最大字节数；在线客户端超过时，发布者会等待它",
  "Maximum time that a slow subscriber may hold up publishers; it is then disconnected and its session is kept":
    "发布者最多等待多久；之后断开该客户端，并保留其会话",
  "Topic priorities in the session queue; messages with a higher priority are delivered first":
    "消息优先离开队列的主题，优先级最高的在前",
  "Queue priority of the topics that are not listed in mqueue_priorities": "设置了优先级时其他主题的位置",
  "Prefix added transparently to all topics and filters of a client; %c is the client ID, %u the username":
    "挂载点：加在客户端所有主题和主题过滤器之前的前缀，客户端不可见；%c：客户端 ID，%u：用户名",
  "Storage of persistent sessions. disk: they survive a crash; memory: they survive only a graceful shutdown":
    "有过期时间的会话保存在哪里：disk：崩溃后仍在；memory：仅在正常停止后仍在",
  "Legacy alias of zone.*.rate_limit.conn_messages_in, which overrides it":
    "zone.*.rate_limit.conn_messages_in 的旧名称；两者都设置时以新名称为准",
  "Publish rate limit per client, as count,period; faster clients are throttled":
    "单个客户端在一段时间内可发布的消息数；超出则被减速",
  "Inbound byte rate limit per client, as size,period; faster clients are throttled":
    "单个客户端在一段时间内可发送的字节数；超出则被减速",
  "Routing quota per client, as count,period; counts published messages and their deliveries to subscribers":
    "一段时间内单个客户端的消息及其发给订阅者的副本数",
  "Routing quota for all clients of the zone on one node, as count,period; counts published messages and their deliveries to subscribers":
    "一段时间内该区域在单个节点上所有客户端的消息及副本数",
  "Inbound byte rate limit per client, as size,period; applies unless the zone sets one":
    "其每个客户端在一段时间内可发送的字节数；区域设有此限制时以区域为准",
  "Queue QoS 0 messages for offline clients too": "QoS 0 消息是否也进入消息队列",
  "Accept clients that no authentication backend recognizes (anonymous access)":
    "是否允许匿名登录：其他认证方式都不认识的客户端能否接入",
  "Whether to allow or deny a publish or subscribe that matches no ACL rule": "没有规则匹配时允许还是拒绝",
  "What happens when the ACL denies an operation. ignore: only the operation is rejected; disconnect: the client is also disconnected":
    "客户端进行未授权操作时：仅拒绝该操作，还是断开连接",
  "Action when the ACL denies a client's will: reject the connection, or connect without the will":
    "ACL 拒绝客户端遗嘱时的处理：拒绝连接，或允许连接但丢弃遗嘱",
  "Apply the ACL to each delivered message instead of to SUBSCRIBE, as mosquitto does":
    "像 mosquitto 那样对每条投递的消息而非 SUBSCRIBE 应用 ACL",
  "Action on EMQX 5 variables and files under /opt/emqx that restrict access and cannot be applied: refuse to start, or warn":
    "存在限制访问但无法应用的 EMQX 5 环境变量或 /opt/emqx 下的文件时的处理：拒绝启动，或仅警告",
  "Authorize a session again when another user resumes it, and discard it if the mountpoint differs":
    "其他用户恢复会话时重新授权；挂载点不同时丢弃该会话",
  "Accept a slash in a client ID or username that is substituted into the mountpoint":
    "允许代入挂载点的客户端 ID 或用户名包含斜杠",
  "An empty client attribute inserts nothing into the mountpoint; if off, it counts as missing":
    "空的客户端属性不向挂载点插入任何内容；关闭时视为缺少该属性",
  "ACL file, in EMQ X or mosquitto format; or the rules themselves, or `none`. If unset, the installed acl.conf applies, or else the built-in copy of it":
    "访问控制规则文件，也可使用 mosquitto 的格式；或直接写规则，或写 `none`。未设置：使用已安装的 acl.conf，没有则使用其内置副本",
  "Username of a static user, who authenticates with auth.user.*.password":
    "使用 auth.user.*.password 接入的客户端的用户名",
  "What happens while the backend is unavailable. deny: clients are refused and can retry; ignore: the next backend in the chain is queried":
    "后端故障期间的处理方式：让客户端稍后重试，或询问认证链中的下一个后端",
  "CA certificates (PEM) for verifying the backend's server; if unset, the system trust store is used":
    "用于校验后端服务器的 CA；未设置：使用本机信任的 CA",
  "Client certificate (PEM) that the node presents to the backend": "节点向后端出示的证书",
  "Private key (PEM) of the client certificate for the backend": "向后端出示的证书的私钥",
  "Verify the TLS certificate of the backend's server": "是否校验后端服务器的证书",
  "Host name that the backend's certificate must match, if it differs from the server address; `disable` accepts any name":
    "服务器证书必须包含的名称，用于代替主机名；`disable`：不校验名称",
  "Secret for verifying JWTs signed with HMAC": "HMAC 签名令牌的密钥",
  "PEM file with the public key or certificate for verifying JWTs": "包含令牌签发方公钥或证书的 PEM 文件",
  "URL of the JSON Web Key Set (JWKS) for verifying JWTs": "令牌签发方密钥集（JWKS）的 URL",
  "Interval between downloads of the JWKS": "获取密钥集的间隔",
  "Field of the CONNECT packet that carries the JWT": "CONNECT 中携带令牌的字段",
  "HTTP proxy for the backend's requests, as `http://[user:password@]host:port`; not set: none":
    "后端请求使用的 HTTP 代理，格式为 `http://[user:password@]host:port`；未设置则不使用代理",
  "Reject a login whose name differs from the stored one, such as in case or trailing spaces":
    "登录名与存储的名称不完全一致（如大小写或末尾空格不同）时是否拒绝登录",
  "Username for the Redis Sentinels; if unset, their default user":
    "连接 Sentinel 的用户名；未设置则使用其默认用户",
  "Password for the Redis Sentinels; if unset, the master's credentials are used if required":
    "连接 Sentinel 的密码；未设置则在其要求认证时使用主节点的凭据",
  "Clock skew that is tolerated in the claims `exp` and `nbf`": "校验 `exp` 和 `nbf` 声明时允许的时钟偏差",
  "Enforce the claims configured in auth.jwt.verify_claims.*": "auth.jwt.verify_claims.* 是否生效",
  "Required value of this JWT claim; `%u` is the username, `%c` the client ID":
    "该声明必须具有的值；`%u`：用户名，`%c`：客户端 ID",
  "Name of the JWT claim that contains the client's ACL": "列出客户端可用主题的声明",
  "Disconnect a client when its JWT expires; if off, it stays connected but cannot publish or subscribe":
    "令牌过期时是否断开客户端；不断开时，客户端不能再发布或订阅",
  "URL of the HTTP authentication request": "用于询问客户端能否接入的 URL",
  "URL of the HTTP request that checks whether an authenticated client is a superuser":
    "用于询问已通过认证的客户端是否为超级用户的 URL",
  "URL of the HTTP authorization (ACL) request": "用于询问客户端能否使用某主题的 URL",
  "HTTP method of this request to the backend": "请求方法",
  "Parameters of this request to the HTTP backend, as comma-separated name=value pairs": "请求参数",
  "HTTP header to send with this request; `content_type = application/json` sends JSON instead of form data":
    "请求头；`content_type = application/json` 时发送 JSON 而非表单",
  "Timeout for one request to the HTTP backend": "单个请求的最长时间",
  "Timeout for connecting to the HTTP backend": "连接服务的最长时间",
  "Number of connections to the HTTP backend; each carries one request at a time":
    "到服务的连接数，每个连接同时只处理一个请求",
  "Authentication backends to query first, such as `jwt, mnesia`; `-http` excludes a backend":
    "认证时优先询问的后端，例如 `jwt, mnesia`；`-http` 表示排除该后端",
  "ACL backends to query first; `-http` excludes a backend. acl_file is evaluated last, unless acl_order_strict is on":
    "规则优先生效的后端；`-http` 表示排除该后端。除非启用 acl_order_strict，acl_file 排在最后",
  "Whether built-in users are looked up by username, by client ID or by both":
    "按用户名、客户端 ID 还是两者查找内置用户",
  "Make the built-in database refuse every client without a password, instead of passing unknown ones on":
    "内置数据库拒绝所有未提供密码的客户端，而不是将未知客户端交给下一个后端",
  "Format of the password hashes in imported user files, written like auth.pgsql.password_hash":
    "导入的用户文件中密码哈希的格式，写法同 auth.pgsql.password_hash",
  "An import with more plain-text passwords than this stores them as salted SHA-256, because Argon2id would take minutes":
    "一次导入的明文密码超过此数量时，以加盐 SHA-256 存储，因为 Argon2id 需要数分钟",
  "CSV or JSON file with users that are added at each start; existing users are not changed":
    "每次启动时添加其中用户的 CSV 或 JSON 文件；已有用户保持不变",
  "Whether auth.mnesia.bootstrap_file contains passwords, or hashes in the format auth.mnesia.import_hash":
    "auth.mnesia.bootstrap_file 中是明文密码，还是 auth.mnesia.import_hash 格式的哈希",
  "CSV file with bans that are added at each start": "每次启动时添加其中封禁记录的 CSV 文件",
  "File with API keys that are written at each start, one `id:secret` or `id:secret:role` per line":
    "每次启动时写入其中 API 密钥的文件，每行一个 `id:secret` 或 `id:secret:role`",
  "Expression that computes this client attribute before authentication, such as `nth(1, tokens(clientid, '-'))`":
    "在认证之前计算该客户端属性的表达式，例如 `nth(1, tokens(clientid, '-'))`",
  "Language of the client attribute expressions that are valid in both: EMQX's Variform, or rule SQL":
    "客户端属性表达式在两种语言中都有效时采用的语言：EMQX 的 Variform 或规则 SQL",
  "An empty client attribute is a value in ACL rules and backend queries; if off, it counts as missing":
    "在 ACL 规则和后端查询中将空的客户端属性视为有效值；关闭时视为缺失",
  "Action on EMQX 5's multi_tenancy settings that restrict access: refuse to start, or warn":
    "遇到限制访问的 EMQX 5 multi_tenancy 设置时的处理方式：拒绝启动或发出警告",
  "With an EMQX 5 configuration, a certificate in etc/certs opens ports 8883 and 8084 even if MeshMQ's keys name the listeners on 1883 and 8083, as in the image":
    "使用 EMQX 5 配置时，即使 MeshMQ 的配置项已指定 1883 和 8083 上的监听器（如镜像中），etc/certs 中的证书也会打开 8883 和 8084 端口",
  "Whether the listeners that an EMQX 5 configuration disables are listed and can be enabled":
    "是否列出 EMQX 5 配置中已禁用的监听器并允许启用它们",
  "Evaluate rules that came with the login first, and acl_file where acl_order lists `file`":
    "先匹配登录时返回的规则，并在 acl_order 中 `file` 所在的位置匹配 acl_file",
  "Open this listener; disabling it disconnects its clients": "打开此监听器；禁用会断开其客户端",
  "Use this backend if it is configured": "若已配置此后端，则使用它",
  "Expression that selects the clients that this backend authenticates, such as `regex_match(clientid, '^meter-')`":
    "用于选择由此后端认证哪些客户端的表达式，例如 `regex_match(clientid, '^meter-')`",
  "Answer requests of EMQX's exporter for /api/v4 with 404, so that it reads the more complete /api/v5":
    "对 EMQX exporter 的 /api/v4 请求返回 404，使其读取更完整的 /api/v5",
  "Refuse a client whose client ID has a session under another username":
    "如果客户端 ID 的会话属于其他用户名，则拒绝该客户端",
  "Refuse the password of a client ID if the username is the name of another built-in account":
    "如果用户名是另一个内置账户的名称，则拒绝客户端 ID 的密码",
  "Refuse an acl_file that contains no rules": "拒绝不含任何规则的 acl_file",
  "In mosquitto and go-auth ACLs, %u and %c allow only one whole topic level, as in mosquitto 2.1":
    "在 mosquitto 和 go-auth 的 ACL 中，%u 和 %c 只允许一个完整的主题层级，与 mosquitto 2.1 一致",
  "Evaluate the rules of acl_file": "应用 acl_file 中的规则",
  "Copy of the cluster-wide acl_file for nodes that lack the file; the nodes maintain it":
    "集群级 acl_file 的副本，供缺少该文件的节点使用；由节点自动维护",
  "What happens to clients and subscriptions that a change no longer allows. report: they stay until `auth revoke`; enforce: the clients are disconnected, and the subscriptions suspended":
    "如何处理变更后不再被允许的客户端和订阅。report：保留至执行 `auth revoke`；enforce：断开这些客户端，并暂停这些订阅",
  "Apply the ACL to the will of a superuser": "对超级用户的遗嘱消息也应用 ACL",
  "Maximum number of rules in one ACL list of the built-in database": "内置数据库中一个 ACL 列表的最大规则数",
  "Decode auth.jwt.secret from Base64": "对 auth.jwt.secret 进行 Base64 解码",
  "What happens to a JWT with an invalid signature. deny: the client is refused; ignore: the next backend in the chain is queried":
    "JWT 签名无效时的处理方式。deny：拒绝客户端；ignore：查询认证链中的下一个后端",
  "Honor the JWT claims `is_superuser` and `client_attrs`":
    "采用 JWT 中的 `is_superuser` 和 `client_attrs` 声明",
  "JSON object with placeholders that this request sends instead of its `params`":
    "该请求发送的带占位符的 JSON 对象，取代其 `params`",
  "How the HTTP backend allows. status: by status 200; result: only by status 204, or 200 with the result `allow`; go_auth_*: with the requests and responses of mosquitto-go-auth, which replace `params`":
    "HTTP 后端表示允许的方式。status：状态码 200；result：仅限状态码 204，或状态码 200 且 result 为 `allow`；go_auth_*：使用 mosquitto-go-auth 的请求和响应，取代 `params`",
  "Requests with the go_auth_* response formats: those of the http or jwt backend of mosquitto-go-auth, or of mosquitto-auth-plug":
    "使用 go_auth_* 响应格式时的请求：同 mosquitto-go-auth 的 http 或 jwt 后端，或同 mosquitto-auth-plug",
  "How query results are read. positional: as in EMQ X 4; named: by column name, and the first matching ACL rule decides; go_auth: queries, results and hashes as in mosquitto-go-auth":
    "查询结果的读取方式。positional：同 EMQ X 4；named：按列名读取，且由第一条匹配的 ACL 规则决定；go_auth：查询、结果和哈希同 mosquitto-go-auth",
  "Password file of mosquitto-go-auth, with lines of name:hash":
    "mosquitto-go-auth 的密码文件，每行为 name:hash",
  "ACL file of mosquitto-go-auth": "mosquitto-go-auth 的 ACL 文件",
  "Format of the hashes in auth.files.password_file: pbkdf2, `pbkdf2,utf-8`, bcrypt or argon2id":
    "auth.files.password_file 中哈希的格式：pbkdf2、`pbkdf2,utf-8`、bcrypt 或 argon2id",
  "Use the clients, groups and roles of mosquitto's dynamic security, and accept its commands on $CONTROL":
    "使用 mosquitto 动态安全的客户端、组和角色，并在 $CONTROL 上接受其命令",
  "mosquitto's dynamic-security.json, which is loaded once into a cluster without such data; it is never written":
    "mosquitto 的 dynamic-security.json，仅在集群尚无此类数据时加载一次；不会被写入",
  "Keep a subscribePattern that begins with a wildcard from allowing filters that begin with $, as mosquitto 2.1 does":
    "像 mosquitto 2.1 那样，以通配符开头的 subscribePattern 不允许以 $ 开头的过滤器",
  "Replace %c and %u in the ACLs of dynamic security that allow, as mosquitto 2.1 does; ACLs that deny always replace them":
    "像 mosquitto 2.1 那样替换动态安全中允许类 ACL 的 %c 和 %u；拒绝类 ACL 始终替换",
  "PBKDF2 iterations for the passwords that commands of dynamic security set":
    "动态安全命令所设置密码的 PBKDF2 迭代次数",
  "How query results are read. positional: as in EMQ X 4; named: by column name, and the first matching ACL rule decides":
    "查询结果的读取方式。positional：同 EMQ X 4；named：按列名读取，且由第一条匹配的 ACL 规则决定",
  "How long a successful authentication result from a backend is cached; 0: no caching":
    "后端对已知客户端的应答的缓存时长；0：不缓存",
  "How long a backend's result for an unknown or rejected client is cached":
    "后端对未知或被拒绝客户端的应答的缓存时长",
  "Maximum number of cached results per backend on each node": "节点为每个后端缓存的应答数",
  "Query a client's ACL rules again before a SUBSCRIBE, at most once a second":
    "在 SUBSCRIBE 之前重新查询客户端的 ACL 规则，每秒最多一次",
  "Whether the ACL must allow this automatic subscription; on if unset":
    "此自动订阅是否须经 ACL 允许；未设置时为开启",
  "How long after acl_cache_ttl connected clients keep their cached ACL while a backend is unavailable":
    "后端故障期间，已连接客户端的规则在 acl_cache_ttl 之后还可沿用多久",
  "Cache ACL rules and authorization results from backends": "是否缓存后端关于规则和主题的应答",
  "How long ACL rules and authorization results from backends are cached":
    "后端关于规则和主题的应答的缓存时长",
  "Maximum number of auth.http.acl_req results cached per connection, for publish and for subscribe":
    "每个连接为发布和订阅各自缓存的 auth.http.acl_req 应答数",
  "Client ID of a static client, which authenticates with auth.client.*.password":
    "使用 auth.client.*.password 接入的客户端的客户端 ID",
  "Hash algorithm for new passwords in the built-in database; plain, md5, sha, sha256 and sha512 exist for EMQ X compatibility and are easy to brute-force":
    "`user` 和 `clientid` 的新密码的保存方式；EMQ X 的 plain、md5、sha、sha256 和 sha512 容易被破解",
  "Argon2id memory cost; higher values slow down both brute-force attacks and every password check":
    "一次 argon2id 运算所用的内存：既增加破解成本，也增加每次 CONNECT 的开销",
  "How long a verified password is accepted without hashing it again; 0: no caching":
    "已验证的密码在多长时间内无需再次计算哈希；0：不缓存",
  "Maximum number of verified passwords that a node caches, and of those that it keeps for retries":
    "节点缓存的已验证密码数量上限，也是为重试而保留的数量上限",
  "Argon2id time cost (number of passes over the memory)": "argon2id 的迭代次数",
  "Iteration count for new SCRAM credentials": "SCRAM 的迭代次数，越大越难破解；仅对新密码生效",
  "Maximum number of concurrent password checks, and of concurrent SCRAM exchanges; further clients are refused with Server busy":
    "同时进行密码校验的客户端数，SCRAM 另计同样数量；超出的客户端会被告知服务器繁忙",
  "Refuse a queued login without checking it if its client closes or half-closes the connection":
    "客户端关闭或半关闭连接时，直接拒绝其排队中的登录，不再校验",
  "Timeout for authenticating a client, and for each client response in enhanced authentication":
    "一次认证的最长时间，也是增强认证中客户端应答的最长时间",
  "Database servers, as a comma-separated list of host:port": "服务器（主机:端口），以逗号分隔",
  "Username for connecting to the database": "节点登录数据库的用户名",
  "Password for connecting to the database": "节点登录数据库的密码",
  "Database that contains the users and ACL rules": "存放用户和规则的数据库",
  "Number of connections to the database; each runs one query at a time":
    "到数据库的连接数，每个连接一次处理一个查询",
  "Timeout for one database query, including the time to connect": "一次查询的最长时间，包括建立连接",
  "Require TLS for connections to the database": "是否只通过 TLS 连接数据库",
  "TLS versions for connections to the database; if unset, tlsv1.3,tlsv1.2":
    "连接数据库所用的 TLS 版本；未设置：tlsv1.3,tlsv1.2",
  "Format of the stored password hashes: plain, md5, sha, sha256, sha512, bcrypt, `salt,sha256`, `sha256,salt`, `pbkdf2,sha256,1000,20`":
    "密码的存储方式：plain、md5、sha、sha256、sha512、bcrypt、`salt,sha256`、`sha256,salt`、`pbkdf2,sha256,1000,20`",
  "SQL query that returns a client's password hash and, optionally, its salt": "查询客户端密码及盐值的语句",
  "SQL query that returns whether a client is a superuser": "查询客户端是否为超级用户的语句",
  "SQL query that returns a client's ACL rules as the columns allow, ipaddr, username, clientid, access and topic":
    "查询规则的 allow、ipaddr、username、clientid、access 和 topic 的语句",
  "Deployment topology of the database servers": "服务器的部署方式",
  "Redis Sentinel master name; if set, auth.redis.server lists the Sentinels":
    "主节点的名称；设置后，所列服务器为哨兵",
  "Redis command that returns a client's password hash and, optionally, its salt":
    "返回客户端密码及盐值的命令",
  "Redis command that returns 1 for a superuser": "对超级用户返回 1 的命令",
  "Redis command that returns a client's topic filters, each with its access level":
    "返回客户端的主题过滤器及其权限的命令",
  "Port for LDAP servers listed without one": "未指定端口的服务器所用的端口",
  "DN that the node binds as to search the LDAP directory": "节点搜索时绑定的条目",
  "Password for auth.ldap.bind_dn": "auth.ldap.bind_dn 的密码",
  "DN of the LDAP subtree that contains the users": "用户所在的上级条目",
  "Base DN of the LDAP search for a user": "搜索用户的起点",
  "LDAP object class of users; used when no filters are configured": "没有过滤条件时用户的对象类",
  "LDAP attribute that contains the username": "存放用户名的属性",
  "LDAP attribute that contains the password hash": "存放密码散列的属性",
  "Verify passwords by binding to the LDAP server as the user": "是否以用户身份绑定，由目录服务校验密码",
  "Attribute that this LDAP search filter compares": "搜索时比较的属性",
  "Value that this LDAP search filter requires": "该属性必须具有的值",
  "Operator that combines the next LDAP search filter with the preceding ones":
    "下一个过滤条件与之前条件的连接方式",
  "Name of the MongoDB replica set": "副本集的名称",
  "MongoDB authentication database (authSource) of the node's user": "保存节点登录账号的数据库",
  "MongoDB read mode; slave_ok also reads from secondaries": "是否也从从节点读取",
  "Timeout for connecting to one MongoDB server, in milliseconds": "连接一台服务器的毫秒数",
  "Interval between checks of the MongoDB servers' roles, in milliseconds":
    "再次询问各服务器角色的间隔毫秒数",
  "Latency window for selecting a MongoDB server to read from, in milliseconds above the fastest":
    "被读取的服务器可比最快的服务器慢的毫秒数",
  "MongoDB collection that this query searches": "被查询的集合",
  "Selector of this MongoDB query, such as `username=%u`; if unset, the query is not run":
    "文档必须匹配的字段，如 `username=%u`；未设置：不查询",
  "Additional selector for the MongoDB ACL query; documents that match it also apply":
    "另一个选择器，其文档同样有效",
  "Document field that contains the password hash, or two fields as `password,salt`":
    "密码字段，或 `password,salt`",
  "Document field that is true for a superuser": "超级用户为 true 的字段",
  "Legacy alias of auth.mongo.username": "auth.mongo.username 的旧写法",
  "Legacy alias of the backend's corresponding `ssl.` key": "`ssl.` 下相应配置项的旧写法",
  "Limit anonymous access to clients without a username": "仅允许不带用户名的客户端匿名访问",
  "Refuse clients that get no username from their listener's peer_cert_as_username":
    "拒绝未能通过监听器的 peer_cert_as_username 获得用户名的客户端",
  "Enforce bans for the clients of this zone": "黑名单是否对本区域的客户端生效",
  "Flapping detection as count, window, ban duration: a client that disconnects this many times within the window is banned. Applies to zones with enable_flapping_detect":
    "用于启用了抖动检测的区域：次数、时间窗口、封禁时间；在时间窗口内断开次数达到该值的客户端会被封禁",
  "Ban clients of this zone that disconnect too often; see flapping_detect_policy":
    "是否封禁本区域中频繁上下线的客户端",
  "Skip password authentication for the clients of this zone": "本区域是否不检查密码",
  "Enforce ACL rules for the clients of this zone": "访问控制规则是否对本区域的客户端生效",
  "Address and port of this MQTT listener; the listener name is arbitrary": "客户端接入的地址；名称可自定",
  "Path of the Unix domain socket for local clients": "供本机客户端使用的 Unix 域套接字的路径",
  "File permissions of the Unix domain socket, in octal": "套接字文件的权限，同 chmod 的写法",
  "Zone of this listener's clients; the settings zone.<name>.* apply to them":
    "该监听器的客户端所属的区域：适用 zone.<区域名>.* 的限制",
  "Maximum number of connections accepted per second; 0: unlimited": "每秒接受的最大连接数；0：不限",
  "Listen backlog: maximum number of connections waiting to be accepted": "等待接受的连接队列长度",
  "Set TCP_NODELAY, which sends small packets without delay": "TCP_NODELAY",
  "Socket send buffer size (SO_SNDBUF) of each connection": "操作系统为每个连接分配的发送缓冲区",
  "Socket receive buffer size (SO_RCVBUF) of each connection": "操作系统为每个连接分配的接收缓冲区",
  "Close a connection when the client has not read any pending data for this long":
    "客户端超过此时间不接收任何数据即被断开",
  "Bytes buffered for a slow client before further messages are queued in its session; the largest value of all listeners applies":
    "等待发往慢客户端的字节数，超过后其消息进入会话的消息队列；以所有监听器中的最大值为准",
  "IP access rule: `allow` or `deny`, followed by `all`, an address or a network such as 10.0.0.0/8; rules are evaluated in numeric order and the first match applies":
    "谁可以连接：`allow` 或 `deny`，后跟 `all`、地址或网段（如 10.0.0.0/8）；按编号顺序，第一条匹配的规则生效",
  "Require a PROXY protocol header (version 1 or 2) with the client's address on every connection":
    "每个连接是否以 PROXY 协议（版本 1 或 2）的头部开始，其中给出客户端的真实地址",
  "Timeout for receiving the PROXY protocol header": "等待 PROXY 协议头部的时限",
  "With proxy_protocol: use the common name of the client certificate reported by the proxy as the username":
    "与 proxy_protocol 一起使用：以客户端提供给代理的证书的通用名作为用户名",
  "With proxy_protocol: use the common name of the client certificate reported by the proxy as the client ID":
    "与 proxy_protocol 一起使用：以客户端提供给代理的证书的通用名作为客户端 ID",
  "DER file with the OCSP response to staple to the server certificate":
    "DER 文件：证书的 OCSP 响应，发送给请求它的客户端",
  "SNI host name that selects this certificate, such as `*.example.org`; if unset, the names in the certificate":
    "为此主机名提供另一张证书，也可以是 `*.example.org`；默认取该证书中的名称",
  "PEM file with certificate revocation lists (CRLs); revoked client certificates are rejected":
    "PEM 文件：证书吊销列表；列入其中的客户端会被拒绝",
  "Which CAs must have a CRL in crlfile. peer: the issuer of the client certificate; chain: every CA in the chain":
    "与 crlfile 一起使用：只要求客户端的 CA 有吊销列表，还是证书链中的每个 CA 都要有",
  "Field of the client certificate to use as the username": "取客户端证书的哪一部分作为用户名",
  "Field of the client certificate to use as the client ID": "取客户端证书的哪一部分作为客户端 ID",
  "File with TLS pre-shared keys, one `identity:key` per line; makes a server certificate optional":
    "预共享密钥文件，每行为 `identity:key`；此时不需要证书",
  "Encoding of the keys in psk_file: hex, or text for literal bytes as in EMQ X 4.3's psk.txt":
    "文件中密钥的写法；text：按字面字节，同 EMQ X 4.3 的 psk.txt",
  "Enabled TLS versions; tlsv1.1 and tlsv1 are insecure and intended only for legacy devices":
    "支持的 TLS 版本；tlsv1.1 和 tlsv1 已不安全，仅用于不支持其他版本的设备",
  "Cipher suites for a listener with psk_file; replaces ciphers":
    "用于设置了 psk_file 的监听器的密码套件，代替 ciphers",
  "Accepted ALPN protocols; a client that uses ALPN must offer one of them. If unset, `mqtt` is selected when offered and other offers are ignored":
    "使用 ALPN 的客户端必须提供其中一个协议；默认以 `mqtt` 应答，并忽略其他协议",
  "Accepted ALPN protocols; a client that uses ALPN must offer one of them. If unset, `http/1.1` is selected when offered":
    "使用 ALPN 的客户端必须提供其中一个协议；默认以 `http/1.1` 应答",
  "Timeout for completing the TLS and WebSocket handshakes": "从建立连接到 TLS 和 WebSocket 握手完成的时限",
  "URL path of the WebSocket endpoint; `/[...]` accepts any path, `/mqtt/[...]` accepts `/mqtt` and its subpaths":
    "URL 的路径；`/[...]`：任意路径，`/mqtt/[...]`：`/mqtt` 及其下所有路径",
  "Whether the node sends a single MQTT packet or multiple packets per WebSocket message; clients may do either":
    "节点在一个 WebSocket 消息中放入多少个 MQTT 报文；客户端可自行决定",
  "Maximum size of a WebSocket frame or message from a client; 0: only the MQTT packet size limit applies":
    "客户端的帧或消息的最大长度；0：仅受 MQTT 报文上限的限制",
  "Accepted WebSocket subprotocols (Sec-WebSocket-Protocol)": "客户端可以请求的子协议名",
  "Reject WebSocket clients that request none of the supported subprotocols":
    "是否拒绝没有请求其中任何子协议的客户端",
  "Accept WebSocket connections only from the origins in check_origins":
    "浏览器是否只能从 check_origins 中的页面连接",
  "With check_origin_enable: accept clients that send no Origin header (non-browser clients)":
    "与之配合：未给出来源页面的客户端（非浏览器）是否可以连接",
  "Comma-separated origins that may open WebSocket connections when check_origin_enable is set":
    "允许的页面来源",
  "HTTP header with the client's address, set by a reverse proxy, such as X-Forwarded-For; use only if clients cannot bypass the proxy":
    "前置代理用来告知客户端地址的请求头，例如 X-Forwarded-For；仅在只有代理能够连接时使用",
  "HTTP header with the client's port, set by a reverse proxy, such as X-Forwarded-Port":
    "前置代理用来告知客户端端口的请求头，例如 X-Forwarded-Port",
  "Enable WebSocket compression (permessage-deflate) for clients that support it":
    "是否为支持压缩的客户端压缩消息（permessage-deflate）",
  "zlib compression level for WebSocket messages": "节点的压缩级别",
  "zlib memory level for WebSocket compression: from 1 KB per connection at 1 to 256 KB at 9":
    "压缩使用的内存：为 1 时每个连接 1 KB，为 9 时 256 KB",
  "zlib compression strategy for WebSocket messages": "数据的特征，即 zlib 的压缩策略",
  "Reuse the compression context between messages sent by the node; compresses better but uses more memory":
    "节点的消息是否可以引用之前的消息：消息更小，内存更多",
  "Let clients reuse the compression context between their messages; compresses better but uses more memory":
    "客户端的消息是否可以引用之前的消息：消息更小，内存更多",
  "Compression window for messages sent by the node, as a power of two in bytes":
    "节点的消息可以向前引用的范围：2 的此次幂个字节",
  "Compression window requested for messages sent by clients, as a power of two in bytes":
    "客户端的消息可以向前引用的范围（如果客户端支持）：2 的此次幂个字节",
  "Overrides {key} for this zone": "在本区域内覆盖 {key}",

  // --- what a value looks like
  text: "文本",
  "on or off": "on 或 off",
  "true or false": "true 或 false",
  "an integer": "整数",
  "false or a duration, written like 500ms or 1m30s": "false 或带单位的时长，例如 500ms 或 1s",
  "an integer from {min} to {max}": "{min} 到 {max} 之间的整数",
  "an integer of at least {min}": "不小于 {min} 的整数",
  "a number from {min} to {max}": "{min} 到 {max} 之间的数",
  "a duration of at least {min}, written like 500ms or 1m30s":
    "不小于 {min} 的带单位的时长，例如 500ms、30s、1m30s 或 2h",
  "a duration, written like 500ms or 1m30s": "带单位的时长，例如 500ms、30s、1m30s 或 2h",
  "a duration from {min} to {max}, written like 500ms or 1m30s":
    "{min} 到 {max} 之间的带单位的时长，例如 500ms、30s、1m30s 或 2h",
  "0 or a duration from {min} to {max}, written like 500ms or 1m30s":
    "{min} 到 {max} 之间的时长，例如 30s 或 1m30s",
  "0 or a duration, written like 500ms or 1m30s": "0 或带单位的时长，例如 30s 或 1m30s",
  "a size from {min} bytes to {max} bytes, written like 512KB or 1MB":
    "{min} 到 {max} 字节之间的大小，例如 512KB 或 1MB",
  "a size of at least {min} bytes, written like 512KB or 1MB": "不小于 {min} 字节的大小，例如 512KB 或 1MB",
  "a size, written like 512KB or 1MB": "大小，例如 512KB 或 1MB",
  "a percentage from {min} to {max}, written like 80%": "{min} 到 {max} 之间的百分比，例如 80%",
  "one of {words}": "以下之一：{words}",
  "a port or an address with port, such as 1883, 127.0.0.1:1883 or [::1]:1883, or off":
    "端口、带端口的地址（例如 1883、127.0.0.1:1883 或 [::1]:1883），或 off",
  "a port or an address with port, such as 1883, 127.0.0.1:1883 or [::1]:1883":
    "端口，或带端口的地址，例如 1883、127.0.0.1:1883 或 [::1]:1883",
  "name@host, with letters, digits, _ and - in the name, and an IP address or host name as the host":
    "name@host；@ 之前为字母、数字、_ 和 -，之后为地址或主机名",
  "permissions in octal digits, such as 0660": "八进制权限，例如 0660",
  "allow or deny, then all, an address or a network such as 10.0.0.0/8":
    "allow 或 deny，后跟 all、地址或网段，例如 10.0.0.0/8",
  "none or topics with priorities from 0 to 255, such as alarms=10,topic/2=8":
    "none，或带 0 到 255 优先级的主题，例如 alarms=10,topic/2=8",
  "a topic filter, a regular expression and a target, such as x/# ^x/(.+)$ z/$1":
    "主题过滤器、正则表达式和目标主题，例如 x/# ^x/(.+)$ z/$1",
  "a topic filter, optionally shared": "主题过滤器，可以是共享订阅",
  "an amount above 0 and a duration, such as 100,10s or 100KB,10s":
    "大于 0 的数量和一段时长，例如 100,10s 或 100KB,10s",
  "a count and two durations, such as 30, 1m, 5m": "一个次数和两个时长，例如 30, 1m, 5m",
  "text of at most 65535 bytes": "不超过 65535 字节的文本",
  "a topic prefix without wildcards, such as devices/%c/": "主题的开头部分，不含通配符，例如 devices/%c/",

  // --- when a change counts
  immediately: "立即",
  "after a restart": "重启后",
  "for new connections": "对此后连接的客户端",
  "after a restart, from the configuration file only": "重启后，且只能写在配置文件中",
};
