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
      - run: apt-get update -qq && apt-get install -y -qq bzip2 curl git maven openjdk-17-jdk-headless procps
      - uses: actions/checkout@v5
      - uses: mamba-org/setup-micromamba@v2
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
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
