evidence:
  time: "2027-01-02T14:32:18.144990940Z"
  facts:
    hosts:
      etcd1:
        identity:
          clock: "2027-01-02T14:32:16.146784937Z"
        units:
          etcd.service:
            properties:
              ExecStart: "{ path=/usr/bin/etcd ; argv[]=/usr/bin/etcd $DAEMON_ARGS ; ignore_errors=no ; start_time=[Sat 2027-01-02 14:31:44 UTC] ; stop_time=[n/a] ; pid=31775 ; code=(null) ; status=0/0 }"
        member:
          data:
            freeBytes: 73228939264
          live:
            revision: 3
      etcd2:
        identity:
          clock: "2027-01-02T14:32:16.113644802Z"
        units:
          etcd.service:
            properties:
              ExecStart: "{ path=/usr/bin/etcd ; argv[]=/usr/bin/etcd $DAEMON_ARGS ; ignore_errors=no ; start_time=[Sat 2027-01-02 14:31:57 UTC] ; stop_time=[n/a] ; pid=29111 ; code=(null) ; status=0/0 }"
        member:
          data:
            freeBytes: 73228939264
          live:
            revision: 3
            database:
              size: 28672
              inUse: 24576
      etcd3:
        identity:
          clock: "2027-01-02T14:32:16.185791362Z"
        tools:
          etcd: null
        units:
          etcd.service:
            properties:
              ActiveState: "failed"
              ExecStart: "{ path=/usr/bin/etcd ; argv[]=/usr/bin/etcd $DAEMON_ARGS ; ignore_errors=no ; start_time=[Sat 2027-01-02 14:32:13 UTC] ; stop_time=[Sat 2027-01-02 14:32:13 UTC] ; pid=31384 ; code=exited ; status=203 }"
              Requires: "sysinit.target system.slice"
              SubState: "failed"
        member:
          data:
            walBytes: 64004096
            freeBytes: 73228939264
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
        start:
          "1":
            unmetReason: "the path does not exist"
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
              index: 38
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
          freeBytes: 73228554240
          freeInodes: 16169419
      peerProbes:
        https://192.0.2.13:2380: null
      wal:
        since: "2027-01-02T14:32:17.187288348Z"
    etcd2:
      fileSystems:
        "0":
          freeBytes: 73228554240
          freeInodes: 16169419
      peerProbes:
        https://192.0.2.13:2380: null
      wal:
        since: "2027-01-02T14:32:17.187288348Z"
    etcd3:
      fileSystems:
        "0":
          freeBytes: 73228554240
          freeInodes: 16169419
      logs:
        etcd:
          lines:
          - "Starting etcd.service - etcd - highly-available key value store..."
          - "etcd.service: Unable to locate executable '/usr/bin/etcd': No such file or directory"
          - "etcd.service: Failed at step EXEC spawning /usr/bin/etcd: No such file or directory"
          - "etcd.service: Main process exited, code=exited, status=203/EXEC"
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
      age: "PT33S"
      restarts: 0
      skipsElection: false
    - type: "RunningProcess"
      host: "etcd2"
      component: "etcd"
      id: "29111"
      age: "PT19S"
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
          index: 38
        hash:
          revision: 3
          value: 3257277782
      etcd2:
        revision: 3
        highestRevision: 3
        log:
          index: 38
        hash:
          revision: 3
          value: 3257277782
      etcd3: null
