/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.plugins;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;

/**
 * Searches a text in one pass by following all alternatives of a regular expression at once (Thompson's construction).
 * Characters, classes, anchors and lookarounds are tested by Java's matcher, so they mean the same in both.
 */
final class PatternAutomaton {
    private static final int STATES_MAX = 20_000;
    private static final int ACCEPT = 0;
    private static final int FORK = -1;
    private static final Pattern NEEDS_CONTEXT = Pattern.compile("(?<!\\\\)(\\\\\\\\)*+\\\\[1-9kGQ]");
    private static final Pattern GROUP = Pattern.compile("\\((\\?:|\\?<\\w+>|(?!\\?))");
    private static final Pattern ENCLOSED_ATOM = Pattern.compile("\\[|\\(\\?<?[=!]");
    private static final Pattern SIMPLE_ATOM =
            Pattern.compile("\\\\([pPx]\\{[^}]*}|x..|u(?![dD][89abAB])....|[dDsSwWbBAzZtnrfv_\\W])|[^\\\\(*+?{]");
    private static final Pattern QUANTIFIER = Pattern.compile("(?:([*+?])|\\{(\\d{1,9})(,?)(\\d{0,9})})\\??");

    private final List<Pattern> atoms = new ArrayList<>();
    private final List<State> states = new ArrayList<>(List.of(new State(FORK, ACCEPT, ACCEPT)));
    private final int start;

    /** Continues with {@code next} if its atom matches. A fork has no atom, and also continues with {@code other}. */
    private record State(int atom, int next, int other) {}

    /** A parsed part of the expression, which a counted repetition adds several times. */
    private interface Fragment {
        /** Adds states that lead to the given one, and returns the first. */
        int addBefore(int next);
    }

    private PatternAutomaton(String regex) {
        start = new Parser(regex).alternatives().addBefore(ACCEPT);
    }

    /** Returns nothing for back references, very large counts, and Java's extensions such as flags. */
    static Optional<PatternAutomaton> of(Pattern pattern) {
        try {
            return NEEDS_CONTEXT.matcher(pattern.pattern()).find()
                    ? Optional.empty()
                    : Optional.of(new PatternAutomaton(pattern.pattern()));
        } catch (UnsupportedOperationException | PatternSyntaxException e) {
            return Optional.empty();
        }
    }

    boolean find(CharSequence text) {
        var budget = CpuBudget.current();
        var matchers = atoms.stream()
                .map(atom -> atom.matcher(text).useTransparentBounds(true).useAnchoringBounds(false))
                .toList();
        var visited = new BitSet();
        var here = new ArrayDeque<Integer>();
        var ahead = new ArrayDeque<Integer>();
        for (var at = 0; ; at += Character.charCount(Character.codePointAt(text, at))) {
            here.push(start);
            while (!here.isEmpty()) {
                int index = here.pop();
                if (index == ACCEPT) {
                    return true;
                }
                if (visited.get(index)) {
                    continue;
                }
                visited.set(index);
                budget.spend(1);
                var state = states.get(index);
                if (state.atom() == FORK) {
                    here.push(state.next());
                    here.push(state.other());
                } else if (matchers.get(state.atom()).region(at, text.length()).lookingAt()) {
                    (matchers.get(state.atom()).end() == at ? here : ahead).push(state.next());
                }
            }
            if (at == text.length()) {
                return false;
            }
            here.addAll(ahead);
            ahead.clear();
            visited.clear();
        }
    }

    private int add(int atom, int next, int other) {
        if (states.size() == STATES_MAX) {
            throw new UnsupportedOperationException();
        }
        states.add(new State(atom, next, other));
        return states.size() - 1;
    }

    /** Reads an expression that Java has accepted. */
    private final class Parser {
        private final String regex;
        private final Matcher token;
        private int at;

        Parser(String regex) {
            this.regex = regex;
            this.token = GROUP.matcher(regex);
        }

        Fragment alternatives() {
            var branches = new ArrayList<>(List.of(sequence()));
            while (regex.startsWith("|", at)) {
                at++;
                branches.add(sequence());
            }
            return next -> branches.stream()
                    .mapToInt(branch -> branch.addBefore(next))
                    .reduce((one, other) -> add(FORK, one, other))
                    .orElseThrow();
        }

        private Fragment sequence() {
            var reversed = new ArrayDeque<Fragment>();
            while (at < regex.length() && regex.charAt(at) != '|' && regex.charAt(at) != ')') {
                var term = term();
                reversed.push(skip(QUANTIFIER) ? quantified(term) : term);
            }
            return next -> {
                // An empty sequence gets a state too, so that the limit on states ends its repetition.
                var first = reversed.isEmpty() ? add(FORK, next, next) : next;
                for (var part : reversed) {
                    first = part.addBefore(first);
                }
                return first;
            };
        }

        private Fragment term() {
            var begin = at;
            if (skip(GROUP)) {
                var group = alternatives();
                at++;
                return group;
            }
            if (skip(ENCLOSED_ATOM)) {
                do {
                    at = regex.indexOf(regex.charAt(begin) == '[' ? ']' : ')', at) + 1;
                } while (at > 0 && !PatternSyntax.isValidInJava(regex.substring(begin, at)));
            } else {
                skip(SIMPLE_ATOM);
            }
            if (at <= begin) {
                throw new UnsupportedOperationException();
            }
            var atom = atoms.size();
            atoms.add(Pattern.compile(regex.substring(begin, at)));
            return next -> add(atom, next, next);
        }

        private Fragment quantified(Fragment term) {
            var symbol = token.group(1);
            if (symbol != null) {
                return repeated(term, symbol.equals("+") ? 1 : 0, symbol.equals("?") ? 1 : -1);
            }
            var max = token.group(token.group(3).isEmpty() ? 2 : 4);
            return repeated(term, Integer.parseInt(token.group(2)), max.isEmpty() ? -1 : Integer.parseInt(max));
        }

        /** A negative maximum stands for any number of times. */
        private Fragment repeated(Fragment term, int min, int max) {
            return next -> {
                var first = add(FORK, next, next);
                if (max < 0) {
                    states.set(first, new State(FORK, term.addBefore(first), next));
                }
                for (var i = min; i < max; i++) {
                    first = add(FORK, term.addBefore(first), next);
                }
                for (var i = 0; i < min; i++) {
                    first = term.addBefore(first);
                }
                return first;
            };
        }

        private boolean skip(Pattern expected) {
            var isFound = token.usePattern(expected).region(at, regex.length()).lookingAt();
            if (isFound) {
                at = token.end();
            }
            return isFound;
        }
    }
}
