/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.plugins;

import com.networknt.schema.regex.RegularExpression;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A regular expression with a bounded cost. Java's matcher, which is the fastest on ordinary text, runs first. If it
 * backtracks too much or runs out of stack, a {@link PatternAutomaton} decides.
 */
final class SchemaPattern implements RegularExpression {
    private static final long READS_PER_CHARACTER_MAX = 32;

    private final Pattern pattern;
    private final @Nullable PatternAutomaton automaton;

    SchemaPattern(String regex) {
        pattern = PatternSyntax.compile(regex);
        automaton = PatternAutomaton.of(pattern).orElse(null);
    }

    @Override
    public boolean matches(String value) {
        if (automaton == null) {
            return pattern.matcher(new MeteredText(value, Long.MAX_VALUE)).find();
        }
        try {
            var reads = READS_PER_CHARACTER_MAX
                    * (value.length() + pattern.pattern().length());
            return pattern.matcher(new MeteredText(value, reads)).find();
        } catch (TooManyReadsException | StackOverflowError e) {
            return automaton.find(new MeteredText(value, Long.MAX_VALUE));
        }
    }

    private static final class TooManyReadsException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        TooManyReadsException() {
            super(null, null, false, false);
        }
    }

    /** Its text is the only place from which a running matcher can be stopped. */
    private static final class MeteredText implements CharSequence {
        private final CpuBudget budget = CpuBudget.current();
        private final String text;
        private long readsLeft;

        MeteredText(String text, long readsMax) {
            this.text = text;
            this.readsLeft = readsMax;
        }

        @Override
        public char charAt(int index) {
            if (--readsLeft < 0) {
                throw new TooManyReadsException();
            }
            budget.spend(1);
            return text.charAt(index);
        }

        @Override
        public int length() {
            return text.length();
        }

        @Override
        public CharSequence subSequence(int start, int end) {
            return text.substring(start, end);
        }

        @Override
        public String toString() {
            return text;
        }
    }
}
