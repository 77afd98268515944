/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.plugins;

import com.networknt.schema.SchemaException;
import com.networknt.schema.regex.RegularExpressions;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import java.util.stream.Collectors;

/** Compiles the regular expression of a schema. One that Java does not accept is read as ECMA-262. */
final class PatternSyntax {
    private static final String ESCAPE = "\\\\[pPu]\\{[\\w=]++}|\\\\0(?!\\d)|\\\\.";
    private static final Pattern IN_CLASS = Pattern.compile(ESCAPE + "|[\\[&]");
    private static final Pattern GROUP_NAME = Pattern.compile("(?:\\(\\?|\\\\k)<[\\p{L}\\d_$]++>");
    private static final Pattern TOKEN =
            Pattern.compile(GROUP_NAME + "|" + ESCAPE + "|\\[(?:[^]\\\\]|\\\\.)*+]?|\\{(?!\\d++,?\\d*+})");

    private PatternSyntax() {}

    static Pattern compile(String regex) {
        try {
            return compileJava(regex);
        } catch (PatternSyntaxException original) {
            try {
                return compileJava(replace(TOKEN, regex, PatternSyntax::translate));
            } catch (PatternSyntaxException translated) {
                throw new SchemaException("the pattern " + regex + " is invalid: " + original.getDescription());
            }
        }
    }

    static boolean isValidInJava(String regex) {
        try {
            return Pattern.compile(regex) != null;
        } catch (PatternSyntaxException e) {
            return false;
        }
    }

    private static Pattern compileJava(String regex) {
        return Pattern.compile(
                RegularExpressions.replaceLongformCharacterProperties(RegularExpressions.replaceDollarAnchors(regex)));
    }

    private static String replace(Pattern tokens, String text, UnaryOperator<String> translation) {
        return tokens.matcher(text).replaceAll(token -> Matcher.quoteReplacement(translation.apply(token.group())));
    }

    private static String translate(String token) {
        if (GROUP_NAME.matcher(token).matches()) {
            // Java allows only ASCII letters and digits in a name.
            var name = token.substring(3, token.length() - 1);
            return name.chars()
                    .mapToObj(character -> "c" + character)
                    .collect(Collectors.joining("", token.substring(0, 3), ">"));
        }
        return switch (token) {
            case "[]" -> "[^\\s\\S]";
            case "[^]" -> "[\\s\\S]";
            case "\\b" -> token;
            default ->
                token.startsWith("[")
                        ? "[" + replace(IN_CLASS, token.substring(1), PatternSyntax::translateCharacter)
                        : translateCharacter(token);
        };
    }

    private static String translateCharacter(String token) {
        if (token.regionMatches(true, 0, "\\p{", 0, 3)) {
            var name = token.substring(3).replaceFirst("^(General_Category|gc)=", "");
            var shortened = RegularExpressions.replaceLongformCharacterProperties("\\p{" + name);
            return token.substring(0, 3) + (isValidInJava(shortened) ? shortened.substring(3) : "Is" + name);
        }
        return switch (token) {
            case "[", "&", "{" -> "\\" + token;
            case "\\b" -> "\\x08";
            case "\\0" -> "\\x00";
            default -> token.replace("u{", "x{");
        };
    }
}
