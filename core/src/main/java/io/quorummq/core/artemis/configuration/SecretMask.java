/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.configuration;

import java.util.LinkedHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Hides the passwords in configuration elements that are about to be displayed. */
final class SecretMask {
    static final String MASK = "********";

    private static final Pattern SECRET_NAME =
            Pattern.compile("(?i)password|passphrase|secret|token|credential|authorization|api.?key");
    private static final Pattern URL_PASSWORD = Pattern.compile("(?i)(password=)([^;&\\s]+)");
    private static final Pattern USER_PASSWORD = Pattern.compile("(://[^/:@\\s]*:)([^/\\s]+)(?=@)");
    /** A placeholder without a default value reveals nothing. */
    private static final Pattern PLACEHOLDER = Pattern.compile("\\$\\{[^:}]*\\}");

    private SecretMask() {}

    /** Returns a copy with the same structure, in which secret values are replaced by {@link #MASK}. */
    static XmlElement applyTo(XmlElement element) {
        var attributes = new LinkedHashMap<>(element.attributes());
        attributes.computeIfPresent("value", (key, value) -> hideIn(element.attribute("key"), value));
        var text = hideIn(element.name(), element.text());
        return new XmlElement(
                element.namespace(),
                element.name(),
                attributes,
                text,
                element.children().stream().map(SecretMask::applyTo).toList(),
                element.location());
    }

    private static String hideIn(String name, String value) {
        return SECRET_NAME.matcher(name).find() ? hide(value) : hideAll(USER_PASSWORD, hideAll(URL_PASSWORD, value));
    }

    private static String hideAll(Pattern secret, String text) {
        return secret.matcher(text)
                .replaceAll(found -> Matcher.quoteReplacement(found.group(1) + hide(found.group(2))));
    }

    private static String hide(String value) {
        return value.isEmpty() || PLACEHOLDER.matcher(value).matches() ? value : MASK;
    }
}
