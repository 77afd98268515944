/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.decode;

import io.quorummq.core.artemis.extension.PrivateField;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import org.apache.activemq.artemis.protocol.amqp.util.TLSEncode;
import org.apache.qpid.proton.amqp.Symbol;
import org.apache.qpid.proton.codec.EncoderImpl;
import org.apache.qpid.proton.codec.ReadableBuffer;
import org.apache.qpid.proton.codec.SymbolType;

/**
 * A bounded replacement for the AMQP symbol cache of one Proton decoder, which is cleared when it is full. Proton's own
 * cache keeps every content type and annotation name that a client has ever sent.
 */
public final class SymbolCache extends HashMap<ReadableBuffer, Symbol> {
    private static final long serialVersionUID = 1L;
    private static final int BYTES_MAX = 32 << 10;
    /** The size of a map entry and a symbol, excluding the symbol's text, which is stored three times. */
    private static final int ENTRY_BYTES = 250;

    private static final ThreadLocal<Boolean> INSTALLED = ThreadLocal.withInitial(() -> {
        install(TLSEncode.getEncoder());
        return true;
    });

    private int bytes;

    private SymbolCache() {}

    /** Limits the cache of the decoder that belongs to this encoder. */
    public static void install(EncoderImpl encoder) {
        PrivateField.replace(
                SymbolType.class, "_symbolCache", encoder.getTypeFromClass(Symbol.class), new SymbolCache());
    }

    /** Limits the cache of the decoder that Artemis uses on this thread, as well as the global symbol table. */
    public static void limit() {
        if (INSTALLED.get()) {
            SymbolTable.limit();
        }
    }

    /** Returns the symbol, creating it if necessary. Never returns null, so Proton does not create symbols itself. */
    @Override
    public Symbol get(Object key) {
        var known = super.get(key);
        if (known != null) {
            return known;
        }
        var encoded = ((ReadableBuffer) key).duplicate();
        var name = new byte[encoded.remaining()];
        encoded.get(name);
        if (bytes > BYTES_MAX) {
            clear();
            bytes = 0;
        }
        bytes += ENTRY_BYTES + 3 * name.length;
        SymbolTable.limit();
        var symbol = SymbolTable.symbolOf(new String(name, StandardCharsets.US_ASCII));
        put(ReadableBuffer.ByteBufferReader.wrap(name), symbol);
        return symbol;
    }
}
