evidence:
  time: "2027-01-02T14:26:06.229865023Z"
  facts:
    hosts:
      etcd1:
        identity:
          clock: "2027-01-02T14:26:03.965103663Z"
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
            databaseBytes: 0
            walBytes: 0
            freeBytes: 72543158272
            memberPresent: false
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
                id: "d48f48753d3a1dfc"
                name: "etcd2"
                peerUrls:
                  "0": "https://192.0.2.12:2380"
            database:
              size: 32768
      etcd2:
        identity:
          clock: "2027-01-02T14:26:03.919286736Z"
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
            freeBytes: 72543158272
          live:
            memberId: "d48f48753d3a1dfc"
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
                id: "d48f48753d3a1dfc"
                name: "etcd2"
                peerUrls:
                  "0": "https://192.0.2.12:2380"
            database:
              size: 32768
              inUse: 16384
      etcd3:
        identity:
          clock: "2027-01-02T14:26:04.013311590Z"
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
            freeBytes: 72543158272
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
                id: "d48f48753d3a1dfc"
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
          freeBytes: 72543158272
          freeInodes: 16169088
      wal: null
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
          freeBytes: 72543158272
          freeInodes: 16169088
      wal:
        memberId: -3130203547623612932
        clusterId: 1088418691250666078
        since: "2027-01-02T14:26:05.175304400Z"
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
          freeBytes: 72543158272
          freeInodes: 16169088
      wal:
        memberId: 785999008691808866
        clusterId: 1088418691250666078
        since: "2027-01-02T14:26:05.175304400Z"
  services:
    observations:
    - type: "RunningProcess"
      host: "etcd1"
      component: "etcd"
      id: "13837"
      age: "PT51S"
      restarts: 0
      skipsElection: false
    - type: "MemberFileFault"
      host: "etcd1"
      description: "/var/lib/etcd/default/member/snap/db does not exist, or is empty."
      lacksPermission: false
    - type: "RunningProcess"
      host: "etcd2"
      component: "etcd"
      id: "14252"
      age: "PT10S"
      restarts: 0
      skipsElection: false
    - type: "RunningProcess"
      host: "etcd3"
      component: "etcd"
      id: "14145"
      age: "PT32S"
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
          index: 112
        hash:
          revision: 1300000012
          compactRevision: 1300000011
          value: 1895687147
      etcd2:
        clusterId: "f1ad70872e43a5e"
        revision: 1300000012
        highestRevision: 1300000012
        log:
          index: 112
        hash:
          revision: 1300000012
          compactRevision: 1300000011
          value: 1895687147
      etcd3:
        clusterId: "f1ad70872e43a5e"
        revision: 1300000012
        highestRevision: 1300000012
        log:
          index: 112
        hash:
          revision: 1300000012
          compactRevision: 1300000011
          value: 1895687147
