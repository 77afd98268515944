/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.core.Limits;
import io.quorummq.core.queue.AttributeChanges;
import io.quorummq.core.queue.QueueAttribute;
import io.quorummq.core.queue.QueueAttributes;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Checks that a send runs forward: its stack never returns to a class that it has left. The engine's clock records the
 * stacks, because admission and the steps below Artemis' post office read it.
 */
final class SendStackTest {
    private static final Set<List<String>> STACKS = ConcurrentHashMap.newKeySet();
    private static volatile boolean isRecording;
    private static TestEngine engine;

    @BeforeAll
    static void start(@TempDir Path home) {
        InstantSource clock = () -> {
            if (isRecording) {
                STACKS.add(enteredClasses());
            }
            return Instant.now();
        };
        engine = TestEngine.withClock(clock, home);
        engine.create(
                AttributeChanges.none().with(QueueAttribute.TRACE, 1).applyTo(QueueAttributes.DEFAULT, Limits.DEFAULT));
        isRecording = true;
    }

    @AfterAll
    static void stop() {
        isRecording = false;
        engine.close();
    }

    @BeforeEach
    void forgetStacks() {
        STACKS.clear();
    }

    @ParameterizedTest
    @CsvSource({"amqp, false", "amqp, true", "core, false", "core, true"})
    void sendOfClientEntersEachClassOnce(String protocol, boolean isTransacted) throws JMSException {
        try (var connection = protocol.equals("amqp") ? engine.amqp() : engine.core()) {
            var session =
                    connection.createSession(isTransacted ? Session.SESSION_TRANSACTED : Session.AUTO_ACKNOWLEDGE);
            session.createProducer(session.createQueue("orders")).send(session.createTextMessage("hello"));
            if (isTransacted) {
                session.commit();
            }
        }

        assertThat(stacksThrough("TenantSession"))
                .anySatisfy(
                        stack -> assertThat(stack).containsSubsequence("TenantSession", "SendSteps", "ArrivalRules"))
                .allSatisfy(stack -> assertThat(stack).doesNotHaveDuplicates());
    }

    @Test
    void sendOfHttpCallerEntersEachClassOnce() {
        engine.send("hello");

        assertThat(stacksThrough("CmqSender"))
                .anySatisfy(stack -> assertThat(stack).containsSubsequence("CmqSender", "MessageRouter", "SendSteps"))
                .allSatisfy(stack -> assertThat(stack).doesNotHaveDuplicates());
    }

    private static Stream<List<String>> stacksThrough(String type) {
        return STACKS.stream().filter(stack -> stack.contains(type));
    }

    /**
     * Returns our classes on this thread's stack, outermost first. Our consecutive frames of one source file are one entry.
     * A storage callback begins a stack of its own: it runs on the sender's thread only if the write was faster than the sender.
     */
    private static List<String> enteredClasses() {
        var entered = new ArrayList<String>();
        for (var frame : new Throwable().getStackTrace()) {
            var type = frame.getClassName().replaceFirst("\\$.*", "");
            var name = type.substring(type.lastIndexOf('.') + 1);
            if (name.equals("StorageCallback")) {
                break;
            }
            if (type.startsWith("io.quorummq.") && !name.contains("Test") && entered.indexOf(name) != 0) {
                entered.add(0, name);
            }
        }
        return entered;
    }
}
