# Runs the gate for each change, and each long group every night or on request.
name: CI

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: '17 1 * * *'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  plan:
    runs-on: ubuntu-24.04
    outputs:
      levels: ${{ steps.groups.outputs.levels || '["gate"]' }}
    steps:
      - uses: actions/checkout@v5
      - id: groups
        if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
        run: echo "levels=$(.ci/run groups | jq -Rnc '[inputs]')" >>"$GITHUB_OUTPUT"

  test:
    name: ${{ matrix.level }}
    needs: plan
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        level: ${{ fromJSON(needs.plan.outputs.levels) }}
    container:
      image: debian:12
      # The fault tests create network namespaces, loop devices and control groups, and the sandbox mounts an overlay in /tmp.
      options: --privileged --init --cgroupns=host --volume /dev:/dev --volume /tmp
    env:
      DEBIAN_FRONTEND: noninteractive
      LANG: C.UTF-8
      LEVEL: ${{ matrix.level }}
    steps:
      - run: apt-get update -qq && apt-get install -y -qq bzip2 curl git procps
      - uses: actions/checkout@v5
      - uses: mamba-org/setup-micromamba@v2
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      # Debian 12 has older versions. The sandbox of the package tests needs the JDK on the root file system.
      - name: Install Java 25, Node.js 26 and Maven 3.10
        env:
          VERSION: 3.10.3
        run: |
          micromamba create -q -y -p /opt/toolchain -c conda-forge openjdk=25 nodejs=26
          curl -fsSL "https://archive.apache.org/dist/maven/maven-3/$VERSION/binaries/apache-maven-$VERSION-bin.tar.gz" | tar -xz -C /opt
          ln -s /opt/toolchain/lib/jvm/bin/* /opt/toolchain/bin/node /opt/toolchain/bin/np[mx] "/opt/apache-maven-$VERSION/bin/mvn" /usr/local/bin/
      # In a container, HOME is not the account's home directory, which Java would use.
      - run: echo "MAVEN_OPTS=-Duser.home=$HOME" >>"$GITHUB_ENV"
      - uses: actions/cache@v4
        with:
          path: ~/.m2/repository
          key: maven-${{ hashFiles('**/pom.xml') }}
          restore-keys: maven-
      - if: matrix.level == 'gate'
        run: .ci/run
      - if: matrix.level != 'gate'
        run: .ci/run long "$LEVEL"
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: reports-${{ matrix.level }}
          path: '**/target/*-reports*/'
