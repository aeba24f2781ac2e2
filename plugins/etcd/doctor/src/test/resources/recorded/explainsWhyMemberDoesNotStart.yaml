evidence:
  time: "2027-01-02T14:32:07.461093617Z"
  facts:
    hosts:
      etcd1:
        identity:
          clock: "2027-01-02T14:32:05.208252320Z"
        units:
          etcd.service:
            properties:
              ExecStart: "{ path=/usr/bin/etcd ; argv[]=/usr/bin/etcd $DAEMON_ARGS ; ignore_errors=no ; start_time=[Sat 2027-01-02 14:31:44 UTC] ; stop_time=[n/a] ; pid=31775 ; code=(null) ; status=0/0 }"
        member:
          data:
            freeBytes: 73256415232
          live:
            revision: 3
      etcd2:
        identity:
          clock: "2027-01-02T14:32:05.401909612Z"
        units:
          etcd.service:
            properties:
              ExecStart: "{ path=/usr/bin/etcd ; argv[]=/usr/bin/etcd $DAEMON_ARGS ; ignore_errors=no ; start_time=[Sat 2027-01-02 14:31:57 UTC] ; stop_time=[n/a] ; pid=29111 ; code=(null) ; status=0/0 }"
        member:
          data:
            freeBytes: 73256378368
          live:
            revision: 3
            database:
              size: 28672
              inUse: 24576
      etcd3:
        identity:
          clock: "2027-01-02T14:32:05.247949960Z"
        units:
          etcd.service:
            properties:
              ActiveState: "failed"
              ExecStart: "{ path=/usr/bin/etcd ; argv[]=/usr/bin/etcd $DAEMON_ARGS ; ignore_errors=no ; start_time=[Sat 2027-01-02 14:32:01 UTC] ; stop_time=[Sat 2027-01-02 14:32:01 UTC] ; pid=30689 ; code=exited ; status=1 }"
              Requires: "sysinit.target system.slice"
              SubState: "failed"
        member:
          data:
            attributes:
              uid: 0
              gid: 0
            walBytes: 64004096
            freeBytes: 73256374272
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
            end: 2928
            commitAll: "100000000000000008031080d599920a1a06080410001817"
            metaBytes: 8192
          memberId: "e7e1d6072db2546c"
          clusterId: "b46863ab1cbd7a57"
          term: 4
          index: 23
          committed: 23
          applied: 23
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
              term: 4
              index: 23
            writes:
            - revision: 2
              keys: 1
              key: 5972397297477039750
              value: 45129
            - revision: 3
              keys: 1
              key: -2288228502170288225
              value: 59484
          cluster:
            clusterId: "b46863ab1cbd7a57"
            revision: 3
            highestRevision: 3
            log:
              term: 4
              index: 27
            writes:
            - revision: 2
              keys: 1
              key: 5972397297477039750
              value: 45129
            - revision: 3
              keys: 1
              key: -2288228502170288225
              value: 59484
  hosts:
    etcd1:
      fileSystems:
        "0":
          freeBytes: 73255354368
          freeInodes: 16169396
      peerProbes:
        https://192.0.2.13:2380: null
      wal:
        since: "2027-01-02T14:32:06.507288808Z"
    etcd2:
      fileSystems:
        "0":
          freeBytes: 73255354368
          freeInodes: 16169396
      peerProbes:
        https://192.0.2.13:2380: null
      wal:
        since: "2027-01-02T14:32:06.511288808Z"
    etcd3:
      fileSystems:
        "0":
          freeBytes: 73255354368
          freeInodes: 16169396
      logs:
        etcd:
          lines:
          - "Starting etcd.service - etcd - highly-available key value store..."
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:32:01.984994Z\",\"caller\":\"embed/config.go:689\",\"msg\":\"Running http and grpc server on single port. This is not recommended for production.\"}"
          - "{\"level\":\"fatal\",\"ts\":\"2027-01-02T14:32:01.985236Z\",\"caller\":\"etcdmain/etcd.go:435\",\"msg\":\"failed to list data directory\",\"dir\":\"/var/lib/etcd/default\",\"error\":\"open /var/lib/etcd/default: permission denied\",\"stacktrace\":\"go.etcd.io/etcd/server/etcdmain.identifyDataDirOrDie\\n\\tgo.etcd.io/etcd/server/etcdmain/etcd.go:435\\ngo.etcd.io/etcd/server/etcdmain.startEtcdOrProxyV2\\n\\tgo.etcd.io/etcd/server/etcdmain/etcd.go:114\\ngo.etcd.io/etcd/server/etcdmain.Main\\n\\tgo.etcd.io/etcd/server/etcdmain/main.go:40\\nmain.main\\n\\tgo.etcd.io/etcd/server/main.go:31\\nruntime.main\\n\\truntime/proc.go:283\"}"
          - "etcd.service: Main process exited, code=exited, status=1/FAILURE"
          - "etcd.service: Failed with result 'exit-code'."
          - "Failed to start etcd.service - etcd - highly-available key value store."
          staleCount: 0
      peerProbes:
        https://192.0.2.13:2380: null
      wal:
        since: "2027-01-02T14:32:01.355289031Z"
  services:
    observations:
    - type: "RunningProcess"
      host: "etcd1"
      component: "etcd"
      id: "31775"
      age: "PT22S"
      restarts: 0
      skipsElection: false
    - type: "RunningProcess"
      host: "etcd2"
      component: "etcd"
      id: "29111"
      age: "PT9S"
      restarts: 0
      skipsElection: false
    - type: "SkippedCheck"
      subject: "Kubernetes"
      reason: "no examined host has an API server"
  members:
    members:
      etcd1:
        revision: 3
        highestRevision: 3
        log:
          index: 27
        hash:
          revision: 3
          value: 3257277782
      etcd2:
        revision: 3
        highestRevision: 3
        log:
          index: 27
        hash:
          revision: 3
          value: 3257277782
      etcd3: null
