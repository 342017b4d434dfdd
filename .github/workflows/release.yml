# A tag vX.Y.Z publishes the image, and drafts a release with packages, archives, symbols, chart and checksums.
name: Release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

jobs:
  chart:
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - name: Check that the tag is the version of the source and of the chart
        run: |
          test "v$(tools/package_version.sh)" = "$GITHUB_REF_NAME"
          grep -Fx "appVersion: \"${GITHUB_REF_NAME#v}\"" packaging/helm/meshmq/Chart.yaml
      - name: Package the chart with the published image as its default
        run: |
          sed -i "s|^  repository: .*|  repository: ghcr.io/${GITHUB_REPOSITORY,,}|" packaging/helm/meshmq/values.yaml
          helm package packaging/helm/meshmq --destination assets
      - uses: actions/upload-artifact@v4
        with:
          name: chart
          path: assets

  packages:
    needs: chart
    strategy:
      matrix:
        debian: [12, 13]
        arch: [amd64, arm64]
    runs-on: ${{ matrix.arch == 'arm64' && 'ubuntu-24.04-arm' || 'ubuntu-24.04' }}
    container: debian:${{ matrix.debian }}
    steps:
      - name: Prepare the container
        run: |
          apt-get update -qq
          apt-get install -y -qq --no-install-recommends ca-certificates git make
          git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - run: make package
      - name: Run a cluster from the package
        run: |
          apt-get install -y -qq ./build/packages/meshmq_*.deb
          packaging/test/three_nodes.sh /usr/bin "$(mktemp -d)" 1
      - run: tools/release/collect_release.sh assets
      - name: Keep only the archive with the newer libraries
        if: matrix.debian == 12
        run: rm assets/*-linux-*
      - uses: actions/upload-artifact@v4
        with:
          name: debian${{ matrix.debian }}-${{ matrix.arch }}
          path: assets

  # Nothing is published unless all of CI passes. It also builds and tests the image.
  ci:
    needs: chart
    uses: ./.github/workflows/ci.yml

  publish:
    needs: [packages, ci]
    runs-on: ubuntu-24.04
    permissions:
      contents: write
      packages: write
    steps:
      - uses: actions/download-artifact@v4
        with:
          merge-multiple: true
      - uses: docker/login-action@v3
        with:
          registry: ghcr.io
          username: ${{ github.actor }}
          password: ${{ github.token }}
      - env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
        run: |
          image=ghcr.io/${GITHUB_REPOSITORY,,}:${GITHUB_REF_NAME#v}
          for arch in amd64 arm64; do
            docker load --input "image-$arch.tar"
            docker tag "meshmq:$arch" "$image-$arch"
            docker push "$image-$arch"
          done
          docker buildx imagetools create --tag "$image" "$image-amd64" "$image-arm64"
          sha256sum meshmq* >SHA256SUMS
          gh release create "$GITHUB_REF_NAME" --draft --verify-tag --title "MeshMQ ${GITHUB_REF_NAME#v}" \
            --notes "Container image: $image. CHANGELOG.md lists the changes." meshmq* SHA256SUMS
