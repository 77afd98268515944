/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.decode;

import java.util.Arrays;
import org.apache.qpid.proton.amqp.DescribedType;
import org.jspecify.annotations.Nullable;

/**
 * A value in an annotation or property that keeps its producer's encoding, because Proton would encode it wrongly or not
 * at all. An array, character or string has no descriptor.
 */
public final class EncodedValue implements DescribedType {
    private final @Nullable Object decoded;
    private final byte[] bytes;

    EncodedValue(@Nullable Object decoded, byte[] bytes) {
        this.decoded = decoded;
        this.bytes = bytes;
    }

    public @Nullable Object decoded() {
        return decoded;
    }

    byte[] bytes() {
        return bytes;
    }

    @Override
    public @Nullable Object getDescriptor() {
        return decoded instanceof DescribedType described ? described.getDescriptor() : null;
    }

    @Override
    public @Nullable Object getDescribed() {
        return decoded instanceof DescribedType described ? described.getDescribed() : decoded;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof EncodedValue value && Arrays.equals(bytes, value.bytes);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(bytes);
    }

    @Override
    public String toString() {
        return AmqpText.of(decoded);
    }
}
