/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.half;

import static io.quorummq.core.artemis.engine.TestEngine.now;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorummq.core.Limits;
import io.quorummq.core.artemis.engine.TestEngine;
import io.quorummq.core.message.NewMessage;
import io.quorummq.core.queue.AttributeChanges;
import io.quorummq.core.queue.HalfMessages;
import io.quorummq.core.queue.QueueAttribute;
import io.quorummq.core.queue.QueueAttributes;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A half message that was stored without an owner belongs to every credential. */
final class OwnerlessHalfMessagesTest {
    private static final String USER = "AKIDnoManager";

    @Test
    void anyUserIsAskedAboutThemAndDecidesThem(@TempDir Path home) {
        try (var engine = TestEngine.inMemory(home)) {
            var queue = engine.create(
                    "half",
                    AttributeChanges.none()
                            .with(QueueAttribute.TRANSACTION, 1)
                            .applyTo(QueueAttributes.DEFAULT, Limits.DEFAULT));
            var before = engine.broker().halfMessages(queue);
            var owned = now(before.prepare(List.of(message("owned")), "AKIDowner", Duration.ZERO));
            var ownerless =
                    now(before.prepare(List.of(message("committed"), message("rolled back")), "", Duration.ZERO));
            engine.restart();
            var halves = engine.broker().halfMessages(engine.find("half"));

            assertThat(now(halves.queries(USER, 16, Duration.ofSeconds(10))))
                    .extracting(HalfMessages.Query::id)
                    .containsExactlyElementsOf(ownerless);
            now(halves.confirm(ownerless.get(0), USER, true));
            now(halves.confirm(ownerless.get(1), USER, false));

            assertThatThrownBy(() -> now(halves.confirm(owned.get(0), USER, true)))
                    .hasMessageContaining("sent by this SecretId");
            assertThat(engine.take("half", 1)).containsExactly("committed");
            assertThat(halves.count()).isEqualTo(1);
        }
    }

    private static NewMessage message(String body) {
        return new NewMessage(body, Duration.ZERO);
    }
}
