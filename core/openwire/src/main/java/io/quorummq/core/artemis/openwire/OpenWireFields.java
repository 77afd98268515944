/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.openwire;

import static io.quorummq.core.reflect.PrivateField.named;

import io.quorummq.core.reflect.PrivateField;
import org.apache.activemq.artemis.core.protocol.openwire.OpenWireConnection;
import org.apache.activemq.artemis.core.protocol.openwire.amq.AMQConsumer;
import org.apache.activemq.command.Message;

/** The private fields that this module accesses. The rules of {@code ArtemisFields} apply to them. */
public final class OpenWireFields {
    static final PrivateField ACTOR = named(OpenWireConnection.class, "openWireActor");
    static final PrivateField AUTO_READ = named(OpenWireConnection.class, "autoRead");
    static final PrivateField MESSAGE_SIZE = named(Message.class, "size");
    static final PrivateField WINDOW = named(AMQConsumer.class, "currentWindow");

    private OpenWireFields() {}
}
