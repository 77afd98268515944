/* SPDX-License-Identifier: Apache-2.0 */
package org.apache.activemq.artemis.protocol.amqp.util;

import io.quorummq.core.artemis.message.decode.AmqpDecoder;
import org.apache.qpid.proton.codec.DecoderImpl;
import org.apache.qpid.proton.codec.EncoderImpl;

/**
 * Shadows the class from which Artemis obtains each thread's AMQP codec, because it has no other way to install an {@link
 * AmqpDecoder}. {@code AmqpDecoderInstaller} loads it.
 */
public final class TLSEncode {
    private static final ThreadLocal<AmqpDecoder> DECODER = ThreadLocal.withInitial(AmqpDecoder::new);

    private TLSEncode() {}

    public static DecoderImpl getDecoder() {
        return DECODER.get();
    }

    public static EncoderImpl getEncoder() {
        return DECODER.get().encoder();
    }
}
