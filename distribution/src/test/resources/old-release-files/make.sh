#!/bin/sh
# Makes the archives beside it, and what the other files tell of the old release: make.sh INSTALLATION, which is one of it.
set -eu

here=$(cd "$(dirname "$0")" && pwd)
installation=$1
scratch=$(mktemp -d)
nodes=
trap 'kill $nodes 2>/dev/null || :; wait; rm -rf "$scratch"' EXIT

export QUORUMMQ_SECRET_ID=AKIDstored QUORUMMQ_SECRET_KEY=secretKeyOfTheStored
offset=3900

# Files are small, an address has pages of its own, and what one gets another one gets, too.
configure() {
    sed -i -e 's/<journal-file-size>10M</<journal-file-size>1M</' -e 's/<min-disk-free>256M</<min-disk-free>8M</' \
        -e '/<address-settings>/a\
      <address-setting match="paged">\
        <max-size-messages>10</max-size-messages>\
        <page-size-bytes>64K</page-size-bytes>\
      </address-setting>' -e '/<addresses>/i\
    <diverts>\
      <divert name="originals">\
        <address>originals</address>\
        <forwarding-address>copies</forwarding-address>\
      </divert>\
    </diverts>' -e '/<addresses>/a\
      <address name="copies">\
        <anycast>\
          <queue name="copies"/>\
        </anycast>\
      </address>' "$1/etc/broker.xml"
}

start() {
    for home in "$@"; do
        "$home/bin/quorummq" run >"$home/said" &
        nodes="$nodes $!"
    done
    for home in "$@"; do
        until grep -q '^ready in' "$home/said"; do sleep 0.2; done
    done
}

stop() {
    # shellcheck disable=SC2086 # several process ids
    kill $nodes
    wait
    nodes=
}

# Fills the cluster of these homes and packs what an operator would take along.
store() {
    directory=$1
    shift
    for home in "$@"; do configure "$home"; done
    start "$@"
    "$1/bin/quorummq" credential add AKIDadded --secret-key=keyOfTheAdded
    "$1/bin/quorummq" credential add AKIDremoved --secret-key=keyOfTheRemoved
    "$1/bin/quorummq" credential remove AKIDremoved
    java -cp "$installation/lib/*" "$here/Fill.java" $offset $# "$directory/facts.properties"
    stop
    tar -C "$directory" --sort=name --owner=0 --group=0 --exclude=log --exclude=reserve --exclude=said \
        -czf "$here/$(basename "$directory").tar.gz" .
}

cd "$scratch"
"$installation/bin/quorummq" create one-node/n1 --port-offset $offset
store one-node one-node/n1

programs=$here/../../java/io/quorummq/upgrade
javac -d classes -cp "$installation/lib/*" "$programs/PublicInterface.java" "$programs/Session.java"
start one-node/n1
java -cp "classes:$installation/lib/*" io.quorummq.upgrade.Session "$here/session.txt" one-node/n1 \
    $((8080 + offset)) $((9090 + offset)) $QUORUMMQ_SECRET_ID $QUORUMMQ_SECRET_KEY
stop
java -cp "classes:$installation/lib/*" io.quorummq.upgrade.PublicInterface >"$here/interface.txt"

"$installation/bin/quorummq" create three-nodes --nodes 3 --port-offset $offset --raft-port 16411
store three-nodes three-nodes/n1 three-nodes/n2 three-nodes/n3
