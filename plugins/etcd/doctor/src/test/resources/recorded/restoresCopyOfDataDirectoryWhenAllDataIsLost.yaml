evidence:
  time: "2027-01-02T14:26:45.783034282Z"
  facts:
    hosts:
      etcd1:
        identity:
          clock: "2027-01-02T14:26:43.914773134Z"
        units:
          etcd.service:
            properties:
              ActiveState: "inactive"
              ExecStart: "{ path=/usr/bin/etcd ; argv[]=/usr/bin/etcd $DAEMON_ARGS ; ignore_errors=no ; start_time=[Sat 2027-01-02 14:26:18 UTC] ; stop_time=[Sat 2027-01-02 14:26:25 UTC] ; pid=17241 ; code=killed ; status=15/TERM }"
              Requires: "system.slice sysinit.target"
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
            freeBytes: 73563815936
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
      etcd2:
        identity:
          clock: "2027-01-02T14:26:43.918531197Z"
        units:
          etcd.service:
            properties:
              ActiveState: "inactive"
              ExecStart: "{ path=/usr/bin/etcd ; argv[]=/usr/bin/etcd $DAEMON_ARGS ; ignore_errors=no ; start_time=[Sat 2027-01-02 14:25:54 UTC] ; stop_time=[Sat 2027-01-02 14:26:24 UTC] ; pid=14252 ; code=killed ; status=15/TERM }"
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
            databaseBytes: 0
            walBytes: 0
            freeBytes: 73563852800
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
              dataDirectory: "/var/lib/etcd/default.bak"
              walDirectory: "/var/lib/etcd/default.bak/member/wal"
              segment: "0000000000000000-0000000000000000.wal"
              end: 8456
              commitAll: "190000000000008708031091e892fc0d1a0f080410e2d489d7f1bd9bf40a18a30100000000000000"
              metaBytes: 8192
            memberId: "d48f48753d3a1dfc"
            clusterId: "f1ad70872e43a5e"
            term: 4
            index: 163
            committed: 163
            applied: 163
            snapshot: 77
            databaseBytes: 32768
            logBytes: 64004096
            damaged: false
            revision: 1300000013
            content:
              clusterId: "f1ad70872e43a5e"
              revision: 1300000013
              highestRevision: 1300000013
              log:
                term: 4
                index: 163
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
              - revision: 200000008
                keys: 1
                key: 4489395149896627920
                value: 53216
              - revision: 1300000012
                keys: 1
                key: -4670719029474283276
                value: 27471
              - revision: 1300000013
                keys: 1
                key: -5345735916723159784
                value: 62314
          modified: "2027-01-02T14:26:23.279303619Z"
          retained: false
      etcd3:
        identity:
          clock: "2027-01-02T14:26:43.919611142Z"
        units:
          etcd.service:
            properties:
              ActiveState: "inactive"
              ExecStart: "{ path=/usr/bin/etcd ; argv[]=/usr/bin/etcd $DAEMON_ARGS ; ignore_errors=no ; start_time=[Sat 2027-01-02 14:25:33 UTC] ; stop_time=[Sat 2027-01-02 14:26:25 UTC] ; pid=14145 ; code=killed ; status=15/TERM }"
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
            databaseBytes: 0
            walBytes: 0
            freeBytes: 73563848704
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
          freeBytes: 73563545600
          freeInodes: 16169138
      logs:
        etcd:
          lines:
          - "Starting etcd.service - etcd - highly-available key value store..."
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:26:18.514516Z\",\"caller\":\"embed/config.go:689\",\"msg\":\"Running http and grpc server on single port. This is not recommended for production.\"}"
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:26:18.534973Z\",\"caller\":\"auth/store.go:1241\",\"msg\":\"simple token is not cryptographically signed\"}"
          - "Started etcd.service - etcd - highly-available key value store."
          - "Stopping etcd.service - etcd - highly-available key value store..."
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:26:24.425884Z\",\"caller\":\"embed/serve.go:213\",\"msg\":\"stopping secure grpc server due to error\",\"error\":\"accept tcp 127.0.0.1:2379: use of closed network connection\"}"
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:26:24.425931Z\",\"caller\":\"embed/serve.go:215\",\"msg\":\"stopped secure grpc server due to error\",\"error\":\"accept tcp 127.0.0.1:2379: use of closed network connection\"}"
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:26:24.438217Z\",\"caller\":\"rafthttp/peer_status.go:66\",\"msg\":\"peer became inactive (message send to peer failed)\",\"peer-id\":\"ae86def1ae26a62\",\"error\":\"failed to read ae86def1ae26a62 on stream MsgApp v2 (context canceled)\"}"
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:26:24.438305Z\",\"caller\":\"rafthttp/stream.go:421\",\"msg\":\"lost TCP streaming connection with remote peer\",\"stream-reader-type\":\"stream Message\",\"local-member-id\":\"7ebb4ae272ab101\",\"remote-peer-id\":\"ae86def1ae26a62\",\"error\":\"context canceled\"}"
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:26:24.440418Z\",\"caller\":\"rafthttp/stream.go:286\",\"msg\":\"closed TCP streaming connection with remote peer\",\"stream-writer-type\":\"stream Message\",\"remote-peer-id\":\"d48f48753d3a1dfc\"}"
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:26:24.452900Z\",\"caller\":\"rafthttp/http.go:413\",\"msg\":\"failed to find remote peer in cluster\",\"local-member-id\":\"7ebb4ae272ab101\",\"remote-peer-id-stream-handler\":\"7ebb4ae272ab101\",\"remote-peer-id-from\":\"ae86def1ae26a62\",\"cluster-id\":\"f1ad70872e43a5e\"}"
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:26:24.457988Z\",\"caller\":\"embed/config_logging.go:161\",\"msg\":\"rejected connection on peer endpoint\",\"remote-addr\":\"192.0.2.13:42122\",\"server-name\":\"\",\"ip-addresses\":[\"192.0.2.13\",\"127.0.0.1\"],\"dns-names\":[\"etcd3\",\"localhost\"],\"error\":\"set tcp 192.0.2.11:2380: use of closed network connection\"}"
          - "etcd.service: Deactivated successfully."
          - "Stopped etcd.service - etcd - highly-available key value store."
          staleCount: 0
      peerProbes:
        https://192.0.2.11:2380: null
        https://192.0.2.12:2380: null
        https://192.0.2.13:2380: null
      wal: null
    etcd2:
      configuration:
        settings:
          etcd:
            "16":
              value: "existing"
        modified:
          /etc/default/etcd: "2027-01-02T14:26:19Z"
      fileSystems:
        "0":
          freeBytes: 73563545600
          freeInodes: 16169138
      logs:
        etcd:
          lines:
          - "Starting etcd.service - etcd - highly-available key value store..."
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:25:54.634629Z\",\"caller\":\"embed/config.go:689\",\"msg\":\"Running http and grpc server on single port. This is not recommended for production.\"}"
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:25:54.674412Z\",\"caller\":\"auth/store.go:1241\",\"msg\":\"simple token is not cryptographically signed\"}"
          - "Started etcd.service - etcd - highly-available key value store."
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:26:18.741213Z\",\"caller\":\"rafthttp/stream.go:265\",\"msg\":\"closed TCP streaming connection with remote peer\",\"stream-writer-type\":\"stream MsgApp v2\",\"local-member-id\":\"d48f48753d3a1dfc\",\"remote-peer-id\":\"7ebb4ae272ab101\"}"
          - "Stopping etcd.service - etcd - highly-available key value store..."
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:26:23.257856Z\",\"caller\":\"embed/serve.go:213\",\"msg\":\"stopping secure grpc server due to error\",\"error\":\"accept tcp 127.0.0.1:2379: use of closed network connection\"}"
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:26:23.257971Z\",\"caller\":\"embed/serve.go:215\",\"msg\":\"stopped secure grpc server due to error\",\"error\":\"accept tcp 127.0.0.1:2379: use of closed network connection\"}"
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:26:23.269449Z\",\"caller\":\"rafthttp/stream.go:286\",\"msg\":\"closed TCP streaming connection with remote peer\",\"stream-writer-type\":\"stream Message\",\"remote-peer-id\":\"7ebb4ae272ab101\"}"
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:26:23.270043Z\",\"caller\":\"rafthttp/peer_status.go:66\",\"msg\":\"peer became inactive (message send to peer failed)\",\"peer-id\":\"7ebb4ae272ab101\",\"error\":\"failed to read 7ebb4ae272ab101 on stream MsgApp v2 (context canceled)\"}"
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:26:23.270560Z\",\"caller\":\"rafthttp/stream.go:421\",\"msg\":\"lost TCP streaming connection with remote peer\",\"stream-reader-type\":\"stream Message\",\"local-member-id\":\"d48f48753d3a1dfc\",\"remote-peer-id\":\"7ebb4ae272ab101\",\"error\":\"context canceled\"}"
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:26:23.285594Z\",\"caller\":\"rafthttp/http.go:413\",\"msg\":\"failed to find remote peer in cluster\",\"local-member-id\":\"d48f48753d3a1dfc\",\"remote-peer-id-stream-handler\":\"d48f48753d3a1dfc\",\"remote-peer-id-from\":\"7ebb4ae272ab101\",\"cluster-id\":\"f1ad70872e43a5e\"}"
          - "etcd.service: Deactivated successfully."
          - "Stopped etcd.service - etcd - highly-available key value store."
          staleCount: 0
      peerProbes:
        https://192.0.2.11:2380: null
        https://192.0.2.12:2380: null
        https://192.0.2.13:2380: null
      wal: null
    etcd3:
      configuration:
        settings:
          etcd:
            "16":
              value: "existing"
        modified:
          /etc/default/etcd: "2027-01-02T14:26:19Z"
      fileSystems:
        "0":
          freeBytes: 73563533312
          freeInodes: 16169137
      logs:
        etcd:
          lines:
          - "Starting etcd.service - etcd - highly-available key value store..."
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:25:33.347844Z\",\"caller\":\"embed/config.go:689\",\"msg\":\"Running http and grpc server on single port. This is not recommended for production.\"}"
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:25:33.437400Z\",\"caller\":\"auth/store.go:1241\",\"msg\":\"simple token is not cryptographically signed\"}"
          - "Started etcd.service - etcd - highly-available key value store."
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:25:45.470312Z\",\"caller\":\"rafthttp/stream.go:194\",\"msg\":\"lost TCP streaming connection with remote peer\",\"stream-writer-type\":\"stream Message\",\"local-member-id\":\"ae86def1ae26a62\",\"remote-peer-id\":\"dae2bad581296941\"}"
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:26:18.358710Z\",\"caller\":\"etcdserver/cluster_util.go:294\",\"msg\":\"failed to reach the peer URL\",\"address\":\"https://192.0.2.11:2380/version\",\"remote-member-id\":\"7ebb4ae272ab101\",\"error\":\"Get \\\"https://192.0.2.11:2380/version\\\": dial tcp 192.0.2.11:2380: connect: connection refused\"}"
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:26:18.358820Z\",\"caller\":\"etcdserver/cluster_util.go:158\",\"msg\":\"failed to get version\",\"remote-member-id\":\"7ebb4ae272ab101\",\"error\":\"Get \\\"https://192.0.2.11:2380/version\\\": dial tcp 192.0.2.11:2380: connect: connection refused\"}"
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:26:18.745067Z\",\"caller\":\"rafthttp/stream.go:265\",\"msg\":\"closed TCP streaming connection with remote peer\",\"stream-writer-type\":\"stream Message\",\"local-member-id\":\"ae86def1ae26a62\",\"remote-peer-id\":\"7ebb4ae272ab101\"}"
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:26:24.432766Z\",\"caller\":\"rafthttp/stream.go:421\",\"msg\":\"lost TCP streaming connection with remote peer\",\"stream-reader-type\":\"stream MsgApp v2\",\"local-member-id\":\"ae86def1ae26a62\",\"remote-peer-id\":\"7ebb4ae272ab101\",\"error\":\"EOF\"}"
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:26:24.453611Z\",\"caller\":\"rafthttp/peer_status.go:66\",\"msg\":\"peer became inactive (message send to peer failed)\",\"peer-id\":\"7ebb4ae272ab101\",\"error\":\"failed to dial 7ebb4ae272ab101 on stream Message (peer 7ebb4ae272ab101 failed to find local node ae86def1ae26a62)\"}"
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:26:24.838098Z\",\"caller\":\"rafthttp/stream.go:223\",\"msg\":\"lost TCP streaming connection with remote peer\",\"stream-writer-type\":\"stream Message\",\"local-member-id\":\"ae86def1ae26a62\",\"remote-peer-id\":\"7ebb4ae272ab101\"}"
          - "Stopping etcd.service - etcd - highly-available key value store..."
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:26:25.629982Z\",\"caller\":\"embed/serve.go:213\",\"msg\":\"stopping secure grpc server due to error\",\"error\":\"accept tcp 127.0.0.1:2379: use of closed network connection\"}"
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:26:25.630029Z\",\"caller\":\"embed/serve.go:215\",\"msg\":\"stopped secure grpc server due to error\",\"error\":\"accept tcp 127.0.0.1:2379: use of closed network connection\"}"
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:26:25.630491Z\",\"caller\":\"etcdserver/server.go:1582\",\"msg\":\"leadership transfer failed\",\"local-member-id\":\"ae86def1ae26a62\",\"error\":\"etcdserver: unhealthy cluster\"}"
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:26:25.633938Z\",\"caller\":\"rafthttp/stream.go:286\",\"msg\":\"closed TCP streaming connection with remote peer\",\"stream-writer-type\":\"stream MsgApp v2\",\"remote-peer-id\":\"d48f48753d3a1dfc\"}"
          - "etcd.service: Deactivated successfully."
          - "Stopped etcd.service - etcd - highly-available key value store."
          - "etcd.service: Consumed 1.587s CPU time."
          staleCount: 0
      peerProbes:
        https://192.0.2.11:2380: null
        https://192.0.2.12:2380: null
        https://192.0.2.13:2380: null
      wal: null
  services:
    observations:
    - type: "SkippedCheck"
      subject: "Kubernetes"
      reason: "no examined host has an API server"
  members:
    members:
      etcd1: null
      etcd2: null
      etcd3: null
earlier:
  time: "2027-01-02T14:26:38.592731787Z"
  facts:
    hosts:
      etcd1:
        identity:
          clock: "2027-01-02T14:26:36.671509321Z"
        member:
          data:
            freeBytes: 73565122560
      etcd2:
        identity:
          clock: "2027-01-02T14:26:36.722530485Z"
        member:
          data:
            freeBytes: 73565122560
      etcd3:
        identity:
          clock: "2027-01-02T14:26:36.755286839Z"
        member:
          data:
            freeBytes: 73565122560
  hosts:
    etcd1:
      fileSystems:
        "0":
          freeBytes: 73565052928
          freeInodes: 16169241
    etcd2:
      fileSystems:
        "0":
          freeBytes: 73565052928
          freeInodes: 16169241
    etcd3:
      fileSystems:
        "0":
          freeBytes: 73565052928
          freeInodes: 16169241
