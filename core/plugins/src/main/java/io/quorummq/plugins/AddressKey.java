/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.plugins;

import io.quorummq.plugin.AddressSyntax;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The key of a rule: an address, a prefix followed by {@code #}, or a match with the wildcards of address settings. */
final class AddressKey {
    private static final String ANY_TEXT = "[\\s\\S]*";
    private static final String UNUSED_WORD = "\0";

    private final String text;
    private final AddressSyntax syntax;
    private final String delimiter;
    private final String anyWords;
    private final boolean isPrefix;
    private final String stem;
    private final @Nullable SchemaPattern pattern;

    AddressKey(String text, AddressSyntax syntax) {
        this.text = text;
        this.syntax = syntax;
        delimiter = String.valueOf(syntax.delimiter());
        anyWords = String.valueOf(syntax.anyWords());
        isPrefix = text.endsWith("#");
        stem = isPrefix ? text.substring(0, text.length() - 1) : text;
        pattern = stem.contains(anyWords) || stem.indexOf(syntax.singleWord()) >= 0 ? new SchemaPattern(regex()) : null;
    }

    /** Returns an expression for an address that has a delimiter before its first word too. */
    private String regex() {
        var separator = literal(syntax.delimiter());
        var endsInWord = isPrefix && !text.endsWith(delimiter + anyWords);
        var regex = new StringBuilder("^");
        for (var word : wordsOf(endsInWord ? stem : text)) {
            if (word.equals(anyWords)) {
                regex.append("(").append(separator).append(ANY_TEXT).append(")?");
            } else {
                regex.append(separator);
                word.codePoints()
                        .forEach(character -> regex.append(
                                character == syntax.singleWord() ? "[^" + separator + "]+" : literal(character)));
            }
        }
        return regex + (endsInWord ? "" : "$");
    }

    private static String literal(int character) {
        return "\\x{" + Integer.toHexString(character) + "}";
    }

    private List<String> wordsOf(String name) {
        return List.of(name.split(Pattern.quote(delimiter), -1));
    }

    boolean matches(String address) {
        if (pattern != null) {
            return pattern.matches(delimiter + address);
        }
        return isPrefix ? address.startsWith(stem) : address.equals(stem);
    }

    /** Tells whether this key matches all that another one does, judging by addresses with words that no key has. */
    boolean covers(AddressKey other) {
        var example =
                other.stem.replace(String.valueOf(syntax.singleWord()), UNUSED_WORD) + (other.isPrefix ? anyWords : "");
        var shortest = other.pattern == null
                ? other.stem
                : wordsOf(example).stream()
                        .filter(word -> !word.equals(anyWords))
                        .collect(Collectors.joining(delimiter));
        var manyWords = (UNUSED_WORD + delimiter).repeat(text.length()) + UNUSED_WORD;
        return Stream.of(shortest, example.replace(anyWords, UNUSED_WORD), example.replace(anyWords, manyWords))
                .allMatch(this::matches);
    }

    /** Describes why the key matches less than it seems to, given all keys in their order. */
    Optional<String> defect(List<AddressKey> all) {
        var spelling = misspelling();
        if (!spelling.isEmpty()) {
            return Optional.of("probably matches no address: " + spelling);
        }
        for (var earlier : all.subList(0, all.indexOf(this))) {
            if (earlier.covers(this)) {
                return Optional.of("never applies, because the earlier key " + earlier + " matches first");
            }
        }
        if (isPrefix && pattern == null && stem.endsWith(delimiter)) {
            var parent = stem.substring(0, stem.length() - 1);
            if (all.stream().noneMatch(key -> key.matches(parent))) {
                return Optional.of("does not match the address '" + parent
                        + "', unlike an address setting; add that key, or write '" + stem + syntax.singleWord()
                        + delimiter + anyWords + "' to exclude it");
            }
        }
        return Optional.empty();
    }

    private String misspelling() {
        if (text.isEmpty() || text.matches("(?s)[\\s\\p{Z}\\p{Cf}].*|.*[\\s\\p{Z}\\p{Cf}]")) {
            return "it is empty, or begins or ends with a space";
        }
        if (text.contains(",") || text.contains(";") || text.contains("|")) {
            return "a key is not a list, so write one property for each address";
        }
        if (text.startsWith("quorummq.")) {
            return "names that start with 'quorummq.' are reserved, and no setting has this name";
        }
        for (var word : wordsOf(stem)) {
            if (word.contains("::") || word.contains("/")) {
                return "name the address without a queue or a protocol's prefix, and with '" + delimiter
                        + "' between its words";
            }
            if (!word.equals(anyWords)
                    && (word.contains(anyWords)
                            || word.replace(syntax.singleWord(), 'a').matches("[+>]|.*[*#?].*"))) {
                return "the wildcards are '" + syntax.singleWord() + "' and, as a whole word, '" + anyWords + "'";
            }
        }
        return "";
    }

    @Override
    public String toString() {
        return "'" + text + "'";
    }
}
