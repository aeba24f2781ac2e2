evidence:
  time: "2027-01-02T14:25:27.493799597Z"
  facts:
    hosts:
      etcd1:
        identity:
          clock: "2027-01-02T14:25:24.677433968Z"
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
            databaseBytes: 32768
            freeBytes: 72612286464
          live:
            memberId: "775527c03338120a"
            clusterId: "f1ad70872e43a5e"
            leaderId: "dae2bad581296941"
            revision: 1300000012
            members:
              "0":
                id: "453e10f8c49ce871"
                name: "etcd3"
                peerUrls:
                  "0": "https://192.0.2.13:2380"
              "1":
                id: "775527c03338120a"
              "2":
                id: "dae2bad581296941"
                name: "etcd2"
                peerUrls:
                  "0": "https://192.0.2.12:2380"
            database:
              size: 32768
      etcd2:
        identity:
          clock: "2027-01-02T14:25:24.750813074Z"
        units:
          etcd.service:
            properties:
              ExecStart: "{ path=/usr/bin/etcd ; argv[]=/usr/bin/etcd $DAEMON_ARGS ; ignore_errors=no ; start_time=[n/a] ; stop_time=[n/a] ; pid=0 ; code=(null) ; status=0/0 }"
              Requires: "sysinit.target system.slice"
            dropInFolderExists: true
        member:
          source:
            environmentFiles:
              "0":
                text: "ETCD_NAME=etcd2\nETCD_DATA_DIR=/var/lib/etcd/default\nETCD_LISTEN_PEER_URLS=https://192.0.2.12:2380\nETCD_LISTEN_CLIENT_URLS=https://127.0.0.1:2379,https://192.0.2.12:2379\nETCD_INITIAL_ADVERTISE_PEER_URLS=https://192.0.2.12:2380\nETCD_ADVERTISE_CLIENT_URLS=https://192.0.2.12:2379\nETCD_INITIAL_CLUSTER=etcd1=https://192.0.2.11:2380,etcd2=https://192.0.2.12:2380,etcd3=https://192.0.2.13:2380\nETCD_INITIAL_CLUSTER_STATE=existing\nETCD_INITIAL_CLUSTER_TOKEN=etcd-722d840a\nETCD_CERT_FILE=/etc/etcd/pki/server.crt\nETCD_KEY_FILE=/etc/etcd/pki/server.key\nETCD_TRUSTED_CA_FILE=/etc/etcd/pki/ca.crt\nETCD_CLIENT_CERT_AUTH=true\nETCD_PEER_CERT_FILE=/etc/etcd/pki/peer.crt\nETCD_PEER_KEY_FILE=/etc/etcd/pki/peer.key\nETCD_PEER_TRUSTED_CA_FILE=/etc/etcd/pki/ca.crt\nETCD_PEER_CLIENT_CERT_AUTH=true\n"
          flags:
            initial-cluster-state: "existing"
          data:
            databaseBytes: 32768
            freeBytes: 72612286464
          live:
            memberId: "dae2bad581296941"
            clusterId: "f1ad70872e43a5e"
            leaderId: "dae2bad581296941"
            revision: 1300000012
            members:
              "0":
                id: "453e10f8c49ce871"
                name: "etcd3"
                peerUrls:
                  "0": "https://192.0.2.13:2380"
              "1":
                id: "775527c03338120a"
              "2":
                id: "dae2bad581296941"
                name: "etcd2"
                peerUrls:
                  "0": "https://192.0.2.12:2380"
            database:
              size: 32768
              inUse: 16384
      etcd3:
        identity:
          clock: "2027-01-02T14:25:24.743882158Z"
        units:
          etcd.service:
            properties:
              ActiveState: "failed"
              ExecStart: "{ path=/usr/bin/etcd ; argv[]=/usr/bin/etcd $DAEMON_ARGS ; ignore_errors=no ; start_time=[Sat 2027-01-02 14:25:20 UTC] ; stop_time=[Sat 2027-01-02 14:25:20 UTC] ; pid=13078 ; code=exited ; status=2 }"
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
            databaseBytes: 32768
            walBytes: 64004096
            freeBytes: 72612286464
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
        - kind: "disk.unrecoverable"
          folder: "/var/lib/etcd/default"
          reason: "the database file has no valid meta page"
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
          freeBytes: 72612179968
          freeInodes: 16169143
      peerProbes:
        https://192.0.2.13:2380: null
      wal:
        memberId: 8598822769980346890
        clusterId: 1088418691250666078
        since: "2027-01-02T14:25:25.975306091Z"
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
          freeBytes: 72612179968
          freeInodes: 16169143
      peerProbes:
        https://192.0.2.13:2380: null
      wal:
        memberId: -2674369802546878143
        clusterId: 1088418691250666078
        since: "2027-01-02T14:25:25.975306091Z"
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
          freeBytes: 72612179968
          freeInodes: 16169143
      logs:
        etcd:
          lines:
          - "Starting etcd.service - etcd - highly-available key value store..."
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:25:20.337661Z\",\"caller\":\"embed/config.go:689\",\"msg\":\"Running http and grpc server on single port. This is not recommended for production.\"}"
          - "{\"level\":\"panic\",\"ts\":\"2027-01-02T14:25:20.339747Z\",\"caller\":\"backend/backend.go:201\",\"msg\":\"failed to open database\",\"path\":\"/var/lib/etcd/default/member/snap/db\",\"error\":\"invalid database\",\"stacktrace\":\"go.etcd.io/etcd/server/mvcc/backend.newBackend\\n\\tgo.etcd.io/etcd/server/mvcc/backend/backend.go:201\\ngo.etcd.io/etcd/server/mvcc/backend.New\\n\\tgo.etcd.io/etcd/server/mvcc/backend/backend.go:165\\ngo.etcd.io/etcd/server/etcdserver.newBackend\\n\\tgo.etcd.io/etcd/server/etcdserver/backend.go:55\\ngo.etcd.io/etcd/server/etcdserver.openBackend.func1\\n\\tgo.etcd.io/etcd/server/etcdserver/backend.go:76\"}"
          - "panic: failed to open database"
          - "goroutine 127 [running]:"
          - "go.uber.org/zap/zapcore.CheckWriteAction.OnWrite(0x2?, 0xc00039a580?, {0x0?, 0x0?, 0xc000372da0?})"
          - "\tgo.uber.org/zap/zapcore/entry.go:196 +0x54"
          - "go.uber.org/zap/zapcore.(*CheckedEntry).Write(0xc00037f790, {0xc000241c80, 0x2, 0x2})"
          - "\tgo.uber.org/zap/zapcore/entry.go:262 +0x24a"
          - "go.uber.org/zap.(*Logger).Panic(0xc00038d5f0?, {0x124d6ca?, 0x180?}, {0xc000241c80, 0x2, 0x2})"
          - "\tgo.uber.org/zap/logger.go:284 +0x4b"
          - "go.etcd.io/etcd/server/mvcc/backend.newBackend({{0xc00038d5f0, 0x24}, 0x5f5e100, 0x2710, {0x123995f, 0x7}, 0x280000000, 0xc000382b60, 0x0, 0x0, ...})"
          - "\tgo.etcd.io/etcd/server/mvcc/backend/backend.go:201 +0x333"
          - "go.etcd.io/etcd/server/mvcc/backend.New(...)"
          - "\tgo.etcd.io/etcd/server/mvcc/backend/backend.go:165"
          - "go.etcd.io/etcd/server/etcdserver.newBackend({{0xc00001206a, 0x5}, {0x0, 0x0}, {0x0, 0x0}, {0xc000398bd0, 0x1, 0x1}, {0xc000398d80, ...}, ...}, ...)"
          - "\tgo.etcd.io/etcd/server/etcdserver/backend.go:55 +0x378"
          - "go.etcd.io/etcd/server/etcdserver.openBackend.func1()"
          - "\tgo.etcd.io/etcd/server/etcdserver/backend.go:76 +0x58"
          - "created by go.etcd.io/etcd/server/etcdserver.openBackend in goroutine 1"
          - "\tgo.etcd.io/etcd/server/etcdserver/backend.go:75 +0x15a"
          - "etcd.service: Main process exited, code=exited, status=2/INVALIDARGUMENT"
          - "etcd.service: Failed with result 'exit-code'."
          - "Failed to start etcd.service - etcd - highly-available key value store."
          staleCount: 0
      peerProbes:
        https://192.0.2.13:2380: null
      wal:
        memberId: 4989444097809639537
        clusterId: 1088418691250666078
        since: "2027-01-02T14:25:19.243306382Z"
  services:
    observations:
    - type: "RunningProcess"
      host: "etcd1"
      component: "etcd"
      id: "13837"
      age: "PT12S"
      restarts: 0
      skipsElection: false
    - type: "RunningProcess"
      host: "etcd2"
      component: "etcd"
      id: "12037"
      age: "PT12S"
      restarts: 0
      skipsElection: false
    - type: "SkippedCheck"
      subject: "Kubernetes"
      reason: "no examined host has an API server"
  members:
    members:
      etcd1:
        clusterId: "f1ad70872e43a5e"
        revision: 1300000012
        highestRevision: 1300000012
        log:
          index: 31
        hash:
          revision: 1300000012
          compactRevision: 1300000011
          value: 1895687147
      etcd2:
        clusterId: "f1ad70872e43a5e"
        revision: 1300000012
        highestRevision: 1300000012
        log:
          index: 31
        hash:
          revision: 1300000012
          compactRevision: 1300000011
          value: 1895687147
      etcd3: null
