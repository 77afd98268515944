/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.core.CmqError;
import io.quorummq.core.ErrorKind;
import io.quorummq.core.message.MessageMetadata;
import io.quorummq.core.message.PropertyValue;
import io.quorummq.core.tenant.TenantName;
import io.quorummq.rest.action.MetadataMembers;
import io.quorummq.rest.action.Reply;
import io.quorummq.rest.request.ApiResponse;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Pins the exact bytes of responses, because clients and nodes of other releases parse them. */
final class JsonResponseCodecTest {
    private final JsonResponseCodec answers = new JsonResponseCodec(false);

    @Test
    void successResponseHasCodeIdsAndFieldsInOrder() {
        var members = new LinkedHashMap<String, Object>();
        members.put("msgBody", "\"grüße\"\n");
        members.put("enqueueTime", 1_795_521_600L);
        members.put("msgList", List.of(Map.of("msgId", "1"), Map.of("msgId", "2")));
        members.put("tags", List.of());

        assertThat(written(answers, Reply.of(members)))
                .isEqualTo("{\"code\":0,\"message\":\"\",\"codeDesc\":\"Success\",\"requestId\":\"4711\","
                        + "\"clientRequestId\":18446744073709551615,\"msgBody\":\"\\\"grüße\\\"\\n\","
                        + "\"enqueueTime\":1795521600,\"msgList\":[{\"msgId\":\"1\"},{\"msgId\":\"2\"}],\"tags\":[]}");
    }

    @Test
    void gatewayModeMovesErrorCodeIntoMessage() {
        var refusal = Reply.error(CmqError.QUEUE_NOT_FOUND.exception());

        assertThat(written(answers, refusal)).startsWith("{\"code\":4440,\"message\":\"(10100)");
        assertThat(written(new JsonResponseCodec(true), refusal))
                .startsWith("{\"code\":4000,\"message\":\"(4440) (10100)");
    }

    @Test
    void codeIsReadFromSerializedResponse() {
        var refusal = answers.write(Reply.error(CmqError.QUEUE_NOT_FOUND.exception()), 1, 0);

        assertThat(answers.code(refusal)).isEqualTo(4440);
        assertThat(answers.code(answers.write(Reply.done(), 1, 0))).isZero();
    }

    @Test
    void unpairedSurrogateIsWrittenAsReplacementCharacter() {
        assertThat(written(answers, Reply.of("msgBody", "a\uD83Db"))).endsWith("\"msgBody\":\"a\uFFFDb\"}");
    }

    @Test
    void propertiesAreUnchangedAfterANodeHasReadTheLeadersResponse() {
        var metadata = MessageMetadata.builder();
        List.of(Long.MIN_VALUE, 3L, 0.1f, Float.MAX_VALUE, 0.1 + 0.2, -0.0, Double.MIN_VALUE, Double.NaN, "1.5")
                .forEach(value -> metadata.property("p" + value, PropertyValue.of(value)));
        var members = new LinkedHashMap<String, Object>();
        MetadataMembers.add(metadata.build(), TenantName.DEFAULT, members);
        members.put("n".repeat(500), "a name of the length that BrowseMessages shows");
        var ofLeader = written(answers, Reply.of(members));

        var forwarded = answers.read(ofLeader.getBytes(UTF_8));

        assertThat(written(answers, forwarded))
                .isEqualTo(ofLeader)
                .contains(":-9223372036854775808,", ":0.1,", ":0.30000000000000004,", ":-0.0,", ":\"NaN\",");
    }

    @ParameterizedTest
    @EnumSource(value = CmqError.class, mode = EnumSource.Mode.EXCLUDE, names = "SUCCESS")
    void detailsReachAnotherNodeButNoClient(CmqError error) {
        var codec = new JsonResponseCodec(true);
        var rejection =
                error.because("name", "ü,\"errorDetails\":{", "a, allowed: b").withKind(ErrorKind.DISK_FULL);
        var reply = new Reply(rejection.details(), Map.of("errorList", List.of("x")));
        var plain = codec.write(reply, 1, -1);

        var detailed = codec.writeWithDetails(reply, 1, -1);

        assertThat(codec.read(detailed)).isEqualTo(reply);
        for (var sent : List.of(plain, detailed)) {
            assertThat(codec.writeForClient(new ApiResponse.Forwarded(codec.code(sent), sent), 1, -1))
                    .isEqualTo(plain);
        }
    }

    @ParameterizedTest
    @EnumSource(value = CmqError.class, mode = EnumSource.Mode.EXCLUDE, names = "SUCCESS")
    void errorWithoutDetailsKeepsItsCodeAndText(CmqError error) {
        var reply = Reply.error(error.because("name", "(x)", "1 to 9"));

        var read = answers.read(answers.write(reply, 1, 0));

        assertThat(read.outcome().code()).isEqualTo(error.code());
        assertThat(read.message()).isEqualTo(reply.message());
    }

    private static String written(JsonResponseCodec answers, Reply reply) {
        return new String(answers.write(reply, 4711, -1), UTF_8);
    }
}
