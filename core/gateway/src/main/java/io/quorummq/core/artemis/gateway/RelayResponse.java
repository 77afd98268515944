/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.gateway;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import java.util.stream.Stream;

/** The single byte with which a relay port responds to a {@link RelayRequest}. */
enum RelayResponse {
    ACCEPTED('A', "it accepts the connection"),
    ACCEPTED_WITH_CHUNKS('K', "it accepts the connection, and sends its output in chunks"),
    NOT_LEADER('L', "it is not the leader"),
    ACCEPTOR_STOPPED('S', "the acceptor is stopped there"),
    UNKNOWN_ACCEPTOR('U', "its broker.xml has no acceptor of that name. Use the same acceptors on all nodes"),
    NOT_A_MEMBER('M', "it belongs to another cluster"),
    UNSUPPORTED('V', "it does not use the same relay protocol as this node");

    private final char code;
    private final String meaning;

    RelayResponse(char code, String meaning) {
        this.code = code;
        this.meaning = meaning;
    }

    static RelayResponse of(byte code) {
        return Stream.of(values())
                .filter(response -> response.code == code)
                .findFirst()
                .orElse(UNSUPPORTED);
    }

    boolean isAccepted() {
        return this == ACCEPTED || this == ACCEPTED_WITH_CHUNKS;
    }

    ByteBuf encode() {
        return Unpooled.buffer(1).writeByte(code);
    }

    /** Sends this response and closes the connection. */
    void sendAndClose(Channel channel) {
        var _ = channel.writeAndFlush(encode()).addListener(ChannelFutureListener.CLOSE);
    }

    /** Describes the response as a statement about the node that sent it. */
    String meaning() {
        return meaning;
    }
}
