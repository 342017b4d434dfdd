// The findings of `doctor`, their remedies, and why connections end.

export const zhFindings: Record<string, string> = {
  "anonymous clients can connect from other hosts ({keys}): anyone who can reach this node can publish and subscribe":
    "匿名客户端可以从其他主机连接（{keys}）：任何能访问此节点的人都可以发布和订阅",
  "Set allow_anonymous = false, or listen on 127.0.0.1 only.":
    "请设置 allow_anonymous = false，或仅监听 127.0.0.1。",
  "{key} has its publicly known default value and {node} is not a loopback address: anyone who can reach this node can join its cluster":
    "{key} 仍是公开的默认值，且 {node} 不是回环地址：任何能访问此节点的人都可以加入集群",
  "Set node.cookie to a secret.": "请将 node.cookie 设为保密的值。",
  "Remove node.previous_cookie, and restart.": "请删除 node.previous_cookie 并重启。",
  "management.default_application.secret has its publicly known default value, so {id} can use the management API from this host only":
    "management.default_application.secret 仍是公开的默认值，因此 {id} 只能从本机使用管理 API",
  "Set it to a secret.": "请将其设为保密的值。",
  "node.previous_cookie is still accepted": "node.previous_cookie 仍然有效",
  "Remove it once all nodes have the new node.cookie.": "所有节点都使用新的 node.cookie 后，请将其删除。",
  "auth.jwt.secret is EMQ X's publicly known default: anyone can sign tokens with it":
    "auth.jwt.secret 是 EMQ X 公开的默认值：任何人都可以用它签发令牌",
  "Set it to a secret, and issue new tokens.": "请将其设为保密的值，并重新签发令牌。",
  "the dashboard user {user} has the default password, and anyone who can reach the management listener can change it":
    "用户 {user} 仍使用默认密码，任何能访问管理监听器的人都可以修改它",
  "the dashboard users {users} have the default password, and anyone who can reach the management listener can change it":
    "用户 {users} 仍使用默认密码，任何能访问管理监听器的人都可以修改它",
  "Run `meshmq_ctl admins passwd`.": "请运行 `meshmq_ctl admins passwd`。",
  "Set dashboard.default_user.password, or run `meshmq_ctl admins passwd`.":
    "请设置 dashboard.default_user.password，或运行 `meshmq_ctl admins passwd`。",
  "{count} subscriptions are suspended, because the ACL denies them": "{count} 个订阅因被 ACL 拒绝而暂停",
  "Correct the ACL, or remove them with `meshmq_ctl auth revoke`.":
    "请更正 ACL，或用 `meshmq_ctl auth revoke` 将其删除。",
  "the cluster has never been backed up": "集群从未备份",
  "Run `meshmq_ctl data backup <Directory>` every day.": "请每天运行 `meshmq_ctl data backup <Directory>`。",
  "the last backup is {days} days old": "上次备份已是 {days} 天前",
  "Check the job that runs `meshmq_ctl data backup`.": "请检查运行 `meshmq_ctl data backup` 的任务。",
  "Run `meshmq_ctl auth revoke`.": "请运行 `meshmq_ctl auth revoke`。",
  "every client may use topics that no ACL rule names ({keys})":
    "所有客户端都可以使用 ACL 规则未涉及的主题（{keys}）",
  "Allow what clients need, end the ACL with `{deny, all}.`, and keep zone.*.enable_acl on.":
    "请只允许所需的主题，以 `{deny, all}.` 结束 ACL，并保持 zone.*.enable_acl 开启。",
  "clients can send passwords and messages unencrypted ({keys})": "客户端可以明文发送密码和消息（{keys}）",
  "Move the clients to a TLS listener, then disable this one or bind it to 127.0.0.1.":
    "请将客户端迁移到 TLS 监听器，然后停用此监听器或将其绑定到 127.0.0.1。",
  "any host can send a PROXY header, and so claim any address ({keys})":
    "任何主机都可以发送 PROXY 头并冒用任意地址（{keys}）",
  "Set the listener's access.1 = allow <load balancer> and access.2 = deny all.":
    "请为监听器设置 access.1 = allow <负载均衡器> 和 access.2 = deny all。",
  "operators can send credentials unencrypted ({keys})": "管理凭据可能以明文传输（{keys}）",
  "Bind it to 127.0.0.1, and use dashboard.listener.https.":
    "请将其绑定到 127.0.0.1，并使用 dashboard.listener.https。",
  "traffic between nodes is unencrypted": "节点之间的流量未加密",
  "Unless the network is trusted, set cluster.proto_dist = inet_tls and node.ssl_dist_optfile.":
    "除非网络可信，否则请设置 cluster.proto_dist = inet_tls 和 node.ssl_dist_optfile。",
  "the node is stopped or unreachable": "节点已停止或无法访问",
  "Start it. If it will not return, run `meshmq_ctl cluster force-leave <Node>`.":
    "请启动该节点。如果它不再恢复，请运行 `meshmq_ctl cluster force-leave <Node>`。",
  "the node runs a version before 0.4, and cannot be checked": "节点的版本低于 0.4，无法检查",
  "Finish the rolling upgrade.": "请完成滚动升级。",
  "seed nodes have not joined this cluster ({nodes})": "种子节点尚未加入此集群（{nodes}）",
  "Start them and open the inter-node port, or remove them from cluster.static.seeds.":
    "请启动它们并开放节点间端口，或将其从 cluster.static.seeds 中删除。",
  "sessions have no replica, because there is only one node": "只有一个节点，因此会话没有副本",
  "Add nodes, so that the loss of this one loses no messages.": "请添加节点，以免此节点故障时丢失消息。",
  "sessions are not replicated, so the loss of a node loses acknowledged messages":
    "会话未复制，节点故障会丢失已确认的消息",
  "Start the nodes that are down, and check the disks of the others.":
    "请启动已停止的节点，并检查其他节点的磁盘。",
  "all sides of a network partition keep serving, which can duplicate messages":
    "网络分区的各方都继续服务，消息可能重复",
  "Set cluster.partition_handling = pause_minority, and restart the nodes one by one.":
    "请设置 cluster.partition_handling = pause_minority，并逐个重启节点。",
  "a crash or power loss can lose acknowledged messages ({keys})": "崩溃或断电可能丢失已确认的消息（{keys}）",
  "Return these keys to their defaults.": "请将这些配置项恢复为默认值。",
  "changed settings are not in effect yet ({keys})": "修改的配置尚未生效（{keys}）",
  "Restart the node.": "请重启节点。",
  "node.data_dir has {size} MB of free space": "node.data_dir 的可用空间为 {size} MB",
  "Free some space or enlarge the disk, so that at least 1 GB is free.":
    "请清理或扩容磁盘，保证至少 1 GB 可用。",
  "the process may open only {count} files, and each client needs one":
    "进程最多只能打开 {count} 个文件，而每个客户端需要一个",
  "Raise the limit (LimitNOFILE or `ulimit -n`), or lower the listeners' max_connections.":
    "请提高上限（LimitNOFILE 或 `ulimit -n`），或降低监听器的 max_connections。",
  "retained messages are unlimited, and every node holds them in memory":
    "保留消息没有上限，且每个节点都将其存放在内存中",
  "Set retainer.max_retained_messages.": "请设置 retainer.max_retained_messages。",
  "connections with the same client ID keep replacing each other: {clients}":
    "使用相同客户端 ID 的连接不断互相顶替：{clients}",
  "Give each device its own client ID. `meshmq_ctl clients history <ClientId>` shows their addresses.":
    "请为每台设备分配独立的客户端 ID。`meshmq_ctl clients history <ClientId>` 可显示其地址。",
  "hashing passwords has taken {share}% of the node's CPU time": "密码哈希占用了节点 {share}% 的 CPU 时间",
  "If devices reconnect often, set auth.login_cache.ttl, for example to 1h.":
    "如果设备频繁重连，请设置 auth.login_cache.ttl（例如 1h）。",
  "{count} accounts have a fast password hash, which protects only long random passwords":
    "{count} 个账户使用快速密码哈希，它只能保护较长的随机密码",
  "With auth.mnesia.password_hash = argon2id, run `meshmq_ctl user import <File> background overwrite`.":
    "请在 auth.mnesia.password_hash = argon2id 时运行 `meshmq_ctl user import <File> background overwrite`。",
  "messages are queued behind a full in-flight window: {clients}": "飞行窗口已满，消息正在排队：{clients}",
  "If the consumer is distant rather than busy, raise zone.*.max_inflight, for example to 1000, and reconnect it.":
    "如果原因是网络延迟而非消费者繁忙，请提高 zone.*.max_inflight（例如 1000）并让其重连。",
  "messages are queued behind the client's own Receive Maximum: {clients}":
    "消息因客户端自身的接收上限而排队：{clients}",
  "If the consumer is distant rather than busy, raise the Receive Maximum in its CONNECT.":
    "如果原因是网络延迟而非消费者繁忙，请提高其 CONNECT 中的接收上限。",
  "sessions expired with undelivered messages in the last 24 hours: {clients}":
    "过去 24 小时内有会话带着未投递的消息过期：{clients}",
  "Raise zone.*.session_expiry_interval for MQTT 3 clients, or the Session Expiry Interval that MQTT 5 clients send.":
    "请为 MQTT 3 客户端提高 zone.*.session_expiry_interval，或提高 MQTT 5 客户端发送的会话过期间隔。",
  "clients and subscriptions outlast the change that forbids them": "权限被撤销后，客户端和订阅仍然保留",
  "a reconnect storm spends password checks on clients that have left":
    "重连风暴中会为已离开的客户端校验密码",
  "any user can take over or erase another's session by using its client ID":
    "任何用户都能使用他人的客户端 ID 接管或清除其会话",
  "nodes of an earlier version ignore auth.bind_sessions ({nodes})":
    "旧版本节点会忽略 auth.bind_sessions（{nodes}）",
  "Upgrade them.": "请升级这些节点。",
  "the password of a client ID can log in under the name of any user":
    "客户端 ID 的密码可以用任何用户的名称登录",
  "the ACL trusts usernames, but a client that logs in by its client ID can choose one":
    "ACL 信任用户名，但通过客户端 ID 登录的客户端可以自选用户名",
  "Replace the accounts of `meshmq_ctl clientid list` with users, or match client IDs in the ACL.":
    "请将 `meshmq_ctl clientid list` 中的账户改为用户，或在 ACL 中匹配客户端 ID。",
  "no MQTT listener is enabled, so no client can connect": "没有启用任何 MQTT 监听器，客户端无法连接",
  "Configure a listener, or enable one with `meshmq_ctl conf enable`.":
    "请配置监听器，或用 `meshmq_ctl conf enable` 启用一个。",
  "the ACL file has no rules": "ACL 文件中没有规则",
  "Restore its rules before the next start, or set acl_file = none.":
    "请在下次启动前恢复其规则，或设置 acl_file = none。",
  "an ACL that was emptied by mistake is applied": "被误清空的 ACL 也会生效",
  "after losing its data, this node would accept anonymous clients until it has rejoined":
    "此节点丢失数据后，在重新加入集群之前会接受匿名客户端",
  "Set allow_anonymous = false in the configuration file too.":
    "请同时在配置文件中设置 allow_anonymous = false。",
  "Set {key} = {value} in these queues: {names}.": "请为这些队列设置 {key} = {value}：{names}。",
  "Set {key} = {value} in these resources: {names}.": "请为这些资源设置 {key} = {value}：{names}。",
  "Set {key} = {value}.": "请设置 {key} = {value}。",
  "the node would not start again, because its configuration, ACL or certificate files have errors":
    "配置、ACL 或证书文件有错误，节点将无法再次启动",
  "Correct the errors that the node has written to its log.": "请改正节点写入日志的错误。",
  "the configuration, ACL and certificate files could not be read in time":
    "未能及时读取配置、ACL 和证书文件",
  "Run the check again. If this lasts, check their file system.":
    "请重新检查。如果问题持续，请检查其文件系统。",
  "nodes with the same TLS options cannot open new links to this node: {reason}":
    "使用相同 TLS 选项的节点无法与此节点建立新连接：{reason}",
  "Install the certificate and the key that the cluster's CA issued for this host.":
    "请安装集群 CA 为此主机签发的证书和私钥。",
  "listeners are stopped, and accept no clients ({ids})": "监听器已停止，不接受客户端（{ids}）",
  "Run `meshmq_ctl listeners start <Identifier>`, or disable listeners that you do not need.":
    "请运行 `meshmq_ctl listeners start <Identifier>`，或停用不需要的监听器。",
  "the client sent DISCONNECT": "客户端发送了 DISCONNECT",
  "the connection closed without DISCONNECT": "连接在没有 DISCONNECT 的情况下关闭",
  "the node sent its clients to other nodes": "节点已将客户端转移到其他节点",
};
