# Builds and tests the packages, and keeps them as an artifact of the run. It publishes nothing.
name: Release

on:
  push:
    tags: ["v*"]
  workflow_dispatch:

permissions:
  contents: read

jobs:
  dependencies:
    uses: ./.github/workflows/dependencies.yml

  packages:
    needs: dependencies
    strategy:
      matrix: &machines
        include:
          - { arch: amd64, runner: ubuntu-24.04 }
          - { arch: arm64, runner: ubuntu-24.04-arm }
    runs-on: ${{ matrix.runner }}
    # A build on a newer system would need more than glibc 2.34, which `make dist` rejects.
    container: rust:1.100.1-bookworm
    timeout-minutes: 240
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - name: Check that the tag matches the version
        if: github.ref_type == 'tag'
        run: |
          grep -Fx "version = \"${GITHUB_REF_NAME#v}\"" node/Cargo.toml
          grep -Fx "appVersion: ${GITHUB_REF_NAME#v}" packaging/helm/lakewright/Chart.yaml
      - name: Build the packages, the third-party notices and the SBOM
        run: make dist
      - run: make test-dist
      - uses: actions/upload-artifact@v5
        with:
          name: packages-${{ matrix.arch }}
          path: dist/
          if-no-files-found: error
          compression-level: 0

  deployment:
    needs: packages
    strategy:
      matrix: *machines
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/download-artifact@v5
        with:
          name: packages-${{ matrix.arch }}
          path: dist
      - name: Build the container image
        run: |
          mkdir binary deployment
          tar -xzf dist/*.tar.gz -C binary --strip-components 1
          docker build -f packaging/Containerfile --build-context build=binary -t localhost/lakewright .
          docker save -o deployment/lakewright-image.tar localhost/lakewright
      - name: Start the binary on Amazon Linux 2023
        run: docker run --rm -v "$PWD/binary:/binary:ro" amazonlinux:2023 /binary/lakewright --version
      - name: Start the Compose stack
        run: docker compose -f packaging/compose.yaml up --no-build --wait
      - name: Package the Helm chart
        run: |
          helm lint --strict packaging/helm/lakewright
          helm package packaging/helm/lakewright --destination deployment
      - uses: actions/upload-artifact@v5
        with:
          name: deployment-${{ matrix.arch }}
          path: deployment/
          if-no-files-found: error
