/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.convert;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.apache.qpid.proton.amqp.Decimal128;
import org.apache.qpid.proton.amqp.Decimal32;
import org.apache.qpid.proton.amqp.Decimal64;

/**
 * Decodes AMQP's decimal types, for which proton-j keeps only the raw bits. The format is IEEE 754-2008 binary integer
 * decimal encoding.
 */
final class AmqpDecimals {
    private static final int BITS_32 = 32;
    private static final int BITS_64 = 64;
    private static final int BITS_128 = 128;

    private AmqpDecimals() {}

    /** Returns the value of an AMQP decimal, or empty for other types, infinities and NaN. */
    static Optional<BigDecimal> of(Object value) {
        if (value instanceof Decimal32 decimal) {
            return decoded(BigInteger.valueOf(Integer.toUnsignedLong(decimal.getBits())), BITS_32, 8, 101);
        }
        if (value instanceof Decimal64 decimal) {
            return decoded(new BigInteger(Long.toUnsignedString(decimal.getBits())), BITS_64, 10, 398);
        }
        if (value instanceof Decimal128 decimal) {
            var bytes = ByteBuffer.allocate(2 * Long.BYTES)
                    .putLong(decimal.getMostSignificantBits())
                    .putLong(decimal.getLeastSignificantBits());
            return decoded(new BigInteger(1, bytes.array()), BITS_128, 14, 6176);
        }
        return Optional.empty();
    }

    private static Optional<BigDecimal> decoded(BigInteger bits, int width, int exponentBits, int bias) {
        var belowSign = width - 1;
        if (field(bits, belowSign - 4, 4) == 0b1111) {
            return Optional.empty();
        }
        // If the two bits after the sign are set, the coefficient has the implicit prefix 100.
        var isLong = field(bits, belowSign - 2, 2) == 0b11;
        var coefficientBits = belowSign - exponentBits - (isLong ? 2 : 0);
        var coefficient = bits.mod(BigInteger.ONE.shiftLeft(coefficientBits));
        if (isLong) {
            coefficient = coefficient.add(BigInteger.ONE.shiftLeft(coefficientBits + 2));
        }
        var number = new BigDecimal(coefficient, bias - field(bits, coefficientBits, exponentBits));
        return Optional.of(bits.testBit(belowSign) ? number.negate() : number);
    }

    private static int field(BigInteger bits, int lowest, int count) {
        return bits.shiftRight(lowest).intValue() & ((1 << count) - 1);
    }
}
