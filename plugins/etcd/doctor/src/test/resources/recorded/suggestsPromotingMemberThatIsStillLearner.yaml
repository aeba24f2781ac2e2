evidence:
  time: "2027-01-02T14:29:00.908121982Z"
  facts:
    hosts:
      etcd1:
        identity:
          clock: "2027-01-02T14:28:58.470992762Z"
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
            databaseBytes: 24576
            freeBytes: 72726945792
          live:
            memberId: "39bae57a686fcb6"
            clusterId: "fe016ca47ebb733c"
            leaderId: "39bae57a686fcb6"
            revision: 1000005
            members:
              "0":
                id: "39bae57a686fcb6"
                name: "etcd1"
                peerUrls:
                  "0": "https://192.0.2.11:2380"
              "1":
                id: "22dfef30d5e055f8"
                name: "etcd3"
                peerUrls:
                  "0": "https://192.0.2.13:2380"
                learner: true
              "2":
                id: "8064b94ba53c63b1"
                name: "etcd2"
                peerUrls:
                  "0": "https://192.0.2.12:2380"
            database:
              size: 24576
      etcd2:
        identity:
          clock: "2027-01-02T14:28:58.303227006Z"
        units:
          etcd.service:
            properties:
              ExecStart: "{ path=/usr/bin/etcd ; argv[]=/usr/bin/etcd $DAEMON_ARGS ; ignore_errors=no ; start_time=[Sat 2027-01-02 14:28:35 UTC] ; stop_time=[n/a] ; pid=21755 ; code=(null) ; status=0/0 }"
              Requires: "sysinit.target system.slice"
            dropInFolderExists: true
        member:
          source:
            environmentFiles:
              "0":
                text: "ETCD_NAME=etcd2\nETCD_DATA_DIR=/var/lib/etcd/default\nETCD_LISTEN_PEER_URLS=https://192.0.2.12:2380\nETCD_LISTEN_CLIENT_URLS=https://127.0.0.1:2379,https://192.0.2.12:2379\nETCD_INITIAL_ADVERTISE_PEER_URLS=https://192.0.2.12:2380\nETCD_ADVERTISE_CLIENT_URLS=https://192.0.2.12:2379\nETCD_INITIAL_CLUSTER=etcd1=https://192.0.2.11:2380,etcd2=https://192.0.2.12:2380,etcd3=https://192.0.2.13:2380\nETCD_INITIAL_CLUSTER_STATE=existing\nETCD_INITIAL_CLUSTER_TOKEN=etcd-722d840a\nETCD_CERT_FILE=/etc/etcd/pki/server.crt\nETCD_KEY_FILE=/etc/etcd/pki/server.key\nETCD_TRUSTED_CA_FILE=/etc/etcd/pki/ca.crt\nETCD_CLIENT_CERT_AUTH=true\nETCD_PEER_CERT_FILE=/etc/etcd/pki/peer.crt\nETCD_PEER_KEY_FILE=/etc/etcd/pki/peer.key\nETCD_PEER_TRUSTED_CA_FILE=/etc/etcd/pki/ca.crt\nETCD_PEER_CLIENT_CERT_AUTH=true\n"
          flags:
            initial-cluster-state: "existing"
          data:
            databaseBytes: 24576
            freeBytes: 72726945792
          live:
            memberId: "8064b94ba53c63b1"
            clusterId: "fe016ca47ebb733c"
            leaderId: "39bae57a686fcb6"
            revision: 1000005
            members:
              "0":
                id: "39bae57a686fcb6"
                name: "etcd1"
                peerUrls:
                  "0": "https://192.0.2.11:2380"
              "1":
                id: "22dfef30d5e055f8"
                name: "etcd3"
                peerUrls:
                  "0": "https://192.0.2.13:2380"
                learner: true
              "2":
                id: "8064b94ba53c63b1"
                name: "etcd2"
                peerUrls:
                  "0": "https://192.0.2.12:2380"
            database:
              size: 24576
              inUse: 16384
      etcd3:
        identity:
          clock: "2027-01-02T14:28:58.451045472Z"
        units:
          etcd.service:
            properties:
              ExecStart: "{ path=/usr/bin/etcd ; argv[]=/usr/bin/etcd $DAEMON_ARGS ; ignore_errors=no ; start_time=[Sat 2027-01-02 14:28:47 UTC] ; stop_time=[n/a] ; pid=22916 ; code=(null) ; status=0/0 }"
              Requires: "sysinit.target system.slice"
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
            freeBytes: 72726958080
          live:
            kind: "status.unreachable"
            reason: "the member is a learner and rejects most client requests"
            cause: "LEARNER"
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
            end: 680
            commitAll: "100000000000000008031084efb3af0a1a0608041000184b"
            metaBytes: 8192
          memberId: "22dfef30d5e055f8"
          clusterId: "fe016ca47ebb733c"
          term: 4
          index: 75
          committed: 74
          applied: 70
          snapshot: 70
          databaseBytes: 24576
          logBytes: 128004096
          damaged: false
          revision: 1000005
          content:
            clusterId: "fe016ca47ebb733c"
            revision: 1000005
            highestRevision: 1000005
            log:
              term: 4
              index: 75
            writes:
            - revision: 2
              keys: 1
              key: 7565261233415467354
              value: 25004
            - revision: 3
              keys: 1
              key: 869463699355285650
              value: 35438
            - revision: 1000004
              keys: 1
              key: -4638684169818262159
              value: 48449
            - revision: 1000005
              keys: 1
              key: 7241612955011790980
              value: 32175
          cluster:
            clusterId: "fe016ca47ebb733c"
            revision: 1000005
            highestRevision: 1000005
            log:
              term: 4
              index: 75
            writes:
            - revision: 2
              keys: 1
              key: 7565261233415467354
              value: 25004
            - revision: 3
              keys: 1
              key: 869463699355285650
              value: 35438
            - revision: 1000004
              keys: 1
              key: -4638684169818262159
              value: 48449
            - revision: 1000005
              keys: 1
              key: 7241612955011790980
              value: 32175
        - kind: "disk.copy"
          data:
            kind: "disk.recoverable"
            files:
              dataDirectory: "/var/lib/etcd/default.runbook-20270102-142812-67cf/old"
              walDirectory: "/var/lib/etcd/default.runbook-20270102-142812-67cf/old/member/wal"
              segment: "0000000000000000-0000000000000000.wal"
              end: 2960
              commitAll: "1900000000000087080310aced9de4021a0f080410eca8c9edf2c0f5f0e701181a00000000000000"
              metaBytes: 8192
            memberId: "e7e1d6072db2546c"
            clusterId: "b46863ab1cbd7a57"
            term: 4
            index: 26
            committed: 26
            applied: 26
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
                term: 4
                index: 26
              writes:
              - revision: 2
                keys: 1
                key: 7565261233415467354
                value: 25004
          modified: "2027-01-02T14:28:17.827298676Z"
          retained: true
  hosts:
    etcd1:
      configuration:
        settings:
          etcd:
            "16":
              value: "existing"
        modified:
          /etc/default/etcd: "2027-01-02T14:28:19Z"
      fileSystems:
        "0":
          freeBytes: 72726913024
          freeInodes: 16169613
      wal:
        memberId: 259993094983187638
        clusterId: -143714259342494916
        since: "2027-01-02T14:28:59.687296870Z"
    etcd2:
      configuration:
        settings:
          etcd:
            "16":
              value: "existing"
        modified:
          /etc/default/etcd: "2027-01-02T14:28:19Z"
      fileSystems:
        "0":
          freeBytes: 72726913024
          freeInodes: 16169613
      wal:
        memberId: -9195020804637826127
        clusterId: -143714259342494916
        since: "2027-01-02T14:28:59.687296870Z"
    etcd3:
      configuration:
        settings:
          etcd:
            "16":
              value: "existing"
        modified:
          /etc/default/etcd: "2027-01-02T14:28:46Z"
      fileSystems:
        "0":
          freeBytes: 72726913024
          freeInodes: 16169613
      logs:
        etcd:
          lines:
          - "Starting etcd.service - etcd - highly-available key value store..."
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:28:47.883886Z\",\"caller\":\"embed/config.go:689\",\"msg\":\"Running http and grpc server on single port. This is not recommended for production.\"}"
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:28:47.921415Z\",\"caller\":\"auth/store.go:1241\",\"msg\":\"simple token is not cryptographically signed\"}"
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:28:48.086750Z\",\"caller\":\"rafthttp/stream.go:286\",\"msg\":\"closed TCP streaming connection with remote peer\",\"stream-writer-type\":\"stream Message\",\"remote-peer-id\":\"8064b94ba53c63b1\"}"
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:28:48.087192Z\",\"caller\":\"rafthttp/peer_status.go:66\",\"msg\":\"peer became inactive (message send to peer failed)\",\"peer-id\":\"8064b94ba53c63b1\",\"error\":\"failed to read 8064b94ba53c63b1 on stream MsgApp v2 (context canceled)\"}"
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:28:48.087302Z\",\"caller\":\"rafthttp/stream.go:421\",\"msg\":\"lost TCP streaming connection with remote peer\",\"stream-reader-type\":\"stream Message\",\"local-member-id\":\"22dfef30d5e055f8\",\"remote-peer-id\":\"8064b94ba53c63b1\",\"error\":\"context canceled\"}"
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:28:54.997579Z\",\"caller\":\"etcdserver/server.go:2161\",\"msg\":\"failed to publish local member to cluster through raft\",\"local-member-id\":\"22dfef30d5e055f8\",\"local-member-attributes\":\"{Name:etcd3 ClientURLs:[https://192.0.2.13:2379]}\",\"request-path\":\"/0/members/22dfef30d5e055f8/attributes\",\"publish-timeout\":\"7s\",\"error\":\"etcdserver: request timed out, possibly due to connection lost\"}"
          - "Started etcd.service - etcd - highly-available key value store."
          staleCount: 0
      wal:
        memberId: 2512990110121743864
        clusterId: -143714259342494916
        since: "2027-01-02T14:28:59.687296870Z"
  services:
    observations:
      "0":
        id: "23807"
        age: "PT19S"
      "1":
        id: "21755"
        age: "PT24S"
      "2":
        id: "22916"
        age: "PT12S"
  members:
    members:
      etcd1:
        clusterId: "fe016ca47ebb733c"
        revision: 1000005
        highestRevision: 1000005
        log:
          index: 75
        hash:
          revision: 1000005
          compactRevision: 1000003
          value: 2907231525
      etcd2:
        clusterId: "fe016ca47ebb733c"
        revision: 1000005
        highestRevision: 1000005
        log:
          index: 75
        hash:
          revision: 1000005
          compactRevision: 1000003
          value: 2907231525
      etcd3: null
