/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.decode;

import io.quorummq.core.artemis.extension.PrivateField;
import java.lang.ref.WeakReference;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import org.apache.qpid.proton.amqp.Symbol;

/**
 * Limits the size of Proton's process-wide symbol table. Symbols are compared by identity, so an evicted symbol is kept
 * as a weak reference and is restored if it is decoded again while a constant or a message still refers to it.
 */
final class SymbolTable {
    /**
     * The number of earliest symbols that are never evicted. A node whose clients do not send unique symbols has a few
     * hundred.
     */
    private static final int PERMANENT_SYMBOLS = 1_000;

    private static final int SYMBOLS_MAX = 5_000;

    @SuppressWarnings("unchecked") // The cast matches the field's declaration in Proton.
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
                    // If two symbols have the same name, keep the older one, which may be a constant.
                    EVICTED.compute(
                            name, (same, old) -> old == null || old.get() == null ? new WeakReference<>(symbol) : old);
                    TABLE.remove(name);
                }
            });
        }
    }

    /** Returns the symbol with the given name, reusing an evicted instance that is still referenced. */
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
