evidence:
  time: "2027-01-02T22:05:13.643258513Z"
  facts:
    hosts:
      etcd1:
        identity:
          clock: "2027-01-02T22:05:11.092439607Z"
        units:
          etcd.service:
            properties:
              ExecStart: "{ path=/usr/bin/etcd ; argv[]=/usr/bin/etcd $DAEMON_ARGS ; ignore_errors=no ; start_time=[Sat 2027-01-02 22:04:10 UTC] ; stop_time=[n/a] ; pid=1721 ; code=(null) ; status=0/0 }"
        member:
          source:
            environmentFiles:
              "0":
                text: "ETCD_NAME=etcd1\nETCD_DATA_DIR=/var/lib/etcd/default\nETCD_LISTEN_PEER_URLS=https://192.0.2.11:2380\nETCD_LISTEN_CLIENT_URLS=https://127.0.0.1:2379,https://192.0.2.11:2379\nETCD_INITIAL_ADVERTISE_PEER_URLS=https://192.0.2.11:2380\nETCD_ADVERTISE_CLIENT_URLS=https://192.0.2.11:2379\nETCD_INITIAL_CLUSTER=etcd1=https://192.0.2.11:2380,etcd2=https://192.0.2.12:2380,etcd3=https://192.0.2.13:2380\nETCD_INITIAL_CLUSTER_STATE=new\nETCD_INITIAL_CLUSTER_TOKEN=etcd-14395dfb\nETCD_CERT_FILE=/etc/etcd/pki/server.crt\nETCD_KEY_FILE=/etc/etcd/pki/server.key\nETCD_TRUSTED_CA_FILE=/etc/etcd/pki/ca.crt\nETCD_CLIENT_CERT_AUTH=true\nETCD_PEER_CERT_FILE=/etc/etcd/pki/peer.crt\nETCD_PEER_KEY_FILE=/etc/etcd/pki/peer.key\nETCD_PEER_TRUSTED_CA_FILE=/etc/etcd/pki/ca.crt\nETCD_PEER_CLIENT_CERT_AUTH=true\n"
          flags:
            initial-cluster-token: "etcd-14395dfb"
          data:
            databaseBytes: 16805888
            freeBytes: 73267838976
          live:
            memberId: "c2d532b8a283dbda"
            clusterId: "ea0beb2f7b5467c6"
            leaderId: "c2d532b8a283dbda"
            revision: 3
            members:
            - id: "23aa0c94acf7d7f4"
              name: ""
              peerUrls:
              - "https://192.0.2.11:2390"
              learner: false
            - id: "938e6a958972288e"
              name: "etcd3"
              peerUrls:
              - "https://192.0.2.13:2380"
              learner: false
            - id: "ba6159cfdbc7b844"
              name: "etcd2"
              peerUrls:
              - "https://192.0.2.12:2380"
              learner: false
            - id: "c2d532b8a283dbda"
              name: "etcd1"
              peerUrls:
              - "https://192.0.2.11:2380"
              learner: false
            database:
              size: 24576
        certificates:
          "0":
            notAfter: "2029-01-01T21:01:07Z"
          "1":
            notAfter: "2029-01-01T21:01:00Z"
          "2":
            notAfter: "2029-01-01T21:01:07Z"
        start:
          "2":
            requirement:
              path: "/etc/etcd/pki/server.crt"
          "5":
            requirement:
              path: "/etc/etcd/pki/peer.crt"
      etcd2:
        identity:
          clock: "2027-01-02T22:05:11.066242565Z"
        units:
          etcd.service:
            properties:
              ExecStart: "{ path=/usr/bin/etcd ; argv[]=/usr/bin/etcd $DAEMON_ARGS ; ignore_errors=no ; start_time=[Sat 2027-01-02 22:04:10 UTC] ; stop_time=[n/a] ; pid=1713 ; code=(null) ; status=0/0 }"
              Requires: "sysinit.target system.slice"
        member:
          source:
            environmentFiles:
              "0":
                text: "ETCD_NAME=etcd2\nETCD_DATA_DIR=/var/lib/etcd/default\nETCD_LISTEN_PEER_URLS=https://192.0.2.12:2380\nETCD_LISTEN_CLIENT_URLS=https://127.0.0.1:2379,https://192.0.2.12:2379\nETCD_INITIAL_ADVERTISE_PEER_URLS=https://192.0.2.12:2380\nETCD_ADVERTISE_CLIENT_URLS=https://192.0.2.12:2379\nETCD_INITIAL_CLUSTER=etcd1=https://192.0.2.11:2380,etcd2=https://192.0.2.12:2380,etcd3=https://192.0.2.13:2380\nETCD_INITIAL_CLUSTER_STATE=new\nETCD_INITIAL_CLUSTER_TOKEN=etcd-14395dfb\nETCD_CERT_FILE=/etc/etcd/pki/server.crt\nETCD_KEY_FILE=/etc/etcd/pki/server.key\nETCD_TRUSTED_CA_FILE=/etc/etcd/pki/ca.crt\nETCD_CLIENT_CERT_AUTH=true\nETCD_PEER_CERT_FILE=/etc/etcd/pki/peer.crt\nETCD_PEER_KEY_FILE=/etc/etcd/pki/peer.key\nETCD_PEER_TRUSTED_CA_FILE=/etc/etcd/pki/ca.crt\nETCD_PEER_CLIENT_CERT_AUTH=true\n"
          flags:
            initial-cluster-token: "etcd-14395dfb"
          data:
            freeBytes: 73267838976
          live:
            memberId: "ba6159cfdbc7b844"
            clusterId: "ea0beb2f7b5467c6"
            leaderId: "c2d532b8a283dbda"
            revision: 3
            members:
            - id: "23aa0c94acf7d7f4"
              name: ""
              peerUrls:
              - "https://192.0.2.11:2390"
              learner: false
            - id: "938e6a958972288e"
              name: "etcd3"
              peerUrls:
              - "https://192.0.2.13:2380"
              learner: false
            - id: "ba6159cfdbc7b844"
              name: "etcd2"
              peerUrls:
              - "https://192.0.2.12:2380"
              learner: false
            - id: "c2d532b8a283dbda"
              name: "etcd1"
              peerUrls:
              - "https://192.0.2.11:2380"
              learner: false
            database:
              size: 24576
              inUse: 16384
        certificates:
          "0":
            notAfter: "2029-01-01T21:01:07Z"
          "1":
            notAfter: "2029-01-01T21:01:00Z"
          "2":
            notAfter: "2029-01-01T21:01:07Z"
        start:
          "2":
            requirement:
              path: "/etc/etcd/pki/server.crt"
          "5":
            requirement:
              path: "/etc/etcd/pki/peer.crt"
      etcd3:
        identity:
          clock: "2027-01-02T22:05:11.086590471Z"
        units:
          etcd.service:
            properties:
              ExecStart: "{ path=/usr/bin/etcd ; argv[]=/usr/bin/etcd $DAEMON_ARGS ; ignore_errors=no ; start_time=[Sat 2027-01-02 22:05:05 UTC] ; stop_time=[n/a] ; pid=2858 ; code=(null) ; status=0/0 }"
              Requires: "sysinit.target system.slice"
        member:
          source:
            environmentFiles:
              "0":
                text: "ETCD_NAME=etcd3\nETCD_DATA_DIR=/var/lib/etcd/default\nETCD_LISTEN_PEER_URLS=https://192.0.2.13:2380\nETCD_LISTEN_CLIENT_URLS=https://127.0.0.1:2379,https://192.0.2.13:2379\nETCD_INITIAL_ADVERTISE_PEER_URLS=https://192.0.2.13:2380\nETCD_ADVERTISE_CLIENT_URLS=https://192.0.2.13:2379\nETCD_INITIAL_CLUSTER=etcd1=https://192.0.2.11:2380,etcd2=https://192.0.2.12:2380,etcd3=https://192.0.2.13:2380\nETCD_INITIAL_CLUSTER_STATE=new\nETCD_INITIAL_CLUSTER_TOKEN=etcd-14395dfb\nETCD_CERT_FILE=/etc/etcd/pki/server.crt\nETCD_KEY_FILE=/etc/etcd/pki/server.key\nETCD_TRUSTED_CA_FILE=/etc/etcd/pki/ca.crt\nETCD_CLIENT_CERT_AUTH=true\nETCD_PEER_CERT_FILE=/etc/etcd/pki/peer.crt\nETCD_PEER_KEY_FILE=/etc/etcd/pki/peer.key\nETCD_PEER_TRUSTED_CA_FILE=/etc/etcd/pki/ca.crt\nETCD_PEER_CLIENT_CERT_AUTH=true\n"
          flags:
            initial-cluster-token: "etcd-14395dfb"
          data:
            databaseBytes: 16805888
            freeBytes: 73267838976
          live:
            memberId: "938e6a958972288e"
            clusterId: "ea0beb2f7b5467c6"
            leaderId: "c2d532b8a283dbda"
            revision: 3
            members:
            - id: "23aa0c94acf7d7f4"
              name: ""
              peerUrls:
              - "https://192.0.2.11:2390"
              learner: false
            - id: "938e6a958972288e"
              name: "etcd3"
              peerUrls:
              - "https://192.0.2.13:2380"
              learner: false
            - id: "ba6159cfdbc7b844"
              name: "etcd2"
              peerUrls:
              - "https://192.0.2.12:2380"
              learner: false
            - id: "c2d532b8a283dbda"
              name: "etcd1"
              peerUrls:
              - "https://192.0.2.11:2380"
              learner: false
            database:
              size: 24576
              inUse: 20480
        certificates:
          "0":
            notAfter: "2029-01-01T21:01:07Z"
          "1":
            notAfter: "2029-01-01T21:01:00Z"
          "2":
            notAfter: "2029-01-01T21:01:07Z"
        start:
          "2":
            requirement:
              path: "/etc/etcd/pki/server.crt"
          "5":
            requirement:
              path: "/etc/etcd/pki/peer.crt"
    forSteps:
      certificates:
        "0":
          notAfter: "2029-01-01T21:01:00Z"
          written: "-----BEGIN CERTIFICATE-----\nMIIBRDCB66ADAgECAhAA6QRkExsf+LEi1co3IrRqMAoGCCqGSM49BAMCMBIxEDAO\nBgNVBAMMB2V0Y2QtY2EwHhcNMjcwMTAyMjEwMTAwWhcNMjkwMTAxMjEwMTAwWjAS\nMRAwDgYDVQQDDAdldGNkLWNhMFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAEmqST\nXcDTt9GQ8ZpcGwAUK6sH/jnmA9mTnIO7OqCQT/os9j+Pb3tTglAOI3BVN3Aq2SXz\nFGv7GBcmY0CcLHmX9qMjMCEwDwYDVR0TAQH/BAUwAwEB/zAOBgNVHQ8BAf8EBAMC\nAoQwCgYIKoZIzj0EAwIDSAAwRQIgcyXIrfFa0qyCsCEzqIc1qFFd6mB1NdR2vyQm\niJ55XQYCIQCQ/aN+GuT0rItHjEhldsEhxPTex1xbRM/3//VW5Kyq9w==\n-----END CERTIFICATE-----"
        "1":
          notAfter: "2029-01-01T21:01:07Z"
          written: "-----BEGIN CERTIFICATE-----\nMIIBYDCCAQagAwIBAgIPaFOoKlbOeA+isCt9XgL8MAoGCCqGSM49BAMCMBIxEDAO\nBgNVBAMMB2V0Y2QtY2EwHhcNMjcwMTAyMjEwMTA3WhcNMjkwMTAxMjEwMTA3WjAd\nMRswGQYDVQQDDBJoZWFsdGhjaGVjay1jbGllbnQwWTATBgcqhkjOPQIBBggqhkjO\nPQMBBwNCAARWyMqIonk7LxNNi4lQLvmIVelUxw2RxAX7mwuRbTxARJd+JpDM8fQo\nKTFUfc+ko+0g8yJsaYITd19FgaBwhVgHozQwMjAOBgNVHQ8BAf8EBAMCB4AwIAYD\nVR0lAQH/BBYwFAYIKwYBBQUHAwEGCCsGAQUFBwMCMAoGCCqGSM49BAMCA0gAMEUC\nIQD/Ca2N7jLNcdBmV2WVagCb/xyOhTt9Wi61jorf+QFntgIgU6gqhUzTfFpDvPa7\n0h3NQ0mTAru54Fzf+MWYVOT97hs=\n-----END CERTIFICATE-----"
        "2":
          notAfter: "2029-01-01T21:01:07Z"
          written: "-----BEGIN CERTIFICATE-----\nMIIBgDCCASagAwIBAgIQALWJBOzSSPYZF1ZA3UaLfTAKBggqhkjOPQQDAjASMRAw\nDgYDVQQDDAdldGNkLWNhMB4XDTI3MDEwMjIxMDEwN1oXDTI5MDEwMTIxMDEwN1ow\nEDEOMAwGA1UEAwwFZXRjZDEwWTATBgcqhkjOPQIBBggqhkjOPQMBBwNCAARruSjG\ndiFTjDWlcKTvkWeGw5WHyyRZYgtun51U20jW0YClftR/cl4ORcPORTCIIJHyxgVc\nZXcWCvABg5yQImcpo2AwXjAOBgNVHQ8BAf8EBAMCB4AwIAYDVR0lAQH/BBYwFAYI\nKwYBBQUHAwEGCCsGAQUFBwMCMCoGA1UdEQEB/wQgMB6CBWV0Y2Qxgglsb2NhbGhv\nc3SHBArVLguHBH8AAAEwCgYIKoZIzj0EAwIDSAAwRQIhAJV8I7mAHe7fuyCW+o1L\n5+Pyj/LFztr5GzO9twCTrvwbAiBsnawfYI9ea+QPpJdhlxQQmTSrCDGol/bDRowB\nYM9EMA==\n-----END CERTIFICATE-----"
        "3":
          notAfter: "2029-01-01T21:01:07Z"
          written: "-----BEGIN CERTIFICATE-----\nMIIBgDCCASagAwIBAgIQAJ/uVp9ifLSO7XQct43nuzAKBggqhkjOPQQDAjASMRAw\nDgYDVQQDDAdldGNkLWNhMB4XDTI3MDEwMjIxMDEwN1oXDTI5MDEwMTIxMDEwN1ow\nEDEOMAwGA1UEAwwFZXRjZDEwWTATBgcqhkjOPQIBBggqhkjOPQMBBwNCAAQBiU7j\nz2tWqzso5JSqwUZEU7z3RFrW3Fx9RQyne0cfUZJHIgBa5CO4ew0Xzxa81W9d2nwt\nRrrkyDxwdUEc39JRo2AwXjAOBgNVHQ8BAf8EBAMCB4AwIAYDVR0lAQH/BBYwFAYI\nKwYBBQUHAwEGCCsGAQUFBwMCMCoGA1UdEQEB/wQgMB6CBWV0Y2Qxgglsb2NhbGhv\nc3SHBArVLguHBH8AAAEwCgYIKoZIzj0EAwIDSAAwRQIhALJ5lbiBrKtRKJc6I/ls\nI91Bfs7si/xLtd8aOMEiJK+QAiBJGhok8KP2uW/2up3XQ1gDD+tBUApHRf33vBf5\nv8iKmg==\n-----END CERTIFICATE-----"
        "4":
          notAfter: "2029-01-01T21:01:00Z"
          written: "-----BEGIN CERTIFICATE-----\nMIIBRDCB66ADAgECAhAA6QRkExsf+LEi1co3IrRqMAoGCCqGSM49BAMCMBIxEDAO\nBgNVBAMMB2V0Y2QtY2EwHhcNMjcwMTAyMjEwMTAwWhcNMjkwMTAxMjEwMTAwWjAS\nMRAwDgYDVQQDDAdldGNkLWNhMFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAEmqST\nXcDTt9GQ8ZpcGwAUK6sH/jnmA9mTnIO7OqCQT/os9j+Pb3tTglAOI3BVN3Aq2SXz\nFGv7GBcmY0CcLHmX9qMjMCEwDwYDVR0TAQH/BAUwAwEB/zAOBgNVHQ8BAf8EBAMC\nAoQwCgYIKoZIzj0EAwIDSAAwRQIgcyXIrfFa0qyCsCEzqIc1qFFd6mB1NdR2vyQm\niJ55XQYCIQCQ/aN+GuT0rItHjEhldsEhxPTex1xbRM/3//VW5Kyq9w==\n-----END CERTIFICATE-----"
        "5":
          notAfter: "2029-01-01T21:01:07Z"
          written: "-----BEGIN CERTIFICATE-----\nMIIBYTCCAQagAwIBAgIPI/cW4fAVLh1fgGsPppa9MAoGCCqGSM49BAMCMBIxEDAO\nBgNVBAMMB2V0Y2QtY2EwHhcNMjcwMTAyMjEwMTA3WhcNMjkwMTAxMjEwMTA3WjAd\nMRswGQYDVQQDDBJoZWFsdGhjaGVjay1jbGllbnQwWTATBgcqhkjOPQIBBggqhkjO\nPQMBBwNCAAR8Gn+Mo3wU4vVUMs5rJ37VN/kW8+GOzsgkLhKVttFCvqBqYyY/dyTu\ntDJ8bP2a9WBMNJgoQGi6iapXIm11W2ikozQwMjAOBgNVHQ8BAf8EBAMCB4AwIAYD\nVR0lAQH/BBYwFAYIKwYBBQUHAwEGCCsGAQUFBwMCMAoGCCqGSM49BAMCA0kAMEYC\nIQCm+pHBfBFoolvJO8qxHAZJ0SzDFw4JovdmKJdatoE4SAIhAOH7vAtOrrib56XG\nEWrkByaEGlExFBUw9Q6su2Lh1nbW\n-----END CERTIFICATE-----"
        "6":
          notAfter: "2029-01-01T21:01:07Z"
          written: "-----BEGIN CERTIFICATE-----\nMIIBfjCCASWgAwIBAgIPBcrLVOlC6/Hq5cCel5chMAoGCCqGSM49BAMCMBIxEDAO\nBgNVBAMMB2V0Y2QtY2EwHhcNMjcwMTAyMjEwMTA3WhcNMjkwMTAxMjEwMTA3WjAQ\nMQ4wDAYDVQQDDAVldGNkMjBZMBMGByqGSM49AgEGCCqGSM49AwEHA0IABG3ups0f\nCIONHgFWK8HFpZFI9WeowX8TqKqhTh5ebBqeokHl6KwS+94doWQQX8Ww/KeNYvEL\npj+mvb72kOY0Ca6jYDBeMA4GA1UdDwEB/wQEAwIHgDAgBgNVHSUBAf8EFjAUBggr\nBgEFBQcDAQYIKwYBBQUHAwIwKgYDVR0RAQH/BCAwHoIFZXRjZDKCCWxvY2FsaG9z\ndIcECtUuDIcEfwAAATAKBggqhkjOPQQDAgNHADBEAiBqlvbzlSJgPbpoeQgqTIzj\nRdFTmhw2PrWLm6eXdgchQwIgNHOROJ7U6som5KSwcjZQ/ZpAiebpAfcKNAnrEnER\nKs4=\n-----END CERTIFICATE-----"
        "7":
          notAfter: "2029-01-01T21:01:07Z"
          written: "-----BEGIN CERTIFICATE-----\nMIIBgTCCASagAwIBAgIQAPrkjGYYtej79eLiLuBBpzAKBggqhkjOPQQDAjASMRAw\nDgYDVQQDDAdldGNkLWNhMB4XDTI3MDEwMjIxMDEwN1oXDTI5MDEwMTIxMDEwN1ow\nEDEOMAwGA1UEAwwFZXRjZDIwWTATBgcqhkjOPQIBBggqhkjOPQMBBwNCAASSA3xK\nXB6E7LaDQoUM986PiDTen2dJqichRfkk5G+nf1GODfpQT64vGYAUNN+IxNIVqReL\nD7IkeXXQkf/ta83Bo2AwXjAOBgNVHQ8BAf8EBAMCB4AwIAYDVR0lAQH/BBYwFAYI\nKwYBBQUHAwEGCCsGAQUFBwMCMCoGA1UdEQEB/wQgMB6CBWV0Y2Qygglsb2NhbGhv\nc3SHBArVLgyHBH8AAAEwCgYIKoZIzj0EAwIDSQAwRgIhAObRpXoWHM5lsIctz487\nV6lPXpcITio6SEgEOfh0Vzb2AiEAzFbt5NRRppqGbz/uHKNCejwWOFcguFfwiJky\nEjDUqRs=\n-----END CERTIFICATE-----"
        "8":
          notAfter: "2029-01-01T21:01:00Z"
          written: "-----BEGIN CERTIFICATE-----\nMIIBRDCB66ADAgECAhAA6QRkExsf+LEi1co3IrRqMAoGCCqGSM49BAMCMBIxEDAO\nBgNVBAMMB2V0Y2QtY2EwHhcNMjcwMTAyMjEwMTAwWhcNMjkwMTAxMjEwMTAwWjAS\nMRAwDgYDVQQDDAdldGNkLWNhMFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAEmqST\nXcDTt9GQ8ZpcGwAUK6sH/jnmA9mTnIO7OqCQT/os9j+Pb3tTglAOI3BVN3Aq2SXz\nFGv7GBcmY0CcLHmX9qMjMCEwDwYDVR0TAQH/BAUwAwEB/zAOBgNVHQ8BAf8EBAMC\nAoQwCgYIKoZIzj0EAwIDSAAwRQIgcyXIrfFa0qyCsCEzqIc1qFFd6mB1NdR2vyQm\niJ55XQYCIQCQ/aN+GuT0rItHjEhldsEhxPTex1xbRM/3//VW5Kyq9w==\n-----END CERTIFICATE-----"
        "9":
          notAfter: "2029-01-01T21:01:07Z"
          written: "-----BEGIN CERTIFICATE-----\nMIIBXzCCAQagAwIBAgIPPHj8Ap+gYzzkOITjixodMAoGCCqGSM49BAMCMBIxEDAO\nBgNVBAMMB2V0Y2QtY2EwHhcNMjcwMTAyMjEwMTA3WhcNMjkwMTAxMjEwMTA3WjAd\nMRswGQYDVQQDDBJoZWFsdGhjaGVjay1jbGllbnQwWTATBgcqhkjOPQIBBggqhkjO\nPQMBBwNCAASxLOa7H2stkUg/MN6LA2LK3B5p39ZloeO0qDIm8ETF/J4rt4YVT7mh\nrfVUv+uqvXOYB2kK50j8iw6C6PFykCUtozQwMjAOBgNVHQ8BAf8EBAMCB4AwIAYD\nVR0lAQH/BBYwFAYIKwYBBQUHAwEGCCsGAQUFBwMCMAoGCCqGSM49BAMCA0cAMEQC\nIGFEWKgPpUFmr0n9kV3KMhkdzB9Wo+ngxOYYRKC/P0NeAiB5t1n+wCM+hQNLpwtA\nxzoilwG7Yu09y6WX9jbVfocDEA==\n-----END CERTIFICATE-----"
        "10":
          notAfter: "2029-01-01T21:01:07Z"
          written: "-----BEGIN CERTIFICATE-----\nMIIBfzCCASagAwIBAgIQAIO88LZDZInNZuD0TvOKKzAKBggqhkjOPQQDAjASMRAw\nDgYDVQQDDAdldGNkLWNhMB4XDTI3MDEwMjIxMDEwN1oXDTI5MDEwMTIxMDEwN1ow\nEDEOMAwGA1UEAwwFZXRjZDMwWTATBgcqhkjOPQIBBggqhkjOPQMBBwNCAASYaWaK\nHzZ/R7D74cZ3hmb6vX5S/MaCaHN4P5ji4+tC8xhHjueP8ERDRNiknNlebFYtS8eZ\nrshDlMdygEgK4WIJo2AwXjAOBgNVHQ8BAf8EBAMCB4AwIAYDVR0lAQH/BBYwFAYI\nKwYBBQUHAwEGCCsGAQUFBwMCMCoGA1UdEQEB/wQgMB6CBWV0Y2Qzgglsb2NhbGhv\nc3SHBArVLg2HBH8AAAEwCgYIKoZIzj0EAwIDRwAwRAIgTVgnnfxsZnljT/8LAmd7\nHh1GdapMxtHu8DWOI03R+LACIAO9eFTvS1Ys11/NCvjx0P8A9AUw48rgA6pWY65D\n8wBX\n-----END CERTIFICATE-----"
        "11":
          notAfter: "2029-01-01T21:01:07Z"
          written: "-----BEGIN CERTIFICATE-----\nMIIBfzCCASWgAwIBAgIPXgVmWd2yoz2qX0EAwrxPMAoGCCqGSM49BAMCMBIxEDAO\nBgNVBAMMB2V0Y2QtY2EwHhcNMjcwMTAyMjEwMTA3WhcNMjkwMTAxMjEwMTA3WjAQ\nMQ4wDAYDVQQDDAVldGNkMzBZMBMGByqGSM49AgEGCCqGSM49AwEHA0IABOY4MnUG\nqsxXivn+wgUA6xTeUOR/d3YrzZ8qmkG+AL3EkREcimXsa/HSKWyxbsK+MyfFazWk\n4m7NE6TkaVkh+bejYDBeMA4GA1UdDwEB/wQEAwIHgDAgBgNVHSUBAf8EFjAUBggr\nBgEFBQcDAQYIKwYBBQUHAwIwKgYDVR0RAQH/BCAwHoIFZXRjZDOCCWxvY2FsaG9z\ndIcECtUuDYcEfwAAATAKBggqhkjOPQQDAgNIADBFAiEAxsmRaVl17JE+UJz3ljoa\ncPMXhR+q5M4hk5O/rD0ca8QCIADQFx2KKxZVQOHNjC7H4uJLC6pntkjSw34e7+Mv\nyTj4\n-----END CERTIFICATE-----"
  hosts:
    etcd1:
      configuration:
        settings:
          etcd:
            "17":
              value: "etcd-14395dfb"
            "31":
              value: "the CA CN=etcd-ca with the fingerprint 7393389480e2"
            "33":
              value: "the CA CN=etcd-ca with the fingerprint 7393389480e2"
        modified:
          /: "2027-01-02T22:01:09Z"
          /etc/default/etcd: "2027-01-02T22:04:10Z"
          /etc/etcd/pki/ca.crt: "2027-01-02T22:01:09Z"
          /etc/etcd/pki/peer.crt: "2027-01-02T22:01:09Z"
          /etc/etcd/pki/peer.key: "2027-01-02T22:01:09Z"
          /etc/etcd/pki/server.crt: "2027-01-02T22:01:09Z"
          /etc/etcd/pki/server.key: "2027-01-02T22:01:09Z"
        addresses:
          "1": "0000:0000:0000:0000:0000:0000:0000:0001"
          "2": "fe80:0000:0000:0000:0042:0aff:fed5:2e0b"
      fileSystems:
        "0":
          freeBytes: 73267728384
          freeInodes: 16072536
      peerProbes:
        https://192.0.2.11:2390:
          type: "ProbeFailure"
          observation: "Connection refused"
          permanent: false
          mismatches: {}
      wal:
        memberId: -4407560891730240550
        clusterId: -1581912254925477946
        since: "2027-01-02T22:05:12.400341446Z"
    etcd2:
      configuration:
        settings:
          etcd:
            "17":
              value: "etcd-14395dfb"
            "31":
              value: "the CA CN=etcd-ca with the fingerprint 7393389480e2"
            "33":
              value: "the CA CN=etcd-ca with the fingerprint 7393389480e2"
        modified:
          /: "2027-01-02T22:01:09Z"
          /etc/default/etcd: "2027-01-02T22:04:10Z"
          /etc/etcd/pki/ca.crt: "2027-01-02T22:01:09Z"
          /etc/etcd/pki/peer.crt: "2027-01-02T22:01:09Z"
          /etc/etcd/pki/peer.key: "2027-01-02T22:01:09Z"
          /etc/etcd/pki/server.crt: "2027-01-02T22:01:09Z"
          /etc/etcd/pki/server.key: "2027-01-02T22:01:09Z"
        addresses:
          "1": "fe80:0000:0000:0000:0042:0aff:fed5:2e0c"
      fileSystems:
        "0":
          freeBytes: 73267728384
          freeInodes: 16072536
      peerProbes:
        https://192.0.2.11:2390:
          type: "ProbeFailure"
          observation: "Connection refused"
          permanent: false
          mismatches: {}
      wal:
        memberId: -5016629760633620412
        clusterId: -1581912254925477946
        since: "2027-01-02T22:05:12.404341446Z"
    etcd3:
      configuration:
        settings:
          etcd:
            "17":
              value: "etcd-14395dfb"
            "31":
              value: "the CA CN=etcd-ca with the fingerprint 7393389480e2"
            "33":
              value: "the CA CN=etcd-ca with the fingerprint 7393389480e2"
        modified:
          /: "2027-01-02T22:01:09Z"
          /etc/default/etcd: "2027-01-02T22:04:10Z"
          /etc/etcd/pki/ca.crt: "2027-01-02T22:01:09Z"
          /etc/etcd/pki/peer.crt: "2027-01-02T22:01:09Z"
          /etc/etcd/pki/peer.key: "2027-01-02T22:01:09Z"
          /etc/etcd/pki/server.crt: "2027-01-02T22:01:09Z"
          /etc/etcd/pki/server.key: "2027-01-02T22:01:09Z"
        addresses:
          "1": "0000:0000:0000:0000:0000:0000:0000:0001"
          "2": "fe80:0000:0000:0000:0042:0aff:fed5:2e0d"
      fileSystems:
        "0":
          freeBytes: 73267728384
          freeInodes: 16072536
      peerProbes:
        https://192.0.2.11:2390:
          type: "ProbeFailure"
          observation: "Connection refused"
          permanent: false
          mismatches: {}
      wal:
        memberId: -7814191112952600434
        clusterId: -1581912254925477946
        since: "2027-01-02T22:05:12.404341446Z"
  services:
    observations:
      "0":
        id: "1721"
        age: "PT1M2S"
      "1":
        id: "1713"
        age: "PT1M2S"
      "2":
        id: "2858"
        age: "PT6S"
  members:
    members:
      etcd1:
        clusterId: "ea0beb2f7b5467c6"
        revision: 3
        highestRevision: 3
        log:
          index: 77
        hash:
          revision: 3
          value: 3711735830
      etcd2:
        clusterId: "ea0beb2f7b5467c6"
        revision: 3
        highestRevision: 3
        log:
          index: 77
        hash:
          revision: 3
          value: 3711735830
      etcd3:
        clusterId: "ea0beb2f7b5467c6"
        revision: 3
        highestRevision: 3
        log:
          index: 77
        hash:
          revision: 3
          value: 3711735830
