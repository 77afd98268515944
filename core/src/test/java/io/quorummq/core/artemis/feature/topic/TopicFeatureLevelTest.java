/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.topic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorummq.core.FeatureLevel;
import io.quorummq.core.artemis.engine.TestEngine;
import io.quorummq.core.artemis.engine.TestTopics;
import io.quorummq.core.queue.QueueAttributes;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class TopicFeatureLevelTest {
    private static final String[] SIX_TAGS = {"1", "2", "3", "4", "5", "6"};

    @Test
    void largeFiltersAndSourceTopicsWaitForTheirLevel(@TempDir Path home) {
        try (var engine = TestEngine.inMemory(home)) {
            engine.featureLevel(FeatureLevel.OLDEST);
            engine.create("copies", QueueAttributes.DEFAULT);
            var topics = new TestTopics(engine);
            topics.create("news");
            topics.subscribe("news", "all", "copies");

            topics.publish("news", "before");
            assertThatThrownBy(() -> topics.subscribe("news", "large", "copies", SIX_TAGS))
                    .hasMessageContaining("filterTag=6, allowed: at most 5 until every node is upgraded");
            assertThat(receivedTopic(engine)).isEmpty();

            engine.featureLevel(FeatureLevel.LARGE_FILTERS);
            topics.subscribe("news", "large", "copies", SIX_TAGS);
            topics.publish("news", "after");
            assertThat(receivedTopic(engine)).contains("news");
        }
    }

    private static Optional<String> receivedTopic(TestEngine engine) {
        return engine.receiveFrom("copies", 1, Duration.ofSeconds(20))
                .getFirst()
                .metadata()
                .publication()
                .topic();
    }
}
