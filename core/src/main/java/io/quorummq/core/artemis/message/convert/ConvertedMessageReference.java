/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.convert;

import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.impl.GroupFirstMessageReference;
import org.jspecify.annotations.Nullable;

/**
 * A message reference that presents a converted message to its consumer and delegates everything else to the stored
 * reference. Artemis then delivers that form without changing the stored message.
 */
public final class ConvertedMessageReference extends GroupFirstMessageReference {
    private static final int SMALL_BYTES_MAX = 4 << 10;

    private final MessageReference stored;
    private volatile @Nullable Message shown;

    ConvertedMessageReference(MessageReference stored, Message shown) {
        super(SimpleString.of(""), stored);
        this.stored = stored;
        this.shown = shown;
    }

    MessageReference stored() {
        return stored;
    }

    @Override
    public Message getMessage() {
        var form = shown;
        return form == null ? stored.getMessage() : form; // The superclass would make a copy.
    }

    /** Returns whether the converted message uses enough memory to be worth releasing. */
    public boolean isWorthReleasing() {
        var form = shown;
        return form != null && form.getEncodeSize() > SMALL_BYTES_MAX;
    }

    /**
     * Drops the converted message after it has been written, because an AMQP link keeps this reference until the client
     * settles the message.
     */
    public void release() {
        shown = null;
    }
}
