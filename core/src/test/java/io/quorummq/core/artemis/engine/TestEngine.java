/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.engine;

import static org.awaitility.Awaitility.await;

import io.quorummq.core.artemis.configuration.AppliedSettings;
import io.quorummq.core.artemis.configuration.BrokerConfiguration;
import io.quorummq.core.artemis.configuration.BrokerDocument;
import io.quorummq.core.artemis.configuration.EngineSettings;
import io.quorummq.core.artemis.extension.DeferredQueues;
import io.quorummq.core.artemis.extension.InternalQueues;
import io.quorummq.core.artemis.gateway.Gateway;
import io.quorummq.core.artemis.queue.GateQueue;
import io.quorummq.core.artemis.reload.ReloadPreview;
import io.quorummq.core.artemis.storage.Storage;
import io.quorummq.core.artemis.storage.commit.DuplicateSendHandler;
import io.quorummq.core.artemis.storage.paging.PagingMemory;
import io.quorummq.core.credential.Credential;
import io.quorummq.core.credential.Credentials;
import io.quorummq.core.credential.ExternalLogins;
import io.quorummq.core.limit.ResourceLimit;
import io.quorummq.core.memory.MemoryAlarm;
import io.quorummq.core.message.Delivery;
import io.quorummq.core.message.MessageId;
import io.quorummq.core.message.NewMessage;
import io.quorummq.core.message.QueueName;
import io.quorummq.core.queue.Broker;
import io.quorummq.core.queue.QueueAttributes;
import io.quorummq.core.queue.QueueCounts;
import io.quorummq.core.queue.QueueRecord;
import io.quorummq.core.tenant.TenantName;
import io.quorummq.testing.DeadlockCheck;
import io.quorummq.testing.RemoteMode;
import jakarta.jms.Connection;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSException;
import jakarta.jms.XAConnection;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.jms.client.ActiveMQConnectionFactory;
import org.apache.activemq.artemis.jms.client.ActiveMQXAConnectionFactory;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.awaitility.Awaitility;

/** A real engine for tests, with files in a temporary directory and an acceptor on a free port. */
public final class TestEngine implements AutoCloseable {
    public static final Credential CREDENTIAL = new Credential("AKIDengine", "secretKeyForTests").withFullAccess();
    public static final QueueName ORDERS = new QueueName("orders");

    public static final String PAGING = "<max-size-bytes>0</max-size-bytes><page-size-bytes>1M</page-size-bytes>";

    static {
        // Other test classes share this JVM, so an uncaught exception in one of their threads must not fail this test.
        Awaitility.doNotCatchUncaughtExceptionsByDefault();
        // They also share the processors.
        Awaitility.setDefaultTimeout(Duration.ofSeconds(30));
        // Maven enables all assertions, but an IDE may not.
        TestEngine.class.getClassLoader().setClassAssertionStatus(LockOrderCheck.class.getName(), true);
    }

    private final Path home;
    private final int port;
    private final Gateway gateway;
    private final int gatewayShard;
    private final String settings;
    private final EngineSettings engineSettings;
    private final MemoryAlarm alarm;
    private final InstantSource clock;
    private final Map<String, Credential> credentials =
            new ConcurrentHashMap<>(Map.of(CREDENTIAL.secretId(), CREDENTIAL));
    private volatile Function<String, Credential> logins = credentials::get;
    private UnaryOperator<String> edit;
    private volatile int featureLevel = Integer.MAX_VALUE;
    private ExternalLogins externalLogins = ExternalLogins.DISABLED;
    private int shard;
    private AppliedSettings applied;
    private Storage storage;
    private volatile EmbeddedArtemis engine;
    private Consumer<EmbeddedArtemis> beforeStart = any -> {};

    /** The engine to which clients connect in {@link RemoteMode}, or null. */
    private TestEngine front;

    private TestEngine(
            Path home,
            String settings,
            EngineSettings engineSettings,
            InstantSource clock,
            UnaryOperator<String> edit) {
        this(home, settings, engineSettings, clock, edit, null, 0);
    }

    private TestEngine(
            Path home,
            String settings,
            EngineSettings engineSettings,
            InstantSource clock,
            UnaryOperator<String> edit,
            Gateway gateway,
            int gatewayShard) {
        this.home = home;
        this.gateway = gateway;
        this.gatewayShard = gatewayShard;
        this.shard = gateway == null ? gatewayShard : 0;
        this.port = gateway == null ? FreePort.next() : gateway.port("all").orElseThrow();
        this.edit = edit;
        this.settings = settings;
        this.engineSettings = engineSettings;
        this.alarm = new MemoryAlarm(engineSettings.alarm(), engineSettings.budget(), System::nanoTime);
        this.clock = clock;
        this.storage = storage();
        this.engine = start();
        if (gateway == null && RemoteMode.isOn()) {
            this.front = RemoteFront.of(
                    this, home, other -> new TestEngine(other, settings, engineSettings, clock, edit, null, 1));
        }
    }

    /** Starts an engine that keeps messages in memory. */
    public static TestEngine inMemory(Path home) {
        return with(home, "");
    }

    /** Starts an engine that keeps messages in memory and uses the given clock instead of the system clock. */
    public static TestEngine withClock(InstantSource clock, Path home) {
        return with(home, "", EngineSettings.DEFAULT, clock);
    }

    /** Starts an engine in which every address pages from its first message. */
    public static TestEngine paging(Path home) {
        return with(home, PAGING);
    }

    public static TestEngine with(Path home, String addressSettings) {
        return with(home, addressSettings, EngineSettings.DEFAULT);
    }

    public static TestEngine with(Path home, String addressSettings, EngineSettings engineSettings) {
        return with(home, addressSettings, engineSettings, InstantSource.system());
    }

    /** Starts an engine that uses the given clock as the cluster clock. */
    public static TestEngine with(
            Path home, String addressSettings, EngineSettings engineSettings, InstantSource clock) {
        return new TestEngine(home, addressSettings, engineSettings, clock, UnaryOperator.identity());
    }

    /** Starts an engine whose {@code broker.xml} is modified by the given function. */
    public static TestEngine withBrokerXml(Path home, UnaryOperator<String> edit) {
        return withBrokerXml(home, InstantSource.system(), edit);
    }

    public static TestEngine withBrokerXml(Path home, InstantSource clock, UnaryOperator<String> edit) {
        return new TestEngine(home, "", EngineSettings.DEFAULT, clock, edit);
    }

    /** Starts an engine behind a gateway that listens for an acceptor named {@code all}. */
    public static TestEngine behind(
            Gateway gateway, int shard, Path home, EngineSettings settings, UnaryOperator<String> edit) {
        return new TestEngine(home, "", settings, InstantSource.system(), edit, gateway, shard);
    }

    /**
     * Starts an engine with STOMP and MQTT enabled and with the given {@code QueuePlugin} properties, each written as
     * {@code key=value}.
     */
    public static TestEngine withLimits(Path home, String... properties) {
        var values = Arrays.stream(properties)
                .map(property -> property.split("=", 2))
                .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1]));
        return new TestEngine(
                home,
                "",
                EngineSettings.of(values),
                InstantSource.system(),
                xml -> xml.replace("CORE,AMQP", "CORE,AMQP,STOMP,MQTT"));
    }

    public static boolean usesLocalStorage() {
        return storage() instanceof LocalStorage;
    }

    /** Returns local storage, unless the build selects another storage for the tests. */
    private static Storage storage() {
        var other = System.getProperty("quorummq.test.storage");
        if (other == null) {
            return new LocalStorage();
        }
        try {
            return Class.forName(other)
                    .asSubclass(Storage.class)
                    .getConstructor()
                    .newInstance();
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("quorummq.test.storage is " + other, e);
        }
    }

    private EmbeddedArtemis start() {
        try {
            var file = home.resolve("broker.xml");
            Files.writeString(file, edit.apply(BROKER_XML.formatted(port, settings)));
            var own = BrokerConfiguration.read(file, home);
            var started = new EmbeddedArtemis(
                    withoutExpiryQueue(applied == null ? own.forShard(shard) : own.forShard(shard, applied)),
                    engineSettings,
                    alarm,
                    storage,
                    new TestCredentials(id -> logins.apply(id), externalLogins),
                    clock,
                    new SecureRandom(),
                    needed -> needed <= featureLevel);
            beforeStart.accept(started);
            if (gateway == null) {
                started.start();
            } else {
                started.start(gateway, gatewayShard);
            }
            return started;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Applies an action to the running engine, and to each later one before it starts. */
    public void beforeEachStart(Consumer<EmbeddedArtemis> action) {
        beforeStart = action;
        action.accept(engine);
    }

    public void restart() {
        restart(() -> {});
    }

    /** Restarts the engine and runs the action while it is stopped. */
    public void restart(Runnable meanwhile) {
        stop();
        meanwhile.run();
        storage = storage();
        engine = start();
        if (front != null) {
            front.restart(edit);
        }
    }

    /** Restarts the engine with a different {@code broker.xml}. */
    public void restart(UnaryOperator<String> edited) {
        edit = edited;
        restart();
    }

    /** Restarts the engine with external logins, and with a further change to its {@code broker.xml}. */
    public void restartWith(ExternalLogins logins, UnaryOperator<String> moreEdits) {
        var before = edit;
        externalLogins = logins;
        edit = xml -> moreEdits.apply(before.apply(xml));
        restart();
    }

    /** Returns what {@link #apply} would do. */
    public ReloadPreview preview(UnaryOperator<String> change) throws Exception {
        return engine.reloader().preview(forReload(nextRevision(change)));
    }

    /** Applies a changed copy of the engine's {@code broker.xml} as the next revision, which survives a restart. */
    public void apply(UnaryOperator<String> change) throws Exception {
        applied = nextRevision(change);
        engine.reloader().reload(forReload(applied));
    }

    /** Restarts the engine with the next revision, like a shard that had no leader when that was applied. */
    public void restartWithRevision(UnaryOperator<String> change) throws IOException {
        applied = nextRevision(change);
        restart();
    }

    private AppliedSettings nextRevision(UnaryOperator<String> change) throws IOException {
        var file = home.resolve("changed.xml");
        Files.writeString(file, change.apply(Files.readString(home.resolve("broker.xml"))));
        return new AppliedSettings(
                applied == null ? 1 : applied.revision() + 1,
                BrokerDocument.read(file, home).liveSettings().text());
    }

    private BrokerConfiguration forReload(AppliedSettings revision) {
        return withoutExpiryQueue(
                BrokerConfiguration.read(home.resolve("broker.xml"), home).forReload(revision));
    }

    /** Leaves DLQ as the only queue where the fixture's own settings apply. A test that needs ExpiryQueue creates it. */
    private BrokerConfiguration withoutExpiryQueue(BrokerConfiguration configuration) {
        var xml = applied == null ? edit.apply(BROKER_XML) : applied.xml();
        if (xml.contains(">ExpiryQueue<") && !xml.matches("(?s).*name=.ExpiryQueue.*")) {
            configuration
                    .artemis()
                    .getAddressConfigurations()
                    .removeIf(any -> any.getName().equals("ExpiryQueue"));
        }
        return configuration;
    }

    /** Restarts the engine as that of the given shard, which has its own files. */
    public TestEngine asShard(int number) {
        restart(() -> shard = number);
        return this;
    }

    /** Stops the engine and starts it again after the given time. */
    public void restartAfter(Instant time) {
        restart(() ->
                await().atMost(Duration.ofSeconds(30)).until(() -> Instant.now().isAfter(time)));
    }

    /** Sets the feature level of the cluster. It takes effect at once and survives a restart. */
    public void featureLevel(int level) {
        featureLevel = level;
    }

    /** Makes this engine know the other's credentials with {@code --near} for the given name. */
    public void serveLoginsOf(TestEngine other, String name) {
        logins = id -> Optional.ofNullable(other.credentials.get(id))
                .map(login -> login.withNear(name))
                .orElse(null);
    }

    /** Returns the credentials keyed by ID. A test may modify the map at any time. */
    public Map<String, Credential> credentials() {
        return credentials;
    }

    public Broker broker() {
        return engine().broker();
    }

    /** Returns the memory alarm, to which only the test reports measurements. */
    public MemoryAlarm alarm() {
        return alarm;
    }

    /** Returns the engine, in {@link RemoteMode} once the messages that clients have sent have arrived there. */
    public EmbeddedArtemis engine() {
        if (front != null && front.engine.isActive() && engine.isActive()) {
            front.engine.outboxes().control().drain(TenantName.DEFAULT, Duration.ofSeconds(10));
        }
        return engine;
    }

    public ActiveMQServer server() {
        return engine().server();
    }

    public DeferredQueues deferredQueues() {
        return engine().server().deferredQueues();
    }

    public DuplicateSendHandler repeatedSends() {
        return engine().server().repeatedSends();
    }

    public PagingMemory pagingMemory() {
        return engine().server().paging();
    }

    public EmbeddedArtemis running() {
        return engine;
    }

    public QueueRecord create(QueueAttributes attributes) {
        var created = now(broker().create(ORDERS, attributes));
        forcePaging();
        return created;
    }

    /**
     * Forces paging if the engine is configured for it. Artemis keeps the first message of an address in memory, and
     * stops paging when an address has drained.
     */
    private void forcePaging() {
        if (settings.equals(PAGING)) {
            try {
                gate().getPagingStore().startPaging();
            } catch (Exception e) {
                throw new IllegalStateException(e);
            }
        }
    }

    public QueueRecord create() {
        return create(QueueAttributes.DEFAULT);
    }

    public QueueRecord create(String queue, QueueAttributes attributes) {
        return now(broker().create(new QueueName(queue), attributes));
    }

    public QueueRecord find(String queue) {
        return broker().find(new QueueName(queue)).orElseThrow();
    }

    /** Returns the counts after the queue's own thread has finished its pending tasks. */
    public QueueCounts counts(String queue) {
        var record = find(queue);
        awaitExecutor(gate(record.name().address()));
        return broker().counts(record);
    }

    /** Waits for the queue's pending tasks. {@code flushExecutor()} waits neither for the first to start nor for the last to end. */
    public static void awaitExecutor(Queue queue) {
        now(CompletableFuture.runAsync(() -> {}, queue.getExecutor()));
    }

    public MessageId sendTo(String queue, String body, Duration delay) {
        return now(broker().send(find(queue), List.of(new NewMessage(body, delay))))
                .get(0);
    }

    public List<Delivery> receiveFrom(String queue, int max, Duration wait) {
        return now(broker().receive(find(queue), max, wait));
    }

    /** Deletes a received message, and fails if its handle is no longer valid. */
    public void delete(String queue, Delivery delivery) {
        var refused = now(broker().deleteLeased(find(queue), List.of(delivery.handle())));
        if (!refused.isEmpty()) {
            throw new AssertionError("the handle of " + delivery + " was refused");
        }
    }

    /**
     * Receives and deletes messages until at least the given number have arrived, and returns their bodies, including
     * the rest of the last batch.
     */
    public List<String> take(String queue, int atLeast) {
        var bodies = new ArrayList<String>();
        await().atMost(Duration.ofSeconds(30)).until(() -> {
            for (var delivery : receiveFrom(queue, 16, Duration.ofSeconds(1))) {
                bodies.add(delivery.body());
                delete(queue, delivery);
            }
            return bodies.size() >= atLeast;
        });
        return bodies;
    }

    /** Returns the bucket queues in which delayed messages wait. */
    public List<Queue> buckets() {
        var server = engine.server();
        return server.getPostOffice()
                .getAllBindings()
                .filter(binding -> InternalQueues.DELAY.include(binding.getUniqueName()))
                .map(binding -> server.locateQueue(binding.getUniqueName()))
                .toList();
    }

    /** Copies an engine's directory to simulate the files that a crash at this moment would leave. */
    public static void copy(Path from, Path to) throws IOException {
        List<Path> files;
        try (var walk = Files.walk(from)) {
            files = walk.filter(Files::isRegularFile).toList();
        }
        for (var file : files) {
            var target = to.resolve(from.relativize(file).toString());
            Files.createDirectories(target.getParent());
            Files.copy(file, target);
        }
    }

    /** Returns whether any address has page files. */
    public boolean hasPages() throws Exception {
        var paging = engine.server().getPagingManager();
        for (var address : paging.getStoreNames()) {
            if (paging.getPageStore(address).getNumberOfPages() > 0) {
                return true;
            }
        }
        return false;
    }

    /** Returns the IDs of all large messages, whose bodies are stored in separate files. */
    public Set<Long> largeBodies() throws Exception {
        var ids = new HashSet<Long>();
        engine.server().getStorageManager().recoverLargeMessagesOnFolder(ids);
        return ids;
    }

    public long used(ResourceLimit limit) {
        return broker().limits().stream()
                .filter(usage -> usage.limit() == limit)
                .findAny()
                .orElseThrow()
                .used();
    }

    public int port() {
        return front == null ? port : front.port;
    }

    public QueueRecord orders() {
        return broker().find(ORDERS).orElseThrow();
    }

    /** Returns the queue named orders, for inspecting state that callers cannot see. */
    public GateQueue gate() {
        return gate(ORDERS.value());
    }

    public GateQueue gate(String queue) {
        return (GateQueue) engine().server().locateQueue(queue);
    }

    /** Compacts the journal, as Artemis does when most of its records are obsolete. */
    public void compact() throws Exception {
        engine.server().getStorageManager().getMessageJournal().scheduleCompactAndBlock(30_000);
    }

    public void send(String... bodies) {
        forcePaging();
        for (var body : bodies) {
            now(broker().send(orders(), List.of(new NewMessage(body, Duration.ZERO))));
        }
    }

    public List<Delivery> receive(int max) {
        return now(broker().receive(orders(), max, Duration.ZERO));
    }

    public List<Delivery> receive(int max, Duration wait) {
        return now(broker().receive(orders(), max, wait));
    }

    public static <T> T now(CompletionStage<T> stage) {
        return stage.toCompletableFuture().orTimeout(20, TimeUnit.SECONDS).join();
    }

    public Connection core() throws JMSException {
        return started(coreFactory());
    }

    public Connection core(String clientId) throws JMSException {
        var factory = coreFactory();
        factory.setClientID(clientId);
        return started(factory);
    }

    private ActiveMQConnectionFactory coreFactory() throws JMSException {
        return new ActiveMQConnectionFactory("tcp://127.0.0.1:" + port());
    }

    public Connection compressingCore() throws JMSException {
        var factory = coreFactory();
        factory.setCompressLargeMessage(true);
        return started(factory);
    }

    public Connection amqp() throws JMSException {
        return started(new JmsConnectionFactory("amqp://127.0.0.1:" + port()));
    }

    public Connection amqp(String clientId) throws JMSException {
        return started(new JmsConnectionFactory("amqp://127.0.0.1:" + port() + "?jms.clientID=" + clientId));
    }

    public XAConnection xa() throws JMSException {
        var connection = new ActiveMQXAConnectionFactory("tcp://127.0.0.1:" + port())
                .createXAConnection(CREDENTIAL.secretId(), CREDENTIAL.secretKey());
        connection.start();
        return connection;
    }

    private static Connection started(ConnectionFactory factory) throws JMSException {
        var connection = factory.createConnection(CREDENTIAL.secretId(), CREDENTIAL.secretKey());
        connection.start();
        return connection;
    }

    @Override
    public void close() {
        try {
            if (front != null) {
                front.close();
            }
        } finally {
            stop();
        }
    }

    private void stop() {
        DeadlockCheck.verify();
        try {
            if (engine.isActive()) {
                BalanceCheck.verify(engine.broker());
            }
        } finally {
            stopUnchecked();
        }
    }

    /** Stops the engine without checking its balance, for a test that loses messages on purpose. */
    public void stopUnchecked() {
        engine.close();
        if (storage instanceof AutoCloseable closeable) {
            try {
                closeable.close();
            } catch (Exception e) {
                throw new IllegalStateException(e);
            }
        }
    }

    private record TestCredentials(Function<String, Credential> byId, ExternalLogins externalLogins)
            implements Credentials {
        @Override
        public Optional<Credential> find(String secretId) {
            return Optional.ofNullable(byId.apply(secretId));
        }
    }

    private static final String BROKER_XML = """
            <configuration xmlns="urn:activemq">
              <core xmlns="urn:activemq:core">
                <journal-type>NIO</journal-type>
                <journal-file-size>1M</journal-file-size>
                <journal-pool-files>2</journal-pool-files>
                <acceptors>
                  <acceptor name="all">tcp://127.0.0.1:%d?protocols=CORE,AMQP</acceptor>
                </acceptors>
                <address-settings>
                  <address-setting match="#">
                    <dead-letter-address>DLQ</dead-letter-address>
                    <expiry-address>ExpiryQueue</expiry-address>
                    <default-address-routing-type>ANYCAST</default-address-routing-type>
                    <default-queue-routing-type>ANYCAST</default-queue-routing-type>
                    <auto-delete-queues>false</auto-delete-queues>
                    <auto-delete-addresses>false</auto-delete-addresses>
                    %s
                  </address-setting>
                </address-settings>
                <addresses>
                  <address name="DLQ"><anycast><queue name="DLQ"/></anycast></address>
                </addresses>
              </core>
            </configuration>
            """;
}
