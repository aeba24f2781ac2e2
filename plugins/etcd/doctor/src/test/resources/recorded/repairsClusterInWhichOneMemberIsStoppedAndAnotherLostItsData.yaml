evidence:
  time: "2027-01-02T14:28:33.869326316Z"
  facts:
    hosts:
      etcd1:
        identity:
          clock: "2027-01-02T14:28:31.312395595Z"
        units:
          etcd.service:
            properties:
              ActiveState: "inactive"
              ExecStart: "{ path=/usr/bin/etcd ; argv[]=/usr/bin/etcd $DAEMON_ARGS ; ignore_errors=no ; start_time=[Sat 2027-01-02 14:28:19 UTC] ; stop_time=[Sat 2027-01-02 14:28:25 UTC] ; pid=22604 ; code=killed ; status=9/KILL }"
              SubState: "dead"
            dropInFolderExists: true
        member:
          source:
            environmentFiles:
              "0":
                text: "ETCD_NAME=etcd1\nETCD_DATA_DIR=/var/lib/etcd/default\nETCD_LISTEN_PEER_URLS=https://192.0.2.11:2380\nETCD_LISTEN_CLIENT_URLS=https://127.0.0.1:2379,https://192.0.2.11:2379\nETCD_INITIAL_ADVERTISE_PEER_URLS=https://192.0.2.11:2380\nETCD_ADVERTISE_CLIENT_URLS=https://192.0.2.11:2379\nETCD_INITIAL_CLUSTER=etcd1=https://192.0.2.11:2380,etcd2=https://192.0.2.12:2380,etcd3=https://192.0.2.13:2380\nETCD_INITIAL_CLUSTER_STATE=existing\nETCD_INITIAL_CLUSTER_TOKEN=etcd-722d840a\nETCD_CERT_FILE=/etc/etcd/pki/server.crt\nETCD_KEY_FILE=/etc/etcd/pki/server.key\nETCD_TRUSTED_CA_FILE=/etc/etcd/pki/ca.crt\nETCD_CLIENT_CERT_AUTH=true\nETCD_PEER_CERT_FILE=/etc/etcd/pki/peer.crt\nETCD_PEER_KEY_FILE=/etc/etcd/pki/peer.key\nETCD_PEER_TRUSTED_CA_FILE=/etc/etcd/pki/ca.crt\nETCD_PEER_CLIENT_CERT_AUTH=true\n"
          flags:
            initial-cluster-state: "existing"
          data:
            databaseBytes: 0
            walBytes: 0
            freeBytes: 73248133120
            memberPresent: false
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
        - kind: "disk.copy"
          data:
            kind: "disk.recoverable"
            files:
              dataDirectory: "/var/lib/etcd/default.runbook-20270102-142812-67cf/old"
              walDirectory: "/var/lib/etcd/default.runbook-20270102-142812-67cf/old/member/wal"
              segment: "0000000000000000-0000000000000000.wal"
              end: 1424
              commitAll: "1800000000000000080310d5bff3f1051a0e080210e8fdf2cfae96c9f06a180d"
              metaBytes: 8192
            memberId: "6ae124b2e9fcbee8"
            clusterId: "943f7b3c150efa42"
            term: 2
            index: 13
            committed: 13
            applied: 13
            snapshot: 1
            databaseBytes: 24576
            logBytes: 64004096
            damaged: false
            revision: 3
            content:
              clusterId: "943f7b3c150efa42"
              revision: 3
              highestRevision: 3
              log:
                term: 2
                index: 13
              writes:
              - revision: 2
                keys: 1
                key: 7565261233415467354
                value: 25004
              - revision: 3
                keys: 1
                key: 869463699355285650
                value: 35438
          modified: "2027-01-02T14:28:18.003298668Z"
          retained: true
      etcd2:
        identity:
          clock: "2027-01-02T14:28:31.315319051Z"
        units:
          etcd.service:
            properties:
              ActiveState: "inactive"
              ExecStart: "{ path=/usr/bin/etcd ; argv[]=/usr/bin/etcd $DAEMON_ARGS ; ignore_errors=no ; start_time=[Sat 2027-01-02 14:28:19 UTC] ; stop_time=[Sat 2027-01-02 14:28:26 UTC] ; pid=20967 ; code=killed ; status=15/TERM }"
              Requires: "sysinit.target system.slice"
              SubState: "dead"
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
            walBytes: 64004096
            freeBytes: 73248133120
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
            end: 3296
            commitAll: "1900000000000087080310f7d0dee70a1a0f080210b5a6e693a59eb9f4a001181b00000000000000"
            metaBytes: 8192
          memberId: "8064b94ba53c63b1"
          clusterId: "fe016ca47ebb733c"
          term: 2
          index: 27
          committed: 27
          applied: 27
          snapshot: 3
          databaseBytes: 24576
          logBytes: 64004096
          damaged: false
          revision: 1000004
          content:
            clusterId: "fe016ca47ebb733c"
            revision: 1000004
            highestRevision: 1000004
            log:
              term: 2
              index: 27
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
        - kind: "disk.copy"
          data:
            kind: "disk.recoverable"
            files:
              dataDirectory: "/var/lib/etcd/default.runbook-20270102-142812-67cf/old"
              walDirectory: "/var/lib/etcd/default.runbook-20270102-142812-67cf/old/member/wal"
              segment: "0000000000000000-0000000000000000.wal"
              end: 2944
              commitAll: "19000000000000870803108dc8cc890a1a0f080410eca8c9edf2c0f5f0e701181a00000000000000"
              metaBytes: 8192
            memberId: "28c3611cebe6260a"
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
          modified: "2027-01-02T14:28:17.631298684Z"
          retained: true
      etcd3:
        identity:
          clock: "2027-01-02T14:28:31.366253062Z"
        units:
          etcd.service:
            properties:
              ExecStart: "{ path=/usr/bin/etcd ; argv[]=/usr/bin/etcd $DAEMON_ARGS ; ignore_errors=no ; start_time=[n/a] ; stop_time=[n/a] ; pid=0 ; code=(null) ; status=0/0 }"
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
            freeBytes: 73248133120
          live:
            memberId: "30acd2b4841c9795"
            clusterId: "fe016ca47ebb733c"
            revision: 1000004
            members:
              "0":
                id: "30acd2b4841c9795"
                name: "etcd3"
                peerUrls:
                  "0": "https://192.0.2.13:2380"
              "1":
                id: "8064b94ba53c63b1"
                name: "etcd2"
                peerUrls:
                  "0": "https://192.0.2.12:2380"
              "2":
                id: "a0e8e4f252799335"
                name: "etcd1"
                peerUrls:
                  "0": "https://192.0.2.11:2380"
            database:
              size: 24576
            leaderId: null
        surviving:
        - kind: "disk.recoverable"
          files:
            dataDirectory: "/var/lib/etcd/default"
            walDirectory: "/var/lib/etcd/default/member/wal"
            segment: "0000000000000000-0000000000000000.wal"
            end: 3088
            commitAll: "1800000000000000080310d9eaf1f1021a0e08021095aff2a0c8d6b4d630181b"
            metaBytes: 8192
          memberId: "30acd2b4841c9795"
          clusterId: "fe016ca47ebb733c"
          term: 2
          index: 27
          committed: 26
          applied: 27
          snapshot: 3
          databaseBytes: 24576
          logBytes: 128004096
          damaged: false
          revision: 1000004
          content:
            clusterId: "fe016ca47ebb733c"
            revision: 1000004
            highestRevision: 1000004
            log:
              term: 2
              index: 27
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
          freeBytes: 73248096256
          freeInodes: 16169864
      logs:
        etcd:
          lines:
          - "Starting etcd.service - etcd - highly-available key value store..."
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:28:19.760073Z\",\"caller\":\"embed/config.go:689\",\"msg\":\"Running http and grpc server on single port. This is not recommended for production.\"}"
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:28:19.774920Z\",\"caller\":\"auth/store.go:1241\",\"msg\":\"simple token is not cryptographically signed\"}"
          - "Started etcd.service - etcd - highly-available key value store."
          - "etcd.service: Sent signal SIGKILL to main process 22604 (etcd) on client request."
          - "etcd.service: Killed unit cgroup with SIGKILL on client request."
          - "etcd.service: Main process exited, code=killed, status=9/KILL"
          - "etcd.service: Failed with result 'signal'."
          - "Stopped etcd.service - etcd - highly-available key value store."
          staleCount: 0
      peerProbes:
        https://192.0.2.11:2380: null
        https://192.0.2.12:2380: null
      wal: null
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
          freeBytes: 73248096256
          freeInodes: 16169864
      logs:
        etcd:
          lines:
          - "Starting etcd.service - etcd - highly-available key value store..."
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:28:19.758863Z\",\"caller\":\"embed/config.go:689\",\"msg\":\"Running http and grpc server on single port. This is not recommended for production.\"}"
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:28:19.801897Z\",\"caller\":\"auth/store.go:1241\",\"msg\":\"simple token is not cryptographically signed\"}"
          - "Started etcd.service - etcd - highly-available key value store."
          - "Stopping etcd.service - etcd - highly-available key value store..."
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:28:25.814840Z\",\"caller\":\"embed/serve.go:213\",\"msg\":\"stopping secure grpc server due to error\",\"error\":\"accept tcp 192.0.2.12:2379: use of closed network connection\"}"
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:28:25.814861Z\",\"caller\":\"embed/serve.go:215\",\"msg\":\"stopped secure grpc server due to error\",\"error\":\"accept tcp 192.0.2.12:2379: use of closed network connection\"}"
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:28:25.830077Z\",\"caller\":\"rafthttp/peer_status.go:66\",\"msg\":\"peer became inactive (message send to peer failed)\",\"peer-id\":\"30acd2b4841c9795\",\"error\":\"failed to read 30acd2b4841c9795 on stream MsgApp v2 (context canceled)\"}"
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:28:25.830189Z\",\"caller\":\"rafthttp/stream.go:421\",\"msg\":\"lost TCP streaming connection with remote peer\",\"stream-reader-type\":\"stream Message\",\"local-member-id\":\"8064b94ba53c63b1\",\"remote-peer-id\":\"30acd2b4841c9795\",\"error\":\"context canceled\"}"
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:28:25.832398Z\",\"caller\":\"rafthttp/stream.go:286\",\"msg\":\"closed TCP streaming connection with remote peer\",\"stream-writer-type\":\"stream Message\",\"remote-peer-id\":\"a0e8e4f252799335\"}"
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:28:25.835801Z\",\"caller\":\"rafthttp/http.go:413\",\"msg\":\"failed to find remote peer in cluster\",\"local-member-id\":\"8064b94ba53c63b1\",\"remote-peer-id-stream-handler\":\"8064b94ba53c63b1\",\"remote-peer-id-from\":\"30acd2b4841c9795\",\"cluster-id\":\"fe016ca47ebb733c\"}"
          - "etcd.service: Deactivated successfully."
          - "Stopped etcd.service - etcd - highly-available key value store."
          staleCount: 0
      peerProbes:
        https://192.0.2.11:2380: null
        https://192.0.2.12:2380: null
      wal:
        memberId: -9195020804637826127
        clusterId: -143714259342494916
        since: "2027-01-02T14:28:25.831298331Z"
    etcd3:
      configuration:
        settings:
          etcd:
            "16":
              value: "existing"
        modified:
          /etc/default/etcd: "2027-01-02T14:28:19Z"
      fileSystems:
        "0":
          freeBytes: 73248096256
          freeInodes: 16169864
      logs:
        etcd:
          lines:
          - "Starting etcd.service - etcd - highly-available key value store..."
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:28:19.704579Z\",\"caller\":\"embed/config.go:689\",\"msg\":\"Running http and grpc server on single port. This is not recommended for production.\"}"
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:28:19.728144Z\",\"caller\":\"auth/store.go:1241\",\"msg\":\"simple token is not cryptographically signed\"}"
          - "Started etcd.service - etcd - highly-available key value store."
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:28:25.826666Z\",\"caller\":\"rafthttp/stream.go:421\",\"msg\":\"lost TCP streaming connection with remote peer\",\"stream-reader-type\":\"stream Message\",\"local-member-id\":\"30acd2b4841c9795\",\"remote-peer-id\":\"8064b94ba53c63b1\",\"error\":\"EOF\"}"
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:28:25.835298Z\",\"caller\":\"rafthttp/peer_status.go:66\",\"msg\":\"peer became inactive (message send to peer failed)\",\"peer-id\":\"8064b94ba53c63b1\",\"error\":\"failed to dial 8064b94ba53c63b1 on stream MsgApp v2 (peer 8064b94ba53c63b1 failed to find local node 30acd2b4841c9795)\"}"
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:28:31.487208Z\",\"caller\":\"rafthttp/stream.go:194\",\"msg\":\"lost TCP streaming connection with remote peer\",\"stream-writer-type\":\"stream MsgApp v2\",\"local-member-id\":\"30acd2b4841c9795\",\"remote-peer-id\":\"a0e8e4f252799335\"}"
          staleCount: 0
      peerProbes:
        https://192.0.2.11:2380: null
        https://192.0.2.12:2380: null
      wal:
        memberId: 3507409882567186325
        clusterId: -143714259342494916
        since: "2027-01-02T14:28:25.703298336Z"
  services:
    observations:
    - type: "RunningProcess"
      host: "etcd3"
      component: "etcd"
      id: "21591"
      age: "PT13S"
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
