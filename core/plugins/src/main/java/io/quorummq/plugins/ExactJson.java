/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.plugins;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.quorummq.plugin.MessageRejectedException;
import java.io.IOException;
import java.nio.ByteBuffer;

/** Reads JSON without rounding its numbers. */
final class ExactJson {
    /** A token takes up to about 64 bytes in a tree, so this many fill a quarter of the heap. */
    static final int TOKENS_MAX =
            (int) Math.min(Integer.MAX_VALUE, Runtime.getRuntime().maxMemory() / 256);

    static final ObjectMapper LENIENT = builder().build();

    /** A body with a repeated member could mean one thing here and another to its consumer. */
    static final ObjectMapper STRICT = builder()
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .build();

    private ExactJson() {}

    private static JsonMapper.Builder builder() {
        var limits = StreamReadConstraints.builder().maxTokenCount(TOKENS_MAX).build();
        return JsonMapper.builder(
                        JsonFactory.builder().streamReadConstraints(limits).build())
                .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
                .disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES);
    }

    static JsonNode parseBody(byte[] body) throws MessageRejectedException {
        try {
            // Given bytes, the parser would also accept UTF-16.
            var json = STRICT.readTree(
                    UTF_8.newDecoder().decode(ByteBuffer.wrap(body)).toString());
            if (json.isMissingNode()) {
                throw new MessageRejectedException("the body is not JSON: it is empty");
            }
            return json;
        } catch (StreamConstraintsException e) {
            throw new CostExceededException(e.getOriginalMessage());
        } catch (IOException e) {
            throw new MessageRejectedException("the body is not JSON: "
                    + (e instanceof JsonProcessingException syntax
                            ? syntax.getOriginalMessage()
                            : "it is not UTF-8 text"));
        }
    }
}
