/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.protocol;

import io.quorummq.core.queue.WaitingMessage;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The first messages of one outbox, in the order in which they will be forwarded. */
public record OutboxContents(List<WaitingMessage> messages) {
    /**
     * Parses a serialized response.
     *
     * @throws IllegalArgumentException if the bytes are not a valid response
     */
    public static OutboxContents parse(byte[] bytes) {
        return new OutboxContents(Json.of(Json.parse(bytes)).objects("messages").stream()
                .map(json -> new WaitingMessage(
                        json.number("id"),
                        json.number("bytes"),
                        Duration.ofMillis(json.number("ageMillis")),
                        json.text("user")))
                .toList());
    }

    public byte[] bytes() {
        return Json.bytes(Map.of(
                "messages", messages.stream().map(OutboxContents::members).toList()));
    }

    private static Map<String, Object> members(WaitingMessage message) {
        var members = new LinkedHashMap<String, Object>();
        members.put("id", message.id());
        members.put("bytes", message.bytes());
        members.put("ageMillis", message.age().toMillis());
        members.put("user", message.user());
        return members;
    }
}
