evidence:
  time: "2027-01-02T14:27:36.869120487Z"
  facts:
    hosts:
      etcd1:
        identity:
          clock: "2027-01-02T14:27:34.918017546Z"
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
            freeBytes: 73235976192
          live:
            memberId: "9100da23e1c623fc"
            clusterId: "64308205001f5830"
            leaderId: "9100da23e1c623fc"
            revision: 2300000015
            members:
              "0":
                id: "85abf356bacca4e3"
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
          clock: "2027-01-02T14:27:35.066285086Z"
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
            freeBytes: 73235976192
          live:
            memberId: "980228a56464bfbc"
            clusterId: "64308205001f5830"
            leaderId: "9100da23e1c623fc"
            revision: 2300000015
            members:
              "0":
                id: "85abf356bacca4e3"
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
          clock: "2027-01-02T14:27:34.975489585Z"
        units:
          etcd.service:
            properties:
              ExecStart: "{ path=/usr/bin/etcd ; argv[]=/usr/bin/etcd $DAEMON_ARGS ; ignore_errors=no ; start_time=[Sat 2027-01-02 14:27:31 UTC] ; stop_time=[n/a] ; pid=19575 ; code=(null) ; status=0/0 }"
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
            walBytes: 128000000
            freeBytes: 39727104
            memoryFileSystem: "tmpfs"
          live:
            memberId: "85abf356bacca4e3"
            clusterId: "64308205001f5830"
            leaderId: "9100da23e1c623fc"
            revision: 2300000015
            members:
              "0":
                id: "85abf356bacca4e3"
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
          freeBytes: 73235947520
          freeInodes: 16168837
      wal:
        memberId: -7998153090563431428
        clusterId: 7219413160663406640
        since: "2027-01-02T14:27:36.083300477Z"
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
          freeBytes: 73235947520
          freeInodes: 16168837
      wal:
        memberId: -7493382139172044868
        clusterId: 7219413160663406640
        since: "2027-01-02T14:27:36.087300477Z"
    etcd3:
      configuration:
        settings:
          etcd:
            "16":
              value: "existing"
        modified:
          /etc/default/etcd: "2027-01-02T14:26:19Z"
      fileSystems:
      - mountPoint: "/var/lib/etcd"
        readOnly: false
        totalBytes: 314572800
        freeBytes: 39727104
        totalInodes: 3085148
        freeInodes: 3085137
      - mountPoint: "/"
        readOnly: false
        totalBytes: 270553174016
        freeBytes: 73235947520
        totalInodes: 16777216
        freeInodes: 16168837
      wal:
        memberId: -8814684291820903197
        clusterId: 7219413160663406640
        since: "2027-01-02T14:27:36.087300477Z"
  storage:
    etcd3:
      leftovers:
        /var/lib/etcd/default/member/snap/0000000000000002-0000000000000001.snap.broken: 73400320
        /var/lib/etcd/default/member/snap/0000000000000002-0000000000000002.snap.broken: 73400320
  services:
    observations:
      "0":
        id: "19015"
        age: "PT35S"
      "1":
        id: "17769"
        age: "PT35S"
      "2":
        id: "19575"
        age: "PT5S"
  members:
    members:
      etcd1:
        clusterId: "64308205001f5830"
        revision: 2300000015
        highestRevision: 2300000015
        log:
          index: 75
        hash:
          revision: 2300000015
          compactRevision: 2300000013
          value: 1978907323
      etcd2:
        clusterId: "64308205001f5830"
        revision: 2300000015
        highestRevision: 2300000015
        log:
          index: 75
        hash:
          revision: 2300000015
          compactRevision: 2300000013
          value: 1978907323
      etcd3:
        clusterId: "64308205001f5830"
        revision: 2300000015
        highestRevision: 2300000015
        log:
          index: 75
        hash:
          revision: 2300000015
          compactRevision: 2300000013
          value: 1978907323
