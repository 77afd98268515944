/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.decode;

import io.quorummq.core.reflect.ClassReplacement;
import org.apache.activemq.artemis.protocol.amqp.util.NettyWritable;
import org.apache.activemq.artemis.protocol.amqp.util.TLSEncode;

/** Makes Artemis use the {@link AmqpDecoder}, by replacing its class {@link TLSEncode}. */
public final class AmqpDecoderInstaller {
    private AmqpDecoderInstaller() {}

    /** Must be called before Artemis decodes or encodes its first AMQP message. */
    public static void install() {
        ClassReplacement.install(AmqpDecoderInstaller.class, NettyWritable.class, "TLSEncode");
        if (!(TLSEncode.getDecoder() instanceof AmqpDecoder)) {
            throw new IllegalStateException("failed to install the AMQP decoder: Artemis has already loaded its own");
        }
    }
}
