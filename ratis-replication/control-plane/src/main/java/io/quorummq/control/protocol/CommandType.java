/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.protocol;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;

/**
 * The declaration of a command that an operator or a node sends to a node. Nodes of different versions exchange
 * commands, so a name and its encodings never change. An earlier version ignores an argument that it does not know; use
 * a new name if that would be unsafe.
 *
 * @param request a record of arguments; see {@link ClusterRequest#of(String, Record)}
 * @param response a type that {@link JsonCodec} maps, or {@link String} for plain text
 * @param timeout how long a caller waits, unless it {@linkplain Call#withTimeout sets another time}
 */
public record CommandType<Q extends Record, R>(
        String name, Target target, Class<Q> request, Class<R> response, Duration timeout, Effect effect) {
    /** What a command does to the cluster. */
    public enum Effect {
        /** It changes nothing, so it can be sent to another node after a timeout. */
        READ,
        WRITE,
        /** It changes or copies the cluster, and each request of an operator is written to the audit log. */
        AUDITED
    }

    public static <Q extends Record, R> CommandType<Q, R> reading(
            String name, Target target, Class<Q> request, Class<R> response, Duration timeout) {
        return new CommandType<>(name, target, request, response, timeout, Effect.READ);
    }

    public static <Q extends Record, R> CommandType<Q, R> writing(
            String name, Target target, Class<Q> request, Class<R> response, Duration timeout) {
        return new CommandType<>(name, target, request, response, timeout, Effect.WRITE);
    }

    public static <Q extends Record, R> CommandType<Q, R> audited(
            String name, Target target, Class<Q> request, Class<R> response, Duration timeout) {
        return new CommandType<>(name, target, request, response, timeout, Effect.AUDITED);
    }

    public byte[] encodeResponse(R value) {
        return value instanceof String text ? text.getBytes(UTF_8) : JsonCodec.bytes(value);
    }

    /** Parses a response, or throws {@link IllegalArgumentException}. */
    public R decodeResponse(byte[] bytes) {
        return response == String.class ? response.cast(new String(bytes, UTF_8)) : JsonCodec.parse(bytes, response);
    }
}
