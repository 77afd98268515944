/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.artemis;

import io.quorummq.core.FeatureLevel;
import io.quorummq.core.artemis.configuration.BrokerConfiguration;
import io.quorummq.core.artemis.configuration.EngineSettings;
import io.quorummq.core.artemis.engine.EmbeddedArtemis;
import io.quorummq.core.artemis.storage.Storage;
import io.quorummq.core.credential.Credential;
import io.quorummq.core.memory.MemoryAlarm;
import io.quorummq.replication.FreePort;
import io.quorummq.replication.leadership.LeaderFiles;
import jakarta.jms.Connection;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSException;
import jakarta.jms.XAConnection;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.Optional;
import java.util.UUID;
import org.apache.activemq.artemis.jms.client.ActiveMQConnectionFactory;
import org.apache.activemq.artemis.jms.client.ActiveMQXAConnectionFactory;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.awaitility.Awaitility;

/** A fixture that runs an engine on replicated files, always on the same port, and creates clients for it. */
public final class EngineFixture {
    /** A queue whose address starts paging with its second message. */
    public static final String PAGED = "paged";

    /** Like {@code PAGED}, but the queue is not created automatically. */
    public static final String PAGED_AND_DECLARED = "paged-and-declared";

    /** Like {@link #PAGED}, but a last-value queue, which has no gate. */
    static final String PAGED_LAST_VALUES = "paged-last-values";

    static final Credential CREDENTIAL = new Credential("AKIDengine", "secretKeyForTests").withFullAccess();
    private static final UUID GROUP = new UUID(0x6a2c_91d4_55e7_4b03L, 0x8f11_2d3e_4a5b_6c7dL);

    static {
        // Other test classes share this JVM, and uncaught exceptions in their threads must not fail this test.
        Awaitility.doNotCatchUncaughtExceptionsByDefault();
    }

    private final Path home;
    private final int port;
    private volatile boolean isRemoved;

    private String more = "";

    public EngineFixture(Path home) throws IOException {
        this.home = Files.createDirectories(home);
        this.port = FreePort.next();
    }

    /** Sets additional broker.xml elements for the engines created from now on. */
    EngineFixture with(String elements) {
        more = elements;
        return this;
    }

    /** Returns an engine, not yet started, for the leadership term that the given files belong to. */
    public EmbeddedArtemis engine(LeaderFiles files) throws IOException {
        return engine(storage(files));
    }

    ReplicatedStorage storage(LeaderFiles files) {
        return new ReplicatedStorage(files, GROUP, home, 0);
    }

    EmbeddedArtemis engine(Storage storage) throws IOException {
        var file = home.resolve("broker.xml");
        Files.writeString(file, BROKER_XML.formatted(more, port));
        return new EmbeddedArtemis(
                BrokerConfiguration.read(file, home),
                EngineSettings.DEFAULT,
                MemoryAlarm.disabled(EngineSettings.DEFAULT.budget()),
                storage,
                id -> Optional.of(CREDENTIAL)
                        .filter(known -> !isRemoved && known.secretId().equals(id)),
                InstantSource.system(),
                new SecureRandom(),
                FeatureLevel.LATEST);
    }

    /** Closes all connections by briefly removing their credential. */
    void endConnections(EmbeddedArtemis engine) {
        isRemoved = true;
        engine.closeConnectionsOf(CREDENTIAL.secretId());
        isRemoved = false;
    }

    /** Returns a started core connection that waits for the acknowledgment of every durable message. */
    public Connection core() throws JMSException {
        return started(new ActiveMQConnectionFactory("tcp://127.0.0.1:" + port + "?callTimeout=60000"));
    }

    public Connection amqp() throws JMSException {
        return started(new JmsConnectionFactory("amqp://127.0.0.1:" + port));
    }

    public XAConnection xa() throws JMSException {
        var connection = new ActiveMQXAConnectionFactory("tcp://127.0.0.1:" + port)
                .createXAConnection(CREDENTIAL.secretId(), CREDENTIAL.secretKey());
        connection.start();
        return connection;
    }

    private static Connection started(ConnectionFactory factory) throws JMSException {
        var connection = factory.createConnection(CREDENTIAL.secretId(), CREDENTIAL.secretKey());
        connection.start();
        return connection;
    }

    private static final String BROKER_XML = """
        <configuration xmlns="urn:activemq">
          <core xmlns="urn:activemq:core">
            <journal-type>NIO</journal-type>
            %s
            <acceptors>
              <acceptor name="all">tcp://127.0.0.1:%d?protocols=CORE,AMQP</acceptor>
            </acceptors>
            <address-settings>
              <address-setting match="#">
                <default-address-routing-type>ANYCAST</default-address-routing-type>
                <default-queue-routing-type>ANYCAST</default-queue-routing-type>
                <auto-delete-queues>false</auto-delete-queues>
                <auto-delete-addresses>false</auto-delete-addresses>
              </address-setting>
              <address-setting match="paged">
                <max-size-bytes>0</max-size-bytes>
                <page-size-bytes>100K</page-size-bytes>
              </address-setting>
              <address-setting match="paged-and-declared">
                <max-size-bytes>0</max-size-bytes>
                <page-size-bytes>100K</page-size-bytes>
                <auto-create-queues>false</auto-create-queues>
                <auto-create-addresses>false</auto-create-addresses>
              </address-setting>
              <address-setting match="paged-last-values">
                <max-size-bytes>0</max-size-bytes>
                <page-size-bytes>100K</page-size-bytes>
                <default-last-value-queue>true</default-last-value-queue>
              </address-setting>
            </address-settings>
          </core>
        </configuration>
        """;
}
