evidence:
  time: "2027-01-02T14:31:54.925190909Z"
  facts:
    hosts:
      etcd1:
        identity:
          clock: "2027-01-02T14:31:52.778460308Z"
        units:
          etcd.service:
            properties:
              ExecStart: "{ path=/usr/bin/etcd ; argv[]=/usr/bin/etcd $DAEMON_ARGS ; ignore_errors=no ; start_time=[Sat 2027-01-02 14:31:44 UTC] ; stop_time=[n/a] ; pid=31775 ; code=(null) ; status=0/0 }"
        member:
          data:
            freeBytes: 73319936000
          live:
            revision: 2
            leaderId: null
        surviving:
        - kind: "disk.recoverable"
          files:
            dataDirectory: "/var/lib/etcd/default"
            walDirectory: "/var/lib/etcd/default/member/wal"
            segment: "0000000000000000-0000000000000000.wal"
            end: 1808
            commitAll: "1900000000000087080310db8684f4071a0f080310e5e7d4a5e482e4e4c301180d00000000000000"
            metaBytes: 8192
          memberId: "c3c9901644b533e5"
          clusterId: "b46863ab1cbd7a57"
          term: 3
          index: 13
          committed: 12
          applied: 12
          snapshot: 0
          databaseBytes: 16801792
          logBytes: 128004096
          damaged: false
          revision: 2
          content:
            clusterId: "b46863ab1cbd7a57"
            revision: 2
            highestRevision: 2
            log:
              term: 3
              index: 13
            writes:
            - revision: 2
              keys: 1
              key: 5972397297477039750
              value: 45129
      etcd2:
        identity:
          clock: "2027-01-02T14:31:52.794784159Z"
        units:
          etcd.service:
            properties:
              ActiveState: "inactive"
              ExecStart: "{ path=/usr/bin/etcd ; argv[]=/usr/bin/etcd $DAEMON_ARGS ; ignore_errors=no ; start_time=[Sat 2027-01-02 14:31:44 UTC] ; stop_time=[Sat 2027-01-02 14:31:46 UTC] ; pid=28627 ; code=killed ; status=15/TERM }"
              SubState: "dead"
        member:
          data:
            walBytes: 64004096
            freeBytes: 73319936000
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
            end: 1768
            commitAll: "1800000000000000080310e2bb83551a0f080210eca8c9edf2c0f5f0e701180c"
            metaBytes: 8192
          memberId: "28c3611cebe6260a"
          clusterId: "b46863ab1cbd7a57"
          term: 2
          index: 12
          committed: 12
          applied: 12
          snapshot: 0
          databaseBytes: 16801792
          logBytes: 64004096
          damaged: false
          revision: 2
          content:
            clusterId: "b46863ab1cbd7a57"
            revision: 2
            highestRevision: 2
            log:
              term: 2
              index: 12
            writes:
            - revision: 2
              keys: 1
              key: 5972397297477039750
              value: 45129
      etcd3:
        identity:
          clock: "2027-01-02T14:31:52.806465283Z"
        units:
          etcd.service:
            properties:
              ActiveState: "inactive"
              ExecStart: "{ path=/usr/bin/etcd ; argv[]=/usr/bin/etcd $DAEMON_ARGS ; ignore_errors=no ; start_time=[Sat 2027-01-02 14:31:44 UTC] ; stop_time=[Sat 2027-01-02 14:31:47 UTC] ; pid=29980 ; code=killed ; status=15/TERM }"
              Requires: "sysinit.target system.slice"
              SubState: "dead"
        member:
          data:
            walBytes: 64004096
            freeBytes: 73319919616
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
            end: 1888
            commitAll: "1900000000000087080310a9a2b89a011a0f080310e5e7d4a5e482e4e4c301180d00000000000000"
            metaBytes: 8192
          memberId: "e7e1d6072db2546c"
          clusterId: "b46863ab1cbd7a57"
          term: 3
          index: 13
          committed: 13
          applied: 13
          snapshot: 0
          databaseBytes: 16801792
          logBytes: 64004096
          damaged: false
          revision: 2
          content:
            clusterId: "b46863ab1cbd7a57"
            revision: 2
            highestRevision: 2
            log:
              term: 3
              index: 13
            writes:
            - revision: 2
              keys: 1
              key: 5972397297477039750
              value: 45129
  hosts:
    etcd1:
      fileSystems:
        "0":
          freeBytes: 73319747584
          freeInodes: 16169151
      logs:
        etcd:
          lines:
          - "Starting etcd.service - etcd - highly-available key value store..."
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:31:44.601320Z\",\"caller\":\"embed/config.go:689\",\"msg\":\"Running http and grpc server on single port. This is not recommended for production.\"}"
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:31:44.700659Z\",\"caller\":\"auth/store.go:1241\",\"msg\":\"simple token is not cryptographically signed\"}"
          - "Started etcd.service - etcd - highly-available key value store."
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:31:46.168357Z\",\"caller\":\"etcdserver/cluster_util.go:294\",\"msg\":\"failed to reach the peer URL\",\"address\":\"https://192.0.2.12:2380/version\",\"remote-member-id\":\"28c3611cebe6260a\",\"error\":\"Get \\\"https://192.0.2.12:2380/version\\\": dial tcp 192.0.2.12:2380: connect: connection refused\"}"
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:31:46.168491Z\",\"caller\":\"etcdserver/cluster_util.go:158\",\"msg\":\"failed to get version\",\"remote-member-id\":\"28c3611cebe6260a\",\"error\":\"Get \\\"https://192.0.2.12:2380/version\\\": dial tcp 192.0.2.12:2380: connect: connection refused\"}"
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:31:46.263461Z\",\"caller\":\"rafthttp/stream.go:421\",\"msg\":\"lost TCP streaming connection with remote peer\",\"stream-reader-type\":\"stream MsgApp v2\",\"local-member-id\":\"c3c9901644b533e5\",\"remote-peer-id\":\"e7e1d6072db2546c\",\"error\":\"EOF\"}"
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:31:46.274602Z\",\"caller\":\"rafthttp/peer_status.go:66\",\"msg\":\"peer became inactive (message send to peer failed)\",\"peer-id\":\"e7e1d6072db2546c\",\"error\":\"failed to dial e7e1d6072db2546c on stream Message (peer e7e1d6072db2546c failed to find local node c3c9901644b533e5)\"}"
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:31:46.495537Z\",\"caller\":\"rafthttp/stream.go:223\",\"msg\":\"lost TCP streaming connection with remote peer\",\"stream-writer-type\":\"stream Message\",\"local-member-id\":\"c3c9901644b533e5\",\"remote-peer-id\":\"e7e1d6072db2546c\"}"
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:31:48.093978Z\",\"logger\":\"raft\",\"caller\":\"etcdserver/zap_raft.go:85\",\"msg\":\"c3c9901644b533e5 stepped down to follower since quorum is not active\"}"
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:31:49.765535Z\",\"caller\":\"rafthttp/probing_status.go:68\",\"msg\":\"prober detected unhealthy status\",\"round-tripper-name\":\"ROUND_TRIPPER_SNAPSHOT\",\"remote-peer-id\":\"e7e1d6072db2546c\",\"rtt\":\"0s\",\"error\":\"dial tcp 192.0.2.13:2380: connect: connection refused\"}"
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:31:51.403940Z\",\"caller\":\"rafthttp/stream.go:194\",\"msg\":\"lost TCP streaming connection with remote peer\",\"stream-writer-type\":\"stream MsgApp v2\",\"local-member-id\":\"c3c9901644b533e5\",\"remote-peer-id\":\"e7e1d6072db2546c\"}"
          staleCount: 0
      peerProbes:
        https://192.0.2.12:2380: null
        https://192.0.2.13:2380: null
      wal:
        since: "2027-01-02T14:31:46.163289686Z"
    etcd2:
      fileSystems:
        "0":
          freeBytes: 73319747584
          freeInodes: 16169151
      logs:
        etcd:
          lines:
          - "Starting etcd.service - etcd - highly-available key value store..."
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:31:44.585322Z\",\"caller\":\"embed/config.go:689\",\"msg\":\"Running http and grpc server on single port. This is not recommended for production.\"}"
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:31:44.607772Z\",\"caller\":\"auth/store.go:1241\",\"msg\":\"simple token is not cryptographically signed\"}"
          - "Started etcd.service - etcd - highly-available key value store."
          - "Stopping etcd.service - etcd - highly-available key value store..."
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:31:45.085265Z\",\"caller\":\"embed/serve.go:213\",\"msg\":\"stopping secure grpc server due to error\",\"error\":\"accept tcp 192.0.2.12:2379: use of closed network connection\"}"
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:31:45.085339Z\",\"caller\":\"embed/serve.go:215\",\"msg\":\"stopped secure grpc server due to error\",\"error\":\"accept tcp 192.0.2.12:2379: use of closed network connection\"}"
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:31:45.105788Z\",\"caller\":\"rafthttp/stream.go:286\",\"msg\":\"closed TCP streaming connection with remote peer\",\"stream-writer-type\":\"stream Message\",\"remote-peer-id\":\"e7e1d6072db2546c\"}"
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:31:45.107953Z\",\"caller\":\"rafthttp/peer_status.go:66\",\"msg\":\"peer became inactive (message send to peer failed)\",\"peer-id\":\"e7e1d6072db2546c\",\"error\":\"failed to read e7e1d6072db2546c on stream MsgApp v2 (context canceled)\"}"
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:31:45.108068Z\",\"caller\":\"rafthttp/stream.go:421\",\"msg\":\"lost TCP streaming connection with remote peer\",\"stream-reader-type\":\"stream Message\",\"local-member-id\":\"28c3611cebe6260a\",\"remote-peer-id\":\"e7e1d6072db2546c\",\"error\":\"context canceled\"}"
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:31:45.118147Z\",\"caller\":\"rafthttp/http.go:413\",\"msg\":\"failed to find remote peer in cluster\",\"local-member-id\":\"28c3611cebe6260a\",\"remote-peer-id-stream-handler\":\"28c3611cebe6260a\",\"remote-peer-id-from\":\"e7e1d6072db2546c\",\"cluster-id\":\"b46863ab1cbd7a57\"}"
          - "etcd.service: Deactivated successfully."
          - "Stopped etcd.service - etcd - highly-available key value store."
          staleCount: 0
      peerProbes:
        https://192.0.2.12:2380: null
        https://192.0.2.13:2380: null
      wal:
        since: "2027-01-02T14:31:45.107289732Z"
    etcd3:
      fileSystems:
        "0":
          freeBytes: 73319747584
          freeInodes: 16169151
      logs:
        etcd:
          lines:
          - "Starting etcd.service - etcd - highly-available key value store..."
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:31:44.326741Z\",\"caller\":\"embed/config.go:689\",\"msg\":\"Running http and grpc server on single port. This is not recommended for production.\"}"
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:31:44.353827Z\",\"caller\":\"auth/store.go:1241\",\"msg\":\"simple token is not cryptographically signed\"}"
          - "Started etcd.service - etcd - highly-available key value store."
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:31:45.453619Z\",\"caller\":\"rafthttp/stream.go:223\",\"msg\":\"lost TCP streaming connection with remote peer\",\"stream-writer-type\":\"stream Message\",\"local-member-id\":\"e7e1d6072db2546c\",\"remote-peer-id\":\"28c3611cebe6260a\"}"
          - "Stopping etcd.service - etcd - highly-available key value store..."
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:31:46.154279Z\",\"caller\":\"embed/serve.go:213\",\"msg\":\"stopping secure grpc server due to error\",\"error\":\"accept tcp 127.0.0.1:2379: use of closed network connection\"}"
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:31:46.155650Z\",\"caller\":\"embed/serve.go:215\",\"msg\":\"stopped secure grpc server due to error\",\"error\":\"accept tcp 127.0.0.1:2379: use of closed network connection\"}"
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:31:46.262239Z\",\"caller\":\"rafthttp/stream.go:286\",\"msg\":\"closed TCP streaming connection with remote peer\",\"stream-writer-type\":\"stream Message\",\"remote-peer-id\":\"c3c9901644b533e5\"}"
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:31:46.266119Z\",\"caller\":\"rafthttp/peer_status.go:66\",\"msg\":\"peer became inactive (message send to peer failed)\",\"peer-id\":\"c3c9901644b533e5\",\"error\":\"failed to read c3c9901644b533e5 on stream MsgApp v2 (context canceled)\"}"
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:31:46.266612Z\",\"caller\":\"rafthttp/stream.go:421\",\"msg\":\"lost TCP streaming connection with remote peer\",\"stream-reader-type\":\"stream Message\",\"local-member-id\":\"e7e1d6072db2546c\",\"remote-peer-id\":\"c3c9901644b533e5\",\"error\":\"context canceled\"}"
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:31:46.273738Z\",\"caller\":\"rafthttp/http.go:413\",\"msg\":\"failed to find remote peer in cluster\",\"local-member-id\":\"e7e1d6072db2546c\",\"remote-peer-id-stream-handler\":\"e7e1d6072db2546c\",\"remote-peer-id-from\":\"c3c9901644b533e5\",\"cluster-id\":\"b46863ab1cbd7a57\"}"
          - "etcd.service: Deactivated successfully."
          - "Stopped etcd.service - etcd - highly-available key value store."
          staleCount: 0
      peerProbes:
        https://192.0.2.12:2380: null
        https://192.0.2.13:2380: null
      wal:
        since: "2027-01-02T14:31:46.267289682Z"
  services:
    observations:
    - type: "RunningProcess"
      host: "etcd1"
      component: "etcd"
      id: "31775"
      age: "PT10S"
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
