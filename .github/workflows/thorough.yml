name: thorough
on:
  schedule:
    - cron: '17 2 * * 0'
  workflow_dispatch:
permissions:
  contents: read
jobs:
  list-parts:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    outputs:
      parts: ${{ steps.list.outputs.parts }}
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - id: list
        run: |
          # The part "stores" needs micromamba, which Debian does not have.
          parts=$(./test --thorough | cut -d' ' -f1 | grep -vx stores)
          jq --null-input --raw-output --arg parts "$parts" '"parts=\($parts | split("\n"))"' >>"$GITHUB_OUTPUT"

  part:
    needs: list-parts
    runs-on: ubuntu-24.04
    # A part that exceeds this limit must be divided in tests/thorough-parts.txt.
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        part: ${{ fromJSON(needs.list-parts.outputs.parts) }}
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      # The tests need Debian's packages. They start their own container engine, which needs the privileges and the volume.
      - name: Run the part on Debian
        env:
          PART: ${{ matrix.part }}
        run: >
          docker run --rm --init --privileged --cgroupns=host --env CI=true --env PART
          --volume /var/lib/docker --volume "$PWD:/runbook" --workdir /runbook
          debian:13 sh -c 'chown -R root: . && ./test --thorough "$PART"'
      - uses: actions/upload-artifact@v4
        if: failure()
        with:
          name: test-reports-${{ matrix.part }}
          path: '**/target/surefire-reports'

  # Debian does not package these versions, so this job repeats the version test with the official binaries.
  official-etcd:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        version: [v3.6.14, v3.7.1]
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - name: Download etcd
        shell: bash
        working-directory: ${{ runner.temp }}
        env:
          RELEASE: https://github.com/etcd-io/etcd/releases/download/${{ matrix.version }}
          ARCHIVE: etcd-${{ matrix.version }}-linux-amd64.tar.gz
        run: |
          curl --fail --silent --show-error --location --retry 3 --remote-name-all "$RELEASE/$ARCHIVE" "$RELEASE/SHA256SUMS"
          sha256sum --check --ignore-missing SHA256SUMS
          mkdir etcd
          tar -xzf "$ARCHIVE" --strip-components=1 -C etcd
      - name: Back up, restore, roll back and recover the quorum on Debian
        env:
          VERSION: ${{ matrix.version }}
        run: >
          docker run --rm --init --privileged --cgroupns=host --env CI=true --env VERSION
          --volume "$RUNNER_TEMP/etcd:/opt/etcd:ro" --env FLEET_ETCD_BINARIES=/opt/etcd
          --volume /var/lib/docker --volume "$PWD:/runbook" --workdir /runbook
          debian:13 sh -c 'chown -R root: . && ./test --thorough etcd-versions -Dversions=external-trixie "-Detcd.version=${VERSION#v}"'
      - uses: actions/upload-artifact@v4
        if: failure()
        with:
          name: test-reports-etcd-${{ matrix.version }}
          path: tests/target/surefire-reports
