/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.api;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorummq.rest.header.PercentEncoding;
import java.net.URLEncoder;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.eclipse.jetty.http.HttpURI;

/** Decodes the path and the query of a request strictly, so that every name has exactly one meaning. */
final class RequestTarget {
    private static final int PARAMETERS_MAX = 256;

    private RequestTarget() {}

    /**
     * Returns the path with each segment encoded anew. JAX-RS then finds no character with a special meaning, such as
     * the semicolon that starts a matrix parameter, and decodes each name once.
     */
    static String canonicalPath(HttpURI uri) {
        if (uri.getFragment() != null) {
            throw Problem.invalid("path", uri.getPath() + "#" + uri.getFragment(), "%23 for a number sign");
        }
        var path = new StringBuilder();
        for (var segment : uri.getPath().substring(1).split("/", -1)) {
            if (segment.isEmpty()) {
                throw notFound();
            }
            if (segment.equals(".") || segment.equals("..")) {
                throw Problem.invalid("path", uri.getPath(), "no dot segments; write a name of dots with %2E");
            }
            path.append('/').append(encode(decode("path", segment)));
        }
        return path.toString();
    }

    static Problem notFound() {
        return ProblemType.NOT_FOUND.because("There is no resource at this path; openapi.json lists all resources");
    }

    /** Returns the values of each query parameter. As in a form, a plus sign stands for a space. */
    static Map<String, List<String>> query(HttpURI uri) {
        var parameters = new LinkedHashMap<String, List<String>>();
        var pairs =
                Objects.requireNonNullElse(uri.getQuery(), "").replace('+', ' ').split("&", PARAMETERS_MAX + 1);
        if (pairs.length > PARAMETERS_MAX) {
            throw Problem.invalid("query", uri.getQuery(), "at most " + PARAMETERS_MAX + " parameters");
        }
        for (var pair : pairs) {
            if (!pair.isEmpty()) {
                var parts = pair.split("=", 2);
                parameters
                        .computeIfAbsent(decode("query", parts[0]), name -> new ArrayList<>())
                        .add(parts.length == 1 ? "" : decode("query", parts[1]));
            }
        }
        return parameters;
    }

    private static String decode(String part, String text) {
        // Jetty has decoded unescaped bytes as UTF-8, with U+FFFD for invalid ones.
        return PercentEncoding.decode(new String(text.getBytes(UTF_8), ISO_8859_1))
                .filter(decoded -> text.indexOf('\uFFFD') < 0)
                .orElseThrow(() -> Problem.invalid(part, text, "percent-encoded UTF-8, with %25 for a percent sign"));
    }

    private static String encode(String segment) {
        var encoded = URLEncoder.encode(segment, UTF_8).replace("+", "%20");
        return segment.equals(".") || segment.equals("..") ? encoded.replace(".", "%2E") : encoded;
    }
}
