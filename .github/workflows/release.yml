# CONTRIBUTING.md lists the variable and the secret that this workflow needs.
name: release
on:
  push:
    tags: ["v[0-9]+.[0-9]+.[0-9]+"]

permissions:
  contents: read

jobs:
  test:
    uses: ./.github/workflows/full-suite.yml

  build:
    needs: test
    runs-on: ubuntu-latest
    timeout-minutes: 30
    environment: release
    container: node:26-bookworm
    env:
      XDG_CACHE_HOME: /tmp/cache
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: ./.github/actions/prepare
      - uses: actions/download-artifact@v8
        with:
          pattern: results-*
          merge-multiple: true
          path: /tmp/cache/swarmkit/test-results
      # The shards have left no test to run. This installs the dependencies, and the tools that go into the image.
      - run: npm run test:full -- --install
      - env:
          RELEASE_URL: ${{ vars.RELEASE_URL }}
          RELEASE_KEY: ${{ secrets.RELEASE_KEY }}
          RELEASE_KEY_ID: ${{ vars.RELEASE_KEY_ID }}
        run: |
          printenv RELEASE_KEY | gpg --batch --import
          npm run release -- --url "$RELEASE_URL" --signing-key "$RELEASE_KEY_ID"
      - uses: actions/upload-artifact@v7
        with:
          name: release
          # This omits the unpacked trees. The action would match dist/*/** with the packages too.
          path: |
            dist/*
            !dist/*/*
          if-no-files-found: error

  publish:
    needs: build
    runs-on: ubuntu-latest
    timeout-minutes: 30
    permissions:
      contents: write
      packages: write
    env:
      GH_TOKEN: ${{ github.token }}
      GH_REPO: ${{ github.repository }}
    steps:
      - uses: actions/download-artifact@v8
        with:
          name: release
      # This fails before anything is published if the tag is not the version in package.json.
      - name: Push the container image
        run: |
          version=${GITHUB_REF_NAME#v}
          image=ghcr.io/${GITHUB_REPOSITORY,,}:$version
          docker load --input "swarmkit-$version-image-amd64.tar.gz"
          docker tag "swarmkit:$version" "$image"
          printenv GH_TOKEN | docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin
          docker push "$image"
      - name: Publish the release directory
        run: gh release create "$GITHUB_REF_NAME" --verify-tag --notes "See CHANGELOG.md." ./*
