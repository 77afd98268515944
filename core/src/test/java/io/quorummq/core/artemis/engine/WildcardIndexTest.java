/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.core.queue.QueueAttributes;
import io.quorummq.testing.LongGroup;
import io.quorummq.testing.TestSeed;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.config.WildcardConfiguration;
import org.apache.activemq.artemis.core.postoffice.impl.AddressMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@LongGroup.Seeds
final class WildcardIndexTest {
    @Test
    void findsTheSameEntriesAsArtemisAndEachOnlyOnce() throws Exception {
        var random = new Random(TestSeed.get());
        var index = new WildcardIndex<String>(new WildcardConfiguration());
        var artemis = new AddressMap<String>("#", "*", '.');
        // The second prefix puts the words on both sides of position 64.
        var prefixes = List.of("", "x.".repeat(61));
        for (var i = 0; i < 300; i++) {
            var pattern = prefixes.get(i % 2) + name(random, "abcd*#");
            index.put(SimpleString.of(pattern), i + ": " + pattern);
            artemis.put(SimpleString.of(pattern), i + ": " + pattern);
        }

        for (var i = 0; i < 1_000; i++) {
            var address = SimpleString.of(prefixes.get(i % 2) + name(random, "abce"));
            var expected = new HashSet<String>();
            var found = new ArrayList<String>();
            artemis.visitMatchingWildcards(address, expected::add);
            index.visitMatchingWildcards(address, found::add);

            assertThat(new HashSet<>(found)).as("%s", address).isEqualTo(expected);
            assertThat(found).as("%s", address).hasSameSizeAs(expected);
        }
    }

    /** Backtracking would take more than 10^15 steps for this pattern and name. */
    @Test
    void longNameIsMatchedAgainstManyWildcardsAndLoadsAgain(@TempDir Path home) throws Exception {
        var name = "w." + "a.".repeat(498) + "z";
        try (var engine = TestEngine.withLimits(home, "name-wildcards-max=10")) {
            try (var connection = engine.amqp()) {
                var session = connection.createSession();
                session.createSharedDurableConsumer(session.createTopic("w." + "#.a.".repeat(9) + "#.z"), "all");
            }
            engine.create(name, QueueAttributes.DEFAULT);
            engine.restart();

            engine.sendTo(name, "long", Duration.ZERO);
            assertThat(engine.take(name, 1)).containsExactly("long");
            try (var connection = engine.amqp()) {
                var session = connection.createSession();
                var all = session.createSharedDurableConsumer(
                        session.createTopic("w." + "#.a.".repeat(9) + "#.z"), "all");
                session.createProducer(session.createTopic("w." + "a.".repeat(120) + "z"))
                        .send(session.createTextMessage("matched"));
                assertThat(all.receive(30_000).getBody(String.class)).isEqualTo("matched");
            }
        }
    }

    private static String name(Random random, String words) {
        return random.ints(1 + random.nextInt(7), 0, words.length())
                .mapToObj(i -> words.substring(i, i + 1))
                .collect(Collectors.joining("."));
    }
}
