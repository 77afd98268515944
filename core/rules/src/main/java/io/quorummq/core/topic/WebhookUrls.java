/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.topic;

import java.util.regex.Pattern;

/** Masks the URL of a webhook, whose user, path and query often serve as its password. */
public final class WebhookUrls {
    /** No valid URL contains angle brackets, so a masked one can never be stored by mistake. */
    private static final String HIDDEN = "/<hidden>";

    private static final Pattern ORIGIN = Pattern.compile("(?i)(https?://)(?:[^/?#@]*+@)*+([^/?#]*+)");

    private WebhookUrls() {}

    /** Returns only the scheme, host and port of a URL. Any other endpoint, such as a queue name, is unchanged. */
    public static String masked(String endpoint) {
        var url = ORIGIN.matcher(endpoint);
        if (!url.lookingAt()) {
            return endpoint;
        }
        var rest = endpoint.substring(url.end());
        return url.group(1) + url.group(2) + (rest.isEmpty() || rest.equals("/") ? rest : HIDDEN);
    }

    /** Returns whether {@link #masked} has removed the path or the query of this endpoint. */
    public static boolean isMasked(String endpoint) {
        return endpoint.endsWith(HIDDEN) && masked(endpoint).equals(endpoint);
    }
}
