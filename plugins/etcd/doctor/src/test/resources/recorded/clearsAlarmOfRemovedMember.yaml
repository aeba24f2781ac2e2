evidence:
  time: "2027-01-02T14:19:12.319961521Z"
  facts:
    hosts:
      etcd1:
        identity:
          clock: "2027-01-02T14:19:08.292255608Z"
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
                text: "ETCD_NAME=etcd1\nETCD_DATA_DIR=/var/lib/etcd/default\nETCD_LISTEN_PEER_URLS=https://192.0.2.11:2380\nETCD_LISTEN_CLIENT_URLS=https://127.0.0.1:2379,https://192.0.2.11:2379\nETCD_INITIAL_ADVERTISE_PEER_URLS=https://192.0.2.11:2380\nETCD_ADVERTISE_CLIENT_URLS=https://192.0.2.11:2379\nETCD_INITIAL_CLUSTER=etcd1=https://192.0.2.11:2380,etcd2=https://192.0.2.12:2380\nETCD_INITIAL_CLUSTER_STATE=existing\nETCD_INITIAL_CLUSTER_TOKEN=etcd-722d840a\nETCD_CERT_FILE=/etc/etcd/pki/server.crt\nETCD_KEY_FILE=/etc/etcd/pki/server.key\nETCD_TRUSTED_CA_FILE=/etc/etcd/pki/ca.crt\nETCD_CLIENT_CERT_AUTH=true\nETCD_PEER_CERT_FILE=/etc/etcd/pki/peer.crt\nETCD_PEER_KEY_FILE=/etc/etcd/pki/peer.key\nETCD_PEER_TRUSTED_CA_FILE=/etc/etcd/pki/ca.crt\nETCD_PEER_CLIENT_CERT_AUTH=true\n"
          flags:
            initial-cluster: "etcd1=https://192.0.2.11:2380,etcd2=https://192.0.2.12:2380"
            initial-cluster-state: "existing"
          data:
            databaseBytes: 24576
            freeBytes: 72961208320
          live:
            memberId: "f1a9f676a0c4179d"
            clusterId: "c7a9fbd0b9adb02d"
            leaderId: "b8b25b85443e6b5b"
            revision: 200000007
            members:
            - id: "b8b25b85443e6b5b"
              name: "etcd2"
              peerUrls:
              - "https://192.0.2.12:2380"
              learner: false
            - id: "f1a9f676a0c4179d"
              name: "etcd1"
              peerUrls:
              - "https://192.0.2.11:2380"
              learner: false
            database:
              size: 24576
      etcd2:
        identity:
          clock: "2027-01-02T14:19:08.276733383Z"
        units:
          etcd.service:
            properties:
              ExecStart: "{ path=/usr/bin/etcd ; argv[]=/usr/bin/etcd $DAEMON_ARGS ; ignore_errors=no ; start_time=[n/a] ; stop_time=[n/a] ; pid=0 ; code=(null) ; status=0/0 }"
            dropInFolderExists: true
        member:
          source:
            environmentFiles:
              "0":
                text: "ETCD_NAME=etcd2\nETCD_DATA_DIR=/var/lib/etcd/default\nETCD_LISTEN_PEER_URLS=https://192.0.2.12:2380\nETCD_LISTEN_CLIENT_URLS=https://127.0.0.1:2379,https://192.0.2.12:2379\nETCD_INITIAL_ADVERTISE_PEER_URLS=https://192.0.2.12:2380\nETCD_ADVERTISE_CLIENT_URLS=https://192.0.2.12:2379\nETCD_INITIAL_CLUSTER=etcd1=https://192.0.2.11:2380,etcd2=https://192.0.2.12:2380\nETCD_INITIAL_CLUSTER_STATE=existing\nETCD_INITIAL_CLUSTER_TOKEN=etcd-722d840a\nETCD_CERT_FILE=/etc/etcd/pki/server.crt\nETCD_KEY_FILE=/etc/etcd/pki/server.key\nETCD_TRUSTED_CA_FILE=/etc/etcd/pki/ca.crt\nETCD_CLIENT_CERT_AUTH=true\nETCD_PEER_CERT_FILE=/etc/etcd/pki/peer.crt\nETCD_PEER_KEY_FILE=/etc/etcd/pki/peer.key\nETCD_PEER_TRUSTED_CA_FILE=/etc/etcd/pki/ca.crt\nETCD_PEER_CLIENT_CERT_AUTH=true\n"
          flags:
            initial-cluster: "etcd1=https://192.0.2.11:2380,etcd2=https://192.0.2.12:2380"
            initial-cluster-state: "existing"
          data:
            databaseBytes: 24576
            freeBytes: 72961204224
          live:
            memberId: "b8b25b85443e6b5b"
            clusterId: "c7a9fbd0b9adb02d"
            leaderId: "b8b25b85443e6b5b"
            revision: 200000007
            members:
            - id: "b8b25b85443e6b5b"
              name: "etcd2"
              peerUrls:
              - "https://192.0.2.12:2380"
              learner: false
            - id: "f1a9f676a0c4179d"
              name: "etcd1"
              peerUrls:
              - "https://192.0.2.11:2380"
              learner: false
            database:
              size: 24576
              inUse: 16384
      etcd3:
        identity:
          clock: "2027-01-02T14:19:08.283844949Z"
        units:
          etcd.service:
            properties:
              ActiveState: "inactive"
              DropInPaths: "/etc/systemd/system/etcd.service.d/90-runbook-hold.conf"
              ExecStart: "{ path=/usr/bin/etcd ; argv[]=/usr/bin/etcd $DAEMON_ARGS ; ignore_errors=no ; start_time=[Sat 2027-01-02 14:18:07 UTC] ; stop_time=[Sat 2027-01-02 14:18:27 UTC] ; pid=3709 ; code=killed ; status=15/TERM }"
              Requires: "sysinit.target system.slice"
              SubState: "dead"
            dropInFolderExists: true
        member:
          source:
            environmentFiles:
              "0":
                text: "ETCD_NAME=etcd3\nETCD_DATA_DIR=/var/lib/etcd/default\nETCD_LISTEN_PEER_URLS=https://192.0.2.13:2380\nETCD_LISTEN_CLIENT_URLS=https://127.0.0.1:2379,https://192.0.2.13:2379\nETCD_INITIAL_ADVERTISE_PEER_URLS=https://192.0.2.13:2380\nETCD_ADVERTISE_CLIENT_URLS=https://192.0.2.13:2379\nETCD_INITIAL_CLUSTER=etcd1=https://192.0.2.11:2380,etcd2=https://192.0.2.12:2380,etcd3=https://192.0.2.13:2380\nETCD_INITIAL_CLUSTER_STATE=existing\nETCD_INITIAL_CLUSTER_TOKEN=etcd-722d840a\nETCD_CERT_FILE=/etc/etcd/pki/server.crt\nETCD_KEY_FILE=/etc/etcd/pki/server.key\nETCD_TRUSTED_CA_FILE=/etc/etcd/pki/ca.crt\nETCD_CLIENT_CERT_AUTH=true\nETCD_PEER_CERT_FILE=/etc/etcd/pki/peer.crt\nETCD_PEER_KEY_FILE=/etc/etcd/pki/peer.key\nETCD_PEER_TRUSTED_CA_FILE=/etc/etcd/pki/ca.crt\nETCD_PEER_CLIENT_CERT_AUTH=true\n"
          flags:
            initial-cluster-state: "existing"
          data:
            databaseBytes: 24576
            walBytes: 64004096
            freeBytes: 72961220608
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
          cluster:
            clusterId: "c7a9fbd0b9adb02d"
            revision: 200000007
            highestRevision: 200000007
            log:
              term: 2
              index: 59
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
            "15":
              value: "etcd1=https://192.0.2.11:2380,etcd2=https://192.0.2.12:2380"
            "16":
              value: "existing"
        modified:
          /etc/default/etcd: "2027-01-02T14:18:27Z"
      fileSystems:
        "0":
          freeBytes: 72962539520
          freeInodes: 16170028
      peerProbes:
        https://192.0.2.13:2380: null
      wal:
        memberId: -1033023650141038691
        clusterId: -4059436715210854355
        since: "2027-01-02T14:19:09.891322320Z"
    etcd2:
      configuration:
        settings:
          etcd:
            "15":
              value: "etcd1=https://192.0.2.11:2380,etcd2=https://192.0.2.12:2380"
            "16":
              value: "existing"
        modified:
          /etc/default/etcd: "2027-01-02T14:18:27Z"
      fileSystems:
        "0":
          freeBytes: 72962539520
          freeInodes: 16170028
      peerProbes:
        https://192.0.2.13:2380: null
      wal:
        memberId: -5137943596942595237
        clusterId: -4059436715210854355
        since: "2027-01-02T14:19:09.891322320Z"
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
          freeBytes: 72962539520
          freeInodes: 16170028
      logs:
        etcd:
          lines:
          - "Starting etcd.service - etcd - highly-available key value store..."
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:18:07.329624Z\",\"caller\":\"embed/config.go:689\",\"msg\":\"Running http and grpc server on single port. This is not recommended for production.\"}"
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:18:07.363929Z\",\"caller\":\"auth/store.go:1241\",\"msg\":\"simple token is not cryptographically signed\"}"
          - "Started etcd.service - etcd - highly-available key value store."
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:18:18.653000Z\",\"caller\":\"etcdserver/apply.go:752\",\"msg\":\"alarm raised\",\"alarm\":\"NOSPACE\",\"from\":\"e5c41f8d7bbe24ed\"}"
          - "Stopping etcd.service - etcd - highly-available key value store..."
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:18:26.295747Z\",\"caller\":\"embed/serve.go:213\",\"msg\":\"stopping secure grpc server due to error\",\"error\":\"accept tcp 127.0.0.1:2379: use of closed network connection\"}"
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:18:26.295922Z\",\"caller\":\"embed/serve.go:215\",\"msg\":\"stopped secure grpc server due to error\",\"error\":\"accept tcp 127.0.0.1:2379: use of closed network connection\"}"
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:18:26.303856Z\",\"caller\":\"rafthttp/stream.go:286\",\"msg\":\"closed TCP streaming connection with remote peer\",\"stream-writer-type\":\"stream Message\",\"remote-peer-id\":\"f1a9f676a0c4179d\"}"
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:18:26.304162Z\",\"caller\":\"rafthttp/peer_status.go:66\",\"msg\":\"peer became inactive (message send to peer failed)\",\"peer-id\":\"f1a9f676a0c4179d\",\"error\":\"failed to read f1a9f676a0c4179d on stream MsgApp v2 (context canceled)\"}"
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:18:26.304258Z\",\"caller\":\"rafthttp/stream.go:421\",\"msg\":\"lost TCP streaming connection with remote peer\",\"stream-reader-type\":\"stream Message\",\"local-member-id\":\"e5c41f8d7bbe24ed\",\"remote-peer-id\":\"f1a9f676a0c4179d\",\"error\":\"context canceled\"}"
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:18:26.309494Z\",\"caller\":\"embed/config_logging.go:170\",\"msg\":\"rejected connection on peer endpoint\",\"remote-addr\":\"192.0.2.12:37700\",\"server-name\":\"\",\"error\":\"set tcp 192.0.2.13:2380: use of closed network connection\"}"
          - "etcd.service: Deactivated successfully."
          - "Stopped etcd.service - etcd - highly-available key value store."
          staleCount: 0
      peerProbes:
        https://192.0.2.13:2380: null
      wal:
        memberId: -1890351251061857043
        clusterId: -4059436715210854355
        since: "2027-01-02T14:18:26.303324200Z"
  services:
    observations:
    - type: "RunningProcess"
      host: "etcd1"
      component: "etcd"
      id: "4109"
      age: "PT1M3S"
      restarts: 0
      skipsElection: false
    - type: "RunningProcess"
      host: "etcd2"
      component: "etcd"
      id: "3991"
      age: "PT1M3S"
      restarts: 0
      skipsElection: false
    - type: "SkippedCheck"
      subject: "Kubernetes"
      reason: "no examined host has an API server"
  members:
    members:
      etcd1:
        clusterId: "c7a9fbd0b9adb02d"
        revision: 200000007
        highestRevision: 200000007
        log:
          index: 59
        hash:
          revision: 200000007
          compactRevision: 200000005
          value: 2469846757
      etcd2:
        clusterId: "c7a9fbd0b9adb02d"
        revision: 200000007
        highestRevision: 200000007
        log:
          index: 59
        hash:
          revision: 200000007
          compactRevision: 200000005
          value: 2469846757
      etcd3: null
earlier:
  time: "2027-01-02T14:19:02.185130810Z"
  facts:
    hosts:
      etcd1:
        identity:
          clock: "2027-01-02T14:18:58.997249158Z"
        member:
          data:
            freeBytes: 72965201920
      etcd2:
        identity:
          clock: "2027-01-02T14:18:58.929261486Z"
        member:
          data:
            freeBytes: 72965197824
      etcd3:
        identity:
          clock: "2027-01-02T14:18:59.050143951Z"
        member:
          data:
            freeBytes: 72965181440
        surviving:
          "0":
            cluster:
              log:
                index: 57
  hosts:
    etcd1:
      fileSystems:
        "0":
          freeBytes: 72964980736
          freeInodes: 16170035
      wal:
        since: "2027-01-02T14:19:00.391322729Z"
    etcd2:
      fileSystems:
        "0":
          freeBytes: 72964972544
          freeInodes: 16170034
      wal:
        since: "2027-01-02T14:19:00.391322729Z"
    etcd3:
      fileSystems:
        "0":
          freeBytes: 72964980736
          freeInodes: 16170035
  services:
    observations:
      "0":
        age: "PT53S"
      "1":
        age: "PT53S"
  members:
    members:
      etcd1:
        log:
          index: 57
      etcd2:
        log:
          index: 57
