/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.store;

import java.nio.ByteBuffer;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;

/**
 * Computes block checksums that can be updated without rereading the block.
 *
 * <p>The checksum of a block is the CRC32C remainder, without the initial value and the final inversion, over the block
 * padded with zeros to its full size. That remainder is linear: the checksum of a block is the XOR of the contributions
 * of its bytes, zeros contribute nothing, and bytes written over zeros contribute {@link #of(ByteBuffer, int)}. As a
 * result, filling a block by appending costs one pass over the new bytes, an empty block has the checksum 0 regardless
 * of its length, and an update can never hide damage elsewhere in the block.
 */
final class BlockChecksums {
    private static final int POLYNOMIAL = 0x82F63B78;
    private static final int X_TO_0 = 1 << 31;
    private static final int X_TO_8 = 1 << 23;
    /** At index n, the product of x^8 and the polynomial whose eight highest powers are n. */
    private static final int[] CARRY =
            IntStream.range(0, 256).map(n -> product(n, X_TO_8)).toArray();

    private final int blockBytes;
    /** At index n, the factor by which a remainder is multiplied when n zero bytes follow. */
    private final int[] shift;
    /** At index n, the contribution of the CRC's initial value when n bytes follow. */
    private final int[] start;

    BlockChecksums(int blockBytes) {
        this.blockBytes = blockBytes;
        shift = new int[blockBytes + 1];
        start = new int[blockBytes + 1];
        shift[0] = X_TO_0;
        start[0] = -1;
        for (int n = 1; n <= blockBytes; n++) {
            shift[n] = afterZeroByte(shift[n - 1]);
            start[n] = afterZeroByte(start[n - 1]);
        }
    }

    private static int afterZeroByte(int remainder) {
        return (remainder >>> Byte.SIZE) ^ CARRY[remainder & 0xff];
    }

    int blockBytes() {
        return blockBytes;
    }

    /**
     * Returns the contribution of the buffer's remaining bytes to the checksum of a block of zeros, when they are
     * placed at the given offset. Moves the buffer's position to its limit.
     */
    int of(ByteBuffer bytes, int offsetInBlock) {
        int end = offsetInBlock + bytes.remaining();
        var crc = new CRC32C();
        crc.update(bytes);
        return product(~(int) crc.getValue(), shift[blockBytes - end]) ^ start[blockBytes - offsetInBlock];
    }

    /**
     * Returns the product of two polynomials modulo the CRC32C polynomial, with the lowest power in the highest bit.
     */
    private static int product(int a, int b) {
        int result = 0;
        int shifted = b;
        for (int bit = 1 << 31; bit != 0 && (a & ((bit << 1) - 1)) != 0; bit >>>= 1) {
            if ((a & bit) != 0) {
                result ^= shifted;
            }
            shifted = (shifted & 1) != 0 ? (shifted >>> 1) ^ POLYNOMIAL : shifted >>> 1;
        }
        return result;
    }
}
