/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import io.quorummq.localcluster.FaultPrerequisite;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.Map;
import java.util.Set;

/**
 * A fault that sends an AMQP body that is nested too deeply to decode. It must be received over CMQ as Base64, and must
 * not block the messages behind it.
 */
final class PoisonMessageFault implements Fault {
    /** Enough to overflow the stack of a recursive decoder. */
    private static final int DEPTH = 9000;

    private static final byte[] DURABLE_HEADER = {0x00, 0x53, 0x70, (byte) 0xc0, 0x02, 0x01, 0x41};
    private static final byte[] AMQP_VALUE = {0x00, 0x53, 0x77};
    private static final byte LIST32 = (byte) 0xd0;
    private static final byte NULL = 0x40;

    /** The type code, the size and the number of elements. */
    private static final int LIST_BYTES = 1 + 2 * Integer.BYTES;

    @Override
    public String name() {
        return "poison-message";
    }

    @Override
    public String description() {
        return "an AMQP body of " + DEPTH + " nested lists is received over CMQ among healthy messages";
    }

    @Override
    public Set<FaultPrerequisite> prerequisites() {
        return Set.of();
    }

    @Override
    public boolean targetsAnyShard() {
        return false;
    }

    @Override
    public void inject(FaultContext context) throws Exception {
        var message = encodeNestedLists();
        try (var admin = new QueueAdmin(context)) {
            var queue = new VerifiedQueue(
                    admin, name(), "healthy-" + context.random().nextLong() + "-");
            queue.create(Map.of("maxMsgSize", "1000000"));
            LeaderClients.run(context, (leader, isAfterFailover) -> {
                if (isAfterFailover) {
                    queue.clear();
                }
                RawAmqpSender.send(context.cluster(), new EntryNodes(context).next(), queue.name(), message);
            });
            queue.expect(Base64.getEncoder().encodeToString(message));
            queue.fill();
            queue.drainAndVerify();
            queue.delete();
        }
    }

    private static byte[] encodeNestedLists() {
        var message = ByteBuffer.allocate(DURABLE_HEADER.length + AMQP_VALUE.length + DEPTH * LIST_BYTES + 1);
        message.put(DURABLE_HEADER).put(AMQP_VALUE);
        for (var level = 0; level < DEPTH; level++) {
            message.put(LIST32);
            message.putInt(message.remaining() - Integer.BYTES).putInt(1);
        }
        return message.put(NULL).array();
    }
}
