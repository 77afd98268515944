/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.security;

import java.util.List;
import java.util.regex.Pattern;
import org.apache.activemq.artemis.core.config.WildcardConfiguration;

/**
 * An address that may contain wildcards, such as {@code orders.*.#}, as used by consumers and by
 * {@code <security-setting match>}.
 */
final class AddressPattern {
    private final List<String> words;
    private final WildcardConfiguration wildcards;

    AddressPattern(String text, WildcardConfiguration wildcards) {
        this.words = List.of(
                Pattern.compile(wildcards.getDelimiterString(), Pattern.LITERAL).split(text, -1));
        this.wildcards = wildcards;
    }

    /** Returns whether this pattern can match more than one address. */
    boolean isWildcard() {
        return wildcards.isRoutingEnabled() && words.stream().anyMatch(word -> isAnyWords(word) || isOneWord(word));
    }

    /** Returns whether some address can match both this pattern and the other one. */
    boolean overlaps(AddressPattern other) {
        var those = other.words;
        // Element [i][j] is true if this pattern from word i on overlaps the other pattern from word j on.
        var meets = new boolean[words.size() + 1][those.size() + 1];
        for (var i = words.size(); i >= 0; i--) {
            for (var j = those.size(); j >= 0; j--) {
                var here = i < words.size();
                var there = j < those.size();
                if (here && isAnyWords(words.get(i))) {
                    meets[i][j] = meets[i + 1][j] || (there && meets[i][j + 1]);
                } else if (there && isAnyWords(those.get(j))) {
                    meets[i][j] = meets[i][j + 1] || (here && meets[i + 1][j]);
                } else if (here && there) {
                    var mine = words.get(i);
                    var theirs = those.get(j);
                    meets[i][j] = (isOneWord(mine) || isOneWord(theirs) || mine.equals(theirs)) && meets[i + 1][j + 1];
                } else {
                    meets[i][j] = !here && !there;
                }
            }
        }
        return meets[0][0];
    }

    /** Returns whether every address that matches the other pattern also matches this one. */
    boolean covers(AddressPattern other) {
        var those = other.words;
        var covers = new boolean[words.size() + 1][those.size() + 1];
        for (var i = words.size(); i >= 0; i--) {
            for (var j = those.size(); j >= 0; j--) {
                var here = i < words.size();
                var there = j < those.size();
                if (here && isAnyWords(words.get(i))) {
                    covers[i][j] = covers[i + 1][j] || (there && covers[i][j + 1]);
                } else if (here && there && !isAnyWords(those.get(j))) {
                    var mine = words.get(i);
                    covers[i][j] = (mine.equals(wildcards.getSingleWordString()) || mine.equals(those.get(j)))
                            && covers[i + 1][j + 1];
                } else {
                    covers[i][j] = !here && !there;
                }
            }
        }
        return covers[0][0];
    }

    private boolean isAnyWords(String word) {
        return word.equals(wildcards.getAnyWordsString());
    }

    /**
     * Returns whether the word is a single-word wildcard. To be safe, a partial wildcard such as {@code ord*}, which
     * Artemis allows in settings, is treated as matching any word.
     */
    private boolean isOneWord(String word) {
        return word.contains(wildcards.getSingleWordString());
    }
}
