evidence:
  time: "2027-01-02T14:30:02.994222358Z"
  facts:
    hosts:
      etcd1:
        identity:
          clock: "2027-01-02T14:29:57.300266691Z"
        units:
          etcd.service:
            properties:
              ExecStart: "{ path=/usr/bin/etcd ; argv[]=/usr/bin/etcd $DAEMON_ARGS ; ignore_errors=no ; start_time=[Sat 2027-01-02 14:29:24 UTC] ; stop_time=[n/a] ; pid=25909 ; code=(null) ; status=0/0 }"
              Requires: "system.slice sysinit.target"
        member:
          data:
            freeBytes: 72684244992
          live:
            leaderId: "28c3611cebe6260a"
            revision: 12
            database:
              size: 13537280
              inUse: 12636160
      etcd2:
        identity:
          clock: "2027-01-02T14:29:57.393123323Z"
        units:
          etcd.service:
            properties:
              ExecStart: "{ path=/usr/bin/etcd ; argv[]=/usr/bin/etcd $DAEMON_ARGS ; ignore_errors=no ; start_time=[Sat 2027-01-02 14:29:24 UTC] ; stop_time=[n/a] ; pid=24014 ; code=(null) ; status=0/0 }"
              Requires: "sysinit.target system.slice"
        member:
          data:
            freeBytes: 72684244992
          live:
            leaderId: "28c3611cebe6260a"
            revision: 12
            database:
              size: 14434304
              inUse: 12636160
      etcd3:
        identity:
          clock: "2027-01-02T14:29:57.330935341Z"
        units:
          etcd.service:
            properties:
              ActiveState: "failed"
              ExecStart: "{ path=/usr/bin/etcd ; argv[]=/usr/bin/etcd $DAEMON_ARGS ; ignore_errors=no ; start_time=[Sat 2027-01-02 14:29:26 UTC] ; stop_time=[Sat 2027-01-02 14:29:31 UTC] ; pid=24919 ; code=exited ; status=1 }"
              Requires: "sysinit.target system.slice"
              SubState: "failed"
        member:
          data:
            databaseBytes: 17707008
            walBytes: 128000000
            freeBytes: 169771008
            memoryFileSystem: "tmpfs"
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
        - kind: "disk.recoverable"
          files:
            dataDirectory: "/var/lib/etcd/default"
            walDirectory: "/var/lib/etcd/default/member/wal"
            segment: "0000000000000000-0000000000000000.wal"
            end: 9002888
            commitAll: "1800000000000000080310c4f89b960c1a0e0802108acc98dfcea3d8e1281817"
            metaBytes: 8192
          memberId: "e7e1d6072db2546c"
          clusterId: "b46863ab1cbd7a57"
          term: 2
          index: 23
          committed: 22
          applied: 22
          snapshot: 0
          databaseBytes: 17707008
          logBytes: 128000000
          damaged: false
          revision: 11
          content:
            clusterId: "b46863ab1cbd7a57"
            revision: 11
            highestRevision: 12
            log:
              term: 2
              index: 23
            writes:
            - revision: 2
              keys: 1
              key: -7399634742625092006
              value: 12518
            - revision: 3
              keys: 1
              key: -5788010584006181386
              value: 28443
            - revision: 4
              keys: 1
              key: -5788010584006181386
              value: 16007
            - revision: 5
              keys: 1
              key: -5788010584006181386
              value: 15065
            - revision: 6
              keys: 1
              key: -5788010584006181386
              value: 10443
            - revision: 7
              keys: 1
              key: -5788010584006181386
              value: 42739
            - revision: 8
              keys: 1
              key: -5788010584006181386
              value: 2701
            - revision: 9
              keys: 1
              key: -5788010584006181386
              value: 62661
            - revision: 10
              keys: 1
              key: -5788010584006181386
              value: 18605
            - revision: 11
              keys: 1
              key: -5788010584006181386
              value: 46582
          cluster:
            clusterId: "b46863ab1cbd7a57"
            revision: 12
            highestRevision: 12
            log:
              term: 2
              index: 31
            writes:
            - revision: 2
              keys: 1
              key: -7399634742625092006
              value: 12518
            - revision: 11
              keys: 1
              key: -5788010584006181386
              value: 46582
  hosts:
    etcd1:
      fileSystems:
        "0":
          freeBytes: 72620175360
          freeInodes: 16169627
      peerProbes:
        https://192.0.2.13:2380: null
      wal:
        since: "2027-01-02T14:29:58.411294336Z"
    etcd2:
      fileSystems:
        "0":
          freeBytes: 72620175360
          freeInodes: 16169627
      peerProbes:
        https://192.0.2.13:2380: null
      wal:
        since: "2027-01-02T14:29:58.407294336Z"
    etcd3:
      fileSystems:
      - mountPoint: "/var/lib/etcd"
        readOnly: false
        totalBytes: 314572800
        freeBytes: 169771008
        totalInodes: 3085148
        freeInodes: 3085140
      - mountPoint: "/"
        readOnly: false
        totalBytes: 270553174016
        freeBytes: 72620175360
        totalInodes: 16777216
        freeInodes: 16169627
      logs:
        etcd:
          lines:
          - "Starting etcd.service - etcd - highly-available key value store..."
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:29:26.996049Z\",\"caller\":\"embed/config.go:689\",\"msg\":\"Running http and grpc server on single port. This is not recommended for production.\"}"
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:29:27.110067Z\",\"caller\":\"auth/store.go:1241\",\"msg\":\"simple token is not cryptographically signed\"}"
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:29:27.129172Z\",\"caller\":\"rafthttp/http.go:413\",\"msg\":\"failed to find remote peer in cluster\",\"local-member-id\":\"e7e1d6072db2546c\",\"remote-peer-id-stream-handler\":\"e7e1d6072db2546c\",\"remote-peer-id-from\":\"c3c9901644b533e5\",\"cluster-id\":\"b46863ab1cbd7a57\"}"
          - "Started etcd.service - etcd - highly-available key value store."
          - "{\"level\":\"fatal\",\"ts\":\"2027-01-02T14:29:31.791425Z\",\"caller\":\"backend/batch_tx.go:282\",\"msg\":\"failed to commit tx\",\"error\":\"write /var/lib/etcd/default/member/snap/db: no space left on device\",\"stacktrace\":\"go.etcd.io/etcd/server/mvcc/backend.(*batchTx).commit\\n\\tgo.etcd.io/etcd/server/mvcc/backend/batch_tx.go:282\\ngo.etcd.io/etcd/server/mvcc/backend.(*batchTxBuffered).unsafeCommit\\n\\tgo.etcd.io/etcd/server/mvcc/backend/batch_tx.go:376\\ngo.etcd.io/etcd/server/mvcc/backend.(*batchTxBuffered).commit\\n\\tgo.etcd.io/etcd/server/mvcc/backend/batch_tx.go:356\\ngo.etcd.io/etcd/server/mvcc/backend.(*batchTxBuffered).Commit\\n\\tgo.etcd.io/etcd/server/mvcc/backend/batch_tx.go:343\\ngo.etcd.io/etcd/server/mvcc/backend.(*backend).run\\n\\tgo.etcd.io/etcd/server/mvcc/backend/backend.go:440\"}"
          - "etcd.service: Main process exited, code=exited, status=1/FAILURE"
          - "etcd.service: Failed with result 'exit-code'."
          staleCount: 0
      peerProbes:
        https://192.0.2.13:2380: null
      wal:
        since: "2027-01-02T14:29:31.723295487Z"
  services:
    observations:
    - type: "RunningProcess"
      host: "etcd1"
      component: "etcd"
      id: "25909"
      age: "PT33S"
      restarts: 0
      skipsElection: false
    - type: "RunningProcess"
      host: "etcd2"
      component: "etcd"
      id: "24014"
      age: "PT33S"
      restarts: 0
      skipsElection: false
    - type: "SkippedCheck"
      subject: "Kubernetes"
      reason: "no examined host has an API server"
  members:
    members:
      etcd1:
        revision: 12
        highestRevision: 12
        log:
          index: 31
        hash:
          revision: 12
          value: 2073229776
      etcd2:
        revision: 12
        highestRevision: 12
        log:
          index: 31
        hash:
          revision: 12
          value: 2073229776
      etcd3: null
