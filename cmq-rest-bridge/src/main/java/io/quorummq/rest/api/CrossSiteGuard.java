/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.api;

import java.util.regex.Pattern;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.http.HttpHeader;

/**
 * Rejects requests that a page on another site makes a browser send. A browser adds cached Basic credentials to such
 * requests, but also headers that the page cannot forge. Other clients send none of these headers.
 */
final class CrossSiteGuard {
    private static final Pattern AUTHORITY = Pattern.compile("https?://([^/?#]+)");

    private CrossSiteGuard() {}

    static void check(HttpFields headers) {
        var site = headers.get("Sec-Fetch-Site");
        if (site != null && !site.equals("same-origin") && !site.equals("none")) {
            throw rejected("Sec-Fetch-Site", site);
        }
        // Old browsers send only Referer with a form. The scheme is not compared, because a proxy may terminate TLS.
        var header = headers.contains(HttpHeader.ORIGIN) ? HttpHeader.ORIGIN : HttpHeader.REFERER;
        var page = headers.get(header);
        if (page != null) {
            var authority = AUTHORITY.matcher(page);
            if (!authority.lookingAt() || !authority.group(1).equalsIgnoreCase(headers.get(HttpHeader.HOST))) {
                throw rejected(header.asString(), page);
            }
        }
    }

    private static Problem rejected(String header, String value) {
        return ProblemType.CROSS_SITE_REQUEST.because(
                "Pages on other sites cannot call this API (" + header + ": " + Problem.shown(value) + ")");
    }
}
