evidence:
  time: "2027-01-02T14:30:29.326513211Z"
  facts:
    hosts:
      etcd1:
        identity:
          clock: "2027-01-02T14:30:23.167800043Z"
        units:
          etcd.service:
            properties:
              ExecStart: "{ path=/usr/bin/etcd ; argv[]=/usr/bin/etcd $DAEMON_ARGS ; ignore_errors=no ; start_time=[Sat 2027-01-02 14:29:24 UTC] ; stop_time=[n/a] ; pid=25909 ; code=(null) ; status=0/0 }"
              Requires: "system.slice sysinit.target"
        member:
          data:
            freeBytes: 73204666368
          live:
            leaderId: "28c3611cebe6260a"
            revision: 12
            database:
              size: 13537280
              inUse: 12636160
      etcd2:
        identity:
          clock: "2027-01-02T14:30:23.132198843Z"
        units:
          etcd.service:
            properties:
              ExecStart: "{ path=/usr/bin/etcd ; argv[]=/usr/bin/etcd $DAEMON_ARGS ; ignore_errors=no ; start_time=[Sat 2027-01-02 14:29:24 UTC] ; stop_time=[n/a] ; pid=24014 ; code=(null) ; status=0/0 }"
              Requires: "sysinit.target system.slice"
        member:
          data:
            freeBytes: 73204666368
          live:
            leaderId: "28c3611cebe6260a"
            revision: 12
            database:
              size: 14434304
              inUse: 12636160
      etcd3:
        identity:
          clock: "2027-01-02T14:30:23.273765515Z"
        units:
          etcd.service:
            properties:
              ActiveState: "inactive"
              ExecStart: "{ path=/usr/bin/etcd ; argv[]=/usr/bin/etcd $DAEMON_ARGS ; ignore_errors=no ; start_time=[Sat 2027-01-02 14:30:04 UTC] ; stop_time=[Sat 2027-01-02 14:30:14 UTC] ; pid=26074 ; code=killed ; status=15/TERM }"
              Requires: "sysinit.target system.slice"
              SubState: "dead"
        member:
          data:
            databaseBytes: 32124928
            walBytes: 64000000
            freeBytes: 232865792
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
            end: 9004680
            commitAll: "1800000000000000080310fbcfd8a40f1a0e0802108acc98dfcea3d8e128182c"
            metaBytes: 8192
          memberId: "e7e1d6072db2546c"
          clusterId: "b46863ab1cbd7a57"
          term: 2
          index: 44
          committed: 44
          applied: 44
          snapshot: 0
          databaseBytes: 32124928
          logBytes: 64000000
          damaged: false
          revision: 12
          content:
            clusterId: "b46863ab1cbd7a57"
            revision: 12
            highestRevision: 12
            log:
              term: 2
              index: 44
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
            - revision: 12
              keys: 1
              key: -5788010584006181386
              value: 5321
          cluster:
            clusterId: "b46863ab1cbd7a57"
            revision: 12
            highestRevision: 12
            log:
              term: 2
              index: 48
            writes:
            - revision: 2
              keys: 1
              key: -7399634742625092006
              value: 12518
            - revision: 12
              keys: 1
              key: -5788010584006181386
              value: 5321
        paths:
        - path: "/var/lib/etcd"
          resolvedPath: "/var/lib/etcd"
          readOnlyReason: "READ_ONLY"
        - path: "/var/lib/etcd/default"
          resolvedPath: "/var/lib/etcd/default"
          readOnlyReason: "READ_ONLY"
  hosts:
    etcd1:
      fileSystems:
        "0":
          freeBytes: 73204666368
          freeInodes: 16169710
      peerProbes:
        https://192.0.2.13:2380: null
      wal:
        since: "2027-01-02T14:30:24.167293224Z"
    etcd2:
      fileSystems:
        "0":
          freeBytes: 73204666368
          freeInodes: 16169710
      peerProbes:
        https://192.0.2.13:2380: null
      wal:
        since: "2027-01-02T14:30:24.163293225Z"
    etcd3:
      fileSystems:
      - mountPoint: "/var/lib/etcd"
        readOnly: true
        totalBytes: 314572800
        freeBytes: 232865792
        totalInodes: 50
        freeInodes: 43
      - mountPoint: "/"
        readOnly: false
        totalBytes: 270553174016
        freeBytes: 73204666368
        totalInodes: 16777216
        freeInodes: 16169710
      logs:
        etcd:
          lines:
          - "Starting etcd.service - etcd - highly-available key value store..."
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:30:04.159451Z\",\"caller\":\"embed/config.go:689\",\"msg\":\"Running http and grpc server on single port. This is not recommended for production.\"}"
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:30:04.282586Z\",\"caller\":\"auth/store.go:1241\",\"msg\":\"simple token is not cryptographically signed\"}"
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:30:04.311422Z\",\"caller\":\"rafthttp/http.go:413\",\"msg\":\"failed to find remote peer in cluster\",\"local-member-id\":\"e7e1d6072db2546c\",\"remote-peer-id-stream-handler\":\"e7e1d6072db2546c\",\"remote-peer-id-from\":\"c3c9901644b533e5\",\"cluster-id\":\"b46863ab1cbd7a57\"}"
          - "Started etcd.service - etcd - highly-available key value store."
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:30:13.496074Z\",\"caller\":\"embed/serve.go:213\",\"msg\":\"stopping secure grpc server due to error\",\"error\":\"accept tcp 127.0.0.1:2379: use of closed network connection\"}"
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:30:13.496119Z\",\"caller\":\"embed/serve.go:215\",\"msg\":\"stopped secure grpc server due to error\",\"error\":\"accept tcp 127.0.0.1:2379: use of closed network connection\"}"
          - "Stopping etcd.service - etcd - highly-available key value store..."
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:30:13.513215Z\",\"caller\":\"rafthttp/stream.go:286\",\"msg\":\"closed TCP streaming connection with remote peer\",\"stream-writer-type\":\"stream Message\",\"remote-peer-id\":\"c3c9901644b533e5\"}"
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:30:13.518899Z\",\"caller\":\"rafthttp/peer_status.go:66\",\"msg\":\"peer became inactive (message send to peer failed)\",\"peer-id\":\"c3c9901644b533e5\",\"error\":\"failed to read c3c9901644b533e5 on stream MsgApp v2 (context canceled)\"}"
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:30:13.519959Z\",\"caller\":\"rafthttp/stream.go:421\",\"msg\":\"lost TCP streaming connection with remote peer\",\"stream-reader-type\":\"stream Message\",\"local-member-id\":\"e7e1d6072db2546c\",\"remote-peer-id\":\"c3c9901644b533e5\",\"error\":\"context canceled\"}"
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:30:13.555457Z\",\"caller\":\"embed/config_logging.go:170\",\"msg\":\"rejected connection on peer endpoint\",\"remote-addr\":\"192.0.2.11:38698\",\"server-name\":\"\",\"error\":\"read tcp 192.0.2.13:2380->192.0.2.11:38698: use of closed network connection\"}"
          - "etcd.service: Deactivated successfully."
          - "Stopped etcd.service - etcd - highly-available key value store."
          staleCount: 0
      peerProbes:
        https://192.0.2.13:2380: null
      wal:
        since: "2027-01-02T14:30:13.551293683Z"
  services:
    observations:
    - type: "RunningProcess"
      host: "etcd1"
      component: "etcd"
      id: "25909"
      age: "PT59S"
      restarts: 0
      skipsElection: false
    - type: "RunningProcess"
      host: "etcd2"
      component: "etcd"
      id: "24014"
      age: "PT59S"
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
          index: 48
        hash:
          revision: 12
          value: 2073229776
      etcd2:
        revision: 12
        highestRevision: 12
        log:
          index: 48
        hash:
          revision: 12
          value: 2073229776
      etcd3: null
