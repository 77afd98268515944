/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.time;

import java.nio.ByteBuffer;

/**
 * Encodes the request with which the leader queries another member's clock and announces the cluster time, and the
 * response to it.
 */
final class ClockCall {
    private static final int QUESTION_BYTES = 2 * Long.BYTES + 1;
    private static final int ANSWER_BYTES = 2 * Long.BYTES + 1;

    private ClockCall() {}

    static String service(String shard) {
        return "clock-" + shard;
    }

    /**
     * The leader's request.
     *
     * @param tells whether the cluster time is settled and this request announces it; if false, the leader only
     *     asks for the time
     */
    record ClockQuery(long term, boolean tells, long clusterMillis) {
        byte[] encode() {
            return ClockCall.encode(tells, term, clusterMillis);
        }

        static ClockQuery decode(byte[] bytes) {
            var in = checked(bytes, QUESTION_BYTES);
            return new ClockQuery(in.getLong(1), in.get(0) != 0, in.getLong(1 + Long.BYTES));
        }
    }

    static byte[] encode(NodeTime answer) {
        return encode(answer.running(), answer.clusterMillis(), answer.wallMillis());
    }

    static NodeTime decode(byte[] bytes) {
        var in = checked(bytes, ANSWER_BYTES);
        return new NodeTime(in.get(0) != 0, in.getLong(1), in.getLong(1 + Long.BYTES));
    }

    private static byte[] encode(boolean truth, long first, long second) {
        return ByteBuffer.allocate(1 + 2 * Long.BYTES)
                .put((byte) (truth ? 1 : 0))
                .putLong(first)
                .putLong(second)
                .array();
    }

    /** Checks the minimum length. Longer messages are accepted, because other releases may send more fields. */
    private static ByteBuffer checked(byte[] bytes, int bytesMin) {
        if (bytes.length < bytesMin) {
            throw new IllegalArgumentException("a clock message has only " + bytes.length + " bytes; expected at least "
                    + bytesMin + " bytes for the clock synchronization between nodes");
        }
        return ByteBuffer.wrap(bytes);
    }
}
