evidence:
  time: "2027-01-02T14:19:43.317272723Z"
  facts:
    hosts:
      etcd1:
        identity:
          clock: "2027-01-02T14:19:40.454284875Z"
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
            freeBytes: 72799240192
          live:
            memberId: "f1a9f676a0c4179d"
            clusterId: "c7a9fbd0b9adb02d"
            leaderId: "b8b25b85443e6b5b"
            revision: 200000007
            members:
              "0":
                id: "ab56bd39dc051575"
                name: "etcd3"
                peerUrls:
                  "0": "https://192.0.2.13:2380"
              "1":
                id: "b8b25b85443e6b5b"
                name: "etcd2"
                peerUrls:
                  "0": "https://192.0.2.12:2380"
              "2":
                id: "f1a9f676a0c4179d"
                name: "etcd1"
                peerUrls:
                  "0": "https://192.0.2.11:2380"
            alarms:
            - "NOSPACE e5c41f8d7bbe24ed"
            database:
              size: 24576
      etcd2:
        identity:
          clock: "2027-01-02T14:19:40.342275551Z"
        units:
          etcd.service:
            properties:
              ExecStart: "{ path=/usr/bin/etcd ; argv[]=/usr/bin/etcd $DAEMON_ARGS ; ignore_errors=no ; start_time=[n/a] ; stop_time=[n/a] ; pid=0 ; code=(null) ; status=0/0 }"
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
            freeBytes: 72799240192
          live:
            memberId: "b8b25b85443e6b5b"
            clusterId: "c7a9fbd0b9adb02d"
            leaderId: "b8b25b85443e6b5b"
            revision: 200000007
            members:
              "0":
                id: "ab56bd39dc051575"
                name: "etcd3"
                peerUrls:
                  "0": "https://192.0.2.13:2380"
              "1":
                id: "b8b25b85443e6b5b"
                name: "etcd2"
                peerUrls:
                  "0": "https://192.0.2.12:2380"
              "2":
                id: "f1a9f676a0c4179d"
                name: "etcd1"
                peerUrls:
                  "0": "https://192.0.2.11:2380"
            alarms:
            - "NOSPACE e5c41f8d7bbe24ed"
            database:
              size: 24576
              inUse: 16384
      etcd3:
        identity:
          clock: "2027-01-02T14:19:40.342134909Z"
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
            databaseBytes: 24576
            freeBytes: 72799240192
          live:
            memberId: "ab56bd39dc051575"
            clusterId: "c7a9fbd0b9adb02d"
            leaderId: "b8b25b85443e6b5b"
            revision: 200000007
            members:
              "0":
                id: "ab56bd39dc051575"
                name: "etcd3"
                peerUrls:
                  "0": "https://192.0.2.13:2380"
              "1":
                id: "b8b25b85443e6b5b"
                name: "etcd2"
                peerUrls:
                  "0": "https://192.0.2.12:2380"
              "2":
                id: "f1a9f676a0c4179d"
                name: "etcd1"
                peerUrls:
                  "0": "https://192.0.2.11:2380"
            alarms:
            - "NOSPACE e5c41f8d7bbe24ed"
            database:
              size: 24576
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
          freeBytes: 72799076352
          freeInodes: 16170014
      wal:
        memberId: -1033023650141038691
        clusterId: -4059436715210854355
        since: "2027-01-02T14:19:41.859320940Z"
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
          freeBytes: 72799076352
          freeInodes: 16170014
      wal:
        memberId: -5137943596942595237
        clusterId: -4059436715210854355
        since: "2027-01-02T14:19:41.859320940Z"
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
          freeBytes: 72799076352
          freeInodes: 16170014
      wal:
        memberId: -6100480589024651915
        clusterId: -4059436715210854355
        since: "2027-01-02T14:19:41.859320940Z"
  liveData:
    bytes: 242
    largestPrefix: "/registry/configmaps/default/"
    largestPrefixBytes: 177
  services:
    observations:
      "0":
        id: "4109"
        age: "PT1M35S"
      "1":
        id: "3991"
        age: "PT1M35S"
      "2":
        id: "6392"
        age: "PT21S"
  members:
    members:
      etcd1:
        clusterId: "c7a9fbd0b9adb02d"
        revision: 200000007
        highestRevision: 200000007
        log:
          index: 101
        hash:
          revision: 200000007
          compactRevision: 200000005
          value: 2469846757
      etcd2:
        clusterId: "c7a9fbd0b9adb02d"
        revision: 200000007
        highestRevision: 200000007
        log:
          index: 101
        hash:
          revision: 200000007
          compactRevision: 200000005
          value: 2469846757
      etcd3:
        clusterId: "c7a9fbd0b9adb02d"
        revision: 200000007
        highestRevision: 200000007
        log:
          index: 101
        hash:
          revision: 200000007
          compactRevision: 200000005
          value: 2469846757
