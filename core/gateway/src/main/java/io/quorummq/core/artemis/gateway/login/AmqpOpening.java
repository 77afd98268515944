/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.gateway.login;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandler;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.apache.activemq.artemis.protocol.amqp.util.NettyWritable;
import org.apache.activemq.artemis.protocol.amqp.util.TLSEncode;
import org.apache.qpid.proton.amqp.Symbol;
import org.apache.qpid.proton.amqp.security.SaslInit;
import org.apache.qpid.proton.amqp.security.SaslMechanisms;
import org.apache.qpid.proton.codec.ReadableBuffer;
import org.apache.qpid.proton.codec.WritableBuffer;

/**
 * Offers the SASL mechanisms to an AMQP client, and reads the login from its {@code sasl-init}. The engine rejects a
 * client that sends no initial response, so there is no challenge to send.
 */
final class AmqpOpening implements Opening {
    private static final String SASL_HEADER = "AMQP\3\1\0\0";
    private static final int FRAME_HEADER_BYTES = 8;
    private static final int WORD_BYTES = 4;
    private static final int SASL_FRAME = 1;

    /** The start of the client's first message (RFC 5802): channel binding, authorization id, extension and user. */
    private static final Pattern SCRAM_USER = Pattern.compile("^[^,]*,[^,]*,(?:m=[^,]*,)?n=([^,]*)");

    private static final Pattern OAUTHBEARER_USER = Pattern.compile("^[^,]*,a=([^,\\x01]*)");
    private static final Pattern XOAUTH2_USER = Pattern.compile("^user=([^\\x01]*)");
    private static final Pattern TOKEN = Pattern.compile("\\x01auth=Bearer ([^\\x01]*)");

    private final OpeningSettings settings;
    private boolean hasOffered;

    AmqpOpening(OpeningSettings settings) {
        this.settings = settings;
    }

    @Override
    public Optional<PresentedLogin> read(ByteBuf input, ByteBuf replay, ByteBuf responses) {
        if (!hasOffered) {
            if (!input.toString(input.readerIndex(), SASL_HEADER.length(), ISO_8859_1)
                    .equals(SASL_HEADER)) {
                return NO_LOGIN;
            }
            var mechanisms = mechanisms();
            hasOffered = true;
            replay.writeBytes(input, SASL_HEADER.length());
            responses.writeCharSequence(SASL_HEADER, ISO_8859_1);
            responses
                    .writeInt(FRAME_HEADER_BYTES + mechanisms.readableBytes())
                    .writeByte(FRAME_HEADER_BYTES / WORD_BYTES)
                    .writeByte(SASL_FRAME)
                    .writeShort(0)
                    .writeBytes(mechanisms);
        }
        var frame = Framing.FRAME_LENGTH.peek(input);
        if (frame == null) {
            return Optional.empty();
        }
        frame.skipBytes(WORD_BYTES * frame.getUnsignedByte(Integer.BYTES));
        return decode(frame) instanceof SaslInit init ? Optional.of(loginOf(init)) : NO_LOGIN;
    }

    private ByteBuf mechanisms() {
        var offer = new SaslMechanisms();
        offer.setSaslServerMechanisms(
                settings.acceptor().saslMechanisms(settings.needsPasswords().getAsBoolean()).stream()
                        .map(Symbol::valueOf)
                        .toArray(Symbol[]::new));
        var body = Unpooled.buffer();
        var encoder = TLSEncode.getEncoder();
        encoder.setByteBuffer(new NettyWritable(body));
        try {
            encoder.writeObject(offer);
        } finally {
            encoder.setByteBuffer((WritableBuffer) null);
        }
        return body;
    }

    private Object decode(ByteBuf body) {
        var bytes = ReadableBuffer.ByteBufferReader.wrap(ByteBufUtil.getBytes(body));
        settings.acceptor().checkAmqpFrame(bytes);
        var decoder = TLSEncode.getDecoder();
        decoder.setBuffer(bytes);
        try {
            return decoder.readObject();
        } finally {
            decoder.setBuffer(null);
        }
    }

    private static PresentedLogin loginOf(SaslInit init) {
        if (init.getInitialResponse() == null) {
            return PresentedLogin.NONE;
        }
        var mechanism = init.getMechanism().toString();
        var response = UTF_8.decode(init.getInitialResponse().asByteBuffer()).toString();
        return switch (mechanism) {
            case "PLAIN" -> plainLogin(response);
            case "OAUTHBEARER" -> new PresentedLogin(find(OAUTHBEARER_USER, response), find(TOKEN, response));
            case "XOAUTH2" -> new PresentedLogin(find(XOAUTH2_USER, response), find(TOKEN, response));
            default -> new PresentedLogin(mechanism.startsWith("SCRAM-") ? find(SCRAM_USER, response) : "", "");
        };
    }

    /** The engine also accepts a user and a password without the separator before them. */
    private static PresentedLogin plainLogin(String response) {
        var fields = response.split("\0", -1);
        if (fields.length < 2) {
            return PresentedLogin.NONE;
        }
        var user = fields.length == 2 ? 0 : 1;
        return new PresentedLogin(fields[user], fields[user + 1]);
    }

    private static String find(Pattern field, String response) {
        var found = field.matcher(response);
        return found.find() ? found.group(1) : "";
    }

    /** If Proton gets the header and {@code sasl-init} together, it sends an empty challenge before the outcome. */
    @Override
    public List<ChannelHandler> replayHandlers(ByteBuf replay) {
        var repeated = repeatedOutput();
        if (repeated.isEmpty()) {
            return List.of();
        }
        var init = new DeferredInput(replay.copy(SASL_HEADER.length(), replay.readableBytes() - SASL_HEADER.length()));
        replay.writerIndex(SASL_HEADER.length());
        return List.of(new RepeatedOutputFilter(repeated.get(), init::release), init);
    }

    @Override
    public Optional<RepeatedOutput> repeatedOutput() {
        return hasOffered ? Optional.of(Framing.FRAME_LENGTH.firstFrameAfter(SASL_HEADER.length())) : Optional.empty();
    }
}
