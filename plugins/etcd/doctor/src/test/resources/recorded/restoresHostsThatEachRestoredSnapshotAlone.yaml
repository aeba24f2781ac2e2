evidence:
  time: "2027-01-02T21:51:41.315449531Z"
  facts:
    hosts:
      etcd1:
        identity:
          clock: "2027-01-02T21:51:38.559104435Z"
        units:
          etcd.service:
            properties:
              ExecStart: "{ path=/usr/bin/etcd ; argv[]=/usr/bin/etcd $DAEMON_ARGS ; ignore_errors=no ; start_time=[Sat 2027-01-02 21:51:04 UTC] ; stop_time=[n/a] ; pid=136 ; code=(null) ; status=0/0 }"
              Requires: "system.slice sysinit.target"
        member:
          source:
            environmentFiles:
              "0":
                text: "ETCD_NAME=etcd1\nETCD_DATA_DIR=/var/lib/etcd/default\nETCD_LISTEN_PEER_URLS=https://192.0.2.11:2380\nETCD_LISTEN_CLIENT_URLS=https://127.0.0.1:2379,https://192.0.2.11:2379\nETCD_INITIAL_ADVERTISE_PEER_URLS=https://192.0.2.11:2380\nETCD_ADVERTISE_CLIENT_URLS=https://192.0.2.11:2379\nETCD_INITIAL_CLUSTER=etcd1=https://192.0.2.11:2380,etcd2=https://192.0.2.12:2380,etcd3=https://192.0.2.13:2380\nETCD_INITIAL_CLUSTER_STATE=new\nETCD_INITIAL_CLUSTER_TOKEN=etcd-5e1a23ac\nETCD_CERT_FILE=/etc/etcd/pki/server.crt\nETCD_KEY_FILE=/etc/etcd/pki/server.key\nETCD_TRUSTED_CA_FILE=/etc/etcd/pki/ca.crt\nETCD_CLIENT_CERT_AUTH=true\nETCD_PEER_CERT_FILE=/etc/etcd/pki/peer.crt\nETCD_PEER_KEY_FILE=/etc/etcd/pki/peer.key\nETCD_PEER_TRUSTED_CA_FILE=/etc/etcd/pki/ca.crt\nETCD_PEER_CLIENT_CERT_AUTH=true\n"
          flags:
            initial-cluster-token: "etcd-5e1a23ac"
          data:
            databaseBytes: 24576
            freeBytes: 73384194048
          live:
            memberId: "8e9e05c52164694d"
            clusterId: "cdf818194e3a8c32"
            leaderId: "8e9e05c52164694d"
            revision: 2
            members:
            - id: "8e9e05c52164694d"
              name: "etcd1"
              peerUrls:
              - "http://localhost:2380"
              learner: false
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
          clock: "2027-01-02T21:51:38.560799398Z"
        units:
          etcd.service:
            properties:
              ExecStart: "{ path=/usr/bin/etcd ; argv[]=/usr/bin/etcd $DAEMON_ARGS ; ignore_errors=no ; start_time=[Sat 2027-01-02 21:51:04 UTC] ; stop_time=[n/a] ; pid=133 ; code=(null) ; status=0/0 }"
        member:
          source:
            environmentFiles:
              "0":
                text: "ETCD_NAME=etcd2\nETCD_DATA_DIR=/var/lib/etcd/default\nETCD_LISTEN_PEER_URLS=https://192.0.2.12:2380\nETCD_LISTEN_CLIENT_URLS=https://127.0.0.1:2379,https://192.0.2.12:2379\nETCD_INITIAL_ADVERTISE_PEER_URLS=https://192.0.2.12:2380\nETCD_ADVERTISE_CLIENT_URLS=https://192.0.2.12:2379\nETCD_INITIAL_CLUSTER=etcd1=https://192.0.2.11:2380,etcd2=https://192.0.2.12:2380,etcd3=https://192.0.2.13:2380\nETCD_INITIAL_CLUSTER_STATE=new\nETCD_INITIAL_CLUSTER_TOKEN=etcd-5e1a23ac\nETCD_CERT_FILE=/etc/etcd/pki/server.crt\nETCD_KEY_FILE=/etc/etcd/pki/server.key\nETCD_TRUSTED_CA_FILE=/etc/etcd/pki/ca.crt\nETCD_CLIENT_CERT_AUTH=true\nETCD_PEER_CERT_FILE=/etc/etcd/pki/peer.crt\nETCD_PEER_KEY_FILE=/etc/etcd/pki/peer.key\nETCD_PEER_TRUSTED_CA_FILE=/etc/etcd/pki/ca.crt\nETCD_PEER_CLIENT_CERT_AUTH=true\n"
          flags:
            initial-cluster-token: "etcd-5e1a23ac"
          data:
            databaseBytes: 24576
            freeBytes: 73384235008
          live:
            memberId: "8e9e05c52164694d"
            clusterId: "cdf818194e3a8c32"
            leaderId: "8e9e05c52164694d"
            revision: 3
            members:
            - id: "8e9e05c52164694d"
              name: "etcd2"
              peerUrls:
              - "http://localhost:2380"
              learner: false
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
      etcd3:
        identity:
          clock: "2027-01-02T21:51:38.560272504Z"
        units:
          etcd.service:
            properties:
              ExecStart: "{ path=/usr/bin/etcd ; argv[]=/usr/bin/etcd $DAEMON_ARGS ; ignore_errors=no ; start_time=[Sat 2027-01-02 21:51:05 UTC] ; stop_time=[n/a] ; pid=131 ; code=(null) ; status=0/0 }"
        member:
          source:
            environmentFiles:
              "0":
                text: "ETCD_NAME=etcd3\nETCD_DATA_DIR=/var/lib/etcd/default\nETCD_LISTEN_PEER_URLS=https://192.0.2.13:2380\nETCD_LISTEN_CLIENT_URLS=https://127.0.0.1:2379,https://192.0.2.13:2379\nETCD_INITIAL_ADVERTISE_PEER_URLS=https://192.0.2.13:2380\nETCD_ADVERTISE_CLIENT_URLS=https://192.0.2.13:2379\nETCD_INITIAL_CLUSTER=etcd1=https://192.0.2.11:2380,etcd2=https://192.0.2.12:2380,etcd3=https://192.0.2.13:2380\nETCD_INITIAL_CLUSTER_STATE=new\nETCD_INITIAL_CLUSTER_TOKEN=etcd-5e1a23ac\nETCD_CERT_FILE=/etc/etcd/pki/server.crt\nETCD_KEY_FILE=/etc/etcd/pki/server.key\nETCD_TRUSTED_CA_FILE=/etc/etcd/pki/ca.crt\nETCD_CLIENT_CERT_AUTH=true\nETCD_PEER_CERT_FILE=/etc/etcd/pki/peer.crt\nETCD_PEER_KEY_FILE=/etc/etcd/pki/peer.key\nETCD_PEER_TRUSTED_CA_FILE=/etc/etcd/pki/ca.crt\nETCD_PEER_CLIENT_CERT_AUTH=true\n"
          flags:
            initial-cluster-token: "etcd-5e1a23ac"
          data:
            databaseBytes: 24576
            freeBytes: 73384292352
          live:
            memberId: "8e9e05c52164694d"
            clusterId: "cdf818194e3a8c32"
            leaderId: "8e9e05c52164694d"
            revision: 2
            members:
            - id: "8e9e05c52164694d"
              name: "etcd3"
              peerUrls:
              - "http://localhost:2380"
              learner: false
            database:
              size: 24576
              inUse: 24576
        certificates:
          "0":
            notAfter: "2029-01-01T20:50:55Z"
          "1":
            notAfter: "2029-01-01T20:50:48Z"
          "2":
            notAfter: "2029-01-01T20:50:55Z"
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
          notAfter: "2029-01-01T20:50:48Z"
          written: "-----BEGIN CERTIFICATE-----\nMIIBRTCB66ADAgECAhAAlsX4rrtfenlOovt/N7/lMAoGCCqGSM49BAMCMBIxEDAO\nBgNVBAMMB2V0Y2QtY2EwHhcNMjcwMTAyMjA1MDQ4WhcNMjkwMTAxMjA1MDQ4WjAS\nMRAwDgYDVQQDDAdldGNkLWNhMFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAEJ3d2\nkrIkjIiPMI4iCZOjuoGITEIbwogisq4LwQEYG7CTzd62Lk4OL5QTFGnMpc3CTBtU\noSf0QoKFyN7CivWPQqMjMCEwDwYDVR0TAQH/BAUwAwEB/zAOBgNVHQ8BAf8EBAMC\nAoQwCgYIKoZIzj0EAwIDSQAwRgIhAJcUXgeLjrZFh3Xb+T3iCoIXbYy+7j5vh9Mn\nw3v2suzpAiEAoSjR6ryzntR+zCyYy2MXDZA3l9EQVy86nisa9FQrA0A=\n-----END CERTIFICATE-----"
        "9":
          notAfter: "2029-01-01T20:50:55Z"
          written: "-----BEGIN CERTIFICATE-----\nMIIBYjCCAQegAwIBAgIQAKceYJciTAIPhdaOLaBPZTAKBggqhkjOPQQDAjASMRAw\nDgYDVQQDDAdldGNkLWNhMB4XDTI3MDEwMjIwNTA1NVoXDTI5MDEwMTIwNTA1NVow\nHTEbMBkGA1UEAwwSaGVhbHRoY2hlY2stY2xpZW50MFkwEwYHKoZIzj0CAQYIKoZI\nzj0DAQcDQgAEsz+2CZ3nE7kYRtI4LNcuJMq0jIcbKSjufRxgHBV/4pm8DaBELg0q\nKSuWDgymtDcMYmmZwowqHoXkhMe9u1SWn6M0MDIwDgYDVR0PAQH/BAQDAgeAMCAG\nA1UdJQEB/wQWMBQGCCsGAQUFBwMBBggrBgEFBQcDAjAKBggqhkjOPQQDAgNJADBG\nAiEArgfbhZWvSJTgWTF75Gg9ZL7I1O2qSwCv5cYhiUuW7f8CIQC+aLBC3sysYbQw\nNUCKGu++TO94dFAgrdFYDa7OkkZPQw==\n-----END CERTIFICATE-----"
        "10":
          notAfter: "2029-01-01T20:50:55Z"
          written: "-----BEGIN CERTIFICATE-----\nMIIBgTCCASagAwIBAgIQANvg4SxID0dzAt2rNnCgEjAKBggqhkjOPQQDAjASMRAw\nDgYDVQQDDAdldGNkLWNhMB4XDTI3MDEwMjIwNTA1NVoXDTI5MDEwMTIwNTA1NVow\nEDEOMAwGA1UEAwwFZXRjZDMwWTATBgcqhkjOPQIBBggqhkjOPQMBBwNCAAQbpoaK\nAmSaiUllkhFWeeliE74qRx1nFT0iZs0mFgwDwS1okw4tD1mXoDpABUkXmMgEZX47\nbduGhZw60veCbHk2o2AwXjAOBgNVHQ8BAf8EBAMCB4AwIAYDVR0lAQH/BBYwFAYI\nKwYBBQUHAwEGCCsGAQUFBwMCMCoGA1UdEQEB/wQgMB6CBWV0Y2Qzgglsb2NhbGhv\nc3SHBArVow2HBH8AAAEwCgYIKoZIzj0EAwIDSQAwRgIhAPNoTteKAW/CwQ15QQBN\nKfdPT/0lhKpuVo8EGD/AlXzPAiEAl0roMGHT4Cig3lhQVPnp+uL5Kh7QTQFAOF+q\n2BFzKiU=\n-----END CERTIFICATE-----"
        "11":
          notAfter: "2029-01-01T20:50:55Z"
          written: "-----BEGIN CERTIFICATE-----\nMIIBgDCCASagAwIBAgIQAO2In8goxupf7nRnw5H3TjAKBggqhkjOPQQDAjASMRAw\nDgYDVQQDDAdldGNkLWNhMB4XDTI3MDEwMjIwNTA1NVoXDTI5MDEwMTIwNTA1NVow\nEDEOMAwGA1UEAwwFZXRjZDMwWTATBgcqhkjOPQIBBggqhkjOPQMBBwNCAATyKJU/\n5+74kt6q8Urd4wJsgDuHYh2h+71r+K5r41/peMfX9Fse8t7AbTTqpfXUiMw1pSx4\n02L8x9b8+qejoyaQo2AwXjAOBgNVHQ8BAf8EBAMCB4AwIAYDVR0lAQH/BBYwFAYI\nKwYBBQUHAwEGCCsGAQUFBwMCMCoGA1UdEQEB/wQgMB6CBWV0Y2Qzgglsb2NhbGhv\nc3SHBArVow2HBH8AAAEwCgYIKoZIzj0EAwIDSAAwRQIhAKDcQqDbZ0Ild4QtwL7z\neNn3ARg3sWX8nZqcIi8uyGkLAiA7DeNSG8yp0zskT1KTSau6P8eJGEVQY/5y9G/z\nvnnESA==\n-----END CERTIFICATE-----"
  hosts:
    etcd1:
      configuration:
        settings:
          etcd:
            "17":
              value: "etcd-5e1a23ac"
            "31":
              value: "the CA CN=etcd-ca with the fingerprint 1f1e97bd60bc"
            "33":
              value: "the CA CN=etcd-ca with the fingerprint 1f1e97bd60bc"
        modified:
          /: "2027-01-02T21:50:56Z"
          /etc/default/etcd: "2027-01-02T21:50:56Z"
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
          freeBytes: 73384140800
          freeInodes: 16073107
      wal:
        memberId: -8170086329776576179
        clusterId: -3605105004744373198
        since: "2027-01-02T21:51:39.940376504Z"
    etcd2:
      configuration:
        settings:
          etcd:
            "17":
              value: "etcd-5e1a23ac"
            "31":
              value: "the CA CN=etcd-ca with the fingerprint 1f1e97bd60bc"
            "33":
              value: "the CA CN=etcd-ca with the fingerprint 1f1e97bd60bc"
        modified:
          /: "2027-01-02T21:50:56Z"
          /etc/default/etcd: "2027-01-02T21:50:56Z"
          /etc/etcd/pki/ca.crt: "2027-01-02T21:50:56Z"
          /etc/etcd/pki/peer.crt: "2027-01-02T21:50:56Z"
          /etc/etcd/pki/peer.key: "2027-01-02T21:50:56Z"
          /etc/etcd/pki/server.crt: "2027-01-02T21:50:56Z"
          /etc/etcd/pki/server.key: "2027-01-02T21:50:56Z"
        addresses:
          "1": "fe80:0000:0000:0000:0042:0aff:fed5:a30c"
      fileSystems:
        "0":
          freeBytes: 73384140800
          freeInodes: 16073107
      wal:
        memberId: -8170086329776576179
        clusterId: -3605105004744373198
        since: "2027-01-02T21:51:39.892376506Z"
    etcd3:
      configuration:
        settings:
          etcd:
            "17":
              value: "etcd-5e1a23ac"
            "31":
              value: "the CA CN=etcd-ca with the fingerprint 1f1e97bd60bc"
            "33":
              value: "the CA CN=etcd-ca with the fingerprint 1f1e97bd60bc"
        modified:
          /: "2027-01-02T21:50:56Z"
          /etc/default/etcd: "2027-01-02T21:50:56Z"
          /etc/etcd/pki/ca.crt: "2027-01-02T21:50:56Z"
          /etc/etcd/pki/peer.crt: "2027-01-02T21:50:56Z"
          /etc/etcd/pki/peer.key: "2027-01-02T21:50:56Z"
          /etc/etcd/pki/server.crt: "2027-01-02T21:50:56Z"
          /etc/etcd/pki/server.key: "2027-01-02T21:50:56Z"
        addresses:
          "1": "fe80:0000:0000:0000:0042:0aff:fed5:a30d"
      fileSystems:
        "0":
          freeBytes: 73384140800
          freeInodes: 16073107
      wal:
        memberId: -8170086329776576179
        clusterId: -3605105004744373198
        since: "2027-01-02T21:51:39.868376507Z"
  services:
    observations:
      "0":
        id: "136"
        age: "PT35S"
      "1":
        id: "133"
        age: "PT35S"
      "2":
        id: "131"
        age: "PT34S"
  members:
    members:
      etcd1:
        clusterId: "cdf818194e3a8c32"
        revision: 2
        highestRevision: 2
        log:
          index: 8
        hash:
          revision: 2
          value: 4099748656
      etcd2:
        clusterId: "cdf818194e3a8c32"
        revision: 3
        highestRevision: 3
        log:
          index: 9
        hash:
          revision: 2
          value: 4099748656
      etcd3:
        clusterId: "cdf818194e3a8c32"
        revision: 2
        highestRevision: 2
        log:
          index: 8
        hash:
          revision: 2
          value: 4099748656
earlier:
  time: "2027-01-02T21:51:33.099804117Z"
  facts:
    hosts:
      etcd1:
        identity:
          clock: "2027-01-02T21:51:30.054902578Z"
        member:
          data:
            freeBytes: 73387769856
      etcd2:
        identity:
          clock: "2027-01-02T21:51:30.069684666Z"
        member:
          data:
            freeBytes: 73387769856
      etcd3:
        identity:
          clock: "2027-01-02T21:51:30.047228869Z"
        member:
          data:
            freeBytes: 73387761664
  hosts:
    etcd1:
      fileSystems:
        "0":
          freeBytes: 73387278336
          freeInodes: 16073173
      wal:
        since: "2027-01-02T21:51:31.452376870Z"
    etcd2:
      fileSystems:
        "0":
          freeBytes: 73387278336
          freeInodes: 16073173
      wal:
        since: "2027-01-02T21:51:31.484376869Z"
    etcd3:
      fileSystems:
        "0":
          freeBytes: 73387278336
          freeInodes: 16073173
      wal:
        since: "2027-01-02T21:51:31.484376869Z"
  services:
    observations:
      "0":
        age: "PT27S"
      "1":
        age: "PT27S"
      "2":
        age: "PT26S"
  members:
    members:
      etcd1:
        log:
          index: 7
      etcd2:
        log:
          index: 8
      etcd3:
        log:
          index: 7
