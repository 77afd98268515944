/* SPDX-License-Identifier: Apache-2.0 */
package org.apache.ratis.util;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import java.util.zip.Checksum;

/**
 * Shadows the Ratis class of the same name, and is installed by {@code LocalNodeContext}. It
 * computes the same checksums with the processor's CRC32C instruction. Ratis checksums every byte of its log on every
 * node.
 */
public final class PureJavaCrc32C implements Checksum {
    private final CRC32C sum = new CRC32C();

    @Override
    public void update(int b) {
        sum.update(b);
    }

    @Override
    public void update(byte[] bytes, int offset, int length) {
        sum.update(bytes, offset, length);
    }

    @Override
    public void update(ByteBuffer buffer) {
        sum.update(buffer);
    }

    @Override
    public long getValue() {
        return sum.getValue();
    }

    @Override
    public void reset() {
        sum.reset();
    }
}
