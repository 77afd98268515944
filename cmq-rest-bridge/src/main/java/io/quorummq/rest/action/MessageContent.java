/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action;

import io.quorummq.core.CmqError;
import io.quorummq.core.Limits;
import io.quorummq.core.message.MessageMetadata;
import io.quorummq.core.message.NewMessage;
import io.quorummq.core.tenant.TenantName;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * The body and metadata of a message in a request that sends or publishes.
 *
 * @param isBase64 whether the body is the Base64 encoding of a binary body
 */
public record MessageContent(String body, boolean isBase64, MessageMetadata metadata) {
    private static final String BODY = "msgBody";

    /** Reads the message of a request that has only one. */
    public static MessageContent single(RequestParams params, TenantName tenant) {
        var body = params.messageBody();
        return MetadataParams.arePresent(params, suffix -> false)
                ? new MetadataParams(params, "", tenant).read(body)
                : new MessageContent(body, false, MessageMetadata.NONE);
    }

    /** Reads the messages of a batch, in the order of their indexes. */
    public static List<MessageContent> batch(RequestParams params, Limits limits, TenantName tenant) {
        var bodies = params.array(BODY, limits.batchMessages());
        var hasMetadata =
                MetadataParams.arePresent(params, suffix -> params.all().containsKey(BODY + suffix));
        var index = params.all().containsKey(BODY + ".0") ? 0 : 1;
        var messages = new ArrayList<MessageContent>(bodies.size());
        var metadataBytes = 0L;
        for (var body : bodies) {
            if (body.isEmpty()) {
                throw CmqError.EMPTY_BODY.exception();
            }
            messages.add(
                    hasMetadata
                            ? new MetadataParams(params, "." + index++, tenant).read(body)
                            : new MessageContent(body, false, MessageMetadata.NONE));
            // Every message gets its own copy of the parameters without a suffix, so the request's size is no limit.
            metadataBytes += messages.getLast().metadata().size();
            limits.checkBatchBytes(bodies.size(), metadataBytes);
        }
        return messages;
    }

    /** Returns the message to store. Fails with 4000/10110 if it would expire before its delay ends. */
    public NewMessage withDelay(Duration delay) {
        var life = metadata.timeToLive();
        if (life.isPresent() && life.get().compareTo(delay) <= 0) {
            throw CmqError.PARAMETERS_ERROR.because(
                    "ttlSeconds",
                    life.get().toSeconds(),
                    "more than delaySeconds, which is " + delay.toSeconds() + ", because both count from the send");
        }
        return new NewMessage(body, isBase64, delay, metadata);
    }
}
