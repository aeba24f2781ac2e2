evidence:
  time: "2027-01-02T14:17:38.823074093Z"
  facts:
    hosts:
      etcd1:
        identity:
          clock: "2027-01-02T14:17:35.884131390Z"
        units:
          etcd.service:
            properties:
              ExecStart: "{ path=/usr/bin/etcd ; argv[]=/usr/bin/etcd $DAEMON_ARGS ; ignore_errors=no ; start_time=[Sat 2027-01-02 14:17:03 UTC] ; stop_time=[n/a] ; pid=2263 ; code=(null) ; status=0/0 }"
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
            freeBytes: 73233969152
          live:
            memberId: "ef0df3f7a387dde0"
            clusterId: "30149cb9ad7329c7"
            leaderId: "ef0df3f7a387dde0"
            revision: 100000005
            members:
            - id: "ef0df3f7a387dde0"
              name: "etcd1"
              peerUrls:
              - "https://192.0.2.11:2380"
              learner: false
            database:
              size: 24576
              inUse: 24576
      etcd2:
        identity:
          clock: "2027-01-02T14:17:35.881118997Z"
        units:
          etcd.service:
            properties:
              ActiveState: "inactive"
              ExecStart: "{ path=/usr/bin/etcd ; argv[]=/usr/bin/etcd $DAEMON_ARGS ; ignore_errors=no ; start_time=[Sat 2027-01-02 14:16:50 UTC] ; stop_time=[Sat 2027-01-02 14:17:03 UTC] ; pid=1704 ; code=exited ; status=0 }"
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
            freeBytes: 73233969152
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
            end: 3240
            commitAll: "1800000000000000080310ae8ad78d0b1a0e080210d3e4a8e6b2c9ffe226181c"
            metaBytes: 8192
          memberId: "b7c77e3c760261fd"
          clusterId: "30149cb9ad7329c7"
          term: 2
          index: 28
          committed: 28
          applied: 28
          snapshot: 3
          databaseBytes: 24576
          logBytes: 64004096
          damaged: false
          revision: 100000005
          content:
            clusterId: "30149cb9ad7329c7"
            revision: 100000005
            highestRevision: 100000005
            log:
              term: 2
              index: 28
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
          cluster:
            clusterId: "30149cb9ad7329c7"
            revision: 100000005
            highestRevision: 100000005
            log:
              term: 3
              index: 36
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
              key: -1762097850785648239
              value: 23154
        - kind: "disk.copy"
          data:
            kind: "disk.recoverable"
            files:
              dataDirectory: "/var/lib/etcd/default.runbook-20270102-141640-9606/old"
              walDirectory: "/var/lib/etcd/default.runbook-20270102-141640-9606/old/member/wal"
              segment: "0000000000000000-0000000000000000.wal"
              end: 2568
              commitAll: "1900000000000087080310ec81b4a7021a0f080310eca8c9edf2c0f5f0e701181400000000000000"
              metaBytes: 8192
            memberId: "28c3611cebe6260a"
            clusterId: "b46863ab1cbd7a57"
            term: 3
            index: 20
            committed: 20
            applied: 20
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
                term: 3
                index: 20
              writes:
              - revision: 2
                keys: 1
                key: -6323329801440051635
                value: 43824
              - revision: 3
                keys: 1
                key: 703340510565120174
                value: 27749
          modified: "2027-01-02T14:15:47.267331063Z"
          retained: true
      etcd3:
        identity:
          clock: "2027-01-02T14:17:35.882950502Z"
        units:
          etcd.service:
            properties:
              ActiveState: "inactive"
              ExecStart: "{ path=/usr/bin/etcd ; argv[]=/usr/bin/etcd $DAEMON_ARGS ; ignore_errors=no ; start_time=[Sat 2027-01-02 14:16:50 UTC] ; stop_time=[Sat 2027-01-02 14:17:03 UTC] ; pid=1693 ; code=exited ; status=0 }"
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
            databaseBytes: 16809984
            walBytes: 64004096
            freeBytes: 73233969152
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
            end: 3240
            commitAll: "1800000000000000080310a3a2ffd2091a0e080210d3e4a8e6b2c9ffe226181c"
            metaBytes: 8192
          memberId: "26c5fe4b2cca3253"
          clusterId: "30149cb9ad7329c7"
          term: 2
          index: 28
          committed: 28
          applied: 28
          snapshot: 3
          databaseBytes: 16809984
          logBytes: 64004096
          damaged: false
          revision: 100000005
          content:
            clusterId: "30149cb9ad7329c7"
            revision: 100000005
            highestRevision: 100000005
            log:
              term: 2
              index: 28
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
          cluster:
            clusterId: "30149cb9ad7329c7"
            revision: 100000005
            highestRevision: 100000005
            log:
              term: 3
              index: 36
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
              key: -1762097850785648239
              value: 23154
        - kind: "disk.copy"
          data:
            kind: "disk.recoverable"
            files:
              dataDirectory: "/var/lib/etcd/default.runbook-20270102-141640-9606/old"
              walDirectory: "/var/lib/etcd/default.runbook-20270102-141640-9606/old/member/wal"
              segment: "0000000000000000-0000000000000000.wal"
              end: 2600
              commitAll: "1900000000000087080310f8efe288041a0f080310eca8c9edf2c0f5f0e701181400000000000000"
              metaBytes: 8192
            memberId: "e7e1d6072db2546c"
            clusterId: "b46863ab1cbd7a57"
            term: 3
            index: 20
            committed: 20
            applied: 20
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
                term: 3
                index: 20
              writes:
              - revision: 2
                keys: 1
                key: -6323329801440051635
                value: 43824
              - revision: 3
                keys: 1
                key: 703340510565120174
                value: 27749
          modified: "2027-01-02T14:15:47.303331061Z"
          retained: true
  hosts:
    etcd1:
      configuration:
        settings:
          etcd:
            "16":
              value: "existing"
        modified:
          /etc/default/etcd: "2027-01-02T14:17:04Z"
      fileSystems:
        "0":
          freeBytes: 73233969152
          freeInodes: 16170474
      peerProbes:
        https://192.0.2.12:2380: null
        https://192.0.2.13:2380: null
      wal:
        memberId: -1221051679021474336
        clusterId: 3464566334647642567
        since: "2027-01-02T14:17:36.995326328Z"
    etcd2:
      configuration:
        settings:
          etcd:
            "16":
              value: "existing"
        modified:
          /etc/default/etcd: "2027-01-02T14:16:50Z"
      fileSystems:
        "0":
          freeBytes: 73233969152
          freeInodes: 16170474
      logs:
        etcd:
          lines:
          - "Starting etcd.service - etcd - highly-available key value store..."
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:16:51.055897Z\",\"caller\":\"embed/config.go:689\",\"msg\":\"Running http and grpc server on single port. This is not recommended for production.\"}"
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:16:51.104893Z\",\"caller\":\"auth/store.go:1241\",\"msg\":\"simple token is not cryptographically signed\"}"
          - "Started etcd.service - etcd - highly-available key value store."
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:17:03.330808Z\",\"caller\":\"etcdserver/server.go:1154\",\"msg\":\"server error\",\"error\":\"the member has been permanently removed from the cluster\"}"
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:17:03.330907Z\",\"caller\":\"etcdserver/server.go:1155\",\"msg\":\"data-dir used by this member must be removed\"}"
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:17:03.395482Z\",\"caller\":\"rafthttp/stream.go:286\",\"msg\":\"closed TCP streaming connection with remote peer\",\"stream-writer-type\":\"stream Message\",\"remote-peer-id\":\"26c5fe4b2cca3253\"}"
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:17:03.405538Z\",\"caller\":\"rafthttp/peer_status.go:66\",\"msg\":\"peer became inactive (message send to peer failed)\",\"peer-id\":\"26c5fe4b2cca3253\",\"error\":\"failed to dial 26c5fe4b2cca3253 on stream MsgApp v2 (context canceled)\"}"
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:17:03.412203Z\",\"caller\":\"rafthttp/stream.go:421\",\"msg\":\"lost TCP streaming connection with remote peer\",\"stream-reader-type\":\"stream Message\",\"local-member-id\":\"b7c77e3c760261fd\",\"remote-peer-id\":\"26c5fe4b2cca3253\",\"error\":\"EOF\"}"
          - "etcd.service: Deactivated successfully."
          staleCount: 0
      peerProbes:
        https://192.0.2.12:2380: null
        https://192.0.2.13:2380: null
      wal:
        memberId: -5204052046260313603
        clusterId: 3464566334647642567
        since: "2027-01-02T14:17:03.411327777Z"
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
          freeBytes: 73233969152
          freeInodes: 16170474
      logs:
        etcd:
          lines:
          - "Starting etcd.service - etcd - highly-available key value store..."
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:16:51.010163Z\",\"caller\":\"embed/config.go:689\",\"msg\":\"Running http and grpc server on single port. This is not recommended for production.\"}"
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:16:51.053993Z\",\"caller\":\"auth/store.go:1241\",\"msg\":\"simple token is not cryptographically signed\"}"
          - "Started etcd.service - etcd - highly-available key value store."
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:17:02.348205Z\",\"caller\":\"rafthttp/stream.go:223\",\"msg\":\"lost TCP streaming connection with remote peer\",\"stream-writer-type\":\"stream Message\",\"local-member-id\":\"26c5fe4b2cca3253\",\"remote-peer-id\":\"ef0df3f7a387dde0\"}"
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:17:03.342345Z\",\"caller\":\"etcdserver/server.go:1154\",\"msg\":\"server error\",\"error\":\"the member has been permanently removed from the cluster\"}"
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:17:03.346442Z\",\"caller\":\"etcdserver/server.go:1155\",\"msg\":\"data-dir used by this member must be removed\"}"
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:17:03.372050Z\",\"caller\":\"rafthttp/peer_status.go:66\",\"msg\":\"peer became inactive (message send to peer failed)\",\"peer-id\":\"b7c77e3c760261fd\",\"error\":\"failed to read b7c77e3c760261fd on stream MsgApp v2 (context canceled)\"}"
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:17:03.372182Z\",\"caller\":\"rafthttp/stream.go:421\",\"msg\":\"lost TCP streaming connection with remote peer\",\"stream-reader-type\":\"stream Message\",\"local-member-id\":\"26c5fe4b2cca3253\",\"remote-peer-id\":\"b7c77e3c760261fd\",\"error\":\"context canceled\"}"
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T14:17:03.373604Z\",\"caller\":\"rafthttp/stream.go:286\",\"msg\":\"closed TCP streaming connection with remote peer\",\"stream-writer-type\":\"stream MsgApp v2\",\"remote-peer-id\":\"ef0df3f7a387dde0\"}"
          - "etcd.service: Deactivated successfully."
          staleCount: 0
      peerProbes:
        https://192.0.2.12:2380: null
        https://192.0.2.13:2380: null
      wal:
        memberId: 2793918742680711763
        clusterId: 3464566334647642567
        since: "2027-01-02T14:17:03.379327779Z"
  services:
    observations:
    - type: "RunningProcess"
      host: "etcd1"
      component: "etcd"
      id: "2263"
      age: "PT34S"
      restarts: 0
      skipsElection: false
    - type: "SkippedCheck"
      subject: "Kubernetes"
      reason: "no examined host has an API server"
  members:
    members:
      etcd1:
        clusterId: "30149cb9ad7329c7"
        revision: 100000005
        highestRevision: 100000005
        log:
          index: 36
        hash: null
      etcd2: null
      etcd3: null
earlier:
  time: "2027-01-02T14:17:30.108218197Z"
  facts:
    hosts:
      etcd1:
        identity:
          clock: "2027-01-02T14:17:26.533300971Z"
        member:
          data:
            freeBytes: 73234239488
      etcd2:
        identity:
          clock: "2027-01-02T14:17:26.498694475Z"
        member:
          data:
            freeBytes: 73234296832
        surviving:
          "0":
            cluster:
              log:
                index: 35
      etcd3:
        identity:
          clock: "2027-01-02T14:17:26.665880365Z"
        member:
          data:
            freeBytes: 73234259968
        surviving:
          "0":
            cluster:
              log:
                index: 35
  hosts:
    etcd1:
      fileSystems:
        "0":
          freeBytes: 73234186240
      wal:
        since: "2027-01-02T14:17:28.023326715Z"
    etcd2:
      fileSystems:
        "0":
          freeBytes: 73234186240
    etcd3:
      fileSystems:
        "0":
          freeBytes: 73234182144
          freeInodes: 16170473
  services:
    observations:
      "0":
        age: "PT25S"
  members:
    members:
      etcd1:
        log:
          index: 35
