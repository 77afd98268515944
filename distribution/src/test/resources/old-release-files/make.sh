#!/bin/sh
# Records a release in the directory named after its version. README.md describes the files, and names those to write first.
# Usage: make.sh VERSION INSTALLATION
set -eu

here=$(cd "$(dirname "$0")" && pwd)
release=$here/$1
installation=$2
scratch=$(mktemp -d)
nodes=
filler=
trap 'kill $nodes $filler 2>/dev/null || :; wait; rm -rf "$scratch"' EXIT

export QUORUMMQ_SECRET_ID=AKIDstored QUORUMMQ_SECRET_KEY=secretKeyOfTheStored
# Each release has ports of its own, so that their tests can run at the same time. Shard ports are 10 apart.
case $1 in
    0.5.0) offset=3870 raft_port=16491 push_port=16500 ;;
    *) echo "make.sh: add the ports of version $1 to this script" >&2 && exit 2 ;;
esac
unchecked_sends='<property key="check-remote-sends" value="false"/></broker-plugin>'
mqtt_client=$HOME/.m2/repository/org/eclipse/paho/org.eclipse.paho.client.mqttv3/1.2.5/org.eclipse.paho.client.mqttv3-1.2.5.jar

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
    sed -i -e 's/protocols=CORE,AMQP;/protocols=CORE,AMQP,OPENWIRE,STOMP,MQTT;/' \
        -e '/ReplicationPlugin/a <property key="rehearsals" value="0"/>' \
        -e 's/push.allowed.networks:/&127.0.0.1/' -e '/<address-settings>/i\
    <security-settings>\
      <security-setting match="#">\
        <permission type="consume" roles="reader"/>\
        <permission type="send" roles="writer"/>\
      </security-setting>\
    </security-settings>' "$1/etc/broker.xml"
}

# FillLevel4.java fills an outbox, which takes sends that are not checked. pack removes the key again.
configure_level_6() {
    cat "$here/users-of-level-6.txt" >>"$1/etc/credential"
    sed -i -e 's|QueuePlugin"/>|QueuePlugin">'"$unchecked_sends"'|' -e '/<addresses>/a\
      <address name="shop"><anycast><queue name="pack"/><queue name="ship"/></anycast></address>' "$1/etc/broker.xml"
}

deploy_plugin() {
    mkdir -p "$1/lib/recorded"
    cp recorded-plugin.jar "$1/lib/recorded"
    sed -i '/<\/broker-plugins>/i\
      <broker-plugin class-name="com.example.RecordedPlugin">\
        <property key="destination" value="spread.checked"/>\
      </broker-plugin>' "$1/etc/broker.xml"
}

# Repeats a command until it succeeds.
await() {
    attempts=120
    until "$@"; do
        [ $((attempts -= 1)) -gt 0 ]
        sleep 1
    done
}

start() {
    for home in "$@"; do
        "$home/bin/quorummq" run >"$home/said" &
        nodes="$nodes $!"
    done
    for home in "$@"; do
        until grep -q '^ready in' "$home/said"; do
            for process in $nodes; do kill -0 "$process"; done
            sleep 0.2
        done
    done
}

stop() {
    # shellcheck disable=SC2086 # several process ids
    kill $nodes
    for process in $nodes; do wait "$process" || :; done
    if [ -n "$filler" ]; then kill "$filler"; fi
    wait
    nodes=
    filler=
}

# The process that fills stays as the push endpoint until the nodes have stopped.
fill_level_3() {
    "$1/bin/quorummq" credential set AKIDadded --role reader
    "$1/bin/quorummq" credential set AKIDadded --secret-key=secondKeyOfTheAdded
    "$1/bin/quorummq" tenant create acme maxQueues=1
    "$1/bin/quorummq" credential add AKIDacme --secret-key=keyOfAcme --tenant acme --role quorummq-admin
    "$1/bin/quorummq" credential add AKIDwriter --secret-key=keyOfTheWriter --role writer
    : >filled
    # ActiveMQ Classic's client would put the host name into message ids.
    java -Dactivemq.idgenerator.hostname=localhost "-Dpush.port=$push_port" -cp "classes:$installation/lib/*:$mqtt_client" \
        "$here/FillLevel3.java" "$offset" $# "$directory/facts.properties" >filled &
    filler=$!
    until grep -q '^filled' filled; do
        kill -0 $filler
        sleep 0.2
    done
}

# The applied configuration differs from broker.xml, so that a test can tell which of them is in effect.
fill_level_4() {
    sed -e '/<addresses>/a\
      <address name="applied"><anycast><queue name="applied"/></anycast></address>' -e '/<address-settings>/a\
      <address-setting match="spread.far-full">\
        <max-size-messages>2</max-size-messages>\
        <address-full-policy>FAIL</address-full-policy>\
      </address-setting>' "$1/etc/broker.xml" >applied.xml
    "$1/bin/quorummq" config apply applied.xml
    "$1/bin/quorummq" tenant create spread --shard 1
    "$1/bin/quorummq" tenant set spread spread=1
    "$1/bin/quorummq" credential add AKIDspread --secret-key=keyOfTheSpread --tenant spread --role quorummq-admin
    "$1/bin/quorummq" credential add AKIDfar --secret-key=keyOfTheFar --tenant spread --role quorummq-admin --near far-full
    "$1/bin/quorummq" shard split --tenant spread --prefix far --yes
    java -cp "$installation/lib/*" "$here/FillLevel4.java" "$offset" $# "$directory/facts.properties"
    "$1/bin/quorummq" shard outboxes | grep far-full
}

# JMS creates the queues, without a retention period, because StoredSitesIT opens them with the system clock.
fill_level_5() {
    java -cp "$installation/lib/*" "$here/FillLevel5.java" "$offset" $# "$directory/facts.properties"
}

fill_level_6() {
    java "-Dpush.port=$push_port" -cp "classes:$installation/lib/*" "$here/FillLevel6.java" "$offset" $# "$directory/facts.properties"
}

# Copies what a rolling upgrade needs. The third-party libraries are only listed, and the build provides them.
copy_installation() {
    mkdir -p "$release/installation/lib"
    cp -R "$installation/bin" "$installation/etc" "$release/installation"
    version=$(basename "$installation"/lib/distribution-*.jar .jar)
    cp "$installation"/lib/*-"${version#distribution-}".jar "$release/installation/lib"
    (cd "$installation/lib" && printf '%s\n' *.jar) | grep -vF -- "-${version#distribution-}.jar" |
        LC_ALL=C sort >"$release/libraries.txt"
}

# Fills the cluster of these homes and packs what an operator would take along.
store() {
    directory=$1
    shift
    for home in "$@"; do
        configure "$home"
        deploy_plugin "$home"
        configure_level_6 "$home"
    done
    start "$@"
    "$1/bin/quorummq" credential add AKIDadded --secret-key=keyOfTheAdded
    "$1/bin/quorummq" credential add AKIDremoved --secret-key=keyOfTheRemoved
    "$1/bin/quorummq" credential remove AKIDremoved
    java -cp "$installation/lib/*" "$here/Fill.java" "$offset" $# "$directory/facts.properties"
    fill_level_3 "$@"
    fill_level_4 "$@"
    fill_level_5 "$@"
    fill_level_6 "$@"
    [ $# -gt 1 ] || store_copies "$1"
    stop
    pack "$@"
}

store_copies() {
    "$1/bin/quorummq" definitions export "$scratch/definitions.json" --all-tenants --secrets
    cat definitions.json >"$release/definitions.json"
    "$1/bin/quorummq" backup "$scratch/backup"
    tar --sort=name --owner=0 --group=0 -czf "$release/backup.tar.gz" backup
}

# Without security settings, custom roles mean full access. Only this node has a user with a password hash of Artemis,
# because such a user keeps acceptors from offering SCRAM.
store_without_settings() {
    directory=no-settings
    "$installation/bin/quorummq" create $directory/n1 --port-offset "$offset" --raft-port "$raft_port"
    configure $directory/n1
    configure_level_6 $directory/n1
    sed -i '/<security-settings>/,/<\/security-settings>/d' $directory/n1/etc/broker.xml
    # The password is passwordOfTheImported.
    echo 'imported ENC(1024:000102030405060708090a0b0c0d0e0f101112131415161718191a1b1c1d1e1f:dc822153af91422356ddec23315c6bc76bb3de67a0c36cbab872af7279bac2f539a7c4c07d7828b1eaa3e814a482ae500741738c55517e8085fe926961b28439) roles=writer' >>$directory/n1/etc/credential
    start $directory/n1
    : >$directory/facts.properties
    fill_level_6 $directory/n1
    stop
    pack $directory/n1
}

has_backup() {
    find "$directory/backups" -name backup.properties | grep -qv partial
}

# Stores a primary, its standby and its backup directory. The only backup is older than all data, so a restore has to
# replay the log archive, which includes a split.
store_sites() {
    directory=two-sites
    primary=$directory/primary/bin/quorummq
    "$installation/bin/quorummq" create $directory/primary --port-offset "$offset" --raft-port "$raft_port" --shards 2
    configure $directory/primary
    deploy_plugin $directory/primary
    configure_level_6 $directory/primary
    mkdir $directory/backups
    export QUORUMMQ_BACKUP_DIRECTORY="$scratch/$directory/backups" QUORUMMQ_BACKUP_ARCHIVE_SECONDS=86400
    start $directory/primary
    unset QUORUMMQ_BACKUP_DIRECTORY QUORUMMQ_BACKUP_ARCHIVE_SECONDS
    await has_backup
    $primary standby create $directory/standby --port-offset 1
    $directory/standby/bin/quorummq run >$directory/standby/said &
    nodes="$nodes $!"
    await $primary standby status

    $primary tenant create spread --shard 1
    $primary credential add AKIDspread --secret-key=keyOfTheSpread --tenant spread --role quorummq-admin
    $primary shard split --tenant spread --prefix far --spread --yes
    await $primary standby status
    : >$directory/facts.properties
    fill_level_5 $directory/primary
    fill_level_6 $directory/primary
    $primary queue create timeline msgRetentionSeconds=none
    $primary send timeline before
    sleep 3
    echo "between-sends=$(date -u +%Y-%m-%dT%H:%M:%SZ)" >>$directory/facts.properties
    sleep 3
    $primary send timeline after
    # Unlike the one in backup.tar.gz, this backup has no applied configuration, and therefore no security settings.
    $primary backup "$scratch/$directory/manual-backup"
    # The archive and the standby are normally less than a second behind.
    sleep 5
    $primary standby status
    stop
    pack $directory/primary $directory/standby
}

pack() {
    for home in "$@"; do
        sed -i "s|^installed=.*|installed='/opt/quorummq'|" "$home/bin/quorummq"
        sed -i "s|>$unchecked_sends|/>|" "$home/etc/broker.xml"
    done
    tar -C "$directory" --sort=name --owner=0 --group=0 --exclude=log --exclude=reserve --exclude=said \
        --exclude=in_use.lock -czf "$release/$(basename "$directory").tar.gz" .
}

copy_installation
cd "$scratch"
programs=$here/../../java/io/quorummq/upgrade
javac -d classes -cp "$installation/lib/*" "$programs/PublicInterface.java" "$programs/Session.java" "$programs/Mqtt5Connection.java"
store_without_settings
javac --release 17 -d plugin -cp "$installation"/lib/quorummq-plugin-api-*.jar "$here/RecordedPlugin.java"
jar --create --no-manifest --file recorded-plugin.jar -C plugin .
java -cp "$installation/lib/*" "$here/NodeCommands.java" "$release"
store_sites

# The shards' ports follow from the Raft port, and with the default they would be those of other releases.
set -- --shards 2 --raft-port "$raft_port"
"$installation/bin/quorummq" create one-node/n1 --port-offset "$offset" "$@"
store one-node one-node/n1

"$installation/bin/quorummq" create empty --port-offset "$offset"
configure empty
start empty
java -cp "classes:$installation/lib/*:$installation/lib/tools/*" io.quorummq.upgrade.Session "$release/session.txt" empty \
    $((8080 + offset)) $((9090 + offset)) $QUORUMMQ_SECRET_ID $QUORUMMQ_SECRET_KEY
stop
java -cp "classes:$installation/lib/*:$installation/lib/tools/*" io.quorummq.upgrade.PublicInterface >"$release/interface.txt"
grep -o '[$]{quorummq[^}]*}' "$installation/etc/broker.xml" | sort -u >"$release/properties.txt"

"$installation/bin/quorummq" create three-nodes --nodes 3 --port-offset "$offset" "$@"
store three-nodes three-nodes/n1 three-nodes/n2 three-nodes/n3
