/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.http.HttpRequest;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests API 3.0 requests that no published SDK sends. {@code PublishedSdksIT} covers the rest. */
final class V3ErrorResponsesTest {
    @AutoClose
    private final CmqFixture fixture = new CmqFixture();

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "DescribeCmqQueues | 2020-02-17 | 300 | {} | TotalCount",
                "DescribeCmqQueues | 2020-02-17 | 301 | {} | AuthFailure.SignatureExpire",
                "DescribeCmqQueues | 2017-03-12 | 0 | {} | NoSuchVersion",
                "ListQueue | 2020-02-17 | 0 | {} | InvalidAction",
                "DescribeCmqQueues | 2020-02-17 | 0 | [1] | InvalidParameter",
                "DescribeCmqQueues | 2020-02-17 | 0 | {\"A\":[ | InvalidParameter",
                "DescribeCmqQueues | 2020-02-17 | 0 | {\"\":1} | InvalidParameter",
                "DescribeCmqQueues | 2020-02-17 | 0 | {\"Limit\":1.5} | InvalidParameter",
                "DescribeCmqQueues | 2020-02-17 | 0 | {\"Limit\":51} | InvalidParameterValue"
            })
    void respondsWithExpectedResultOrErrorCode(String action, String version, int age, String body, String word)
            throws Exception {
        var request = fixture.caller().signedV3(action, version, age, body);

        assertThat(post(request, body)).contains('"' + word + '"');
        assertThat(post(request, body + " ")).contains("AuthFailure");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            DescribeCmqQueues   | 2020-02-17 | {}                           | plain
            DescribeCmqQueues   | 2020-02-17 | {"QueueName":"a."}           |
            DescribeCmqQueues   | 2020-02-17 | {"AllNames":true}            | a.b a.B plain
            DescribeCmqQueues   | 2020-02-17 | {"QueueNameList":["a.B"]}    | a.B
            DescribeQueueDetail | 2019-03-04 | {"QueueName":"a.b"}          | a.b
            DescribeQueueDetail | 2019-03-04 | {"QueueName":"PLAIN"}        | plain
            DescribeCmqTopics   | 2020-02-17 | {}                           | plain
            DescribeCmqTopics   | 2020-02-17 | {"AllNames":1,"TopicName":"a."} | a.b
            """)
    void listsIncludeExtendedNamesOnlyOnRequest(String action, String version, String body, String names)
            throws Exception {
        List.of("plain", "a.b", "a.B").forEach(name -> fixture.caller().call("CreateQueue", "queueName", name));
        List.of("plain", "a.b").forEach(name -> fixture.caller().call("CreateTopic", "topicName", name));

        var response = post(fixture.caller().signedV3(action, version, 0, body), body);

        assertThat(response).contains("TotalCount");
        assertThat(Pattern.compile("\"(?:Queue|Topic)Name\":\"([^\"]*)")
                        .matcher(response)
                        .results()
                        .map(found -> found.group(1)))
                .containsExactly(names == null ? new String[0] : names.split(" "));
    }

    private String post(HttpRequest.Builder request, String body) {
        return fixture.caller()
                .send(request.POST(HttpRequest.BodyPublishers.ofString(body)).build())
                .body();
    }
}
