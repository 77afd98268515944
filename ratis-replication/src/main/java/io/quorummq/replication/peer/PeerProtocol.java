/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.peer;

import io.quorummq.core.ErrorKind;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import org.apache.ratis.thirdparty.io.grpc.KnownLength;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.StatusRuntimeException;

/**
 * Defines the wire format of calls between nodes: a single unary gRPC method with bytes in both directions, and the
 * cluster and service in the headers. A second method carries many calls to one service as {@link CallFrame}s.
 */
final class PeerProtocol {
    /**
     * The maximum size of a request or a response. A response with 16 bodies of 1 MB each, with every byte escaped in
     * JSON, comes close to it.
     */
    static final int MESSAGE_BYTES_MAX = 112 << 20;

    static final String SERVICE = "io.quorummq.Peer";

    static final Metadata.Key<String> CLUSTER = Metadata.Key.of("quorummq-cluster", Metadata.ASCII_STRING_MARSHALLER);
    static final Metadata.Key<String> CALLED = Metadata.Key.of("quorummq-service", Metadata.ASCII_STRING_MARSHALLER);

    static final MethodDescriptor<byte[], byte[]> CALL = MethodDescriptor.<byte[], byte[]>newBuilder()
            .setType(MethodDescriptor.MethodType.UNARY)
            .setFullMethodName(MethodDescriptor.generateFullMethodName(SERVICE, "call"))
            .setRequestMarshaller(new ByteArrayMarshaller())
            .setResponseMarshaller(new ByteArrayMarshaller())
            .build();

    static final MethodDescriptor<byte[], byte[]> STREAM = CALL.toBuilder()
            .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
            .setFullMethodName(MethodDescriptor.generateFullMethodName(SERVICE, "stream"))
            .build();

    /**
     * The trailer that holds the reason for a rejection. A status code alone is not enough, because gRPC could also
     * produce it after the service has done some work.
     */
    private static final Metadata.Key<byte[]> REFUSAL =
            Metadata.Key.of("quorummq-refusal-bin", Metadata.BINARY_BYTE_MARSHALLER);

    private static final Metadata.Key<String> KIND =
            Metadata.Key.of("quorummq-error-kind", Metadata.ASCII_STRING_MARSHALLER);

    /** The receiving side rejects headers larger than 8 KB. */
    private static final int REASON_CHARACTERS_MAX = 1_000;

    private PeerProtocol() {}

    static String shortened(String reason) {
        return reason.length() <= REASON_CHARACTERS_MAX ? reason : reason.substring(0, REASON_CHARACTERS_MAX);
    }

    static Metadata refusal(ErrorKind kind, String reason) {
        var trailers = new Metadata();
        trailers.put(REFUSAL, shortened(reason).getBytes(StandardCharsets.UTF_8));
        trailers.put(KIND, kind.name());
        return trailers;
    }

    static boolean isRefusal(Metadata trailers) {
        return trailers.containsKey(REFUSAL);
    }

    static PeerRejectedException rejection(Metadata trailers) {
        var bytes = trailers.get(REFUSAL);
        var reason = bytes == null ? "" : new String(bytes, StandardCharsets.UTF_8);
        var kind = trailers.get(KIND);
        return new PeerRejectedException(kind == null ? ErrorKind.OTHER : ErrorKind.named(kind), reason);
    }

    /**
     * Marshals a message as a plain byte array. The size limit is enforced here, because Ratis' own server would accept
     * messages of 64 MB.
     */
    private static final class ByteArrayMarshaller implements MethodDescriptor.Marshaller<byte[]> {
        @Override
        public InputStream stream(byte[] value) {
            return new ByteArrayInputStream(value);
        }

        @Override
        public byte[] parse(InputStream stream) {
            try {
                var length = stream instanceof KnownLength ? stream.available() : Integer.MAX_VALUE;
                var bytes = stream.readNBytes(Math.min(length, MESSAGE_BYTES_MAX + 1));
                if (bytes.length > MESSAGE_BYTES_MAX) {
                    throw new StatusRuntimeException(Status.RESOURCE_EXHAUSTED.withDescription(
                            "the message has more than " + MESSAGE_BYTES_MAX + " bytes"));
                }
                return bytes;
            } catch (IOException e) {
                throw new StatusRuntimeException(Status.INTERNAL.withCause(e));
            }
        }
    }
}
