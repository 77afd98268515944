/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.configuration;

import java.util.LinkedHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Hides the passwords in configuration elements that are about to be displayed. */
final class SecretMask {
    static final String MASK = "********";

    private static final Pattern SECRET_NAME = Pattern.compile("(?i)password|secret|token|credential|api.?key");
    private static final Pattern URL_PASSWORD = Pattern.compile("(?i)(password=)([^;&\\s]+)");
    /** A placeholder without a default value reveals nothing. */
    private static final Pattern PLACEHOLDER = Pattern.compile("\\$\\{[^:}]*\\}");

    private SecretMask() {}

    /** Returns a copy with the same structure, in which secret values are replaced by {@link #MASK}. */
    static XmlElement applyTo(XmlElement element) {
        var attributes = new LinkedHashMap<>(element.attributes());
        if (isSecret(element.attribute("key"))) {
            attributes.computeIfPresent("value", (key, value) -> hide(value));
        }
        var text = isSecret(element.name())
                ? hide(element.text())
                : URL_PASSWORD
                        .matcher(element.text())
                        .replaceAll(found -> Matcher.quoteReplacement(found.group(1) + hide(found.group(2))));
        return new XmlElement(
                element.namespace(),
                element.name(),
                attributes,
                text,
                element.children().stream().map(SecretMask::applyTo).toList(),
                element.location());
    }

    private static boolean isSecret(String name) {
        return SECRET_NAME.matcher(name).find();
    }

    private static String hide(String value) {
        return value.isEmpty() || PLACEHOLDER.matcher(value).matches() ? value : MASK;
    }
}
