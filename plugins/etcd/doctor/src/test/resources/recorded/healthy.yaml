evidence:
  time: "2027-01-02T14:15:37.045493936Z"
  addresses:
    etcd1: "192.0.2.11"
    etcd2: "192.0.2.12"
    etcd3: "192.0.2.13"
  facts:
    hosts:
      etcd1:
        host: "etcd1"
        identity:
          user: "root"
          uid: 0
          hostname: "etcd1"
          clock: "2027-01-02T14:15:24.270662560Z"
        clockSkew: "PT0S"
        tools:
          dd:
            path: "/usr/bin/dd"
            version: ""
          etcd:
            path: "/usr/bin/etcd"
            version: "etcd Version: 3.5.16"
          etcdctl:
            path: "/usr/bin/etcdctl"
            version: "etcdctl version: 3.5.16"
          etcdutl:
            path: "/usr/bin/etcdutl"
            version: "etcdutl version: 3.5.16"
          flock:
            path: "/usr/bin/flock"
            version: ""
          mv:
            path: "/usr/bin/mv"
            version: ""
          setsid:
            path: "/usr/bin/setsid"
            version: ""
          sha256sum:
            path: "/usr/bin/sha256sum"
            version: ""
          systemctl:
            path: "/usr/bin/systemctl"
            version: ""
          timeout:
            path: "/usr/bin/timeout"
            version: ""
        units:
          etcd.service:
            unit: "etcd.service"
            properties:
              ActiveState: "active"
              BindsTo: ""
              DropInPaths: ""
              Environment: "DAEMON_ARGS= ETCD_NAME=etcd1 ETCD_DATA_DIR=/var/lib/etcd/default"
              EnvironmentFiles: "/etc/default/etcd (ignore_errors=yes)"
              ExecStart: "{ path=/usr/bin/etcd ; argv[]=/usr/bin/etcd $DAEMON_ARGS ; ignore_errors=no ; start_time=[Sat 2027-01-02 14:15:12 UTC] ; stop_time=[n/a] ; pid=82 ; code=(null) ; status=0/0 }"
              FragmentPath: "/usr/lib/systemd/system/etcd.service"
              LoadState: "loaded"
              Names: "etcd.service etcd2.service"
              PartOf: ""
              Requires: "sysinit.target system.slice"
              SubState: "running"
              User: "etcd"
            dropInFolderExists: false
        containers: []
        member:
          name: "etcd1"
          peerUrls:
          - "https://192.0.2.11:2380"
          clientUrls:
          - "https://192.0.2.11:2379"
          access:
            host: "127.0.0.1"
            port: 2379
            tls:
              caFile: "/etc/etcd/pki/ca.crt"
              identity:
                certificate: "/etc/etcd/pki/server.crt"
                key: "/etc/etcd/pki/server.key"
          source:
            kind: "source.systemd-unit"
            unit: "etcd.service"
            environmentFiles:
            - path: "/etc/default/etcd"
              text: "ETCD_NAME=etcd1\nETCD_DATA_DIR=/var/lib/etcd/default\nETCD_LISTEN_PEER_URLS=https://192.0.2.11:2380\nETCD_LISTEN_CLIENT_URLS=https://127.0.0.1:2379,https://192.0.2.11:2379\nETCD_INITIAL_ADVERTISE_PEER_URLS=https://192.0.2.11:2380\nETCD_ADVERTISE_CLIENT_URLS=https://192.0.2.11:2379\nETCD_INITIAL_CLUSTER=etcd1=https://192.0.2.11:2380,etcd2=https://192.0.2.12:2380,etcd3=https://192.0.2.13:2380\nETCD_INITIAL_CLUSTER_STATE=new\nETCD_INITIAL_CLUSTER_TOKEN=etcd-722d840a\nETCD_CERT_FILE=/etc/etcd/pki/server.crt\nETCD_KEY_FILE=/etc/etcd/pki/server.key\nETCD_TRUSTED_CA_FILE=/etc/etcd/pki/ca.crt\nETCD_CLIENT_CERT_AUTH=true\nETCD_PEER_CERT_FILE=/etc/etcd/pki/peer.crt\nETCD_PEER_KEY_FILE=/etc/etcd/pki/peer.key\nETCD_PEER_TRUSTED_CA_FILE=/etc/etcd/pki/ca.crt\nETCD_PEER_CLIENT_CERT_AUTH=true\n"
              attributes:
                mode: "0644"
                uid: 0
                gid: 0
          flags:
            advertise-client-urls: "https://192.0.2.11:2379"
            cert-file: "/etc/etcd/pki/server.crt"
            client-cert-auth: "true"
            data-dir: "/var/lib/etcd/default"
            initial-advertise-peer-urls: "https://192.0.2.11:2380"
            initial-cluster: "etcd1=https://192.0.2.11:2380,etcd2=https://192.0.2.12:2380,etcd3=https://192.0.2.13:2380"
            initial-cluster-state: "new"
            initial-cluster-token: "etcd-722d840a"
            key-file: "/etc/etcd/pki/server.key"
            listen-client-urls: "https://127.0.0.1:2379,https://192.0.2.11:2379"
            listen-peer-urls: "https://192.0.2.11:2380"
            name: "etcd1"
            peer-cert-file: "/etc/etcd/pki/peer.crt"
            peer-client-cert-auth: "true"
            peer-key-file: "/etc/etcd/pki/peer.key"
            peer-trusted-ca-file: "/etc/etcd/pki/ca.crt"
            trusted-ca-file: "/etc/etcd/pki/ca.crt"
          data:
            path: "/var/lib/etcd/default"
            present: true
            attributes:
              mode: "0700"
              uid: 100
              gid: 102
            mountPoint: false
            databaseBytes: 16801792
            walBytes: 128004096
            freeBytes: 73191763968
            memberPresent: true
          live:
            kind: "status.reachable"
            memberId: "c3c9901644b533e5"
            clusterId: "b46863ab1cbd7a57"
            leaderId: "c3c9901644b533e5"
            version: "3.5.16"
            revision: 1
            members:
            - id: "28c3611cebe6260a"
              name: "etcd2"
              peerUrls:
              - "https://192.0.2.12:2380"
              learner: false
            - id: "c3c9901644b533e5"
              name: "etcd1"
              peerUrls:
              - "https://192.0.2.11:2380"
              learner: false
            - id: "e7e1d6072db2546c"
              name: "etcd3"
              peerUrls:
              - "https://192.0.2.13:2380"
              learner: false
            alarms: []
            apiServers: []
            database:
              size: 20480
              inUse: 16384
        certificates:
        - path: "/etc/etcd/pki/server.crt"
          subject: "CN=etcd1"
          notAfter: "2029-01-01T13:14:55Z"
          names:
          - "etcd1"
          - "localhost"
          - "192.0.2.11"
          - "127.0.0.1"
        - path: "/etc/etcd/pki/ca.crt"
          subject: "CN=etcd-ca"
          notAfter: "2029-01-01T13:14:48Z"
        - path: "/etc/etcd/pki/peer.crt"
          subject: "CN=etcd1"
          notAfter: "2029-01-01T13:14:55Z"
          names:
          - "etcd1"
          - "localhost"
          - "192.0.2.11"
          - "127.0.0.1"
        problems: []
        start:
        - requirement:
            kind: "requirement.path"
            component: "etcd"
            fileType: "PLAIN_FILE"
            path: "/usr/lib/systemd/system/etcd.service"
        - requirement:
            kind: "requirement.path"
            component: "etcd"
            fileType: "PROGRAM"
            path: "/usr/bin/etcd"
        - requirement:
            kind: "requirement.path"
            component: "etcd"
            fileType: "FILE"
            path: "/etc/etcd/pki/peer.crt"
            user: "etcd"
        - requirement:
            kind: "requirement.path"
            component: "etcd"
            fileType: "FILE"
            path: "/etc/etcd/pki/ca.crt"
            user: "etcd"
        - requirement:
            kind: "requirement.path"
            component: "etcd"
            fileType: "FILE"
            path: "/etc/etcd/pki/server.key"
            user: "etcd"
        - requirement:
            kind: "requirement.path"
            component: "etcd"
            fileType: "FILE"
            path: "/etc/etcd/pki/server.crt"
            user: "etcd"
        - requirement:
            kind: "requirement.path"
            component: "etcd"
            fileType: "FILE"
            path: "/etc/etcd/pki/peer.key"
            user: "etcd"
        paths: []
      etcd2:
        host: "etcd2"
        identity:
          user: "root"
          uid: 0
          hostname: "etcd2"
          clock: "2027-01-02T14:15:24.289732966Z"
        clockSkew: "PT0S"
        tools:
          dd:
            path: "/usr/bin/dd"
            version: ""
          etcd:
            path: "/usr/bin/etcd"
            version: "etcd Version: 3.5.16"
          etcdctl:
            path: "/usr/bin/etcdctl"
            version: "etcdctl version: 3.5.16"
          etcdutl:
            path: "/usr/bin/etcdutl"
            version: "etcdutl version: 3.5.16"
          flock:
            path: "/usr/bin/flock"
            version: ""
          mv:
            path: "/usr/bin/mv"
            version: ""
          setsid:
            path: "/usr/bin/setsid"
            version: ""
          sha256sum:
            path: "/usr/bin/sha256sum"
            version: ""
          systemctl:
            path: "/usr/bin/systemctl"
            version: ""
          timeout:
            path: "/usr/bin/timeout"
            version: ""
        units:
          etcd.service:
            unit: "etcd.service"
            properties:
              ActiveState: "active"
              BindsTo: ""
              DropInPaths: ""
              Environment: "DAEMON_ARGS= ETCD_NAME=etcd2 ETCD_DATA_DIR=/var/lib/etcd/default"
              EnvironmentFiles: "/etc/default/etcd (ignore_errors=yes)"
              ExecStart: "{ path=/usr/bin/etcd ; argv[]=/usr/bin/etcd $DAEMON_ARGS ; ignore_errors=no ; start_time=[Sat 2027-01-02 14:15:12 UTC] ; stop_time=[n/a] ; pid=82 ; code=(null) ; status=0/0 }"
              FragmentPath: "/usr/lib/systemd/system/etcd.service"
              LoadState: "loaded"
              Names: "etcd.service etcd2.service"
              PartOf: ""
              Requires: "system.slice sysinit.target"
              SubState: "running"
              User: "etcd"
            dropInFolderExists: false
        containers: []
        member:
          name: "etcd2"
          peerUrls:
          - "https://192.0.2.12:2380"
          clientUrls:
          - "https://192.0.2.12:2379"
          access:
            host: "127.0.0.1"
            port: 2379
            tls:
              caFile: "/etc/etcd/pki/ca.crt"
              identity:
                certificate: "/etc/etcd/pki/server.crt"
                key: "/etc/etcd/pki/server.key"
          source:
            kind: "source.systemd-unit"
            unit: "etcd.service"
            environmentFiles:
            - path: "/etc/default/etcd"
              text: "ETCD_NAME=etcd2\nETCD_DATA_DIR=/var/lib/etcd/default\nETCD_LISTEN_PEER_URLS=https://192.0.2.12:2380\nETCD_LISTEN_CLIENT_URLS=https://127.0.0.1:2379,https://192.0.2.12:2379\nETCD_INITIAL_ADVERTISE_PEER_URLS=https://192.0.2.12:2380\nETCD_ADVERTISE_CLIENT_URLS=https://192.0.2.12:2379\nETCD_INITIAL_CLUSTER=etcd1=https://192.0.2.11:2380,etcd2=https://192.0.2.12:2380,etcd3=https://192.0.2.13:2380\nETCD_INITIAL_CLUSTER_STATE=new\nETCD_INITIAL_CLUSTER_TOKEN=etcd-722d840a\nETCD_CERT_FILE=/etc/etcd/pki/server.crt\nETCD_KEY_FILE=/etc/etcd/pki/server.key\nETCD_TRUSTED_CA_FILE=/etc/etcd/pki/ca.crt\nETCD_CLIENT_CERT_AUTH=true\nETCD_PEER_CERT_FILE=/etc/etcd/pki/peer.crt\nETCD_PEER_KEY_FILE=/etc/etcd/pki/peer.key\nETCD_PEER_TRUSTED_CA_FILE=/etc/etcd/pki/ca.crt\nETCD_PEER_CLIENT_CERT_AUTH=true\n"
              attributes:
                mode: "0644"
                uid: 0
                gid: 0
          flags:
            advertise-client-urls: "https://192.0.2.12:2379"
            cert-file: "/etc/etcd/pki/server.crt"
            client-cert-auth: "true"
            data-dir: "/var/lib/etcd/default"
            initial-advertise-peer-urls: "https://192.0.2.12:2380"
            initial-cluster: "etcd1=https://192.0.2.11:2380,etcd2=https://192.0.2.12:2380,etcd3=https://192.0.2.13:2380"
            initial-cluster-state: "new"
            initial-cluster-token: "etcd-722d840a"
            key-file: "/etc/etcd/pki/server.key"
            listen-client-urls: "https://127.0.0.1:2379,https://192.0.2.12:2379"
            listen-peer-urls: "https://192.0.2.12:2380"
            name: "etcd2"
            peer-cert-file: "/etc/etcd/pki/peer.crt"
            peer-client-cert-auth: "true"
            peer-key-file: "/etc/etcd/pki/peer.key"
            peer-trusted-ca-file: "/etc/etcd/pki/ca.crt"
            trusted-ca-file: "/etc/etcd/pki/ca.crt"
          data:
            path: "/var/lib/etcd/default"
            present: true
            attributes:
              mode: "0700"
              uid: 100
              gid: 102
            mountPoint: false
            databaseBytes: 16801792
            walBytes: 128004096
            freeBytes: 73191809024
            memberPresent: true
          live:
            kind: "status.reachable"
            memberId: "28c3611cebe6260a"
            clusterId: "b46863ab1cbd7a57"
            leaderId: "c3c9901644b533e5"
            version: "3.5.16"
            revision: 1
            members:
            - id: "28c3611cebe6260a"
              name: "etcd2"
              peerUrls:
              - "https://192.0.2.12:2380"
              learner: false
            - id: "c3c9901644b533e5"
              name: "etcd1"
              peerUrls:
              - "https://192.0.2.11:2380"
              learner: false
            - id: "e7e1d6072db2546c"
              name: "etcd3"
              peerUrls:
              - "https://192.0.2.13:2380"
              learner: false
            alarms: []
            apiServers: []
            database:
              size: 20480
              inUse: 20480
        certificates:
        - path: "/etc/etcd/pki/server.crt"
          subject: "CN=etcd2"
          notAfter: "2029-01-01T13:14:55Z"
          names:
          - "etcd2"
          - "localhost"
          - "192.0.2.12"
          - "127.0.0.1"
        - path: "/etc/etcd/pki/ca.crt"
          subject: "CN=etcd-ca"
          notAfter: "2029-01-01T13:14:48Z"
        - path: "/etc/etcd/pki/peer.crt"
          subject: "CN=etcd2"
          notAfter: "2029-01-01T13:14:55Z"
          names:
          - "etcd2"
          - "localhost"
          - "192.0.2.12"
          - "127.0.0.1"
        problems: []
        start:
        - requirement:
            kind: "requirement.path"
            component: "etcd"
            fileType: "PLAIN_FILE"
            path: "/usr/lib/systemd/system/etcd.service"
        - requirement:
            kind: "requirement.path"
            component: "etcd"
            fileType: "PROGRAM"
            path: "/usr/bin/etcd"
        - requirement:
            kind: "requirement.path"
            component: "etcd"
            fileType: "FILE"
            path: "/etc/etcd/pki/peer.crt"
            user: "etcd"
        - requirement:
            kind: "requirement.path"
            component: "etcd"
            fileType: "FILE"
            path: "/etc/etcd/pki/ca.crt"
            user: "etcd"
        - requirement:
            kind: "requirement.path"
            component: "etcd"
            fileType: "FILE"
            path: "/etc/etcd/pki/server.key"
            user: "etcd"
        - requirement:
            kind: "requirement.path"
            component: "etcd"
            fileType: "FILE"
            path: "/etc/etcd/pki/server.crt"
            user: "etcd"
        - requirement:
            kind: "requirement.path"
            component: "etcd"
            fileType: "FILE"
            path: "/etc/etcd/pki/peer.key"
            user: "etcd"
        paths: []
      etcd3:
        host: "etcd3"
        identity:
          user: "root"
          uid: 0
          hostname: "etcd3"
          clock: "2027-01-02T14:15:24.274232068Z"
        clockSkew: "PT0S"
        tools:
          dd:
            path: "/usr/bin/dd"
            version: ""
          etcd:
            path: "/usr/bin/etcd"
            version: "etcd Version: 3.5.16"
          etcdctl:
            path: "/usr/bin/etcdctl"
            version: "etcdctl version: 3.5.16"
          etcdutl:
            path: "/usr/bin/etcdutl"
            version: "etcdutl version: 3.5.16"
          flock:
            path: "/usr/bin/flock"
            version: ""
          mv:
            path: "/usr/bin/mv"
            version: ""
          setsid:
            path: "/usr/bin/setsid"
            version: ""
          sha256sum:
            path: "/usr/bin/sha256sum"
            version: ""
          systemctl:
            path: "/usr/bin/systemctl"
            version: ""
          timeout:
            path: "/usr/bin/timeout"
            version: ""
        units:
          etcd.service:
            unit: "etcd.service"
            properties:
              ActiveState: "active"
              BindsTo: ""
              DropInPaths: ""
              Environment: "DAEMON_ARGS= ETCD_NAME=etcd3 ETCD_DATA_DIR=/var/lib/etcd/default"
              EnvironmentFiles: "/etc/default/etcd (ignore_errors=yes)"
              ExecStart: "{ path=/usr/bin/etcd ; argv[]=/usr/bin/etcd $DAEMON_ARGS ; ignore_errors=no ; start_time=[Sat 2027-01-02 14:15:12 UTC] ; stop_time=[n/a] ; pid=82 ; code=(null) ; status=0/0 }"
              FragmentPath: "/usr/lib/systemd/system/etcd.service"
              LoadState: "loaded"
              Names: "etcd.service etcd2.service"
              PartOf: ""
              Requires: "system.slice sysinit.target"
              SubState: "running"
              User: "etcd"
            dropInFolderExists: false
        containers: []
        member:
          name: "etcd3"
          peerUrls:
          - "https://192.0.2.13:2380"
          clientUrls:
          - "https://192.0.2.13:2379"
          access:
            host: "127.0.0.1"
            port: 2379
            tls:
              caFile: "/etc/etcd/pki/ca.crt"
              identity:
                certificate: "/etc/etcd/pki/server.crt"
                key: "/etc/etcd/pki/server.key"
          source:
            kind: "source.systemd-unit"
            unit: "etcd.service"
            environmentFiles:
            - path: "/etc/default/etcd"
              text: "ETCD_NAME=etcd3\nETCD_DATA_DIR=/var/lib/etcd/default\nETCD_LISTEN_PEER_URLS=https://192.0.2.13:2380\nETCD_LISTEN_CLIENT_URLS=https://127.0.0.1:2379,https://192.0.2.13:2379\nETCD_INITIAL_ADVERTISE_PEER_URLS=https://192.0.2.13:2380\nETCD_ADVERTISE_CLIENT_URLS=https://192.0.2.13:2379\nETCD_INITIAL_CLUSTER=etcd1=https://192.0.2.11:2380,etcd2=https://192.0.2.12:2380,etcd3=https://192.0.2.13:2380\nETCD_INITIAL_CLUSTER_STATE=new\nETCD_INITIAL_CLUSTER_TOKEN=etcd-722d840a\nETCD_CERT_FILE=/etc/etcd/pki/server.crt\nETCD_KEY_FILE=/etc/etcd/pki/server.key\nETCD_TRUSTED_CA_FILE=/etc/etcd/pki/ca.crt\nETCD_CLIENT_CERT_AUTH=true\nETCD_PEER_CERT_FILE=/etc/etcd/pki/peer.crt\nETCD_PEER_KEY_FILE=/etc/etcd/pki/peer.key\nETCD_PEER_TRUSTED_CA_FILE=/etc/etcd/pki/ca.crt\nETCD_PEER_CLIENT_CERT_AUTH=true\n"
              attributes:
                mode: "0644"
                uid: 0
                gid: 0
          flags:
            advertise-client-urls: "https://192.0.2.13:2379"
            cert-file: "/etc/etcd/pki/server.crt"
            client-cert-auth: "true"
            data-dir: "/var/lib/etcd/default"
            initial-advertise-peer-urls: "https://192.0.2.13:2380"
            initial-cluster: "etcd1=https://192.0.2.11:2380,etcd2=https://192.0.2.12:2380,etcd3=https://192.0.2.13:2380"
            initial-cluster-state: "new"
            initial-cluster-token: "etcd-722d840a"
            key-file: "/etc/etcd/pki/server.key"
            listen-client-urls: "https://127.0.0.1:2379,https://192.0.2.13:2379"
            listen-peer-urls: "https://192.0.2.13:2380"
            name: "etcd3"
            peer-cert-file: "/etc/etcd/pki/peer.crt"
            peer-client-cert-auth: "true"
            peer-key-file: "/etc/etcd/pki/peer.key"
            peer-trusted-ca-file: "/etc/etcd/pki/ca.crt"
            trusted-ca-file: "/etc/etcd/pki/ca.crt"
          data:
            path: "/var/lib/etcd/default"
            present: true
            attributes:
              mode: "0700"
              uid: 100
              gid: 102
            mountPoint: false
            databaseBytes: 16801792
            walBytes: 128004096
            freeBytes: 73191788544
            memberPresent: true
          live:
            kind: "status.reachable"
            memberId: "e7e1d6072db2546c"
            clusterId: "b46863ab1cbd7a57"
            leaderId: "c3c9901644b533e5"
            version: "3.5.16"
            revision: 1
            members:
            - id: "28c3611cebe6260a"
              name: "etcd2"
              peerUrls:
              - "https://192.0.2.12:2380"
              learner: false
            - id: "c3c9901644b533e5"
              name: "etcd1"
              peerUrls:
              - "https://192.0.2.11:2380"
              learner: false
            - id: "e7e1d6072db2546c"
              name: "etcd3"
              peerUrls:
              - "https://192.0.2.13:2380"
              learner: false
            alarms: []
            apiServers: []
            database:
              size: 20480
              inUse: 16384
        certificates:
        - path: "/etc/etcd/pki/server.crt"
          subject: "CN=etcd3"
          notAfter: "2029-01-01T13:14:55Z"
          names:
          - "etcd3"
          - "localhost"
          - "192.0.2.13"
          - "127.0.0.1"
        - path: "/etc/etcd/pki/ca.crt"
          subject: "CN=etcd-ca"
          notAfter: "2029-01-01T13:14:48Z"
        - path: "/etc/etcd/pki/peer.crt"
          subject: "CN=etcd3"
          notAfter: "2029-01-01T13:14:55Z"
          names:
          - "etcd3"
          - "localhost"
          - "192.0.2.13"
          - "127.0.0.1"
        problems: []
        start:
        - requirement:
            kind: "requirement.path"
            component: "etcd"
            fileType: "PLAIN_FILE"
            path: "/usr/lib/systemd/system/etcd.service"
        - requirement:
            kind: "requirement.path"
            component: "etcd"
            fileType: "PROGRAM"
            path: "/usr/bin/etcd"
        - requirement:
            kind: "requirement.path"
            component: "etcd"
            fileType: "FILE"
            path: "/etc/etcd/pki/peer.crt"
            user: "etcd"
        - requirement:
            kind: "requirement.path"
            component: "etcd"
            fileType: "FILE"
            path: "/etc/etcd/pki/ca.crt"
            user: "etcd"
        - requirement:
            kind: "requirement.path"
            component: "etcd"
            fileType: "FILE"
            path: "/etc/etcd/pki/server.key"
            user: "etcd"
        - requirement:
            kind: "requirement.path"
            component: "etcd"
            fileType: "FILE"
            path: "/etc/etcd/pki/server.crt"
            user: "etcd"
        - requirement:
            kind: "requirement.path"
            component: "etcd"
            fileType: "FILE"
            path: "/etc/etcd/pki/peer.key"
            user: "etcd"
        paths: []
    groups:
      all:
      - "etcd1"
      - "etcd2"
      - "etcd3"
      etcd:
      - "etcd1"
      - "etcd2"
      - "etcd3"
      kube_control_plane: []
      ungrouped: []
    unreachable: []
    forSteps:
      storedPeers: []
      directories: []
      certificates:
      - host: "etcd1"
        path: "/etc/etcd/pki/ca.crt"
        role: "CONTROL_PLANE"
        subject: "CN=etcd-ca"
        issuer: "CN=etcd-ca"
        names: []
        notAfter: "2029-01-01T13:14:48Z"
        authority: true
        written: "-----BEGIN CERTIFICATE-----\nMIIBRTCB66ADAgECAhAA5iT/RF/ztzZkQMqM5iP5MAoGCCqGSM49BAMCMBIxEDAO\nBgNVBAMMB2V0Y2QtY2EwHhcNMjcwMTAyMTMxNDQ4WhcNMjkwMTAxMTMxNDQ4WjAS\nMRAwDgYDVQQDDAdldGNkLWNhMFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAE5Ayw\nGdqL84M3pOrSxvmCqO5oXApsM/3i4hGi7b3POFLLrYxFVQavCsbbvGTsLmHhxQTY\n9Nvc0hYg/qoSQbIdKKMjMCEwDwYDVR0TAQH/BAUwAwEB/zAOBgNVHQ8BAf8EBAMC\nAoQwCgYIKoZIzj0EAwIDSQAwRgIhAImm9GjahvXmL8FY0OwjlHnCCCR6kqR2q3aJ\n0eHmE+W0AiEA3abR8RcHFEi9d/NTRJ9b2AIySaEBLVmVeFxavXdikEo=\n-----END CERTIFICATE-----"
        mountedBy: []
      - host: "etcd1"
        path: "/etc/etcd/pki/healthcheck-client.crt"
        role: "CONTROL_PLANE"
        subject: "CN=healthcheck-client"
        issuer: "CN=etcd-ca"
        names: []
        notAfter: "2029-01-01T13:14:55Z"
        authority: false
        written: "-----BEGIN CERTIFICATE-----\nMIIBYTCCAQegAwIBAgIQAJ8MWUIGTBTe+6eFL5/YGDAKBggqhkjOPQQDAjASMRAw\nDgYDVQQDDAdldGNkLWNhMB4XDTI3MDEwMjEzMTQ1NVoXDTI5MDEwMTEzMTQ1NVow\nHTEbMBkGA1UEAwwSaGVhbHRoY2hlY2stY2xpZW50MFkwEwYHKoZIzj0CAQYIKoZI\nzj0DAQcDQgAEO5sofowd5kEGAFnekochUsCKpUMK6UtcbjnX6XWu6feOhtsRI7Wb\ngkm1sRS4J0uJoPyAZbWeY05jMX9hvcwzOaM0MDIwDgYDVR0PAQH/BAQDAgeAMCAG\nA1UdJQEB/wQWMBQGCCsGAQUFBwMBBggrBgEFBQcDAjAKBggqhkjOPQQDAgNIADBF\nAiEAt7PX9olV1NxNZ34t3qkncQwHA6xFBpkXTUXfpjrRHNACIHLD970icamykvNO\nFLZGw8lowZ2rRT5Ug3kZDvfe+imt\n-----END CERTIFICATE-----"
        mountedBy: []
      - host: "etcd1"
        path: "/etc/etcd/pki/peer.crt"
        role: "CONTROL_PLANE"
        subject: "CN=etcd1"
        issuer: "CN=etcd-ca"
        names:
        - "etcd1"
        - "localhost"
        - "192.0.2.11"
        - "127.0.0.1"
        notAfter: "2029-01-01T13:14:55Z"
        authority: false
        written: "-----BEGIN CERTIFICATE-----\nMIIBfzCCASWgAwIBAgIPPgbPaKj8FChwun4FDOM0MAoGCCqGSM49BAMCMBIxEDAO\nBgNVBAMMB2V0Y2QtY2EwHhcNMjcwMTAyMTMxNDU1WhcNMjkwMTAxMTMxNDU1WjAQ\nMQ4wDAYDVQQDDAVldGNkMTBZMBMGByqGSM49AgEGCCqGSM49AwEHA0IABNdUELpN\n/UGo59VAujTLJEsYL0BJQE7/f11Da0PZT4EJpiOdAbtOmkx6wPSEZb9MRUFNRQmT\nLsi4/iAIMFW+C5CjYDBeMA4GA1UdDwEB/wQEAwIHgDAgBgNVHSUBAf8EFjAUBggr\nBgEFBQcDAQYIKwYBBQUHAwIwKgYDVR0RAQH/BCAwHoIFZXRjZDGCCWxvY2FsaG9z\ndIcECtVTC4cEfwAAATAKBggqhkjOPQQDAgNIADBFAiEA0pPxSx39qdY2T6Qyv8lq\n/XhaTHeGDo1y7JY48o087ioCIAummT2atOyKvZPsSo3xGNIsic4CXk+W1rA/Ed+e\nOR2k\n-----END CERTIFICATE-----"
        mountedBy: []
      - host: "etcd1"
        path: "/etc/etcd/pki/server.crt"
        role: "CONTROL_PLANE"
        subject: "CN=etcd1"
        issuer: "CN=etcd-ca"
        names:
        - "etcd1"
        - "localhost"
        - "192.0.2.11"
        - "127.0.0.1"
        notAfter: "2029-01-01T13:14:55Z"
        authority: false
        written: "-----BEGIN CERTIFICATE-----\nMIIBgDCCASWgAwIBAgIPNN8C4N+uKT/uoxOTtW8WMAoGCCqGSM49BAMCMBIxEDAO\nBgNVBAMMB2V0Y2QtY2EwHhcNMjcwMTAyMTMxNDU1WhcNMjkwMTAxMTMxNDU1WjAQ\nMQ4wDAYDVQQDDAVldGNkMTBZMBMGByqGSM49AgEGCCqGSM49AwEHA0IABBeAH8ey\nDLt/seiWiOsMBMF7tXY0kh2lLZJbESe+ZIvQcMqNesxoyHEm6oikaKCyQM/Vbb1Y\nkYGV/pw8caSrY7WjYDBeMA4GA1UdDwEB/wQEAwIHgDAgBgNVHSUBAf8EFjAUBggr\nBgEFBQcDAQYIKwYBBQUHAwIwKgYDVR0RAQH/BCAwHoIFZXRjZDGCCWxvY2FsaG9z\ndIcECtVTC4cEfwAAATAKBggqhkjOPQQDAgNJADBGAiEAvA+AenkeS0T1pxdRY8AZ\nC0l9+iHFvq4xqsjyxS1OSsACIQDB33aEIcVUADvE25pj3OnBqh4uilGKHlcHcwCq\nJq6tLQ==\n-----END CERTIFICATE-----"
        mountedBy: []
      - host: "etcd2"
        path: "/etc/etcd/pki/ca.crt"
        role: "CONTROL_PLANE"
        subject: "CN=etcd-ca"
        issuer: "CN=etcd-ca"
        names: []
        notAfter: "2029-01-01T13:14:48Z"
        authority: true
        written: "-----BEGIN CERTIFICATE-----\nMIIBRTCB66ADAgECAhAA5iT/RF/ztzZkQMqM5iP5MAoGCCqGSM49BAMCMBIxEDAO\nBgNVBAMMB2V0Y2QtY2EwHhcNMjcwMTAyMTMxNDQ4WhcNMjkwMTAxMTMxNDQ4WjAS\nMRAwDgYDVQQDDAdldGNkLWNhMFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAE5Ayw\nGdqL84M3pOrSxvmCqO5oXApsM/3i4hGi7b3POFLLrYxFVQavCsbbvGTsLmHhxQTY\n9Nvc0hYg/qoSQbIdKKMjMCEwDwYDVR0TAQH/BAUwAwEB/zAOBgNVHQ8BAf8EBAMC\nAoQwCgYIKoZIzj0EAwIDSQAwRgIhAImm9GjahvXmL8FY0OwjlHnCCCR6kqR2q3aJ\n0eHmE+W0AiEA3abR8RcHFEi9d/NTRJ9b2AIySaEBLVmVeFxavXdikEo=\n-----END CERTIFICATE-----"
        mountedBy: []
      - host: "etcd2"
        path: "/etc/etcd/pki/healthcheck-client.crt"
        role: "CONTROL_PLANE"
        subject: "CN=healthcheck-client"
        issuer: "CN=etcd-ca"
        names: []
        notAfter: "2029-01-01T13:14:55Z"
        authority: false
        written: "-----BEGIN CERTIFICATE-----\nMIIBYDCCAQegAwIBAgIQAONBRkrUbORomK335ZZmLDAKBggqhkjOPQQDAjASMRAw\nDgYDVQQDDAdldGNkLWNhMB4XDTI3MDEwMjEzMTQ1NVoXDTI5MDEwMTEzMTQ1NVow\nHTEbMBkGA1UEAwwSaGVhbHRoY2hlY2stY2xpZW50MFkwEwYHKoZIzj0CAQYIKoZI\nzj0DAQcDQgAEW1Gu8gHiRIXgOjHGhMKeZFjvsjO0dMELwS7km7OWgXHQTLfrcTrr\nljGbstkkwE5PQwvCNdsOeYbslQ73JK45z6M0MDIwDgYDVR0PAQH/BAQDAgeAMCAG\nA1UdJQEB/wQWMBQGCCsGAQUFBwMBBggrBgEFBQcDAjAKBggqhkjOPQQDAgNHADBE\nAiAyFcFAznqK4E+0iYsyV9KHRQgtBk85x5cOM87GjdRf4QIgNMcEMUpLmy4vIexn\n/Wini87x6iNZxREK1utKEr9+n1U=\n-----END CERTIFICATE-----"
        mountedBy: []
      - host: "etcd2"
        path: "/etc/etcd/pki/peer.crt"
        role: "CONTROL_PLANE"
        subject: "CN=etcd2"
        issuer: "CN=etcd-ca"
        names:
        - "etcd2"
        - "localhost"
        - "192.0.2.12"
        - "127.0.0.1"
        notAfter: "2029-01-01T13:14:55Z"
        authority: false
        written: "-----BEGIN CERTIFICATE-----\nMIIBgTCCASagAwIBAgIQAKPQnPo0uvjShpDd83HBFzAKBggqhkjOPQQDAjASMRAw\nDgYDVQQDDAdldGNkLWNhMB4XDTI3MDEwMjEzMTQ1NVoXDTI5MDEwMTEzMTQ1NVow\nEDEOMAwGA1UEAwwFZXRjZDIwWTATBgcqhkjOPQIBBggqhkjOPQMBBwNCAATIo3D5\nhQVMhEWHjM38BjICzbJ7it1fQ3eHEdEy+2kAhSqNGiDLumnvYabrwHjL/ox5AF7q\n+k0uMTM51tlDvNv9o2AwXjAOBgNVHQ8BAf8EBAMCB4AwIAYDVR0lAQH/BBYwFAYI\nKwYBBQUHAwEGCCsGAQUFBwMCMCoGA1UdEQEB/wQgMB6CBWV0Y2Qygglsb2NhbGhv\nc3SHBArVUwyHBH8AAAEwCgYIKoZIzj0EAwIDSQAwRgIhAL3ThWK3IHLPiGdoQrje\n2pVYH3rlqZ7BFfLyskjQkVMwAiEA1zorrciQ2qzMcQ+gzTASV5mJvmyPA1QMglZ0\n4ZztM7I=\n-----END CERTIFICATE-----"
        mountedBy: []
      - host: "etcd2"
        path: "/etc/etcd/pki/server.crt"
        role: "CONTROL_PLANE"
        subject: "CN=etcd2"
        issuer: "CN=etcd-ca"
        names:
        - "etcd2"
        - "localhost"
        - "192.0.2.12"
        - "127.0.0.1"
        notAfter: "2029-01-01T13:14:55Z"
        authority: false
        written: "-----BEGIN CERTIFICATE-----\nMIIBgDCCASagAwIBAgIQANHCWARW85gSyl2FpygnLjAKBggqhkjOPQQDAjASMRAw\nDgYDVQQDDAdldGNkLWNhMB4XDTI3MDEwMjEzMTQ1NVoXDTI5MDEwMTEzMTQ1NVow\nEDEOMAwGA1UEAwwFZXRjZDIwWTATBgcqhkjOPQIBBggqhkjOPQMBBwNCAATbFqrf\n3WAccE1sPBkaxWwNrffLs4QkLEVl3eQeeu6xe/97sDfn4h08oqVLs9twYJ6NkTu6\nPLI5iTsQNaIXb5i3o2AwXjAOBgNVHQ8BAf8EBAMCB4AwIAYDVR0lAQH/BBYwFAYI\nKwYBBQUHAwEGCCsGAQUFBwMCMCoGA1UdEQEB/wQgMB6CBWV0Y2Qygglsb2NhbGhv\nc3SHBArVUwyHBH8AAAEwCgYIKoZIzj0EAwIDSAAwRQIhANNClVpcE2RiUXtiYQBx\nM7NNow8z/RWGTz+/6XltucyrAiAjX8ZrAOsChCK6Ek9lehKNrynM6jRsHhEd5jWI\nXhurSg==\n-----END CERTIFICATE-----"
        mountedBy: []
      - host: "etcd3"
        path: "/etc/etcd/pki/ca.crt"
        role: "CONTROL_PLANE"
        subject: "CN=etcd-ca"
        issuer: "CN=etcd-ca"
        names: []
        notAfter: "2029-01-01T13:14:48Z"
        authority: true
        written: "-----BEGIN CERTIFICATE-----\nMIIBRTCB66ADAgECAhAA5iT/RF/ztzZkQMqM5iP5MAoGCCqGSM49BAMCMBIxEDAO\nBgNVBAMMB2V0Y2QtY2EwHhcNMjcwMTAyMTMxNDQ4WhcNMjkwMTAxMTMxNDQ4WjAS\nMRAwDgYDVQQDDAdldGNkLWNhMFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAE5Ayw\nGdqL84M3pOrSxvmCqO5oXApsM/3i4hGi7b3POFLLrYxFVQavCsbbvGTsLmHhxQTY\n9Nvc0hYg/qoSQbIdKKMjMCEwDwYDVR0TAQH/BAUwAwEB/zAOBgNVHQ8BAf8EBAMC\nAoQwCgYIKoZIzj0EAwIDSQAwRgIhAImm9GjahvXmL8FY0OwjlHnCCCR6kqR2q3aJ\n0eHmE+W0AiEA3abR8RcHFEi9d/NTRJ9b2AIySaEBLVmVeFxavXdikEo=\n-----END CERTIFICATE-----"
        mountedBy: []
      - host: "etcd3"
        path: "/etc/etcd/pki/healthcheck-client.crt"
        role: "CONTROL_PLANE"
        subject: "CN=healthcheck-client"
        issuer: "CN=etcd-ca"
        names: []
        notAfter: "2029-01-01T13:14:55Z"
        authority: false
        written: "-----BEGIN CERTIFICATE-----\nMIIBYTCCAQegAwIBAgIQALtHov/cVAsXAKVz99PraDAKBggqhkjOPQQDAjASMRAw\nDgYDVQQDDAdldGNkLWNhMB4XDTI3MDEwMjEzMTQ1NVoXDTI5MDEwMTEzMTQ1NVow\nHTEbMBkGA1UEAwwSaGVhbHRoY2hlY2stY2xpZW50MFkwEwYHKoZIzj0CAQYIKoZI\nzj0DAQcDQgAEvFlpFRvZmNTN774iUu42JKxLz/aBaFHglORxdIT3r1A52nPfsPJj\nkVtCvSIefXuYFSecoP4hMozatWLZXK0PKaM0MDIwDgYDVR0PAQH/BAQDAgeAMCAG\nA1UdJQEB/wQWMBQGCCsGAQUFBwMBBggrBgEFBQcDAjAKBggqhkjOPQQDAgNIADBF\nAiAtxB5QBEf+n7LdI6eTrWnCszupOK4sUPmHKsBUDTW3ZQIhAPVmSfVd7Fl6HOdx\nSvdSX6aBqNrCbgDTCewESKypdYJU\n-----END CERTIFICATE-----"
        mountedBy: []
      - host: "etcd3"
        path: "/etc/etcd/pki/peer.crt"
        role: "CONTROL_PLANE"
        subject: "CN=etcd3"
        issuer: "CN=etcd-ca"
        names:
        - "etcd3"
        - "localhost"
        - "192.0.2.13"
        - "127.0.0.1"
        notAfter: "2029-01-01T13:14:55Z"
        authority: false
        written: "-----BEGIN CERTIFICATE-----\nMIIBgDCCASagAwIBAgIQANFKLRcI7fo52Trgc9KlaDAKBggqhkjOPQQDAjASMRAw\nDgYDVQQDDAdldGNkLWNhMB4XDTI3MDEwMjEzMTQ1NVoXDTI5MDEwMTEzMTQ1NVow\nEDEOMAwGA1UEAwwFZXRjZDMwWTATBgcqhkjOPQIBBggqhkjOPQMBBwNCAASq8b+E\neGGZFxQ/Y3T0qPx/8sAgXa+itjt+uguM7cHZkO46HKrmSm9E67VeDIk2vE3l46ij\nh+V68oBpzRcrjVcMo2AwXjAOBgNVHQ8BAf8EBAMCB4AwIAYDVR0lAQH/BBYwFAYI\nKwYBBQUHAwEGCCsGAQUFBwMCMCoGA1UdEQEB/wQgMB6CBWV0Y2Qzgglsb2NhbGhv\nc3SHBArVUw2HBH8AAAEwCgYIKoZIzj0EAwIDSAAwRQIhAJL9vTssUh+OHaSHc37t\n4exVDgwPp1sB4GNEzphUnx4nAiAFKY65ieX8CrMaK50lMz/Rv6LnOxi/FhaK2Oqh\nzA2cPg==\n-----END CERTIFICATE-----"
        mountedBy: []
      - host: "etcd3"
        path: "/etc/etcd/pki/server.crt"
        role: "CONTROL_PLANE"
        subject: "CN=etcd3"
        issuer: "CN=etcd-ca"
        names:
        - "etcd3"
        - "localhost"
        - "192.0.2.13"
        - "127.0.0.1"
        notAfter: "2029-01-01T13:14:55Z"
        authority: false
        written: "-----BEGIN CERTIFICATE-----\nMIIBfzCCASWgAwIBAgIPG1qHmhfN/ffy6Wq958UAMAoGCCqGSM49BAMCMBIxEDAO\nBgNVBAMMB2V0Y2QtY2EwHhcNMjcwMTAyMTMxNDU1WhcNMjkwMTAxMTMxNDU1WjAQ\nMQ4wDAYDVQQDDAVldGNkMzBZMBMGByqGSM49AgEGCCqGSM49AwEHA0IABHtgWB3F\ns0Dpz+aL5Xma839eJYo6jRPCF1Dur4T6qR2pFftfzaZHFvOrv7+lh8Hx5grqA4qH\ny/HDUl6n5MdZba+jYDBeMA4GA1UdDwEB/wQEAwIHgDAgBgNVHSUBAf8EFjAUBggr\nBgEFBQcDAQYIKwYBBQUHAwIwKgYDVR0RAQH/BCAwHoIFZXRjZDOCCWxvY2FsaG9z\ndIcECtVTDYcEfwAAATAKBggqhkjOPQQDAgNIADBFAiBu0Uy3qf9j4LJk3Ri8hAj7\n92FfTDzm9GmvCG9lfOV8QQIhAPxTPEZ/s3lz46c+7Byi1iVakGRI7VF6FYsKSM1V\n46eo\n-----END CERTIFICATE-----"
        mountedBy: []
      versions:
        failedProbes: []
        kubelets: {}
        nodesListed: false
      paths: []
      units: []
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
        faults: []
        modified:
          /: "2027-01-02T14:14:57Z"
          /etc/default/etcd: "2027-01-02T14:14:56Z"
          /etc/etcd/pki/ca.crt: "2027-01-02T14:14:56Z"
          /etc/etcd/pki/peer.crt: "2027-01-02T14:14:56Z"
          /etc/etcd/pki/peer.key: "2027-01-02T14:14:56Z"
          /etc/etcd/pki/server.crt: "2027-01-02T14:14:56Z"
          /etc/etcd/pki/server.key: "2027-01-02T14:14:56Z"
          /usr/lib/systemd/system/etcd.service: "2025-03-04T12:56:56Z"
        addresses:
        - "192.0.2.11"
        - "fe80:0000:0000:0000:0042:0aff:fed5:530b"
        - "0000:0000:0000:0000:0000:0000:0000:0001"
      clockOffset: "PT0S"
      fileSystems:
      - mountPoint: "/"
        readOnly: false
        totalBytes: 270553174016
        freeBytes: 73062522880
        totalInodes: 16777216
        freeInodes: 16170815
      logs: {}
      peerProbes:
        https://192.0.2.11:2380:
          type: "ProbeSuccess"
        https://192.0.2.12:2380:
          type: "ProbeSuccess"
        https://192.0.2.13:2380:
          type: "ProbeSuccess"
      strayManifests: []
      movedManifests: {}
      wal:
        memberId: -4338778340678355995
        clusterId: -5446994162731877801
        purged: false
        since: "2027-01-02T14:15:31.639331737Z"
      caKeys: {}
      unfinishedRuns: []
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
        faults: []
        modified:
          /: "2027-01-02T14:14:57Z"
          /etc/default/etcd: "2027-01-02T14:14:56Z"
          /etc/etcd/pki/ca.crt: "2027-01-02T14:14:56Z"
          /etc/etcd/pki/peer.crt: "2027-01-02T14:14:56Z"
          /etc/etcd/pki/peer.key: "2027-01-02T14:14:56Z"
          /etc/etcd/pki/server.crt: "2027-01-02T14:14:56Z"
          /etc/etcd/pki/server.key: "2027-01-02T14:14:56Z"
          /usr/lib/systemd/system/etcd.service: "2025-03-04T12:56:56Z"
        addresses:
        - "192.0.2.12"
        - "fe80:0000:0000:0000:0042:0aff:fed5:530c"
        - "0000:0000:0000:0000:0000:0000:0000:0001"
      clockOffset: "PT0S"
      fileSystems:
      - mountPoint: "/"
        readOnly: false
        totalBytes: 270553174016
        freeBytes: 73062522880
        totalInodes: 16777216
        freeInodes: 16170815
      logs: {}
      peerProbes:
        https://192.0.2.11:2380:
          type: "ProbeSuccess"
        https://192.0.2.12:2380:
          type: "ProbeSuccess"
        https://192.0.2.13:2380:
          type: "ProbeSuccess"
      strayManifests: []
      movedManifests: {}
      wal:
        memberId: 2937298158820402698
        clusterId: -5446994162731877801
        purged: false
        since: "2027-01-02T14:15:31.639331737Z"
      caKeys: {}
      unfinishedRuns: []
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
        faults: []
        modified:
          /: "2027-01-02T14:14:57Z"
          /etc/default/etcd: "2027-01-02T14:14:56Z"
          /etc/etcd/pki/ca.crt: "2027-01-02T14:14:56Z"
          /etc/etcd/pki/peer.crt: "2027-01-02T14:14:56Z"
          /etc/etcd/pki/peer.key: "2027-01-02T14:14:56Z"
          /etc/etcd/pki/server.crt: "2027-01-02T14:14:56Z"
          /etc/etcd/pki/server.key: "2027-01-02T14:14:56Z"
          /usr/lib/systemd/system/etcd.service: "2025-03-04T12:56:56Z"
        addresses:
        - "192.0.2.13"
        - "fe80:0000:0000:0000:0042:0aff:fed5:530d"
        - "0000:0000:0000:0000:0000:0000:0000:0001"
      clockOffset: "PT0S"
      fileSystems:
      - mountPoint: "/"
        readOnly: false
        totalBytes: 270553174016
        freeBytes: 73062522880
        totalInodes: 16777216
        freeInodes: 16170815
      logs: {}
      peerProbes:
        https://192.0.2.11:2380:
          type: "ProbeSuccess"
        https://192.0.2.12:2380:
          type: "ProbeSuccess"
        https://192.0.2.13:2380:
          type: "ProbeSuccess"
      strayManifests: []
      movedManifests: {}
      wal:
        memberId: -1737872654868523924
        clusterId: -5446994162731877801
        purged: false
        since: "2027-01-02T14:15:31.639331737Z"
      caKeys: {}
      unfinishedRuns: []
  storage:
    etcd1:
      openLogs: []
      dataElsewhere: []
      leftovers: {}
      mislaid: []
      renamed: []
    etcd2:
      openLogs: []
      dataElsewhere: []
      leftovers: {}
      mislaid: []
      renamed: []
    etcd3:
      openLogs: []
      dataElsewhere: []
      leftovers: {}
      mislaid: []
      renamed: []
  connectionFailures: {}
  measurements: []
  services:
    observations:
    - type: "RunningProcess"
      host: "etcd1"
      component: "etcd"
      id: "82"
      age: "PT21S"
      restarts: 0
      skipsElection: false
    - type: "RunningProcess"
      host: "etcd2"
      component: "etcd"
      id: "82"
      age: "PT20S"
      restarts: 0
      skipsElection: false
    - type: "RunningProcess"
      host: "etcd3"
      component: "etcd"
      id: "82"
      age: "PT20S"
      restarts: 0
      skipsElection: false
    - type: "SkippedCheck"
      subject: "Kubernetes"
      reason: "no examined host has an API server"
  members:
    members:
      etcd1:
        clusterId: "b46863ab1cbd7a57"
        revision: 1
        highestRevision: 1
        log:
          term: 0
          index: 17
        hash:
          revision: 1
          compactRevision: -1
          value: 1084519789
      etcd2:
        clusterId: "b46863ab1cbd7a57"
        revision: 1
        highestRevision: 1
        log:
          term: 0
          index: 17
        hash:
          revision: 1
          compactRevision: -1
          value: 1084519789
      etcd3:
        clusterId: "b46863ab1cbd7a57"
        revision: 1
        highestRevision: 1
        log:
          term: 0
          index: 17
        hash:
          revision: 1
          compactRevision: -1
          value: 1084519789
    failures: []
  archive:
    archivers: []
    windows: []
    failures: []
