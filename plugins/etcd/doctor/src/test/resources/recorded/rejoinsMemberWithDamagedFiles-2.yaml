evidence:
  time: "2027-01-02T14:25:48.198743915Z"
  facts:
    hosts:
      etcd1:
        identity:
          clock: "2027-01-02T14:25:45.475928449Z"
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
            freeBytes: 72545435648
          live:
            memberId: "775527c03338120a"
            clusterId: "f1ad70872e43a5e"
            leaderId: "775527c03338120a"
            revision: 1300000012
            members:
              "0":
                id: "ae86def1ae26a62"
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
          clock: "2027-01-02T14:25:45.489784319Z"
        units:
          etcd.service:
            properties:
              ActiveState: "failed"
              ExecStart: "{ path=/usr/bin/etcd ; argv[]=/usr/bin/etcd $DAEMON_ARGS ; ignore_errors=no ; start_time=[Sat 2027-01-02 14:25:40 UTC] ; stop_time=[Sat 2027-01-02 14:25:40 UTC] ; pid=13215 ; code=exited ; status=1 }"
              Requires: "sysinit.target system.slice"
              SubState: "failed"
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
            walBytes: 64004096
            freeBytes: 72545435648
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
          reason: "the write-ahead log in /var/lib/etcd/default/member/wal contains no complete entry"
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
          clock: "2027-01-02T14:25:45.454229650Z"
        units:
          etcd.service:
            properties:
              ExecStart: "{ path=/usr/bin/etcd ; argv[]=/usr/bin/etcd $DAEMON_ARGS ; ignore_errors=no ; start_time=[n/a] ; stop_time=[n/a] ; pid=0 ; code=(null) ; status=0/0 }"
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
            freeBytes: 72545435648
          live:
            memberId: "ae86def1ae26a62"
            clusterId: "f1ad70872e43a5e"
            leaderId: "775527c03338120a"
            revision: 1300000012
            members:
              "0":
                id: "ae86def1ae26a62"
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
          freeBytes: 72545419264
          freeInodes: 16169065
      peerProbes:
        https://192.0.2.12:2380: null
      wal:
        memberId: 8598822769980346890
        clusterId: 1088418691250666078
        since: "2027-01-02T14:25:46.927305187Z"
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
          freeBytes: 72545419264
          freeInodes: 16169065
      logs:
        etcd:
          lines:
          - "Starting etcd.service - etcd - highly-available key value store..."
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:25:40.862145Z\",\"caller\":\"embed/config.go:689\",\"msg\":\"Running http and grpc server on single port. This is not recommended for production.\"}"
          - "{\"level\":\"fatal\",\"ts\":\"2027-01-02T14:25:40.870098Z\",\"caller\":\"etcdmain/etcd.go:204\",\"msg\":\"discovery failed\",\"error\":\"walpb: crc mismatch\",\"stacktrace\":\"go.etcd.io/etcd/server/etcdmain.startEtcdOrProxyV2\\n\\tgo.etcd.io/etcd/server/etcdmain/etcd.go:204\\ngo.etcd.io/etcd/server/etcdmain.Main\\n\\tgo.etcd.io/etcd/server/etcdmain/main.go:40\\nmain.main\\n\\tgo.etcd.io/etcd/server/main.go:31\\nruntime.main\\n\\truntime/proc.go:283\"}"
          - "etcd.service: Main process exited, code=exited, status=1/FAILURE"
          - "etcd.service: Failed with result 'exit-code'."
          - "Failed to start etcd.service - etcd - highly-available key value store."
          staleCount: 0
      peerProbes:
        https://192.0.2.12:2380: null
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
          freeBytes: 72545419264
          freeInodes: 16169065
      peerProbes:
        https://192.0.2.12:2380: null
      wal:
        memberId: 785999008691808866
        clusterId: 1088418691250666078
        since: "2027-01-02T14:25:46.927305187Z"
  services:
    observations:
    - type: "RunningProcess"
      host: "etcd1"
      component: "etcd"
      id: "13837"
      age: "PT33S"
      restarts: 0
      skipsElection: false
    - type: "RunningProcess"
      host: "etcd3"
      component: "etcd"
      id: "14145"
      age: "PT13S"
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
          index: 71
        hash:
          revision: 1300000012
          compactRevision: 1300000011
          value: 1895687147
      etcd3:
        clusterId: "f1ad70872e43a5e"
        revision: 1300000012
        highestRevision: 1300000012
        log:
          index: 71
        hash:
          revision: 1300000012
          compactRevision: 1300000011
          value: 1895687147
      etcd2: null
