evidence:
  time: "2027-01-02T14:32:32.420478348Z"
  facts:
    hosts:
      etcd1:
        identity:
          clock: "2027-01-02T14:32:30.233678582Z"
        units:
          etcd.service:
            properties:
              ExecStart: "{ path=/usr/bin/etcd ; argv[]=/usr/bin/etcd $DAEMON_ARGS ; ignore_errors=no ; start_time=[Sat 2027-01-02 14:31:44 UTC] ; stop_time=[n/a] ; pid=31775 ; code=(null) ; status=0/0 }"
        member:
          data:
            freeBytes: 73223266304
          live:
            revision: 3
      etcd2:
        identity:
          clock: "2027-01-02T14:32:30.346598463Z"
        units:
          etcd.service:
            properties:
              ExecStart: "{ path=/usr/bin/etcd ; argv[]=/usr/bin/etcd $DAEMON_ARGS ; ignore_errors=no ; start_time=[Sat 2027-01-02 14:31:57 UTC] ; stop_time=[n/a] ; pid=29111 ; code=(null) ; status=0/0 }"
        member:
          data:
            freeBytes: 73223262208
          live:
            revision: 3
            database:
              size: 28672
              inUse: 24576
      etcd3:
        identity:
          clock: "2027-01-02T14:32:30.333800878Z"
        units:
          etcd.service:
            properties:
              ActiveState: "failed"
              ExecStart: "{ path=/usr/bin/etcd ; argv[]=/usr/bin/etcd $DAEMON_ARGS ; ignore_errors=no ; start_time=[Sat 2027-01-02 14:32:26 UTC] ; stop_time=[Sat 2027-01-02 14:32:27 UTC] ; pid=32737 ; code=exited ; status=1 }"
              Requires: "sysinit.target system.slice"
              SubState: "failed"
        member:
          source:
            environmentFiles:
              "0":
                text: "ETCD_NAME=etcd3\nETCD_DATA_DIR=/var/lib/etcd/default\nETCD_LISTEN_PEER_URLS=https://192.0.2.13:2380\nETCD_LISTEN_CLIENT_URLS=https://127.0.0.1:2379,https://192.0.2.13:2379\nETCD_INITIAL_ADVERTISE_PEER_URLS=https://192.0.2.13:2380\nETCD_ADVERTISE_CLIENT_URLS=https://192.0.2.13:2379\nETCD_INITIAL_CLUSTER=etcd1=https://192.0.2.11:2380,etcd2=https://192.0.2.12:2380,etcd3=https://192.0.2.13:2380\nETCD_INITIAL_CLUSTER_STATE=new\nETCD_INITIAL_CLUSTER_TOKEN=etcd-722d840a\nETCD_CERT_FILE=/etc/etcd/pki/server.crt\nETCD_KEY_FILE=/etc/etcd/pki/server.key\nETCD_TRUSTED_CA_FILE=/etc/etcd/pki/ca.crt\nETCD_CLIENT_CERT_AUTH=true\nETCD_PEER_CERT_FILE=/etc/etcd/pki/peer.crt\nETCD_PEER_KEY_FILE=/etc/etcd/pki/peer.key\nETCD_PEER_TRUSTED_CA_FILE=/etc/etcd/pki/ca.crt\nETCD_PEER_CLIENT_CERT_AUTH=true\nETCD_SNAPSHOT_COUNT=many\n"
          flags:
            snapshot-count: "many"
          data:
            walBytes: 64004096
            freeBytes: 73223266304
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
        start:
          "2":
            requirement:
              path: "/etc/etcd/pki/server.crt"
          "5":
            requirement:
              path: "/etc/etcd/pki/peer.crt"
        surviving:
        - kind: "disk.recoverable"
          files:
            dataDirectory: "/var/lib/etcd/default"
            walDirectory: "/var/lib/etcd/default/member/wal"
            segment: "0000000000000000-0000000000000000.wal"
            end: 3872
            commitAll: "10000000000000000803108c89bdf60b1a06080410001822"
            metaBytes: 8192
          memberId: "e7e1d6072db2546c"
          clusterId: "b46863ab1cbd7a57"
          term: 4
          index: 34
          committed: 34
          applied: 34
          snapshot: 0
          databaseBytes: 16801792
          logBytes: 64004096
          damaged: false
          revision: 3
          content:
            clusterId: "b46863ab1cbd7a57"
            revision: 3
            highestRevision: 3
            log:
              term: 4
              index: 34
            writes:
            - revision: 2
              keys: 1
              key: 5972397297477039750
              value: 45129
            - revision: 3
              keys: 1
              key: -2288228502170288225
              value: 59484
          cluster:
            clusterId: "b46863ab1cbd7a57"
            revision: 3
            highestRevision: 3
            log:
              term: 4
              index: 46
            writes:
            - revision: 2
              keys: 1
              key: 5972397297477039750
              value: 45129
            - revision: 3
              keys: 1
              key: -2288228502170288225
              value: 59484
  hosts:
    etcd1:
      fileSystems:
        "0":
          freeBytes: 73223258112
          freeInodes: 16168812
      peerProbes:
        https://192.0.2.13:2380: null
      wal:
        since: "2027-01-02T14:32:31.439287733Z"
    etcd2:
      fileSystems:
        "0":
          freeBytes: 73223258112
          freeInodes: 16168812
      peerProbes:
        https://192.0.2.13:2380: null
      wal:
        since: "2027-01-02T14:32:31.439287733Z"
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
            name: "--snapshot-count"
            value: "many"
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
          /etc/default/etcd: "2027-01-02T14:32:26Z"
      fileSystems:
        "0":
          freeBytes: 73223258112
          freeInodes: 16168812
      logs:
        etcd:
          lines:
          - "Starting etcd.service - etcd - highly-available key value store..."
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:32:27.030462Z\",\"caller\":\"etcdmain/etcd.go:75\",\"msg\":\"failed to verify flags\",\"error\":\"invalid value \\\"many\\\" for ETCD_SNAPSHOT_COUNT: parse error\"}"
          - "etcd.service: Main process exited, code=exited, status=1/FAILURE"
          - "etcd.service: Failed with result 'exit-code'."
          - "Failed to start etcd.service - etcd - highly-available key value store."
          staleCount: 0
      peerProbes:
        https://192.0.2.13:2380: null
      wal:
        since: "2027-01-02T14:32:11.915288575Z"
  services:
    observations:
    - type: "RunningProcess"
      host: "etcd1"
      component: "etcd"
      id: "31775"
      age: "PT47S"
      restarts: 0
      skipsElection: false
    - type: "RunningProcess"
      host: "etcd2"
      component: "etcd"
      id: "29111"
      age: "PT33S"
      restarts: 0
      skipsElection: false
    - type: "SkippedCheck"
      subject: "Kubernetes"
      reason: "no examined host has an API server"
  members:
    members:
      etcd1:
        revision: 3
        highestRevision: 3
        log:
          index: 46
        hash:
          revision: 3
          value: 3257277782
      etcd2:
        revision: 3
        highestRevision: 3
        log:
          index: 46
        hash:
          revision: 3
          value: 3257277782
      etcd3: null
