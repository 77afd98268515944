<?xml version="1.0" encoding="UTF-8"?>
<!--
  The configuration of a QuorumMQ node, in the standard Apache Artemis format. You can add what Artemis documents:
  addresses, address settings, diverts, bridges, acceptors with TLS, broker plugins (put their jars in lib/).

  ${name:default} is replaced by the system property of that name (quorummq run -Dname=value), or by the environment
  variable (QUORUMMQ_CORE_PORT for quorummq.core.port). Directories are relative to the instance directory.
-->
<configuration xmlns="urn:activemq" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="urn:activemq /schema/artemis-configuration.xsd">
  <core xmlns="urn:activemq:core" xsi:schemaLocation="urn:activemq:core ">
    <name>quorummq</name>
    <persistence-enabled>true</persistence-enabled>
    <security-enabled>true</security-enabled>
    <jmx-management-enabled>false</jmx-management-enabled>

    <!-- These files are replicated, so the paths are names in the replicated log, not on disk. The journal file size cannot be changed. -->
    <journal-type>NIO</journal-type>
    <bindings-directory>data/bindings</bindings-directory>
    <journal-directory>data/journal</journal-directory>
    <paging-directory>data/paging</paging-directory>
    <large-messages-directory>data/large-messages</large-messages-directory>
    <journal-datasync>true</journal-datasync>
    <journal-file-size>10M</journal-file-size>
    <journal-min-files>2</journal-min-files>
    <journal-pool-files>2</journal-pool-files>
    <journal-compact-min-files>5</journal-compact-min-files>

    <!--
      Sends are rejected when the disk that holds data/ has less free space than this; receives and deletes continue. Below a quarter
      of this value, the node closes its files. It can then use data/reserve (another quarter) to reopen for consumers and purges.
    -->
    <min-disk-free>256M</min-disk-free>
    <disk-scan-period>500</disk-scan-period>

    <acceptors>
      <!-- Core (Artemis JMS clients) and AMQP on one port. Enable TLS here if other machines can reach this port.
           To serve other clients too, add STOMP, MQTT or OPENWIRE to protocols. -->
      <acceptor name="core">tcp://${quorummq.host:127.0.0.1}:${quorummq.core.port:61616}?protocols=CORE,AMQP;stompPrefixes=true;useEpoll=true;tcpSendBufferSize=1048576;tcpReceiveBufferSize=1048576;connectionsAllowed=10000;amqpCredits=1000;amqpLowCredits=300;amqpMinLargeMessageSize=102400</acceptor>
      <acceptor name="amqp">tcp://${quorummq.host:127.0.0.1}:${quorummq.amqp.port:5672}?protocols=AMQP;useEpoll=true;tcpSendBufferSize=1048576;tcpReceiveBufferSize=1048576;connectionsAllowed=10000;amqpCredits=1000;amqpLowCredits=300;amqpMinLargeMessageSize=102400</acceptor>
    </acceptors>

    <!--
      Built in, unless a setting says otherwise: a new name is a queue, nothing is deleted automatically, dead letters go to DLQ,
      and expired messages go to ExpiryQueue. See docs/features/dead-letter-queues.md.
    -->
    <address-settings>
      <address-setting match="activemq.management.#">
        <auto-create-queues>true</auto-create-queues>
        <auto-create-addresses>true</auto-create-addresses>
      </address-setting>
      <address-setting match="#">
        <redelivery-delay>0</redelivery-delay>
        <max-delivery-attempts>10</max-delivery-attempts>
        <!-- Limits per address. Paging starts earlier when the node's memory budget runs low: see docs/deployment/sizing.md. -->
        <max-size-bytes>20M</max-size-bytes>
        <max-size-messages>20000</max-size-messages>
        <page-size-bytes>10M</page-size-bytes>
        <max-read-page-bytes>20M</max-read-page-bytes>
        <max-read-page-messages>20000</max-read-page-messages>
      </address-setting>
    </address-settings>

    <addresses>
      <!-- Queues and topics that must always exist. -->
    </addresses>

    <broker-plugins>
      <!-- Queue features shared by all protocols. See docs/reference/configuration.md for the keys. -->
      <broker-plugin class-name="io.quorummq.core.artemis.QueuePlugin"/>
      <!-- Replicated storage. The cluster's nodes are listed in etc/cluster.properties. -->
      <broker-plugin class-name="io.quorummq.replication.ReplicationPlugin">
        <property key="port" value="${quorummq.raft.port:}"/>
        <property key="relay-port" value="${quorummq.relay.port:}"/>
        <property key="election-timeout-millis" value="${quorummq.raft.election.timeout.millis:500}"/>
        <property key="checkpoint-interval-seconds" value="${quorummq.raft.checkpoint.interval.seconds:60}"/>
      </broker-plugin>
      <!-- The CMQ HTTP API. -->
      <broker-plugin class-name="io.quorummq.rest.CmqBridge">
        <property key="host" value="${quorummq.host:127.0.0.1}"/>
        <property key="port" value="${quorummq.cmq.port:8080}"/>
        <!-- Networks that topics may push to in addition to public IP addresses, for example 10.20.0.0/16, 192.168.1.7 -->
        <property key="push-allowed-networks" value="${quorummq.push.allowed.networks:}"/>
        <!-- An outbound proxy for HTTP push, for example http://proxy.example:3128, and the networks that bypass it -->
        <property key="push-proxy" value="${quorummq.push.proxy:}"/>
        <property key="push-proxy-bypass-networks" value="${quorummq.push.proxy.bypass.networks:}"/>
      </broker-plugin>
      <!-- Health checks and metrics need no login, so keep this port on loopback or behind a firewall.
           The console is served here too. Remote access to it requires https-port and a PKCS12 key store. -->
      <broker-plugin class-name="io.quorummq.admin.AdminPlugin">
        <property key="host" value="${quorummq.admin.host:127.0.0.1}"/>
        <property key="port" value="${quorummq.admin.port:9090}"/>
        <property key="https-port" value="${quorummq.admin.https.port:}"/>
        <property key="key-store" value="${quorummq.admin.key.store:}"/>
        <property key="key-store-password" value="${quorummq.admin.key.store.password:}"/>
      </broker-plugin>
      <!-- Scheduled backups are written once directory names an existing directory. See docs/operations/backup.md. -->
      <broker-plugin class-name="io.quorummq.node.backup.BackupPlugin">
        <property key="directory" value="${quorummq.backup.directory:}"/>
        <property key="interval-seconds" value="${quorummq.backup.interval.seconds:86400}"/>
        <property key="start-time" value="${quorummq.backup.start.time:}"/>
        <property key="keep" value="${quorummq.backup.keep:7}"/>
        <property key="archive-seconds" value="${quorummq.backup.archive.seconds:0}"/>
      </broker-plugin>
    </broker-plugins>
  </core>
</configuration>
