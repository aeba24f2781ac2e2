evidence:
  time: "2027-01-02T21:52:42.718264101Z"
  facts:
    hosts:
      etcd1:
        identity:
          clock: "2027-01-02T21:52:29.702050976Z"
        units:
          etcd.service:
            properties:
              ExecStart: "{ path=/usr/bin/etcd ; argv[]=/usr/bin/etcd $DAEMON_ARGS ; ignore_errors=no ; start_time=[n/a] ; stop_time=[n/a] ; pid=0 ; code=(null) ; status=0/0 }"
            dropInFolderExists: true
        member:
          source:
            environmentFiles:
              "0":
                text: "ETCD_NAME=etcd1\nETCD_DATA_DIR=/var/lib/etcd/default\nETCD_LISTEN_PEER_URLS=https://192.0.2.11:2380\nETCD_LISTEN_CLIENT_URLS=https://127.0.0.1:2379,https://192.0.2.11:2379\nETCD_INITIAL_ADVERTISE_PEER_URLS=https://192.0.2.11:2380\nETCD_ADVERTISE_CLIENT_URLS=https://192.0.2.11:2379\nETCD_INITIAL_CLUSTER=etcd1=https://192.0.2.11:2380,etcd2=https://192.0.2.12:2380,etcd3=https://192.0.2.13:2380\nETCD_INITIAL_CLUSTER_STATE=existing\nETCD_INITIAL_CLUSTER_TOKEN=etcd-5e1a23ac\nETCD_CERT_FILE=/etc/etcd/pki/server.crt\nETCD_KEY_FILE=/etc/etcd/pki/server.key\nETCD_TRUSTED_CA_FILE=/etc/etcd/pki/ca.crt\nETCD_CLIENT_CERT_AUTH=true\nETCD_PEER_CERT_FILE=/etc/etcd/pki/peer.crt\nETCD_PEER_KEY_FILE=/etc/etcd/pki/peer.key\nETCD_PEER_TRUSTED_CA_FILE=/etc/etcd/pki/ca.crt\nETCD_PEER_CLIENT_CERT_AUTH=true\n"
          flags:
            initial-cluster-state: "existing"
            initial-cluster-token: "etcd-5e1a23ac"
          data:
            databaseBytes: 24576
            freeBytes: 73205891072
          live:
            memberId: "ad848bdcea9bfff2"
            clusterId: "f978bdfce229f867"
            leaderId: "ad848bdcea9bfff2"
            revision: 1000004
            members:
              "0":
                id: "a441c357ab298d07"
              "1":
                id: "ad848bdcea9bfff2"
              "2":
                id: "c4302163bb615730"
            database:
              size: 24576
              inUse: 24576
        certificates:
          "0":
            notAfter: "2029-01-01T20:50:54Z"
          "1":
            notAfter: "2029-01-01T20:50:48Z"
          "2":
            notAfter: "2029-01-01T20:50:54Z"
        start:
          "2":
            requirement:
              path: "/etc/etcd/pki/ca.crt"
          "3":
            requirement:
              path: "/etc/etcd/pki/server.crt"
          "4":
            requirement:
              path: "/etc/etcd/pki/peer.key"
          "5":
            requirement:
              path: "/etc/etcd/pki/peer.crt"
          "6":
            requirement:
              path: "/etc/etcd/pki/server.key"
      etcd2:
        identity:
          clock: "2027-01-02T21:52:29.994177799Z"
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
                text: "ETCD_NAME=etcd2\nETCD_DATA_DIR=/var/lib/etcd/default\nETCD_LISTEN_PEER_URLS=https://192.0.2.12:2380\nETCD_LISTEN_CLIENT_URLS=https://127.0.0.1:2379,https://192.0.2.12:2379\nETCD_INITIAL_ADVERTISE_PEER_URLS=https://192.0.2.12:2380\nETCD_ADVERTISE_CLIENT_URLS=https://192.0.2.12:2379\nETCD_INITIAL_CLUSTER=etcd1=https://192.0.2.11:2380,etcd2=https://192.0.2.12:2380,etcd3=https://192.0.2.13:2380\nETCD_INITIAL_CLUSTER_STATE=existing\nETCD_INITIAL_CLUSTER_TOKEN=etcd-5e1a23ac\nETCD_CERT_FILE=/etc/etcd/pki/server.crt\nETCD_KEY_FILE=/etc/etcd/pki/server.key\nETCD_TRUSTED_CA_FILE=/etc/etcd/pki/ca.crt\nETCD_CLIENT_CERT_AUTH=true\nETCD_PEER_CERT_FILE=/etc/etcd/pki/peer.crt\nETCD_PEER_KEY_FILE=/etc/etcd/pki/peer.key\nETCD_PEER_TRUSTED_CA_FILE=/etc/etcd/pki/ca.crt\nETCD_PEER_CLIENT_CERT_AUTH=true\n"
          flags:
            initial-cluster-state: "existing"
            initial-cluster-token: "etcd-5e1a23ac"
          data:
            databaseBytes: 16809984
            freeBytes: 73205878784
          live:
            memberId: "a441c357ab298d07"
            clusterId: "f978bdfce229f867"
            leaderId: "ad848bdcea9bfff2"
            revision: 1000004
            members:
              "0":
                id: "a441c357ab298d07"
              "1":
                id: "ad848bdcea9bfff2"
              "2":
                id: "c4302163bb615730"
            database:
              size: 28672
              inUse: 24576
        certificates:
          "0":
            notAfter: "2029-01-01T20:50:54Z"
          "1":
            notAfter: "2029-01-01T20:50:48Z"
          "2":
            notAfter: "2029-01-01T20:50:54Z"
        start:
          "2":
            requirement:
              path: "/etc/etcd/pki/ca.crt"
          "3":
            requirement:
              path: "/etc/etcd/pki/server.crt"
          "4":
            requirement:
              path: "/etc/etcd/pki/peer.key"
          "5":
            requirement:
              path: "/etc/etcd/pki/peer.crt"
          "6":
            requirement:
              path: "/etc/etcd/pki/server.key"
      etcd3:
        identity:
          clock: "2027-01-02T21:52:29.886221800Z"
        units:
          etcd.service:
            properties:
              ActiveState: "activating"
              ExecStart: "{ path=/usr/bin/etcd ; argv[]=/usr/bin/etcd $DAEMON_ARGS ; ignore_errors=no ; start_time=[Sat 2027-01-02 21:52:12 UTC] ; stop_time=[n/a] ; pid=1998 ; code=(null) ; status=0/0 }"
              Requires: "sysinit.target system.slice"
              SubState: "start"
            dropInFolderExists: true
        member:
          source:
            environmentFiles:
              "0":
                text: "ETCD_NAME=etcd3\nETCD_DATA_DIR=/var/lib/etcd/default\nETCD_LISTEN_PEER_URLS=https://192.0.2.13:2380\nETCD_LISTEN_CLIENT_URLS=https://127.0.0.1:2379,https://192.0.2.13:2379\nETCD_INITIAL_ADVERTISE_PEER_URLS=https://192.0.2.13:2380\nETCD_ADVERTISE_CLIENT_URLS=https://192.0.2.13:2379\nETCD_INITIAL_CLUSTER=etcd1=https://192.0.2.11:2380,etcd2=https://192.0.2.12:2380,etcd3=https://192.0.2.13:2380\nETCD_INITIAL_CLUSTER_STATE=existing\nETCD_INITIAL_CLUSTER_TOKEN=etcd-5e1a23ac\nETCD_CERT_FILE=/etc/etcd/pki/server.crt\nETCD_KEY_FILE=/etc/etcd/pki/server.key\nETCD_TRUSTED_CA_FILE=/etc/etcd/pki/ca.crt\nETCD_CLIENT_CERT_AUTH=true\nETCD_PEER_CERT_FILE=/etc/etcd/pki/peer.crt\nETCD_PEER_KEY_FILE=/etc/etcd/pki/peer.key\nETCD_PEER_TRUSTED_CA_FILE=/etc/etcd/pki/ca.crt\nETCD_PEER_CLIENT_CERT_AUTH=true\n"
          flags:
            initial-cluster-state: "existing"
            initial-cluster-token: "etcd-5e1a23ac"
          data:
            databaseBytes: 24576
            freeBytes: 73205882880
          live:
            kind: "status.unreachable"
            reason: "etcd at 127.0.0.1:2379 did not respond within 10.0 s"
            cause: "TIMED_OUT"
            memberId: null
            clusterId: null
            leaderId: null
            version: null
            revision: null
            members: null
            alarms: null
            apiServers: null
            database: null
        certificates:
          "0":
            notAfter: "2027-10-29T21:52:12Z"
            names:
            - "127.0.0.1"
            - "192.0.2.13"
          "1":
            notAfter: "2027-10-29T21:52:12Z"
          "2":
            notAfter: "2027-10-29T21:52:12Z"
            names:
            - "127.0.0.1"
            - "192.0.2.13"
        start:
          "2":
            requirement:
              path: "/etc/etcd/pki/ca.crt"
          "3":
            requirement:
              path: "/etc/etcd/pki/server.crt"
          "4":
            requirement:
              path: "/etc/etcd/pki/peer.key"
          "5":
            requirement:
              path: "/etc/etcd/pki/peer.crt"
          "6":
            requirement:
              path: "/etc/etcd/pki/server.key"
        surviving:
        - kind: "disk.recoverable"
          files:
            dataDirectory: "/var/lib/etcd/default"
            walDirectory: "/var/lib/etcd/default/member/wal"
            segment: "0000000000000000-0000000000000000.wal"
            end: 3296
            commitAll: "1900000000000087080310c6a8efda0e1a0f080210b0ae85dbbbac8898c401181b00000000000000"
            metaBytes: 8192
          memberId: "c4302163bb615730"
          clusterId: "f978bdfce229f867"
          term: 2
          index: 27
          committed: 26
          applied: 27
          snapshot: 3
          databaseBytes: 24576
          logBytes: 128004096
          damaged: false
          revision: 1000004
          content:
            clusterId: "f978bdfce229f867"
            revision: 1000004
            highestRevision: 1000004
            log:
              term: 2
              index: 27
            writes:
            - revision: 2
              keys: 1
              key: -4988206667248617201
              value: 33848
            - revision: 3
              keys: 1
              key: 869463699355285650
              value: 35438
            - revision: 1000004
              keys: 1
              key: -3159718471980862707
              value: 8834
          cluster:
            clusterId: "f978bdfce229f867"
            revision: 1000004
            highestRevision: 1000004
            log:
              term: 3
              index: 32
            writes:
            - revision: 2
              keys: 1
              key: -4988206667248617201
              value: 33848
            - revision: 3
              keys: 1
              key: 869463699355285650
              value: 35438
            - revision: 1000004
              keys: 1
              key: -3159718471980862707
              value: 8834
        - kind: "disk.copy"
          data:
            kind: "disk.recoverable"
            files:
              dataDirectory: "/var/lib/etcd/default.runbook-20270102-215157-74b1/old"
              walDirectory: "/var/lib/etcd/default.runbook-20270102-215157-74b1/old/member/wal"
              segment: "0000000000000000-0000000000000000.wal"
              end: 1424
              commitAll: "1900000000000087080310c5a5aacd0f1a0f080210cdd2918bd2b881cf8e01180c00000000000000"
              metaBytes: 8192
            memberId: "8e9e05c52164694d"
            clusterId: "cdf818194e3a8c32"
            term: 2
            index: 12
            committed: 12
            applied: 12
            snapshot: 1
            databaseBytes: 24576
            logBytes: 64004096
            damaged: false
            revision: 2
            content:
              clusterId: "cdf818194e3a8c32"
              revision: 2
              highestRevision: 2
              log:
                term: 2
                index: 12
              writes:
              - revision: 2
                keys: 1
                key: -4988206667248617201
                value: 33848
          modified: "2027-01-02T21:52:04.480375445Z"
          retained: true
    forSteps:
      certificates:
        "0":
          notAfter: "2029-01-01T20:50:48Z"
          written: "-----BEGIN CERTIFICATE-----\nMIIBRTCB66ADAgECAhAAlsX4rrtfenlOovt/N7/lMAoGCCqGSM49BAMCMBIxEDAO\nBgNVBAMMB2V0Y2QtY2EwHhcNMjcwMTAyMjA1MDQ4WhcNMjkwMTAxMjA1MDQ4WjAS\nMRAwDgYDVQQDDAdldGNkLWNhMFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAEJ3d2\nkrIkjIiPMI4iCZOjuoGITEIbwogisq4LwQEYG7CTzd62Lk4OL5QTFGnMpc3CTBtU\noSf0QoKFyN7CivWPQqMjMCEwDwYDVR0TAQH/BAUwAwEB/zAOBgNVHQ8BAf8EBAMC\nAoQwCgYIKoZIzj0EAwIDSQAwRgIhAJcUXgeLjrZFh3Xb+T3iCoIXbYy+7j5vh9Mn\nw3v2suzpAiEAoSjR6ryzntR+zCyYy2MXDZA3l9EQVy86nisa9FQrA0A=\n-----END CERTIFICATE-----"
        "1":
          notAfter: "2029-01-01T20:50:54Z"
          written: "-----BEGIN CERTIFICATE-----\nMIIBYTCCAQegAwIBAgIQAJKmE6Aa3UDgmD6cYF1z7DAKBggqhkjOPQQDAjASMRAw\nDgYDVQQDDAdldGNkLWNhMB4XDTI3MDEwMjIwNTA1NFoXDTI5MDEwMTIwNTA1NFow\nHTEbMBkGA1UEAwwSaGVhbHRoY2hlY2stY2xpZW50MFkwEwYHKoZIzj0CAQYIKoZI\nzj0DAQcDQgAEGyn70ANocWRyHzBu8LcN2pnoFv24O7jhuMqfBsyIOOC6Y+wpiO9B\nhvZ3pwT4n+2qIxhDkU7UmL+vGYgsswDOIqM0MDIwDgYDVR0PAQH/BAQDAgeAMCAG\nA1UdJQEB/wQWMBQGCCsGAQUFBwMBBggrBgEFBQcDAjAKBggqhkjOPQQDAgNIADBF\nAiEA2FVi5NCbavlE8IlfyEnND35EXotWAeuctQ73LpXuPZMCIC1w/ytGqurcVQZW\nh3tN3aN1M582ORkLWzephh4knKqF\n-----END CERTIFICATE-----"
        "2":
          notAfter: "2029-01-01T20:50:54Z"
          written: "-----BEGIN CERTIFICATE-----\nMIIBfzCCASWgAwIBAgIPLA+MtXRm1JRSIK29SNLMMAoGCCqGSM49BAMCMBIxEDAO\nBgNVBAMMB2V0Y2QtY2EwHhcNMjcwMTAyMjA1MDU0WhcNMjkwMTAxMjA1MDU0WjAQ\nMQ4wDAYDVQQDDAVldGNkMTBZMBMGByqGSM49AgEGCCqGSM49AwEHA0IABMu30u8C\nisTOWesQalKLJ7l34XuW3+PL632iYEukPaWOBzPkvglS+rL0kUAuT89/OLMN0u5U\nMO8SI52ogoCJHe2jYDBeMA4GA1UdDwEB/wQEAwIHgDAgBgNVHSUBAf8EFjAUBggr\nBgEFBQcDAQYIKwYBBQUHAwIwKgYDVR0RAQH/BCAwHoIFZXRjZDGCCWxvY2FsaG9z\ndIcECtWjC4cEfwAAATAKBggqhkjOPQQDAgNIADBFAiAwQ+aO/1wgqVLzoUmipkwf\n/gVa+hXQ31RHpFh4XBzbwwIhAKaO+CU6uV54GzkEBTbvimotqdl8mq4FMEQ0hi6l\n+bjF\n-----END CERTIFICATE-----"
        "3":
          notAfter: "2029-01-01T20:50:54Z"
          written: "-----BEGIN CERTIFICATE-----\nMIIBgTCCASagAwIBAgIQAKzHdLYdcuwswWSCasysrTAKBggqhkjOPQQDAjASMRAw\nDgYDVQQDDAdldGNkLWNhMB4XDTI3MDEwMjIwNTA1NFoXDTI5MDEwMTIwNTA1NFow\nEDEOMAwGA1UEAwwFZXRjZDEwWTATBgcqhkjOPQIBBggqhkjOPQMBBwNCAARtGUpX\nI+5asU3UmK7c9PSLVV4Ek9u5YXHTNCR69Ge/vBUC9XeD17JSU5/INdMMzM4IL9gX\n86z/M7WNUqhDF38Bo2AwXjAOBgNVHQ8BAf8EBAMCB4AwIAYDVR0lAQH/BBYwFAYI\nKwYBBQUHAwEGCCsGAQUFBwMCMCoGA1UdEQEB/wQgMB6CBWV0Y2Qxgglsb2NhbGhv\nc3SHBArVowuHBH8AAAEwCgYIKoZIzj0EAwIDSQAwRgIhAKFfgwNBsvlAxYX11cFD\nO0bipgSCVLSHUFK3ClWtrG4gAiEA01PzjYciSzDw0ul0Ve5pEYtgnvSCAPYQQ2ZZ\nXBQR95Y=\n-----END CERTIFICATE-----"
        "4":
          notAfter: "2029-01-01T20:50:48Z"
          written: "-----BEGIN CERTIFICATE-----\nMIIBRTCB66ADAgECAhAAlsX4rrtfenlOovt/N7/lMAoGCCqGSM49BAMCMBIxEDAO\nBgNVBAMMB2V0Y2QtY2EwHhcNMjcwMTAyMjA1MDQ4WhcNMjkwMTAxMjA1MDQ4WjAS\nMRAwDgYDVQQDDAdldGNkLWNhMFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAEJ3d2\nkrIkjIiPMI4iCZOjuoGITEIbwogisq4LwQEYG7CTzd62Lk4OL5QTFGnMpc3CTBtU\noSf0QoKFyN7CivWPQqMjMCEwDwYDVR0TAQH/BAUwAwEB/zAOBgNVHQ8BAf8EBAMC\nAoQwCgYIKoZIzj0EAwIDSQAwRgIhAJcUXgeLjrZFh3Xb+T3iCoIXbYy+7j5vh9Mn\nw3v2suzpAiEAoSjR6ryzntR+zCyYy2MXDZA3l9EQVy86nisa9FQrA0A=\n-----END CERTIFICATE-----"
        "5":
          notAfter: "2029-01-01T20:50:54Z"
          written: "-----BEGIN CERTIFICATE-----\nMIIBYDCCAQagAwIBAgIPf9KjpNmofDuJUb1gr4xsMAoGCCqGSM49BAMCMBIxEDAO\nBgNVBAMMB2V0Y2QtY2EwHhcNMjcwMTAyMjA1MDU0WhcNMjkwMTAxMjA1MDU0WjAd\nMRswGQYDVQQDDBJoZWFsdGhjaGVjay1jbGllbnQwWTATBgcqhkjOPQIBBggqhkjO\nPQMBBwNCAASCZMVBDehox0Cnn5lrcGcb0gYlbdqCB4LQLCGZO0kie/GFD/5UM+go\nXy2zM3VI+mxL4sXs3T0KrAuzrUNP6DB0ozQwMjAOBgNVHQ8BAf8EBAMCB4AwIAYD\nVR0lAQH/BBYwFAYIKwYBBQUHAwEGCCsGAQUFBwMCMAoGCCqGSM49BAMCA0gAMEUC\nIQD9AcMVT+UZN6XyVy7BDkjAvAnqsU9dkv9XGPzwjOAygQIgeiUrB0lwL0J7SDao\n/YQz+zYdkjNLJ5i5//UAP+p3xmo=\n-----END CERTIFICATE-----"
        "6":
          notAfter: "2029-01-01T20:50:54Z"
          written: "-----BEGIN CERTIFICATE-----\nMIIBfzCCASagAwIBAgIQANgi82p388MdepjzEiMICTAKBggqhkjOPQQDAjASMRAw\nDgYDVQQDDAdldGNkLWNhMB4XDTI3MDEwMjIwNTA1NFoXDTI5MDEwMTIwNTA1NFow\nEDEOMAwGA1UEAwwFZXRjZDIwWTATBgcqhkjOPQIBBggqhkjOPQMBBwNCAASXu7lz\nIMvHj84vmEj4qxTVaS8NuDxPL6+6jaL4eK1GxV3ZjNKLsEgA/o8IlUKHA+4wtZGV\nTFlfMwbWnuWOs+Tyo2AwXjAOBgNVHQ8BAf8EBAMCB4AwIAYDVR0lAQH/BBYwFAYI\nKwYBBQUHAwEGCCsGAQUFBwMCMCoGA1UdEQEB/wQgMB6CBWV0Y2Qygglsb2NhbGhv\nc3SHBArVowyHBH8AAAEwCgYIKoZIzj0EAwIDRwAwRAIgLisJ9kKTtDXI9YnamtDd\nXC8L7uosQ9BcNqjly9JZn4sCIA95gPXWnwWlORFfYgYCy4xUqjkytgH4kQ+wzRN+\n3H1i\n-----END CERTIFICATE-----"
        "7":
          notAfter: "2029-01-01T20:50:54Z"
          written: "-----BEGIN CERTIFICATE-----\nMIIBfzCCASagAwIBAgIQAOe+QOBxZx0lBmnW70TdnTAKBggqhkjOPQQDAjASMRAw\nDgYDVQQDDAdldGNkLWNhMB4XDTI3MDEwMjIwNTA1NFoXDTI5MDEwMTIwNTA1NFow\nEDEOMAwGA1UEAwwFZXRjZDIwWTATBgcqhkjOPQIBBggqhkjOPQMBBwNCAAS2MMJU\nCTOTS3qfoKs4EZpAY0180luPSamTQjSq8IwygE5M1kG2+f0Z/n1SX0/EVjXa7pwA\nn37AopxC2xWlqQvQo2AwXjAOBgNVHQ8BAf8EBAMCB4AwIAYDVR0lAQH/BBYwFAYI\nKwYBBQUHAwEGCCsGAQUFBwMCMCoGA1UdEQEB/wQgMB6CBWV0Y2Qygglsb2NhbGhv\nc3SHBArVowyHBH8AAAEwCgYIKoZIzj0EAwIDRwAwRAIgAiywcFQEP1CQflV2XNJy\nUSx2+2a8cYekgSKrqPjrZ20CIDWuJvuFEUerG9HJYuwy5/sGTL7j0xZgnKP7VNnq\n8Pap\n-----END CERTIFICATE-----"
        "8":
          notAfter: "2027-10-29T21:52:12Z"
          written: "-----BEGIN CERTIFICATE-----\nMIIBVDCB+6ADAgECAhQtD+oHBod/71+dgP39lx1ZLnh/VTAKBggqhkjOPQQDAjAS\nMRAwDgYDVQQDDAdldGNkLWNhMB4XDTI3MDEwMjIxNTIxMloXDTI3MTAyOTIxNTIx\nMlowEjEQMA4GA1UEAwwHZXRjZC1jYTBZMBMGByqGSM49AgEGCCqGSM49AwEHA0IA\nBGDPLlxcbEeDqECjFYvT78Jg5e1hSuNLszX6J2iWk76NDr3+74AV9/TGXuVmyYLf\nqohCxcdhZquEO7NGfa7T7+ejLzAtMAwGA1UdEwQFMAMBAf8wHQYDVR0OBBYEFIvT\nhkqSQei6bQbPrO/keYJzpw61MAoGCCqGSM49BAMCA0gAMEUCIQCfTMHosBrDu6n9\n1uVlahm4b13IHOhgenfvHJTyQsxSNgIga+qBTbDEx4EVkWqX5D2nBs0dGDgK5MYY\nV+3itpVtSNw=\n-----END CERTIFICATE-----"
        "9":
          subject: "CN=etcd3"
          names:
          - "127.0.0.1"
          - "192.0.2.13"
          notAfter: "2027-10-29T21:52:12Z"
          written: "-----BEGIN CERTIFICATE-----\nMIIBnDCCAUKgAwIBAgIUMH0MJ57fZHEa8OCKmF18IbJD2+EwCgYIKoZIzj0EAwIw\nEjEQMA4GA1UEAwwHZXRjZC1jYTAeFw0yNzAxMDIyMTUyMTJaFw0yNzEwMjkyMTUy\nMTJaMBAxDjAMBgNVBAMMBWV0Y2QzMFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAE\nWSr+5rg647bUIgX2/6bANb8f7pXzjr0NdSzfEfdncxrSJaQJ4lUeuTWxkCInA4tv\ni369bqRRIXZMpp6tGLXlZaN4MHYwHQYDVR0lBBYwFAYIKwYBBQUHAwEGCCsGAQUF\nBwMCMBUGA1UdEQQOMAyHBH8AAAGHBArVow0wHQYDVR0OBBYEFHgo+0SCheXDJLzt\npLvaNv7KigRiMB8GA1UdIwQYMBaAFIvThkqSQei6bQbPrO/keYJzpw61MAoGCCqG\nSM49BAMCA0gAMEUCIQCMvC+7bU5jOutT6NpUlel7VQLLJEEfD1kkHm9qjNRMygIg\nJnpTpNCxujFVYPEC2vcJLonNWFlojKxhoCWZN3Zkvhg=\n-----END CERTIFICATE-----"
        "10":
          names:
          - "127.0.0.1"
          - "192.0.2.13"
          notAfter: "2027-10-29T21:52:12Z"
          written: "-----BEGIN CERTIFICATE-----\nMIIBnDCCAUKgAwIBAgIUXMNKSxSsjHqedk/nIgXDf/n7KBYwCgYIKoZIzj0EAwIw\nEjEQMA4GA1UEAwwHZXRjZC1jYTAeFw0yNzAxMDIyMTUyMTJaFw0yNzEwMjkyMTUy\nMTJaMBAxDjAMBgNVBAMMBWV0Y2QzMFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAE\nfatXTkyBcm7fi2/lZxkXDcFHfmdHTNtbHB+v2gDJWSb7qQCMwMIJdFc8f3PeyQOv\nFYMrFOvOXN/5vN62h3+S2qN4MHYwHQYDVR0lBBYwFAYIKwYBBQUHAwEGCCsGAQUF\nBwMCMBUGA1UdEQQOMAyHBH8AAAGHBArVow0wHQYDVR0OBBYEFIKAV5Uc4OIJv72v\nnglN0ho7MS2/MB8GA1UdIwQYMBaAFIvThkqSQei6bQbPrO/keYJzpw61MAoGCCqG\nSM49BAMCA0gAMEUCIAq7JgYbrAiH1NKJkDr8qT3U4IoVPfiR4gBRL+GCzFneAiEA\nk4D4bPSTY5lYQn7mSa5nrJXPt1qlFpBkdFU6Ew+Cqaw=\n-----END CERTIFICATE-----"
        "11":
          names:
          - "127.0.0.1"
          - "192.0.2.13"
          notAfter: "2027-10-29T21:52:12Z"
          written: "-----BEGIN CERTIFICATE-----\nMIIBnDCCAUKgAwIBAgIUUXEn2BJ4ojLObTv54VIxohV6wpswCgYIKoZIzj0EAwIw\nEjEQMA4GA1UEAwwHZXRjZC1jYTAeFw0yNzAxMDIyMTUyMTJaFw0yNzEwMjkyMTUy\nMTJaMBAxDjAMBgNVBAMMBWV0Y2QzMFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAE\nH/vtFZ5S79QPb+QVFPq6yObwUDKweIqwf7GQTZLuNCArvk0e5i3BBpBg4QEahBMH\nJwVsXLJVJ5ADe8mkAYglJKN4MHYwHQYDVR0lBBYwFAYIKwYBBQUHAwEGCCsGAQUF\nBwMCMBUGA1UdEQQOMAyHBH8AAAGHBArVow0wHQYDVR0OBBYEFCarx6Dby1XXTZFI\nkMJRHjL+ox2pMB8GA1UdIwQYMBaAFIvThkqSQei6bQbPrO/keYJzpw61MAoGCCqG\nSM49BAMCA0gAMEUCIQCrZKDTkZ2VV/udr93aOJtH7/udFdpwOm5OVpXd1Qks+QIg\nPQWXIkRzX+2Ab60sEhG4TZGho+YsK2nxAdj+Kmw3PEM=\n-----END CERTIFICATE-----"
  hosts:
    etcd1:
      configuration:
        settings:
          etcd:
            "16":
              value: "existing"
            "17":
              value: "etcd-5e1a23ac"
            "31":
              value: "the CA CN=etcd-ca with the fingerprint 1f1e97bd60bc"
            "33":
              value: "the CA CN=etcd-ca with the fingerprint 1f1e97bd60bc"
        modified:
          /: "2027-01-02T21:50:56Z"
          /etc/default/etcd: "2027-01-02T21:52:04Z"
          /etc/etcd/pki/ca.crt: "2027-01-02T21:50:56Z"
          /etc/etcd/pki/peer.crt: "2027-01-02T21:50:56Z"
          /etc/etcd/pki/peer.key: "2027-01-02T21:50:56Z"
          /etc/etcd/pki/server.crt: "2027-01-02T21:50:56Z"
          /etc/etcd/pki/server.key: "2027-01-02T21:50:56Z"
        addresses:
          "1": "0000:0000:0000:0000:0000:0000:0000:0001"
          "2": "fe80:0000:0000:0000:0042:0aff:fed5:a30b"
      fileSystems:
        "0":
          freeBytes: 73205587968
          freeInodes: 16072921
      wal:
        memberId: -5943471827277053966
        clusterId: -470417267236407193
        since: "2027-01-02T21:52:31.376374284Z"
    etcd2:
      configuration:
        settings:
          etcd:
            "16":
              value: "existing"
            "17":
              value: "etcd-5e1a23ac"
            "31":
              value: "the CA CN=etcd-ca with the fingerprint 1f1e97bd60bc"
            "33":
              value: "the CA CN=etcd-ca with the fingerprint 1f1e97bd60bc"
        modified:
          /: "2027-01-02T21:50:56Z"
          /etc/default/etcd: "2027-01-02T21:52:04Z"
          /etc/etcd/pki/ca.crt: "2027-01-02T21:50:56Z"
          /etc/etcd/pki/peer.crt: "2027-01-02T21:50:56Z"
          /etc/etcd/pki/peer.key: "2027-01-02T21:50:56Z"
          /etc/etcd/pki/server.crt: "2027-01-02T21:50:56Z"
          /etc/etcd/pki/server.key: "2027-01-02T21:50:56Z"
        addresses:
          "1": "fe80:0000:0000:0000:0042:0aff:fed5:a30c"
      fileSystems:
        "0":
          freeBytes: 73205587968
          freeInodes: 16072921
      wal:
        memberId: -6610787996701979385
        clusterId: -470417267236407193
        since: "2027-01-02T21:52:31.376374284Z"
    etcd3:
      configuration:
        settings:
          etcd:
            "16":
              value: "existing"
            "17":
              value: "etcd-5e1a23ac"
            "28":
              value: "127.0.0.1,192.0.2.13"
            "30":
              value: "127.0.0.1,192.0.2.13"
            "31":
              value: "the CA CN=etcd-ca with the fingerprint 526e9352cd46"
            "33":
              value: "the CA CN=etcd-ca with the fingerprint 526e9352cd46"
        modified:
          /: "2027-01-02T21:50:56Z"
          /etc/default/etcd: "2027-01-02T21:52:12Z"
          /etc/etcd/pki/ca.crt: "2027-01-02T21:52:12Z"
          /etc/etcd/pki/peer.crt: "2027-01-02T21:52:12Z"
          /etc/etcd/pki/peer.key: "2027-01-02T21:52:12Z"
          /etc/etcd/pki/server.crt: "2027-01-02T21:52:12Z"
          /etc/etcd/pki/server.key: "2027-01-02T21:52:12Z"
        addresses:
          "1": "fe80:0000:0000:0000:0042:0aff:fed5:a30d"
      fileSystems:
        "0":
          freeBytes: 73205587968
          freeInodes: 16072921
      logs:
        etcd:
          lines:
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T21:52:37.379018Z\",\"caller\":\"rafthttp/probing_status.go:68\",\"msg\":\"prober detected unhealthy status\",\"round-tripper-name\":\"ROUND_TRIPPER_RAFT_MESSAGE\",\"remote-peer-id\":\"ad848bdcea9bfff2\",\"rtt\":\"0s\",\"error\":\"tls: failed to verify certificate: x509: certificate signed by unknown authority (possibly because of \\\"x509: ECDSA verification failure\\\" while trying to verify candidate authority certificate \\\"etcd-ca\\\")\"}"
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T21:52:40.376838Z\",\"caller\":\"etcdserver/server.go:2161\",\"msg\":\"failed to publish local member to cluster through raft\",\"local-member-id\":\"c4302163bb615730\",\"local-member-attributes\":\"{Name:etcd3 ClientURLs:[https://192.0.2.13:2379]}\",\"request-path\":\"/0/members/c4302163bb615730/attributes\",\"publish-timeout\":\"7s\",\"error\":\"etcdserver: request timed out\"}"
          - "{\"level\":\"warn\",\"ts\":\"2027-01-02T21:52:41.616528Z\",\"caller\":\"embed/config_logging.go:170\",\"msg\":\"rejected connection on peer endpoint\",\"remote-addr\":\"192.0.2.11:58044\",\"server-name\":\"\",\"error\":\"remote error: tls: bad certificate\"}"
          staleCount: 0
      wal:
        memberId: -4309908131164367056
        clusterId: -470417267236407193
        since: "2027-01-02T21:52:12.316375107Z"
  services:
    observations:
      "0":
        id: "1727"
        age: "PT35S"
      "1":
        id: "1721"
        age: "PT35S"
      "2":
        id: "1998"
        age: "PT29S"
  members:
    members:
      etcd1:
        clusterId: "f978bdfce229f867"
        revision: 1000004
        highestRevision: 1000004
        log:
          index: 32
        hash:
          revision: 1000004
          compactRevision: 1000003
          value: 3443685956
      etcd2:
        clusterId: "f978bdfce229f867"
        revision: 1000004
        highestRevision: 1000004
        log:
          index: 32
        hash:
          revision: 1000004
          compactRevision: 1000003
          value: 3443685956
      etcd3: null
