// Generated from the OpenAPI document by `tools/checks/check_api_types.py --update`. Do not edit.

export type paths = Record<string, never>;
export type webhooks = Record<string, never>;
export interface components {
    schemas: {
        AccessBackend: {
            name: string;
            server: string;
            state: string;
            on_error: string;
            questions: string[];
            allow: number;
            deny: number;
            unknown: number;
            failed: number;
            queries: number;
            cache_hits: number;
            coalesced: number;
            errors: number;
            timeouts: number;
            query_ms: number;
            pending: number;
            cached: number;
            last_error: string;
            last_error_at: number;
        };
        AccessChain: {
            node: string;
            zones: components["schemas"]["AccessZone"][];
            backends: components["schemas"]["AccessBackend"][];
        };
        AccessClient: {
            username?: string;
            password?: string;
            clientid?: string;
            peerhost?: string;
            zone?: string;
        };
        AccessFindings: {
            node: string;
            clients: number;
            subscriptions: number;
            unchecked: number;
            suspended?: number;
            resumed?: number;
            examples: string[];
            error: string;
        };
        AccessForget: {
            username?: string;
            clientid?: string;
            all?: boolean;
        };
        AccessOpinion: {
            name: string;
            says: string;
            why: string;
            question: string;
            superuser: boolean;
            rules: string[];
            ms: number;
        };
        AccessPreview: {
            command: string[];
        };
        AccessTrial: {
            result: string;
            reason_code: number;
            backend: string;
            why: string;
            superuser: boolean;
            backends: components["schemas"]["AccessOpinion"][];
        };
        AccessZone: {
            name: string;
            allow_anonymous: boolean;
            acl_nomatch: string;
            auth_order: string[];
            acl_order: string[];
        };
        AclFile: {
            rules: string;
        };
        AclList: {
            clientid?: string;
            username?: string;
            all?: string;
            rules: components["schemas"]["AclListRule"][];
        };
        AclListRule: {
            permission: string;
            action: string;
            topic: string;
            qos?: number[];
            retain?: boolean;
        };
        AclRule: {
            clientid?: string;
            username?: string;
            all?: string;
            topic: string;
            action: string;
            access: string;
        };
        AclRuleAdded: {
            clientid?: string;
            username?: string;
            all?: string;
            topic: string;
            action: string;
            access: string;
            result: string;
        };
        ActionMetrics: {
            node: string;
            taken: number;
            success: number;
            failed: number;
        };
        ActionType: {
            name: string;
            app: string;
            category: string;
            for: string;
            types: string[];
            params: unknown;
            title: components["schemas"]["Bilingual"];
            description: components["schemas"]["Bilingual"];
        };
        Administrator: {
            username: string;
            tags: string;
            role: string;
        };
        AdministratorChange: {
            tags?: string;
            password?: string;
            role?: string;
        };
        Alarm: {
            name: string;
            message: string;
            details: unknown;
            activated: boolean;
            activate_at: number;
            deactivate_at: number | string;
        };
        AlarmName: {
            node: string;
            name: string;
        };
        Application: {
            app_id: string;
            secret: string;
            name: string;
            desc: string;
            status: boolean;
            expired: number | string;
            role: string;
        };
        ApplicationChange: {
            name?: string;
            desc?: string;
            status?: boolean;
            expired?: number;
            role?: string;
        };
        AuditEntry: {
            at: number;
            node: string;
            who: string;
            from: string;
            action: string;
            detail: string;
            result: string;
        };
        Ban: {
            as: string;
            who: string;
            by: string;
            reason: string;
            at: number;
            until: number | string;
        };
        Bilingual: {
            en: string;
            zh: string;
        };
        Broker: {
            node: string;
            node_status: string;
            version: string;
            sysdescr: string;
            otp_release: string;
            uptime: string;
            datetime: string;
        };
        Checkup: {
            checked: string[];
            findings: components["schemas"]["Finding"][];
            last_backup_age?: number;
        };
        Client: {
            node: string;
            clientid: string;
            username: string;
            ip_address: string;
            port: number;
            proto_name: string;
            proto_ver: number;
            connected: boolean;
            connected_at: string;
            disconnected_at?: string;
            created_at: string;
            clean_start: boolean;
            keepalive: number;
            expiry_interval: number;
            zone: string;
            is_bridge: boolean;
            mountpoint: string;
            subscriptions_cnt: number;
            max_subscriptions: number;
            inflight: number;
            max_inflight: number;
            awaiting_rel: number;
            max_awaiting_rel: number;
            mqueue_len: number;
            max_mqueue: number;
            kept: string;
            copies_at: string;
            mqueue_dropped: number;
            recv_pkt: number;
            recv_msg: number;
            send_pkt: number;
            send_msg: number;
            recv_oct?: number;
            recv_cnt?: number;
            send_oct?: number;
            send_cnt?: number;
            heap_size: number;
            reductions: number;
            mailbox_len: number;
        };
        ClientId: {
            clientid: string;
            is_superuser?: boolean;
        };
        ClientQuota: {
            conn_messages_routing: string;
        };
        ClientRates: {
            conn_messages_in?: string;
            conn_bytes_in?: string;
        };
        Cluster: {
            running_nodes: string[];
            stopped_nodes: string[];
            partitions?: string[][];
            apart?: string[];
            missing?: string[];
            obstacles?: components["schemas"]["Obstacle"][];
            recovery?: components["schemas"]["RecoveryTask"][];
        };
        ConfigChange: {
            key: string;
            node: string;
            result: string;
            message: string;
        };
        ConfigChanges: {
            changes: unknown;
            cluster?: boolean;
        };
        ConfigEntry: {
            key: string;
            value: string;
            default: string;
            type: string;
            unit: string;
            expects: string;
            hot: boolean;
            effect: string;
            scope: string;
            group: string;
            help: string;
            source: string;
            editable: boolean;
            pending?: string;
            overrides?: string;
        };
        ConfigLiveChanges: {
            changes: unknown;
        };
        ConfigTest: {
            group: string;
            changes: unknown;
            username?: string;
            password?: string;
        };
        ConnectionHistory: {
            connections: components["schemas"]["EndedConnection"][];
            unanswered: string[];
        };
        DataImport: {
            imported: {
                [key: string]: number;
            };
            notes: string[];
            remarks: string[];
            changes: components["schemas"]["DataImportChange"][];
        };
        DataImportChange: {
            action: string;
            section: string;
            count: number;
            names: string[];
        };
        DelayedMessage: {
            id: string;
            topic: string;
            qos: number;
            from_clientid: string;
            payload_size: number;
            node: string;
            expected_at: string;
        };
        DeliveryExplanation: {
            steps: components["schemas"]["ExplainStep"][];
            verdict: string;
        };
        Discarded: {
            discarded: number;
        };
        Discovery: {
            provider: string;
            asked_at: number;
            answered_at: number;
            error: string;
            acted_at: number;
            action: string;
            found: components["schemas"]["FoundNode"][];
        };
        Dynsec: {
            enabled: boolean;
            clients: number;
            groups: number;
            roles: number;
            anonymous_group: string;
            defaults: components["schemas"]["DynsecDefaults"];
            commands: number;
            failed: number;
            over_limit: number;
        };
        DynsecAcl: {
            acltype: string;
            topic: string;
            priority: number;
            allow: boolean;
        };
        DynsecClient: {
            username: string;
            clientid?: string;
            textname?: string;
            textdescription?: string;
            disabled?: boolean;
            roles: components["schemas"]["DynsecLink"][];
            groups: components["schemas"]["DynsecLink"][];
        };
        DynsecDefaults: {
            publishClientSend: boolean;
            publishClientReceive: boolean;
            subscribe: boolean;
            unsubscribe: boolean;
        };
        DynsecGroup: {
            groupname: string;
            textname?: string;
            textdescription?: string;
            roles: components["schemas"]["DynsecLink"][];
            members: number;
        };
        DynsecLink: {
            rolename?: string;
            groupname?: string;
            priority?: number;
        };
        DynsecRole: {
            rolename: string;
            textname?: string;
            textdescription?: string;
            allowwildcardsubs?: boolean;
            acls: components["schemas"]["DynsecAcl"][];
        };
        EndedConnection: {
            node: string;
            peername: string;
            connected_at: number;
            disconnected_at: number;
            reason: string;
            detail: string;
        };
        Endpoint: {
            name: string;
            method: string;
            path: string;
            descr: string;
        };
        ExplainDelivery: {
            clientid?: string;
            topic: string;
            qos?: number;
            node?: string;
            publisher?: string;
        };
        ExplainStep: {
            step: string;
            node: string;
            ok: boolean;
            warning: boolean;
            text: string;
        };
        Explanation: {
            routes: components["schemas"]["Route"][];
            groups: components["schemas"]["GroupRoute"][];
            away: components["schemas"]["Route"][];
            subscribers: unknown;
        };
        ExportedData: {
            filename: string;
            file: Record<string, never>;
        };
        ExportedFile: {
            filename: string;
            size: number;
            created_at: string;
            node: string;
        };
        FileName: {
            filename: string;
            env?: unknown;
            dry_run?: boolean;
            add_only?: boolean;
        };
        Finding: {
            id: string;
            severity: string;
            nodes: string[];
            message: string;
            remedy: string;
        };
        FoundNode: {
            node: string;
            standing: string;
        };
        GroupRoute: {
            group: string;
            node: string;
            online: number;
            members: number;
        };
        Heal: {
            id: number | string;
            split_view: string[][];
            coordinator: string;
            split_at: number;
            met_at: number;
            healed_at: number;
            merged: unknown;
        };
        Healing: {
            nodes: string[];
        };
        Health: {
            node: string;
            status: string;
        };
        Listener: {
            protocol: string;
            listen_on: string;
            identifier?: string;
            acceptors: number;
            max_conns: number;
            current_conns: number;
            shutdown_count: {
                [key: string]: number;
            } | unknown[];
            running?: boolean;
            certificates?: components["schemas"]["ListenerCertificate"][];
        };
        ListenerCertificate: {
            key: string;
            path: string;
            names: string[];
            expires_at: number;
        };
        LiveLink: {
            node: string;
            forwarded: number;
            rtt_us?: number;
        };
        LiveNode: {
            node: string;
            version: string;
            uptime_s: number;
            at: number;
            connections: number;
            sessions: number;
            subscriptions: number;
            topics: number;
            retained: number;
            delayed: number;
            replicated_bytes: number;
            alarms: number;
            received: number;
            sent: number;
            dropped: number;
            dropped_no_subscribers: number;
            delivery_dropped: number;
            bytes_received: number;
            bytes_sent: number;
            forwarded: number;
            forward_received: number;
            load1: number;
            cpu_ms: number;
            cpu_ticks: number;
            cpu_busy_ticks: number;
            memory_used: number;
            memory_total: number;
            memory_available: number;
            links: components["schemas"]["LiveLink"][];
        };
        LiveUpdate: {
            type: string;
            at: number;
            node: string;
            nodes: components["schemas"]["LiveNode"][];
            stopped: string[];
            unanswered: string[];
            partitions: string[][];
            apart: string[];
            recovery: components["schemas"]["RecoveryTask"][];
            healed_at: number;
        };
        Module: {
            name: string;
            description: string;
            active: boolean;
        };
        NewAdministrator: {
            username: string;
            password: string;
            tags?: string;
            role?: string;
        };
        NewApplication: {
            app_id: string;
            secret?: string;
            name?: string;
            desc?: string;
            status?: boolean;
            expired?: number;
            role?: string;
        };
        NewBan: {
            as: string;
            who: string;
            by?: string;
            reason?: string;
            at?: number;
            until?: number;
        };
        NewClientId: {
            clientid: string;
            password: string;
        };
        NewPassword: {
            password: string;
        };
        NewTrace: {
            name?: string;
            type: string;
            value?: string;
            clientid?: string;
            topic?: string;
            ip_address?: string;
            level?: string;
            duration?: number;
        };
        NewUsername: {
            username: string;
            password: string;
        };
        Node: {
            node: string;
            node_status: string;
            version: string;
            otp_release: string;
            uptime: string;
            connections: number;
            load1: string;
            load5: string;
            load15: string;
            max_fds: number;
            memory_total: string | number;
            memory_used: string | number;
            process_available: number;
            process_used: number;
        };
        NodeAlarms: {
            node: string;
            alarms: components["schemas"]["Alarm"][];
        };
        NodeListeners: {
            node: string;
            listeners: components["schemas"]["Listener"][];
        };
        NodeMetrics: {
            node: string;
            metrics: {
                [key: string]: number;
            };
        };
        NodeModules: {
            node: string;
            modules: components["schemas"]["Module"][];
        };
        NodeName: {
            node: string;
        };
        NodePlugins: {
            node: string;
            plugins: components["schemas"]["Module"][];
        };
        NodeStats: {
            node: string;
            stats: {
                [key: string]: number;
            };
        };
        Obstacle: {
            node: string;
            messages_only: boolean;
            error: string;
            detail: string;
        };
        Outcome: {
            code: number;
            topic: string;
            clientid?: string;
            message?: string;
        };
        ParkedKey: {
            key: string;
            messages: number;
            attempts: number;
            error: string;
        };
        ParkedKeys: {
            keys: number;
            messages: number;
            listed: components["schemas"]["ParkedKey"][];
        };
        Password: {
            username: string;
            password: string;
        };
        PasswordChange: {
            old_pwd: string;
            new_pwd: string;
        };
        Publish: {
            topic?: string;
            topics?: string;
            payload?: unknown;
            encoding?: string;
            qos?: number;
            retain?: boolean;
            clientid?: string;
        };
        Rate: {
            rate?: number;
        };
        RateHistory: {
            at: number;
            interval_ms: number;
            nodes: components["schemas"]["RateSeries"][];
        };
        RateSeries: {
            node: string;
            connections: (number | null)[];
            subscriptions: (number | null)[];
            topics: (number | null)[];
            received: (number | null)[];
            sent: (number | null)[];
            dropped: (number | null)[];
            forwarded: (number | null)[];
            bytes_received: (number | null)[];
            bytes_sent: (number | null)[];
        };
        RecoveryTask: {
            node: string;
            task: string;
            peer: string;
            sessions_left: number;
            bytes_left: number;
            bytes_done: number;
        };
        Refusal: {
            node: string;
            clientid: string;
            username: string;
            peername: string;
            kind: string;
            topic: string;
            reason: string;
            count: number;
            first_at: number;
            last_at: number;
        };
        Resource: {
            id: string;
            type: string;
            config: unknown;
            description: string;
            enabled: boolean;
            created_at: number;
            configured: boolean;
            warnings: string[];
            status?: unknown;
        };
        ResourceRequest: {
            type?: string;
            config?: unknown;
            id?: string;
            description?: string;
            enabled?: boolean;
        };
        ResourceStatus: {
            is_alive: boolean;
        };
        ResourceType: {
            name: string;
            provider: string;
            params: unknown;
            title: components["schemas"]["Bilingual"];
            description: components["schemas"]["Bilingual"];
        };
        RetainedMessage: {
            topic: string;
            qos: number;
            from_clientid: string;
            payload_size: number;
            publish_at: string;
            payload?: string;
        };
        Route: {
            topic: string;
            node: string;
        };
        Rule: {
            id: string;
            for: string[];
            rawsql: string;
            dialect: number;
            actions: components["schemas"]["RuleAction"][];
            on_action_failed: string;
            enabled: boolean;
            created_at: number;
            description: string;
            configured: boolean;
            problem: string;
            metrics: components["schemas"]["RuleMetrics"][];
            warnings?: string[];
        };
        RuleAction: {
            id: string;
            name: string;
            params: unknown;
            fallbacks: components["schemas"]["RuleAction"][];
            metrics: components["schemas"]["ActionMetrics"][];
        };
        RuleActionRequest: {
            name: string;
            params?: unknown;
            fallbacks?: components["schemas"]["RuleActionRequest"][];
            id?: string;
        };
        RuleEvent: {
            event: string;
            title: components["schemas"]["Bilingual"];
            description: components["schemas"]["Bilingual"];
            columns: string[];
            test_columns: unknown;
            sql_example: string;
        };
        RuleMetrics: {
            node: string;
            matched: number;
            passed: number;
            failed: number;
            exception: number;
            no_result: number;
            speed: number;
            speed_max: number;
            speed_last5m: number;
            last_error: string;
        };
        RuleRequest: {
            rawsql?: string;
            actions?: components["schemas"]["RuleActionRequest"][];
            id?: string;
            dialect?: number;
            on_action_failed?: string;
            enabled?: boolean;
            description?: string;
            ctx?: unknown;
        };
        Secret: {
            secret: string;
        };
        Shedding: {
            state: string;
            begun_at?: number;
            rate?: number;
            sent_away?: number;
            connections?: number;
            connections_at_start?: number;
            sessions?: number;
            sessions_moved?: number;
            loads?: {
                [key: string]: number;
            };
        };
        Sink: {
            id: string;
            type: string;
            state: string;
            backlog: number;
            backlog_bytes: number;
            oldest_age_ms: number;
            full: boolean;
            dead_letters?: number;
            parked?: components["schemas"]["ParkedKeys"];
            written: number;
            retried: number;
            rejected: number;
            dropped: number;
            received: number;
            last_error: string;
            last_error_at: number;
            rules: string[];
            nodes: components["schemas"]["SinkNode"][];
        };
        SinkDeadLetter: {
            id: string;
            resource: string;
            rule_id: string;
            action_id: string;
            clientid: string;
            timestamp: number;
            error: string;
            record: unknown;
        };
        SinkDeadLetterCount: {
            count: number;
        };
        SinkNode: {
            node: string;
            lanes: number;
            state: string;
            backlog: number;
            backlog_bytes: number;
            oldest_age_ms: number;
            full: boolean;
            dead_letters?: number;
            parked?: components["schemas"]["ParkedKeys"];
            written: number;
            retried: number;
            rejected: number;
            dropped: number;
            received: number;
            last_error: string;
            last_error_at: number;
        };
        SlowSubscription: {
            clientid: string;
            topic: string;
            node: string;
            latency_ms: number;
            last_update: number;
        };
        StoppedNode: {
            name: string;
            node: string;
            node_status: string;
        };
        Subscribe: {
            clientid: string;
            topic?: string;
            topics?: string;
            qos?: number;
        };
        Subscription: {
            node: string;
            clientid: string;
            topic: string;
            qos: number;
        };
        TapBatch: {
            node: string;
            state: string;
            skipped: number;
            samples: components["schemas"]["TapSample"][];
        };
        TapSample: {
            topic: string;
            count: number;
            at: number;
            qos: number;
            retain: boolean;
            from_clientid: string;
            payload_size: number;
            payload?: string;
        };
        Token: {
            token: string;
            expires_in: number;
            change_password: boolean;
            role: string;
        };
        TopicMetrics: {
            topic: string;
            create_time: number;
            metrics: unknown;
        };
        TopicName: {
            topic: string;
        };
        Trace: {
            name: string;
            type: string;
            value: string;
            level: string;
            status: string;
            start_at: number;
            end_at: number;
            log_size: {
                [key: string]: number;
            };
        };
        TraceLog: {
            node: string;
            position: number;
            items: string;
        };
        Unsubscribe: {
            clientid: string;
            topic?: string;
            topics?: string;
        };
        UserFile: {
            file: string;
            type?: string;
            hash_format?: string;
            overwrite?: boolean;
        };
        UserFileReport: {
            added: number;
            replaced: number;
            skipped: number;
            remark: string;
        };
        Username: {
            username: string;
            is_superuser?: boolean;
        };
        Verification: {
            nodes: string[];
            silent: string[];
            differences: string[];
            busy: string[];
            rows: number;
            shared_rows: number;
            copies: number;
            copied_rows: number;
        };
        V5Backlog: {
            node: string;
            count: number;
            messages: components["schemas"]["V5BacklogMessage"][];
        };
        V5BacklogMessage: {
            id: string;
            topic: string;
            payload: string;
            payload_bytes: number;
            from_clientid: string;
            publish_at: number;
            inflight: boolean;
            deliveries: number;
            dead_reason: string;
        };
        V5BlockingRecord: {
            id: string;
            clientid: string;
            timestamp: number;
            attempts: number;
            error?: string;
            record?: unknown;
        };
        V5BlockingRecords: {
            count: number;
            records: components["schemas"]["V5BlockingRecord"][];
            unanswered: string[];
        };
        V5Queue: {
            name?: string;
            topic_filter?: string;
            is_lastvalue?: boolean;
            data_retention_period?: string | number;
            dispatch_strategy?: string;
            limits?: components["schemas"]["V5QueueLimits"];
            overflow?: string;
            dead_letter_overflow?: string;
            redispatch_interval?: string | number;
            ack_timeout?: string | number;
            clean_returns?: number;
            max_deliveries?: number;
            configured?: boolean;
            stats?: components["schemas"]["V5QueueStats"];
        };
        V5QueueLimits: {
            max_shard_message_count?: number | string;
            max_shard_message_bytes?: number | string;
        };
        V5QueueStats: {
            node: string;
            messages: number;
            bytes: number;
            inflight: number;
            consumers: number;
            oldest_age_ms: number;
            full: boolean;
            dead_letters: number;
            parked?: components["schemas"]["ParkedKeys"];
            acked: number;
            redelivered: number;
            dropped: number;
        };
        V5Stream: {
            name?: string;
            topic_filter?: string;
            is_lastvalue?: boolean;
            data_retention_period?: string | number;
            limits?: components["schemas"]["V5StreamLimits"];
            configured?: boolean;
            stats?: components["schemas"]["V5StreamStats"];
        };
        V5StreamLimits: {
            max_shard_message_count?: number | string;
            max_shard_message_bytes?: number | string;
        };
        V5StreamMessage: {
            ts: number;
            topic: string;
            qos: number;
            payload: string;
            payload_encoding: string;
        };
        V5StreamPage: {
            data: components["schemas"]["V5StreamMessage"][];
            next: number;
            hasnext: boolean;
        };
        V5StreamStats: {
            node: string;
            messages: number;
            bytes: number;
            readers: number;
            first_ts: number;
            last_ts: number;
            trimmed: number;
            skipped: number;
            overtaken: number;
        };
        Failure: {
            code: number;
            message: string;
        };
    };
    responses: never;
    parameters: never;
    requestBodies: never;
    headers: never;
    pathItems: never;
}
export type $defs = Record<string, never>;
export type operations = Record<string, never>;
