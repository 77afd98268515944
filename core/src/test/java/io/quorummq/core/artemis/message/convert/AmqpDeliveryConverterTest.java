/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.convert;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.apache.activemq.artemis.api.core.ActiveMQBuffer;
import org.apache.activemq.artemis.api.core.ActiveMQBuffers;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.io.nio.NIOSequentialFileFactory;
import org.apache.activemq.artemis.core.persistence.impl.journal.LargeServerMessageImpl;
import org.apache.activemq.artemis.core.persistence.impl.nullpm.NullStorageManager;
import org.apache.activemq.artemis.core.server.ServerConsumer;
import org.apache.activemq.artemis.protocol.amqp.broker.AMQPMessage;
import org.apache.activemq.artemis.protocol.amqp.broker.AMQPStandardMessage;
import org.apache.activemq.artemis.utils.collections.TypedProperties;
import org.apache.qpid.proton.amqp.Binary;
import org.apache.qpid.proton.amqp.Symbol;
import org.apache.qpid.proton.amqp.messaging.AmqpValue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the conversion of large core text messages for AMQP consumers. */
final class AmqpDeliveryConverterTest {
    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"", "a"})
    void surrogatesAreHandledWhereverThePiecesEnd(String start) throws Exception {
        var pairs = start + "\ud83d\ude00".repeat(80_000);
        var stored = large(pairs + "\ud83d".repeat(80_000));
        stored.putStringProperty("color", "red");

        var converted = convert(stored);

        assertThat(textOf(converted)).isEqualTo(pairs + "\ufffd".repeat(80_000));
        assertThat(converted.getStringProperty("color")).isEqualTo("red");
        assertThat(converted.getMessageID()).isEqualTo(stored.getMessageID());
    }

    @Test
    void mapIsConvertedInPiecesAndKeepsItsFooter() throws Exception {
        var expected = new HashMap<String, Object>(
                Map.of("text", "a\0\ud83d\ude00中".repeat(90_000), "yes", true, "c", 'é', "n", -1L));
        expected.put("none", null);
        var values = new TypedProperties();
        expected.forEach((key, value) -> TypedProperties.setObjectProperty(SimpleString.of(key), value, values));
        values.putBytesProperty(SimpleString.of("bytes"), new byte[] {1, 2});
        expected.put("bytes", new Binary(new byte[] {1, 2}));
        var body = ActiveMQBuffers.fixedBuffer(values.getEncodeSize());
        values.encode(body.byteBuf());
        var stored = large(Message.MAP_TYPE, body);
        stored.putStringProperty("JMS_AMQP_FT_signature", "signed");

        var converted = convert(stored);

        assertThat(converted).isInstanceOf(PreparedAmqpMessage.class);
        assertThat(expected.equals(textOf(converted))).isTrue();
        assertThat((Object) converted.getFooter().getValue()).isEqualTo(Map.of(Symbol.valueOf("signature"), "signed"));
    }

    @Test
    void failureOfTheDiskIsToldFromMalformedContent() throws Exception {
        var stored = large("x".repeat(200_000));
        stored.setType(Message.MAP_TYPE);
        assertThatThrownBy(() -> convert(stored)).matches(failure -> !StoredBody.isReadFailure(failure));

        Files.delete(directory.resolve("7.msg"));
        Files.createDirectory(directory.resolve("7.msg"));

        for (var type : new byte[] {Message.MAP_TYPE, Message.TEXT_TYPE, Message.BYTES_TYPE}) {
            stored.setType(type);
            assertThatThrownBy(() -> convert(stored)).matches(StoredBody::isReadFailure);
        }
    }

    @Test
    void footerFollowsTheBody() throws Exception {
        var stored = large("x".repeat(200_000));
        stored.putStringProperty("JMS_AMQP_FT_signature", "signed");

        var converted = convert(stored);

        assertThat(textOf(converted)).isEqualTo("x".repeat(200_000));
        assertThat((Object) converted.getFooter().getValue()).isEqualTo(Map.of(Symbol.valueOf("signature"), "signed"));
    }

    @Test
    void redeliveryHasItsCountAndTheWholeBody() throws Exception {
        var sent = convert(large("x".repeat(200_000))).getSendBuffer(3, null);

        var received = new AMQPStandardMessage(0, AmqpMessageCopy.bytes(sent), null);
        assertThat(received.getHeader().getDeliveryCount().intValue()).isEqualTo(2);
        assertThat(textOf(received)).isEqualTo("x".repeat(200_000));
    }

    @Test
    void conversionCopiesTheBodyOnlyAFewTimes() throws Exception {
        var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        var text = "x".repeat(4_000_000);
        var stored = large(text);
        convert(stored); // Loads the classes.

        var before = threads.getCurrentThreadAllocatedBytes();
        var converted = convert(stored);
        var allocated = threads.getCurrentThreadAllocatedBytes() - before;

        assertThat(allocated).isLessThan(6 * stored.getBodyBufferSize());
        assertThat(textOf(converted)).isEqualTo(text);
    }

    private LargeServerMessageImpl large(String text) throws Exception {
        var body = ActiveMQBuffers.fixedBuffer(5 + 2 * text.length());
        body.writeNullableSimpleString(SimpleString.of(text));
        return large(Message.TEXT_TYPE, body);
    }

    private LargeServerMessageImpl large(byte type, ActiveMQBuffer body) throws Exception {
        Files.write(directory.resolve("7.msg"), body.byteBuf().array());
        var file = new NIOSequentialFileFactory(directory.toFile(), 1).createSequentialFile("7.msg");
        return new LargeServerMessageImpl(type, 7, new NullStorageManager(), file);
    }

    private static AMQPMessage convert(Message stored) throws Exception {
        var type = ServerConsumer.class;
        var consumer = Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (self, any, none) -> null);
        return (AMQPMessage) new AmqpDeliveryConverter().of(stored, type.cast(consumer));
    }

    private static Object textOf(AMQPMessage message) {
        return ((AmqpValue) message.getBody()).getValue();
    }
}
