/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.jms;

import jakarta.jms.JMSException;
import jakarta.jms.Message;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Provides the tags of a CMQ message ({@code msgTag.n}) to JMS applications. The tags are carried as a comma-separated
 * list in the string property {@value #PROPERTY}.
 */
public record CmqTags(List<String> tags) {
    /** The message property that holds the tags. */
    public static final String PROPERTY = "CMQ_TAGS";

    public static final int TAGS_MAX = 5;
    public static final int TAG_CHARACTERS_MAX = 64;

    private static final String SEPARATOR = ",";

    /** Throws {@link IllegalArgumentException} if the tags violate CMQ's rules. */
    public CmqTags {
        tags = List.copyOf(tags);
        if (tags.size() > TAGS_MAX) {
            throw new IllegalArgumentException(
                    "Too many tags: found " + tags.size() + ", but the maximum is " + TAGS_MAX);
        }
        for (var tag : tags) {
            if (tag.isEmpty() || tag.codePointCount(0, tag.length()) > TAG_CHARACTERS_MAX || tag.contains(SEPARATOR)) {
                throw new IllegalArgumentException("Invalid tag \"" + tag + "\": a tag must have 1 to "
                        + TAG_CHARACTERS_MAX + " characters and no comma");
            }
        }
    }

    public static CmqTags of(String... tags) {
        return new CmqTags(List.of(tags));
    }

    /**
     * Returns a message selector that matches messages with any of the given tags, for use by a topic consumer:
     * {@code context.createDurableConsumer(topic, "fruit", CmqTags.selector("apple"), false)}. A plain {@code LIKE
     * '%apple%'} would also match "pineapple".
     */
    public static String selector(String... anyOf) {
        if (anyOf.length == 0) {
            throw new IllegalArgumentException(
                    "A selector needs at least one tag; to receive every message, omit the selector");
        }
        return of(anyOf).tags.stream().map(CmqTags::selecting).collect(Collectors.joining(" OR "));
    }

    private static String selecting(String tag) {
        var text = tag.replace("'", "''");
        var pattern = text.replaceAll("[%_!]", "!$0");
        return PROPERTY + " = '" + text + "'"
                + Stream.of(pattern + ",%", "%," + pattern, "%," + pattern + ",%")
                        .map(like -> " OR " + PROPERTY + " LIKE '" + like + "' ESCAPE '!'")
                        .collect(Collectors.joining());
    }

    /** Returns the tags of a received message. The result is empty if the message has no tags property. */
    public static CmqTags from(Message message) throws JMSException {
        var joined = message.getStringProperty(PROPERTY);
        return joined == null || joined.isEmpty() ? of() : of(joined.split(SEPARATOR, -1));
    }

    /** Replaces the tags of a message before it is sent. */
    public void applyTo(Message message) throws JMSException {
        message.setStringProperty(PROPERTY, String.join(SEPARATOR, tags));
    }
}
