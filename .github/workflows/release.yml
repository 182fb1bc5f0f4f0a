# Publishes a version: images for both architectures, each built on a machine of its own architecture, and a release that
# names them. Tags of images are hashes of what goes in, the architecture included; the version's tag
# leads to both.
name: Release
on:
  push:
    tags: ["v*"]

permissions:
  contents: read

defaults:
  run:
    shell: bash # named, it fails on every part of a pipe

jobs:
  build:
    strategy:
      matrix:
        runner: [ubuntu-24.04, ubuntu-24.04-arm]
    runs-on: ${{ matrix.runner }}
    container:
      # Images are made of packages of Debian 12; what is compiled for them must fit its C library.
      image: rust:1.100-bookworm@sha256:ade39a710ef85f3506cffcfec3e8a24ba090badef1dff2fb798f71d878833fea
      options: --privileged # buildah mounts
    timeout-minutes: 90
    permissions:
      contents: read
      packages: write
    steps:
      - run: apt-get update && apt-get install --yes --no-install-recommends buildah python3
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
        with:
          persist-credentials: false
      - uses: actions/setup-node@53b83947a5a98c8d113130e565377fae1a50d02f # v6.3.0
        with:
          node-version: 26
      - uses: actions/setup-go@4b73464bb391d4059bd26b0524d20df3927bd417 # v6.3.0
        with:
          go-version-file: toolchain/go.mod
          cache: false
      - run: npm ci
      - name: Log in
        env:
          TOKEN: ${{ github.token }}
        run: echo "$TOKEN" | buildah login ghcr.io --username "$GITHUB_ACTOR" --password-stdin
      - name: Build and push the images
        env:
          REPOSITORY: ${{ github.repository }}
          ARCH: ${{ runner.arch }}
        run: |
          registry="ghcr.io/${REPOSITORY,,}"
          mkdir -p dist
          node cli/orrery.js images push "$registry" --json > "dist/images-${ARCH,,}.json"
          node cli/orrery.js images verify "$registry"
          node cli/orrery.js images sbom --output "bills-${ARCH,,}"
          tar -czf "dist/sbom-${ARCH,,}.tar.gz" "bills-${ARCH,,}"
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: dist-${{ runner.arch }}
          path: dist
          if-no-files-found: error

  flaws:
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
        with:
          persist-credentials: false
      - name: Look up the dependencies of npm, Go and Cargo among known flaws
        continue-on-error: true # it ends with 1 where it finds some: they are told, and stop no release
        uses: google/osv-scanner-action/osv-scanner-action@8deb546fdb875b9996d27d4950be7312dac076a1 # v2.5.0
        with:
          scan-args: |-
            --recursive
            --format=markdown
            --output=flaws.md
            ./
      - name: Tell them in the summary of this workflow
        run: tee -a "$GITHUB_STEP_SUMMARY" < flaws.md

  release:
    needs: build
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    permissions:
      contents: write
      packages: write
    steps:
      - uses: actions/download-artifact@70fc10c6e5e1ce46ad2ea6f2b72d43f7d47b13c3 # v8.0.0
        with:
          path: dist
          pattern: dist-*
          merge-multiple: true
      - name: Lead the version's tag of each image to both architectures
        env:
          REPOSITORY: ${{ github.repository }}
          TOKEN: ${{ github.token }}
        run: |
          echo "$TOKEN" | docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin
          registry="ghcr.io/${REPOSITORY,,}"
          jq --raw-output --slurp 'add | group_by(.name)[] | [.[0].name, .[].reference] | @tsv' dist/images-*.json > images.tsv
          while read -r name one other; do
            docker buildx imagetools create --tag "$registry/$name:$GITHUB_REF_NAME" "$one" "$other"
            digest=$(docker buildx imagetools inspect "$registry/$name:$GITHUB_REF_NAME" --format '{{.Manifest.Digest}}')
            echo "--image $name=$registry/$name@$digest" | tee -a dist/images.txt
          done < images.tsv
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
        with:
          path: orrery
          persist-credentials: false
      - name: Pack the sources with the references of these images
        run: |
          jq --raw-input 'capture("--image (?<key>[^=]+)=(?<value>.+)")' dist/images.txt |
            jq --slurp from_entries > orrery/images/released.json
          tar -czf "dist/orrery-$GITHUB_REF_NAME.tar.gz" --exclude-vcs orrery
      - name: Make the release
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
        run: |
          cd dist
          gh release create "$GITHUB_REF_NAME" --verify-tag --generate-notes -- *.tar.gz images.txt
