evidence:
  time: "2027-01-02T14:29:10.744621375Z"
  facts:
    hosts:
      etcd1:
        identity:
          clock: "2027-01-02T14:29:08.786509327Z"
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
            freeBytes: 72726327296
          live:
            memberId: "39bae57a686fcb6"
            clusterId: "fe016ca47ebb733c"
            leaderId: "39bae57a686fcb6"
            revision: 1000006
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
              "2":
                id: "8064b94ba53c63b1"
                name: "etcd2"
                peerUrls:
                  "0": "https://192.0.2.12:2380"
            database:
              size: 24576
      etcd2:
        identity:
          clock: "2027-01-02T14:29:08.766053967Z"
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
            freeBytes: 72726315008
          live:
            memberId: "8064b94ba53c63b1"
            clusterId: "fe016ca47ebb733c"
            leaderId: "39bae57a686fcb6"
            revision: 1000006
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
              "2":
                id: "8064b94ba53c63b1"
                name: "etcd2"
                peerUrls:
                  "0": "https://192.0.2.12:2380"
            database:
              size: 24576
      etcd3:
        identity:
          clock: "2027-01-02T14:29:08.794794457Z"
        units:
          etcd.service:
            properties:
              ActiveState: "inactive"
              ExecStart: "{ path=/usr/bin/etcd ; argv[]=/usr/bin/etcd $DAEMON_ARGS ; ignore_errors=no ; start_time=[Sat 2027-01-02 14:28:47 UTC] ; stop_time=[Sat 2027-01-02 14:29:05 UTC] ; pid=22916 ; code=killed ; status=15/TERM }"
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
            present: false
            attributes:
              uid: 0
              gid: 0
            databaseBytes: 0
            walBytes: 0
            freeBytes: 72726327296
            memberPresent: false
            missingMount:
              mountPoint: "/var/lib/etcd"
              source: "/etc/fstab"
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
          freeBytes: 72726315008
          freeInodes: 16169561
      peerProbes:
        https://192.0.2.13:2380: null
      wal:
        memberId: 259993094983187638
        clusterId: -143714259342494916
        since: "2027-01-02T14:29:09.975296426Z"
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
          freeBytes: 72726315008
          freeInodes: 16169561
      peerProbes:
        https://192.0.2.13:2380: null
      wal:
        memberId: -9195020804637826127
        clusterId: -143714259342494916
        since: "2027-01-02T14:29:09.979296426Z"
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
          freeBytes: 72726315008
          freeInodes: 16169561
      logs:
        etcd:
          lines:
          - "Starting etcd.service - etcd - highly-available key value store..."
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:28:47.883886Z\",\"caller\":\"embed/config.go:689\",\"msg\":\"Running http and grpc server on single port. This is not recommended for production.\"}"
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:28:47.921415Z\",\"caller\":\"auth/store.go:1241\",\"msg\":\"simple token is not cryptographically signed\"}"
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:28:54.997579Z\",\"caller\":\"etcdserver/server.go:2161\",\"msg\":\"failed to publish local member to cluster through raft\",\"local-member-id\":\"22dfef30d5e055f8\",\"local-member-attributes\":\"{Name:etcd3 ClientURLs:[https://192.0.2.13:2379]}\",\"request-path\":\"/0/members/22dfef30d5e055f8/attributes\",\"publish-timeout\":\"7s\",\"error\":\"etcdserver: request timed out, possibly due to connection lost\"}"
          - "Started etcd.service - etcd - highly-available key value store."
          - "Stopping etcd.service - etcd - highly-available key value store..."
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:29:04.772989Z\",\"caller\":\"embed/serve.go:213\",\"msg\":\"stopping secure grpc server due to error\",\"error\":\"accept tcp 127.0.0.1:2379: use of closed network connection\"}"
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:29:04.773265Z\",\"caller\":\"embed/serve.go:215\",\"msg\":\"stopped secure grpc server due to error\",\"error\":\"accept tcp 127.0.0.1:2379: use of closed network connection\"}"
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:29:04.791632Z\",\"caller\":\"rafthttp/stream.go:286\",\"msg\":\"closed TCP streaming connection with remote peer\",\"stream-writer-type\":\"stream Message\",\"remote-peer-id\":\"8064b94ba53c63b1\"}"
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:29:04.798077Z\",\"caller\":\"rafthttp/peer_status.go:66\",\"msg\":\"peer became inactive (message send to peer failed)\",\"peer-id\":\"8064b94ba53c63b1\",\"error\":\"failed to read 8064b94ba53c63b1 on stream MsgApp v2 (context canceled)\"}"
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:29:04.798177Z\",\"caller\":\"rafthttp/stream.go:421\",\"msg\":\"lost TCP streaming connection with remote peer\",\"stream-reader-type\":\"stream Message\",\"local-member-id\":\"22dfef30d5e055f8\",\"remote-peer-id\":\"8064b94ba53c63b1\",\"error\":\"context canceled\"}"
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:29:04.814926Z\",\"caller\":\"rafthttp/http.go:413\",\"msg\":\"failed to find remote peer in cluster\",\"local-member-id\":\"22dfef30d5e055f8\",\"remote-peer-id-stream-handler\":\"22dfef30d5e055f8\",\"remote-peer-id-from\":\"8064b94ba53c63b1\",\"cluster-id\":\"fe016ca47ebb733c\"}"
          - "etcd.service: Deactivated successfully."
          - "Stopped etcd.service - etcd - highly-available key value store."
          staleCount: 0
      peerProbes:
        https://192.0.2.13:2380: null
      wal: null
  services:
    observations:
    - type: "RunningProcess"
      host: "etcd1"
      component: "etcd"
      id: "23807"
      age: "PT29S"
      restarts: 0
      skipsElection: false
    - type: "RunningProcess"
      host: "etcd2"
      component: "etcd"
      id: "21755"
      age: "PT34S"
      restarts: 0
      skipsElection: false
    - type: "SkippedCheck"
      subject: "Kubernetes"
      reason: "no examined host has an API server"
  members:
    members:
      etcd1:
        clusterId: "fe016ca47ebb733c"
        revision: 1000006
        highestRevision: 1000006
        log:
          index: 87
        hash:
          revision: 1000006
          compactRevision: 1000003
          value: 31114119
      etcd2:
        clusterId: "fe016ca47ebb733c"
        revision: 1000006
        highestRevision: 1000006
        log:
          index: 87
        hash:
          revision: 1000006
          compactRevision: 1000003
          value: 31114119
      etcd3: null
