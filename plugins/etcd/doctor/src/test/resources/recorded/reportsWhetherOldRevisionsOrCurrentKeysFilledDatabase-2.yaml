evidence:
  time: "2027-01-02T14:31:13.932287379Z"
  facts:
    hosts:
      etcd1:
        identity:
          clock: "2027-01-02T14:31:11.932518532Z"
        units:
          etcd.service:
            properties:
              ExecStart: "{ path=/usr/bin/etcd ; argv[]=/usr/bin/etcd $DAEMON_ARGS ; ignore_errors=no ; start_time=[Sat 2027-01-02 14:30:33 UTC] ; stop_time=[n/a] ; pid=27910 ; code=(null) ; status=0/0 }"
        member:
          source:
            environmentFiles:
              "0":
                text: "ETCD_NAME=etcd1\nETCD_DATA_DIR=/var/lib/etcd/default\nETCD_LISTEN_PEER_URLS=https://192.0.2.11:2380\nETCD_LISTEN_CLIENT_URLS=https://127.0.0.1:2379,https://192.0.2.11:2379\nETCD_INITIAL_ADVERTISE_PEER_URLS=https://192.0.2.11:2380\nETCD_ADVERTISE_CLIENT_URLS=https://192.0.2.11:2379\nETCD_INITIAL_CLUSTER=etcd1=https://192.0.2.11:2380,etcd2=https://192.0.2.12:2380,etcd3=https://192.0.2.13:2380\nETCD_INITIAL_CLUSTER_STATE=new\nETCD_INITIAL_CLUSTER_TOKEN=etcd-722d840a\nETCD_CERT_FILE=/etc/etcd/pki/server.crt\nETCD_KEY_FILE=/etc/etcd/pki/server.key\nETCD_TRUSTED_CA_FILE=/etc/etcd/pki/ca.crt\nETCD_CLIENT_CERT_AUTH=true\nETCD_PEER_CERT_FILE=/etc/etcd/pki/peer.crt\nETCD_PEER_KEY_FILE=/etc/etcd/pki/peer.key\nETCD_PEER_TRUSTED_CA_FILE=/etc/etcd/pki/ca.crt\nETCD_PEER_CLIENT_CERT_AUTH=true\nETCD_QUOTA_BACKEND_BYTES=16777216\n"
          flags:
            quota-backend-bytes: "16777216"
          data:
            databaseBytes: 17821696
            freeBytes: 73162539008
          live:
            revision: 144
            alarms:
            - "NOSPACE c3c9901644b533e5"
            database:
              size: 16670720
              inUse: 15237120
        start:
          "2":
            requirement:
              path: "/etc/etcd/pki/server.crt"
          "5":
            requirement:
              path: "/etc/etcd/pki/peer.crt"
      etcd2:
        identity:
          clock: "2027-01-02T14:31:11.945927430Z"
        units:
          etcd.service:
            properties:
              ExecStart: "{ path=/usr/bin/etcd ; argv[]=/usr/bin/etcd $DAEMON_ARGS ; ignore_errors=no ; start_time=[Sat 2027-01-02 14:30:35 UTC] ; stop_time=[n/a] ; pid=25985 ; code=(null) ; status=0/0 }"
              Requires: "sysinit.target system.slice"
        member:
          source:
            environmentFiles:
              "0":
                text: "ETCD_NAME=etcd2\nETCD_DATA_DIR=/var/lib/etcd/default\nETCD_LISTEN_PEER_URLS=https://192.0.2.12:2380\nETCD_LISTEN_CLIENT_URLS=https://127.0.0.1:2379,https://192.0.2.12:2379\nETCD_INITIAL_ADVERTISE_PEER_URLS=https://192.0.2.12:2380\nETCD_ADVERTISE_CLIENT_URLS=https://192.0.2.12:2379\nETCD_INITIAL_CLUSTER=etcd1=https://192.0.2.11:2380,etcd2=https://192.0.2.12:2380,etcd3=https://192.0.2.13:2380\nETCD_INITIAL_CLUSTER_STATE=new\nETCD_INITIAL_CLUSTER_TOKEN=etcd-722d840a\nETCD_CERT_FILE=/etc/etcd/pki/server.crt\nETCD_KEY_FILE=/etc/etcd/pki/server.key\nETCD_TRUSTED_CA_FILE=/etc/etcd/pki/ca.crt\nETCD_CLIENT_CERT_AUTH=true\nETCD_PEER_CERT_FILE=/etc/etcd/pki/peer.crt\nETCD_PEER_KEY_FILE=/etc/etcd/pki/peer.key\nETCD_PEER_TRUSTED_CA_FILE=/etc/etcd/pki/ca.crt\nETCD_PEER_CLIENT_CERT_AUTH=true\nETCD_QUOTA_BACKEND_BYTES=16777216\n"
          flags:
            quota-backend-bytes: "16777216"
          data:
            databaseBytes: 17416192
            freeBytes: 73162539008
          live:
            revision: 144
            alarms:
            - "NOSPACE c3c9901644b533e5"
            database:
              size: 16261120
              inUse: 14417920
        start:
          "2":
            requirement:
              path: "/etc/etcd/pki/server.crt"
          "5":
            requirement:
              path: "/etc/etcd/pki/peer.crt"
      etcd3:
        identity:
          clock: "2027-01-02T14:31:11.973820923Z"
        units:
          etcd.service:
            properties:
              ExecStart: "{ path=/usr/bin/etcd ; argv[]=/usr/bin/etcd $DAEMON_ARGS ; ignore_errors=no ; start_time=[Sat 2027-01-02 14:30:36 UTC] ; stop_time=[n/a] ; pid=27361 ; code=(null) ; status=0/0 }"
        member:
          source:
            environmentFiles:
              "0":
                text: "ETCD_NAME=etcd3\nETCD_DATA_DIR=/var/lib/etcd/default\nETCD_LISTEN_PEER_URLS=https://192.0.2.13:2380\nETCD_LISTEN_CLIENT_URLS=https://127.0.0.1:2379,https://192.0.2.13:2379\nETCD_INITIAL_ADVERTISE_PEER_URLS=https://192.0.2.13:2380\nETCD_ADVERTISE_CLIENT_URLS=https://192.0.2.13:2379\nETCD_INITIAL_CLUSTER=etcd1=https://192.0.2.11:2380,etcd2=https://192.0.2.12:2380,etcd3=https://192.0.2.13:2380\nETCD_INITIAL_CLUSTER_STATE=new\nETCD_INITIAL_CLUSTER_TOKEN=etcd-722d840a\nETCD_CERT_FILE=/etc/etcd/pki/server.crt\nETCD_KEY_FILE=/etc/etcd/pki/server.key\nETCD_TRUSTED_CA_FILE=/etc/etcd/pki/ca.crt\nETCD_CLIENT_CERT_AUTH=true\nETCD_PEER_CERT_FILE=/etc/etcd/pki/peer.crt\nETCD_PEER_KEY_FILE=/etc/etcd/pki/peer.key\nETCD_PEER_TRUSTED_CA_FILE=/etc/etcd/pki/ca.crt\nETCD_PEER_CLIENT_CERT_AUTH=true\nETCD_QUOTA_BACKEND_BYTES=16777216\n"
          flags:
            quota-backend-bytes: "16777216"
          data:
            databaseBytes: 17416192
            freeBytes: 73162539008
          live:
            revision: 144
            alarms:
            - "NOSPACE c3c9901644b533e5"
            database:
              size: 16887808
              inUse: 14417920
        start:
          "2":
            requirement:
              path: "/etc/etcd/pki/server.crt"
          "5":
            requirement:
              path: "/etc/etcd/pki/peer.crt"
  hosts:
    etcd1:
      configuration:
        settings:
          etcd:
          - kind: "VALUE"
            name: "After"
            value: "network.target"
            file: "/usr/lib/systemd/system/etcd.service"
            parent: ""
            isSecret: false
          - kind: "VALUE"
            name: "Wants"
            value: "network-online.target"
            file: "/usr/lib/systemd/system/etcd.service"
            parent: ""
            isSecret: false
          - kind: "VALUE"
            name: "Type"
            value: "notify"
            file: "/usr/lib/systemd/system/etcd.service"
            parent: ""
            isSecret: false
          - kind: "VALUE"
            name: "User"
            value: "etcd"
            file: "/usr/lib/systemd/system/etcd.service"
            parent: ""
            isSecret: false
          - kind: "VALUE"
            name: "PermissionsStartOnly"
            value: "true"
            file: "/usr/lib/systemd/system/etcd.service"
            parent: ""
            isSecret: false
          - kind: "VALUE"
            name: "Restart"
            value: "on-abnormal"
            file: "/usr/lib/systemd/system/etcd.service"
            parent: ""
            isSecret: false
          - kind: "VALUE"
            name: "LimitNOFILE"
            value: "65536"
            file: "/usr/lib/systemd/system/etcd.service"
            parent: ""
            isSecret: false
          - kind: "VALUE"
            name: "WantedBy"
            value: "multi-user.target"
            file: "/usr/lib/systemd/system/etcd.service"
            parent: ""
            isSecret: false
          - kind: "VALUE"
            name: "Alias"
            value: "etcd2.service"
            file: "/usr/lib/systemd/system/etcd.service"
            parent: ""
            isSecret: false
          - kind: "VALUE"
            name: "command"
            value: "/usr/bin/etcd"
            file: "/usr/lib/systemd/system/etcd.service"
            parent: ""
            isSecret: false
          - kind: "VALUE"
            name: "--advertise-client-urls"
            value: "https://192.0.2.11:2379"
            file: "/etc/default/etcd"
            parent: ""
            isSecret: false
          - kind: "VALUE"
            name: "--cert-file"
            value: "/etc/etcd/pki/server.crt"
            file: "/etc/default/etcd"
            parent: ""
            isSecret: false
          - kind: "VALUE"
            name: "--client-cert-auth"
            value: "true"
            file: "/etc/default/etcd"
            parent: ""
            isSecret: false
          - kind: "VALUE"
            name: "--data-dir"
            value: "/var/lib/etcd/default"
            file: "/etc/default/etcd"
            parent: ""
            isSecret: false
          - kind: "VALUE"
            name: "--initial-advertise-peer-urls"
            value: "https://192.0.2.11:2380"
            file: "/etc/default/etcd"
            parent: ""
            isSecret: false
          - kind: "VALUE"
            name: "--initial-cluster"
            value: "etcd1=https://192.0.2.11:2380,etcd2=https://192.0.2.12:2380,etcd3=https://192.0.2.13:2380"
            file: "/etc/default/etcd"
            parent: ""
            isSecret: false
          - kind: "VALUE"
            name: "--initial-cluster-state"
            value: "new"
            file: "/etc/default/etcd"
            parent: ""
            isSecret: false
          - kind: "VALUE"
            name: "--initial-cluster-token"
            value: "etcd-722d840a"
            file: "/etc/default/etcd"
            parent: ""
            isSecret: false
          - kind: "VALUE"
            name: "--key-file"
            value: "/etc/etcd/pki/server.key"
            file: "/etc/default/etcd"
            parent: ""
            isSecret: false
          - kind: "VALUE"
            name: "--listen-client-urls"
            value: "https://127.0.0.1:2379,https://192.0.2.11:2379"
            file: "/etc/default/etcd"
            parent: ""
            isSecret: false
          - kind: "VALUE"
            name: "--listen-peer-urls"
            value: "https://192.0.2.11:2380"
            file: "/etc/default/etcd"
            parent: ""
            isSecret: false
          - kind: "VALUE"
            name: "--name"
            value: "etcd1"
            file: "/etc/default/etcd"
            parent: ""
            isSecret: false
          - kind: "VALUE"
            name: "--peer-cert-file"
            value: "/etc/etcd/pki/peer.crt"
            file: "/etc/default/etcd"
            parent: ""
            isSecret: false
          - kind: "VALUE"
            name: "--peer-client-cert-auth"
            value: "true"
            file: "/etc/default/etcd"
            parent: ""
            isSecret: false
          - kind: "VALUE"
            name: "--peer-key-file"
            value: "/etc/etcd/pki/peer.key"
            file: "/etc/default/etcd"
            parent: ""
            isSecret: false
          - kind: "VALUE"
            name: "--peer-trusted-ca-file"
            value: "/etc/etcd/pki/ca.crt"
            file: "/etc/default/etcd"
            parent: ""
            isSecret: false
          - kind: "VALUE"
            name: "--quota-backend-bytes"
            value: "16777216"
            file: "/etc/default/etcd"
            parent: ""
            isSecret: false
          - kind: "VALUE"
            name: "--trusted-ca-file"
            value: "/etc/etcd/pki/ca.crt"
            file: "/etc/default/etcd"
            parent: ""
            isSecret: false
          - kind: "CONTENT"
            name: "the content of --cert-file"
            value: "a certificate for CN=etcd1 issued by CN=etcd-ca"
            file: "/etc/etcd/pki/server.crt"
            parent: "--cert-file"
            isSecret: false
          - kind: "CERTIFICATE_NAMES"
            name: "the list of names in --cert-file"
            value: "etcd1,localhost,192.0.2.11,127.0.0.1"
            file: "/etc/etcd/pki/server.crt"
            parent: "--cert-file"
            isSecret: false
          - kind: "CONTENT"
            name: "the content of --peer-cert-file"
            value: "a certificate for CN=etcd1 issued by CN=etcd-ca"
            file: "/etc/etcd/pki/peer.crt"
            parent: "--peer-cert-file"
            isSecret: false
          - kind: "CERTIFICATE_NAMES"
            name: "the list of names in --peer-cert-file"
            value: "etcd1,localhost,192.0.2.11,127.0.0.1"
            file: "/etc/etcd/pki/peer.crt"
            parent: "--peer-cert-file"
            isSecret: false
          - kind: "CONTENT"
            name: "the content of --peer-trusted-ca-file"
            value: "the CA CN=etcd-ca with the fingerprint f383c0f8eab0"
            file: "/etc/etcd/pki/ca.crt"
            parent: "--peer-trusted-ca-file"
            isSecret: false
          - kind: "CERTIFICATE_NAMES"
            name: "the list of names in --peer-trusted-ca-file"
            value: ""
            file: "/etc/etcd/pki/ca.crt"
            parent: "--peer-trusted-ca-file"
            isSecret: false
          - kind: "CONTENT"
            name: "the content of --trusted-ca-file"
            value: "the CA CN=etcd-ca with the fingerprint f383c0f8eab0"
            file: "/etc/etcd/pki/ca.crt"
            parent: "--trusted-ca-file"
            isSecret: false
          - kind: "CERTIFICATE_NAMES"
            name: "the list of names in --trusted-ca-file"
            value: ""
            file: "/etc/etcd/pki/ca.crt"
            parent: "--trusted-ca-file"
            isSecret: false
        modified:
          /etc/default/etcd: "2027-01-02T14:30:32Z"
      fileSystems:
        "0":
          freeBytes: 73162539008
          freeInodes: 16169473
      wal:
        since: "2027-01-02T14:31:12.895291122Z"
    etcd2:
      configuration:
        settings:
          etcd:
          - kind: "VALUE"
            name: "After"
            value: "network.target"
            file: "/usr/lib/systemd/system/etcd.service"
            parent: ""
            isSecret: false
          - kind: "VALUE"
            name: "Wants"
            value: "network-online.target"
            file: "/usr/lib/systemd/system/etcd.service"
            parent: ""
            isSecret: false
          - kind: "VALUE"
            name: "Type"
            value: "notify"
            file: "/usr/lib/systemd/system/etcd.service"
            parent: ""
            isSecret: false
          - kind: "VALUE"
            name: "User"
            value: "etcd"
            file: "/usr/lib/systemd/system/etcd.service"
            parent: ""
            isSecret: false
          - kind: "VALUE"
            name: "PermissionsStartOnly"
            value: "true"
            file: "/usr/lib/systemd/system/etcd.service"
            parent: ""
            isSecret: false
          - kind: "VALUE"
            name: "Restart"
            value: "on-abnormal"
            file: "/usr/lib/systemd/system/etcd.service"
            parent: ""
            isSecret: false
          - kind: "VALUE"
            name: "LimitNOFILE"
            value: "65536"
            file: "/usr/lib/systemd/system/etcd.service"
            parent: ""
            isSecret: false
          - kind: "VALUE"
            name: "WantedBy"
            value: "multi-user.target"
            file: "/usr/lib/systemd/system/etcd.service"
            parent: ""
            isSecret: false
          - kind: "VALUE"
            name: "Alias"
            value: "etcd2.service"
            file: "/usr/lib/systemd/system/etcd.service"
            parent: ""
            isSecret: false
          - kind: "VALUE"
            name: "command"
            value: "/usr/bin/etcd"
            file: "/usr/lib/systemd/system/etcd.service"
            parent: ""
            isSecret: false
          - kind: "VALUE"
            name: "--advertise-client-urls"
            value: "https://192.0.2.12:2379"
            file: "/etc/default/etcd"
            parent: ""
            isSecret: false
          - kind: "VALUE"
            name: "--cert-file"
            value: "/etc/etcd/pki/server.crt"
            file: "/etc/default/etcd"
            parent: ""
            isSecret: false
          - kind: "VALUE"
            name: "--client-cert-auth"
            value: "true"
            file: "/etc/default/etcd"
            parent: ""
            isSecret: false
          - kind: "VALUE"
            name: "--data-dir"
            value: "/var/lib/etcd/default"
            file: "/etc/default/etcd"
            parent: ""
            isSecret: false
          - kind: "VALUE"
            name: "--initial-advertise-peer-urls"
            value: "https://192.0.2.12:2380"
            file: "/etc/default/etcd"
            parent: ""
            isSecret: false
          - kind: "VALUE"
            name: "--initial-cluster"
            value: "etcd1=https://192.0.2.11:2380,etcd2=https://192.0.2.12:2380,etcd3=https://192.0.2.13:2380"
            file: "/etc/default/etcd"
            parent: ""
            isSecret: false
          - kind: "VALUE"
            name: "--initial-cluster-state"
            value: "new"
            file: "/etc/default/etcd"
            parent: ""
            isSecret: false
          - kind: "VALUE"
            name: "--initial-cluster-token"
            value: "etcd-722d840a"
            file: "/etc/default/etcd"
            parent: ""
            isSecret: false
          - kind: "VALUE"
            name: "--key-file"
            value: "/etc/etcd/pki/server.key"
            file: "/etc/default/etcd"
            parent: ""
            isSecret: false
          - kind: "VALUE"
            name: "--listen-client-urls"
            value: "https://127.0.0.1:2379,https://192.0.2.12:2379"
            file: "/etc/default/etcd"
            parent: ""
            isSecret: false
          - kind: "VALUE"
            name: "--listen-peer-urls"
            value: "https://192.0.2.12:2380"
            file: "/etc/default/etcd"
            parent: ""
            isSecret: false
          - kind: "VALUE"
            name: "--name"
            value: "etcd2"
            file: "/etc/default/etcd"
            parent: ""
            isSecret: false
          - kind: "VALUE"
            name: "--peer-cert-file"
            value: "/etc/etcd/pki/peer.crt"
            file: "/etc/default/etcd"
            parent: ""
            isSecret: false
          - kind: "VALUE"
            name: "--peer-client-cert-auth"
            value: "true"
            file: "/etc/default/etcd"
            parent: ""
            isSecret: false
          - kind: "VALUE"
            name: "--peer-key-file"
            value: "/etc/etcd/pki/peer.key"
            file: "/etc/default/etcd"
            parent: ""
            isSecret: false
          - kind: "VALUE"
            name: "--peer-trusted-ca-file"
            value: "/etc/etcd/pki/ca.crt"
            file: "/etc/default/etcd"
            parent: ""
            isSecret: false
          - kind: "VALUE"
            name: "--quota-backend-bytes"
            value: "16777216"
            file: "/etc/default/etcd"
            parent: ""
            isSecret: false
          - kind: "VALUE"
            name: "--trusted-ca-file"
            value: "/etc/etcd/pki/ca.crt"
            file: "/etc/default/etcd"
            parent: ""
            isSecret: false
          - kind: "CONTENT"
            name: "the content of --cert-file"
            value: "a certificate for CN=etcd2 issued by CN=etcd-ca"
            file: "/etc/etcd/pki/server.crt"
            parent: "--cert-file"
            isSecret: false
          - kind: "CERTIFICATE_NAMES"
            name: "the list of names in --cert-file"
            value: "etcd2,localhost,192.0.2.12,127.0.0.1"
            file: "/etc/etcd/pki/server.crt"
            parent: "--cert-file"
            isSecret: false
          - kind: "CONTENT"
            name: "the content of --peer-cert-file"
            value: "a certificate for CN=etcd2 issued by CN=etcd-ca"
            file: "/etc/etcd/pki/peer.crt"
            parent: "--peer-cert-file"
            isSecret: false
          - kind: "CERTIFICATE_NAMES"
            name: "the list of names in --peer-cert-file"
            value: "etcd2,localhost,192.0.2.12,127.0.0.1"
            file: "/etc/etcd/pki/peer.crt"
            parent: "--peer-cert-file"
            isSecret: false
          - kind: "CONTENT"
            name: "the content of --peer-trusted-ca-file"
            value: "the CA CN=etcd-ca with the fingerprint f383c0f8eab0"
            file: "/etc/etcd/pki/ca.crt"
            parent: "--peer-trusted-ca-file"
            isSecret: false
          - kind: "CERTIFICATE_NAMES"
            name: "the list of names in --peer-trusted-ca-file"
            value: ""
            file: "/etc/etcd/pki/ca.crt"
            parent: "--peer-trusted-ca-file"
            isSecret: false
          - kind: "CONTENT"
            name: "the content of --trusted-ca-file"
            value: "the CA CN=etcd-ca with the fingerprint f383c0f8eab0"
            file: "/etc/etcd/pki/ca.crt"
            parent: "--trusted-ca-file"
            isSecret: false
          - kind: "CERTIFICATE_NAMES"
            name: "the list of names in --trusted-ca-file"
            value: ""
            file: "/etc/etcd/pki/ca.crt"
            parent: "--trusted-ca-file"
            isSecret: false
        modified:
          /etc/default/etcd: "2027-01-02T14:30:33Z"
      fileSystems:
        "0":
          freeBytes: 73162539008
          freeInodes: 16169473
      wal:
        since: "2027-01-02T14:31:12.895291122Z"
    etcd3:
      configuration:
        settings:
          etcd:
          - kind: "VALUE"
            name: "After"
            value: "network.target"
            file: "/usr/lib/systemd/system/etcd.service"
            parent: ""
            isSecret: false
          - kind: "VALUE"
            name: "Wants"
            value: "network-online.target"
            file: "/usr/lib/systemd/system/etcd.service"
            parent: ""
            isSecret: false
          - kind: "VALUE"
            name: "Type"
            value: "notify"
            file: "/usr/lib/systemd/system/etcd.service"
            parent: ""
            isSecret: false
          - kind: "VALUE"
            name: "User"
            value: "etcd"
            file: "/usr/lib/systemd/system/etcd.service"
            parent: ""
            isSecret: false
          - kind: "VALUE"
            name: "PermissionsStartOnly"
            value: "true"
            file: "/usr/lib/systemd/system/etcd.service"
            parent: ""
            isSecret: false
          - kind: "VALUE"
            name: "Restart"
            value: "on-abnormal"
            file: "/usr/lib/systemd/system/etcd.service"
            parent: ""
            isSecret: false
          - kind: "VALUE"
            name: "LimitNOFILE"
            value: "65536"
            file: "/usr/lib/systemd/system/etcd.service"
            parent: ""
            isSecret: false
          - kind: "VALUE"
            name: "WantedBy"
            value: "multi-user.target"
            file: "/usr/lib/systemd/system/etcd.service"
            parent: ""
            isSecret: false
          - kind: "VALUE"
            name: "Alias"
            value: "etcd2.service"
            file: "/usr/lib/systemd/system/etcd.service"
            parent: ""
            isSecret: false
          - kind: "VALUE"
            name: "command"
            value: "/usr/bin/etcd"
            file: "/usr/lib/systemd/system/etcd.service"
            parent: ""
            isSecret: false
          - kind: "VALUE"
            name: "--advertise-client-urls"
            value: "https://192.0.2.13:2379"
            file: "/etc/default/etcd"
            parent: ""
            isSecret: false
          - kind: "VALUE"
            name: "--cert-file"
            value: "/etc/etcd/pki/server.crt"
            file: "/etc/default/etcd"
            parent: ""
            isSecret: false
          - kind: "VALUE"
            name: "--client-cert-auth"
            value: "true"
            file: "/etc/default/etcd"
            parent: ""
            isSecret: false
          - kind: "VALUE"
            name: "--data-dir"
            value: "/var/lib/etcd/default"
            file: "/etc/default/etcd"
            parent: ""
            isSecret: false
          - kind: "VALUE"
            name: "--initial-advertise-peer-urls"
            value: "https://192.0.2.13:2380"
            file: "/etc/default/etcd"
            parent: ""
            isSecret: false
          - kind: "VALUE"
            name: "--initial-cluster"
            value: "etcd1=https://192.0.2.11:2380,etcd2=https://192.0.2.12:2380,etcd3=https://192.0.2.13:2380"
            file: "/etc/default/etcd"
            parent: ""
            isSecret: false
          - kind: "VALUE"
            name: "--initial-cluster-state"
            value: "new"
            file: "/etc/default/etcd"
            parent: ""
            isSecret: false
          - kind: "VALUE"
            name: "--initial-cluster-token"
            value: "etcd-722d840a"
            file: "/etc/default/etcd"
            parent: ""
            isSecret: false
          - kind: "VALUE"
            name: "--key-file"
            value: "/etc/etcd/pki/server.key"
            file: "/etc/default/etcd"
            parent: ""
            isSecret: false
          - kind: "VALUE"
            name: "--listen-client-urls"
            value: "https://127.0.0.1:2379,https://192.0.2.13:2379"
            file: "/etc/default/etcd"
            parent: ""
            isSecret: false
          - kind: "VALUE"
            name: "--listen-peer-urls"
            value: "https://192.0.2.13:2380"
            file: "/etc/default/etcd"
            parent: ""
            isSecret: false
          - kind: "VALUE"
            name: "--name"
            value: "etcd3"
            file: "/etc/default/etcd"
            parent: ""
            isSecret: false
          - kind: "VALUE"
            name: "--peer-cert-file"
            value: "/etc/etcd/pki/peer.crt"
            file: "/etc/default/etcd"
            parent: ""
            isSecret: false
          - kind: "VALUE"
            name: "--peer-client-cert-auth"
            value: "true"
            file: "/etc/default/etcd"
            parent: ""
            isSecret: false
          - kind: "VALUE"
            name: "--peer-key-file"
            value: "/etc/etcd/pki/peer.key"
            file: "/etc/default/etcd"
            parent: ""
            isSecret: false
          - kind: "VALUE"
            name: "--peer-trusted-ca-file"
            value: "/etc/etcd/pki/ca.crt"
            file: "/etc/default/etcd"
            parent: ""
            isSecret: false
          - kind: "VALUE"
            name: "--quota-backend-bytes"
            value: "16777216"
            file: "/etc/default/etcd"
            parent: ""
            isSecret: false
          - kind: "VALUE"
            name: "--trusted-ca-file"
            value: "/etc/etcd/pki/ca.crt"
            file: "/etc/default/etcd"
            parent: ""
            isSecret: false
          - kind: "CONTENT"
            name: "the content of --cert-file"
            value: "a certificate for CN=etcd3 issued by CN=etcd-ca"
            file: "/etc/etcd/pki/server.crt"
            parent: "--cert-file"
            isSecret: false
          - kind: "CERTIFICATE_NAMES"
            name: "the list of names in --cert-file"
            value: "etcd3,localhost,192.0.2.13,127.0.0.1"
            file: "/etc/etcd/pki/server.crt"
            parent: "--cert-file"
            isSecret: false
          - kind: "CONTENT"
            name: "the content of --peer-cert-file"
            value: "a certificate for CN=etcd3 issued by CN=etcd-ca"
            file: "/etc/etcd/pki/peer.crt"
            parent: "--peer-cert-file"
            isSecret: false
          - kind: "CERTIFICATE_NAMES"
            name: "the list of names in --peer-cert-file"
            value: "etcd3,localhost,192.0.2.13,127.0.0.1"
            file: "/etc/etcd/pki/peer.crt"
            parent: "--peer-cert-file"
            isSecret: false
          - kind: "CONTENT"
            name: "the content of --peer-trusted-ca-file"
            value: "the CA CN=etcd-ca with the fingerprint f383c0f8eab0"
            file: "/etc/etcd/pki/ca.crt"
            parent: "--peer-trusted-ca-file"
            isSecret: false
          - kind: "CERTIFICATE_NAMES"
            name: "the list of names in --peer-trusted-ca-file"
            value: ""
            file: "/etc/etcd/pki/ca.crt"
            parent: "--peer-trusted-ca-file"
            isSecret: false
          - kind: "CONTENT"
            name: "the content of --trusted-ca-file"
            value: "the CA CN=etcd-ca with the fingerprint f383c0f8eab0"
            file: "/etc/etcd/pki/ca.crt"
            parent: "--trusted-ca-file"
            isSecret: false
          - kind: "CERTIFICATE_NAMES"
            name: "the list of names in --trusted-ca-file"
            value: ""
            file: "/etc/etcd/pki/ca.crt"
            parent: "--trusted-ca-file"
            isSecret: false
        modified:
          /etc/default/etcd: "2027-01-02T14:30:35Z"
      fileSystems:
        "0":
          freeBytes: 73162539008
          freeInodes: 16169473
      wal:
        since: "2027-01-02T14:31:12.895291122Z"
  liveData:
    bytes: 14389188
    largestPrefix: "/registry/widgets/shop/"
    largestPrefixBytes: 14389129
  services:
    observations:
      "0":
        id: "27910"
        age: "PT39S"
      "1":
        id: "25985"
        age: "PT38S"
      "2":
        id: "27361"
        age: "PT36S"
  members:
    members:
      etcd1:
        revision: 144
        highestRevision: 144
        log:
          index: 230
        hash:
          revision: 144
          compactRevision: 74
          value: 2969322485
      etcd2:
        revision: 144
        highestRevision: 144
        log:
          index: 230
        hash:
          revision: 144
          compactRevision: 74
          value: 2969322485
      etcd3:
        revision: 144
        highestRevision: 144
        log:
          index: 230
        hash:
          revision: 144
          compactRevision: 74
          value: 2969322485
