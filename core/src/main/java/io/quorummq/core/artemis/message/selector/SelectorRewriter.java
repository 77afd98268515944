/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.selector;

import io.quorummq.core.artemis.message.convert.DeliveryModes;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.jspecify.annotations.Nullable;

/**
 * Rewrites JMS selectors for Artemis' parser. JMS allows any Java identifier as a property name, but Artemis accepts
 * non-ASCII names only in double quotes. Comparisons of the delivery mode are made to test the mode that the producer
 * chose.
 */
public final class SelectorRewriter {
    private static final Pattern ASCII = Pattern.compile("\\p{ASCII}*");
    /**
     * Matches identifiers, as well as string literals and quoted names so that they are skipped. A literal with a
     * doubled quote matches as two.
     */
    private static final Pattern TOKEN =
            Pattern.compile("'[^']*+'|\"[^\"]*+\"|\\p{javaJavaIdentifierStart}\\p{javaJavaIdentifierPart}*");

    private static final Pattern QUOTED_NAME =
            Pattern.compile("'[^']*+'|\"(\\p{javaJavaIdentifierStart}\\p{javaJavaIdentifierPart}*)\"");
    /**
     * A prefix that has no effect in Artemis. It distinguishes a queue filter that was quoted here from one that the
     * client sent with quotes.
     */
    private static final String MARK = "no_hyphenated_props:";

    /**
     * Matches comparisons of the delivery mode, by its JMS or Artemis name. Other string literals are matched only to
     * be skipped.
     */
    private static final Pattern MODE = Pattern.compile(
            "\\b(?:JMSDeliveryMode|AMQDurable)\\s*(=|<>)\\s*'(NON_)?(?:PERSISTENT|DURABLE)'" + "|'[^']*+'");

    /** Matches a property that is compared with the name of a delivery mode, and other quoted text to skip it. */
    private static final Pattern MODE_AS_VALUE = Pattern.compile(
            "((?:\\w|\"(?!JMSDeliveryMode\"|AMQDurable\")[^\"]*+\")\\s*+(?:=|<>)\\s*+'(?:NON_)?PERSIS)TENT'"
                    + "|'[^']*+'|\"[^\"]*+\"");

    private SelectorRewriter() {}

    /**
     * Rewrites a consumer's selector so that Artemis accepts its names and so that it tests the delivery mode that the
     * producer chose.
     */
    public static String ofConsumer(String selector) {
        return MODE.matcher(quoted(selector))
                .replaceAll(token -> Matcher.quoteReplacement(token.group(1) == null ? token.group() : mode(token)));
    }

    /** Also splits the literal in {@code kind = 'PERSISTENT'}, which Artemis would replace with {@code 'DURABLE'}. */
    public static String ofAmqpConsumer(String selector) {
        return MODE_AS_VALUE
                .matcher(ofConsumer(selector))
                .replaceAll(token -> token.group(1) == null ? "$0" : "$1' + 'TENT'");
    }

    /**
     * Rewrites a delivery mode comparison. The engine stores a non-persistent message as durable and marks it with a
     * property.
     */
    private static String mode(MatchResult token) {
        var isNonPersistent = token.group(1).equals("=") == (token.group(2) != null);
        return isNonPersistent
                ? "(" + DeliveryModes.NON_PERSISTENT + " IS NOT NULL OR AMQDurable = 'NON_DURABLE')"
                : "(" + DeliveryModes.NON_PERSISTENT + " IS NULL AND AMQDurable = 'DURABLE')";
    }

    /** Returns the selector with its non-ASCII names quoted. */
    public static String quoted(String selector) {
        if (ASCII.matcher(selector).matches()) {
            return selector;
        }
        return TOKEN.matcher(selector)
                .replaceAll(token ->
                        Matcher.quoteReplacement(isNonAsciiName(token) ? '"' + token.group() + '"' : token.group()));
    }

    private static boolean isNonAsciiName(MatchResult token) {
        return Character.isJavaIdentifierStart(token.group().codePointAt(0))
                && !ASCII.matcher(token.group()).matches();
    }

    /** Converts a queue filter to its stored form. {@link #asSent} reverses the conversion. */
    public static @Nullable SimpleString stored(@Nullable SimpleString filter) {
        if (filter == null) {
            return null;
        }
        var quoted = quoted(filter.toString());
        return quoted.contentEquals(filter) ? filter : SimpleString.of(MARK + quoted);
    }

    /**
     * Returns the filter as the client sent it. A Core client re-creates a durable subscription whose filter differs
     * from the one it expects.
     */
    public static @Nullable SimpleString asSent(@Nullable SimpleString stored) {
        if (stored == null || !stored.toString().startsWith(MARK)) {
            return stored;
        }
        var sent = QUOTED_NAME
                .matcher(stored.toString().substring(MARK.length()))
                .replaceAll(token -> Matcher.quoteReplacement(
                        token.group(1) == null || ASCII.matcher(token.group(1)).matches()
                                ? token.group()
                                : token.group(1)));
        return SimpleString.of(sent);
    }
}
