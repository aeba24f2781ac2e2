evidence:
  time: "2027-01-02T14:27:13.092422829Z"
  facts:
    hosts:
      etcd1:
        identity:
          clock: "2027-01-02T14:27:11.282848246Z"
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
            freeBytes: 73369128960
          live:
            memberId: "9100da23e1c623fc"
            clusterId: "64308205001f5830"
            leaderId: "9100da23e1c623fc"
            revision: 2300000014
            members:
              "0":
                id: "39fa041c86473ce9"
                name: "etcd3"
                peerUrls:
                  "0": "https://192.0.2.13:2380"
              "1":
                id: "9100da23e1c623fc"
              "2":
                id: "980228a56464bfbc"
                name: "etcd2"
                peerUrls:
                  "0": "https://192.0.2.12:2380"
            database:
              size: 32768
              inUse: 24576
      etcd2:
        identity:
          clock: "2027-01-02T14:27:11.139261838Z"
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
                text: "ETCD_NAME=etcd2\nETCD_DATA_DIR=/var/lib/etcd/default\nETCD_LISTEN_PEER_URLS=https://192.0.2.12:2380\nETCD_LISTEN_CLIENT_URLS=https://127.0.0.1:2379,https://192.0.2.12:2379\nETCD_INITIAL_ADVERTISE_PEER_URLS=https://192.0.2.12:2380\nETCD_ADVERTISE_CLIENT_URLS=https://192.0.2.12:2379\nETCD_INITIAL_CLUSTER=etcd1=https://192.0.2.11:2380,etcd2=https://192.0.2.12:2380,etcd3=https://192.0.2.13:2380\nETCD_INITIAL_CLUSTER_STATE=existing\nETCD_INITIAL_CLUSTER_TOKEN=etcd-722d840a\nETCD_CERT_FILE=/etc/etcd/pki/server.crt\nETCD_KEY_FILE=/etc/etcd/pki/server.key\nETCD_TRUSTED_CA_FILE=/etc/etcd/pki/ca.crt\nETCD_CLIENT_CERT_AUTH=true\nETCD_PEER_CERT_FILE=/etc/etcd/pki/peer.crt\nETCD_PEER_KEY_FILE=/etc/etcd/pki/peer.key\nETCD_PEER_TRUSTED_CA_FILE=/etc/etcd/pki/ca.crt\nETCD_PEER_CLIENT_CERT_AUTH=true\n"
          flags:
            initial-cluster-state: "existing"
          data:
            databaseBytes: 32768
            freeBytes: 73369128960
          live:
            memberId: "980228a56464bfbc"
            clusterId: "64308205001f5830"
            leaderId: "9100da23e1c623fc"
            revision: 2300000014
            members:
              "0":
                id: "39fa041c86473ce9"
                name: "etcd3"
                peerUrls:
                  "0": "https://192.0.2.13:2380"
              "1":
                id: "9100da23e1c623fc"
              "2":
                id: "980228a56464bfbc"
                name: "etcd2"
                peerUrls:
                  "0": "https://192.0.2.12:2380"
            database:
              size: 32768
              inUse: 24576
      etcd3:
        identity:
          clock: "2027-01-02T14:27:11.273118463Z"
        units:
          etcd.service:
            properties:
              ActiveState: "inactive"
              ExecStart: "{ path=/usr/bin/etcd ; argv[]=/usr/bin/etcd $DAEMON_ARGS ; ignore_errors=no ; start_time=[Sat 2027-01-02 14:27:00 UTC] ; stop_time=[Sat 2027-01-02 14:27:07 UTC] ; pid=18073 ; code=killed ; status=9/KILL }"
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
            databaseBytes: 0
            walBytes: 0
            freeBytes: 73369128960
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
          freeBytes: 73369096192
          freeInodes: 16169124
      peerProbes:
        https://192.0.2.13:2380: null
      wal:
        memberId: -7998153090563431428
        clusterId: 7219413160663406640
        since: "2027-01-02T14:27:12.343301502Z"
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
          freeBytes: 73369096192
          freeInodes: 16169124
      peerProbes:
        https://192.0.2.13:2380: null
      wal:
        memberId: -7493382139172044868
        clusterId: 7219413160663406640
        since: "2027-01-02T14:27:12.343301502Z"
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
          freeBytes: 73369096192
          freeInodes: 16169124
      logs:
        etcd:
          lines:
          - "Starting etcd.service - etcd - highly-available key value store..."
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:27:00.998974Z\",\"caller\":\"embed/config.go:689\",\"msg\":\"Running http and grpc server on single port. This is not recommended for production.\"}"
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:27:01.031744Z\",\"caller\":\"auth/store.go:1241\",\"msg\":\"simple token is not cryptographically signed\"}"
          - "Started etcd.service - etcd - highly-available key value store."
          - "etcd.service: Sent signal SIGKILL to main process 18073 (etcd) on client request."
          - "etcd.service: Killed unit cgroup with SIGKILL on client request."
          - "etcd.service: Main process exited, code=killed, status=9/KILL"
          - "etcd.service: Failed with result 'signal'."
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
      id: "19015"
      age: "PT11S"
      restarts: 0
      skipsElection: false
    - type: "RunningProcess"
      host: "etcd2"
      component: "etcd"
      id: "17769"
      age: "PT11S"
      restarts: 0
      skipsElection: false
    - type: "SkippedCheck"
      subject: "Kubernetes"
      reason: "no examined host has an API server"
  members:
    members:
      etcd1:
        clusterId: "64308205001f5830"
        revision: 2300000014
        highestRevision: 2300000014
        log:
          index: 31
        hash:
          revision: 2300000014
          compactRevision: 2300000013
          value: 2608885496
      etcd2:
        clusterId: "64308205001f5830"
        revision: 2300000014
        highestRevision: 2300000014
        log:
          index: 31
        hash:
          revision: 2300000014
          compactRevision: 2300000013
          value: 2608885496
      etcd3: null
