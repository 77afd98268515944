/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.api;

import io.quorummq.rest.action.RevisionMember;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpMethod;
import org.eclipse.jetty.server.Request;

/** Converts between the revisions of settings and the headers {@code ETag} and {@code If-Match} of RFC 9110. */
final class EntityTags {
    /** The paths of queues, topics, subscriptions and tenants, which have entity tags. */
    private static final Pattern TAGGED_PATH = Pattern.compile(Pattern.quote(RestApi.ROOT)
            + "/(?:(?:queues|topics|tenants)/[^/]+|topics/[^/]+/subscriptions/[^/]+(?:/filter-tags)?)/?");

    private static final Pattern SEND_PATH = Pattern.compile("/(?:messages|batch-send|batch-publish)/?$");

    private static final Pattern STRONG_TAG = Pattern.compile("\"[^\"]+\"");

    private EntityTags() {}

    /**
     * Returns the revisions of which {@code If-Match} requires one, or none if it requires at most that the resource
     * exists. Rejects a condition that cannot hold.
     */
    static List<String> required(Request request) {
        // A send overwrites nothing, and gateways pass on the If-Match of the request that they enqueue.
        if (!request.getHeaders().contains(HttpHeader.IF_MATCH) || isSend(request)) {
            return List.of();
        }
        var tags = request.getHeaders().getValuesList(HttpHeader.IF_MATCH).stream()
                .flatMap(value -> Stream.of(value.split(",", -1)))
                .map(String::strip)
                .toList();
        var isTagged = TAGGED_PATH.matcher(request.getHttpURI().getPath()).matches();
        if (tags.equals(List.of("*"))) {
            return List.of();
        }
        if (isTagged && HttpMethod.PUT.is(request.getMethod())) {
            throw failure("PUT only creates a resource, so it cannot match an existing one", tags, "*; or use PATCH");
        }
        if (!isTagged) {
            throw failure("This resource has no entity tag", tags, "*");
        }
        var revisions = tags.stream()
                .filter(STRONG_TAG.asMatchPredicate())
                .map(tag -> tag.substring(1, tag.length() - 1))
                .toList();
        if (revisions.isEmpty()) {
            throw failure("No entity tag can match", tags, "*, or values of ETag with their quotation marks");
        }
        return revisions;
    }

    private static boolean isSend(Request request) {
        return HttpMethod.POST.is(request.getMethod())
                && SEND_PATH.matcher(request.getHttpURI().getPath()).find();
    }

    private static Problem failure(String summary, List<String> tags, String allowed) {
        return ProblemType.PRECONDITION_FAILED.because(
                summary + " (If-Match: " + Problem.shown(String.join(", ", tags)) + ", allowed: " + allowed + ")");
    }

    /** Sets {@code ETag} if the members of a reply have a revision. */
    static void write(Map<String, Object> members, HttpFields.Mutable headers) {
        if (members.get(RevisionMember.NAME) instanceof String revision) {
            headers.put(HttpHeader.ETAG, '"' + revision + '"');
        }
    }
}
