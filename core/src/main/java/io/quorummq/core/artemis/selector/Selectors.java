/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.selector;

import io.quorummq.core.artemis.convert.DeliveryModes;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.jspecify.annotations.Nullable;

/**
 * JMS allows every Java identifier as a name; Artemis' parser takes those of ASCII alone, and any other only between double
 * quotes.
 */
public final class Selectors {
    private static final Pattern ASCII = Pattern.compile("\\p{ASCII}*");
    /** Texts and quoted names are skipped; one with a doubled quote counts as two. */
    private static final Pattern TOKEN =
            Pattern.compile("'[^']*+'|\"[^\"]*+\"|\\p{javaJavaIdentifierStart}\\p{javaJavaIdentifierPart}*");

    private static final Pattern QUOTED_NAME =
            Pattern.compile("'[^']*+'|\"(\\p{javaJavaIdentifierStart}\\p{javaJavaIdentifierPart}*)\"");
    /** What Artemis reads as "nothing special", to tell a queue's filter that was quoted here from one that came so. */
    private static final String MARK = "no_hyphenated_props:";

    /** Comparisons with the delivery mode, by its name in JMS or in Artemis; other texts are passed over. */
    private static final Pattern MODE = Pattern.compile(
            "\\b(?:JMSDeliveryMode|AMQDurable)\\s*(=|<>)\\s*'(NON_)?(?:PERSISTENT|DURABLE)'" + "|'[^']*+'");

    private Selectors() {}

    /** The selector of a consumer: with names that Artemis takes, and the delivery mode that the sender chose. */
    public static String ofConsumer(String selector) {
        return MODE.matcher(quoted(selector))
                .replaceAll(token -> Matcher.quoteReplacement(token.group(1) == null ? token.group() : mode(token)));
    }

    /** What was sent as non-persistent is durable to the engine, and has a mark. */
    private static String mode(MatchResult token) {
        var isNonPersistent = token.group(1).equals("=") == (token.group(2) != null);
        return isNonPersistent
                ? "(" + DeliveryModes.NON_PERSISTENT + " IS NOT NULL OR AMQDurable = 'NON_DURABLE')"
                : "(" + DeliveryModes.NON_PERSISTENT + " IS NULL AND AMQDurable = 'DURABLE')";
    }

    /** The same selector with names that Artemis takes. */
    public static String quoted(String selector) {
        if (ASCII.matcher(selector).matches()) {
            return selector;
        }
        return TOKEN.matcher(selector)
                .replaceAll(token ->
                        Matcher.quoteReplacement(isForeign(token) ? '"' + token.group() + '"' : token.group()));
    }

    private static boolean isForeign(MatchResult token) {
        return Character.isJavaIdentifierStart(token.group().codePointAt(0))
                && !ASCII.matcher(token.group()).matches();
    }

    /** The filter of a queue as it is stored; {@link #asSent} undoes it. */
    public static @Nullable SimpleString stored(@Nullable SimpleString filter) {
        if (filter == null) {
            return null;
        }
        var quoted = quoted(filter.toString());
        return quoted.contentEquals(filter) ? filter : SimpleString.of(MARK + quoted);
    }

    /** What the client sent: a core client makes a durable subscription anew whose filter is not the one that it knows. */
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
