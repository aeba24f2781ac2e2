evidence:
  time: "2027-01-02T14:28:08.316712822Z"
  facts:
    hosts:
      etcd1:
        identity:
          clock: "2027-01-02T14:28:05.557835311Z"
        units:
          etcd.service:
            properties:
              ExecStart: "{ path=/usr/bin/etcd ; argv[]=/usr/bin/etcd $DAEMON_ARGS ; ignore_errors=no ; start_time=[Sat 2027-01-02 14:27:45 UTC] ; stop_time=[n/a] ; pid=20999 ; code=(null) ; status=0/0 }"
        member:
          data:
            databaseBytes: 24576
            freeBytes: 73250672640
          live:
            memberId: "6ae124b2e9fcbee8"
            clusterId: "943f7b3c150efa42"
            leaderId: "6ae124b2e9fcbee8"
            revision: 3
            members:
            - id: "6ae124b2e9fcbee8"
              name: "etcd1"
              peerUrls:
              - "https://192.0.2.11:2380"
              learner: false
            database:
              size: 24576
              inUse: 24576
      etcd2:
        identity:
          clock: "2027-01-02T14:28:05.555402823Z"
        units:
          etcd.service:
            properties:
              ExecStart: "{ path=/usr/bin/etcd ; argv[]=/usr/bin/etcd $DAEMON_ARGS ; ignore_errors=no ; start_time=[Sat 2027-01-02 14:27:43 UTC] ; stop_time=[n/a] ; pid=19687 ; code=(null) ; status=0/0 }"
        member:
          data:
            freeBytes: 73250672640
          live:
            leaderId: "28c3611cebe6260a"
            revision: 2
            database:
              inUse: 16384
      etcd3:
        identity:
          clock: "2027-01-02T14:28:05.554608789Z"
        units:
          etcd.service:
            properties:
              ExecStart: "{ path=/usr/bin/etcd ; argv[]=/usr/bin/etcd $DAEMON_ARGS ; ignore_errors=no ; start_time=[Sat 2027-01-02 14:27:43 UTC] ; stop_time=[n/a] ; pid=20308 ; code=(null) ; status=0/0 }"
        member:
          data:
            freeBytes: 73250672640
          live:
            leaderId: "28c3611cebe6260a"
            revision: 2
  hosts:
    etcd1:
      fileSystems:
        "0":
          freeBytes: 73250607104
          freeInodes: 16169967
      wal:
        memberId: 7701477188628692712
        clusterId: -7764351734581888446
        since: "2027-01-02T14:28:06.979299144Z"
    etcd2:
      fileSystems:
        "0":
          freeBytes: 73250607104
          freeInodes: 16169967
      wal:
        since: "2027-01-02T14:28:06.943299146Z"
    etcd3:
      fileSystems:
        "0":
          freeBytes: 73250607104
          freeInodes: 16169967
      wal:
        since: "2027-01-02T14:28:06.943299146Z"
  services:
    observations:
      "0":
        id: "20999"
      "1":
        id: "19687"
        age: "PT23S"
      "2":
        id: "20308"
        age: "PT23S"
  members:
    members:
      etcd2:
        revision: 2
        highestRevision: 2
        log:
          index: 21
        hash:
          revision: 2
          value: 1786469537
      etcd3:
        revision: 2
        highestRevision: 2
        log:
          index: 21
        hash:
          revision: 2
          value: 1786469537
      etcd1: null
earlier:
  time: "2027-01-02T14:28:00.439914759Z"
  facts:
    hosts:
      etcd1:
        identity:
          clock: "2027-01-02T14:27:57.899511846Z"
        member:
          data:
            freeBytes: 73251045376
      etcd2:
        identity:
          clock: "2027-01-02T14:27:57.914630321Z"
        member:
          data:
            freeBytes: 73251045376
      etcd3:
        identity:
          clock: "2027-01-02T14:27:57.735508303Z"
        member:
          data:
            freeBytes: 73251057664
  hosts:
    etcd1:
      fileSystems:
        "0":
          freeBytes: 73251045376
          freeInodes: 16169973
      wal:
        since: "2027-01-02T14:27:59.331299474Z"
    etcd2:
      fileSystems:
        "0":
          freeBytes: 73251045376
          freeInodes: 16169973
      wal:
        since: "2027-01-02T14:27:59.223299479Z"
    etcd3:
      fileSystems:
        "0":
          freeBytes: 73251045376
          freeInodes: 16169973
      wal:
        since: "2027-01-02T14:27:59.223299479Z"
  services:
    observations:
      "0":
        age: "PT13S"
      "1":
        age: "PT15S"
      "2":
        age: "PT15S"
  members:
    members:
      etcd2:
        log:
          index: 19
      etcd3:
        log:
          index: 19
