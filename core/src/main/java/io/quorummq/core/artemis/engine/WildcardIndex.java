/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.engine;

import io.quorummq.core.artemis.extension.ArtemisFields;
import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.config.WildcardConfiguration;
import org.apache.activemq.artemis.core.postoffice.PostOffice;
import org.apache.activemq.artemis.core.postoffice.impl.AddressMap;
import org.apache.activemq.artemis.core.postoffice.impl.AddressMapVisitor;
import org.apache.activemq.artemis.core.postoffice.impl.AddressPartNode;

/**
 * Artemis' tree of addresses and patterns, with a search that visits each node once and finds the same entries. Artemis
 * backtracks, so its cost for each pattern is the number of words in the address raised to the number of wildcards.
 */
final class WildcardIndex<T> extends AddressMap<T> {
    private final String anyWords;
    private final String singleWord;

    WildcardIndex(WildcardConfiguration syntax) {
        super(syntax.getAnyWordsString(), syntax.getSingleWordString(), syntax.getDelimiter());
        this.anyWords = syntax.getAnyWordsString();
        this.singleWord = syntax.getSingleWordString();
    }

    /** Must be called before the first binding is added, and before the post office's lookups are intercepted. */
    static void install(PostOffice postOffice, WildcardConfiguration syntax) {
        if (syntax.isRoutingEnabled()) {
            ArtemisFields.WILDCARD_ADDRESS_MAP.set(postOffice.getAddressManager(), new WildcardIndex<>(syntax));
        }
    }

    @Override
    public void visitMatchingWildcards(SimpleString address, AddressMapVisitor<T> collector) throws Exception {
        var search = new Search(getPaths(address));
        while (!search.pending.isEmpty()) {
            search.visit(search.pending.pop(), collector);
        }
    }

    /**
     * A node, with all positions in the address at which Artemis would arrive there.
     *
     * @param exact the positions whose word a child must match
     * @param skipping the positions after a wildcard, from which a child may match any later word
     */
    private record Step<T>(AddressPartNode<T> node, BitSet exact, BitSet skipping) {}

    private final class Search {
        private final String[] words;
        private final Map<String, BitSet> positionsOfWord = new HashMap<>();
        private final ArrayDeque<Step<T>> pending = new ArrayDeque<>();

        Search(String[] words) {
            this.words = words;
            for (var i = 0; i < words.length; i++) {
                positionsOfWord.computeIfAbsent(words[i], word -> new BitSet()).set(i);
            }
            var start = new BitSet();
            start.set(0);
            pending.push(new Step<>(getRootNode(), start, new BitSet()));
        }

        void visit(Step<T> step, AddressMapVisitor<T> collector) throws Exception {
            if (step.exact().get(words.length)) {
                step.node().visitValues(collector);
            }
            for (var child : candidates(step)) {
                var next = descend(step, child);
                if (!next.exact().isEmpty() || !next.skipping().isEmpty()) {
                    pending.push(next);
                }
                if (child.getPath().equals(anyWords) && !step.exact().isEmpty()) {
                    child.visitValues(collector);
                }
            }
        }

        /** A node can have a child for every address of the broker, so they are looked up if that is possible. */
        private Collection<AddressPartNode<T>> candidates(Step<T> step) {
            var node = step.node();
            if (!step.skipping().isEmpty()
                    || node.getChildren().size() <= step.exact().cardinality()) {
                return node.getChildren();
            }
            var children = new HashSet<AddressPartNode<T>>();
            children.add(node.getChild(anyWords));
            children.add(node.getChild(singleWord));
            step.exact().get(0, words.length).stream().forEach(i -> children.add(node.getChild(words[i])));
            children.removeIf(Objects::isNull);
            return children;
        }

        private Step<T> descend(Step<T> step, AddressPartNode<T> child) {
            var occurrences = positionsOfWord.getOrDefault(child.getPath(), new BitSet());
            // Artemis also passes over a word of the pattern that does not occur in the rest of the address.
            var skipping = step.skipping().get(0, words.length);
            skipping.clear(0, occurrences.length());
            var matched = step.exact().get(0, words.length);
            if (child.getPath().equals(anyWords)) {
                skipping.or(matched);
                matched.clear();
            } else if (!child.getPath().equals(singleWord)) {
                matched.and(occurrences);
            }
            if (!step.skipping().isEmpty()) {
                var later = occurrences.get(0, words.length);
                later.clear(0, step.skipping().nextSetBit(0));
                matched.or(later);
            }
            return new Step<>(child, following(matched), skipping);
        }

        private BitSet following(BitSet positions) {
            var bits = positions.toLongArray();
            var shifted = new long[bits.length + 1];
            for (var i = 0; i < bits.length; i++) {
                shifted[i] |= bits[i] << 1;
                shifted[i + 1] = bits[i] >>> (Long.SIZE - 1);
            }
            return BitSet.valueOf(shifted);
        }
    }
}
