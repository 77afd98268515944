<?xml version="1.0" encoding="UTF-8"?>
<!--
  The configuration of a QuorumMQ node: a normal Apache Artemis file. What Artemis documents may be added here:
  addresses, address settings, diverts, bridges, acceptors with TLS, broker plugins (their jars go into lib/).

  ${name:default} is replaced by the system property of that name (quorummq run -Dname=value), or by the environment
  variable that is spelled QUORUMMQ_CORE_PORT for quorummq.core.port. Directories are relative to the home.
-->
<configuration xmlns="urn:activemq" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="urn:activemq /schema/artemis-configuration.xsd">
  <core xmlns="urn:activemq:core" xsi:schemaLocation="urn:activemq:core ">
    <name>quorummq</name>
    <persistence-enabled>true</persistence-enabled>
    <security-enabled>true</security-enabled>
    <jmx-management-enabled>false</jmx-management-enabled>

    <!-- These files are replicated: their names are those in the log, not on the disk. The file size of the journal is fixed. -->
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
      Below this many free bytes on the disk of data/ sends are refused; receives and deletes go on. Below half of it the
      node takes no part until there is room. A file data/reserve of a quarter of it is given up before.
    -->
    <min-disk-free>256M</min-disk-free>
    <disk-scan-period>500</disk-scan-period>

    <acceptors>
      <!-- Core (Artemis JMS clients) and AMQP on one port. An address that others can reach should ask for TLS here. -->
      <acceptor name="core">tcp://${quorummq.host:127.0.0.1}:${quorummq.core.port:61616}?protocols=CORE,AMQP;useEpoll=true;tcpSendBufferSize=1048576;tcpReceiveBufferSize=1048576;connectionsAllowed=10000;amqpCredits=1000;amqpLowCredits=300;amqpMinLargeMessageSize=102400;saslMechanisms=SCRAM-SHA-256,PLAIN</acceptor>
      <acceptor name="amqp">tcp://${quorummq.host:127.0.0.1}:${quorummq.amqp.port:5672}?protocols=AMQP;useEpoll=true;tcpSendBufferSize=1048576;tcpReceiveBufferSize=1048576;connectionsAllowed=10000;amqpCredits=1000;amqpLowCredits=300;amqpMinLargeMessageSize=102400;saslMechanisms=SCRAM-SHA-256,PLAIN</acceptor>
    </acceptors>

    <address-settings>
      <address-setting match="activemq.management.#">
        <dead-letter-address>DLQ</dead-letter-address>
        <expiry-address>ExpiryQueue</expiry-address>
        <auto-create-queues>true</auto-create-queues>
        <auto-create-addresses>true</auto-create-addresses>
      </address-setting>
      <address-setting match="#">
        <!-- A sender that names a new address meets a queue, never a topic without subscribers. -->
        <default-address-routing-type>ANYCAST</default-address-routing-type>
        <default-queue-routing-type>ANYCAST</default-queue-routing-type>
        <auto-create-addresses>true</auto-create-addresses>
        <auto-create-queues>true</auto-create-queues>
        <auto-delete-addresses>false</auto-delete-addresses>
        <auto-delete-queues>false</auto-delete-queues>
        <dead-letter-address>DLQ</dead-letter-address>
        <expiry-address>ExpiryQueue</expiry-address>
        <redelivery-delay>0</redelivery-delay>
        <max-delivery-attempts>10</max-delivery-attempts>
        <!-- Beyond this much memory per address, messages go to pages on the disk. -->
        <max-size-bytes>20M</max-size-bytes>
        <max-size-messages>20000</max-size-messages>
        <page-size-bytes>10M</page-size-bytes>
        <max-read-page-bytes>20M</max-read-page-bytes>
        <max-read-page-messages>20000</max-read-page-messages>
        <address-full-policy>PAGE</address-full-policy>
        <disk-full-policy>FAIL</disk-full-policy>
      </address-setting>
    </address-settings>

    <addresses>
      <address name="DLQ">
        <anycast>
          <queue name="DLQ"/>
        </anycast>
      </address>
      <address name="ExpiryQueue">
        <anycast>
          <queue name="ExpiryQueue"/>
        </anycast>
      </address>
    </addresses>

    <broker-plugins>
      <!-- The queue features that all protocols share; docs/operations.md lists the keys. -->
      <broker-plugin class-name="io.quorummq.core.artemis.QueuePlugin"/>
      <!-- The replicated store; etc/cluster.properties says where the nodes are. -->
      <broker-plugin class-name="io.quorummq.replication.ReplicationPlugin">
        <property key="port" value="${quorummq.raft.port:}"/>
        <property key="election-timeout-millis" value="${quorummq.raft.election.timeout.millis:500}"/>
        <property key="checkpoint-interval-seconds" value="${quorummq.raft.checkpoint.interval.seconds:60}"/>
      </broker-plugin>
      <!-- The CMQ HTTP API. -->
      <broker-plugin class-name="io.quorummq.rest.CmqBridge">
        <property key="host" value="${quorummq.host:127.0.0.1}"/>
        <property key="port" value="${quorummq.cmq.port:8080}"/>
      </broker-plugin>
      <!-- Health and metrics, without a login: keep it on loopback or behind a firewall. -->
      <broker-plugin class-name="io.quorummq.admin.AdminPlugin">
        <property key="host" value="${quorummq.admin.host:127.0.0.1}"/>
        <property key="port" value="${quorummq.admin.port:9090}"/>
      </broker-plugin>
    </broker-plugins>
  </core>
</configuration>
