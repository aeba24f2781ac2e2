evidence:
  time: "2027-01-02T14:25:04.374324533Z"
  facts:
    hosts:
      etcd1:
        identity:
          clock: "2027-01-02T14:25:00.849352061Z"
        units:
          etcd.service:
            properties:
              ActiveState: "inactive"
              ExecStart: "{ path=/usr/bin/etcd ; argv[]=/usr/bin/etcd $DAEMON_ARGS ; ignore_errors=no ; start_time=[Sat 2027-01-02 14:24:16 UTC] ; stop_time=[Sat 2027-01-02 14:24:36 UTC] ; pid=11637 ; code=killed ; status=9/KILL }"
              Requires: "system.slice sysinit.target"
              SubState: "dead"
            dropInFolderExists: true
        member:
          source:
            environmentFiles:
              "0":
                text: "ETCD_NAME=etcd1\nETCD_DATA_DIR=/var/lib/etcd/default\nETCD_LISTEN_PEER_URLS=https://192.0.2.11:2380\nETCD_LISTEN_CLIENT_URLS=https://127.0.0.1:2379,https://192.0.2.11:2379\nETCD_INITIAL_ADVERTISE_PEER_URLS=https://192.0.2.11:2380\nETCD_ADVERTISE_CLIENT_URLS=https://192.0.2.11:2379\nETCD_INITIAL_CLUSTER=etcd1=https://192.0.2.11:2380,etcd2=https://192.0.2.12:2380,etcd3=https://192.0.2.13:2380\nETCD_INITIAL_CLUSTER_STATE=existing\nETCD_INITIAL_CLUSTER_TOKEN=etcd-722d840a\nETCD_CERT_FILE=/etc/etcd/pki/server.crt\nETCD_KEY_FILE=/etc/etcd/pki/server.key\nETCD_TRUSTED_CA_FILE=/etc/etcd/pki/ca.crt\nETCD_CLIENT_CERT_AUTH=true\nETCD_PEER_CERT_FILE=/etc/etcd/pki/peer.crt\nETCD_PEER_KEY_FILE=/etc/etcd/pki/peer.key\nETCD_PEER_TRUSTED_CA_FILE=/etc/etcd/pki/ca.crt\nETCD_PEER_CLIENT_CERT_AUTH=true\n"
          flags:
            initial-cluster-state: "existing"
          data:
            databaseBytes: 0
            walBytes: 0
            freeBytes: 72936882176
            memberPresent: false
          live:
            kind: "status.unreachable"
            reason: "etcd at 127.0.0.1:2379 is unreachable: Connection refused"
            cause: "NOTHING_LISTENS"
            memberId: null
            clusterId: null
            leaderId: null
            version: null
            revision: null
            members: null
            alarms: null
            apiServers: null
            database: null
        surviving:
        - kind: "disk.copy"
          data:
            kind: "disk.recoverable"
            files:
              dataDirectory: "/var/lib/etcd/default.runbook-20270102-142401-e58e/old"
              walDirectory: "/var/lib/etcd/default.runbook-20270102-142401-e58e/old/member/wal"
              segment: "0000000000000000-0000000000000000.wal"
              end: 3144
              commitAll: "1100000000000087080310fed4a5b4051a0708021000189c0100000000000000"
              metaBytes: 8192
            memberId: "a76bdfb31806e9fe"
            clusterId: "c7a9fbd0b9adb02d"
            term: 2
            index: 156
            committed: 156
            applied: 156
            snapshot: 126
            databaseBytes: 24576
            logBytes: 64004096
            damaged: false
            revision: 200000010
            content:
              clusterId: "c7a9fbd0b9adb02d"
              revision: 200000010
              highestRevision: 200000010
              log:
                term: 2
                index: 156
              writes:
              - revision: 2
                keys: 1
                key: -6323329801440051635
                value: 43824
              - revision: 3
                keys: 1
                key: -6010395195991048601
                value: 30783
              - revision: 100000004
                keys: 1
                key: -3349017794333558726
                value: 33016
              - revision: 100000005
                keys: 1
                key: -2000908019657326827
                value: 20008
              - revision: 200000006
                keys: 1
                key: 9022327858271566557
                value: 35227
              - revision: 200000007
                keys: 1
                key: 4489395149896627920
                value: 65436
              - revision: 200000008
                keys: 1
                key: 4489395149896627920
                value: 53216
              - revision: 200000009
                keys: 1
                key: 3445761328103701564
                value: 25453
              - revision: 200000010
                keys: 1
                key: -2185247226953908918
                value: 32208
          modified: "2027-01-02T14:24:12.163309276Z"
          retained: true
        - kind: "disk.copy"
          data:
            kind: "disk.recoverable"
            files:
              dataDirectory: "/var/lib/etcd/default.runbook-20270102-142243-1131/old"
              walDirectory: "/var/lib/etcd/default.runbook-20270102-142243-1131/old/member/wal"
              segment: "0000000000000000-0000000000000000.wal"
              end: 1360
              commitAll: "1800000000000000080310b1938ce4051a0e080210e8fdf2cfae96c9f06a180c"
              metaBytes: 8192
            memberId: "6ae124b2e9fcbee8"
            clusterId: "943f7b3c150efa42"
            term: 2
            index: 12
            committed: 12
            applied: 12
            snapshot: 1
            databaseBytes: 24576
            logBytes: 64004096
            damaged: false
            revision: 200000009
            content:
              clusterId: "943f7b3c150efa42"
              revision: 200000009
              highestRevision: 200000009
              log:
                term: 2
                index: 12
              writes:
              - revision: 2
                keys: 1
                key: -6323329801440051635
                value: 43824
              - revision: 3
                keys: 1
                key: -6010395195991048601
                value: 30783
              - revision: 100000004
                keys: 1
                key: -3349017794333558726
                value: 33016
              - revision: 100000005
                keys: 1
                key: -2000908019657326827
                value: 20008
              - revision: 200000006
                keys: 1
                key: 9022327858271566557
                value: 35227
              - revision: 200000007
                keys: 1
                key: 4489395149896627920
                value: 65436
              - revision: 200000008
                keys: 1
                key: 4489395149896627920
                value: 53216
              - revision: 200000009
                keys: 1
                key: 3445761328103701564
                value: 25453
          modified: "2027-01-02T14:22:49.075312862Z"
          retained: true
        - kind: "disk.copy"
          data:
            kind: "disk.recoverable"
            files:
              dataDirectory: "/var/lib/etcd/default.runbook-20270102-141757-bfbe/old"
              walDirectory: "/var/lib/etcd/default.runbook-20270102-141757-bfbe/old/member/wal"
              segment: "0000000000000000-0000000000000000.wal"
              end: 4520
              commitAll: "1900000000000087080310ccb885b3071a0f080310e0bb9f9cfafefc86ef01182a00000000000000"
              metaBytes: 8192
            memberId: "ef0df3f7a387dde0"
            clusterId: "30149cb9ad7329c7"
            term: 3
            index: 42
            committed: 42
            applied: 42
            snapshot: 3
            databaseBytes: 24576
            logBytes: 64004096
            damaged: false
            revision: 100000005
            content:
              clusterId: "30149cb9ad7329c7"
              revision: 100000005
              highestRevision: 100000005
              log:
                term: 3
                index: 42
              writes:
              - revision: 2
                keys: 1
                key: -6323329801440051635
                value: 43824
              - revision: 3
                keys: 1
                key: -6010395195991048601
                value: 30783
              - revision: 100000004
                keys: 1
                key: -3349017794333558726
                value: 33016
              - revision: 100000005
                keys: 1
                key: -1762097850785648239
                value: 23154
          modified: "2027-01-02T14:18:06.383325060Z"
          retained: true
      etcd2:
        identity:
          clock: "2027-01-02T14:25:00.848756045Z"
        units:
          etcd.service:
            properties:
              ActiveState: "inactive"
              ExecStart: "{ path=/usr/bin/etcd ; argv[]=/usr/bin/etcd $DAEMON_ARGS ; ignore_errors=no ; start_time=[Sat 2027-01-02 14:24:16 UTC] ; stop_time=[Sat 2027-01-02 14:24:36 UTC] ; pid=9956 ; code=killed ; status=9/KILL }"
              SubState: "dead"
            dropInFolderExists: true
        member:
          source:
            environmentFiles:
              "0":
                text: "ETCD_NAME=etcd2\nETCD_DATA_DIR=/var/lib/etcd/default\nETCD_LISTEN_PEER_URLS=https://192.0.2.12:2380\nETCD_LISTEN_CLIENT_URLS=https://127.0.0.1:2379,https://192.0.2.12:2379\nETCD_INITIAL_ADVERTISE_PEER_URLS=https://192.0.2.12:2380\nETCD_ADVERTISE_CLIENT_URLS=https://192.0.2.12:2379\nETCD_INITIAL_CLUSTER=etcd1=https://192.0.2.11:2380,etcd2=https://192.0.2.12:2380,etcd3=https://192.0.2.13:2380\nETCD_INITIAL_CLUSTER_STATE=existing\nETCD_INITIAL_CLUSTER_TOKEN=etcd-722d840a\nETCD_CERT_FILE=/etc/etcd/pki/server.crt\nETCD_KEY_FILE=/etc/etcd/pki/server.key\nETCD_TRUSTED_CA_FILE=/etc/etcd/pki/ca.crt\nETCD_CLIENT_CERT_AUTH=true\nETCD_PEER_CERT_FILE=/etc/etcd/pki/peer.crt\nETCD_PEER_KEY_FILE=/etc/etcd/pki/peer.key\nETCD_PEER_TRUSTED_CA_FILE=/etc/etcd/pki/ca.crt\nETCD_PEER_CLIENT_CERT_AUTH=true\n"
          flags:
            initial-cluster-state: "existing"
          data:
            databaseBytes: 0
            walBytes: 0
            freeBytes: 72936902656
            memberPresent: false
          live:
            kind: "status.unreachable"
            reason: "etcd at 127.0.0.1:2379 is unreachable: Connection refused"
            cause: "NOTHING_LISTENS"
            memberId: null
            clusterId: null
            leaderId: null
            version: null
            revision: null
            members: null
            alarms: null
            apiServers: null
            database: null
        surviving:
        - kind: "disk.copy"
          data:
            kind: "disk.recoverable"
            files:
              dataDirectory: "/var/lib/etcd/default.runbook-20270102-141757-bfbe/old"
              walDirectory: "/var/lib/etcd/default.runbook-20270102-141757-bfbe/old/member/wal"
              segment: "0000000000000000-0000000000000000.wal"
              end: 3240
              commitAll: "1800000000000000080310ae8ad78d0b1a0e080210d3e4a8e6b2c9ffe226181c"
              metaBytes: 8192
            memberId: "b7c77e3c760261fd"
            clusterId: "30149cb9ad7329c7"
            term: 2
            index: 28
            committed: 28
            applied: 28
            snapshot: 3
            databaseBytes: 24576
            logBytes: 64004096
            damaged: false
            revision: 100000005
            content:
              clusterId: "30149cb9ad7329c7"
              revision: 100000005
              highestRevision: 100000005
              log:
                term: 2
                index: 28
              writes:
              - revision: 2
                keys: 1
                key: -6323329801440051635
                value: 43824
              - revision: 3
                keys: 1
                key: -6010395195991048601
                value: 30783
              - revision: 100000004
                keys: 1
                key: -3349017794333558726
                value: 33016
              - revision: 100000005
                keys: 1
                key: -2000908019657326827
                value: 20008
          modified: "2027-01-02T14:17:03.415327777Z"
          retained: true
        - kind: "disk.copy"
          data:
            kind: "disk.recoverable"
            files:
              dataDirectory: "/var/lib/etcd/default.runbook-20270102-141640-9606/old"
              walDirectory: "/var/lib/etcd/default.runbook-20270102-141640-9606/old/member/wal"
              segment: "0000000000000000-0000000000000000.wal"
              end: 2568
              commitAll: "1900000000000087080310ec81b4a7021a0f080310eca8c9edf2c0f5f0e701181400000000000000"
              metaBytes: 8192
            memberId: "28c3611cebe6260a"
            clusterId: "b46863ab1cbd7a57"
            term: 3
            index: 20
            committed: 20
            applied: 20
            snapshot: 0
            databaseBytes: 16801792
            logBytes: 64004096
            damaged: false
            revision: 3
            content:
              clusterId: "b46863ab1cbd7a57"
              revision: 3
              highestRevision: 3
              log:
                term: 3
                index: 20
              writes:
              - revision: 2
                keys: 1
                key: -6323329801440051635
                value: 43824
              - revision: 3
                keys: 1
                key: 703340510565120174
                value: 27749
          modified: "2027-01-02T14:15:47.267331063Z"
          retained: true
      etcd3:
        identity:
          clock: "2027-01-02T14:25:00.860411647Z"
        units:
          etcd.service:
            properties:
              ActiveState: "inactive"
              ExecStart: "{ path=/usr/bin/etcd ; argv[]=/usr/bin/etcd $DAEMON_ARGS ; ignore_errors=no ; start_time=[Sat 2027-01-02 14:24:16 UTC] ; stop_time=[Sat 2027-01-02 14:24:37 UTC] ; pid=10618 ; code=killed ; status=9/KILL }"
              SubState: "dead"
            dropInFolderExists: true
        member:
          source:
            environmentFiles:
              "0":
                text: "ETCD_NAME=etcd3\nETCD_DATA_DIR=/var/lib/etcd/default\nETCD_LISTEN_PEER_URLS=https://192.0.2.13:2380\nETCD_LISTEN_CLIENT_URLS=https://127.0.0.1:2379,https://192.0.2.13:2379\nETCD_INITIAL_ADVERTISE_PEER_URLS=https://192.0.2.13:2380\nETCD_ADVERTISE_CLIENT_URLS=https://192.0.2.13:2379\nETCD_INITIAL_CLUSTER=etcd1=https://192.0.2.11:2380,etcd2=https://192.0.2.12:2380,etcd3=https://192.0.2.13:2380\nETCD_INITIAL_CLUSTER_STATE=existing\nETCD_INITIAL_CLUSTER_TOKEN=etcd-722d840a\nETCD_CERT_FILE=/etc/etcd/pki/server.crt\nETCD_KEY_FILE=/etc/etcd/pki/server.key\nETCD_TRUSTED_CA_FILE=/etc/etcd/pki/ca.crt\nETCD_CLIENT_CERT_AUTH=true\nETCD_PEER_CERT_FILE=/etc/etcd/pki/peer.crt\nETCD_PEER_KEY_FILE=/etc/etcd/pki/peer.key\nETCD_PEER_TRUSTED_CA_FILE=/etc/etcd/pki/ca.crt\nETCD_PEER_CLIENT_CERT_AUTH=true\n"
          flags:
            initial-cluster-state: "existing"
          data:
            databaseBytes: 0
            walBytes: 0
            freeBytes: 72936906752
            memberPresent: false
          live:
            kind: "status.unreachable"
            reason: "etcd at 127.0.0.1:2379 is unreachable: Connection refused"
            cause: "NOTHING_LISTENS"
            memberId: null
            clusterId: null
            leaderId: null
            version: null
            revision: null
            members: null
            alarms: null
            apiServers: null
            database: null
        surviving:
        - kind: "disk.copy"
          data:
            kind: "disk.recoverable"
            files:
              dataDirectory: "/var/lib/etcd/default.runbook-20270102-141914-74ab/old"
              walDirectory: "/var/lib/etcd/default.runbook-20270102-141914-74ab/old/member/wal"
              segment: "0000000000000000-0000000000000000.wal"
              end: 4016
              commitAll: "19000000000000870803109d87e3b9011a0f080210dbd6f9a1d4f096d9b801182200000000000000"
              metaBytes: 8192
            memberId: "e5c41f8d7bbe24ed"
            clusterId: "c7a9fbd0b9adb02d"
            term: 2
            index: 34
            committed: 34
            applied: 34
            snapshot: 3
            databaseBytes: 24576
            logBytes: 64004096
            damaged: false
            revision: 200000006
            content:
              clusterId: "c7a9fbd0b9adb02d"
              revision: 200000006
              highestRevision: 200000006
              log:
                term: 2
                index: 34
              writes:
              - revision: 2
                keys: 1
                key: -6323329801440051635
                value: 43824
              - revision: 3
                keys: 1
                key: -6010395195991048601
                value: 30783
              - revision: 100000004
                keys: 1
                key: -3349017794333558726
                value: 33016
              - revision: 100000005
                keys: 1
                key: -2000908019657326827
                value: 20008
              - revision: 200000006
                keys: 1
                key: 9022327858271566557
                value: 35227
          modified: "2027-01-02T14:18:26.303324200Z"
          retained: true
        - kind: "disk.copy"
          data:
            kind: "disk.recoverable"
            files:
              dataDirectory: "/var/lib/etcd/default.runbook-20270102-141757-bfbe/old"
              walDirectory: "/var/lib/etcd/default.runbook-20270102-141757-bfbe/old/member/wal"
              segment: "0000000000000000-0000000000000000.wal"
              end: 3240
              commitAll: "1800000000000000080310a3a2ffd2091a0e080210d3e4a8e6b2c9ffe226181c"
              metaBytes: 8192
            memberId: "26c5fe4b2cca3253"
            clusterId: "30149cb9ad7329c7"
            term: 2
            index: 28
            committed: 28
            applied: 28
            snapshot: 3
            databaseBytes: 16809984
            logBytes: 64004096
            damaged: false
            revision: 100000005
            content:
              clusterId: "30149cb9ad7329c7"
              revision: 100000005
              highestRevision: 100000005
              log:
                term: 2
                index: 28
              writes:
              - revision: 2
                keys: 1
                key: -6323329801440051635
                value: 43824
              - revision: 3
                keys: 1
                key: -6010395195991048601
                value: 30783
              - revision: 100000004
                keys: 1
                key: -3349017794333558726
                value: 33016
              - revision: 100000005
                keys: 1
                key: -2000908019657326827
                value: 20008
          modified: "2027-01-02T14:17:03.383327778Z"
          retained: true
        - kind: "disk.copy"
          data:
            kind: "disk.recoverable"
            files:
              dataDirectory: "/var/lib/etcd/default.runbook-20270102-141640-9606/old"
              walDirectory: "/var/lib/etcd/default.runbook-20270102-141640-9606/old/member/wal"
              segment: "0000000000000000-0000000000000000.wal"
              end: 2600
              commitAll: "1900000000000087080310f8efe288041a0f080310eca8c9edf2c0f5f0e701181400000000000000"
              metaBytes: 8192
            memberId: "e7e1d6072db2546c"
            clusterId: "b46863ab1cbd7a57"
            term: 3
            index: 20
            committed: 20
            applied: 20
            snapshot: 0
            databaseBytes: 16801792
            logBytes: 64004096
            damaged: false
            revision: 3
            content:
              clusterId: "b46863ab1cbd7a57"
              revision: 3
              highestRevision: 3
              log:
                term: 3
                index: 20
              writes:
              - revision: 2
                keys: 1
                key: -6323329801440051635
                value: 43824
              - revision: 3
                keys: 1
                key: 703340510565120174
                value: 27749
          modified: "2027-01-02T14:15:47.303331061Z"
          retained: true
  hosts:
    etcd1:
      configuration:
        settings:
          etcd:
            "16":
              value: "existing"
        modified:
          /etc/default/etcd: "2027-01-02T14:19:28Z"
      fileSystems:
        "0":
          freeBytes: 72936005632
          freeInodes: 16169282
      logs:
        etcd:
          lines:
          - "Starting etcd.service - etcd - highly-available key value store..."
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:24:16.798553Z\",\"caller\":\"embed/config.go:689\",\"msg\":\"Running http and grpc server on single port. This is not recommended for production.\"}"
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:24:16.856262Z\",\"caller\":\"auth/store.go:1241\",\"msg\":\"simple token is not cryptographically signed\"}"
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:24:17.500985Z\",\"caller\":\"etcdserver/raft.go:426\",\"msg\":\"leader failed to send out heartbeat on time; took too long, leader is overloaded likely from slow disk\",\"to\":\"8fc59059467d1aea\",\"heartbeat-interval\":\"100ms\",\"expected-duration\":\"200ms\",\"exceeded-duration\":\"44.121673ms\"}"
          - "Started etcd.service - etcd - highly-available key value store."
          - "etcd.service: Sent signal SIGKILL to main process 11637 (etcd) on client request."
          - "etcd.service: Killed unit cgroup with SIGKILL on client request."
          - "etcd.service: Main process exited, code=killed, status=9/KILL"
          - "etcd.service: Failed with result 'signal'."
          - "Stopped etcd.service - etcd - highly-available key value store."
          staleCount: 0
      peerProbes:
        https://192.0.2.11:2380: null
        https://192.0.2.12:2380: null
        https://192.0.2.13:2380: null
      wal: null
    etcd2:
      configuration:
        settings:
          etcd:
            "16":
              value: "existing"
        modified:
          /etc/default/etcd: "2027-01-02T14:19:28Z"
      fileSystems:
        "0":
          freeBytes: 72936005632
          freeInodes: 16169282
      logs:
        etcd:
          lines:
          - "Starting etcd.service - etcd - highly-available key value store..."
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:24:16.789765Z\",\"caller\":\"embed/config.go:689\",\"msg\":\"Running http and grpc server on single port. This is not recommended for production.\"}"
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:24:16.804508Z\",\"caller\":\"auth/store.go:1241\",\"msg\":\"simple token is not cryptographically signed\"}"
          - "Started etcd.service - etcd - highly-available key value store."
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:24:36.915002Z\",\"caller\":\"rafthttp/peer_status.go:66\",\"msg\":\"peer became inactive (message send to peer failed)\",\"peer-id\":\"4073d5665915b463\",\"error\":\"failed to read 4073d5665915b463 on stream MsgApp v2 (unexpected EOF)\"}"
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:24:36.915977Z\",\"caller\":\"rafthttp/stream.go:421\",\"msg\":\"lost TCP streaming connection with remote peer\",\"stream-reader-type\":\"stream Message\",\"local-member-id\":\"8fc59059467d1aea\",\"remote-peer-id\":\"4073d5665915b463\",\"error\":\"unexpected EOF\"}"
          - "etcd.service: Sent signal SIGKILL to main process 9956 (etcd) on client request."
          - "etcd.service: Killed unit cgroup with SIGKILL on client request."
          - "etcd.service: Main process exited, code=killed, status=9/KILL"
          - "etcd.service: Failed with result 'signal'."
          - "Stopped etcd.service - etcd - highly-available key value store."
          staleCount: 0
      peerProbes:
        https://192.0.2.11:2380: null
        https://192.0.2.12:2380: null
        https://192.0.2.13:2380: null
      wal: null
    etcd3:
      configuration:
        settings:
          etcd:
            "16":
              value: "existing"
        modified:
          /etc/default/etcd: "2027-01-02T14:16:50Z"
      fileSystems:
        "0":
          freeBytes: 72936005632
          freeInodes: 16169282
      logs:
        etcd:
          lines:
          - "Starting etcd.service - etcd - highly-available key value store..."
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:24:16.774474Z\",\"caller\":\"embed/config.go:689\",\"msg\":\"Running http and grpc server on single port. This is not recommended for production.\"}"
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:24:16.820149Z\",\"caller\":\"auth/store.go:1241\",\"msg\":\"simple token is not cryptographically signed\"}"
          - "Started etcd.service - etcd - highly-available key value store."
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:24:36.981969Z\",\"caller\":\"rafthttp/peer_status.go:66\",\"msg\":\"peer became inactive (message send to peer failed)\",\"peer-id\":\"8fc59059467d1aea\",\"error\":\"failed to read 8fc59059467d1aea on stream MsgApp v2 (unexpected EOF)\"}"
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:24:36.982260Z\",\"caller\":\"rafthttp/stream.go:421\",\"msg\":\"lost TCP streaming connection with remote peer\",\"stream-reader-type\":\"stream Message\",\"local-member-id\":\"97bdff0861e72beb\",\"remote-peer-id\":\"8fc59059467d1aea\",\"error\":\"unexpected EOF\"}"
          - "etcd.service: Sent signal SIGKILL to main process 10618 (etcd) on client request."
          - "etcd.service: Killed unit cgroup with SIGKILL on client request."
          - "etcd.service: Main process exited, code=killed, status=9/KILL"
          - "etcd.service: Failed with result 'signal'."
          - "Stopped etcd.service - etcd - highly-available key value store."
          staleCount: 0
      peerProbes:
        https://192.0.2.11:2380: null
        https://192.0.2.12:2380: null
        https://192.0.2.13:2380: null
      wal: null
  backup:
    location: "/home/ops/backups/prod/prod-20270102T142428Z-r300000011"
    taken: "2027-01-02T14:24:28Z"
    data:
      clusterId: "9032b176303a8b9e"
      revision: 300000011
      highestRevision: 300000011
      hash:
        revision: 300000011
        compactRevision: 300000010
        value: 228889495
      writes:
      - revision: 300000011
        keys: 1
        key: 8415839317101327095
        value: 24194
      - revision: 200000006
        keys: 1
        key: 9022327858271566557
        value: 35227
      - revision: 100000004
        keys: 1
        key: -3349017794333558726
        value: 33016
      - revision: 2
        keys: 1
        key: -6323329801440051635
        value: 43824
    peerUrls:
    - "https://192.0.2.11:2380"
    - "https://192.0.2.12:2380"
    - "https://192.0.2.13:2380"
    keyOptions:
    - "--identity"
    - "/home/ops/key.txt"
  services:
    observations:
    - type: "SkippedCheck"
      subject: "Kubernetes"
      reason: "no examined host has an API server"
  members:
    members:
      etcd1: null
      etcd2: null
      etcd3: null
earlier:
  time: "2027-01-02T14:24:55.448662806Z"
  facts:
    hosts:
      etcd1:
        identity:
          clock: "2027-01-02T14:24:52.227526447Z"
        member:
          data:
            freeBytes: 72939921408
      etcd2:
        identity:
          clock: "2027-01-02T14:24:52.412275886Z"
        member:
          data:
            freeBytes: 72939773952
      etcd3:
        identity:
          clock: "2027-01-02T14:24:52.181022836Z"
        member:
          data:
            freeBytes: 72939921408
  hosts:
    etcd1:
      fileSystems:
        "0":
          freeBytes: 72939184128
          freeInodes: 16169544
    etcd2:
      fileSystems:
        "0":
          freeBytes: 72939184128
          freeInodes: 16169544
    etcd3:
      fileSystems:
        "0":
          freeBytes: 72939184128
          freeInodes: 16169544
