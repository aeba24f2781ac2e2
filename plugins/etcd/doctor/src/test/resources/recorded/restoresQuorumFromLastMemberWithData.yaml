evidence:
  time: "2027-01-02T14:23:42.518439888Z"
  facts:
    hosts:
      etcd1:
        identity:
          clock: "2027-01-02T14:23:37.700590434Z"
        units:
          etcd.service:
            properties:
              ExecStart: "{ path=/usr/bin/etcd ; argv[]=/usr/bin/etcd $DAEMON_ARGS ; ignore_errors=no ; start_time=[n/a] ; stop_time=[n/a] ; pid=0 ; code=(null) ; status=0/0 }"
              Requires: "system.slice sysinit.target"
            dropInFolderExists: true
        member:
          source:
            environmentFiles:
              "0":
                text: "ETCD_NAME=etcd1\nETCD_DATA_DIR=/var/lib/etcd/default\nETCD_LISTEN_PEER_URLS=https://192.0.2.11:2380\nETCD_LISTEN_CLIENT_URLS=https://127.0.0.1:2379,https://192.0.2.11:2379\nETCD_INITIAL_ADVERTISE_PEER_URLS=https://192.0.2.11:2380\nETCD_ADVERTISE_CLIENT_URLS=https://192.0.2.11:2379\nETCD_INITIAL_CLUSTER=etcd1=https://192.0.2.11:2380,etcd2=https://192.0.2.12:2380,etcd3=https://192.0.2.13:2380\nETCD_INITIAL_CLUSTER_STATE=existing\nETCD_INITIAL_CLUSTER_TOKEN=etcd-722d840a\nETCD_CERT_FILE=/etc/etcd/pki/server.crt\nETCD_KEY_FILE=/etc/etcd/pki/server.key\nETCD_TRUSTED_CA_FILE=/etc/etcd/pki/ca.crt\nETCD_CLIENT_CERT_AUTH=true\nETCD_PEER_CERT_FILE=/etc/etcd/pki/peer.crt\nETCD_PEER_KEY_FILE=/etc/etcd/pki/peer.key\nETCD_PEER_TRUSTED_CA_FILE=/etc/etcd/pki/ca.crt\nETCD_PEER_CLIENT_CERT_AUTH=true\n"
          flags:
            initial-cluster-state: "existing"
          data:
            databaseBytes: 24576
            freeBytes: 72880390144
          live:
            memberId: "a76bdfb31806e9fe"
            clusterId: "c7a9fbd0b9adb02d"
            revision: 200000010
            members:
              "0":
                id: "a76bdfb31806e9fe"
                name: "etcd1"
                peerUrls:
                  "0": "https://192.0.2.11:2380"
              "1":
                id: "ab56bd39dc051575"
                name: "etcd3"
                peerUrls:
                  "0": "https://192.0.2.13:2380"
              "2":
                id: "b8b25b85443e6b5b"
                name: "etcd2"
                peerUrls:
                  "0": "https://192.0.2.12:2380"
            database:
              size: 24576
            leaderId: null
        surviving:
        - kind: "disk.recoverable"
          files:
            dataDirectory: "/var/lib/etcd/default"
            walDirectory: "/var/lib/etcd/default/member/wal"
            segment: "0000000000000000-0000000000000000.wal"
            end: 3112
            commitAll: "1100000000000087080310b4aaa6f00d1a0708021000189c0100000000000000"
            metaBytes: 8192
          memberId: "a76bdfb31806e9fe"
          clusterId: "c7a9fbd0b9adb02d"
          term: 2
          index: 156
          committed: 155
          applied: 156
          snapshot: 126
          databaseBytes: 24576
          logBytes: 128004096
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
        - kind: "disk.copy"
          data:
            kind: "disk.recoverable"
            files:
              dataDirectory: "/var/lib/etcd/default.runbook-20270102-141640-9606/old"
              walDirectory: "/var/lib/etcd/default.runbook-20270102-141640-9606/old/member/wal"
              segment: "0000000000000000-0000000000000000.wal"
              end: 3720
              commitAll: "1900000000000087080310cedf96e5031a0f080410e5e7d4a5e482e4e4c301182000000000000000"
              metaBytes: 8192
            memberId: "c3c9901644b533e5"
            clusterId: "b46863ab1cbd7a57"
            term: 4
            index: 32
            committed: 32
            applied: 32
            snapshot: 0
            databaseBytes: 16805888
            logBytes: 64004096
            damaged: false
            revision: 3
            content:
              clusterId: "b46863ab1cbd7a57"
              revision: 3
              highestRevision: 3
              log:
                term: 4
                index: 32
              writes:
              - revision: 2
                keys: 1
                key: -6323329801440051635
                value: 43824
              - revision: 3
                keys: 1
                key: -6010395195991048601
                value: 30783
          modified: "2027-01-02T14:16:50.011328355Z"
          retained: true
      etcd2:
        identity:
          clock: "2027-01-02T14:23:37.720948789Z"
        units:
          etcd.service:
            properties:
              ActiveState: "inactive"
              ExecStart: "{ path=/usr/bin/etcd ; argv[]=/usr/bin/etcd $DAEMON_ARGS ; ignore_errors=no ; start_time=[Sat 2027-01-02 14:18:07 UTC] ; stop_time=[Sat 2027-01-02 14:23:04 UTC] ; pid=3991 ; code=killed ; status=9/KILL }"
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
            freeBytes: 72880390144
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
          clock: "2027-01-02T14:23:37.721360238Z"
        units:
          etcd.service:
            properties:
              ActiveState: "failed"
              ExecStart: "{ path=/usr/bin/etcd ; argv[]=/usr/bin/etcd $DAEMON_ARGS ; ignore_errors=no ; start_time=[Sat 2027-01-02 14:19:20 UTC] ; stop_time=[Sat 2027-01-02 14:23:04 UTC] ; pid=6392 ; code=killed ; status=9/KILL }"
              SubState: "failed"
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
            freeBytes: 72880390144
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
          freeBytes: 72879910912
          freeInodes: 16169712
      logs:
        etcd:
          lines:
          - "Starting etcd.service - etcd - highly-available key value store..."
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:22:50.734225Z\",\"caller\":\"embed/config.go:689\",\"msg\":\"Running http and grpc server on single port. This is not recommended for production.\"}"
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:22:50.771529Z\",\"caller\":\"auth/store.go:1241\",\"msg\":\"simple token is not cryptographically signed\"}"
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:22:50.908310Z\",\"caller\":\"rafthttp/stream.go:286\",\"msg\":\"closed TCP streaming connection with remote peer\",\"stream-writer-type\":\"stream Message\",\"remote-peer-id\":\"b8b25b85443e6b5b\"}"
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:22:57.839969Z\",\"caller\":\"etcdserver/server.go:2161\",\"msg\":\"failed to publish local member to cluster through raft\",\"local-member-id\":\"a76bdfb31806e9fe\",\"local-member-attributes\":\"{Name:etcd1 ClientURLs:[https://192.0.2.11:2379]}\",\"request-path\":\"/0/members/a76bdfb31806e9fe/attributes\",\"publish-timeout\":\"7s\",\"error\":\"etcdserver: request timed out, possibly due to connection lost\"}"
          - "Started etcd.service - etcd - highly-available key value store."
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:23:04.463702Z\",\"caller\":\"rafthttp/peer_status.go:66\",\"msg\":\"peer became inactive (message send to peer failed)\",\"peer-id\":\"ab56bd39dc051575\",\"error\":\"failed to read ab56bd39dc051575 on stream Message (unexpected EOF)\"}"
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:23:04.464325Z\",\"caller\":\"rafthttp/stream.go:421\",\"msg\":\"lost TCP streaming connection with remote peer\",\"stream-reader-type\":\"stream MsgApp v2\",\"local-member-id\":\"a76bdfb31806e9fe\",\"remote-peer-id\":\"ab56bd39dc051575\",\"error\":\"unexpected EOF\"}"
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:23:07.879828Z\",\"caller\":\"rafthttp/stream.go:223\",\"msg\":\"lost TCP streaming connection with remote peer\",\"stream-writer-type\":\"stream Message\",\"local-member-id\":\"a76bdfb31806e9fe\",\"remote-peer-id\":\"b8b25b85443e6b5b\"}"
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:23:10.943602Z\",\"caller\":\"rafthttp/stream.go:194\",\"msg\":\"lost TCP streaming connection with remote peer\",\"stream-writer-type\":\"stream MsgApp v2\",\"local-member-id\":\"a76bdfb31806e9fe\",\"remote-peer-id\":\"b8b25b85443e6b5b\"}"
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:23:40.935626Z\",\"caller\":\"rafthttp/probing_status.go:68\",\"msg\":\"prober detected unhealthy status\",\"round-tripper-name\":\"ROUND_TRIPPER_SNAPSHOT\",\"remote-peer-id\":\"b8b25b85443e6b5b\",\"rtt\":\"1.698082ms\",\"error\":\"dial tcp 192.0.2.12:2380: connect: connection refused\"}"
          staleCount: 0
      peerProbes:
        https://192.0.2.12:2380: null
        https://192.0.2.13:2380: null
      wal:
        memberId: -6382762086572299778
        clusterId: -4059436715210854355
        since: "2027-01-02T14:23:04.303312205Z"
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
          freeBytes: 72879910912
          freeInodes: 16169712
      logs:
        etcd:
          lines:
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:22:49.025176Z\",\"caller\":\"rafthttp/stream.go:653\",\"msg\":\"request sent was ignored by remote peer due to cluster ID mismatch\",\"remote-peer-id\":\"f1a9f676a0c4179d\",\"remote-peer-cluster-id\":\"943f7b3c150efa42\",\"local-member-id\":\"b8b25b85443e6b5b\",\"local-member-cluster-id\":\"c7a9fbd0b9adb02d\",\"error\":\"cluster ID mismatch\"}"
          - "{\"level\":\"error\",\"ts\":\"2027-01-02T14:22:49.026370Z\",\"caller\":\"rafthttp/util.go:99\",\"msg\":\"request sent was ignored due to cluster ID mismatch\",\"remote-peer-id\":\"f1a9f676a0c4179d\",\"remote-peer-cluster-id\":\"943f7b3c150efa42\",\"local-member-cluster-id\":\"c7a9fbd0b9adb02d\",\"stacktrace\":\"go.etcd.io/etcd/server/etcdserver/api/rafthttp.checkPostResponse\\n\\tgo.etcd.io/etcd/server/etcdserver/api/rafthttp/util.go:99\\ngo.etcd.io/etcd/server/etcdserver/api/rafthttp.(*pipeline).post\\n\\tgo.etcd.io/etcd/server/etcdserver/api/rafthttp/pipeline.go:163\\ngo.etcd.io/etcd/server/etcdserver/api/rafthttp.(*pipeline).handle\\n\\tgo.etcd.io/etcd/server/etcdserver/api/rafthttp/pipeline.go:100\"}"
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:22:50.910495Z\",\"caller\":\"rafthttp/stream.go:421\",\"msg\":\"lost TCP streaming connection with remote peer\",\"stream-reader-type\":\"stream Message\",\"local-member-id\":\"b8b25b85443e6b5b\",\"remote-peer-id\":\"a76bdfb31806e9fe\",\"error\":\"EOF\"}"
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:22:50.965617Z\",\"caller\":\"rafthttp/stream.go:265\",\"msg\":\"closed TCP streaming connection with remote peer\",\"stream-writer-type\":\"stream MsgApp v2\",\"local-member-id\":\"b8b25b85443e6b5b\",\"remote-peer-id\":\"a76bdfb31806e9fe\"}"
          - "etcd.service: Sent signal SIGKILL to main process 3991 (etcd) on client request."
          - "etcd.service: Killed unit cgroup with SIGKILL on client request."
          - "etcd.service: Main process exited, code=killed, status=9/KILL"
          - "etcd.service: Failed with result 'signal'."
          - "etcd.service: Consumed 6.602s CPU time."
          - "Stopped etcd.service - etcd - highly-available key value store."
          - "etcd.service: Consumed 6.602s CPU time."
          staleCount: 0
      peerProbes:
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
          freeBytes: 72879910912
          freeInodes: 16169712
      logs:
        etcd:
          lines:
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:22:49.013496Z\",\"caller\":\"rafthttp/stream.go:653\",\"msg\":\"request sent was ignored by remote peer due to cluster ID mismatch\",\"remote-peer-id\":\"f1a9f676a0c4179d\",\"remote-peer-cluster-id\":\"943f7b3c150efa42\",\"local-member-id\":\"ab56bd39dc051575\",\"local-member-cluster-id\":\"c7a9fbd0b9adb02d\",\"error\":\"cluster ID mismatch\"}"
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:22:50.968398Z\",\"caller\":\"rafthttp/stream.go:265\",\"msg\":\"closed TCP streaming connection with remote peer\",\"stream-writer-type\":\"stream MsgApp v2\",\"local-member-id\":\"ab56bd39dc051575\",\"remote-peer-id\":\"a76bdfb31806e9fe\"}"
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:23:04.359114Z\",\"caller\":\"rafthttp/peer_status.go:66\",\"msg\":\"peer became inactive (message send to peer failed)\",\"peer-id\":\"b8b25b85443e6b5b\",\"error\":\"failed to read b8b25b85443e6b5b on stream Message (unexpected EOF)\"}"
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:23:04.360815Z\",\"caller\":\"rafthttp/stream.go:421\",\"msg\":\"lost TCP streaming connection with remote peer\",\"stream-reader-type\":\"stream MsgApp v2\",\"local-member-id\":\"ab56bd39dc051575\",\"remote-peer-id\":\"b8b25b85443e6b5b\",\"error\":\"unexpected EOF\"}"
          - "etcd.service: Sent signal SIGKILL to main process 6392 (etcd) on client request."
          - "etcd.service: Killed unit cgroup with SIGKILL on client request."
          - "Stopping etcd.service - etcd - highly-available key value store..."
          - "etcd.service: Main process exited, code=killed, status=9/KILL"
          - "etcd.service: Failed with result 'signal'."
          - "Stopped etcd.service - etcd - highly-available key value store."
          - "etcd.service: Consumed 4.511s CPU time."
          staleCount: 0
      peerProbes:
        https://192.0.2.12:2380: null
        https://192.0.2.13:2380: null
      wal: null
  services:
    observations:
    - type: "RunningProcess"
      host: "etcd1"
      component: "etcd"
      id: "8720"
      age: "PT50S"
      restarts: 0
      skipsElection: false
    - type: "SkippedCheck"
      subject: "Kubernetes"
      reason: "no examined host has an API server"
  members:
    members:
      etcd1: null
      etcd2: null
      etcd3: null
earlier:
  time: "2027-01-02T14:23:30.730117403Z"
  facts:
    hosts:
      etcd1:
        identity:
          clock: "2027-01-02T14:23:25.345931284Z"
        member:
          data:
            freeBytes: 72878059520
      etcd2:
        identity:
          clock: "2027-01-02T14:23:25.429551271Z"
        member:
          data:
            freeBytes: 72878059520
      etcd3:
        identity:
          clock: "2027-01-02T14:23:25.431493234Z"
        member:
          data:
            freeBytes: 72878059520
  hosts:
    etcd1:
      fileSystems:
        "0":
          freeBytes: 72878882816
          freeInodes: 16169764
      logs:
        etcd:
          lines:
            "10": "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:23:25.932746Z\",\"caller\":\"rafthttp/probing_status.go:68\",\"msg\":\"prober detected unhealthy status\",\"round-tripper-name\":\"ROUND_TRIPPER_RAFT_MESSAGE\",\"remote-peer-id\":\"ab56bd39dc051575\",\"rtt\":\"4.798461ms\",\"error\":\"dial tcp 192.0.2.13:2380: connect: connection refused\"}"
    etcd2:
      fileSystems:
        "0":
          freeBytes: 72878882816
          freeInodes: 16169764
    etcd3:
      fileSystems:
        "0":
          freeBytes: 72878882816
          freeInodes: 16169764
  services:
    observations:
      "0":
        age: "PT38S"
