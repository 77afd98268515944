/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.sqs;

import io.quorummq.core.CmqError;
import io.quorummq.core.message.NameRules;
import io.quorummq.rest.action.RequestParams;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Converts between queue names, URLs and ARNs. Only the name in a URL or an ARN counts, because the credential selects the tenant.
 *
 * @param origin the scheme and host by which the client has reached the node
 * @param region the one in the client's signature
 */
record SqsNames(String origin, String region) {
    private static final String ACCOUNT = "000000000000";
    private static final String ORIGIN = "SqsOrigin";
    private static final String REGION = "SqsRegion";
    private static final Pattern ARN = Pattern.compile("arn:[^:]+:sqs:[^:]*:[^:]*:(.+)");

    static SqsNames of(RequestParams params) {
        return new SqsNames(params.all().getOrDefault(ORIGIN, ""), params.all().getOrDefault(REGION, ""));
    }

    void addTo(Map<String, String> parameters) {
        parameters.put(ORIGIN, origin);
        parameters.put(REGION, region);
    }

    String url(String queue) {
        return origin + "/" + ACCOUNT + "/"
                + URLEncoder.encode(queue, StandardCharsets.UTF_8).replace("+", "%20");
    }

    String arn(String queue) {
        return "arn:aws:sqs:" + region + ":" + ACCOUNT + ":" + queue;
    }

    static String nameInUrl(String url) {
        try {
            return existing(URLDecoder.decode(
                    url.substring(url.lastIndexOf('/') + 1).replace("+", "%2B"), StandardCharsets.UTF_8));
        } catch (IllegalArgumentException badEscape) {
            throw SqsError.INVALID_PARAMETER_VALUE.because("QueueUrl", url, "a URL that GetQueueUrl returns");
        }
    }

    /** Rejects a name that no queue can have. */
    static String existing(String name) {
        NameRules.requireValid(name, CmqError.QUEUE_NOT_FOUND, "queueName");
        return name;
    }

    static String nameInArn(String parameter, String arn) {
        var parts = ARN.matcher(arn);
        if (!parts.matches() || !NameRules.isValid(parts.group(1))) {
            throw SqsError.INVALID_PARAMETER_VALUE.because(parameter, arn, "the attribute QueueArn of a queue");
        }
        return parts.group(1);
    }
}
