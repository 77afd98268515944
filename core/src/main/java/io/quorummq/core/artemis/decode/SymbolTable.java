/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.decode;

import io.quorummq.core.artemis.part.PrivateField;
import java.lang.ref.WeakReference;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import org.apache.qpid.proton.amqp.Symbol;

/**
 * Limits Proton's table of all symbols, which belongs to the process. Symbols are compared by identity, so an evicted symbol is
 * remembered weakly, and returns to the table if it is decoded again while a constant or a message still refers to it.
 */
final class SymbolTable {
    /** The symbols that were in use first are never evicted. A node that sees no unique symbols has a few hundred. */
    private static final int PERMANENT_SYMBOLS = 1_000;

    private static final int SYMBOLS_MAX = 5_000;

    @SuppressWarnings("unchecked") // as Proton declares it
    private static final Map<String, Symbol> TABLE =
            (Map<String, Symbol>) PrivateField.ofStatic(Symbol.class, "_symbols");

    private static final Map<String, WeakReference<Symbol>> EVICTED = new WeakHashMap<>();
    private static volatile Set<String> permanent = Set.of();

    private SymbolTable() {}

    static void limit() {
        if (TABLE.size() > (permanent.isEmpty() ? PERMANENT_SYMBOLS : SYMBOLS_MAX)) {
            evict();
        }
    }

    private static synchronized void evict() {
        if (permanent.isEmpty()) {
            permanent = Set.copyOf(TABLE.keySet());
        } else if (TABLE.size() > SYMBOLS_MAX) {
            TABLE.forEach((name, symbol) -> {
                if (!permanent.contains(name)) {
                    // of two symbols with one name, the older one may be a constant
                    EVICTED.compute(
                            name, (same, old) -> old == null || old.get() == null ? new WeakReference<>(symbol) : old);
                    TABLE.remove(name);
                }
            });
        }
    }

    /** Returns the symbol of this name, which is the evicted one if that is still in use. */
    static synchronized Symbol symbolOf(String name) {
        var evicted = EVICTED.get(name);
        var symbol = evicted == null ? null : evicted.get();
        if (symbol == null) {
            return Symbol.valueOf(name);
        }
        TABLE.put(symbol.toString(), symbol);
        return symbol;
    }
}
