evidence:
  time: "2027-01-02T14:22:39.065925675Z"
  facts:
    hosts:
      etcd1:
        identity:
          clock: "2027-01-02T14:22:35.372846603Z"
        units:
          etcd.service:
            properties:
              ExecStart: "{ path=/usr/bin/etcd ; argv[]=/usr/bin/etcd $DAEMON_ARGS ; ignore_errors=no ; start_time=[Sat 2027-01-02 14:22:08 UTC] ; stop_time=[n/a] ; pid=7181 ; code=(null) ; status=0/0 }"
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
            freeBytes: 72534102016
          live:
            memberId: "6ae124b2e9fcbee8"
            clusterId: "943f7b3c150efa42"
            leaderId: "6ae124b2e9fcbee8"
            revision: 200000009
            members:
            - id: "6ae124b2e9fcbee8"
              name: "etcd1"
              peerUrls:
              - "https://192.0.2.11:2380"
              learner: false
            database:
              size: 24576
      etcd2:
        identity:
          clock: "2027-01-02T14:22:35.367087714Z"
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
            freeBytes: 72534102016
          live:
            memberId: "b8b25b85443e6b5b"
            clusterId: "c7a9fbd0b9adb02d"
            leaderId: "b8b25b85443e6b5b"
            revision: 200000009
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
            database:
              size: 24576
              inUse: 16384
      etcd3:
        identity:
          clock: "2027-01-02T14:22:35.373044955Z"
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
            freeBytes: 72534102016
          live:
            memberId: "ab56bd39dc051575"
            clusterId: "c7a9fbd0b9adb02d"
            leaderId: "b8b25b85443e6b5b"
            revision: 200000009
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
          freeBytes: 72534011904
          freeInodes: 16169696
      wal:
        memberId: 7701477188628692712
        clusterId: -7764351734581888446
        since: "2027-01-02T14:22:37.423313364Z"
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
          freeBytes: 72534011904
          freeInodes: 16169696
      wal:
        memberId: -5137943596942595237
        clusterId: -4059436715210854355
        since: "2027-01-02T14:22:37.499313361Z"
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
          freeBytes: 72534011904
          freeInodes: 16169696
      wal:
        memberId: -6100480589024651915
        clusterId: -4059436715210854355
        since: "2027-01-02T14:22:37.503313361Z"
  services:
    observations:
      "0":
        id: "7181"
        age: "PT29S"
      "1":
        id: "3991"
        age: "PT4M30S"
      "2":
        id: "6392"
        age: "PT3M17S"
  members:
    members:
      etcd2:
        clusterId: "c7a9fbd0b9adb02d"
        revision: 200000009
        highestRevision: 200000009
        log:
          index: 119
        hash:
          revision: 200000009
          compactRevision: 200000005
          value: 1794204057
      etcd3:
        clusterId: "c7a9fbd0b9adb02d"
        revision: 200000009
        highestRevision: 200000009
        log:
          index: 119
        hash:
          revision: 200000009
          compactRevision: 200000005
          value: 1794204057
      etcd1: null
earlier:
  time: "2027-01-02T14:22:29.854264481Z"
  facts:
    hosts:
      etcd1:
        identity:
          clock: "2027-01-02T14:22:25.547178204Z"
        member:
          data:
            freeBytes: 72675442688
      etcd2:
        identity:
          clock: "2027-01-02T14:22:25.665145878Z"
        member:
          data:
            freeBytes: 72675385344
      etcd3:
        identity:
          clock: "2027-01-02T14:22:25.567454085Z"
        member:
          data:
            freeBytes: 72675336192
  hosts:
    etcd1:
      fileSystems:
        "0":
          freeBytes: 72547012608
          freeInodes: 16169630
      wal:
        since: "2027-01-02T14:22:27.543313791Z"
    etcd2:
      fileSystems:
        "0":
          freeBytes: 72547012608
          freeInodes: 16169630
      wal:
        since: "2027-01-02T14:22:27.871313777Z"
    etcd3:
      fileSystems:
        "0":
          freeBytes: 72547012608
          freeInodes: 16169630
      wal:
        since: "2027-01-02T14:22:27.879313776Z"
  services:
    observations:
      "0":
        age: "PT20S"
      "1":
        age: "PT4M21S"
      "2":
        age: "PT3M7S"
  members:
    members:
      etcd2:
        log:
          index: 117
      etcd3:
        log:
          index: 117
