/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.plugins;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.core.util.JsonParserDelegate;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.quorummq.plugin.MessageRejectedException;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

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
        return JsonMapper.builder()
                .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
                .disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES);
    }

    static JsonNode parseBody(byte[] body) throws MessageRejectedException {
        // Given bytes, the parser would also accept UTF-16.
        try (var parser = new BodyParser(STRICT.createParser(
                UTF_8.newDecoder().decode(ByteBuffer.wrap(body)).toString()))) {
            JsonNode json = STRICT.readTree(parser);
            if (json == null) {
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

    /** Limits the size of the tree, and reads any exponent. */
    private static final class BodyParser extends JsonParserDelegate {
        private static final int TOKEN_BYTES = 64;
        private static final int SHORT_SCALAR_BYTES = 20;
        private static final BigInteger EXPONENT_MAX = BigInteger.valueOf(2_000_000_000);

        private long treeBytes;

        BodyParser(JsonParser parser) {
            super(parser);
        }

        @Override
        public @Nullable JsonToken nextToken() throws IOException {
            var token = super.nextToken();
            // These have small nodes, and too few different values to fill the set of uniqueItems.
            var isShort = token == null
                    || token.isBoolean()
                    || token == JsonToken.VALUE_NULL
                    || (token == JsonToken.VALUE_NUMBER_INT && getTextLength() <= 4);
            treeBytes += isShort ? SHORT_SCALAR_BYTES : TOKEN_BYTES;
            if (treeBytes / TOKEN_BYTES > TOKENS_MAX) {
                throw new CostExceededException(
                        "its values need more than " + (treeBytes >> 20) + " MiB; allowed: a quarter of the heap");
            }
            return token;
        }

        @Override
        public BigDecimal getDecimalValue() throws IOException {
            var text = getText();
            var mark = Math.max(text.indexOf('e'), text.indexOf('E'));
            if (mark < 0) {
                return super.getDecimalValue();
            }
            var exponent =
                    new BigInteger(text.substring(mark + 1)).min(EXPONENT_MAX).max(EXPONENT_MAX.negate());
            return new BigDecimal(text.substring(0, mark)).scaleByPowerOfTen(exponent.intValue());
        }
    }
}
