/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.artemis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.core.artemis.storage.Storage;
import jakarta.jms.JMSException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import org.apache.activemq.artemis.core.paging.PagingStore;
import org.apache.activemq.artemis.core.paging.PagingStoreFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests page loading after a failover, during which all clients wait while the new leader loads the last page of each
 * address.
 */
final class PageLoadingTest {
    private static final List<String> TEXTS = List.of("one", "two", "three");

    private final List<String> loaded = new ArrayList<>();

    @Test
    void newLeaderLoadsPagesOfAddressOnce(@TempDir Path directory) throws Exception {
        try (var held = EngineWithHeldLog.start(directory)) {
            var fixture = held.fixture();
            send(fixture);
            held.engine().close();
            held.files().sync();

            try (var next =
                    fixture.engine(recordingLoads(fixture.storage(held.log().files())))) {
                next.start();
                assertThat(loaded).containsExactly(EngineFixture.PAGED);
                receive(fixture);
            }
        }
    }

    @Test
    void newLeaderDoesNotLoadADrainedAddress(@TempDir Path directory) throws Exception {
        try (var held = EngineWithHeldLog.start(directory)) {
            drain(held);
            held.engine().close();
            held.files().sync();

            var files = held.log().files();
            try (var next = held.fixture().engine(recordingLoads(held.fixture().storage(files)))) {
                next.start();

                assertThat(loaded).isEmpty();
                assertThat(files.list("paging/")).isEmpty();
                send(held.fixture());
                receive(held.fixture());
            }
        }
    }

    @Test
    void addressThatPagesAgainAfterItWasDrainedKeepsItsMessages(@TempDir Path directory) throws Exception {
        try (var held = EngineWithHeldLog.start(directory)) {
            drain(held);
            send(held.fixture());
            held.engine().close();
            held.files().sync();

            try (var next = held.fixture().engine(held.log().files())) {
                next.start();
                receive(held.fixture());
            }
        }
    }

    private static void drain(EngineWithHeldLog held) throws Exception {
        send(held.fixture());
        assertThat(addressFiles(held)).isOne();
        receive(held.fixture());
        await().atMost(Duration.ofMinutes(1)).until(() -> addressFiles(held) == 0);
    }

    private static long addressFiles(EngineWithHeldLog held) {
        return held.files().list("paging/").stream()
                .filter(name -> name.value().endsWith("/address.txt"))
                .count();
    }

    private static void send(EngineFixture fixture) throws JMSException {
        try (var connection = fixture.core();
                var session = connection.createSession()) {
            var producer = session.createProducer(session.createQueue(EngineFixture.PAGED));
            for (var text : TEXTS) {
                producer.send(session.createTextMessage(text));
            }
        }
    }

    private static void receive(EngineFixture fixture) throws JMSException {
        try (var connection = fixture.core();
                var session = connection.createSession()) {
            var consumer = session.createConsumer(session.createQueue(EngineFixture.PAGED));
            for (var text : TEXTS) {
                assertThat(consumer.receive(20_000).getBody(String.class)).isEqualTo(text);
            }
        }
    }

    private Storage recordingLoads(Storage storage) {
        return interceptResults(
                Storage.class,
                storage,
                (method, answer) -> answer instanceof PagingStoreFactory pages
                        ? interceptResults(PagingStoreFactory.class, pages, this::note)
                        : answer);
    }

    private Object note(String method, Object answer) {
        if (method.equals("reloadStores")) {
            ((List<?>) answer)
                    .forEach(store ->
                            loaded.add(((PagingStore) store).getAddress().toString()));
        }
        return answer;
    }

    private static <T> T interceptResults(Class<T> type, T real, BiFunction<String, Object, Object> change) {
        InvocationHandler calls =
                (proxy, method, arguments) -> change.apply(method.getName(), method.invoke(real, arguments));
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, calls));
    }
}
