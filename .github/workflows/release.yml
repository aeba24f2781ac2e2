name: release
on:
  push:
    tags: ['v[0-9]*']
  # A run that is started by hand publishes nothing.
  workflow_dispatch:
permissions:
  contents: read
jobs:
  build:
    strategy:
      matrix:
        os: [ubuntu-24.04, ubuntu-24.04-arm, macos-15, macos-15-intel]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: 25
      - name: Check that the tag names the version in the pom
        run: grep -qxF "  <version>$(src/dist/version)</version>" pom.xml
      - name: Install the GNU tools that make the archive reproducible
        if: runner.os == 'macOS'
        run: |
          brew install coreutils gnu-tar
          for formula in coreutils gnu-tar; do echo "$(brew --prefix "$formula")/libexec/gnubin"; done >>"$GITHUB_PATH"
      - name: Build the packages
        run: |
          ./mvnw -B -Pdist -Dmaven.test.skip -pl src -am package
          src/dist/build-extras
      - name: Run the simulated demo from the archive
        run: |
          tar -xzf src/target/dist/*.tar.gz -C "$RUNNER_TEMP" --strip-components=1
          "$RUNNER_TEMP/bin/runbook" demo --simulate
      - name: Build the sources and the Javadoc of the plugin API
        if: matrix.os == 'ubuntu-24.04'
        run: |
          ./mvnw -B -Dmaven.test.skip -pl engine/testkit -am package -Ddoclint=all,-missing \
            org.apache.maven.plugins:maven-source-plugin:3.4.0:jar-no-fork \
            org.apache.maven.plugins:maven-javadoc-plugin:3.12.0:jar
          cp engine/*/target/*.jar target/release/
      - name: Keep one copy of the files that are the same on every platform
        if: matrix.os == 'ubuntu-24.04-arm'
        run: rm target/release/*-portable.tar.gz target/release/*.cdx.json
      - uses: actions/upload-artifact@v4
        with:
          name: ${{ matrix.os }}
          path: target/release

  publish:
    needs: build
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    permissions:
      contents: read
      packages: write
    env:
      DRY_RUN: ${{ github.event_name != 'push' }}
    steps:
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: 25
      - uses: actions/download-artifact@v4
        with:
          path: target/release
          merge-multiple: true
      - uses: docker/setup-qemu-action@v3
      - name: Build the container image
        env:
          TOKEN: ${{ github.token }}
        run: |
          version=$(src/dist/version)
          image=ghcr.io/${GITHUB_REPOSITORY,,}:$version
          for machine in amd64 arm64; do
            docker build --platform "linux/$machine" --file src/dist/Dockerfile --tag "$image-$machine" \
              --build-arg "ARCHIVE=runbook-$version-linux-$machine.tar.gz" target/release
          done
          if [ "$DRY_RUN" = false ]; then
            docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$TOKEN"
            docker push "$image-amd64"
            docker push "$image-arm64"
            docker buildx imagetools create --tag "$image" "$image-amd64" "$image-arm64"
          fi
      - name: Create the release and the Homebrew formula
        env:
          JRELEASER_GITHUB_TOKEN: ${{ secrets.RELEASE_TOKEN || github.token }}
        run: src/dist/release "-Djreleaser.dry.run=$DRY_RUN"
