# Each job is one make target, so a failure can be reproduced locally. .ci/run runs a part of them on one machine.
name: CI

on:
  push:
    branches: [main]
  pull_request:
  workflow_dispatch:
  # For tags, the release workflow calls this one.
  workflow_call:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  make:
    name: ${{ matrix.target }} on ${{ matrix.image }}
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        # The instruction budgets and the formatting are those of Debian 12's tools.
        image: ["debian:12"]
        target:
          - lint docs
          - test STRICT=1
          - test-exhaustive STRICT=1
          - test-interop
          - test-release STRICT=1
          - test-asan STRICT=1
          - test-tsan STRICT=1
          - upgrade-test
          - rolling-upgrade-test FROM=0.1
          - rolling-upgrade-test FROM=0.2.0
          - rolling-upgrade-test FROM=0.3.0
          - kubernetes-test
          - package-test
          - distro-test
          - distro-test CLANG=1
          - coverage
          - fuzz
        include:
          - { image: "ubuntu:24.04", target: test test-exhaustive }
    container:
      image: ${{ matrix.image }}
      # The tests create network and mount namespaces, and overlay mounts below /tmp.
      options: --privileged --init
      volumes: [/tmp]
    env:
      CCACHE_DIR: /var/cache/ccache
      CCACHE_MAXSIZE: 1G
    steps:
      - name: Prepare the container
        run: |
          apt-get update -qq
          apt-get install -y -qq --no-install-recommends ca-certificates git make procps zstd
          git config --global --add safe.directory "$GITHUB_WORKSPACE"
          # The sanitizers of g++ 12 cannot start with more address randomization than this.
          sysctl -w vm.mmap_rnd_bits=28
      - uses: actions/checkout@v4
        with:
          # The linter and the upgrade tests read released versions from the history.
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/cache@v4
        with:
          path: ${{ env.CCACHE_DIR }}
          key: ccache-${{ matrix.target }}-${{ github.sha }}
          restore-keys: ccache-${{ matrix.target }}-
      - uses: mamba-org/setup-micromamba@v2
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      - run: make deps
      - run: echo "MESHMQ_MONGOD=$(tools/install/install_mongodb.sh)" >>"$GITHUB_ENV"
      - run: make ${{ matrix.target }}

  # The tests of `make image-test`, on the image that Docker builds. A release publishes exactly this image.
  image:
    strategy:
      fail-fast: false
      matrix:
        arch: [amd64, arm64]
    runs-on: ${{ matrix.arch == 'arm64' && 'ubuntu-24.04-arm' || 'ubuntu-24.04' }}
    timeout-minutes: 90
    env:
      ARCH: ${{ matrix.arch }}
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - run: sudo apt-get update -qq && sudo apt-get install -y -qq buildah debootstrap python3-yaml
      - name: Build the image and export its symbols
        run: |
          docker build -f packaging/docker/Dockerfile -t "meshmq:$ARCH" .
          docker build -f packaging/docker/Dockerfile --target symbols --output "$RUNNER_TEMP/symbols" .
          mkdir assets
          docker save --output "assets/image-$ARCH.tar" "meshmq:$ARCH"
          tar -C "$RUNNER_TEMP" -cf "assets/meshmq-$(tools/package_version.sh)-image-symbols-$ARCH.tar" symbols
      - run: docker run --rm "meshmq:$ARCH" check-config
      - run: sudo packaging/test/test_image.py --root /var/tmp/image --image "docker-archive:assets/image-$ARCH.tar"
      - if: github.ref_type == 'tag'
        uses: actions/upload-artifact@v4
        with:
          name: image-${{ matrix.arch }}
          path: assets
