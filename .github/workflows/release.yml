# Builds and tests the packages, and keeps them as an artifact of the run. It publishes nothing.
name: Release

on:
  push:
    tags: ["v*"]
  workflow_dispatch:

permissions:
  contents: read

jobs:
  packages:
    runs-on: ubuntu-24.04
    # The packages need the glibc that they were built with, so build on the oldest supported one.
    container: rust:1.95-bookworm
    timeout-minutes: 240
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - name: Check that the tag matches the version
        if: github.ref_type == 'tag'
        run: grep -Fx "version = \"${GITHUB_REF_NAME#v}\"" Cargo.toml
      - run: make dist
      - run: make test-dist
      - uses: actions/upload-artifact@v5
        with:
          name: packages
          path: dist/
          if-no-files-found: error
          compression-level: 0

  deployment:
    needs: packages
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/download-artifact@v5
        with:
          name: packages
          path: dist
      - name: Build the container image
        run: |
          mkdir binary deployment
          tar -xzf dist/*.tar.gz -C binary --strip-components 1
          docker build -f packaging/Containerfile --build-context build=binary -t localhost/lakewright .
          docker save -o deployment/lakewright-image.tar localhost/lakewright
      - name: Start the Compose stack
        run: docker compose -f packaging/compose.yaml up --no-build --wait
      - name: Package the Helm chart
        run: |
          helm lint --strict packaging/helm/lakewright
          helm package packaging/helm/lakewright --destination deployment
      - uses: actions/upload-artifact@v5
        with:
          name: deployment
          path: deployment/
          if-no-files-found: error
