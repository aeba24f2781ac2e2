evidence:
  time: "2027-01-02T14:32:25.658681344Z"
  facts:
    hosts:
      etcd1:
        identity:
          clock: "2027-01-02T14:32:23.357433891Z"
        units:
          etcd.service:
            properties:
              ExecStart: "{ path=/usr/bin/etcd ; argv[]=/usr/bin/etcd $DAEMON_ARGS ; ignore_errors=no ; start_time=[Sat 2027-01-02 14:31:44 UTC] ; stop_time=[n/a] ; pid=31775 ; code=(null) ; status=0/0 }"
        member:
          data:
            freeBytes: 73226620928
          live:
            revision: 3
      etcd2:
        identity:
          clock: "2027-01-02T14:32:23.282718889Z"
        units:
          etcd.service:
            properties:
              ExecStart: "{ path=/usr/bin/etcd ; argv[]=/usr/bin/etcd $DAEMON_ARGS ; ignore_errors=no ; start_time=[Sat 2027-01-02 14:31:57 UTC] ; stop_time=[n/a] ; pid=29111 ; code=(null) ; status=0/0 }"
        member:
          data:
            freeBytes: 73226629120
          live:
            revision: 3
            database:
              size: 28672
              inUse: 24576
      etcd3:
        identity:
          clock: "2027-01-02T14:32:23.383974029Z"
        units:
          etcd.service:
            properties:
              ActiveState: "failed"
              ExecStart: "{ path=/usr/bin/etcd ; argv[]=/usr/bin/etcd $DAEMON_ARGS ; ignore_errors=no ; start_time=[Sat 2027-01-02 14:32:19 UTC] ; stop_time=[Sat 2027-01-02 14:32:19 UTC] ; pid=31879 ; code=exited ; status=1 }"
              Requires: "sysinit.target system.slice"
              SubState: "failed"
        member:
          data:
            walBytes: 64004096
            freeBytes: 73226633216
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
            end: 3872
            commitAll: "10000000000000000803108c89bdf60b1a06080410001822"
            metaBytes: 8192
          memberId: "e7e1d6072db2546c"
          clusterId: "b46863ab1cbd7a57"
          term: 4
          index: 34
          committed: 34
          applied: 34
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
              index: 34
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
              index: 42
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
          freeBytes: 73226874880
          freeInodes: 16169295
      peerProbes:
        https://192.0.2.13:2380: null
      wal:
        since: "2027-01-02T14:32:24.531288031Z"
    etcd2:
      fileSystems:
        "0":
          freeBytes: 73226874880
          freeInodes: 16169295
      peerProbes:
        https://192.0.2.13:2380: null
      wal:
        since: "2027-01-02T14:32:24.535288031Z"
    etcd3:
      fileSystems:
        "0":
          freeBytes: 73226874880
          freeInodes: 16169295
      logs:
        etcd:
          lines:
          - "Starting etcd.service - etcd - highly-available key value store..."
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:32:19.537875Z\",\"caller\":\"embed/config.go:689\",\"msg\":\"Running http and grpc server on single port. This is not recommended for production.\"}"
          - "{\"level\":\"error\",\"ts\":\"2027-01-02T14:32:19.538145Z\",\"caller\":\"embed/etcd.go:539\",\"msg\":\"creating peer listener failed\",\"error\":\"listen tcp 192.0.2.13:2380: bind: address already in use\",\"stacktrace\":\"go.etcd.io/etcd/server/embed.configurePeerListeners\\n\\tgo.etcd.io/etcd/server/embed/etcd.go:539\\ngo.etcd.io/etcd/server/embed.StartEtcd\\n\\tgo.etcd.io/etcd/server/embed/etcd.go:132\\ngo.etcd.io/etcd/server/etcdmain.startEtcd\\n\\tgo.etcd.io/etcd/server/etcdmain/etcd.go:228\\ngo.etcd.io/etcd/server/etcdmain.startEtcdOrProxyV2\\n\\tgo.etcd.io/etcd/server/etcdmain/etcd.go:123\\ngo.etcd.io/etcd/server/etcdmain.Main\\n\\tgo.etcd.io/etcd/server/etcdmain/main.go:40\\nmain.main\\n\\tgo.etcd.io/etcd/server/main.go:31\\nruntime.main\\n\\truntime/proc.go:283\"}"
          - "{\"level\":\"fatal\",\"ts\":\"2027-01-02T14:32:19.538239Z\",\"caller\":\"etcdmain/etcd.go:204\",\"msg\":\"discovery failed\",\"error\":\"listen tcp 192.0.2.13:2380: bind: address already in use\",\"stacktrace\":\"go.etcd.io/etcd/server/etcdmain.startEtcdOrProxyV2\\n\\tgo.etcd.io/etcd/server/etcdmain/etcd.go:204\\ngo.etcd.io/etcd/server/etcdmain.Main\\n\\tgo.etcd.io/etcd/server/etcdmain/main.go:40\\nmain.main\\n\\tgo.etcd.io/etcd/server/main.go:31\\nruntime.main\\n\\truntime/proc.go:283\"}"
          - "etcd.service: Main process exited, code=exited, status=1/FAILURE"
          - "etcd.service: Failed with result 'exit-code'."
          - "Failed to start etcd.service - etcd - highly-available key value store."
          staleCount: 0
      peerProbes:
        https://192.0.2.13:2380: null
      wal:
        since: "2027-01-02T14:32:11.915288575Z"
  services:
    observations:
    - type: "RunningProcess"
      host: "etcd1"
      component: "etcd"
      id: "31775"
      age: "PT40S"
      restarts: 0
      skipsElection: false
    - type: "RunningProcess"
      host: "etcd2"
      component: "etcd"
      id: "29111"
      age: "PT27S"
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
          index: 42
        hash:
          revision: 3
          value: 3257277782
      etcd2:
        revision: 3
        highestRevision: 3
        log:
          index: 42
        hash:
          revision: 3
          value: 3257277782
      etcd3: null
