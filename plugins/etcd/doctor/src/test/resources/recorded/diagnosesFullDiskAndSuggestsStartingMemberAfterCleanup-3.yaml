evidence:
  time: "2027-01-02T14:30:13.068749542Z"
  facts:
    hosts:
      etcd1:
        identity:
          clock: "2027-01-02T14:30:10.396420823Z"
        units:
          etcd.service:
            properties:
              ExecStart: "{ path=/usr/bin/etcd ; argv[]=/usr/bin/etcd $DAEMON_ARGS ; ignore_errors=no ; start_time=[Sat 2027-01-02 14:29:24 UTC] ; stop_time=[n/a] ; pid=25909 ; code=(null) ; status=0/0 }"
              Requires: "system.slice sysinit.target"
        member:
          data:
            freeBytes: 73205002240
          live:
            leaderId: "28c3611cebe6260a"
            revision: 12
            database:
              size: 13537280
              inUse: 12636160
      etcd2:
        identity:
          clock: "2027-01-02T14:30:10.355525565Z"
        units:
          etcd.service:
            properties:
              ExecStart: "{ path=/usr/bin/etcd ; argv[]=/usr/bin/etcd $DAEMON_ARGS ; ignore_errors=no ; start_time=[Sat 2027-01-02 14:29:24 UTC] ; stop_time=[n/a] ; pid=24014 ; code=(null) ; status=0/0 }"
              Requires: "sysinit.target system.slice"
        member:
          data:
            freeBytes: 73205002240
          live:
            leaderId: "28c3611cebe6260a"
            revision: 12
            database:
              size: 14434304
              inUse: 12636160
      etcd3:
        identity:
          clock: "2027-01-02T14:30:10.398348819Z"
        units:
          etcd.service:
            properties:
              ExecStart: "{ path=/usr/bin/etcd ; argv[]=/usr/bin/etcd $DAEMON_ARGS ; ignore_errors=no ; start_time=[Sat 2027-01-02 14:30:04 UTC] ; stop_time=[n/a] ; pid=26074 ; code=(null) ; status=0/0 }"
              Requires: "sysinit.target system.slice"
        member:
          data:
            databaseBytes: 32124928
            walBytes: 128000000
            freeBytes: 168865792
            memoryFileSystem: "tmpfs"
          live:
            leaderId: "28c3611cebe6260a"
            revision: 12
            database:
              size: 15343616
              inUse: 12644352
  hosts:
    etcd1:
      fileSystems:
        "0":
          freeBytes: 73204977664
          freeInodes: 16169714
      wal:
        since: "2027-01-02T14:30:11.535293770Z"
    etcd2:
      fileSystems:
        "0":
          freeBytes: 73204977664
          freeInodes: 16169714
      wal:
        since: "2027-01-02T14:30:11.535293770Z"
    etcd3:
      fileSystems:
      - mountPoint: "/var/lib/etcd"
        readOnly: false
        totalBytes: 314572800
        freeBytes: 168865792
        totalInodes: 50
        freeInodes: 0
      - mountPoint: "/"
        readOnly: false
        totalBytes: 270553174016
        freeBytes: 73204977664
        totalInodes: 16777216
        freeInodes: 16169714
      wal:
        since: "2027-01-02T14:30:11.535293770Z"
  services:
    observations:
      "0":
        id: "25909"
        age: "PT46S"
      "1":
        id: "24014"
        age: "PT46S"
      "2":
        id: "26074"
        age: "PT7S"
  members:
    members:
      etcd1:
        revision: 12
        highestRevision: 12
        log:
          index: 44
        hash:
          revision: 12
          value: 2073229776
      etcd2:
        revision: 12
        highestRevision: 12
        log:
          index: 44
        hash:
          revision: 12
          value: 2073229776
      etcd3:
        revision: 12
        highestRevision: 12
        log:
          index: 44
        hash:
          revision: 12
          value: 2073229776
