/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.decode;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.util.Collections;
import org.apache.activemq.artemis.protocol.amqp.util.NettyWritable;
import org.apache.activemq.artemis.protocol.amqp.util.TLSEncode;

/** Makes Artemis use the {@link AmqpDecoder}, whichever of the two classes named {@link TLSEncode} is first on the class path. */
public final class AmqpDecoderInstaller {
    private static final String CLASS_FILE = "org/apache/activemq/artemis/protocol/amqp/util/TLSEncode.class";

    private AmqpDecoderInstaller() {}

    /** Must be called before Artemis decodes or encodes its first AMQP message. */
    public static void install() {
        Throwable failure = null;
        try {
            defineOwnClass();
        } catch (IOException | IllegalAccessException | LinkageError e) {
            failure = e; // Harmless if the right class is already loaded.
        }
        if (!(TLSEncode.getDecoder() instanceof AmqpDecoder)) {
            throw new IllegalStateException(
                    "failed to install the AMQP decoder; put QuorumMQ's core jar before Artemis' jars on the class path",
                    failure);
        }
    }

    private static void defineOwnClass() throws IOException, IllegalAccessException {
        for (var file : Collections.list(AmqpDecoder.class.getClassLoader().getResources(CLASS_FILE))) {
            try (var in = file.openStream()) {
                var bytes = in.readAllBytes();
                if (new String(bytes, ISO_8859_1).contains(AmqpDecoder.class.getSimpleName())) {
                    MethodHandles.privateLookupIn(NettyWritable.class, MethodHandles.lookup())
                            .defineClass(bytes);
                    return;
                }
            }
        }
    }
}
