/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.openwire;

import static io.quorummq.core.reflect.PrivateField.named;

import io.quorummq.core.reflect.PrivateField;
import org.apache.activemq.artemis.core.protocol.openwire.OpenWireConnection;
import org.apache.activemq.artemis.core.protocol.openwire.amq.AMQConsumer;
import org.apache.activemq.command.Message;

/** The private fields that this module accesses. The rules of {@code ArtemisFields} apply to them. */
public final class OpenWireFields {
    /** The executor in which the input of a connection waits, which Artemis limits only for each connection. */
    static final PrivateField ACTOR = named(OpenWireConnection.class, "openWireActor");
    /** Tells whether Artemis' own flow control is reading the connection. */
    static final PrivateField AUTO_READ = named(OpenWireConnection.class, "autoRead");
    /** Hidden during a conversion, so that Artemis does not allocate a second array for a large body. */
    static final PrivateField MESSAGE_SIZE = named(Message.class, "size");
    /**
     * A consumer's credit, which is passed to the shard of its queue. The public methods only say whether there is any.
     */
    static final PrivateField WINDOW = named(AMQConsumer.class, "currentWindow");

    private OpenWireFields() {}
}
